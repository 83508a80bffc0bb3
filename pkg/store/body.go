package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/klauspost/compress/zstd"
)

// compressFrom is the minimum content length that is worth compressing.
const compressFrom = 256

var errBody = errors.New("store: corrupt body")

// Body is the content of a stored response. It is stored as a zstd frame if that saves at least a tenth, and
// uncompressed otherwise. A Body is immutable and may be shared. The zero Body is empty.
type Body struct {
	plain []byte     // nil if only frame is held
	frame []byte     // the content as a zstd frame
	size  int        // uncompressed length
	lazy  *lazyFrame // set by NewBody if the content is long enough to compress
}

// lazyFrame is the zstd frame of a new body. It is computed once, on first use.
type lazyFrame struct {
	once  sync.Once
	frame []byte // nil if compression saves too little
}

// NewBody returns a Body that takes ownership of content.
func NewBody(content []byte) Body {
	b := Body{plain: content, size: len(content)}
	if len(content) >= compressFrom {
		b.lazy = new(lazyFrame)
	}
	return b
}

// Len returns the uncompressed length.
func (b Body) Len() int { return b.size }

// Identity returns the uncompressed content, which the caller must not modify. It returns an error if the stored frame
// is corrupt.
func (b Body) Identity() ([]byte, error) {
	if b.frame == nil || b.plain != nil {
		return b.plain, nil
	}
	return b.AppendIdentity(make([]byte, 0, b.size))
}

// AppendIdentity appends the uncompressed content to dst.
func (b Body) AppendIdentity(dst []byte) ([]byte, error) {
	if b.frame == nil || b.plain != nil {
		return append(dst, b.plain...), nil
	}
	before := len(dst)
	dst = slices.Grow(dst, b.size)
	// The capacity limits decoding to b.size bytes, even if the frame claims more.
	dst, err := zstdDecoder.DecodeAll(b.frame, dst[:before:before+b.size])
	if err != nil {
		return dst[:before], fmt.Errorf("%w: %w", errBody, err)
	}
	if len(dst)-before != b.size {
		return dst[:before], errBody
	}
	return dst, nil
}

// heapBytes returns the memory that the body occupies.
func (b Body) heapBytes() int { return len(b.plain) + len(b.frame) }

// WriteTo writes the uncompressed content to w, decoding it incrementally. It returns an error if w fails or the stored
// frame is corrupt.
func (b Body) WriteTo(w io.Writer) (int64, error) {
	if content, ok := b.Plain(); ok {
		n, err := w.Write(content)
		return int64(n), err
	}
	d := streamDecoders.Get().(*zstd.Decoder)
	defer streamDecoders.Put(d)
	defer d.Reset(nil)
	if err := d.Reset(bytes.NewReader(b.frame)); err != nil {
		return 0, fmt.Errorf("%w: %w", errBody, err)
	}
	n, err := io.Copy(w, io.LimitReader(d, int64(b.size)))
	if err == nil && n != int64(b.size) {
		err = errBody
	}
	return n, err
}

// Plain returns the content if the body is not stored compressed.
func (b Body) Plain() (content []byte, ok bool) {
	if b.frame != nil {
		return nil, false
	}
	return b.plain, true
}

// Zstd returns the content as one zstd frame. ok is false if compression saves too little. Only the first call on a
// body from [NewBody] compresses.
func (b Body) Zstd() (frame []byte, ok bool) {
	if b.lazy != nil {
		b.lazy.once.Do(func() { b.lazy.frame = compress(b.plain) })
		return b.lazy.frame, b.lazy.frame != nil
	}
	return b.frame, b.frame != nil
}

// Packed returns the body in its stored form, given the response header h. If that form is compressed, the result drops
// the uncompressed content. Storing the result needs no further compression.
func (b Body) Packed(h http.Header) Body {
	if coding, kept := b.storedForm(h); coding == bodyZstd {
		return Body{frame: kept, size: b.size}
	}
	return Body{plain: b.plain, size: b.size}
}

// Compressible reports whether compression may shrink the body. It does not compress.
func (b Body) Compressible() bool { return b.frame != nil || b.lazy != nil }

