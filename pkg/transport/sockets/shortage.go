package sockets

import (
	"cmp"
	"crypto/tls"
	"log/slog"
	"math"
	"net"
	"net/netip"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"mirrornet/pkg/util/limit/fairqueue"
)

// The memory of an idle connection, with its goroutines' stacks.
const (
	plainBytes = 24 << 10
	tlsBytes   = 48 << 10
	http2Bytes = 72 << 10
)

const (
	// fewestIdle connections stay open in any case. A new one is idle until its first request has arrived.
	fewestIdle = 8
	// warnEvery is the shortest time between two warnings.
	warnEvery = 10 * time.Minute
)

// Limits say when connections run short.
type Limits struct {
	// Open limits all connections. The default is half of the process's limit of open files.
	Open int
	// IdleBytes limits the memory of idle connections. The default is a quarter of the runtime's memory limit.
	IdleBytes int64
	// Proxied must be true if a connection's RemoteAddr can wait for a PROXY protocol header.
	Proxied bool
	Logger  *slog.Logger // optional
}

// A shortage is the state of [Connections.Limit].
type shortage struct {
	Limits
	open     atomic.Int64
	arrivals atomic.Int64 // since the last check

	mu     sync.Mutex // held while room is made
	warned time.Time
}

// Limit makes room when connections run short. It closes the oldest idle connection of the client that has the most
// idle ones, until the rest fit. It closes no connection in use, and refuses no new one. A [Connections.Pausable]
// listener also makes room when other files have used up the process's limit. Call Limit before any server is serving.
func (cs *Connections) Limit(limits Limits) {
	limits.Logger = cmp.Or(limits.Logger, slog.New(slog.DiscardHandler))
	cs.shortage = &shortage{Limits: limits}
}

// current fills in the defaults, which can change while the process runs.
func (l Limits) current() Limits {
	files := syscall.Rlimit{Cur: math.MaxInt32}
	_ = syscall.Getrlimit(syscall.RLIMIT_NOFILE, &files) // cannot fail for this resource

	l.Open = cmp.Or(l.Open, int(min(files.Cur, math.MaxInt32)/2))
	l.IdleBytes = cmp.Or(l.IdleBytes, debug.SetMemoryLimit(-1)/4)
	return l
}

// arrive counts a new connection, and makes room for it.
func (cs *Connections) arrive(c *connection) {
	s := cs.shortage
	if s.Proxied {
		go c.identify()
	}

	// A check visits all connections. One for each sixteenth of them keeps the cost of a connection constant.
	open := s.open.Add(1)
	if s.arrivals.Add(1) <= open/16 || open <= fewestIdle {
		return
	}
	s.arrivals.Store(0)

	limits := s.current()
	if open > int64(limits.Open) || open*http2Bytes > limits.IdleBytes {
		cs.makeRoom(limits)
	}
}

// freeFiles closes an eighth of the connections, as far as they are idle.
func (cs *Connections) freeFiles() {
	if cs.shortage == nil {
		return
	}

	limits := cs.shortage.current()
	open := int(cs.shortage.open.Load())
	limits.Open = min(limits.Open, open-open/8)
	cs.makeRoom(limits)
}

// makeRoom closes idle connections until the others are within the limits.
func (cs *Connections) makeRoom(limits Limits) {
	s := cs.shortage
	s.mu.Lock()
	defer s.mu.Unlock()

	idle, open := cs.survey()
	surplus := surplusOf(idle, open, limits)
	for _, c := range surplus {
		c.dismissed.Store(true)
		go c.dismiss() // TLS writes an alert, which can block
	}

	if len(surplus) > 0 && time.Since(s.warned) >= warnEvery {
		s.warned = time.Now()
		s.Logger.Warn("connections run short, so idle ones of the clients with the most are closed",
			"open", open, "open_limit", limits.Open, "idle", len(idle), "idle_bytes_limit", limits.IdleBytes)
	}
}

// An idleConnection is a connection as survey saw it.
type idleConnection struct {
	*connection
	owner fairqueue.Client
	since int64 // Unix time in nanoseconds
	bytes int64
	newer int  // the number of its client's connections that became idle later
	last  bool // it is closed only after all others
}

