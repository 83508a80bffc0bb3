package gossip

import (
	"context"
	"io"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/miekg/dns"
)

// names is a DNS server for one name.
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

// The first lookup of a process makes a channel for all later ones, so it must run outside simulated time.
func init() {
	offline := func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
	(&net.Resolver{PreferGo: true, Dial: offline}).LookupHost(context.Background(), "mirrornet.test")
}

func (cl *cluster) serveNames() (*names, *net.Resolver) {
	n, host := &names{}, cl.Host("names")
	server := &dns.Server{Listener: host.Listen(0), Handler: n}
	go server.ActivateAndServe()

	return n, &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return host.Dial(ctx, "tcp", server.Listener.Addr().String())
	}}
}

// All nodes join through one hostname, which also resolves to unused addresses. Separate halves merge through it, and a
// node that moves is found at its new address.
func TestJoinByName(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		names, resolver := cl.serveNames()
		first := cl.start("a", on("127.0.0.2"))
		at := func(addr string) func(*Config) {
			return func(c *Config) {
				on(addr)(c)
				c.Join, c.resolver = []string{"gossip.mirrornet.test"}, resolver
			}
		}
		names.set() // no record yet, so b retries
		b := cl.start("b", at("127.0.0.3"))
		b.untilLogged("cannot join")
		names.set("127.0.0.9", "::1", "127.0.0.3", "127.0.0.2")
		b.untilState("a", Alive)
		first.untilState("b", Alive)

		// c and d form a separate half before the name resolves to all nodes.
		otherNames, otherResolver := cl.serveNames()
		other := func(addr string) func(*Config) {
			return func(c *Config) { at(addr)(c); c.resolver = otherResolver }
		}
		otherNames.set("127.0.0.4", "127.0.0.5")
		c := cl.start("c", other("127.0.0.4"))
		d := cl.start("d", other("127.0.0.5"))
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
		d = cl.start("d", func(c *Config) { at("127.0.0.6")(c); c.Join = nil })
		b.until("d", "at its new address", func(n Node) bool { return n.State == Alive && n.Addr == d.Addr() })
		d.untilState("b", Alive)
	})
}

// A join error is one line that names the mismatch and the setting to change.
func TestJoinErrors(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		plain := cl.start("plain", nil)
		keyed := cl.start("keyed", func(c *Config) { c.Keys = [][]byte{key(1)} })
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
			p := cl.start("stranger", test.change)
			err := p.pushPull(test.to.Addr())
			if err == nil || !strings.Contains(err.Error(), test.want) ||
				!strings.Contains(err.Error(), test.to.Addr().String()) || strings.Contains(err.Error(), "\n") {
				t.Errorf("%s: %q; want %q", test.name, err, test.want)
			}
			p.stop()
		}
	})
}

// A join address that leads back to the node, as through NAT, is not logged as a join.
func TestJoinSelf(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		p := cl.start("a", nil)
		outside := cl.Host("nat").Listen(0)
		done := make(chan struct{})
		go func() {
			defer close(done)
			from, err := outside.Accept()
			if err != nil {
				return
			}
			defer from.Close()
			to, err := cl.Host("nat").Dial(t.Context(), "tcp", p.Addr().String())
			if err != nil {
				return
			}
			defer to.Close()
			go io.Copy(to, from)
			io.Copy(from, to)
		}()
		host, port, _ := splitJoin(outside.Addr().String())
		if !p.joinSeed(t.Context(), &seed{text: "self", host: host, port: port}, membership{}) {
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
	})
}

func TestLateSeed(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		// The seed binds this port only after b has started to join it.
		addr := netip.MustParseAddrPort("127.0.0.1:7000")
		b := cl.start("b", func(c *Config) { c.Join = []string{addr.String()} })
		b.untilLogged("cannot join")
		a := cl.start("a", func(c *Config) { c.Listen = addr; c.Join = []string{addr.String()} })
		a.untilState("b", Alive)
		b.untilState("a", Alive)

		// The seed restarts without join addresses, so b must retry.
		a.kill()
		b.untilState("a", Dead)
		a = cl.start("a", func(c *Config) { c.Listen = addr })
		a.untilState("b", Alive)
		b.untilState("a", Alive)
	})
}

// A restarted seed is joined again even by nodes that still have other peers.
func TestRestartedSeedIsRejoined(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		addr := a.Addr()
		b := cl.start("b", nil, a)
		c := cl.start("c", nil, a)
		b.untilState("c", Alive)
		c.untilState("b", Alive)
		a.untilState("b", Alive)
		a.stop()
		b.untilState("a", Left)
		c.untilState("a", Left)

		a = cl.start("a", func(c *Config) { c.Listen = addr })
		a.untilState("b", Alive)
		a.untilState("c", Alive)
	})
}

func TestDeadNodesAreRetried(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		c := cl.start("c", nil, a)
		b.untilState("c", Alive)
		addr := c.Addr()
		c.kill()
		b.untilState("c", Dead)
		a.stop() // the only join address
		c = cl.start("c", func(c *Config) { c.Listen = addr })
		c.untilState("b", Alive)
		b.untilState("c", Alive)
	})
}

// A join address that accepts the connection and hangs must not delay shutdown.
func TestEndDuringJoin(t *testing.T) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()

	p := onSockets(t).start("a", func(c *Config) { c.Join = []string{ln.Addr().String()} })
	conn, err := ln.Accept() // the join has started
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	limit := time.AfterFunc(time.Minute, func() { conn.Close() })
	p.stop()
	if !limit.Stop() {
		t.Error("Run has waited for the join")
	}
}
