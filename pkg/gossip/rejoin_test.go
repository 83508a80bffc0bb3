package gossip

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

func remembering(addrs ...netip.AddrPort) func(*Config) {
	return func(c *Config) { c.Remembered = func() []netip.AddrPort { return slices.Clone(addrs) } }
}

// unresponsiveAddrs returns addresses that accept connections and never respond.
func (cl *cluster) unresponsiveAddrs(count int) (addrs []netip.AddrPort) {
	for range count {
		l := cl.Host("unresponsive").Listen(0)
		addrs = append(addrs, netip.MustParseAddrPort(l.Addr().String()))
	}
	return addrs
}

func TestRememberedNodeIsFoundAmongUnresponsiveOnes(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", func(c *Config) {
			remembering(append(cl.unresponsiveAddrs(50), a.Addr())...)(c)
			c.tune = func(m *memberlist.Config) { m.TCPTimeout = time.Hour }
		})
		b.untilState("a", Alive)
	})
}

func TestClaimDoesNotWaitForUnresponsiveNodes(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		cl.tune = nil
		a, began := cl.create("a", remembering(cl.unresponsiveAddrs(3)...)), time.Now()
		if err := a.Claim(t.Context()); err != nil || time.Since(began) != rejoinTime {
			t.Errorf("Claim returned %v after %v, want nil after %v", err, time.Since(began), rejoinTime)
		}
	})
}

// A firewall that drops packets must not leave a new node unaware that it has not joined.
func TestUnresponsiveJoinAddressFailsAtTheStart(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.create("a", func(c *Config) { c.Join, c.tune = []string{cl.unresponsiveAddrs(1)[0].String()}, nil })
		if err := a.Claim(t.Context()); err != nil || !a.JoinFails() {
			t.Errorf("Claim returned %v, and JoinFails %v; want nil and true", err, a.JoinFails())
		}
	})
}

// withoutUDP stops all of memberlist's timers, so that a node sends no packets.
func withoutUDP(c *Config) {
	c.tune = func(m *memberlist.Config) {
		m.GossipInterval, m.GossipNodes, m.ProbeInterval, m.PushPullInterval = time.Millisecond, 0, 0, 0
	}
}

func TestDepartureIsHeardWithoutUDP(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", withoutUDP)
		b := cl.start("b", withoutUDP, a)
		c := cl.start("c", withoutUDP, a)
		for _, p := range []*peer{b, c} {
			p.untilState("a", Alive)
			a.untilState(p.conf.Node, Alive)
		}

		if !b.AnnounceDeparture(t.Context()) {
			t.Error("no node has heard b")
		}
		b.kill()
		if n := a.untilState("b", Left); n.Returning {
			t.Errorf("the departure is temporary: %+v", n)
		}

		a.kill()
		if c.AnnounceDeparture(t.Context()) {
			t.Error("a node has heard c, although none runs")
		}
		c.kill()
	})
}

// Gossip itself does not look for a node that has left.
func TestStoppedNodeIsRejoined(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		addr := a.Addr()
		b := cl.start("b", remembering(addr))
		a.untilState("b", Alive)
		b.until("a", "respond", func(Node) bool { return !b.LastAck("a").IsZero() })

		a.ExpectReturn()
		a.stop()
		if n := b.untilState("a", Left); !n.Returning {
			t.Errorf("the departure is final: %+v", n)
		}

		a = cl.start("a", func(c *Config) { c.Listen = addr })
		a.untilState("b", Alive)
		b.untilState("a", Alive)

		a.stop()
		if n := b.untilState("a", Left); n.Returning {
			t.Errorf("the departure is temporary: %+v", n)
		}
	})
}
