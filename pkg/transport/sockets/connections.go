package sockets

import (
	"context"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
)

const (
	pollEvery = 10 * time.Millisecond
	// ExitGrace is the grace time for a process that must exit before its successor starts.
	ExitGrace = time.Second
	// firstRequestTime is the time in which a client that connected for a request sends it.
	firstRequestTime = 2 * time.Second
	// longGap is a gap between polls after which a connection may hold a request that the process has not read yet.
	longGap = 500 * time.Millisecond
)

// Connections ends the connections of HTTP servers without losing a request. The zero value is ready to use.
//
// A process calls EndKeepAlive, closes its listeners, waits for Serve to return and calls Drain.
type Connections struct {
	all     sync.Map // net.Conn → *connection
	closing atomic.Bool
	gate    gate

	shortage *shortage // nil without [Connections.Limit]
}

type connection struct {
	net.Conn
	state   atomic.Int32  // http.ConnState
	changes atomic.Uint64 // of state
	http2   atomic.Pointer[http2Conn]

	// Only [Connections.Limit] uses these fields.
	opened    time.Time
	client    atomic.Pointer[fairqueue.Client] // nil until it is needed and known
	used      atomic.Int64                     // when it last became idle, as Unix time in nanoseconds
	dismissed atomic.Bool                      // it is being closed to make room

	// Only drain uses these fields.
	seen      uint64
	lastInUse time.Time
	checked   time.Time // of the last call of closeIdle
	announced time.Time // when GOAWAY became due
	insisted  bool
}

// inUse reports whether a request is in flight. A connection that responds below net/http has a Responding method.
func (c *connection) inUse() bool {
	if h2 := c.http2.Load(); h2 != nil && h2.writing.Load() {
		return true
	}
	below, ok := c.Conn.(interface{ Responding() bool })
	return http.ConnState(c.state.Load()) == http.StateActive || (ok && below.Responding())
}

// Track wraps the Handler, ConnContext and ConnState of a server that is not serving yet.
func (cs *Connections) Track(s *http.Server) {
	KeepFullDuplex(s)

	handler, hook := s.Handler, s.ConnState
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if cs.closing.Load() && r.ProtoMajor == 1 {
			w.Header().Set("Connection", "close")
		}
		handler.ServeHTTP(w, r)
	})
	s.ConnState = func(c net.Conn, state http.ConnState) {
		c = accepted(c)
		cs.record(c, state)
		if hook != nil {
			hook(c, state)
		}
	}
}

func (cs *Connections) record(c net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		cs.add(c)
	case http.StateClosed, http.StateHijacked:
		_, known := cs.all.LoadAndDelete(c)
		if known && cs.shortage != nil {
			cs.shortage.open.Add(-1)
		}
	default:
		if known, ok := cs.all.Load(c); ok {
			known.(*connection).change(state)
		}
	}
}

func (cs *Connections) add(c net.Conn) {
	added := &connection{Conn: c, opened: time.Now()}
	added.used.Store(added.opened.UnixNano())
	cs.all.Store(c, added)

	if cs.shortage != nil {
		cs.arrive(added)
	}
}

func (c *connection) change(state http.ConnState) {
	if state == http.StateIdle {
		c.used.Store(time.Now().UnixNano())
	}

	c.state.Store(int32(state))
	c.changes.Add(1)
}

func (cs *Connections) each(yield func(*connection) bool) {
	cs.all.Range(func(_, c any) bool { return yield(c.(*connection)) })
}

// EndKeepAlive adds "Connection: close" to the responses to all later HTTP/1 requests.
func (cs *Connections) EndKeepAlive() { cs.closing.Store(true) }

// DrainExisting is like Drain, but it runs while the servers still accept clients, and waits only for the connections
// that are open now. [Connections.DrainPaused] ends the others.
func (cs *Connections) DrainExisting(ctx context.Context, grace time.Duration) error {
	existing := map[*connection]bool{}
	for c := range cs.each {
		existing[c] = true
	}
	return cs.drain(ctx, grace, func(c *connection) bool { return existing[c] })
}

// Drain sends GOAWAY to HTTP/2 clients, and closes each connection that stays idle for the grace time. It returns when
// no connection is left or ctx ends.
func (cs *Connections) Drain(ctx context.Context, grace time.Duration) error {
	return cs.drain(ctx, grace, func(*connection) bool { return true })
}

func (cs *Connections) drain(ctx context.Context, grace time.Duration, selected func(*connection) bool) error {
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for confirming := false; ; {
		open, now := false, time.Now()
		for c := range cs.each {
			if !selected(c) {
				continue
			}
			open = true
			c.announce(now, min(firstRequestTime, grace/2))
			c.closeIdle(now, grace)
		}
		if !open && confirming {
			return nil
		}
		// One pass can miss a connection that replaces another, as after a TLS handshake that selects HTTP/2.
		confirming = !open
		if confirming {
			continue
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// announce sends GOAWAY on an HTTP/2 connection. Some clients fail if that precedes their first request, so a
// connection without a request gets it only after the delay.
func (c *connection) announce(now time.Time, delay time.Duration) {
	h2 := c.http2.Load()
	if h2 == nil || c.insisted {
		return
	}

	switch {
	case c.announced.IsZero():
		c.announced = now
		go h2.announceShutdown(false) // a write can block until the connection closes
	case now.Sub(c.announced) >= delay:
		c.insisted = true
		go h2.announceShutdown(true)
	}
}

// closeIdle closes the connection if it was idle in all calls during the grace time.
func (c *connection) closeIdle(now time.Time, grace time.Duration) {
	unwatched := now.Sub(c.checked) > longGap // also at the first call
	c.checked = now

	changes := c.changes.Load()
	if c.inUse() || changes != c.seen || unwatched {
		c.seen, c.lastInUse = changes, now
	} else if now.Sub(c.lastInUse) >= grace {
		c.lastInUse = now
		go c.Close() // TLS writes an alert, which can block
	}
}
