package store

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
)

// CompressFrom is the minimum content length that is worth compressing. A shorter body fits into one packet anyway.
const CompressFrom = 1400

var errBody = errors.New("store: corrupt body")

// Body is the content of a stored response. It is stored as gzip if that saves at least a tenth, and uncompressed
// otherwise. A record of version 2 may hold zstd instead. A Body is immutable and may be shared. The zero Body is
// empty.
type Body struct {
	plain  []byte    // nil if only frame is held
	frame  []byte    // the compressed content
	size   int       // uncompressed length
	coding byte      // of frame
	lazy   *lazyForm // the gzip of plain, or the content of frame; nil if that is not kept
	source Opener    // of a [LongBody], which has only a size besides
}

// lazyForm is a second form of a body. It is computed once, on first use.
type lazyForm struct {
	once sync.Once
	data []byte // nil if compression saves too little, or the frame is corrupt
}

// NewBody returns a Body that takes ownership of content.
func NewBody(content []byte) Body {
	b := Body{plain: content, size: len(content)}
	if len(content) >= CompressFrom {
		b.lazy = new(lazyForm)
	}
	return b
}

// NewGzipBody is like [NewBody] for content that was decoded from coded. If that is one gzip member, the body uses it
// instead of compressing again. Several members will not do, because some clients read only the first.
func NewGzipBody(content, coded []byte) Body {
	b := NewBody(content)

	if b.lazy != nil && isWorthKeeping(coded, len(content)) {
		b.lazy.once.Do(func() { b.lazy.data = coded })
	}
	return b
}

// Len returns the uncompressed length.
func (b Body) Len() int { return b.size }

// Identity returns the uncompressed content, which the caller must not modify. It returns an error if the stored frame
// is corrupt, or a [LongBody] exceeds [MaxBody].
func (b Body) Identity() ([]byte, error) {
	if content, ok := b.held(); ok {
		return content, nil
	}
	if b.source != nil {
		return b.appendLong(nil)
	}
	return b.AppendIdentity(make([]byte, 0, b.size))
}

// held returns the uncompressed content if the body keeps it.
func (b Body) held() (content []byte, ok bool) {
	if b.frame == nil {
		return b.plain, b.source == nil
	}
	if b.lazy == nil {
		return nil, false
	}

	b.lazy.once.Do(func() {
		content := make([]byte, b.size)
		if decompress(content, b.coding, b.frame) == nil {
			b.lazy.data = content
		}
	})
	return b.lazy.data, b.lazy.data != nil
}

// AppendIdentity appends the uncompressed content to dst.
func (b Body) AppendIdentity(dst []byte) ([]byte, error) {
	if content, ok := b.held(); ok {
		return append(dst, content...), nil
	}
	if b.source != nil {
		return b.appendLong(dst)
	}

	before := len(dst)
	dst = slices.Grow(dst, b.size)[:before+b.size]
	if err := decompress(dst[before:], b.coding, b.frame); err != nil {
		return dst[:before], err
	}
	return dst, nil
}

// HeapBytes returns the memory that the body occupies.
func (b Body) HeapBytes() int { return len(b.plain) + len(b.frame) }

// WriteTo writes the uncompressed content to w, decoding it incrementally. It returns an error if w fails or the stored
// frame is corrupt.
func (b Body) WriteTo(w io.Writer) (int64, error) {
	if content, ok := b.held(); ok {
		n, err := w.Write(content)
		return int64(n), err
	}
	if b.source != nil {
		return b.writeLong(w)
	}

	d, err := openFrame(b.coding, b.frame)
	if err != nil {
		return 0, err
	}
	defer d.release()

	n, err := io.Copy(w, io.LimitReader(d, int64(b.size)))
	if err == nil && (n != int64(b.size) || !d.atEnd()) {
		err = errBody
	}
	return n, err
}

// Plain returns the content if the body holds it uncompressed.
func (b Body) Plain() (content []byte, ok bool) {
	if b.frame != nil || b.source != nil {
		return nil, false
	}
	return b.plain, true
}

// Coding returns the content coding that needs no recoding: "gzip", "zstd", or "" if the body is not
// [Body.Compressible]. It does not compress.
func (b Body) Coding() string {
	switch {
	case b.coding == bodyZstd:
		return "zstd"
	case b.Compressible():
		return "gzip"
	}
	return ""
}

// Gzip returns the content as one gzip member. ok is false if the body is short or corrupt, or compression saves too
// little. Only the first call on a body from [NewBody] compresses. A body that is stored as zstd is recoded each time.
func (b Body) Gzip() (member []byte, ok bool) {
	b = b.WithoutZstd()

	switch {
	case b.coding == bodyGzip:
		member = b.frame
	case b.coding == bodyPlain && b.lazy != nil:
		b.lazy.once.Do(func() { b.lazy.data = compressGzip(b.plain) })
		member = b.lazy.data
	}
	return member, member != nil
}

// Zstd returns the content as one zstd frame. ok is false if the body is corrupt, or compression saves too little. Each
// call compresses, unless the body is stored as zstd.
func (b Body) Zstd() (frame []byte, ok bool) {
	if b.coding == bodyZstd {
		return b.frame, true
	}

	content, err := b.Identity()
	if err != nil {
		return nil, false
	}
	frame = compressZstd(content)
	return frame, frame != nil
}

// WithoutZstd returns a body that is stored as zstd as [NewBody] would. Any other body, or a corrupt one, is unchanged.
func (b Body) WithoutZstd() Body {
	if b.coding != bodyZstd {
		return b
	}

	content, err := b.Identity()
	if err != nil {
		return b
	}
	return NewBody(content)
}

// Packed returns the body in its stored form, given the response header h. If that form is compressed, the result drops
// the uncompressed content. Storing the result needs no further compression.
func (b Body) Packed(h http.Header) Body {
	if coding, kept := b.storedForm(h); coding != bodyPlain {
		return Body{frame: kept, size: b.size, coding: coding}
	}
	return Body{plain: b.plain, size: b.size, source: b.source}
}

// Compressible reports whether compression may shrink the body. It does not compress.
func (b Body) Compressible() bool { return b.frame != nil || b.lazy != nil }

// AwaitsCompression reports whether [Body.Packed] would try gzip, given the response header h.
func (b Body) AwaitsCompression(h http.Header) bool {
	return b.frame == nil && b.lazy != nil && !alreadyCompressed(h)
}

// KeepingContent returns a body that is decompressed only once, and then holds both forms.
func (b Body) KeepingContent() Body {
	if b.frame != nil {
		b.lazy = new(lazyForm)
	}
	return b
}

// Equal reports whether b and other have the same content.
func (b Body) Equal(other Body) bool {
	x, err1 := b.Identity()
	y, err2 := other.Identity()
	return err1 == nil && err2 == nil && bytes.Equal(x, y)
}

// storedForm returns the coding and the bytes to store, given the response header h.
func (b Body) storedForm(h http.Header) (coding byte, kept []byte) {
	if b.frame != nil {
		return b.coding, b.frame
	}
	if b.AwaitsCompression(h) {
		if member, ok := b.Gzip(); ok {
			return bodyGzip, member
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
		"application/x-xz", "application/x-7z-compressed", "application/vnd.rar", "font/woff", "font/woff2":
		return true
	}
	return strings.HasPrefix(t, "image/") || strings.HasPrefix(t, "video/") || strings.HasPrefix(t, "audio/")
}
