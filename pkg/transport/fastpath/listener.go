package fastpath

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/transport/rawio"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/spill"
)

// Config configures [Wrap].
type Config struct {
	Table *Table // required, unless Disabled or CallHandler is set
	// CallHandler lets the fast path call the server's handler for a plain GET or HEAD that has no alias. Such a handler
	// cannot hijack the connection, and must not keep the response's header map after it has returned.
	CallHandler bool
	// Disabled passes all requests to net/http without parsing them. [Wrap] sets it unless the fast path is [Available].
	Disabled bool
	// BBR switches a connection to that congestion control during its first long response, if the host offers it.
	BBR bool
	// Generation is read for each request. Aliases of other generations are ignored. If it is nil, the generation is
	// always 0.
	Generation *atomic.Uint64
	// Class classifies a client. For the peer, it is called at most once per connection and generation. If it is nil,
	// all clients have class 0.
	Class func(netip.AddrPort) Classification
	// Trusts reports whether a peer is a proxy that may name its clients. It is called once per connection and
	// generation. If it is nil, no peer is trusted.
	Trusts func(peer netip.AddrPort) bool
	// ForwardedFor, if not nil, returns the client that a trusted proxy names, or the zero Addr. list holds the request's
	// X-Forwarded-For lines, joined by commas, and is valid only during the call. For that request, Class and Hit
	// get this client with port 0 instead of the peer.
	ForwardedFor func(list []byte) netip.Addr
	// Hit, if not nil, is called after each response is handed to the kernel. It must not block or allocate.
	Hit func(Hit)
	// Closing, if not nil, is called before a connection is closed, unless its socket leads to a proxy.
	Closing func(*net.TCPConn)
	// Suspended, if not nil, is called for each request. If it returns true, the handler gets the request.
	Suspended func(now time.Time) bool
	// Spill, if not nil, takes the rest of a long response from a slow client's connection. [mirrornet/pkg/edge] sets it.
	Spill *spill.Disk
	// Budget, if not nil, limits the memory of long request heads while they arrive. Edges and origins set it.
	Budget *budget.Budget
	// Link, if not nil, lets a cleartext listener accept TLS too. The server gets such requests as cleartext ones.
	Link *tls.Config
	// Now is called once for all requests of one read. The default is time.Now. Connection deadlines always use
	// time.Now.
	Now func() time.Time
}

// Classification is the result of Config.Class.
type Classification struct {
	Class      uint32
	Limit      Limit  // nil unless the client's hits count against a rate limit
	Generation uint64 // for which the result is valid
	Data       any    // for use by Config.Hit
}

// Hit describes a response from an alias. Its slices are valid only during the call of Config.Hit.
type Hit struct {
	Alias      *Alias
	Client     netip.AddrPort
	ClientData any    // from the client's [Classification]
	Head       []byte // the request line and the headers
	UserAgent  []byte // the value of the first such header
	Bytes      int64  // of the body, as far as it was sent
}

// Listener accepts connections whose hits are served by the fast path. Connections other than *net.TCPConn and those of
// package proxyproto bypass the fast path.
type Listener struct {
	net.Listener
	Config
	server            *http.Server
	connState         func(net.Conn, http.ConnState) // the server's own hook
	https             *http.Server                   // nil for cleartext
	head, idle, write time.Duration                  // the server's timeouts; 0: no timeout
	buffers           sync.Pool                      // *responseBatch
	bypassed          atomic.Bool
	draining          atomic.Bool
	left              chan struct{} // signaled when a connection leaves the fast path while draining

	mu    sync.Mutex
	conns map[*conn]struct{}
}

