package gossip

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/statements"
)

// holds formats the topic's statements as subject=value.
func (p *peer) holds(topic string) string {
	var all []string
	for _, s := range p.Statements(topic) {
		all = append(all, fmt.Sprintf("%s=%s", s.Subject, s.Value))
	}
	return strings.Join(all, " ")
}

func (p *peer) untilHolds(topic, want string) {
	p.t.Helper()
	if !p.await(func() bool { return p.holds(topic) == want }) {
		p.t.Fatalf("%s holds %q of %s, want %q", p.conf.Node, p.holds(topic), topic, want)
	}
}

func share(t testing.TB, p *peer, topic, subject, value string, ttl time.Duration) {
	t.Helper()
	if err := p.Share(topic, subject, []byte(value), ttl); err != nil {
		t.Fatal(err)
	}
}

func TestSuspectedNodeKeepsItsStatements(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		share(t, b, "health", "b", "well", 0)
		a.untilHolds("health", "b=well")

		b.kill()
		a.members.suspect("b")
		if got := a.holds("health"); got != "b=well" {
			t.Errorf("a holds %q of a suspected node, want b=well", got)
		}

		a.untilState("b", Dead)
		a.untilHolds("health", "")
	})
}

func TestShare(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		share(t, a, "health", "a", "fine", 0) // before any peer joins
		b := cl.start("b", nil, a)
		c := cl.start("c", nil, a)
		share(t, b, "health", "b", "well", 0)
		share(t, b, "drain", "region asia", "disks", time.Minute)
		all := []*peer{a, b, c}
		for _, p := range all {
			p.untilHolds("health", "a=fine b=well")
			p.untilHolds("drain", "region asia=disks")
			s := p.Statements("drain")[0]
			if s.Writer != "b" || s.Left <= 0 || s.Left > time.Minute {
				t.Errorf("%+v", s)
			}
		}
		share(t, b, "health", "b", "ill", 0)
		c.untilHolds("health", "a=fine b=ill")
		c.Withdraw("drain", "region asia")
		c.Withdraw("health", "b") // ignored: only b may withdraw it
		for _, p := range all {
			p.untilHolds("drain", "")
		}
		share(t, a, "drain", "region asia", "again", time.Hour)
		for _, p := range all {
			p.untilHolds("drain", "region asia=again")
		}

		// Only a statement with a TTL outlives its writer.
		share(t, b, "drain", "node b", "shortly", 2*time.Second)
		c.untilHolds("drain", "node b=shortly region asia=again")
		a.kill()
		for _, p := range []*peer{b, c} {
			p.untilHolds("health", "b=ill")
			p.untilHolds("drain", "region asia=again")
		}
		for _, bad := range []struct {
			topic, subject, want string
			value                int
			ttl                  time.Duration
		}{
			{"", "x", "topic", 1, 0}, {"A", "x", "topic", 1, 0}, {strings.Repeat("a", 33), "x", "topic", 1, 0},
			{"a", "", "subject", 1, 0}, {"a", "x\n", "subject", 1, 0}, {"a", "\xff", "subject", 1, 0},
			{"a", strings.Repeat("x", 129), "subject", 1, 0},
			{"a", "x", "value of 1001 bytes", 1001, 0}, {"a", "x", "time left", 1, -1},
			{"a", "x", "time left", 1, 31 * 24 * time.Hour},
			{"health", "a", "cannot be shared by node b", 1, 0}, {"rtt", "b/x", "cannot be shared by node b", 1, 0},
		} {
			err := b.Share(bad.topic, bad.subject, make([]byte, bad.value), bad.ttl)
			if err == nil || !strings.Contains(err.Error(), bad.want) {
				t.Errorf("%+v: %v", bad, err)
			}
		}
	})
}

// A restarted node supersedes its old statements. It withdraws those that it does not repeat, unless they have a TTL.
func TestShareAfterRestart(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		a := cl.start("a", nil)
		b := cl.start("b", nil, a)
		for i := range 5 {
			share(t, b, "health", "b", fmt.Sprint("h", i), 0)
		}
		share(t, b, "load", "b", "9", 0)
		share(t, b, "drain", "region asia", "disks", time.Hour)
		a.untilHolds("health", "b=h4")
		a.untilHolds("load", "b=9")
		a.untilHolds("drain", "region asia=disks")
		b.kill()
		// a has not found b dead yet, so the old statements last until b returns.
		addr := b.Addr()
		b = cl.start("b", func(c *Config) { c.Listen = addr }, a)
		share(t, b, "health", "b", "new", 0)
		for _, p := range []*peer{a, b} {
			p.untilHolds("health", "b=new")
			p.untilHolds("load", "")
			p.untilHolds("drain", "region asia=disks")
		}
	})
}

func TestDigest(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		digest := make(chan string, 1)
		digest <- "0123456789ab"
		a := cl.start("a", func(c *Config) {
			c.Digest = func() string { d := <-digest; digest <- d; return d }
		})
		b := cl.start("b", func(c *Config) { c.Digest = func() string { return "no digest" } }, a)
		b.until("a", "with its digest", func(n Node) bool { return n.Digest == "0123456789ab" })
		a.until("b", "without", func(n Node) bool { return n.Digest == "" && n.Region == "europe" })
		<-digest
		digest <- "ba9876543210"
		a.Update()
		b.until("a", "with another", func(n Node) bool { return n.Digest == "ba9876543210" })
	})
}

// The longest statement fits in an encrypted packet with the longest label.
func TestLongestStatement(t *testing.T) {
	simulate(t, func(t *testing.T, cl *cluster) {
		name := strings.Repeat("n", maxName)
		a := cl.start(name, func(c *Config) { c.Label = strings.Repeat("l", maxLabel); c.Keys = [][]byte{key(1)} })
		b := cl.start("b", func(c *Config) {
			quickTune := c.tune
			c.tune = func(m *memberlist.Config) { quickTune(m); m.PushPullInterval = time.Hour }
			c.Label, c.Keys = a.conf.Label, a.conf.Keys
		}, a)
		a.untilState("b", Alive)
		value := make([]byte, statements.MaxValue)
		for i := range value {
			value[i] = byte(rand.IntN(256))
		}
		if err := a.Share(strings.Repeat("t", statements.MaxTopic), strings.Repeat("s", statements.MaxSubject), value,
			statements.MaxTTL); err != nil {
			t.Fatal(err)
		}
		topic := strings.Repeat("t", statements.MaxTopic)
		if !b.await(func() bool { return len(b.Statements(topic)) > 0 }) {
			t.Fatal("the statement has not arrived")
		}
		if s := b.Statements(topic)[0]; !bytes.Equal(s.Value, value) || s.Writer != name {
			t.Errorf("%+v", s)
		}
	})
}
