package gossip

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"

	"mirrornet/pkg/gossip/internal/statements"
	"mirrornet/pkg/internal/teststall"
	"mirrornet/pkg/internal/wake"
)

// signalStatements returns a Config change that makes OnStatement signal the returned channel.
func signalStatements() (func(*Config), chan struct{}) {
	c := make(chan struct{}, 1)
	return func(conf *Config) { conf.OnStatement = func(string) { wake.Signal(c) } }, c
}

// listener is a peer that can wait for statements.
type listener struct {
	*peer
	heard chan struct{}
}

func listen(t testing.TB, name string, change func(*Config), others ...*listener) *listener {
	t.Helper()
	tell, heard := signalStatements()
	var seeds []*peer
	for _, o := range others {
		seeds = append(seeds, o.peer)
	}
	return &listener{start(t, name, func(c *Config) {
		tell(c)
		if change != nil {
			change(c)
		}
	}, seeds...), heard}
}

// holds formats the topic's statements as subject=value.
func (l *listener) holds(topic string) string {
	var all []string
	for _, s := range l.Statements(topic) {
		all = append(all, fmt.Sprintf("%s=%s", s.Subject, s.Value))
	}
	return strings.Join(all, " ")
}

func (l *listener) untilHolds(topic, want string) {
	l.t.Helper()
	limit := time.After(20 * time.Second)
	for l.holds(topic) != want {
		select {
		case <-l.heard:
		case <-limit:
			l.t.Fatalf("%s holds %q of %s, want %q", l.conf.Node, l.holds(topic), topic, want)
		}
	}
}

func share(t testing.TB, l *listener, topic, subject, value string, ttl time.Duration) {
	t.Helper()
	if err := l.Share(topic, subject, []byte(value), ttl); err != nil {
		t.Fatal(err)
	}
}

func TestShare(t *testing.T) {
	teststall.Repeat(t, testShare)
}

func testShare(t testing.TB) {
	a := listen(t, "a", nil)
	share(t, a, "health", "a", "fine", 0) // before any peer joins
	b := listen(t, "b", nil, a)
	c := listen(t, "c", nil, a)
	share(t, b, "health", "b", "well", 0)
	share(t, b, "drain", "region asia", "disks", time.Minute)
	all := []*listener{a, b, c}
	for _, l := range all {
		l.untilHolds("health", "a=fine b=well")
		l.untilHolds("drain", "region asia=disks")
		s := l.Statements("drain")[0]
		if s.Writer != "b" || s.Left <= 0 || s.Left > time.Minute {
			t.Errorf("%+v", s)
		}
	}
	share(t, b, "health", "b", "ill", 0)
	c.untilHolds("health", "a=fine b=ill")
	c.Withdraw("drain", "region asia")
	c.Withdraw("health", "b") // ignored: only b may withdraw it
	for _, l := range all {
		l.untilHolds("drain", "")
	}
	share(t, a, "drain", "region asia", "again", time.Hour)
	for _, l := range all {
		l.untilHolds("drain", "region asia=again")
	}

	// Only a statement with a TTL outlives its writer.
	share(t, b, "drain", "node b", "shortly", 2*time.Second)
	c.untilHolds("drain", "node b=shortly region asia=again")
	a.kill()
	for _, l := range []*listener{b, c} {
		l.untilHolds("health", "b=ill")
		l.untilHolds("drain", "region asia=again")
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
}

// A restarted node supersedes its old statements. It withdraws those that it does not repeat, unless they have a TTL.
func TestShareAfterRestart(t *testing.T) {
	a := listen(t, "a", nil)
	b := listen(t, "b", nil, a)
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
	tell, heard := signalStatements()
	conf := Config{}
	tell(&conf)
	p := start(t, "b", func(c *Config) { c.Listen = addr; c.OnStatement = conf.OnStatement }, a.peer)
	b = &listener{p, heard}
	share(t, b, "health", "b", "new", 0)
	for _, l := range []*listener{a, b} {
		l.untilHolds("health", "b=new")
		l.untilHolds("load", "")
		l.untilHolds("drain", "region asia=disks")
	}
}

func TestDigest(t *testing.T) {
	digest := make(chan string, 1)
	digest <- "0123456789ab"
	a := start(t, "a", func(c *Config) {
		c.Digest = func() string { d := <-digest; digest <- d; return d }
	})
	b := start(t, "b", func(c *Config) { c.Digest = func() string { return "no digest" } }, a)
	b.until("a", "with its digest", func(n Node) bool { return n.Digest == "0123456789ab" })
	a.until("b", "without", func(n Node) bool { return n.Digest == "" && n.Region == "europe" })
	<-digest
	digest <- "ba9876543210"
	a.Update()
	b.until("a", "with another", func(n Node) bool { return n.Digest == "ba9876543210" })
}

// The longest statement fits in an encrypted packet with the longest label.
func TestLongestStatement(t *testing.T) {
	name := strings.Repeat("n", maxName)
	a := listen(t, name, func(c *Config) { c.Label = strings.Repeat("l", maxLabel); c.Keys = [][]byte{key(1)} })
	b := listen(t, "b", func(c *Config) {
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
	for len(b.Statements(topic)) == 0 {
		<-b.heard
	}
	if s := b.Statements(topic)[0]; !bytes.Equal(s.Value, value) || s.Writer != name {
		t.Errorf("%+v", s)
	}
}
