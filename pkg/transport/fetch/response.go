package fetch

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"mirrornet/pkg/transport/trail"
)

// This file prepares a source's response for the caller.

// checkResponse returns the reason why the caller must not get a response, or nil.
func (c *call) checkResponse(resp *http.Response) error {
	// HTTP has no other final status (RFC 9110 §15).
	if resp.StatusCode < 200 || resp.StatusCode > 599 {
		return fmt.Errorf("%w: status %d", errNotFinal, resp.StatusCode)
	}

	if err := c.checkAuthor(resp); err != nil {
		return err
	}
	return c.try.source.takeDataset(resp.Header)
}

// trimNames removes the space that some servers write between a field's name and its colon (RFC 9112 §5.1). net/http
// keeps it as a part of the name, so that Cache-Control and Set-Cookie would be missed.
func trimNames(h http.Header) {
	for name, values := range h {
		if !strings.HasSuffix(name, " ") && !strings.HasSuffix(name, "\t") {
			continue
		}
		delete(h, name)
		name = http.CanonicalHeaderKey(strings.TrimRight(name, " \t"))

		// net/http has missed these fields when it chose how to read the body, so they may not describe it.
		if name == "Content-Length" || name == "Transfer-Encoding" {
			continue
		}
		h[name] = append(h[name], values...)
	}
}

// responseBody is the body of every [Answer]. Closing it ends the try.
type responseBody struct {
	io.ReadCloser
	ctx    context.Context // of the try
	listed *trail.Try      // may be nil
	cancel context.CancelCauseFunc
	timer  *time.Timer // cancels the try; stopped unless [Answer.Within] has set it

	// These are set only for the body of an origin.
	noteData  func()
	noteStall func()
	lastNoted time.Time // when noteData was last called
}

// noteDataEvery is how often an arriving body marks its origin as active. Each time takes a lock that all requests
// share.
const noteDataEvery = 200 * time.Millisecond

// wrapBody returns the body that the caller gets. timer is the call's stopped header timer.
func (c *call) wrapBody(body io.ReadCloser, timer *time.Timer) *responseBody {
	wrapped := &responseBody{ReadCloser: body, ctx: c.ctx, listed: c.try.listed, cancel: c.try.cancel, timer: timer}
	if c.try.source.Kind == Origin {
		wrapped.noteData = func() { c.origins.noteBodyData(c.try.source.Name) }
		wrapped.noteStall = c.noteStall
	}
	return wrapped
}

func (b *responseBody) Read(p []byte) (int, error) {
	began := time.Now()
	n, err := b.ReadCloser.Read(p)
	now := time.Now()

	b.listed.Read(now.Sub(began))
	if err != nil && err != io.EOF {
		b.listed.Note(brokenBodyWords(b.ctx))
	}

	// An origin that sends a long body is active, even if it has no time for new requests.
	if n > 0 && b.noteData != nil && now.Sub(b.lastNoted) >= noteDataEvery {
		b.lastNoted = now
		b.noteData()
	}
	return n, err
}

func (b *responseBody) Close() error {
	err := b.ReadCloser.Close()
	b.listed.Close()
	b.timer.Stop()
	b.cancel(nil)
	return err
}

// Within sets a timeout for reading the rest of the body. Zero removes the timeout.
func (a *Answer) Within(d time.Duration) {
	b := a.Response.Body.(*responseBody)
	if d > 0 {
		b.timer.Reset(d)
	} else {
		b.timer.Stop()
	}
}

// Through wraps the body with f, keeps its timeout and makes its length unknown. If f returns false, nothing
// changes.
func (a *Answer) Through(f func(io.ReadCloser) (io.ReadCloser, bool)) bool {
	b := a.Response.Body.(*responseBody)
	through, ok := f(b.ReadCloser)
	if ok {
		b.ReadCloser, a.Response.ContentLength = through, -1
	}
	return ok
}
