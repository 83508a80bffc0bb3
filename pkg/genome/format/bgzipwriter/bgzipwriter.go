// Package bgzipwriter writes the block compression of bgzip, which gzip reads and tabix indexes. The writer of
// biogo/hts is bound to the standard library's deflate, which takes longer than the annotation of the variants.
package bgzipwriter

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"runtime"
	"sync"

	"github.com/klauspost/compress/flate"
)

const (
	// blockSize is bgzip's. It leaves room for data that do not shrink, since a packed block has at most 64 KiB.
	blockSize = 0xff00
	level     = 5

	// header is a gzip header whose extra field ends with the block's size less one.
	header = "\x1f\x8b\x08\x04\x00\x00\x00\x00\x00\xff\x06\x00BC\x02\x00\x00\x00"
	// end is the empty block that marks a complete file.
	end = "\x1f\x8b\x08\x04\x00\x00\x00\x00\x00\xff\x06\x00BC\x02\x00\x1b\x00\x03\x00\x00\x00\x00\x00\x00\x00\x00\x00"
)

// Writer compresses blocks on all cores. After an error it must not be used.
type Writer struct {
	out     io.Writer
	filling *block
	packing []*block // oldest first
}

// NewWriter returns a Writer. Only Close marks the output as complete.
func NewWriter(out io.Writer) *Writer { return &Writer{out: out, filling: new(block)} }

func (w *Writer) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), blockSize-len(w.filling.plain))
		w.filling.plain, rest = append(w.filling.plain, rest[:n]...), rest[n:]

		if len(w.filling.plain) == blockSize {
			if err := w.submit(); err != nil {
				return len(p) - len(rest), err
			}
		}
	}
	return len(p), nil
}

// submit starts to compress the filled block. If enough blocks are in use, it writes the oldest and reuses it.
func (w *Writer) submit() error {
	w.filling.packing.Go(w.filling.pack)
	w.packing = append(w.packing, w.filling)

	if len(w.packing) <= 2*runtime.GOMAXPROCS(0) {
		w.filling = new(block)
		return nil
	}
	w.filling, w.packing = w.packing[0], w.packing[1:]
	return w.filling.writeTo(w.out)
}

// Flush writes all data so far.
func (w *Writer) Flush() error {
	if len(w.filling.plain) > 0 {
		if err := w.submit(); err != nil {
			return err
		}
	}

	for ; len(w.packing) > 0; w.packing = w.packing[1:] {
		if err := w.packing[0].writeTo(w.out); err != nil {
			return err
		}
	}
	return nil
}

// Close flushes and marks the end. It does not close the underlying writer.
func (w *Writer) Close() error {
	if err := w.Flush(); err != nil {
		return err
	}

	_, err := io.WriteString(w.out, end)
	return err
}

type block struct {
	plain    []byte
	packed   bytes.Buffer
	deflater *flate.Writer
	packing  sync.WaitGroup
}

// pack compresses the block. Nothing here can fail: the level is valid, and the output is in memory.
func (b *block) pack() {
	if b.deflater == nil {
		b.deflater, _ = flate.NewWriter(nil, level)
	}

	b.packed.Reset()
	b.packed.WriteString(header)
	b.deflater.Reset(&b.packed)
	_, _ = b.deflater.Write(b.plain)
	_ = b.deflater.Close()

	little := binary.LittleEndian
	footer := little.AppendUint32(b.packed.AvailableBuffer(), crc32.ChecksumIEEE(b.plain))
	b.packed.Write(little.AppendUint32(footer, uint32(len(b.plain))))
	little.PutUint16(b.packed.Bytes()[len(header)-2:], uint16(b.packed.Len()-1))
}

// writeTo waits for the block, writes it and empties it.
func (b *block) writeTo(out io.Writer) error {
	b.packing.Wait()
	b.plain = b.plain[:0]

	_, err := out.Write(b.packed.Bytes())
	return err
}
