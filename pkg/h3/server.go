// Package h3 serves an HTTP handler over HTTP/3 with quic-go. Requests and shutdown behave as they do in net/http.
//
// # Decisions
//
// 0-RTT is off. Early data can be replayed, and an edge forwards requests that change data.
//
// Only one process reads a socket at a time. After a handover, the kernel would give each packet to either process, and
// each would reset the other's connections. The new process therefore waits until the old one has finished.
package h3

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"runtime"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/quic-go/quic-go"
	"github.com/quic-go/quic-go/http3"
)

const (
	pollInterval = 10 * time.Millisecond
	// linger is the time after the last response in which a stopping server still retransmits lost packets.
	linger = time.Second
	// keepAlive keeps a connection open while an origin or an event stream is silent.
	keepAlive = 10 * time.Second
	// maxUnverified is the number of handshakes per second above which clients must first prove their address.
	maxUnverified = 200
)

// Config configures [Serve]. All fields are required.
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

// Serve serves on socket until ctx is done, and then waits for requests in flight. If it has to abort some, it returns
// context.DeadlineExceeded. The caller closes the socket.
func Serve(ctx context.Context, socket net.PacketConn, c Config) error {
	unlock := lock(ctx, socket.LocalAddr(), c.ShutdownTimeout+2*linger)
	defer unlock()
	if ctx.Err() != nil {
		return nil
	}
	transport := &quic.Transport{Conn: socket, StatelessResetKey: (*quic.StatelessResetKey)(&c.ResetKey),
		VerifySourceAddress: verifyUnderLoad()}
	defer transport.Close()
	listener, err := transport.Listen(http3.ConfigureTLSConfig(c.TLS), &quic.Config{KeepAlivePeriod: keepAlive,
		MaxStreamReceiveWindow: 1 << 20, MaxConnectionReceiveWindow: 4 << 20})
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { listener.Close() })()
	s := &server{Config: c}
	inner := &http3.Server{Handler: s, MaxHeaderBytes: c.MaxHeaderBytes, ConnContext: s.watchIdle}
	if err := inner.ServeListener(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return s.shutdown(inner)
}

// shutdown sends GOAWAY and waits for requests in flight. quic-go alone would also wait for idle clients to disconnect.
func (s *server) shutdown(inner *http3.Server) error {
	ctx, cancel := context.WithTimeout(context.Background(), s.ShutdownTimeout)
	defer cancel()
	go func() {
		defer cancel()
		for busy := time.Now(); time.Since(busy) < linger && ctx.Err() == nil; time.Sleep(pollInterval) {
			if s.active.Load() > 0 {
				busy = time.Now()
			}
		}
	}()
	if err := inner.Shutdown(ctx); !errors.Is(err, context.Canceled) {
		return err
	}
	return nil
}

// lock waits until no other process serves address, for at most timeout. The lock is an abstract Unix socket, which
// has the scope of a port and ends with its process. Only Linux has such sockets.
func lock(ctx context.Context, address net.Addr, timeout time.Duration) (unlock func()) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for runtime.GOOS == "linux" && ctx.Err() == nil {
		held, err := net.Listen("unix", "@mirrornet/h3/"+address.String())
		if err == nil {
			return func() { held.Close() }
		}
		if !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
		time.Sleep(pollInterval)
	}
	return func() {}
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
