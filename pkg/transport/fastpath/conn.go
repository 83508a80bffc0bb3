package fastpath

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"sync/atomic"
	"time"

	"mirrornet/pkg/transport/tcptune"
)

// minBuffer is the smallest Read buffer that the fast path accepts as net/http's request buffer.
const minBuffer = 512

// missLimit is the number of consecutive requests for net/http after which a connection bypasses the fast path for
// about as many requests. A lookup costs a tenth of what a hit saves, and some clients never hit, for example because
// they only send POST.
const missLimit = 32

// peeked is the number of bytes that net/http peeks before it reads a subsequent request. If the stream ends earlier,
// net/http closes the connection without a 400.
const peeked = 4

// conn is the connection that the Listener hands to net/http.
type conn struct {
	*net.TCPConn // embedded so that net/http finds CloseWrite
	l            *Listener
	client       netip.AddrPort
	proxied      proxiedConn // nil for a direct connection
	phase        phase
	lastHit      atomic.Int64
	transport    transport
	tls          *tls.Conn     // nil for cleartext; a link sets it in its first Read
	socket       *socket       // below tls
	cleartext    io.ReadWriter // nil for HTTPS
	tuning       tcptune.Conn

	// The fields below are used only in Read and the ConnState hook, which net/http serializes.

	// between is true while net/http is between requests, so the fast path may take over the next Read.
	between bool
	idle    bool // the state was StateIdle rather than StateNew
	armed   bool // net/http has set the idle deadline since StateIdle
	full    int  // size of net/http's read buffer; 0: unknown, -1: too small

	mayBeLink bool // nothing has been read, and the listener accepts links

	arriving arrivingHead

	misses int // consecutive reads in which the fast path served nothing
	skip   int // number of requests that will bypass the fast path

	peer       Classification // its Generation also covers trusted
	classified bool
	trusted    bool // the peer is a proxy that may name its clients

	// due is when the current wait times out. set is the deadline on the socket, which may be earlier. Zero means no
	// deadline.
	due, set time.Time

	// State of the current Read. p is net/http's buffer, and n counts its unserved bytes. ours is true once the fast path
	// has replaced net/http's deadline. out is the error to return with the bytes.
	p    []byte
	n    int
	ours bool
	out  error

	caller
	platform
}

// stateChanged is called from net/http's ConnState hook.
func (c *conn) stateChanged(s http.ConnState) {
	switch s {
	case http.StateNew:
		c.between, c.arriving.open = true, true
	case http.StateIdle:
		c.between, c.arriving.open = true, true
		c.idle, c.armed = true, false
	case http.StateActive:
		c.between = false // a body read can use a buffer of the same size
		c.arriving.end()
		c.restartReadTimeout()
		c.tuning.NextRequest()
	case http.StateHijacked, http.StateClosed: // net/http's background read may still run, so no field may change
		c.arriving.claim.Release()
		c.l.forget(c)
	}
}

// restartReadTimeout gives the body of net/http's first request the server's ReadTimeout. net/http counts that time
// from the start of the connection, so the requests that the fast path has served since may have used it up.
func (c *conn) restartReadTimeout() {
	followsFastPath := c.ours && !c.idle
	if timeout := c.l.server.ReadTimeout; followsFastPath && timeout > 0 {
		c.TCPConn.SetReadDeadline(time.Now().Add(timeout))
	}
}

// SetReadDeadline tracks net/http's position. On an idle connection, the first call precedes the wait for a request and
// the second precedes reading its head. After the second call, an empty buffer may fall between two header lines.
func (c *conn) SetReadDeadline(t time.Time) error {
	if c.between && c.idle {
		c.between, c.armed = !c.armed, true
	}
	return c.TCPConn.SetReadDeadline(t)
}

// serveOrRead serves the requests that it can, and returns all other bytes to net/http. If net/http passes its entire
// buffer between requests, that buffer is empty and the next byte starts a request.
func (c *conn) serveOrRead(p []byte) (n int, err error) {
	if !c.between || (c.idle && !c.armed) {
		return c.readMore(p)
	}
	c.between = false
	if c.full == 0 { // the connection's first Read
		c.identify()
		c.full = len(p)
		if c.full < minBuffer {
			c.full = -1
		}
	}
	if c.l.Disabled {
		return c.read(p)
	}
	if c.skip > 0 {
		c.skip--
		return c.read(p)
	}
	if len(p) != c.full || !c.phase.move(inHTTP, waiting) {
		return c.read(p)
	}
	defer func() { // also after a handler's panic, which net/http recovers
		if !c.leaveFastPath() {
			n, err = 0, io.EOF
		}
	}()

	n, err = c.run(p)
	c.misses++
	if c.ours {
		c.misses = 0
	}
	if c.misses >= missLimit {
		c.skip = missLimit - c.misses%5 // a fixed interval could always meet the same request of a client's loop
	}
	return n, err
}

// read reads cleartext without serving hits.
func (c *conn) read(p []byte) (int, error) {
	if c.tls != nil {
		return c.tls.Read(p)
	}
	return c.cleartext.Read(p)
}

// Write sends net/http's bytes on a cleartext connection or a link.
func (c *conn) Write(p []byte) (int, error) { return c.cleartext.Write(p) }

