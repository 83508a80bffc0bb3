package gossip

import (
	"context"
	"log/slog"
	"net/netip"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/internal/testkit/logtest"
	"mirrornet/pkg/internal/teststall"
	"mirrornet/pkg/internal/wake"

	"github.com/hashicorp/memberlist"
	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}

var loopback = netip.MustParseAddrPort("127.0.0.1:0")

// quick shortens memberlist's timers for a loopback network.
func quick(m *memberlist.Config) {
	m.GossipInterval = 10 * time.Millisecond
	m.ProbeInterval = 100 * time.Millisecond
	m.ProbeTimeout = 60 * time.Millisecond
	m.SuspicionMult = 2
	m.SuspicionMaxTimeoutMult = 1
	m.PushPullInterval = 300 * time.Millisecond
	m.TCPTimeout = time.Second
}

// peer is a node of a test network.
type peer struct {
	*Gossip
	t        testing.TB
	changed  chan struct{}
	revision atomic.Pointer[string]
	cancel   context.CancelFunc
	done     chan error
	log      *logtest.Buffer
}

// start runs a node that joins through others; change adapts its Config.
func start(t testing.TB, name string, change func(*Config), others ...*peer) *peer {
	t.Helper()
	p := &peer{t: t, changed: make(chan struct{}, 1), done: make(chan error, 1), log: &logtest.Buffer{}}
	p.setRevision("r1")
	c := Config{
		Node: name, Region: "europe", Advertise: "http://127.0.0.1:1/" + name, Listen: loopback,
		Revision: func() string { return *p.revision.Load() },
		OnChange: func() { wake.Signal(p.changed) },
		Logger:   slog.New(slog.NewTextHandler(p, nil)),
		tune:     quick, joinMin: 10 * time.Millisecond, joinMax: 200 * time.Millisecond,
	}
	for _, o := range others {
		c.Join = append(c.Join, o.Addr().String())
	}
	if change != nil {
		change(&c)
	}
	var err error
	if p.Gossip, err = New(c); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	p.cancel = cancel
	go func() { p.done <- p.Run(ctx) }()
	t.Cleanup(func() {
		p.stop()
		if t.Failed() {
			t.Logf("log of %s:\n%s", name, p.log)
		}
	})
	return p
}

// Write adds to the log, and wakes untilLogged.
func (p *peer) Write(line []byte) (int, error) {
	defer wake.Signal(p.changed)
	return p.log.Write(line)
}

// untilLogged waits until p's log matches a regular expression. A node logs after its peers may have seen the cause.
func (p *peer) untilLogged(pattern string) {
	p.t.Helper()
	limit := time.After(20 * time.Second)
	wanted := regexp.MustCompile(pattern)

	for !wanted.MatchString(p.log.String()) {
		select {
		case <-p.changed:
		case <-limit:
			p.t.Fatalf("%s never logged %s", p.conf.Node, pattern)
		}
	}
}

func (p *peer) setRevision(revision string) { p.revision.Store(&revision) }

// stop ends Run, which leaves, and waits for it.
func (p *peer) stop() {
	p.cancel()
	if err, ok := <-p.done; ok {
		close(p.done)
		if err != nil {
			p.t.Errorf("Run: %v", err)
		}
	}
}

// kill stops the node without a leave message.
func (p *peer) kill() {
	p.silent.Store(true)
	p.stop()
}

// until waits until p's view of a node satisfies ok.
func (p *peer) until(name, what string, ok func(Node) bool) Node {
	p.t.Helper()
	limit := time.After(20 * time.Second)
	for {
		for _, n := range p.Nodes() {
			if n.Name == name && ok(n) {
				return n
			}
		}
		select {
		case <-p.changed:
		case <-limit:
			p.t.Fatalf("%s never saw %s %s: %+v", p.conf.Node, name, what, p.Nodes())
		}
	}
}

func (p *peer) untilState(name string, s State) Node {
	p.t.Helper()
	return p.until(name, string(s), func(n Node) bool { return n.State == s })
}

func TestThreeNodes(t *testing.T) {
	teststall.Repeat(t, testThreeNodes)
}