// survey returns the idle connections, and the number of all. It leaves out those that are being closed.
func (cs *Connections) survey() (idle []idleConnection, open int) {
	for c := range cs.each {
		if c.dismissed.Load() {
			continue
		}

		open++
		if c.inUse() {
			continue
		}

		if c.client.Load() == nil && !cs.shortage.Proxied {
			c.identify()
		}
		client := cmp.Or(c.client.Load(), &fairqueue.Client{}) // all that lack their PROXY header count as one
		idle = append(idle, idleConnection{connection: c, owner: *client, since: c.lastUsed(), bytes: c.idleBytes()})
	}

	return idle, open
}

// surplusOf returns the idle connections to close. It reorders idle.
func surplusOf(idle []idleConnection, open int, limits Limits) []idleConnection {
	var bytes int64
	for _, c := range idle {
		bytes += c.bytes
	}
	if open <= limits.Open && bytes <= limits.IdleBytes {
		return nil
	}

	sortForClosing(idle)

	// If connections in use alone fill the limit, each new one would otherwise close the one before it.
	spared := max(fewestIdle, limits.Open/8)

	for closed, c := range idle {
		left := len(idle) - closed
		filesShort := open-closed > limits.Open && left > spared
		memoryShort := bytes > limits.IdleBytes && left > fewestIdle
		if !filesShort && !memoryShort {
			return idle[:closed]
		}

		bytes -= c.bytes
	}

	return nil
}

// sortForClosing orders connections so that each is the oldest of the client that has the most of the remaining ones.
//
// Connections that have just been opened come last, up to an eighth of all for each client. A client that opens several
// at once would otherwise lose them before their first requests, which it would not repeat.
func sortForClosing(idle []idleConnection) {
	slices.SortFunc(idle, func(a, b idleConnection) int { return cmp.Compare(b.since, a.since) })

	seen := map[fairqueue.Client]int{}
	now := time.Now()
	for i, c := range idle {
		idle[i].newer = seen[c.owner]
		idle[i].last = now.Sub(c.opened) < firstRequestTime && seen[c.owner] < len(idle)/8
		seen[c.owner]++
	}

	slices.SortFunc(idle, func(a, b idleConnection) int {
		switch {
		case a.last == b.last:
			return cmp.Or(cmp.Compare(b.newer, a.newer), cmp.Compare(a.since, b.since))
		case a.last:
			return 1
		}
		return -1
	})
}

// dismiss closes the connection, unless a request has come since the survey.
func (c idleConnection) dismiss() {
	if hasInput(c.Conn) || c.inUse() || c.lastUsed() != c.since {
		c.dismissed.Store(false)
		return
	}

	c.Close()
}

// hasInput reports whether the client has sent bytes that the server has not read yet.
func hasInput(c net.Conn) bool {
	socket := Below(c)
	if socket == nil {
		return false
	}

	var n int
	_ = socket.Control(func(fd uintptr) { // fails only if c is closed
		n, _, _ = syscall.Recvfrom(int(fd), make([]byte, 1), syscall.MSG_PEEK|syscall.MSG_DONTWAIT)
	})
	return n > 0
}

func (c *connection) identify() {
	var address netip.Addr
	if tcp, ok := c.RemoteAddr().(*net.TCPAddr); ok {
		address = tcp.AddrPort().Addr()
	}

	client := fairqueue.ClientOf(address)
	c.client.Store(&client)
}

// lastUsed returns the Unix time in nanoseconds of the last response, or else of the connection's start. A connection
// that responds below net/http has a LastHit method.
func (c *connection) lastUsed() int64 {
	used := c.used.Load()

	if h2 := c.http2.Load(); h2 != nil {
		return max(used, h2.written.Load())
	}
	if below, ok := c.Conn.(interface{ LastHit() int64 }); ok {
		return max(used, below.LastHit())
	}
	return used
}

func (c *connection) idleBytes() int64 {
	_, secure := c.Conn.(interface{ ConnectionState() tls.ConnectionState })

	switch {
	case c.http2.Load() != nil:
		return http2Bytes
	case secure:
		return tlsBytes
	}
	return plainBytes
}
