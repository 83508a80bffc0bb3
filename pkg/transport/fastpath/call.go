package fastpath

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"time"

	"mirrornet/pkg/transport/fastpath/internal/http1"
)

// caller is the part of a connection that calls the handler; see Config.CallHandler.
type caller struct {
	accepted net.Conn        // the connection that the server knows
	base     context.Context // from the server's BaseContext and ConnContext
	http1    *http1.Conn     // nil before the first request that has no alias
	exchange *http1.Exchange // waits for the call
	unseen   int             // bytes at the start of the buffer that follow the last call's request
}

// keepContexts wraps srv.ConnContext, so that a connection and the parent of its requests' contexts know each other.
func (l *Listener) keepContexts(srv *http.Server) {
	next := srv.ConnContext
	srv.ConnContext = func(ctx context.Context, nc net.Conn) context.Context {
		if next != nil {
			ctx = next(ctx, nc)
		}

		// An unfinished response is reset at the socket, also below the TLS of newPlainTLSConn.
		if secure, ok := nc.(*tls.Conn); ok {
			nc = secure.NetConn()
		}

		if c := l.own(nc); c != nil {
			ctx = context.WithValue(ctx, connKey{}, c)
			c.accepted = nc
			if l.CallHandler {
				c.base = ctx
			}
		}
		return ctx
	}
}

// takeRequest moves the first request from the buffer to c.exchange. It returns false if net/http must handle it.
func (c *conn) takeRequest() bool {
	if c.base == nil || c.l.bypassed.Load() {
		return false
	}
	if c.http1 == nil {
		c.http1 = c.newHTTP1()
	}

	x, length := c.http1.Parse(c.p[:c.n])
	if x == nil {
		return false
	}

	c.exchange, c.ours = x, true
	c.n, c.unseen = 0, copy(c.p, c.p[length:c.n])
	return true
}

func (c *conn) newHTTP1() *http1.Conn {
	h := &http1.Conn{
		Server:     c.l.server,
		Context:    context.WithValue(c.base, http.LocalAddrContextKey, c.LocalAddr()),
		RemoteAddr: c.RemoteAddr().String(),
		Socket:     c.TCPConn,
		Stream:     c.cleartext,
		Tuning:     &c.tuning,
		Closing:    func() bool { return c.l.draining.Load() || c.phase.is(lastResponse) },
	}
	if c.tls != nil {
		h.Stream, h.Encrypted = c.tls, true
	}
	if c.transport == overTLS {
		h.TLS = new(c.tls.ConnectionState())
	}
	return h
}

// call serves c.exchange and reports whether the connection stays open. It runs outside receive, whose hold on the
// socket would block Close and the read that notices a departed client.
func (c *conn) call() bool {
	x := c.exchange
	c.exchange = nil

	c.l.connState(c.accepted, http.StateActive)
	outcome := c.http1.Serve(x, c.p[c.unseen:])
	if !outcome.Reusable {
		return false
	}
	c.l.connState(c.accepted, http.StateIdle)

	c.unseen += outcome.Received
	if outcome.Watched {
		c.set = time.Time{}
	}
	c.wait(deadlineAfter(time.Now(), c.l.idle))
	return c.phase.move(responding, waiting)
}

// advance is like receive, but begins with the bytes that a call has left in the buffer.
func (c *conn) advance() error {
	if c.unseen == 0 {
		return c.receive()
	}

	socket, err := c.TCPConn.SyscallConn()
	if err != nil {
		return io.EOF
	}

	done, unseen := true, c.unseen
	c.unseen = 0
	socket.Control(func(fd uintptr) { done = c.received(fd, unseen) }) // a closed socket ends the connection
	if done {
		return nil
	}
	return c.receive()
}
