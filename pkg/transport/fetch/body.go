package fetch

import (
	"bytes"
	"io"
	"sync/atomic"
)

// body holds a request body for several tries. A body of up to maxReplay bytes is buffered. A longer body can
// be sent only once.
type body struct {
	buffered []byte
	once     io.Reader
	used     *watchedReader
	begun    bool  // an earlier try read from once
	broken   error // buffering failed
}

const maxReplay = 4 << 20

func newBody(req Request) *body {
	if req.Body == nil {
		return &body{}
	}
	if req.ContentLength >= 0 && req.ContentLength <= maxReplay {
		buffered, err := io.ReadAll(io.LimitReader(req.Body, req.ContentLength))
		if err == nil {
			return &body{buffered: buffered}
		}
		return &body{broken: err}
	}
	return &body{once: req.Body}
}

// reader returns the body for one try. For an unbuffered body, more is called after each read.
func (b *body) reader(more func()) io.Reader {
	switch {
	case b.buffered != nil:
		return bytes.NewReader(b.buffered)
	case b.once != nil:
		b.used = &watchedReader{r: b.once, more: more}
		return io.NopCloser(b.used)
	}
	return nil
}

// err returns the error, if any, from reading the client's body.
func (b *body) err() error {
	if b.broken != nil || b.used == nil {
		return b.broken
	}
	if e := b.used.fault.Load(); e != nil {
		return *e
	}
	return nil
}

// replayable reports whether the body can be sent any number of times, also to several sources at once.
func (b *body) replayable() bool { return b.once == nil }

// rewind prepares the body for another source, and reports whether that is possible. sent says that the last source
// may have got a part of the request.
func (b *body) rewind(sent bool) bool {
	if b.once == nil || b.used == nil || b.used.n.Load() == 0 {
		return true
	}
	if sent || b.used.n.Load() > int64(len(b.used.first)) {
		return false
	}
	b.once, b.begun = io.MultiReader(bytes.NewReader(b.used.first), b.once), true
	return true
}

// untouched reports whether the body is still unread or fully buffered.
func (b *body) untouched() bool {
	return b.once == nil || (!b.begun && (b.used == nil || b.used.n.Load() == 0))
}

// firstBytes is how much of a long body is remembered. The transport reads that much before it notices that the
// source has closed an idle connection.
const firstBytes = 64 << 10

type watchedReader struct {
	r     io.Reader
	more  func()
	first []byte // the first firstBytes bytes
	n     atomic.Int64
	fault atomic.Pointer[error] // atomic because the transport may read after RoundTrip returns
}

func (c *watchedReader) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	if read := c.n.Add(int64(n)); read <= firstBytes {
		c.first = append(c.first, p[:n]...)
	}
	c.more()
	if err != nil && err != io.EOF {
		c.fault.Store(&err)
	}
	return n, err
}
