package flagvalue

import (
	"errors"
	"regexp"
	"strconv"

	"mirrornet/pkg/store"
)

// Size is the value of --cache-size or --memory.
type Size int64

var (
	sizeText  = regexp.MustCompile(`^([0-9]{1,15}) ?(B|[KMGT]i?B)?$`)
	sizeUnits = map[string]int64{"": 1, "B": 1, "KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40,
		"KB": 1e3, "MB": 1e6, "GB": 1e9, "TB": 1e12}
)

const maxSize = 1 << 50

// ParseSize reads a size with an optional unit. The result for a size above maxSize is also above it, but not exact.
func ParseSize(text string) (bytes int64, ok bool) {
	parts := sizeText.FindStringSubmatch(text)
	if parts == nil {
		return 0, false
	}

	number, _ := strconv.ParseInt(parts[1], 10, 64) // 15 digits fit
	unit := sizeUnits[parts[2]]
	return min(number, maxSize/unit+1) * unit, true
}

func (s *Size) Set(text string) error {
	bytes, ok := ParseSize(text)
	if !ok {
		return errors.New("write a size like 500MiB or 50GiB")
	}
	if bytes > maxSize || bytes < store.MinDiskBytes {
		return errors.New("write a size from 4MiB to 1024TiB")
	}

	*s = Size(bytes)
	return nil
}

func (s *Size) String() string { return strconv.FormatInt(int64(*s), 10) }

func (*Size) Type() string { return "size" }
