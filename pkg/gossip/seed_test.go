package gossip

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/logtest"
)

var (
	addrOne   = netip.MustParseAddrPort("127.0.0.11:7946")
	addrTwo   = netip.MustParseAddrPort("127.0.0.12:7946")
	addrThree = netip.MustParseAddrPort("127.0.0.13:7946")
)

func among(addrs ...netip.AddrPort) membership {
	s := membership{peerAddrs: map[netip.AddrPort]bool{}}
	for _, a := range addrs {
		s.peerAddrs[a] = true
	}
	return s
}

func whileContested(s membership) membership {
	s.contested = true
	return s
}

func TestWhichAddressesOfASeedAreDue(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		p := cl.create("a", nil)
		recent, old := seedAddr{lastJoin: time.Now()}, seedAddr{lastJoin: time.Now().Add(-2 * pauseAfterJoin)}

		for _, test := range []struct {
			name    string
			addr    netip.AddrPort
			history seedAddr
			before  membership
			want    bool
		}{
			{"this node's", p.Addr(), seedAddr{}, among(), false},
			{"any, while alone", addrOne, recent, among(), true},
			{"a member's", addrOne, old, among(addrOne), false},
			{"a member's, while the name is contested", addrOne, recent, whileContested(among(addrOne)), true},
			{"a former member's", addrOne, seedAddr{hadMember: true, lastJoin: time.Now()}, among(addrTwo), true},
			{"a new one", addrOne, seedAddr{}, among(addrTwo), true},
			{"one behind NAT, just joined", addrOne, recent, among(addrTwo), false},
			{"one behind NAT, joined long ago", addrOne, old, among(addrTwo), true},
		} {
			s := &seed{addrs: map[netip.AddrPort]*seedAddr{test.addr: &test.history}}
			if due := len(p.dueAddrs(s, test.before)) > 0; due != test.want {
				t.Errorf("%s: due %v, want %v", test.name, due, test.want)
			}
		}
	})
}

func TestWhenASeedWorks(t *testing.T) {
	for _, test := range []struct {
		name     string
		resolved []string // a node runs only at addrOne
		before   membership
		want     bool
	}{
		{"no address", nil, among(), false},
		{"a dead address", []string{"127.0.0.12"}, among(addrThree), false},
		{"a dead address and a running node", []string{"127.0.0.12", "127.0.0.11"}, among(), true},
		{"a dead address and a member", []string{"127.0.0.12", "127.0.0.13"}, among(addrThree), true},
		{"a dead address and this node", []string{"127.0.0.12", "127.0.0.14"}, among(), false},
		{"a member that fails", []string{"127.0.0.13"}, whileContested(among(addrThree)), false},
	} {
		simulate(t, func(t *testing.T, cl *cluster) {
			names, resolver := cl.serveNames()
			names.set(test.resolved...)
			cl.Host("127.0.0.12").Isolate() // tries there fail last
			cl.create("other", on("127.0.0.11"))
			p := cl.create("a", func(c *Config) {
				on("127.0.0.14")(c)
				c.resolver = resolver
			})

			if got := p.joinSeed(t.Context(), newSeed("gossip.mirrornet.test"), test.before); got != test.want {
				t.Errorf("%s: works %v, want %v", test.name, got, test.want)
			}
		})
	}
}

func TestSeedOfMembersNeedsNoLookup(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		offline := func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
		p := cl.create("a", func(c *Config) { c.resolver = &net.Resolver{PreferGo: true, Dial: offline} })

		s := newSeed("gossip.mirrornet.test")
		s.addrs = map[netip.AddrPort]*seedAddr{addrOne: {}}
		if !p.joinSeed(t.Context(), s, among(addrOne)) {
			t.Error("the seed fails without DNS, although its address is a member's")
		}
	})
}

func TestSeedThatDiesJustAfterTheJoinIsDue(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		cl.create("other", on("127.0.0.11"))
		p, s := cl.create("a", nil), newSeed(addrOne.String())

		p.joinSeed(t.Context(), s, among())
		if due := p.dueAddrs(s, among(addrTwo)); len(due) != 1 {
			t.Errorf("%v are due, want %v", due, addrOne)
		}
	})
}

