package gzipbody

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"io"
	"time"

	"github.com/klauspost/compress/flate"
)

// maxHeld limits the bytes that a Checker holds back. The blocks of the usual compressors are far shorter.
const maxHeld = 512 << 10

// gzipHeader begins a member without a name or a time.
const gzipHeader = "\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff"

// Checker unpacks gzip while it arrives, and discards the content. That shows whether the gzip is intact, how long its
// content is, and where a range can begin.
//
// It releases the bytes at the end of each deflate block. If their source breaks off, the released bytes can therefore
// be continued from the rest of the content. One goroutine uses a Checker, and must close it.
type Checker struct {
	Index Index

	writer   *Writer
	last     boundary // the latest that the writer has passed
	held     []byte   // the bytes from released on, after the first taken ones
	taken    int      // by the previous call
	released int64
	first    byte // of those that are not released; it has the last bits of the previous block
}

// NewChecker returns a Checker at the start of a body.
func NewChecker() *Checker {
	c := &Checker{}
	c.writer = newWriter(io.Discard, boundary{}, c.pass)
	return c
}

func (c *Checker) pass(b boundary) {
	c.Index.offer(b)

	c.last = b
	c.last.window = nil // it is valid only during this call
}

// Add checks the next bytes, and returns those that it releases. These are valid until the next call.
func (c *Checker) Add(p []byte) (released []byte, err error) {
	c.held = append(c.held[:copy(c.held, c.held[c.taken:])], p...)
	c.taken = 0

	if _, err := c.writer.Write(p); err != nil {
		return nil, err
	}

	c.taken = int(max(0, c.last.gzip-c.released))
	if len(c.held)-c.taken > maxHeld {
		c.taken = len(c.held)
	}
	if c.taken < len(c.held) {
		c.first = c.held[c.taken]
	}

	c.released += int64(c.taken)
	return c.held[:c.taken], nil
}

// End returns an error unless the gzip is complete, and then all of it but any padding has been released.
// After [io.ErrUnexpectedEOF], it can be resumed.
func (c *Checker) End() error { return c.writer.Close() }

// Length returns the length of the content so far.
func (c *Checker) Length() int64 { return c.writer.Length() }

// ResumesAt returns the offset in the content from which the released bytes can be continued.
func (c *Checker) ResumesAt() (offset int64, ok bool) {
	return c.last.content, c.released == c.last.gzip
}

// Resume drops the bytes that have not been released. It returns their replacement, which the caller passes to Add.
// rest is the content from [Checker.ResumesAt] on. Closing the result closes it.
func (c *Checker) Resume(rest io.ReadCloser) io.ReadCloser {
	next := newCompressor(rest, c.last)

	// An empty stored block fills the last byte of the previous one. Its header is three zero bits.
	if used := c.last.bit; used > 0 {
		next.coded.WriteByte(c.first & (1<<used - 1))
		if used > 5 {
			next.coded.WriteByte(0)
		}
		next.coded.WriteString("\x00\x00\xff\xff")
	}

	c.Close()
	c.writer = newWriter(io.Discard, c.last, c.pass)
	c.held, c.taken = nil, 0
	return next
}

// Close frees the Checker's decompressor.
func (c *Checker) Close() {
	_ = c.writer.Close() // End reports whether the gzip is complete
}

// Compress returns a reader of the gzip of content. Closing it closes content.
func Compress(content io.ReadCloser) io.ReadCloser { return newCompressor(content, boundary{}) }

// maxHold is how long a compressor gathers content. A source that drips would otherwise look silent.
const maxHold = time.Second

// compressor reads a gzip member, or the rest of one.
type compressor struct {
	io.ReadCloser // the content
	deflater      *flate.Writer
	member        member

	coded  bytes.Buffer
	err    error     // of the content
	output time.Time // when coded last got bytes
}

func newCompressor(content io.ReadCloser, from boundary) *compressor {
	c := &compressor{ReadCloser: content, member: from.member, output: time.Now()}
	c.deflater, _ = flate.NewWriter(&c.coded, flate.BestSpeed) // the level is valid

	if !from.inMember {
		c.coded.WriteString(gzipHeader)
	}
	return c
}

func (c *compressor) Read(p []byte) (int, error) {
	for c.coded.Len() == 0 && c.err == nil && len(p) > 0 {
		var n int
		n, c.err = c.ReadCloser.Read(p)

		c.member.add(p[:n])
		_, _ = c.deflater.Write(p[:n]) // writes to a buffer cannot fail

		if c.err == io.EOF {
			_ = c.deflater.Close()
			c.coded.Write(c.member.trailer())
		} else if n > 0 && time.Since(c.output) >= maxHold {
			_ = c.deflater.Flush()
		}

		if c.coded.Len() > 0 {
			c.output = time.Now()
		}
	}

	if c.coded.Len() == 0 {
		return 0, c.err
	}
	return c.coded.Read(p)
}

// member sums up the content of a gzip member so far.
type member struct{ checksum, length uint32 }

func (m *member) add(content []byte) {
	m.checksum = crc32.Update(m.checksum, crc32.IEEETable, content)
	m.length += uint32(len(content))
}

// trailer returns the bytes that end the member.
func (m member) trailer() []byte {
	return binary.LittleEndian.AppendUint32(binary.LittleEndian.AppendUint32(nil, m.checksum), m.length)
}
