package sitefetch

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"mirrornet/pkg/util/words"
)

// Sum is a file's checksum and size as BSD's sum prints them, which is what
// Ensembl's CHECKSUMS files have: "27542 160 name".
type Sum struct {
	Check  uint16
	Blocks int64 // size in 1,024-byte blocks, rounded up
}

func (s Sum) String() string { return fmt.Sprintf("%05d %d", s.Check, s.Blocks) }

// maxChecksums limits the size of a CHECKSUMS file.
const maxChecksums = 16 << 20

func parseBSDLine(fields []string) (name string, sum Sum, err error) {
	if len(fields) != 3 {
		return "", sum, fmt.Errorf("%s, expected SUM BLOCKS NAME as printed by the sum command",
			words.Count(len(fields), "word"))
	}

	check, err := strconv.ParseUint(fields[0], 10, 16)
	if err != nil {
		return "", sum, fmt.Errorf("%.20q is not a BSD checksum (0 to 65535)", fields[0])
	}
	blocks, err := strconv.ParseInt(fields[1], 10, 64)
	if err != nil || blocks < 0 || blocks > 1<<50 {
		return "", sum, fmt.Errorf("%.20q is not a block count", fields[1])
	}

	name = strings.TrimPrefix(fields[2], "./")
	if !plainName(name) {
		return "", sum, fmt.Errorf("%.100q is not a plain file name", name)
	}
	return name, Sum{uint16(check), blocks}, nil
}

// LineError is an error at a 1-based line.
type LineError struct {
	Line int
	Err  error
}

func (e *LineError) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }
func (e *LineError) Unwrap() error { return e.Err }

// Summer computes the Sum of the bytes written to it.
type Summer struct {
	check uint32
	size  int64
}

// Write never fails.
func (s *Summer) Write(p []byte) (int, error) {
	c := s.check
	for _, b := range p {
		c = (c>>1 | c<<15) & 0xffff
		c = (c + uint32(b)) & 0xffff
	}
	s.check = c
	s.size += int64(len(p))
	return len(p), nil
}

// Sum returns the checksum of the bytes written so far.
func (s *Summer) Sum() Sum { return Sum{uint16(s.check), (s.size + 1023) / 1024} }

var _ io.Writer = (*Summer)(nil)