func TestWhichAddressesAreNotedAsMembers(t *testing.T) {
	for _, test := range []struct {
		name   string
		before membership
		want   bool
	}{
		{"a member's", among(addrOne), true},
		{"no member's", among(addrTwo), false},
		{"a member's, while the name is contested", whileContested(among(addrOne)), false},
	} {
		s := &seed{addrs: map[netip.AddrPort]*seedAddr{addrOne: {}}}
		s.noteMembers(test.before)

		if got := s.addrs[addrOne].hadMember; got != test.want {
			t.Errorf("%s: noted %v, want %v", test.name, got, test.want)
		}
	}
}

func TestOwnAddressAmongTheSeedsIsNoNews(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		p := cl.create("a", nil)
		if err := cl.create("b", nil).pushPull(p.Addr()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)

		works := p.joinSeed(t.Context(), newSeed(p.Addr().String()), among())
		if !works || strings.Contains(p.log.String(), "through") {
			t.Errorf("works %v, want true and no line about the seed:\n%s", works, p.log)
		}
	})
}

// knowing returns a node without a network, whose table holds the given members.
func knowing(nodes ...Node) (*Gossip, *logtest.Buffer) {
	log := &logtest.Buffer{}
	g := &Gossip{log: slog.New(slog.NewTextHandler(log, nil)), members: &members{nodes: map[string]*Node{}}}
	for _, n := range nodes {
		g.members.nodes[n.Name] = &n
	}
	return g, log
}

func TestJoinsAreLoggedOnce(t *testing.T) {
	g, log := knowing(Node{Name: "b", State: Alive, Addr: addrOne})
	s, refused := newSeed("b"), errors.New("refused")
	stopping, cancel := context.WithCancel(t.Context())
	cancel()

	for _, step := range []struct {
		name string
		do   func()
		want int
	}{
		{"the first join", func() { g.noteSeedWorks(t.Context(), s, among()) }, 1},
		{"a further join", func() { g.noteSeedWorks(t.Context(), s, among(addrOne)) }, 0},
		{"the first failure", func() { g.noteSeedFails(t.Context(), s, refused) }, 1},
		{"a further failure", func() { g.noteSeedFails(t.Context(), s, refused) }, 0},
		{"the join after it", func() { g.noteSeedWorks(t.Context(), s, among(addrOne)) }, 1},
		{"a failure while stopping", func() { g.noteSeedFails(stopping, s, refused) }, 0},
		{"a join while stopping", func() { g.noteSeedWorks(stopping, s, among()) }, 0},
	} {
		before := len(log.String())
		step.do()
		if got := strings.Count(log.String()[before:], "\n"); got != step.want {
			t.Errorf("%s: %d lines, want %d", step.name, got, step.want)
		}
	}
}

func TestAddressOfALivingNodeIsNotDead(t *testing.T) {
	g, _ := knowing(Node{Name: "new", State: Alive, Addr: addrOne})
	g.members.unlisted = map[string]unlistedNode{"old": {addr: addrOne}, "other": {addr: addrTwo}}

	if _, dead := g.members.peers(); !slices.Equal(dead, []netip.AddrPort{addrTwo}) {
		t.Errorf("%v are dead, want %v", dead, addrTwo)
	}
}

func TestPauseAfterARound(t *testing.T) {
	const retry, soon, usual = 250 * time.Millisecond, 2 * time.Second, 5 * time.Second
	member := among(addrOne)

	for _, test := range []struct {
		name             string
		seeds, pushPulls int
		result           roundResult
		want             time.Duration
	}{
		{"a member", 1, 0, roundResult{membership: member}, usual},
		{"a new member", 1, 1, roundResult{membership: member}, soon},
		{"a seed has failed", 1, 0, roundResult{membership: member, seedFailed: true}, retry},
		{"the name is contested", 1, 0, roundResult{membership: whileContested(member)}, retry},
		{"alone", 1, 2, roundResult{}, retry},
		{"alone, without seeds", 0, 2, roundResult{}, usual},
	} {
		g := &Gossip{conf: Config{Join: slices.Repeat([]string{"b"}, test.seeds)}}
		g.conf.setDefaults()
		j := g.newJoiner()
		j.pushPullsToDo = test.pushPulls

		if got := j.nextPause(test.result); got != test.want {
			t.Errorf("%s: %v, want %v", test.name, got, test.want)
		}
	}
}

