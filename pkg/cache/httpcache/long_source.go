package httpcache

import (
	"io"
	"math"
	"time"

	"mirrornet/pkg/cache/fanout"
)

// Long is a response body that is known to be longer than MaxBody. A [Sender] without a [fetch.Client] returns it in
// place of a [Buffered] one.
type Long struct {
	io.ReadCloser
	// Transient is as in [Buffered].
	Transient bool
	// Gzip means that the body is the gzip of what the header describes.
	Gzip bool
	// Content is the length of that content, or -1.
	Content int64

	timeout *time.Timer
}

// NewLong returns a Long. cancel must end a pending Read.
func NewLong(body io.ReadCloser, cancel func()) *Long {
	l := &Long{ReadCloser: body, Content: -1, timeout: time.AfterFunc(math.MaxInt64, cancel)}
	l.timeout.Stop()
	return l
}

// newStream returns the body for a response with the given Content-Length.
func (l *Long) newStream(length int64) *fanout.Body {
	if l.Gzip {
		return fanout.NewLong(l.Content, true)
	}
	return fanout.NewLong(length, false)
}

// Within makes the source's body fail after limit. Zero removes the limit. A [Long] body has not come through package
// fetch, so it has its own timer.
func (d *download) Within(limit time.Duration) {
	long, isLong := d.Response.Body.(*Long)
	switch {
	case !isLong:
		d.Answer.Within(limit)
	case limit > 0:
		long.timeout.Reset(limit)
	default:
		long.timeout.Stop()
	}
}
