package respond

import (
	"io"
	"net/http"
	"strconv"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"mirrornet/pkg/cache/store"
)

// BeginCoded is like [Begin], and compresses the body in the client's preferred coding. The length of the content is
// unknown, unless the header of w has Content-Length. Unless done is true, the caller writes to body and closes it.
// Close does not end the response. body also has a method Flush() error, which writes buffered data to w.
func BeginCoded(w http.ResponseWriter, r *http.Request, s Source, extra http.Header, o Options) (body io.WriteCloser,
	done bool) {
	length, err := strconv.ParseInt(first(w.Header(), "Content-Length"), 10, 64)
	if err != nil {
		length = -1
	}

	resp := newStream(w, r, s, extra, o)
	if short := length >= 0 && length < store.CompressFrom; codable(resp.h) && !short {
		resp.coding = chooseCoding(r.Header, "")
	}

	if resp.begin(length) {
		return nil, true
	}
	return newCoder(resp.coding, w), false
}

// gzipWriters are pooled because each allocates several hundred kilobytes.
var gzipWriters = sync.Pool{New: func() any { w, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed); return w }}

// newCoder returns a writer that encodes to w. The coding may be "".
func newCoder(coding string, w io.Writer) io.WriteCloser {
	switch coding {
	case codingZstd:
		// NewWriter fails only for invalid options.
		z, _ := zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1),
			zstd.WithWindowSize(streamWindow), zstd.WithLowerEncoderMem(true))
		return z
	case codingGzip:
		g := gzipWriters.Get().(*gzip.Writer)
		g.Reset(w)
		return pooled{g, func() { g.Reset(nil); gzipWriters.Put(g) }}
	}
	return pooled{nopCloser{w}, func() {}}
}

// streamWindow is the zstd window size, which bounds the encoder's memory.
const streamWindow = 256 << 10

// pooled returns a writer to its pool on Close.
type pooled struct {
	io.WriteCloser
	put func()
}

func (p pooled) Close() error {
	defer p.put()
	return p.WriteCloser.Close()
}

// Flush writes any buffered data.
func (p pooled) Flush() error {
	if f, ok := p.WriteCloser.(interface{ Flush() error }); ok {
		return f.Flush()
	}
	return nil
}

type nopCloser struct{ io.Writer }

func (nopCloser) Close() error { return nil }
