package respond

import (
	"bufio"
	"io"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// AcceptEncoding lists the codings that [Decode] supports, as an Accept-Encoding value.
const AcceptEncoding = "gzip, zstd"

// maxWindow is the largest zstd window that a decoder must support (RFC 9659).
const maxWindow = 8 << 20

// Decode returns a reader that decompresses body. ok is false if coding is not in [AcceptEncoding]. Decode itself does
// not read from body.
func Decode(coding string, body io.ReadCloser) (decoded io.ReadCloser, ok bool) {
	switch strings.ToLower(strings.TrimSpace(coding)) {
	case codingGzip, "x-gzip":
		return &decoder{source: body, pool: &gzipReaders}, true
	case codingZstd:
		return &decoder{source: body, pool: &zstdReaders}, true
	}
	return nil, false
}

// decompressor is a gzip or zstd reader with its input buffer. It owns no goroutine, so it needs no Close.
type decompressor struct {
	in  *bufio.Reader
	out interface {
		io.Reader
		Reset(io.Reader) error
	}
}

// Decompressors are pooled, because allocating their windows costs more than decoding a short body.
var (
	gzipReaders = sync.Pool{New: func() any { return &decompressor{bufio.NewReader(nil), new(gzip.Reader)} }}
	zstdReaders = sync.Pool{New: func() any {
		// NewReader fails only for invalid options.
		z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
			zstd.WithDecoderMaxWindow(maxWindow))
		return &decompressor{bufio.NewReader(nil), z}
	}}
)

type decoder struct {
	source  io.ReadCloser
	pool    *sync.Pool
	content *decompressor // nil before the first Read and after the last
	err     error         // ends the content
}

// Read returns the decompressor to its pool at the end of the content. Close cannot, because it may interrupt a Read.
func (d *decoder) Read(b []byte) (n int, err error) {
	if d.content == nil && d.err == nil {
		d.content = d.pool.Get().(*decompressor)
		d.content.in.Reset(d.source)
		d.err = d.content.out.Reset(d.content.in) // io.EOF for an empty body
	}
	if d.err != nil {
		return 0, d.err
	}
	n, d.err = d.content.out.Read(b)
	if d.err == io.EOF {
		d.content.in.Reset(nil)
		d.pool.Put(d.content)
		d.content = nil
	}
	return n, d.err
}

func (d *decoder) Close() error { return d.source.Close() }
