package sockets

import (
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// fakeConn is a connection that reports its states as net/http would.
type fakeConn struct {
	net.Conn
	owner      *Connections
	from       string
	header     chan struct{} // if not nil, RemoteAddr waits for it
	lastHit    atomic.Int64
	responding atomic.Bool
	closed     atomic.Bool
}

func (c *fakeConn) LastHit() int64   { return c.lastHit.Load() }
func (c *fakeConn) Responding() bool { return c.responding.Load() }

func (c *fakeConn) RemoteAddr() net.Addr {
	if c.header != nil {
		<-c.header
	}
	return net.TCPAddrFromAddrPort(netip.AddrPortFrom(netip.MustParseAddr(c.from), 1))
}

func (c *fakeConn) Close() error {
	c.closed.Store(true)
	c.owner.record(c, http.StateClosed)
	return nil
}

func withLimits(t *testing.T, limits Limits, test func(*Connections)) {
	synctest.Test(t, func(*testing.T) {
		cs := new(Connections)
		cs.Limit(limits)
		test(cs)
	})
}

// connect opens n connections, a second apart, and leaves each in a state.
func connect(cs *Connections, n int, from string, state http.ConnState) (list []*fakeConn) {
	for range n {
		c := &fakeConn{owner: cs, from: from}
		cs.record(c, http.StateNew)
		if state != http.StateNew {
			cs.record(c, state)
		}

		list = append(list, c)
		time.Sleep(time.Second)
	}
	return list
}

// stillOpen returns the indexes of the open connections.
func stillOpen(list []*fakeConn) (open []int) {
	for i, c := range list {
		if !c.closed.Load() {
			open = append(open, i)
		}
	}
	return open
}

func TestClientWithMostIdleConnectionsLosesItsOldest(t *testing.T) {
	for name, limits := range map[string]Limits{
		"files":  {Open: 12},
		"memory": {Open: 1000, IdleBytes: 12 * plainBytes},
	} {
		withLimits(t, limits, func(cs *Connections) {
			modest := connect(cs, 3, "192.0.2.1", http.StateIdle)
			greedy := connect(cs, 10, "2001:db8::1", http.StateNew)
			greedy = append(greedy, connect(cs, 10, "2001:db8::2", http.StateIdle)...) // the same /64

			want := []int{11, 12, 13, 14, 15, 16, 17, 18, 19}
			if len(stillOpen(modest)) != 3 || !slices.Equal(stillOpen(greedy), want) {
				t.Errorf("%s for 12 connections: of 3 and 20, %v and %v stay open, want all and %v",
					name, stillOpen(modest), stillOpen(greedy), want)
			}
		})
	}
}

func TestConnectionsInUseStayOpen(t *testing.T) {
	withLimits(t, Limits{Open: 12}, func(cs *Connections) {
		first := connect(cs, 12, "192.0.2.1", http.StateIdle)
		cs.record(first[0], http.StateActive)
		first[1].responding.Store(true)
		first[2].lastHit.Store(time.Now().UnixNano())
		cs.record(first[3], http.StateActive)
		cs.record(first[3], http.StateIdle)

		connect(cs, 4, "192.0.2.1", http.StateIdle)

		want := []int{0, 1, 2, 3, 8, 9, 10, 11}
		if !slices.Equal(stillOpen(first), want) {
			t.Errorf("after 0 to 3 were used and 4 more came, %v stay open, want %v", stillOpen(first), want)
		}
	})
}

func TestNewConnectionsStayOpenBesideTooManyBusyOnes(t *testing.T) {
	withLimits(t, Limits{Open: 160}, func(cs *Connections) {
		all := connect(cs, 200, "192.0.2.1", http.StateActive)
		all = append(all, connect(cs, 20, "192.0.2.2", http.StateNew)...)

		if got := len(stillOpen(all)); got != len(all) {
			t.Errorf("of 200 busy and 20 new connections, %d stay open, want all", got)
		}
	})
}

func TestBurstOfOneClientOutlastsOldConnectionsOfMany(t *testing.T) {
	withLimits(t, Limits{Open: 200}, func(cs *Connections) {
		for i := range 200 {
			connect(cs, 1, fmt.Sprint("198.51.100.", i), http.StateIdle)
		}

		var burst []*fakeConn
		for range 24 {
			c := &fakeConn{owner: cs, from: "192.0.2.1"}
			cs.record(c, http.StateNew)
			burst = append(burst, c)
		}
		synctest.Wait()

		if got := len(stillOpen(burst)); got != len(burst) {
			t.Errorf("of 24 connections that wait for their first request, %d stay open, want all", got)
		}
	})
}

func TestMissingProxyHeaderDelaysNobody(t *testing.T) {
	withLimits(t, Limits{Open: 12, Proxied: true}, func(cs *Connections) {
		silent := &fakeConn{owner: cs, from: "192.0.2.9", header: make(chan struct{})}
		defer close(silent.header)
		cs.record(silent, http.StateNew)

		modest := connect(cs, 1, "192.0.2.1", http.StateIdle)
		greedy := connect(cs, 30, "192.0.2.2", http.StateIdle)

		if modest[0].closed.Load() || len(stillOpen(greedy)) != 10 {
			t.Errorf("of 1 and 30 connections, %v and %v stay open, want 1 and 10", stillOpen(modest), stillOpen(greedy))
		}
	})
}

func TestRuntimesMemoryLimitBoundsIdleConnections(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(96 << 20))

	withLimits(t, Limits{Open: 10000}, func(cs *Connections) {
		got := len(stillOpen(connect(cs, 2000, "192.0.2.1", http.StateIdle)))
		if got < 1000 || got > 1100 {
			t.Errorf("with 96 MiB, %d of 2000 idle connections stay open, want 1000 to 1100", got)
		}
	})
}

type listenerWithoutFiles struct{ net.Listener }

func (listenerWithoutFiles) Accept() (net.Conn, error) { return nil, syscall.EMFILE }

func TestListenerWithoutFilesMakesRoom(t *testing.T) {
	withLimits(t, Limits{Open: 1000}, func(cs *Connections) {
		idle := connect(cs, 80, "192.0.2.1", http.StateIdle)

		_, err := (&pausable{Listener: listenerWithoutFiles{}, owner: cs}).Accept()
		synctest.Wait()

		if got := len(stillOpen(idle)); got != 70 || err != syscall.EMFILE {
			t.Errorf("Accept returns %v and leaves %d of 80 connections, want EMFILE and 70", err, got)
		}
	})
}

func TestUnreadRequestKeepsAConnectionOpen(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()

	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	server, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()

	client.Write([]byte("GE"))
	server.Read(make([]byte, 1)) // both bytes have arrived then

	idleConnection{connection: &connection{Conn: server}}.dismiss()
	if _, err := server.Read(make([]byte, 1)); err != nil {
		t.Errorf("reading the rest of the request: %v, want no error", err)
	}
}
