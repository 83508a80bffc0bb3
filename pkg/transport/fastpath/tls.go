package fastpath

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"mirrornet/pkg/transport/rawio"
)

// WrapTLS is like [Wrap] for HTTPS. The listener terminates TLS with srv.TLSConfig, so pass it to srv.Serve, not to
// srv.ServeTLS. For HTTP/2, TLSConfig.NextProtos must list "h2".
//
// If a handshake fails or selects another protocol than HTTP/1.1, srv sees the accepted connection close, and gets the
// *tls.Conn as a new connection.
func WrapTLS(ln net.Listener, srv *http.Server, c Config) (*Listener, error) {
	if srv.TLSConfig == nil {
		return nil, errors.New("fastpath: the server's TLSConfig is required")
	}
	l, err := Wrap(ln, srv, c)
	if err == nil {
		l.https = srv
	}
	return l, err
}

// newPlainTLSConn returns the connection for a net/http that the fast path was not tested with. The server gets an
// ordinary *tls.Conn, and performs the handshake itself. Below it, c only passes the encrypted bytes on.
func newPlainTLSConn(c *conn) *tls.Conn {
	c.cleartext = c.tuning.Stream(rawio.NewBelowTLS(c.TCPConn))
	c.between = true // the first Read then waits for a proxy's header

	return tls.Server(c, c.l.https.TLSConfig)
}

// secureConn is the connection that a TLS listener hands to net/http. It does not embed conn, whose ReadFrom would
// write cleartext to the socket.
type secureConn struct {
	net.Conn // c.tls
	c        *conn
}

func newSecureConn(c *conn) *secureConn {
	c.transport = overTLS
	c.socket = &socket{Conn: c.TCPConn, c: c, raw: c.tuning.Stream(rawio.NewBelowTLS(c.TCPConn))}
	c.tls = tls.Server(c.socket, c.l.https.TLSConfig)
	return &secureConn{c.tls, c}
}

// ConnectionState performs the handshake. net/http calls it on the connection's goroutine before the first Read. The
// server therefore tracks a connection during its handshake, and a slow client never blocks Accept.
func (s *secureConn) ConnectionState() tls.ConnectionState {
	c := s.c
	c.socket.handshake.Do(func() {
		c.identify()
		c.TCPConn.SetDeadline(deadlineAfter(time.Now(), handshakeTimeout(c.l.https)))
		err := c.tls.Handshake()
		c.TCPConn.SetDeadline(time.Time{})
		if protocol := c.tls.ConnectionState().NegotiatedProtocol; err != nil || (protocol != "" && protocol != "http/1.1") {
			s.handOver()
		}
	})

	// The server has got the *tls.Conn as another connection. If this one named HTTP/2 too, net/http would serve both.
	if c.phase.is(handedOver) {
		return tls.ConnectionState{}
	}
	return c.tls.ConnectionState()
}

// handshakeTimeout returns the shortest of the timeouts that net/http applies to a handshake, or 0.
func handshakeTimeout(srv *http.Server) (shortest time.Duration) {
	for _, d := range [...]time.Duration{srv.ReadHeaderTimeout, srv.ReadTimeout, srv.WriteTimeout} {
		if d > 0 && (shortest == 0 || d < shortest) {
			shortest = d
		}
	}
	return shortest
}

// handOver gives the *tls.Conn to the server, which then serves HTTP/2 or reports the failed handshake.
func (s *secureConn) handOver() {
	if !s.c.phase.move(inHTTP, handedOver) {
		return // closed
	}
	single := &singleListener{conn: s.Conn, addr: s.LocalAddr()}
	_ = s.c.l.https.Serve(single) // always fails, at the latest in the second Accept
	if single.conn != nil {       // the server is shutting down
		single.conn.Close()
	}
}

func (s *secureConn) Read(p []byte) (int, error) {
	if s.c.phase.is(handedOver) {
		return 0, io.EOF
	}
	return s.c.Read(p)
}

func (s *secureConn) SetReadDeadline(t time.Time) error {
	if s.c.phase.is(handedOver) {
		return net.ErrClosed
	}
	return s.c.SetReadDeadline(t)
}

func (s *secureConn) SetWriteDeadline(t time.Time) error {
	if s.c.phase.is(handedOver) {
		return net.ErrClosed
	}
	return s.c.SetWriteDeadline(t)
}

func (s *secureConn) Close() error      { return s.c.Close() }
func (s *secureConn) CloseWrite() error { return s.c.tls.CloseWrite() }
func (s *secureConn) Responding() bool  { return s.c.Responding() }
func (s *secureConn) LastHit() int64    { return s.c.LastHit() }

// singleListener accepts one connection.
type singleListener struct {
	conn net.Conn // nil once accepted
	addr net.Addr
}

func (l *singleListener) Accept() (c net.Conn, err error) {
	c, l.conn = l.conn, nil
	if c == nil {
		return nil, net.ErrClosed
	}
	return c, nil
}

func (l *singleListener) Addr() net.Addr { return l.addr }
func (l *singleListener) Close() error   { return nil }
