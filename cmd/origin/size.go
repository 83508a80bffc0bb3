package main

import (
	"errors"
	"regexp"
	"strconv"

	"mirrornet/pkg/store"
)

// byteSize is the value of --cache-size or --memory.
type byteSize int64

var (
	sizeText  = regexp.MustCompile(`^([0-9]{1,15}) ?(B|[KMGT]i?B)?$`)
	sizeUnits = map[string]int64{"": 1, "B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
		"KB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12}
)

const maxSize = 1 << 50

// parseSize reads a size with an optional unit. The result for a size above maxSize is also above it, but not exact.
func parseSize(text string) (bytes int64, ok bool) {
	parts := sizeText.FindStringSubmatch(text)
	if parts == nil {
		return 0, false
	}

	number, _ := strconv.ParseInt(parts[1], 10, 64) // 15 digits fit
	unit := sizeUnits[parts[2]]
	return min(number, maxSize/unit+1) * unit, true
}

func (s *byteSize) Set(text string) error {
	bytes, ok := parseSize(text)
	if !ok {
		return errors.New("write a size like 500MiB or 50GiB")
	}
	if bytes > maxSize || bytes < store.MinDiskBytes {
		return errors.New("write a size from 4MiB to 1024TiB")
	}

	*s = byteSize(bytes)
	return nil
}

func (s *byteSize) String() string { return strconv.FormatInt(int64(*s), 10) }

func (*byteSize) Type() string { return "size" }
