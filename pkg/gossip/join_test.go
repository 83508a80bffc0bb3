package gossip

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/miekg/dns"

	"mirrornet/pkg/internal/teststall"
)

// names is a DNS server on loopback for one name.
type names struct {
	mu    sync.Mutex
	addrs []netip.Addr
}

func (n *names) set(addrs ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.addrs = nil
	for _, a := range addrs {
		n.addrs = append(n.addrs, netip.MustParseAddr(a))
	}
}

func (n *names) ServeDNS(w dns.ResponseWriter, q *dns.Msg) {
	n.mu.Lock()
	defer n.mu.Unlock()
	m := new(dns.Msg).SetReply(q)
	for _, a := range n.addrs {
		h := dns.RR_Header{Name: q.Question[0].Name, Rrtype: q.Question[0].Qtype, Class: dns.ClassINET}
		switch {
		case q.Question[0].Qtype == dns.TypeA && a.Is4():
			m.Answer = append(m.Answer, &dns.A{Hdr: h, A: a.AsSlice()})
		case q.Question[0].Qtype == dns.TypeAAAA && a.Is6():
			m.Answer = append(m.Answer, &dns.AAAA{Hdr: h, AAAA: a.AsSlice()})
		}
	}
	w.WriteMsg(m)
}

func serveNames(t *testing.T) (*names, *net.Resolver) {
	t.Helper()
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	n := &names{}
	server := &dns.Server{PacketConn: conn, Handler: n}
	done := make(chan error, 1)
	go func() { done <- server.ActivateAndServe() }()
	t.Cleanup(func() {
		server.Shutdown()
		<-done
	})
	return n, &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		var d net.Dialer
		return d.DialContext(ctx, "udp", conn.LocalAddr().String())
	}}
}

// All nodes join through one hostname, which also resolves to unused addresses. Separate halves merge through it, and a
// node that moves is found at its new address.
func TestJoinByName(t *testing.T) {
	names, resolver := serveNames(t)
	first := start(t, "a", func(c *Config) { c.Listen = netip.MustParseAddrPort("127.0.0.2:0") })
	port := first.Addr().Port()
	seed := net.JoinHostPort("gossip.mirrornet.test",
		netip.AddrPortFrom(netip.IPv4Unspecified(), port).String()[len("0.0.0.0:"):])
	at := func(addr string) func(*Config) {
		return func(c *Config) {
			c.Listen = netip.AddrPortFrom(netip.MustParseAddr(addr), port)
			c.Join, c.resolver = []string{seed}, resolver
		}
	}
	names.set() // no record yet, so b retries
	b := start(t, "b", at("127.0.0.3"))
	b.untilState("b", Alive)
	names.set("127.0.0.9", "::1", "127.0.0.3", "127.0.0.2")
	b.untilState("a", Alive)
	first.untilState("b", Alive)

	// c and d form a separate half before the name resolves to all nodes.
	otherNames, otherResolver := serveNames(t)
	other := func(addr string) func(*Config) {
		return func(c *Config) { at(addr)(c); c.resolver = otherResolver }
	}
	otherNames.set("127.0.0.4", "127.0.0.5")
	c := start(t, "c", other("127.0.0.4"))
	d := start(t, "d", other("127.0.0.5"))
	c.untilState("d", Alive)
	d.untilState("c", Alive)
	names.set("127.0.0.9", "127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5")
	for _, p := range []*peer{first, b, c, d} {
		for _, name := range []string{"a", "b", "c", "d"} {
			p.untilState(name, Alive)
		}
	}

	// All nodes but b stop, and d restarts at a new address. b finds d through the name.
	for _, p := range []*peer{first, c, d} {
		p.kill()
	}
	for _, name := range []string{"a", "c", "d"} {
		b.untilState(name, Dead)
	}
	names.set("127.0.0.3", "127.0.0.6")
	d = start(t, "d", func(c *Config) { at("127.0.0.6")(c); c.Join = nil })
	b.until("d", "at its new address", func(n Node) bool { return n.State == Alive && n.Addr == d.Addr() })
	d.untilState("b", Alive)
}

