// Package stuckclient drops clients that stop reading.
//
// # Decisions
//
// A write deadline cannot tell a slow TCP client from a paused one. The kernel wakes a writer only after a third of its
// send buffer is free, which takes minutes at 10 kB/s. The Watcher therefore asks the kernel how many bytes each client
// has acknowledged. That also covers the fast path, at no cost for a request. It works only on Linux.
// A client with a receive buffer of many megabytes acknowledges nothing while it empties that buffer, so it looks
// paused although it reads.
//
// HTTP/2 and HTTP/3 clients can pause one stream through flow control. Their writes are timed in small pieces.
package stuckclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/transport/sockets"
)

// DefaultTimeout is how long a client may make no progress.
const DefaultTimeout = time.Minute

// Watcher watches the clients of HTTP servers. The zero value is ready to use.
type Watcher struct {
	timeout atomic.Int64
	dropped atomic.Uint64
	conns   sync.Map // net.Conn → *connection
}

// SetTimeout sets how long a client may make no progress. Zero means DefaultTimeout.
func (w *Watcher) SetTimeout(d time.Duration) { w.timeout.Store(int64(d)) }

func (w *Watcher) limit() time.Duration {
	return cmp.Or(time.Duration(w.timeout.Load()), DefaultTimeout)
}

// interval returns the time between two looks at a client.
func (w *Watcher) interval() time.Duration { return min(w.limit()/4, 2*time.Second) }

// Dropped returns the number of connections and streams that were dropped.
func (w *Watcher) Dropped() uint64 { return w.dropped.Load() }

// connection is a client's TCP connection.
type connection struct {
	socket syscall.RawConn

	// These fields apply to HTTP/2.
	active   atomic.Bool  // it has open streams
	handlers atomic.Int32 // running
	requests atomic.Uint64

	// Only Run uses these fields.
	acknowledged, seenRequests uint64
	progressed                 time.Time
}

type connectionKey struct{}

// Watch sets the Handler, ConnContext and ConnState of a server that is not serving yet. The new Handler also serves
// for HTTP/3.
func (w *Watcher) Watch(s *http.Server) {
	s.Handler = w.streams(s.Handler)

	outerContext, outerState := s.ConnContext, s.ConnState
	s.ConnContext = func(ctx context.Context, c net.Conn) context.Context {
		if outerContext != nil {
			ctx = outerContext(ctx, c)
		}
		return w.add(ctx, c)
	}
	s.ConnState = func(c net.Conn, state http.ConnState) {
		w.stateChanged(c, state)
		if outerState != nil {
			outerState(c, state)
		}
	}
}

func (w *Watcher) add(ctx context.Context, c net.Conn) context.Context {
	socket := sockets.Below(c)
	if socket == nil {
		return ctx
	}

	_, secure := c.(*tls.Conn)
	known := &connection{socket: socket}
	w.conns.Store(c, known)
	if !secure {
		return ctx
	}
	return context.WithValue(ctx, connectionKey{}, known)
}

func (w *Watcher) stateChanged(c net.Conn, state http.ConnState) {
	if state == http.StateClosed || state == http.StateHijacked {
		w.conns.Delete(c)
		return
	}

	if _, secure := c.(*tls.Conn); !secure {
		return
	}
	if known, ok := w.conns.Load(c); ok {
		known.(*connection).active.Store(state == http.StateActive)
	}
}

// Run drops stuck connections until ctx is done.
func (w *Watcher) Run(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(w.interval()):
			w.sweep(time.Now())
		}
	}
}

func (w *Watcher) sweep(now time.Time) {
	w.conns.Range(func(key, value any) bool {
		c := value.(*connection)
		if c.progresses() || c.progressed.IsZero() {
			c.progressed = now
		}

		if now.Sub(c.progressed) >= w.limit() {
			w.dropped.Add(1)
			w.conns.Delete(key)
			abort(c.socket)
		}
		return true
	})
}

// progresses reports whether the client has taken bytes since the last call, or has none to take.
func (c *connection) progresses() bool {
	state := sendStateOf(c.socket)
	requests := c.requests.Load()

	moved, asked := state.acknowledged != c.acknowledged, requests != c.seenRequests
	c.acknowledged, c.seenRequests = state.acknowledged, requests
	if state.unsent || state.inFlight {
		return moved
	}

	// The HTTP/2 server sends the last bytes of a response after its handler has returned. A stream that stays open
	// without a handler waits for flow control.
	withheld := requests > 0 && c.active.Load() && c.handlers.Load() == 0
	return asked || !withheld
}

// sendState is the kernel's view of a connection's output.
type sendState struct {
	acknowledged uint64 // bytes
	unsent       bool   // bytes wait for room in the client's window or in the network
	inFlight     bool   // bytes wait for their acknowledgement
}
