// Package simnet is a network in memory, for tests under testing/synctest. The real net/http runs on its connections.
// A link can be delayed, slowed or cut, and a host can be frozen or killed. Nothing reaches a real socket.
//
//	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
//		server := n.Host("origin").Serve(handler)
//		n.Between("client", "origin").Delay(85 * time.Millisecond)
//		response, err := n.Host("client").Client().Get(server.URL)
//	})
//
// Simulated time passes only while every goroutine waits for a channel, a timer or this network. It stands still while
// one waits for a mutex, a real socket or a process.
package simnet

import (
	"net/netip"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"weak"
)

// Network holds hosts and the links between them. It is safe for concurrent use.
type Network struct {
	mu          sync.Mutex       // guards the fields below, and all hosts, paths and connections
	hosts       map[string]*Host // by name and by address
	paths       map[ends]*path
	template    path // what a new path is like
	traffic     Traffic
	lastAddress netip.Addr
	changed     signal // a path or a host has changed
	unused      weak.Pointer[spares]
	closed      bool
}

// Run runs a test in simulated time, with a network of its own.
func Run(t *testing.T, test func(*testing.T, *Network)) {
	t.Helper()

	synctest.Test(t, func(t *testing.T) {
		// The clock stops with the test. Work without a client must reach its timeout before that.
		t.Cleanup(func() { time.Sleep(time.Hour) })

		test(t, New(t))
	})
}

// New returns a network that closes when the test ends. Outside a synctest bubble it runs in real time, as a benchmark
// needs.
func New(t testing.TB) *Network {
	n := &Network{
		hosts:       map[string]*Host{},
		paths:       map[ends]*path{},
		lastAddress: netip.MustParseAddr("198.18.0.0"), // reserved for tests, and neither private nor loopback
	}

	t.Cleanup(n.close)
	return n
}

// Host returns the host with a name or an IP address. The first call creates it.
func (n *Network) Host(name string) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()

	if h := n.hosts[name]; h != nil {
		return h
	}

	address, err := netip.ParseAddr(name)
	if err != nil {
		n.lastAddress = n.lastAddress.Next()
		address = n.lastAddress
	}

	h := &Host{
		Name: name, Addr: address, network: n,
		listeners: map[uint16]*listener{}, packetConns: map[uint16]*packetConn{}, conns: map[*Conn]bool{},
	}
	n.hosts[name] = h
	n.hosts[address.String()] = h
	return h
}

// Traffic is what hosts have sent, whether or not it arrived.
type Traffic struct {
	Datagrams int
	Bytes     int // of datagrams and connections, without headers
}

// Traffic returns the totals so far.
func (n *Network) Traffic() Traffic {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.traffic
}

func (n *Network) close() {
	n.change(func() {
		n.closed = true
		for _, h := range n.hosts {
			h.kill()
		}
	})
}

// change applies a change, and lets all who wait look again.
func (n *Network) change(apply func()) {
	n.mu.Lock()
	defer n.mu.Unlock()

	apply()
	n.changed.raise()
}

// wait releases the lock until the event, a change of the network, or a time. The zero time never comes.
func (n *Network) wait(event <-chan struct{}, until time.Time) {
	changed := n.changed.next()

	n.mu.Unlock()
	defer n.mu.Lock()

	var due <-chan time.Time
	if !until.IsZero() {
		timer := time.NewTimer(time.Until(until))
		defer timer.Stop()
		due = timer.C
	}

	select {
	case <-event:
	case <-changed:
	case <-due:
	}
}

// signal wakes all who wait for it. The network's lock guards it.
type signal struct{ raised chan struct{} }

func (s *signal) next() <-chan struct{} {
	if s.raised == nil {
		s.raised = make(chan struct{})
	}
	return s.raised
}

func (s *signal) raise() {
	if s.raised != nil {
		close(s.raised)
		s.raised = nil
	}
}

// hasCome reports whether a time has been reached. The zero time never is.
func hasCome(t time.Time) bool {
	return !t.IsZero() && !time.Now().Before(t)
}

// earlier returns the time that comes first.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}
