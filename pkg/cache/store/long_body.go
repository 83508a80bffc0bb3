package store

import (
	"bytes"
	"errors"
	"io"
)

var errNotInMemory = errors.New("store: the body is too long to hold in memory")

// Blocks reads a body piece by piece, in any order. One goroutine uses it.
type Blocks interface {
	// From returns at least one byte of the content, beginning at offset, or an error. At the end it returns io.EOF.
	// The bytes are valid until the next call.
	From(offset int64) ([]byte, error)
	Close() error
}

// Opener supplies a body that is not in memory.
type Opener interface {
	Open() (Blocks, error)
}

// LongBody returns a Body that is read from source on each use. Only a disk tier keeps it, and only if it
// comes from one of its own writers.
func LongBody(source Opener, length int64) Body { return Body{source: source, size: int(length)} }

// Source returns the supplier of a [LongBody], or nil for a body in memory.
func (b Body) Source() Opener { return b.source }

// FitsRecord reports whether a record can hold the body.
func (b Body) FitsRecord() bool { return b.source == nil && b.size <= MaxBody }

// CopyBlocks writes length bytes to w, beginning at offset.
func CopyBlocks(w io.Writer, from Blocks, offset, length int64) (written int64, err error) {
	for written < length {
		block, err := from.From(offset + written)
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		if err != nil {
			return written, err
		}

		n, err := w.Write(block[:min(int64(len(block)), length-written)])
		written += int64(n)
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// writeLong is WriteTo for a [LongBody].
func (b Body) writeLong(w io.Writer) (int64, error) {
	blocks, err := b.source.Open()
	if err != nil {
		return 0, err
	}
	defer blocks.Close()

	return CopyBlocks(w, blocks, 0, int64(b.size))
}

// appendLong is AppendIdentity for a [LongBody].
func (b Body) appendLong(dst []byte) ([]byte, error) {
	if b.size > MaxBody {
		return dst, errNotInMemory
	}

	all := bytes.NewBuffer(dst)
	all.Grow(b.size)
	if _, err := b.writeLong(all); err != nil {
		return dst, err
	}
	return all.Bytes(), nil
}
