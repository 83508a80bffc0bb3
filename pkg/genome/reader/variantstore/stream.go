package variantstore

import (
	"encoding/binary"
	"fmt"
)

// format is the version of the layout.
const format = 1

// Columns defines the columns of each SQL table of the store.
const Columns = `"chunk_id" INTEGER PRIMARY KEY, "data" BLOB`

const (
	// chunkBytes is the length of a row's data. With it, a row fills an SQLite page of 4 KiB.
	chunkBytes = 4056
	// rootsChunk is the ID of the last row. It holds the format, the stream's length, and a directory of the roots.
	rootsChunk = 1 << 40
)

// Output receives the rows of an SQL table in the order of their IDs. data is valid only during the call.
type Output func(chunkID int64, data []byte) error

// streamWriter writes blocks as chunks.
type streamWriter struct {
	output  Output
	chunks  int64
	pending []byte
	roots   *blockWriter
}

func newStreamWriter(output Output) *streamWriter {
	return &streamWriter{output: output, roots: newBlockWriter(directoryLayout)}
}

func (s *streamWriter) length() int64 { return s.chunks*chunkBytes + int64(len(s.pending)) }

// write empties b into the stream.
func (s *streamWriter) write(b *blockWriter) (offset, length int64, err error) {
	offset = s.length()
	s.pending = b.flush(s.pending, offset)
	length = s.length() - offset

	rest := s.pending
	for ; len(rest) >= chunkBytes; rest = rest[chunkBytes:] {
		if err := s.output(s.chunks, rest[:chunkBytes]); err != nil {
			return 0, 0, err
		}
		s.chunks++
	}

	s.pending = append(s.pending[:0], rest...)
	return offset, length, nil
}

func (s *streamWriter) finish() error {
	if len(s.pending) > 0 {
		if err := s.output(s.chunks, s.pending); err != nil {
			return err
		}
	}

	head := binary.BigEndian.AppendUint64([]byte{format}, uint64(s.length()))
	return s.output(rootsChunk, s.roots.flush(head, s.length()))
}

// parseRoots reads the last row of a table.
func parseRoots(data []byte) ([]child, error) {
	const headBytes = 1 + 8

	if len(data) > 0 && data[0] > format {
		return nil, fmt.Errorf("the variants are stored in format %d, and this program reads only format %d: "+
			"upgrade it, or load the database again", data[0], format)
	}
	if len(data) < headBytes || data[0] != format {
		return nil, errDamaged
	}

	return parseDirectory(data[headBytes:], int64(binary.BigEndian.Uint64(data[1:])), maxHeight+1)
}
