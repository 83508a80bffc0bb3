package sitefetch

import (
	"crypto/md5"
	"encoding/hex"
	"fmt"
	"hash"
	"io"
	"path"
	"regexp"
	"strings"

	"mirrornet/pkg/util/textfile"
)

// Checksum is what a folder's list of checksums says of one file. The zero value says nothing.
type Checksum struct {
	List string // the name of the list, such as CHECKSUMS
	MD5  string // in hexadecimal, or ""
	BSD  *Sum   // nil if the list gives MD5
}

// String returns the checksum as its list writes it.
func (c Checksum) String() string {
	if c.BSD != nil {
		return c.BSD.String()
	}
	return c.MD5
}

// Digest computes a checksum of the bytes written to it. String returns it in the form of [Checksum.String].
type Digest interface {
	io.Writer
	fmt.Stringer
}

// NewDigest returns a Digest of the same kind as c.
func (c Checksum) NewDigest() Digest {
	if c.BSD != nil {
		return new(bsdDigest)
	}
	return hexDigest{md5.New()}
}

type bsdDigest struct{ Summer }

func (d *bsdDigest) String() string { return d.Sum().String() }

type hexDigest struct{ hash.Hash }

func (d hexDigest) String() string { return hex.EncodeToString(d.Sum(nil)) }

// ParseSums reads a list of checksums into a map by file name. A line may be one of sum or of md5sum, because the name
// of a list does not tell which it has. odd has the other lines, and those that contradict an earlier one.
func ParseSums(list string, data []byte) (sums map[string]Checksum, odd []*LineError) {
	if len(data) > maxChecksums {
		return nil, []*LineError{{1, fmt.Errorf("more than %d MiB", maxChecksums>>20)}}
	}

	// If the text has faulty bytes, only their lines are odd.
	text, err := textfile.Decode(data)
	if err != nil {
		text = data
	}

	sums = map[string]Checksum{}
	byPath := map[string]Checksum{}

	for i, line := range strings.Split(string(text), "\n") {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}

		listed, sum, err := parseLine(list, line)
		earlier, isRepeated := byPath[listed]
		if err == nil && isRepeated && earlier.String() != sum.String() {
			err = fmt.Errorf("%.100s has two different sums", listed)
		}
		if err != nil {
			odd = append(odd, &LineError{i + 1, err})
			continue
		}
		byPath[listed] = sum

		// A line may give a whole path. It must not override the line of the folder's own file.
		folder, name := path.Split(listed)
		_, isTaken := sums[name]
		if folder == "" || !isTaken {
			sums[name] = sum
		}
	}
	return sums, odd
}

var md5Line = regexp.MustCompile(`^([[:xdigit:]]{32})\s+\*?(.+)$`)

// parseLine returns the path and the checksum in a line of a list.
func parseLine(list, line string) (string, Checksum, error) {
	md5Fields := md5Line.FindStringSubmatch(line)
	if md5Fields != nil {
		return path.Clean(md5Fields[2]), Checksum{List: list, MD5: strings.ToLower(md5Fields[1])}, nil
	}

	fields := strings.Fields(line)
	name, sum, err := parseBSDLine(fields)
	if len(fields) != 3 {
		err = fmt.Errorf("%w, or MD5 NAME as printed by md5sum", err)
	}
	return name, Checksum{List: list, BSD: &sum}, err
}
