package gzipbody

import (
	"bufio"
	"bytes"
	"io"
	"sync/atomic"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/gzip"

	"mirrornet/pkg/util/counting"
)

// boundary is a place before a deflate block or a gzip member, from which the content can be unpacked. The zero
// boundary is the start of a body.
type boundary struct {
	content  int64 // the offset in the content
	gzip     int64 // the offset in the gzip
	bit      uint8 // the bits at that offset that belong to the previous block
	inMember bool
	window   []byte // the content before the boundary, to which the block may refer

	member member // up to the boundary
	unsure bool   // member is unknown, so the trailer cannot be verified
}

// reader unpacks gzip members from a boundary on. Unlike a [gzip.Reader], it can begin within a member, and it reports
// the boundaries that it passes.
type reader struct {
	taken  atomic.Int64 // the offset in the gzip up to which in has read
	in     *bufio.Reader
	passed func(boundary) // may be nil

	header   gzip.Reader // parses only the members' headers
	inflater io.Reader   // nil between two members
	offset   int64       // in the content
	member   member
	unsure   bool

	blockEnd flate.InflateCheckpoint // of the block whose content is being returned
	pending  bool                    // blockEnd has not been reported
}

// newReader returns a reader of the content from a boundary on. source begins at that boundary.
func newReader(source io.Reader, from boundary, passed func(boundary)) *reader {
	r := &reader{passed: passed, offset: from.content}
	r.taken.Store(from.gzip)
	r.in = bufio.NewReader(counting.Reader(source, &r.taken))

	if from.inMember {
		r.inflateFrom(from)
	}
	return r
}

func (r *reader) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil && len(p) > 0 {
		if r.inflater == nil {
			if err := r.beginMember(); err != nil {
				return 0, err // io.EOF after the last member
			}
			r.inflateFrom(r.passByte(true))
		}

		n, err = r.inflater.Read(p)
		r.offset += int64(n)
		r.member.add(p[:n])
		r.passBlockEnd()

		if err == io.EOF {
			err = r.endMember()
		}
	}
	return n, err
}

// maxPadding is more than the block that tar fills up.
const maxPadding = 64 << 10

// beginMember reads a member's header. It returns io.EOF at the end, which some sites pad with zeros or a newline.
func (r *reader) beginMember() error {
	for padding := 0; ; padding++ {
		next, err := r.in.Peek(1)

		switch {
		case err != nil:
			return err
		case padding == 0 && next[0] == gzipHeader[0]:
			return r.header.Reset(r.in)
		case r.offset == 0, padding == maxPadding, !bytes.ContainsAny(next, "\x00\r\n"):
			return gzip.ErrHeader
		}
		_, _ = r.in.Discard(1) // it is buffered
	}
}

func (r *reader) inflateFrom(from boundary) {
	r.member, r.unsure = from.member, from.unsure

	options := []flate.ReaderOpt{flate.WithResumeFrom(flate.InflateCheckpoint{
		UncompressedOffset: from.content, CompressedOffset: from.gzip, BitOffset: from.bit, Window: from.window})}

	if r.passed != nil {
		options = append(options, flate.WithPartialBlock(), flate.WithEobCallback(func(end flate.InflateCheckpoint) {
			r.blockEnd, r.pending = end, !end.Final
			r.passBlockEnd()
		}))
	}
	r.inflater = flate.NewReaderOpts(r.in, options...)
}

// passBlockEnd reports the end of a block once all its content has been returned.
func (r *reader) passBlockEnd() {
	end := r.blockEnd
	if !r.pending || end.UncompressedOffset != r.offset {
		return
	}

	r.pending = false
	r.passed(boundary{content: r.offset, gzip: end.CompressedOffset, bit: end.BitOffset, inMember: true,
		window: end.Window, member: r.member, unsure: r.unsure})
}

// passByte reports and returns the boundary after a member's header or trailer.
func (r *reader) passByte(inMember bool) boundary {
	b := boundary{content: r.offset, gzip: r.taken.Load() - int64(r.in.Buffered()), inMember: inMember}
	if r.passed != nil {
		r.passed(b)
	}
	return b
}

// endMember reads the member's checksum and length.
func (r *reader) endMember() error {
	r.inflater = nil

	trailer := make([]byte, 8)
	_, err := io.ReadFull(r.in, trailer)

	switch {
	case err == io.EOF:
		return io.ErrUnexpectedEOF
	case err != nil:
		return err
	case !r.unsure && !bytes.Equal(trailer, r.member.trailer()):
		return gzip.ErrChecksum
	}

	r.passByte(false)
	return nil
}
