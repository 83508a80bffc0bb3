package sitefetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"syscall"
	"time"

	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/rangefetch"
	"mirrornet/pkg/util/words"
)

// StatusError is a response without the file.
type StatusError struct {
	Code       int
	RetryAfter time.Duration

	isRefusal bool // the site asks its client to slow down
}

func (e *StatusError) Error() string {
	return fmt.Sprintf("the server returned %d %s", e.Code, http.StatusText(e.Code))
}

// Temporary reports whether the same request may succeed later.
func (e *StatusError) Temporary() bool {
	return e.Code >= 500 || e.Code == http.StatusTooManyRequests || e.Code == http.StatusRequestTimeout
}

// StatusOf returns the status of the response that caused err, or 0.
func StatusOf(err error) int {
	if refusal, isRefused := errors.AsType[*StatusError](err); isRefused {
		return refusal.Code
	}
	return 0
}

// IsNotFound reports whether err means that the site has no such file.
func IsNotFound(err error) bool {
	return StatusOf(err) == http.StatusNotFound || StatusOf(err) == http.StatusGone
}

// isRefusalByStatus reports whether a site has asked its client to slow down.
func isRefusalByStatus(err error) bool {
	status, hasStatus := errors.AsType[*StatusError](err)
	return hasStatus && status.isRefusal
}

// isRefusal reports whether a site has turned a request away, by its status or before any response.
func isRefusal(err error) bool {
	request, isUnanswered := errors.AsType[*url.Error](err)
	if !isUnanswered {
		return isRefusalByStatus(err)
	}

	isClosed := errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF)
	step, isOfNetwork := errors.AsType[*net.OpError](err)
	isOfProxy := isOfNetwork && step.Op == "proxyconnect"
	return (isClosed || request.Timeout()) && !isOfProxy
}

// send returns a response with the status 200 or 206. It calls ended when the request fails or the body is closed.
func (c *Client) send(
	ctx context.Context, to *rangefetch.Server, req *http.Request, ended func(),
) (*http.Response, error) {
	client := *cmp.Or(c.HTTP, http.DefaultClient)
	client.Transport = withoutReferer{cmp.Or(client.Transport, http.DefaultTransport)}

	watched := c.watch(ctx, ended)
	res, err := client.Do(req.WithContext(watched.ctx))
	watched.timer.Stop()

	if err != nil {
		defer watched.Close()
		return nil, cmp.Or(context.Cause(watched.ctx), withoutURL(err))
	}
	watched.body, res.Body = res.Body, watched
	res.Request = cmp.Or(res.Request, req)
	if c.Patience != nil {
		c.Patience.isReached.Store(true)
	}

	hosts := c.hosts()
	host := res.Request.URL.Host // after redirects
	hosts.Note(host, res.StatusCode)

	if res.StatusCode == http.StatusOK || res.StatusCode == http.StatusPartialContent {
		if c.Meter != nil {
			res.Body = c.Meter(ctx, res.Body)
		}
		return res, nil
	}

	delay, _ := rfc9111.RetryAfter(res.Header, time.Now())
	failure := &StatusError{Code: res.StatusCode, RetryAfter: delay, isRefusal: hosts.IsRefusal(host, res.StatusCode)}

	// A 403 also stands for an expired link, or for a file that an object store lacks. So it costs the site's further
	// connections only when a request waits it out.
	if failure.isRefusal && failure.Temporary() {
		to.NoteRefusal()
	}

	// Reading the error page keeps the connection, which is worth a second.
	watched.timer.Reset(time.Second)
	io.CopyN(io.Discard, watched.body, 4<<10)
	watched.Close()
	return nil, failure
}

// withoutReferer keeps a redirect from passing a key in the URL to the next server.
type withoutReferer struct{ next http.RoundTripper }

func (w withoutReferer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Del("Referer")
	return w.next.RoundTrip(r)
}

var quoted = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// withoutURL hides the URL in an error of net/http, and all that the error quotes. A server may repeat the URL in a
// malformed line or header.
func withoutURL(err error) error { return requestError{err} }

type requestError struct{ cause error }

func (e requestError) Unwrap() error { return e.cause }

func (e requestError) Error() string {
	cause := e.cause
	if outer, hasURL := errors.AsType[*url.Error](cause); hasURL {
		cause = outer.Err
	}

	if errors.Is(cause, io.EOF) {
		return "the server closed the connection without a response"
	}
	return quoted.ReplaceAllString(cause.Error(), `"…"`)
}

// watchedBody cancels a request that stalls. The time between two reads does not count, so a bandwidth limit or a slow
// disk is no stall.
type watchedBody struct {
	ctx    context.Context
	cancel context.CancelCauseFunc
	timer  *time.Timer
	body   io.ReadCloser
	ended  func()

	limit, waited    time.Duration
	wanted, received int
}

// watch starts the wait for a response's header.
func (c *Client) watch(ctx context.Context, ended func()) *watchedBody {
	b := &watchedBody{body: http.NoBody, ended: ended, limit: cmp.Or(c.Idle, time.Minute), wanted: max(c.IdleBytes, 1)}
	b.ctx, b.cancel = context.WithCancelCause(ctx)
	b.timer = time.AfterFunc(b.limit, func() { b.cancel(b.stalled()) })
	return b
}

func (b *watchedBody) stalled() error {
	if b.wanted == 1 {
		return fmt.Errorf("the server sent nothing for %v", words.Duration(b.limit))
	}
	return fmt.Errorf("the server sent less than %s in %v", words.Count(b.wanted, "byte"), words.Duration(b.limit))
}

func (b *watchedBody) Read(p []byte) (int, error) {
	start := time.Now()
	b.timer.Reset(b.limit - b.waited)
	n, err := b.body.Read(p)
	b.timer.Stop()

	b.waited += time.Since(start)
	b.received += n
	if b.received >= b.wanted {
		b.waited, b.received = 0, 0
	}

	if err != nil && err != io.EOF {
		err = cmp.Or(context.Cause(b.ctx), fmt.Errorf("the transfer was cut off: %w", withoutURL(err)))
	}
	return n, err
}

func (b *watchedBody) Close() error {
	defer b.ended()
	defer b.cancel(nil)

	b.timer.Stop()
	return b.body.Close()
}