// Equal reports whether b and other have the same content.
func (b Body) Equal(other Body) bool {
	x, err1 := b.Identity()
	y, err2 := other.Identity()
	return err1 == nil && err2 == nil && bytes.Equal(x, y)
}

// storedForm returns the coding and the bytes to store, given the response header h.
func (b Body) storedForm(h http.Header) (coding byte, kept []byte) {
	if b.lazy == nil || !alreadyCompressed(h) {
		if frame, ok := b.Zstd(); ok {
			return bodyZstd, frame
		}
	}
	return bodyPlain, b.plain
}

// alreadyCompressed reports whether Content-Encoding or Content-Type indicates compressed content.
func alreadyCompressed(h http.Header) bool {
	if h["Content-Encoding"] != nil {
		return true
	}
	if len(h["Content-Type"]) == 0 {
		return false
	}
	t, _, _ := strings.Cut(h["Content-Type"][0], ";")
	t = strings.ToLower(strings.TrimSpace(t))
	switch t {
	case "image/svg+xml", "image/bmp":
		return false
	case "application/gzip", "application/x-gzip", "application/zip", "application/zstd", "application/x-bzip2",
		"application/x-xz",
		"application/x-7z-compressed", "application/vnd.rar", "font/woff", "font/woff2":
		return true
	}
	return strings.HasPrefix(t, "image/") || strings.HasPrefix(t, "video/") || strings.HasPrefix(t, "audio/")
}

// compress returns content as a zstd frame, or nil if that saves less than a tenth.
func compress(content []byte) []byte {
	if len(content) >= longBody {
		b := longEncoder.EncodeAll(content, make([]byte, 0, len(content)/3))
		return worthwhile(b, content)
	}
	buf := frames.Get().(*[]byte)
	defer frames.Put(buf)
	b := zstdEncoder.EncodeAll(content, (*buf)[:0])
	if cap(b) <= maxPooledFrame {
		*buf = b
	}
	return worthwhile(b, content)
}

// worthwhile returns a copy of frame without spare capacity, or nil if frame saves less than a tenth.
func worthwhile(frame, content []byte) []byte {
	if len(frame) > len(content)-len(content)/10 {
		return nil
	}
	return bytes.Clone(frame)
}

// longBody is the minimum length for longEncoder. A separate encoder keeps short bodies from waiting for long ones.
const longBody = 256 << 10

const maxPooledFrame = 256 << 10

var frames = sync.Pool{New: func() any { return new([]byte) }}

// The encoders and the decoder are shared, because each holds several hundred kilobytes of tables per CPU. They are
// created at start-up. With lazy creation, their channels could belong to a test's synctest bubble.
var (
	zstdEncoder = newEncoder(runtime.GOMAXPROCS(0), 1<<20)
	longEncoder = newEncoder(max(1, runtime.GOMAXPROCS(0)-1), longWindow) // leave one CPU for requests
	zstdDecoder = newDecoder()
)

// longWindow is the zstd window of long bodies. Each client without zstd support costs this much memory while it reads.
const longWindow = 256 << 10

// streamDecoders decode long bodies incrementally on the calling goroutine.
var streamDecoders = sync.Pool{New: func() any {
	d, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true),
		zstd.WithDecoderMaxMemory(MaxBody+1))
	if err != nil {
		panic(err)
	}
	return d
}}

// newEncoder returns a zstd encoder. The window bounds its memory and must not exceed the 8 MiB that clients are
// required to support (RFC 9659).
func newEncoder(concurrency, window int) *zstd.Encoder {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderCRC(false),
		zstd.WithWindowSize(window),
		zstd.WithEncoderConcurrency(concurrency))
	if err != nil {
		panic(err) // unreachable: the options are constant
	}
	e.EncodeAll([]byte{0}, nil)
	return e
}

func newDecoder() *zstd.Decoder {
	d, err := zstd.NewReader(nil, zstd.WithDecoderConcurrency(0), zstd.WithDecoderMaxMemory(MaxBody+1),
		zstd.WithDecodeAllCapLimit(true))
	if err != nil {
		panic(err)
	}
	return d
}
