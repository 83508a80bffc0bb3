package gossip

import (
	"net"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

func TestAllowed(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", func(c *Config) {
			c.Listen = netip.MustParseAddrPort("127.0.0.2:0")
			c.Allowed = []netip.Prefix{netip.MustParsePrefix("127.0.0.2/31")}
		})
		in := cl.start("in", on("127.0.0.3"), a)
		out := cl.start("out", on("127.0.0.4"), a)
		a.untilState("in", Alive)
		in.untilState("a", Alive)
		// out2 is rejected even when an allowed node reports it.
		cl.start("out2", on("127.0.0.5"), in)
		in.untilState("out2", Alive)
		in.setRevision("r2")
		in.Update()
		a.until("in", "r2", func(n Node) bool { return n.Revision == "r2" })
		for _, n := range a.Nodes() {
			if n.Name == "out" || n.Name == "out2" {
				t.Errorf("a admitted %+v", n)
			}
		}

		// Statements from out reach a neither by stream nor by packet.
		if err := out.Share("drain", "europe", []byte("x"), time.Hour); err != nil {
			t.Fatal(err)
		}
		refused := a.Refused()
		if err := out.pushPull(a.Addr()); err == nil {
			t.Error("out exchanged its state with a")
		}
		if _, err := out.swim.Ping("a", net.UDPAddrFromAddrPort(a.Addr())); err == nil {
			t.Error("node a acknowledged a ping from node out")
		}
		if err := a.pushPull(out.Addr()); err == nil || !strings.Contains(err.Error(), "no allowed network") {
			t.Errorf("node a requested the state of node out: %v", err)
		}
		if list := a.Statements("drain"); len(list) > 0 {
			t.Errorf("a accepted statements from out: %+v", list)
		}
		if n := a.Refused() - refused; n < 2 {
			t.Errorf("%d packets and streams were counted as refused, want at least 2", n)
		}
	})
}

// Streams and packets come from the address on which a node listens, and both arrive.
func TestAllowedOnSockets(t *testing.T) {
	cl := onSockets(t)
	guarded := func(address string) func(*Config) {
		return func(c *Config) {
			c.Listen = netip.MustParseAddrPort(address)
			c.Allowed = []netip.Prefix{netip.MustParsePrefix("127.0.0.2/31")}
			c.tune = func(m *memberlist.Config) { cl.tune(m); m.ProbeInterval, m.ProbeTimeout = time.Hour, time.Minute }
		}
	}

	a := cl.start("a", guarded("127.0.0.2:0"))
	b := cl.start("b", guarded("127.0.0.3:0"), a)
	a.untilState("b", Alive)

	if !b.ping("a", a.Addr()) {
		t.Error("a has not acknowledged b's ping")
	}
}

func TestGuardAllows(t *testing.T) {
	allowed := []netip.Prefix{netip.MustParsePrefix("10.1.2.3/8"), netip.MustParsePrefix("::ffff:192.0.2.0/120"),
		netip.MustParsePrefix("2001:db8::/32")}
	g := &guard{}
	for _, p := range allowed {
		g.allowed = append(g.allowed, unmap(p))
	}
	for addr, want := range map[string]bool{
		"10.9.9.9": true, "::ffff:10.9.9.9": true, "192.0.2.7": true, "::ffff:192.0.2.7": true, "2001:db8::1": true,
		"2001:db8::1%eth0": true,
		"11.0.0.1":         false, "::ffff:11.0.0.1": false, "192.0.3.7": false, "2001:db9::1": false, "::1": false,
	} {
		if got := g.allows(netip.MustParseAddr(addr)); got != want {
			t.Errorf("%s is allowed: %v, want %v", addr, got, want)
		}
	}
	if !(&guard{}).allows(netip.MustParseAddr("192.0.2.1")) {
		t.Error("an empty list must allow all addresses")
	}
}