// A join error is one line that names the mismatch and the setting to change.
func TestJoinErrors(t *testing.T) {
	plain := start(t, "plain", nil)
	keyed := start(t, "keyed", func(c *Config) { c.Keys = [][]byte{key(1)} })
	for _, test := range []struct {
		name   string
		to     *peer
		change func(*Config)
		want   string
	}{
		{"another label", plain, func(c *Config) { c.Label = "other" }, "gossip.label must be the same at both"},
		{"another key", keyed, func(c *Config) { c.Keys = [][]byte{key(2)} }, "no gossip key in common"},
		{"no key here", keyed, func(*Config) {}, "has gossip keys and this node has none"},
		{"no key there", plain, func(c *Config) { c.Keys = [][]byte{key(1)} }, "this node has gossip keys and"},
	} {
		p := start(t, "stranger", test.change)
		err := p.joinAddr(test.to.Addr())
		if err == nil || !strings.Contains(err.Error(), test.want) ||
			!strings.Contains(err.Error(), test.to.Addr().String()) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%s: %q; want %q", test.name, err, test.want)
		}
		p.stop()
	}
}

// A join address that leads back to the node, as through NAT, is not logged as a join.
func TestJoinSelf(t *testing.T) {
	p := start(t, "a", nil)
	outside, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		from, err := outside.Accept()
		if err != nil {
			return
		}
		defer from.Close()
		to, err := net.Dial("tcp", p.Addr().String())
		if err != nil {
			return
		}
		defer to.Close()
		go io.Copy(to, from)
		io.Copy(from, to)
	}()
	host, port, _ := splitJoin(outside.Addr().String())
	if !p.joinSeed(t.Context(), &seed{text: "self", host: host, port: port}, nil, false) {
		t.Error("joinSeed failed")
	}
	outside.Close()
	<-done
	if strings.Contains(p.log.String(), "gossip: joined") {
		t.Errorf("it joined itself:\n%s", p.log)
	}
	if own := netip.AddrPortFrom(netip.IPv4Unspecified(), p.Addr().Port()); !p.isSelf(own) {
		t.Errorf("%v is not this node", own)
	}
}

func TestLateSeed(t *testing.T) {
	// The seed binds this port only after b has started to join it.
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	addr := netip.MustParseAddrPort(free.Addr().String())
	free.Close()
	b := start(t, "b", func(c *Config) { c.Join = []string{fmt.Sprintf("localhost:%d", addr.Port())} })
	b.untilState("b", Alive)
	a := start(t, "a", func(c *Config) { c.Listen = addr; c.Join = []string{addr.String()} })
	a.untilState("b", Alive)
	b.untilState("a", Alive)

	// The seed restarts without join addresses, so b must retry.
	a.kill()
	b.untilState("a", Dead)
	a = start(t, "a", func(c *Config) { c.Listen = addr })
	a.untilState("b", Alive)
	b.untilState("a", Alive)
}

// A restarted seed is joined again even by nodes that still have other peers.
func TestRestartedSeedIsRejoined(t *testing.T) {
	a := start(t, "a", nil)
	addr := a.Addr()
	b := start(t, "b", nil, a)
	c := start(t, "c", nil, a)
	b.untilState("c", Alive)
	c.untilState("b", Alive)
	a.untilState("b", Alive)
	a.stop()

	// On a busy machine, a node may miss the departure and report a death.
	isGone := func(n Node) bool { return n.State == Left || n.State == Dead }
	b.until("a", "gone", isGone)
	c.until("a", "gone", isGone)

	a = start(t, "a", func(c *Config) { c.Listen = addr })
	a.untilState("b", Alive)
	a.untilState("c", Alive)
}

func TestDeadNodesAreRetried(t *testing.T) {
	a := start(t, "a", nil)
	b := start(t, "b", nil, a)
	c := start(t, "c", nil, a)
	b.untilState("c", Alive)
	addr := c.Addr()
	c.kill()
	b.untilState("c", Dead)
	a.stop() // the only join address
	c = start(t, "c", func(c *Config) { c.Listen = addr })
	c.untilState("b", Alive)
	b.untilState("c", Alive)
}

// A join address that accepts the connection and hangs must not delay shutdown.
func TestEndDuringJoin(t *testing.T) {
	teststall.Repeat(t, testEndDuringJoin)
}

func testEndDuringJoin(t testing.TB) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	p := start(t, "a", func(c *Config) {
		c.Join = []string{ln.Addr().String()}
		c.tune = func(m *memberlist.Config) { m.TCPTimeout = time.Minute }
	})
	conn, err := ln.Accept() // the join has started
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	began := time.Now()
	p.stop()
	if took := time.Since(began); took > leaveTimeout {
		t.Errorf("Run ended after %v", took)
	}
}
