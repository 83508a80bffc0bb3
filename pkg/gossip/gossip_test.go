package gossip

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
)

func TestThreeNodes(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", func(c *Config) { c.Region = "asia" }, a)
		c := cl.start("c", func(c *Config) { c.Region = "useast" }, a)
		for _, p := range []*peer{a, b, c} {
			for _, q := range []*peer{a, b, c} {
				n := p.untilState(q.conf.Node, Alive)
				want := Node{Name: q.conf.Node, Region: q.conf.Region, Advertise: q.conf.Advertise, Revision: "r1",
					State: Alive, Addr: q.Addr(), Since: n.Since, RTT: n.RTT, Self: p == q}
				if n != want || n.Since.IsZero() {
					t.Errorf("%s sees %+v, want %+v", p.conf.Node, n, want)
				}
			}
		}
		names := ""
		for _, n := range a.Nodes() {
			names += n.Name
		}
		if names != "abc" {
			t.Errorf("Nodes gives %q, want them by name", names)
		}

		b.setRevision("r2")
		b.Update()
		for _, p := range []*peer{a, b, c} {
			p.until("b", "with revision r2", func(n Node) bool { return n.Revision == "r2" })
		}

		began := time.Now()
		c.stop()
		if took := time.Since(began); took > leaveTimeout+time.Second {
			t.Errorf("leaving took %v", took)
		}
		for _, p := range []*peer{a, b} {
			since := p.untilState("c", Left).Since
			if since.Before(began) {
				t.Errorf("departure time %v is too early", since)
			}
		}
		if strings.Contains(a.log.String(), "node dead") || strings.Contains(b.log.String(), "node dead") {
			t.Error("a departed node was listed as dead")
		}
	})
}

func TestKilledNodeIsSuspectThenDead(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		c := cl.start("c", nil, a)
		for _, p := range []*peer{a, b} {
			p.untilState("c", Alive)
		}
		c.kill()
		for _, p := range []*peer{a, b} {
			p.untilState("c", Dead)
		}
		// Both probe; at least one of them was first to suspect.
		if !strings.Contains(a.log.String()+b.log.String(), "node suspect") {
			t.Error("the dead node was never suspect; has memberlist's log line changed?")
		}
		a.untilState("b", Alive)

		// A dead node is unlisted after ten minutes, not earlier.
		real := a.members.now
		past := func(d time.Duration) {
			a.members.mu.Lock()
			a.members.now = func() time.Time { return real().Add(d) }
			a.members.mu.Unlock()
			a.members.prune()
		}
		past(keepListedFor - time.Minute)
		if len(a.Nodes()) != 3 {
			t.Errorf("the dead were forgotten too early: %+v", a.Nodes())
		}
		past(keepListedFor)
		if len(a.Nodes()) != 2 {
			t.Errorf("dead nodes are still listed: %+v", a.Nodes())
		}
	})
}

func TestSuspectRefutes(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		a.untilState("b", Alive)
		a.members.suspect("b")
		a.untilState("b", Alive) // by the next probe
		a.members.suspect("a")
		a.members.suspect("nobody")
		a.untilState("a", Alive)
		for p, name := range map[*peer]string{a: "b", b: "a"} {
			n := p.until(name, "with a round trip", func(n Node) bool { return n.RTT > 0 })
			if n.RTT != 2*oneWay {
				t.Errorf("the round trip to %s is %v, want %v", name, n.RTT, 2*oneWay)
			}
		}
	})
}

func TestRestart(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		a.untilState("b", Alive)
		b.untilState("a", Alive)
		addr := b.Addr()

		b.stop()
		a.untilState("b", Left)
		b = cl.start("b", func(c *Config) { c.Listen, c.Region = addr, "asia" }, a)
		a.until("b", "back at its address", func(n Node) bool {
			return n.State == Alive && n.Region == "asia" && n.Addr == addr
		})

		// A node that restarts at another address is rejected until the old address is found dead.
		b.kill()
		b2 := cl.start("b", func(c *Config) { c.Region = "africa" }, a)
		a.until("b", "back at another address", func(n Node) bool {
			return n.State == Alive && n.Region == "africa" && n.Addr == b2.Addr()
		})
		b2.untilState("a", Alive)
	})
}

func TestLiveNodeKeepsItsName(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		a.untilState("b", Alive)
		thief := cl.start("b", func(c *Config) { c.Region = "asia" }, a)
		thief.untilState("a", Alive)
		a.untilLogged(`level=ERROR .*TWO NODES HAVE ONE NAME.* claims=` + regexp.QuoteMeta(thief.Addr().String()))

		// Once a later join has spread, so has the claim.
		cl.start("c", nil, a, thief)
		a.untilState("c", Alive)
		thief.untilState("c", Alive)
		for _, p := range []*peer{a, b} {
			if n := p.untilState("b", Alive); n.Region != "europe" || n.Addr != b.Addr() {
				t.Errorf("%s takes the thief for b: %+v", p.conf.Node, n)
			}
		}
	})
}

// memberlist v0.7.0 loses the second of two quick updates if messages of the same length arrive before the next gossip
// round. See Decisions.
func TestUpdatesAreNotLost(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		tune := func(interval time.Duration) func(*Config) {
			return func(c *Config) {
				c.tune = func(m *memberlist.Config) {
					quick(m)
					m.GossipInterval = interval
					m.ProbeInterval, m.PushPullInterval = time.Hour, time.Hour // only broadcasts carry updates
				}
			}
		}
		a := cl.start("a", tune(300*time.Millisecond))
		b := cl.start("b", tune(10*time.Millisecond), a)
		c := cl.start("c", tune(10*time.Millisecond), a)
		all := []*peer{a, b, c}
		for _, p := range all {
			for _, q := range all {
				p.untilState(q.conf.Node, Alive)
			}
		}
		for _, p := range []*peer{b, c, a} {
			if err := p.swim.UpdateNode(20 * time.Second); err != nil { // flushes the queue
				t.Fatal(err)
			}
		}
		for _, r := range []string{"r2", "r3"} {
			a.setRevision(r)
			a.Update()
			a.until("a", r, func(n Node) bool { return n.Revision == r })
		}
		for _, p := range []*peer{b, c} {
			p.setRevision("r3")
			p.Update()
		}
		for _, p := range all {
			for _, q := range all {
				p.until(q.conf.Node, "r3", func(n Node) bool { return n.Revision == "r3" })
			}
		}
	})
}

// With production settings, an update or a departure reaches all nodes within 2 s.
func TestRealSettings(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		real := func(c *Config) { c.tune, c.joinMin, c.joinMax = nil, 0, 0 }
		a := cl.start("a", real)
		b := cl.start("b", real, a)
		c := cl.start("c", real, a)
		for _, p := range []*peer{a, b} {
			p.untilState("c", Alive)
		}
		began := time.Now()
		c.setRevision("r2")
		c.Update()
		for _, p := range []*peer{a, b} {
			p.until("c", "r2", func(n Node) bool { return n.Revision == "r2" })
		}
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("a new revision was known after %v", took)
		}
		began = time.Now()
		c.stop()
		for _, p := range []*peer{a, b} {
			p.untilState("c", Left)
		}
		if took := time.Since(began); took > leaveTimeout+500*time.Millisecond {
			t.Errorf("a departure was known after %v", took)
		}
		// All nodes leave at once.
		began = time.Now()
		a.cancel()
		b.cancel()
		a.stop()
		b.stop()
		if took := time.Since(began); took > leaveTimeout+500*time.Millisecond {
			t.Errorf("leaving together took %v", took)
		}
	})
}
