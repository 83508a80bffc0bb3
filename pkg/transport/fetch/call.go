package fetch

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/observe/tracing"
)

// call sends the request of one try, and follows it until the response header. outgoing.go builds the request, and
// response.go checks the response.
type call struct {
	*Client
	try      *try
	req      Request
	body     *body
	ctx      context.Context // also covers the response body
	timer    *headerTimer    // covers only the response header
	http1    bool            // HTTP/2 is not offered
	out      *http.Request
	buildErr error // why out could not be built

	// The transport sets these fields through the hooks of trace.
	askedForConn atomic.Bool                // it began to look for a connection
	conn         atomic.Pointer[connection] // nil before connecting, and with a dialer from outside this package
	multiplexed  atomic.Bool                // the connection speaks HTTP/2
	reused       atomic.Bool                // the connection has served an earlier request
}

// outcome is what a call has learnt of its source.
type outcome struct {
	resp       *http.Response // nil after an error
	alive      bool           // the source sent a response header or an interim response
	sent       bool           // the source may have received a part of the request
	idleClosed bool           // the source had closed the idle connection that was picked, so nothing was sent
	failures   Failures       // behind the response
}

// newCall starts a try's timeout and builds its request. It copies the caller's header at once, because a hedged
// call can outlive Do.
func (c *Client) newCall(ctx context.Context, t *try, req Request, body *body) *call {
	next := &call{Client: c, try: t, req: req, body: body}

	next.timer = newHeaderTimer(t.source.Life, t.timeout, t.cancel)
	if t.source.Kind == Origin {
		next.timer.setAlarm(next.noteWaiting)
	}

	next.http1 = req.Long || c.withoutHTTP2.Has(t.source.Name, t.began)
	routed := withRoute(ctx, t.source, next.http1)
	next.ctx = httptrace.WithClientTrace(routed, next.trace())
	next.out, next.buildErr = next.buildRequest()
	return next
}

// noteWaiting is the alarm of a try that waits for an origin; see [headerTimer.setAlarm]. It may mark the origin
// as unresponsive. If the origin may hang, health checks are told at once, so that its clients need not wait for the
// whole timeout.
func (c *call) noteWaiting(waited time.Duration) {
	source := c.try.source
	start := time.Now().Add(-waited)

	var mayHang bool
	if waited >= unresponsiveAfter && source.isPromptOrigin() {
		// This is the second alarm. The origin becomes unresponsive, unless it has responded to another request.
		state := c.origins.noteUnanswered(source.Name, start)
		mayHang = state == unresponsive
	} else {
		// This is the first alarm, or the origin has Patience and may take long. It is suspected only if it has sent
		// nothing at all, not even a part of another body.
		mayHang = !c.origins.activeSince(source.Name, start)
	}

	if mayHang {
		c.report(Try{Source: source, Err: ErrWaiting, Duration: time.Since(c.try.began)})
	}
}

// send sends the request, and waits for the response header.
func (c *call) send() (outcome, error) {
	if c.buildErr != nil {
		c.try.cancel(nil)
		c.timer.end()
		c.try.listed.Fail("http_request_error")
		return outcome{}, c.buildErr
	}

	resp, err := c.roundTrip()
	bodyTimer := c.timer.end()
	if err != nil {
		return c.failure(err)
	}

	// Any response shows that an origin is responsive, even one that is refused below.
	if source := c.try.source; source.Kind == Origin {
		c.origins.noteResponse(source.Name)
		c.origins.noteResponseTime(source.Name, time.Since(c.try.began))
	}

	c.noteProtocol(resp)

	trimNames(resp.Header)
	c.try.listed.Respond(resp.StatusCode, resp.Header["Server-Timing"])

	if err := c.checkResponse(resp); err != nil {
		c.try.listed.Note(refusalWords(err))
		c.try.listed.Close()
		resp.Body.Close()
		c.try.cancel(nil)
		return outcome{alive: c.timer.alive.Load(), sent: true}, err
	}

	failures := c.takeFailures(resp)
	c.try.listed.Blame(failures)

	if c.findsNoCopy(resp) {
		c.try.listed.FindNoCopy()
	}

	resp.Body = c.wrapBody(resp.Body, bodyTimer)
	return outcome{resp: resp, alive: true, sent: true, failures: failures}, nil
}

// noteProtocol remembers a download site that has declined HTTP/2. A [Pool] keeps separate connections for long and for
// other requests, so the idle ones of one kind would add to the limited number that such a site gets.
func (c *call) noteProtocol(resp *http.Response) {
	source := c.try.source
	if c.http1 || resp.TLS == nil || resp.ProtoMajor != 1 {
		return
	}

	// Only a download site has a transport of its own.
	if c.transportFor(source) != nil {
		c.withoutHTTP2.Add(source.Name, time.Hour, time.Now())
	}
}

// roundTrip passes the request to the source's transport.
func (c *call) roundTrip() (*http.Response, error) {
	source := c.try.source
	stopCancelling := c.cancelIfUnreachable()

	transport := c.transportFor(source)
	if transport == nil {
		transport = c.transportOfKind(source)
	}
	resp, err := tracing.RoundTrip(transport, c.out, string(source.Kind), errorType)

	// If a shield becomes unreachable, its body is cancelled too; see [Source.Shield]. Any other source may finish a
	// body that it has begun.
	if source.Shield {
		context.AfterFunc(c.ctx, func() { stopCancelling() })
	} else {
		stopCancelling()
	}
	return resp, err
}