func testThreeNodes(t testing.TB) {
	a := start(t, "a", nil)
	b := start(t, "b", func(c *Config) { c.Region = "asia" }, a)
	c := start(t, "c", func(c *Config) { c.Region = "useast" }, a)
	for _, p := range []*peer{a, b, c} {
		for _, q := range []*peer{a, b, c} {
			n := p.untilState(q.conf.Node, Alive)
			want := Node{Name: q.conf.Node, Region: q.conf.Region, Advertise: q.conf.Advertise, Revision: "r1",
				State: Alive, Addr: q.Addr(), Since: n.Since, RTT: n.RTT, Self: p == q, ReadsReplicas: true}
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
	t.Logf("leaving took %v", time.Since(began))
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
}

func TestKilledNodeIsSuspectThenDead(t *testing.T) {
	a := start(t, "a", nil)
	b := start(t, "b", nil, a)
	c := start(t, "c", nil, a)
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
	past(listGoneFor - time.Minute)
	if len(a.Nodes()) != 3 {
		t.Errorf("the dead were forgotten too early: %+v", a.Nodes())
	}
	past(listGoneFor)
	if len(a.Nodes()) != 2 {
		t.Errorf("dead nodes are still listed: %+v", a.Nodes())
	}
}

func TestSuspectRefutes(t *testing.T) {
	teststall.Repeat(t, testSuspectRefutes)
}

func testSuspectRefutes(t testing.TB) {
	a := start(t, "a", nil)
	b := start(t, "b", nil, a)
	a.untilState("b", Alive)
	a.members.suspect("b")
	a.untilState("b", Alive) // by the next probe
	a.members.suspect("a")
	a.members.suspect("nobody")
	a.untilState("a", Alive)
	for p, name := range map[*peer]string{a: "b", b: "a"} {
		n := p.until(name, "with a round trip", func(n Node) bool { return n.RTT > 0 })
		if n.RTT > time.Second {
			t.Errorf("round trip %v", n.RTT)
		}
	}
}

func TestRestart(t *testing.T) {
	a := start(t, "a", nil)
	b := start(t, "b", nil, a)
	a.untilState("b", Alive)
	b.untilState("a", Alive)
	addr := b.Addr()

	b.stop()
	a.untilState("b", Left)
	b = start(t, "b", func(c *Config) { c.Listen, c.Region = addr, "asia" }, a)
	a.until("b", "back at its address", func(n Node) bool {
		return n.State == Alive && n.Region == "asia" && n.Addr == addr
	})

	// A node that restarts at another address is rejected until the old address is found dead.
	b.kill()
	b2 := start(t, "b", func(c *Config) { c.Region = "africa" }, a)
	a.until("b", "back at another address", func(n Node) bool {
		return n.State == Alive && n.Region == "africa" && n.Addr == b2.Addr()
	})
	b2.untilState("a", Alive)
}

func TestLiveNodeKeepsItsName(t *testing.T) {
	a := start(t, "a", nil)
	b := start(t, "b", nil, a)
	a.untilState("b", Alive)
	thief := start(t, "b", func(c *Config) { c.Region = "asia" }, a)
	thief.untilState("a", Alive)
	a.untilLogged(`level=ERROR .*TWO NODES HAVE ONE NAME.* claims=` + regexp.QuoteMeta(thief.Addr().String()))

	// Once a later join has spread, so has the claim.
	start(t, "c", nil, a, thief)
	a.untilState("c", Alive)
	thief.untilState("c", Alive)
	for _, p := range []*peer{a, b} {
		if n := p.untilState("b", Alive); n.Region != "europe" || n.Addr != b.Addr() {
			t.Errorf("%s takes the thief for b: %+v", p.conf.Node, n)
		}
	}
}

// memberlist v0.7.0 loses the second of two quick updates if messages of the same length arrive before the next gossip
// round. See Decisions.
func TestUpdatesAreNotLost(t *testing.T) {
	if testing.Short() {
		t.Skip("long: gossips many updates")
	}
	tune := func(interval time.Duration) func(*Config) {
		return func(c *Config) {
			c.tune = func(m *memberlist.Config) {
				quick(m)
				m.GossipInterval = interval
				m.ProbeInterval, m.PushPullInterval = time.Hour, time.Hour // only broadcasts carry updates
			}
		}
	}
	a := start(t, "a", tune(300*time.Millisecond))
	b := start(t, "b", tune(10*time.Millisecond), a)
	c := start(t, "c", tune(10*time.Millisecond), a)
	all := []*peer{a, b, c}
	for _, p := range all {
		for _, q := range all {
			p.untilState(q.conf.Node, Alive)
		}
	}
	for _, p := range []*peer{b, c, a} {
		if err := p.list.UpdateNode(20 * time.Second); err != nil { // flushes the queue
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
}

// With production settings, an update or a departure reaches all nodes within 2 s.
func TestRealSettings(t *testing.T) {
	if testing.Short() {
		t.Skip("long: uses the real intervals")
	}
	teststall.Repeat(t, testRealSettings)
}

func testRealSettings(t testing.TB) {
	real := func(c *Config) { c.tune, c.joinMin, c.joinMax = nil, 0, 0 }
	a := start(t, "a", real)
	b := start(t, "b", real, a)
	c := start(t, "c", real, a)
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
	t.Logf("leaving took %v", time.Since(began))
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
	t.Logf("leaving together took %v", time.Since(began))
}
