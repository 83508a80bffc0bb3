package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/tracing"
	"mirrornet/pkg/vouch"
)

// outcome is the result of sending a request to one source.
type outcome struct {
	resp  *http.Response // nil after an error
	alive bool           // the source sent a response header or an interim response
	sent  bool           // the source may have received part of the request
	idled bool           // the source had closed the idle connection that was picked
}

// call is one request to one source. Its timeout covers the response header; the context bounds the body.
type call struct {
	*Client
	try   *try
	req   Request
	body  *body
	ctx   context.Context
	out   *http.Request
	timer *headerTimer
	err   error // set if the request could not be built

	seeking atomic.Bool                // the transport began to look for a connection
	used    atomic.Pointer[connection] // nil before connecting, and with a foreign transport
	shared  atomic.Bool                // the connection is multiplexed (HTTP/2)
	reused  atomic.Bool                // the connection was idle before
}

// prepare builds the outgoing request. It copies the caller's header now, because a hedged call can outlive Do.
func (c *Client) prepare(ctx context.Context, t *try, req Request, body *body) *call {
	timer := newHeaderTimer(t.source.Life, t.wait, t.cancel)
	prepared := &call{Client: c, try: t, req: req, body: body, timer: timer}
	if t.source.Kind == Origin {
		prepared.timer.watch(func(waited time.Duration) {
			since := time.Now().Add(-waited)
			suspect := !c.silent.respondedSince(t.source.Name, since)
			if waited >= silence && t.source.Patience == 0 {
				suspect = c.silent.note(t.source.Name, since)
			}

			if suspect {
				c.report(Attempt{Source: t.source, Err: ErrWaiting, Duration: time.Since(t.began)})
			}
		})
	}
	prepared.ctx = httptrace.WithClientTrace(withRoute(ctx, t.source, req.Long), prepared.trace())

	src := t.source
	target := strings.ReplaceAll(req.Target, "#", "%23") // a request target has no fragment, so # is data
	sent := src.URL.EscapedPath() + target

	extendsHost := sent != "" && sent[0] != '/' && sent[0] != '?'
	if extendsHost {
		prepared.err = fmt.Errorf("fetch: target %q must begin with a slash", req.Target)
		return prepared
	}

	out, err := http.NewRequestWithContext(prepared.ctx, req.Method, src.URL.Scheme+"://"+src.URL.Host+sent,
		body.reader(prepared.timer.restart))
	if err != nil {
		prepared.err = fmt.Errorf("fetch: target %q: %w", req.Target, err)
		return prepared
	}

	if sent != out.URL.RequestURI() && !strings.HasPrefix(sent, "//") {
		// net/url would escape characters that the client did not
		out.URL.Opaque = sent
		out.URL.RawQuery = ""
		out.URL.ForceQuery = false
	}
	prepared.out = out
	for name, values := range req.Header {
		out.Header[name] = slices.Clip(values) // Add must not write into the caller's slice
	}
	out.Header.Add("Cdn-Loop", c.loop)
	if _, ok := out.Header["User-Agent"]; !ok {
		out.Header.Set("User-Agent", "mirrornet")
	}
	out.Host = src.Host
	delete(out.Header, HopField)
	if src.Kind.Edge() && c.hopKeys != nil {
		out.Header[HopField] = []string{c.hopKeys().Sign(Hop{c.node, req.Client, req.Proto, c.now()},
			Asked{out.Method, out.URL.RequestURI(), cmp.Or(out.Host, out.URL.Host)})}
	}
	if src.Shield {
		out.Header[LastHopField] = []string{"?1"}
	}
	if t.source.Kind == Origin && t.source.Dataset != "" { // the origin keeps the links of its pages inside the dataset
		out.Header[DatasetField] = []string{t.source.Dataset}
	}
	delete(out.Header, vouch.Field)
	if keys := c.vouch(); keys != nil && src.Kind == Origin {
		out.Header[vouch.Field] = []string{keys.Sign(req.Client, c.now())}
	}
	if req.Body != nil {
		out.ContentLength, out.Trailer = req.ContentLength, req.Trailer
	}
	if body.replayable() { // the body is in memory, so waiting for 100 Continue saves nothing
		delete(out.Header, "Expect")
	}
	if _, ok := out.Header["Idempotency-Key"]; !ok && req.Repeatable {
		out.Header["Idempotency-Key"] = nil // not sent; lets net/http retry a POST
	}
	return prepared
}