// ReadFrom lets the kernel send a file.
func (c *conn) ReadFrom(source io.Reader) (int64, error) {
	// The kernel would send it past the encryption of a link.
	if c.tls != nil {
		return io.Copy(c.tls, source)
	}

	c.tuning.SendingFrom(source)
	return c.TCPConn.ReadFrom(source)
}

// run serves requests until other bytes arrive, and returns those bytes in p.
func (c *conn) run(p []byte) (int, error) {
	timeout := c.l.head
	if c.idle {
		timeout = c.l.idle
	}
	c.due = deadlineAfter(time.Now(), timeout) // the deadline that net/http has just set
	c.set = c.due
	c.tuning.Waiting() // nothing answers the last message of a TLS handshake

	c.p = p
	c.n = 0
	c.ours = false
	defer func() { c.p = nil }()
	for !c.l.draining.Load() { // checked after each SetReadDeadline, which may overwrite drain's deadline
		c.out = io.EOF
		err := c.advance()
		switch {
		case c.exchange != nil:
			if !c.call() {
				return 0, io.EOF
			}
			continue
		case err == nil:
			return c.n, c.out
		case errors.Is(err, os.ErrDeadlineExceeded):
			extended := c.firedEarly()
			if extended {
				continue
			}
		}

		if err != io.EOF || (c.ours && c.n < peeked) {
			c.n = 0 // net/http responds to a partial head only after EOF
		}
		return c.n, err
	}
	return 0, io.EOF
}

// received processes m new bytes. It returns true if c.exchange is ready for a call, or if Read should now return c.n
// bytes and c.out to net/http.
func (c *conn) received(fd uintptr, m int) (done bool) {
	c.n += m
	if !c.phase.move(waiting, responding) {
		c.n = 0 // closed
		return true
	}

	c.tuning.NextRequest()
	now := time.Now()
	used, rest, err := c.serveHits(fd, c.p[:c.n], now)
	if err != nil {
		c.n = 0 // the client is gone
		return true
	}

	began := used > 0 || c.n == m // the remaining bytes start a new head
	c.n = copy(c.p, c.p[used:c.n])
	if used > 0 {
		c.ours = true
		c.lastHit.Store(now.UnixNano())
	}

	if rest == leave && c.takeRequest() {
		return true
	}
	if c.n > 0 {
		c.tuning.Received()
	}

	switch {
	case (rest == leave && (c.n >= peeked || !c.ours)) || c.n == len(c.p):
		if c.ours { // net/http continues under this head's deadline
			if began {
				c.due = deadlineAfter(now, c.l.head)
			}
			if !c.set.Equal(c.due) {
				c.TCPConn.SetReadDeadline(c.due)
			}
		}
		c.out = nil
		return true
	case c.n == 0:
		c.wait(deadlineAfter(now, c.l.idle))
	case began && (c.ours || c.idle): // otherwise net/http's deadline for the first head applies
		c.ours = true
		c.wait(deadlineAfter(now, c.l.head))
	}

	if !c.phase.move(responding, waiting) || c.l.draining.Load() {
		c.n = 0 // the connection is closing
		return true
	}

	c.tuning.Waiting()
	return false
}

func deadlineAfter(t time.Time, d time.Duration) time.Time {
	if d == 0 {
		return time.Time{}
	}
	return t.Add(d)
}

// wait sets the timeout of the current wait. It leaves an earlier socket deadline in place, so a hit sets no timer.
func (c *conn) wait(due time.Time) {
	c.due = due
	if !due.IsZero() && (c.set.IsZero() || due.Before(c.set)) {
		c.set = due
		c.TCPConn.SetReadDeadline(due)
	}
}

// firedEarly reports whether the socket deadline fired before c.due. If so, it resets the deadline to c.due.
func (c *conn) firedEarly() bool {
	if !c.due.IsZero() && !time.Now().Before(c.due) {
		return false
	}
	c.set = c.due
	c.TCPConn.SetReadDeadline(c.due)
	return true
}

// Responding reports whether the fast path is serving a request. net/http considers such a connection idle.
func (c *conn) Responding() bool { return c.phase.is(responding) }

// LastHit returns when the fast path last served an alias, as Unix time in nanoseconds. net/http does not learn of
// that.
func (c *conn) LastHit() int64 { return c.lastHit.Load() }

// Close closes the connection. If the fast path is serving a request, the connection closes after the response.
func (c *conn) Close() error {
	if !c.phase.close() {
		return nil
	}
	c.l.forget(c)

	// A link needs no closing alert, because HTTP/1.1 tells where each message ends.
	if c.transport == overTLS {
		return c.tls.Close()
	}
	return c.closeSocket()
}

func (c *conn) closeSocket() error {
	if c.l.Closing != nil && c.proxied == nil {
		c.l.Closing(c.TCPConn)
	}
	return c.TCPConn.Close()
}

// leaveFastPath returns the connection to net/http. It returns false if net/http must close it.
func (c *conn) leaveFastPath() bool {
	open := c.phase.leave()
	if c.l.draining.Load() {
		select {
		case c.l.left <- struct{}{}:
		default: // a signal is already pending, and Drain checks all connections
		}
	}
	return open
}

var _ io.ReaderFrom = (*conn)(nil)
var _ interface{ CloseWrite() error } = (*conn)(nil)
