package bgzip

// This file reads single blocks (SAM/BAM Format Specification, section 4.1).

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/biogo/hts/bgzf"
	"github.com/klauspost/compress/gzip"
)

var (
	errHeader    = errors.New("invalid bgzip block header")
	errLength    = errors.New("a bgzip block has the wrong length")
	errPlainGzip = errors.New("a gzip header lacks the length of its block")
)

// Next returns the file offset of the following block without decompressing anything.
func (f *File) Next(block int64) (int64, error) {
	var b [18]byte
	if _, err := f.data.ReadAt(b[:], block); err != nil {
		return 0, err
	}

	const hasExtra = 4
	if b[0] != 0x1F || b[1] != 0x8B {
		return 0, errHeader
	}
	if b[3]&hasExtra == 0 || b[12] != 'B' || b[13] != 'C' {
		return 0, errPlainGzip
	}
	return block + int64(binary.LittleEndian.Uint16(b[16:])) + 1, nil
}

// inflater decompresses blocks. It does not use the standard library, which is much slower.
type inflater struct {
	gzip   gzip.Reader
	packed [bgzf.MaxBlockSize]byte
	unread bytes.Buffer // a part of packed
	peeked inflated
}

var inflaters = sync.Pool{New: func() any { return new(inflater) }}

// inflate decompresses the file's bytes between two offsets. If they are only the start of a block, it returns
// io.ErrUnexpectedEOF, and into has the start of the block's data.
func (z *inflater) inflate(into *inflated, f *File, from, to int64) error {
	into.data = into.data[:0]

	packed := z.packed[:to-from]
	if _, err := f.data.ReadAt(packed, from); err != nil {
		return err
	}
	z.unread = *bytes.NewBuffer(packed)
	if err := z.gzip.Reset(&z.unread); err != nil {
		return err
	}

	z.gzip.Multistream(false)
	if _, err := z.gzip.WriteTo(into); err != nil {
		return err
	}

	// No checksum covers the stated length. If it were too great, the next block would be passed over.
	if z.unread.Len() > 0 {
		return errLength
	}
	return nil
}

// inflated is a decompressed block.
type inflated struct {
	at, next int64 // file offsets
	data     []byte
}

// Write appends to the block's data.
func (b *inflated) Write(p []byte) (int, error) {
	if len(b.data)+len(p) > bgzf.MaxBlockSize {
		return 0, errLength
	}
	b.data = append(b.data, p...)
	return len(p), nil
}

// maxIdle limits the blocks that a file keeps. Sorted input needs the last one or two of each worker.
const maxIdle = 8

// take returns the block at a file offset, after checking its CRC. The caller has it alone, until it calls release.
func (f *File) take(at int64) (*inflated, error) {
	b := f.takeIdle(at)
	if b.at == at {
		return b, nil
	}

	next, err := f.Next(at)
	if err != nil {
		return nil, err
	}
	b.at, b.next = at, next

	z := inflaters.Get().(*inflater)
	defer inflaters.Put(z)
	return b, z.inflate(b, f, at, next)
}

// takeIdle returns the block at a file offset if it is kept, and otherwise one to overwrite.
func (f *File) takeIdle(at int64) *inflated {
	f.mu.Lock()
	defer f.mu.Unlock()

	i := slices.IndexFunc(f.idle, func(b *inflated) bool { return b.at == at })
	if i < 0 && len(f.idle) < maxIdle {
		return &inflated{at: at - 1}
	}

	i = max(i, 0)
	b := f.idle[i]
	f.idle = slices.Delete(f.idle, i, i+1)
	return b
}

func (f *File) release(b *inflated) {
	f.mu.Lock()
	defer f.mu.Unlock()

	if len(f.idle) == maxIdle {
		f.idle = slices.Delete(f.idle, 0, 1)
	}
	f.idle = append(f.idle, b)
}

// firstPeek is the number of compressed bytes that Peek reads first. They hold the Huffman codes and some short lines.
const firstPeek = 256

// Peek decompresses ever more of a block's start, until enough returns true or the block ends. The data is unchecked,
// because the CRC is at the block's end.
func (f *File) Peek(block int64, enough func(data []byte) bool) error {
	next, err := f.Next(block)
	if err != nil {
		return err
	}

	z := inflaters.Get().(*inflater)
	defer inflaters.Put(z)

	for length := int64(firstPeek); ; length *= 4 {
		to := min(block+length, next)
		err := z.inflate(&z.peeked, f, block, to)
		if enough(z.peeked.data) {
			return nil
		}
		if to == next || !errors.Is(err, io.ErrUnexpectedEOF) {
			return err
		}
	}
}
