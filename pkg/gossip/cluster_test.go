package gossip

import (
	"context"
	"log/slog"
	"net/netip"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	"go.uber.org/goleak"

	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/util/wake"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m)
}

const (
	oneWay    = 100 * time.Microsecond
	stepLimit = 20 * time.Second // in simulated time
)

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

// cluster starts the nodes of a test.
type cluster struct {
	*simnet.Network // nil on real sockets
	t               *testing.T
	tune            func(*memberlist.Config)
}

// simulate runs a test in simulated time. Its hosts have loopback addresses, where gossip needs no keys.
func simulate(t *testing.T, test func(*testing.T, *cluster)) {
	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		n.Everywhere().Delay(oneWay)
		test(t, &cluster{n, t, quick})
	})
}

// onSockets returns a cluster in real time. Its nodes send no probes, so none takes a pause for a death.
func onSockets(t *testing.T) *cluster {
	return &cluster{t: t, tune: func(m *memberlist.Config) {
		quick(m)
		m.ProbeInterval, m.TCPTimeout = 0, time.Hour
	}}
}

// peer is a node of a test network.
type peer struct {
	*Gossip
	t        testing.TB
	limit    time.Duration // of one wait
	changed  chan struct{}
	revision atomic.Pointer[string]
	cancel   context.CancelFunc
	done     chan error
	log      *logtest.Buffer
}

// start runs a node that joins through others; change adapts its Config.
func (cl *cluster) start(name string, change func(*Config), others ...*peer) *peer {
	cl.t.Helper()
	p := cl.create(name, change, others...)
	p.run()
	return p
}

// create returns a node that does not run yet.
func (cl *cluster) create(name string, change func(*Config), others ...*peer) *peer {
	t := cl.t
	t.Helper()

	p := &peer{t: t, limit: time.Minute, changed: make(chan struct{}, 1), log: &logtest.Buffer{}}
	p.setRevision("r1")
	c := Config{
		Node: name, Region: "europe", Advertise: "http://127.0.0.1:1/" + name, Listen: loopback,
		Revision:    func() string { return *p.revision.Load() },
		OnChange:    func() { wake.Signal(p.changed) },
		OnStatement: func(string) { wake.Signal(p.changed) },
		Logger:      slog.New(slog.NewTextHandler(p, nil)),
		tune:        cl.tune, joinMin: 10 * time.Millisecond, joinMax: 200 * time.Millisecond,
	}
	if cl.Network != nil {
		c.carrier, p.limit = cl.bind, stepLimit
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
	t.Cleanup(func() {
		p.stop()
		if t.Failed() {
			t.Logf("log of %s:\n%s", name, p.log)
		}
	})
	return p
}

func (p *peer) run() {
	ctx, cancel := context.WithCancel(p.t.Context())
	p.cancel, p.done = cancel, make(chan error, 1)
	go func() { p.done <- p.Run(ctx) }()
}

// await reports whether ok holds in time. It asks after each change of p's nodes, statements or log.
func (p *peer) await(ok func() bool) bool {
	limit := time.After(p.limit)

	for !ok() {
		select {
		case <-p.changed:
		case <-limit:
			return false
		}
	}
	return true
}

// Write adds to the log, and wakes untilLogged.
func (p *peer) Write(line []byte) (int, error) {
	defer wake.Signal(p.changed)
	return p.log.Write(line)
}

// untilLogged waits until p's log matches a regular expression. A node logs after its peers may have seen the cause.
func (p *peer) untilLogged(pattern string) {
	p.t.Helper()
	wanted := regexp.MustCompile(pattern)

	if !p.await(func() bool { return wanted.MatchString(p.log.String()) }) {
		p.t.Fatalf("%s never logged %s", p.conf.Node, pattern)
	}
}

func (p *peer) setRevision(revision string) { p.revision.Store(&revision) }

// stop ends Run, which leaves, and waits for it.
func (p *peer) stop() {
	if p.cancel == nil {
		p.run()
	}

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
	p.skipLeave.Store(true)
	p.stop()
}

// until waits until p's view of a node satisfies ok.
func (p *peer) until(name, what string, ok func(Node) bool) Node {
	p.t.Helper()

	var nodes []Node
	seen := p.await(func() bool {
		nodes = slices.DeleteFunc(p.Nodes(), func(n Node) bool { return n.Name != name })
		return len(nodes) > 0 && ok(nodes[0])
	})
	if !seen {
		p.t.Fatalf("%s never saw %s %s: %+v", p.conf.Node, name, what, p.Nodes())
	}
	return nodes[0]
}

func (p *peer) untilState(name string, s State) Node {
	p.t.Helper()
	return p.until(name, string(s), func(n Node) bool { return n.State == s })
}

// on makes a node listen on a host's default port.
func on(host string) func(*Config) {
	return func(c *Config) { c.Listen = netip.AddrPortFrom(netip.MustParseAddr(host), defaultPort) }
}