func (c *call) trace() *httptrace.ClientTrace {
	trace := &httptrace.ClientTrace{
		GetConn: func(string) { c.seeking.Store(true) },
		GotConn: c.connected,
		PutIdleConn: func(error) {
			if conn := c.used.Load(); conn != nil && conn.user.CompareAndSwap(c, nil) && conn.outdated.Load() {
				conn.Close()
			}
		},
	}
	if c.req.Interim != nil || c.try.source.Life > 0 || c.try.source.Kind == Origin {
		trace.Got1xxResponse = func(status int, h textproto.MIMEHeader) error {
			c.timer.noteAlive()
			if c.try.source.Kind == Origin {
				c.silent.answered(c.try.source.Name)
			}
			if status > http.StatusSwitchingProtocols && c.req.Interim != nil &&
				!(status == http.StatusProcessing && c.try.source.Kind.Edge()) {
				c.req.Interim(status, http.Header(h))
			}
			return nil
		}
	}
	return trace
}

// connected records the request's connection and sets the Connection header. The transport calls it before it
// writes the header.
func (c *call) connected(info httptrace.GotConnInfo) {
	c.try.connected.Store(true)
	conn, http2 := connectionOf(info.Conn)
	c.used.Store(conn)
	c.shared.Store(http2)
	c.reused.Store(info.Reused)
	var options []string
	if len(c.out.Header["Te"]) > 0 && !http2 {
		options = append(options, "TE") // RFC 9110 §10.1.4
	}
	if conn != nil {
		conn.begin(c)
		if conn.outdated.Load() {
			options = append(options, "close")
		}
	}
	delete(c.out.Header, "Connection")
	if len(options) > 0 {
		c.out.Header["Connection"] = []string{strings.Join(options, ", ")}
	}
}

// sent reports whether the source may have got a part of the request.
func (c *call) sent(err error) bool {
	conn := c.used.Load()
	if c.seeking.Load() && !c.try.connected.Load() {
		return false
	}
	if opErr, ok := errors.AsType[*net.OpError](err); ok && opErr.Op == "dial" {
		return false
	}

	if conn != nil && !c.shared.Load() {
		return conn.written.Load() > 0
	}
	return true
}

func (c *call) send() (got outcome, err error) {
	cancel := c.try.cancel
	if c.err != nil {
		cancel(nil)
		c.timer.end()
		return got, c.err
	}
	stop := func() bool { return true }
	if up := c.try.source.Up; up != nil && (c.req.Repeatable || c.try.source.Patience > 0) {
		stop = context.AfterFunc(up, func() { cancel(errUnreachable) })
	}

	transport := c.transportFor(c.try.source)
	if transport == nil {
		transport = c.transport
	}

	resp, err := tracing.RoundTrip(transport, c.out, string(c.try.source.Kind), errorType)
	if stop := stop; c.try.source.Shield {
		context.AfterFunc(c.ctx, func() { stop() })
	} else {
		stop()
	}
	timer := c.timer.end()
	got.alive = c.timer.alive.Load()
	if err != nil {
		got.sent = c.sent(err)
		if cause := context.Cause(c.ctx); cause != nil {
			err = cause
		} else {
			got.idled = !got.sent && c.reused.Load()
		}
		cancel(nil)
		return got, err
	}
	if c.try.source.Kind == Origin {
		c.silent.answered(c.try.source.Name)
		c.silent.noteResponseTime(c.try.source.Name, time.Since(c.try.began))
	}

	trimNames(resp.Header)
	if err := c.check(resp); err != nil {
		resp.Body.Close()
		cancel(nil)
		got.sent = true
		return got, err
	}

	body := &cancelOnClose{ReadCloser: resp.Body, cancel: cancel, timer: timer}
	if c.try.source.Kind == Origin {
		body.sending = func() { c.silent.sending(c.try.source.Name) }
		body.stalled = c.noteStall
	}
	resp.Body = body
	return outcome{resp: resp, alive: true, sent: true}, nil
}