// cancelIfUnreachable makes health checks cancel the try when they find its source unreachable, until stop is
// called. The client then need not wait for the timeout.
func (c *call) cancelIfUnreachable() (stop func() bool) {
	source := c.try.source
	nothingToStop := func() bool { return true }
	if source.Up == nil {
		return nothingToStop
	}

	// No other source can take over a request that is not repeatable, so it waits for its timeout. A source with
	// Patience is the exception, because that timeout may be minutes away.
	if !c.req.Repeatable && source.Patience <= 0 {
		return nothingToStop
	}
	return context.AfterFunc(source.Up, func() { c.try.cancel(errUnreachable) })
}

// failure ends a call whose transport has returned err.
func (c *call) failure(err error) (outcome, error) {
	defer c.try.cancel(nil)
	got := outcome{alive: c.timer.alive.Load(), sent: c.mayHaveSent(err)}

	// The try was cancelled. Its cause tells whether a timeout, health checks or the caller did that.
	if cause := context.Cause(c.ctx); cause != nil {
		c.try.listed.Fail(c.publicError(cause))
		return got, cause
	}

	c.try.listed.Fail(c.publicError(err))
	got.idleClosed = c.reused.Load() && !got.sent
	return got, err
}

// mayHaveSent reports whether the source may have got a part of a request that failed with err. In doubt it has,
// because a request that is not repeatable must never be carried out twice.
func (c *call) mayHaveSent(err error) bool {
	// The transport never got a connection, for example because the TLS handshake failed.
	if c.askedForConn.Load() && !c.try.connected.Load() {
		return false
	}

	// A transport need not call the hooks, but its error still shows that it could not connect.
	if opErr, ok := errors.AsType[*net.OpError](err); ok && opErr.Op == "dial" {
		return false
	}

	// Only this package's connections count their bytes. With HTTP/2, other requests change that count.
	conn := c.conn.Load()
	if conn == nil || c.multiplexed.Load() {
		return true
	}
	return conn.written.Load() > 0
}

// trace returns the hooks by which the transport tells of the request's progress.
func (c *call) trace() *httptrace.ClientTrace {
	trace := &httptrace.ClientTrace{
		GetConn:     func(string) { c.askedForConn.Store(true) },
		GotConn:     c.gotConn,
		PutIdleConn: c.releaseConn,
	}
	if c.wantsInterim() {
		trace.Got1xxResponse = c.gotInterim
	}
	return trace
}

// gotConn records the request's connection and sets the Connection header. The transport calls it before it writes the
// header, and again if it retries on another connection.
func (c *call) gotConn(info httptrace.GotConnInfo) {
	c.try.connected.Store(true)
	conn, http2 := connectionOf(info.Conn)
	c.conn.Store(conn)
	c.multiplexed.Store(http2)
	c.reused.Store(info.Reused)

	// TE applies to one connection, so HTTP/1.1 must name it in Connection (RFC 9110 §10.1.4). HTTP/2 forbids that.
	var options []string
	if len(c.out.Header["Te"]) > 0 && !http2 {
		options = append(options, "TE")
	}

	if conn != nil {
		conn.begin(c)

		// The source's hostname has moved to another address, so this request is the connection's last.
		if conn.outdated.Load() {
			options = append(options, "close")
		}
	}

	delete(c.out.Header, "Connection")
	if len(options) > 0 {
		c.out.Header["Connection"] = []string{strings.Join(options, ", ")}
	}
}

// releaseConn marks the request's connection as idle. The transport calls it when the response has ended.
func (c *call) releaseConn(error) {
	conn := c.conn.Load()
	if conn == nil {
		return
	}

	// The transport may have given the connection to the next request already.
	released := conn.user.CompareAndSwap(c, nil)
	if !released {
		return
	}

	// The source's hostname has moved during the request. The next request must go to the new address.
	if conn.outdated.Load() {
		conn.Close()
	}
}

// wantsInterim reports whether the call has any use for interim (1xx) responses.
func (c *call) wantsInterim() bool {
	// The caller passes them on to its client.
	if c.req.Interim != nil {
		return true
	}

	// They are the sign of life that the source must give.
	if c.try.source.Life > 0 {
		return true
	}

	// They show that an origin is responsive.
	return c.try.source.Kind == Origin
}

// gotInterim handles an interim response.
func (c *call) gotInterim(status int, h textproto.MIMEHeader) error {
	source := c.try.source
	c.timer.noteAlive()
	if source.Kind == Origin {
		c.origins.noteResponse(source.Name)
	}

	// 100 and 101 concern only the connection to this source.
	if status <= http.StatusSwitchingProtocols {
		return nil
	}

	// An edge's 102 is its sign of life to this node, and is not meant for the client.
	if status == http.StatusProcessing && source.Kind.Edge() {
		return nil
	}

	if c.req.Interim != nil {
		c.req.Interim(status, http.Header(h))
	}
	return nil
}
