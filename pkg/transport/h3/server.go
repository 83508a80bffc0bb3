// Package h3 serves an HTTP handler over HTTP/3 with quic-go. Requests and shutdown behave as they do in net/http.
//
// # Decisions
//
// 0-RTT is off. Early data can be replayed, and an edge forwards requests that change data.
//
// Only one process reads a socket at a time, because the kernel would give each packet to any of them. After a
// handover, that is the newest process. Connection IDs name their process, and the reader forwards the packets of older
// processes over pipes that it inherited. All processes write to the socket directly.
package h3

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"

	"mirrornet/pkg/transport/sockets"
)

const (
	pollInterval = 10 * time.Millisecond
	// initialPacketSize fits every path that can carry QUIC (RFC 9000 §14). Path MTU discovery then raises the size.
	initialPacketSize = 1200
	// handshakeTime is the time in which a client may complete its handshake after a handover.
	handshakeTime = 5 * time.Second
	// keepAlive keeps a connection open while an origin or an event stream is silent.
	keepAlive = 10 * time.Second
	// maxUnverified is the number of handshakes per second above which clients must first prove their address.
	maxUnverified = 200
)

// Config configures [NewServer]. All fields are required.
type Config struct {
	Handler http.Handler
	TLS     *tls.Config
	// ResetKey authenticates stateless resets (RFC 9000 §10.3). It must be secret, differ between servers and survive a
	// restart. After a crash, clients then reconnect at once instead of timing out.
	ResetKey        [32]byte
	MaxHeaderBytes  int
	IdleTimeout     time.Duration // for a connection without a request
	ShutdownTimeout time.Duration // for requests in flight
}

type server struct {
	Config
	active atomic.Int64 // requests in flight
}

// A Server serves HTTP/3 on a socket. It can keep its connections while a new process takes over the socket.
type Server struct {
	requests   server
	socket     net.PacketConn
	relay      *relay       // nil if the socket or the system does not support pipes
	handshakes atomic.Int64 // in progress

	handovers chan time.Duration // capacity 1: the argument of HandOver
	aborted   context.Context
	abort     context.CancelFunc
}

// NewServer returns a server that forwards packets to older processes. older is the result of [Server.Pipes] in the
// predecessor, or nil. The caller must call [Server.Run], which closes the pipes.
func NewServer(socket net.PacketConn, c Config, older []sockets.Pipe) *Server {
	s := &Server{requests: server{Config: c}, socket: socket, handovers: make(chan time.Duration, 1)}
	s.aborted, s.abort = context.WithCancel(context.Background())

	if udp, ok := socket.(*net.UDPConn); ok {
		s.relay, _ = newRelay(udp, older) // Run works without it
	}
	return s
}

// Pipes returns the pipes that a successor passes to [NewServer]. If there are none, a handover is impossible.
func (s *Server) Pipes() []sockets.Pipe {
	if s.relay == nil {
		return nil
	}
	return s.relay.pipes()
}

// HandOver leaves the socket to a successor that has the pipes. Run then sends GOAWAY and waits for requests in flight,
// until [Server.Abort] is called or no newer process is left. Without such requests, clients have the grace time to
// disconnect. HandOver may be called once.
func (s *Server) HandOver(grace time.Duration) { s.handovers <- grace }

// Abort ends the wait for requests in flight.
func (s *Server) Abort() { s.abort() }

// Run serves until ctx is done or after [Server.HandOver], and then waits for requests in flight. If it has to abort
// some, it returns context.DeadlineExceeded. The caller closes the socket.
func (s *Server) Run(ctx context.Context) error {
	c := &s.requests.Config
	transport := &quic.Transport{
		Conn:                s.socket,
		StatelessResetKey:   (*quic.StatelessResetKey)(&c.ResetKey),
		VerifySourceAddress: verifyUnderLoad(),
		ConnContext:         s.beginHandshake,
	}
	patience := c.ShutdownTimeout + 2*linger // for a process that reads the socket

	if s.relay == nil {
		unlock := lock(ctx, s.socket.LocalAddr(), patience)
		defer unlock()

		if ctx.Err() != nil {
			return nil
		}
	} else {
		transport.Conn, transport.ConnectionIDGenerator = s.relay, s.relay.tag
		context.AfterFunc(s.relay.inbox.orphaned, s.abort)
		defer s.relay.close()
	}
	defer transport.Close()

	listener, err := transport.Listen(http3.ConfigureTLSConfig(c.TLS), &quic.Config{KeepAlivePeriod: keepAlive,
		MaxStreamReceiveWindow: 1 << 20, MaxConnectionReceiveWindow: 4 << 20, InitialPacketSize: initialPacketSize})
	if err != nil {
		return err
	}
	if s.relay != nil {
		s.relay.start(patience)
	}
	return s.serve(ctx, listener)
}

// serve accepts connections until the server stops, and then finishes them.
func (s *Server) serve(ctx context.Context, listener *quic.Listener) error {
	c := &s.requests.Config
	inner := &http3.Server{Handler: &s.requests, MaxHeaderBytes: c.MaxHeaderBytes, ConnContext: s.accepted}
	ended := make(chan error, 1)
	go func() { ended <- inner.ServeListener(listener) }()

	stopping := s.aborted
	limits := stopLimits{handshakes: linger, idle: linger, reading: linger}
	select {
	case err := <-ended:
		return err

	case grace := <-s.handovers:
		s.relay.release()
		// A client may still read a response from its buffer, and lose the rest if the connection closes.
		limits = stopLimits{handshakes: handshakeTime, idle: grace, reading: c.IdleTimeout}

	case <-ctx.Done():
		var cancel context.CancelFunc
		stopping, cancel = context.WithTimeout(stopping, c.ShutdownTimeout)
		defer cancel()

		if s.relay != nil {
			s.relay.refusing.Store(true)
		}
	}

	s.finishHandshakes(stopping, limits.handshakes)
	listener.Close()
	if err := <-ended; !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return s.finishRequests(stopping, inner, limits)
}

// accepted returns the context for the requests of a connection.
func (s *Server) accepted(ctx context.Context, c *quic.Conn) context.Context {
	endHandshake(ctx)
	return s.requests.watchIdle(ctx, c)
}

// verifyUnderLoad returns the policy for Retry packets. It limits the handshakes that forged addresses can start.
func verifyUnderLoad() func(net.Addr) bool {
	var second, handshakes atomic.Int64
	return func(net.Addr) bool {
		if now := time.Now().Unix(); second.Swap(now) != now {
			handshakes.Store(0)
		}
		return handshakes.Add(1) > maxUnverified
	}
}