// Wrap returns a listener for srv.Serve. It copies srv's timeouts, wraps its Handler, ConnState and ConnContext, and
// registers a shutdown hook. srv must be fully configured and not yet serving. The caller must call [Listener.Drain]
// after srv.Shutdown or srv.Close. The fast path is inactive under ServeTLS or another wrapping listener; see
// [WrapTLS].
func Wrap(ln net.Listener, srv *http.Server, c Config) (*Listener, error) {
	if c.Table == nil && !c.Disabled && !c.CallHandler {
		return nil, errors.New("fastpath: Table is required")
	}
	if srv.Protocols != nil && srv.Protocols.UnencryptedHTTP2() {
		return nil, errors.New("fastpath: unencrypted HTTP/2 is not supported; remove it from the server's Protocols")
	}

	if !Available() {
		c.Disabled = true
	}
	c.Generation = cmp.Or(c.Generation, new(atomic.Uint64))
	if c.Class == nil {
		c.Class = func(netip.AddrPort) Classification { return Classification{Generation: c.Generation.Load()} }
	}
	if c.Hit == nil {
		c.Hit = func(Hit) {}
	}
	l := &Listener{Listener: ln, Config: c, head: timeoutOr(srv.ReadHeaderTimeout, srv.ReadTimeout),
		idle:  timeoutOr(srv.IdleTimeout, srv.ReadTimeout),
		write: max(0, srv.WriteTimeout), left: make(chan struct{}, 1), conns: map[*conn]struct{}{}}
	l.buffers.New = func() any { return new(responseBatch) }

	l.server, l.connState = srv, srv.ConnState
	if l.connState == nil {
		l.connState = func(net.Conn, http.ConnState) {}
	}
	srv.ConnState = func(nc net.Conn, state http.ConnState) {
		if c := l.own(nc); c != nil {
			c.stateChanged(state)
		}
		l.connState(nc, state)
	}
	allowAnyHeaderCount(srv)
	l.keepContexts(srv)
	l.resetUnfinished(srv)
	srv.RegisterOnShutdown(l.drain)
	return l, nil
}

// own returns the connection behind nc if l has accepted it, or nil.
func (l *Listener) own(nc net.Conn) *conn {
	c, _ := nc.(*conn)
	if secure, ok := nc.(*secureConn); ok {
		c = secure.c
	}
	if c == nil || c.l != l {
		return nil
	}
	return c
}

// timeoutOr returns a, or b if a is zero. As in net/http, a negative value means no timeout.
func timeoutOr(a, b time.Duration) time.Duration {
	if a != 0 {
		return max(0, a)
	}
	return max(0, b)
}

// Accept waits for the next connection.
func (l *Listener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	tcp, ok := nc.(*net.TCPConn)
	proxied, _ := nc.(proxiedConn)
	if proxied != nil {
		tcp = proxied.Socket()
	} else if !ok && l.https != nil {
		return tls.Server(nc, l.https.TLSConfig), nil
	} else if !ok {
		return nc, nil
	}
	c := &conn{TCPConn: tcp, l: l, proxied: proxied}
	c.tuning.Follow(tcp, l.BBR)

	l.mu.Lock()
	l.conns[c] = struct{}{}
	l.mu.Unlock()

	switch {
	case l.https == nil:
		c.cleartext = c.tuning.Stream(rawio.New(tcp))
		c.mayBeLink = l.Link != nil
		return c, nil
	case Available():
		return newSecureConn(c), nil
	default:
		return newPlainTLSConn(c), nil
	}
}

// Bypass passes all later requests to net/http, whose handler can then add "Connection: close". It closes nothing.
func (l *Listener) Bypass() { l.bypassed.Store(true) }

// Drain stops the fast path and waits for the requests that it is serving. If ctx is done first, Drain closes their
// connections and returns ctx.Err(). It does not wait for requests that net/http is handling.
func (l *Listener) Drain(ctx context.Context) error {
	l.drain()
	for l.each(func(c *conn) bool { return c.phase.inFastPath() }) {
		select {
		case <-l.left:
		case <-ctx.Done():
			l.each(func(c *conn) bool {
				if c.phase.inFastPath() {
					c.TCPConn.Close()
				}
				return false
			})
			return ctx.Err()
		}
	}
	return nil
}

// drain wakes all waiting connections. Connections that start to wait later see l.draining.
func (l *Listener) drain() {
	l.draining.Store(true)
	l.each(func(c *conn) bool {
		if c.phase.is(waiting) {
			c.TCPConn.SetReadDeadline(time.Unix(1, 0))
		}
		return false
	})
}

// each calls f for each connection until f returns true, and reports whether it did.
func (l *Listener) each(f func(*conn) bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.conns {
		if f(c) {
			return true
		}
	}
	return false
}

func (l *Listener) forget(c *conn) {
	l.mu.Lock()
	delete(l.conns, c)
	l.mu.Unlock()
}
