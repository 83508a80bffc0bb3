package fastatext

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
)

// maxKept is many times the length of the longest known protein.
const maxKept = 1<<20 - 1

// Sieve is FASTA text of short sequences, without the records that a [Reader] would refuse. It fails if that leaves no
// record.
type Sieve struct {
	Skipped  int
	FirstOdd error // why the first record was skipped

	reader  *Reader
	letters []byte
	pending bytes.Buffer
	kept    int
}

// NewSieve returns a Sieve of the text that reader has not read yet.
func NewSieve(reader *Reader) *Sieve {
	return &Sieve{reader: reader, letters: make([]byte, maxKept+1)}
}

func (s *Sieve) Read(p []byte) (int, error) {
	for s.pending.Len() == 0 {
		err := s.copyRecord()
		hasSourceFailed := s.reader.err != nil && !errors.Is(s.reader.err, io.EOF)

		switch {
		case hasSourceFailed:
			return 0, s.reader.sourceError()
		case errors.Is(err, io.EOF) && s.kept == 0:
			return 0, cmp.Or(s.FirstOdd, io.EOF)
		case errors.Is(err, io.EOF):
			return 0, io.EOF
		case err != nil:
			s.Skipped++
			s.FirstOdd = cmp.Or(s.FirstOdd, err)
			s.reader.skipRecord()
		}
	}
	return s.pending.Read(p)
}

func (s *Sieve) copyRecord() error {
	header, err := s.reader.Next()
	if err != nil {
		return err
	}

	n, err := s.reader.Read(s.letters)
	if err == nil {
		return s.reader.errorf("the sequence %.40q is too long", header.Name)
	}
	if !errors.Is(err, io.EOF) {
		return err
	}

	s.kept++
	fmt.Fprintf(&s.pending, ">%s %s\n%s\n", header.Name, header.Description, s.letters[:n])
	return nil
}

// skipRecord discards the rest of the line, and the lines before the next header.
func (r *Reader) skipRecord() {
	for {
		r.restOfLine()
		if !r.fill() {
			return
		}

		r.advance()
		if r.fill() && r.unread[0] == '>' {
			return
		}
	}
}