// check returns the reason why the caller must not get a response, or nil.
func (c *call) check(resp *http.Response) error {
	if resp.StatusCode < 200 || resp.StatusCode > 599 {
		return fmt.Errorf("%w: status %d", errNotFinal, resp.StatusCode)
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
		switch name {
		case "Content-Length", "Transfer-Encoding": // the body was read without them
		default:
			h[name] = append(h[name], values...)
		}
	}
}

// ErrTime means that no source responded within [Request.Total].
var ErrTime = errors.New("fetch: no source answered in time")

// ErrRequestBody means that reading the client's request body failed. No source is at fault.
var ErrRequestBody = errors.New("fetch: the request's body broke off")

// ErrWaiting marks an [Attempt] that is still running while its origin responds to no other request.
var ErrWaiting = errors.New("fetch: still waiting for a response")

var (
	errHeaderTimeout = errors.New("fetch: timeout waiting for the response header")
	errNoLife        = errors.New("fetch: no sign of life in time")
	errNotFinal      = errors.New("fetch: invalid final status")
	errUnreachable   = errors.New("fetch: health checks found the source unreachable")
	errBusy          = errors.New("fetch: timeout connecting to a busy origin")
)

// Late reports whether the attempt timed out or is still waiting. A late attempt does not prove that the source
// is down.
func (a Attempt) Late() bool {
	return errors.Is(a.Err, ErrWaiting) || errors.Is(a.Err, errHeaderTimeout) || errors.Is(a.Err, errBusy)
}

// Within sets a timeout for reading the rest of the body. Zero removes the timeout.
func (a *Answer) Within(d time.Duration) {
	b := a.Response.Body.(*cancelOnClose)
	if d > 0 {
		b.timer.Reset(d)
	} else {
		b.timer.Stop()
	}
}

// Through wraps the body with f, keeps its timeout and makes its length unknown. If f returns false, nothing
// changes.
func (a *Answer) Through(f func(io.ReadCloser) (io.ReadCloser, bool)) bool {
	b := a.Response.Body.(*cancelOnClose)
	through, ok := f(b.ReadCloser)
	if ok {
		b.ReadCloser, a.Response.ContentLength = through, -1
	}
	return ok
}

type cancelOnClose struct {
	io.ReadCloser
	cancel     context.CancelCauseFunc
	timer      *time.Timer // cancels the request
	sending    func()      // called periodically while the body arrives; may be nil
	stalled    func()      // may be nil
	lastReport time.Time
}

// sendingEvery is how often an arriving body marks its origin as active.
const sendingEvery = 200 * time.Millisecond

func (b *cancelOnClose) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if n > 0 && b.sending != nil {
		if now := time.Now(); now.Sub(b.lastReport) >= sendingEvery {
			b.lastReport = now
			b.sending()
		}
	}
	return n, err
}

func (b *cancelOnClose) Close() error {
	err := b.ReadCloser.Close()
	b.timer.Stop()
	b.cancel(nil)
	return err
}

// sentNothing reports whether the source sent nothing, as opposed to invalid HTTP.
func sentNothing(err error) bool {
	var op net.Error
	return errors.Is(err, errHeaderTimeout) || errors.Is(err, errNoLife) || errors.Is(err, errUnreachable) ||
		errors.As(err, &op) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
}