func TestRoundsCatchUpAfterJoining(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		p := cl.create("a", func(c *Config) { c.Join = []string{addrOne.String()} })
		j := p.newJoiner()
		j.pushPullsToDo = 0

		if result := j.runRound(t.Context()); !result.seedFailed || !p.JoinFails() {
			t.Errorf("%+v and JoinFails %v without a running seed, want a failure", result, p.JoinFails())
		}

		cl.create("other", on("127.0.0.11"))
		for round, want := range []int{2, 1, 0, 0} {
			j.runRound(t.Context())
			if j.pushPullsToDo != want || p.JoinFails() {
				t.Errorf("round %d: %d push/pulls left, want %d; JoinFails %v",
					round, j.pushPullsToDo, want, p.JoinFails())
			}
		}
	})
}

func TestRoundTriesADeadMember(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		p, other := cl.create("a", nil), cl.create("other", nil)
		p.members.unlisted["other"] = unlistedNode{addr: other.Addr()}

		if result := p.newJoiner().runRound(t.Context()); result.alone() {
			t.Error("the node is still alone")
		}
	})
}

// boundCarrier is a carrier that only knows its port.
type boundCarrier struct{ carrier }

func (boundCarrier) GetAutoBindPort() int { return defaultPort }

func TestOwnGossipAddresses(t *testing.T) {
	for _, test := range []struct {
		listen, addr string
		want         bool
	}{
		{"192.0.2.1:7946", "198.51.100.1:7000", true}, // the advertised address
		{"192.0.2.1:7946", "192.0.2.1:7946", true},
		{"192.0.2.1:7946", "192.0.2.1:7000", false},
		{"192.0.2.1:7946", "0.0.0.0:7946", true},
		{"192.0.2.1:7946", "127.0.0.1:7946", false},
		{"0.0.0.0:7946", "127.0.0.1:7946", true},
		{"0.0.0.0:7946", "192.0.2.2:7946", false},
	} {
		g := &Gossip{
			conf:      Config{Listen: netip.MustParseAddrPort(test.listen)},
			addr:      netip.MustParseAddrPort("198.51.100.1:7000"),
			transport: &guard{carrier: boundCarrier{}},
		}
		if got := g.isSelf(netip.MustParseAddrPort(test.addr)); got != test.want {
			t.Errorf("%s, listening on %s: %v, want %v", test.addr, test.listen, got, test.want)
		}
	}
}

func TestMalformedJoinAddresses(t *testing.T) {
	for _, text := range []string{"[::11", "x::1]", "fe80::1%eth0", "a:b:c", "a b", "a,b"} {
		if host, _, err := splitJoin(text); err == nil {
			t.Errorf("%q has the host %q, want an error", text, host)
		}
	}
}

func TestSeedIsLookedUpAgain(t *testing.T) {
	for name, hasPeer := range map[string]bool{"alone": false, "with a peer": true} {
		simulate(t, func(t *testing.T, cl *cluster) {
			names, resolver := cl.serveNames()
			names.set("127.0.0.14")
			a := cl.start("a", func(c *Config) {
				on("127.0.0.14")(c)
				c.Join, c.resolver = []string{"gossip.mirrornet.test"}, resolver
			})
			if hasPeer {
				cl.start("peer", func(c *Config) { c.Join = []string{a.Addr().String()} })
			}
			cl.start("b", on("127.0.0.11"))
			time.Sleep(5 * time.Second)

			names.set("127.0.0.14", "127.0.0.11")
			time.Sleep(5 * time.Second)
			if living, _ := a.members.peers(); !living[addrOne] {
				t.Errorf("%s: the node has not met the seed's new address, only %v", name, living)
			}
		})
	}
}
