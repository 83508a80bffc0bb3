package httpcache

import (
	"bytes"
	"io"

	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/cache/store"
)

// Decoder decompresses a source's body. It keeps the bytes that it has read, so that gzip is not compressed again.
type Decoder struct {
	io.ReadCloser // the content

	source copyingReader
	length int // of the content so far
	ended  bool
}

// NewDecoder returns false for an unknown coding.
func NewDecoder(coding string, body io.ReadCloser) (d *Decoder, ok bool) {
	d = &Decoder{source: copyingReader{ReadCloser: body, kept: new(bytes.Buffer)}}
	d.ReadCloser, ok = respond.Decode(coding, &d.source)
	return d, ok
}

func (d *Decoder) Read(p []byte) (int, error) {
	n, err := d.ReadCloser.Read(p)
	d.length, d.ended = d.length+n, err == io.EOF
	return n, err
}

// CanRewind reports whether d has all compressed bytes that it has read. d may be nil.
func (d *Decoder) CanRewind() bool { return d != nil && d.source.kept != nil }

// Rewind ends the decoding. It returns the compressed bytes that d has read, and the reader of the others.
func (d *Decoder) Rewind() (start []byte, rest io.ReadCloser) {
	start, d.source.kept = d.source.kept.Bytes(), nil
	return start, d.source.ReadCloser
}

// Body returns the body for the complete content. It has the source's gzip if d has read all of it. d may be nil.
func (d *Decoder) Body(content []byte) store.Body {
	if d == nil || d.source.kept == nil || !d.ended || d.length != len(content) {
		return store.NewBody(content)
	}

	coded := d.source.kept.Bytes()
	d.source.kept = nil
	return store.NewGzipBody(content, coded)
}

// copyingReader copies what it reads, unless kept is nil.
type copyingReader struct {
	io.ReadCloser
	kept *bytes.Buffer
}

func (r *copyingReader) Read(p []byte) (int, error) {
	n, err := r.ReadCloser.Read(p)

	if r.kept != nil && r.kept.Len() > store.MaxBody { // empty blocks can go on for ever
		r.kept = nil
	}
	if r.kept != nil {
		r.kept.Write(p[:n])
	}
	return n, err
}
