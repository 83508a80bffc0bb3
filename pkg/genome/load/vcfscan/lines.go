package vcfscan

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/biogo/hts/bgzf"

	"mirrornet/pkg/genome/format/bgzip"
	"mirrornet/pkg/util/counting"
	"mirrornet/pkg/util/textfile"
)

// maxLine limits a line, which may hold the genotypes of a million samples.
const maxLine = 64 << 20

var errNotBgzip = errors.New("it is not compressed with bgzip")

func longLine(path string) error {
	return fmt.Errorf("%s has a line of more than %d MiB: give a VCF file", path, maxLine>>20)
}

// checkBgzip fails unless the file is a complete bgzip file.
func checkBgzip(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	z, err := gzip.NewReader(f)
	if err != nil || !bytes.HasPrefix(z.Extra, []byte("BC")) {
		return errNotBgzip
	}

	complete, err := bgzf.HasEOF(f)
	if err != nil || !complete {
		return fmt.Errorf("%s is truncated, it lacks the last block of a bgzip file: copy or download it again", path)
	}
	return nil
}

// bgzipLines calls each with every line of a bgzip file, including its line ending, and with its virtual offset.
// If to is not nil, it gets the file, and the offsets are those in that copy.
func bgzipLines(path string, to *bareCopy, each func(line []byte, offset int64) error) error {
	if err := checkBgzip(path); err != nil {
		return err
	}
	f, err := bgzip.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	var line []byte
	var start int64
	err = f.Read(bgzip.Offset{}, nil, func(at bgzip.Offset, data []byte) (bool, error) {
		if to != nil {
			if err := to.addBlock(f, at.File, data); err != nil {
				return false, err
			}
		}

		number := 0
		for piece := range bytes.Lines(data) {
			if to != nil {
				at = to.placeOf(number)
			}
			if len(line) == 0 {
				start = at.File<<16 | int64(at.Block)
			}

			line = append(line, piece...)
			at.Block += uint16(len(piece))
			number++

			if len(line) > maxLine {
				return false, longLine(path)
			}
			if piece[len(piece)-1] != '\n' {
				break
			}
			if err := each(line, start); err != nil {
				return false, err
			}
			line = line[:0]
		}
		return true, nil
	})

	if err != nil || len(line) == 0 {
		return err
	}
	return each(line, start)
}

// textLines calls each with every line of a plain or gzip file, and with the number of file bytes read.
func textLines(path string, each func(line []byte, fileBytes int64) error) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	damaged := func(err error) error {
		return fmt.Errorf("%s is truncated or damaged (%w): copy or download it again", path, err)
	}

	var fileBytes atomic.Int64
	text, err := textfile.Gunzip(bufio.NewReaderSize(counting.Reader(f, &fileBytes), 1<<16))
	if err != nil {
		return damaged(err)
	}

	lines := bufio.NewScanner(textfile.UnixLines(textfile.NewReader(text)))
	lines.Buffer(nil, maxLine)
	for lines.Scan() && lines.Err() == nil {
		if err := each(lines.Bytes(), fileBytes.Load()); err != nil {
			return err
		}
	}

	switch err := lines.Err(); {
	case errors.Is(err, bufio.ErrTooLong):
		return longLine(path)
	case err != nil:
		return damaged(err)
	}
	return nil
}
