package gossip

import (
	"context"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/internal/testlength"
)

var simNodes = flag.Int("nodes", testlength.Choose(15, 30), "nodes of TestSimulation, five in each region")

// simulation is a running network.
type simulation struct {
	t     *testing.T
	net   *simNet
	began time.Time
	nodes []*Gossip
	stop  []context.CancelFunc
	wg    sync.WaitGroup

	mu    sync.Mutex
	heard map[string][]time.Duration // arrival times since began, by subject of topic sim
}

func (s *simulation) start(i int) { s.startAs(i, simName(i)) }

// startAs starts a node at the place of node i.
func (s *simulation) startAs(i int, name string) {
	c := s.net.nodes[simName(i)]
	var g *Gossip
	conf := Config{
		Node: name, Region: simRegion(i), Advertise: "http://" + c.addr.String(), Listen: c.addr,
		Revision: func() string { return "0123456789abcdef" }, Digest: func() string { return "0123456789ab" },
		Keys: [][]byte{key(1)}, Label: "sim",
		carrier: func(netip.AddrPort, *lineLog) (carrier, error) { return c, nil },
		OnStatement: func(topic string) {
			if topic != "sim" {
				return
			}
			all := g.Statements(topic)
			s.mu.Lock()
			defer s.mu.Unlock()
			for _, st := range all {
				s.heard[st.Subject] = append(s.heard[st.Subject], time.Since(s.began))
			}
		},
	}
	for j := range 3 {
		conf.Join = append(conf.Join, s.net.nodes[simName(j)].addr.String())
	}
	var err error
	if g, err = New(conf); err != nil {
		s.t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	s.nodes, s.stop = append(s.nodes, g), append(s.stop, cancel)
	s.wg.Go(func() { g.Run(ctx) })
	if err := g.Share("node", g.conf.Node, []byte(`{"addresses":["198.51.100.7","2001:db8::7"],"keys":["85e7eac2"]}`),
		0); err != nil {
		s.t.Fatal(err)
	}
	if err := g.Share("health", g.conf.Node, []byte(`{"isolated":false}`), 0); err != nil {
		s.t.Fatal(err)
	}
}

// end kills all nodes and drains the messages in transit.
func (s *simulation) end() {
	for i, stop := range s.stop {
		s.net.nodes[simName(i)].kill(s.nodes[i], stop)
	}
	s.wg.Wait()
	for _, c := range s.net.nodes {
		for more := true; more; synctest.Wait() {
			select {
			case <-c.PacketCh():
			case conn := <-c.StreamCh():
				conn.Close()
			default:
				more = false
			}
		}
	}
	<-time.After(time.Minute)
}

// until waits until all live nodes satisfy ok, and returns the time taken.
func (s *simulation) until(what string, ok func(g *Gossip) bool) time.Duration {
	began := time.Now()
	for {
		all := true
		for i, g := range s.nodes {
			if !s.net.nodes[simName(i)].dead.Load() && !ok(g) {
				all = false
				break
			}
		}
		if all {
			return time.Since(began)
		}
		if time.Since(began) > 5*time.Minute {
			s.t.Fatalf("5 minutes without %s", what)
		}
		<-time.After(20 * time.Millisecond)
	}
}

// rate measures each node's traffic over d.
func (s *simulation) rate(d time.Duration) string {
	packets, bytes := s.net.packets.Load(), s.net.bytes.Load()
	<-time.After(d)
	per := d.Seconds() * float64(len(s.nodes))
	return fmt.Sprintf("%.1f packets/s and %.0f bytes/s per node",
		float64(s.net.packets.Load()-packets)/per, float64(s.net.bytes.Load()-bytes)/per)
}

func quantiles(all []time.Duration) string {
	slices.Sort(all)
	ms := func(q float64) time.Duration { return all[int(q*float64(len(all)-1))].Round(10 * time.Millisecond) }
	return fmt.Sprintf("median %v, p99 %v, at most %v", ms(0.5), ms(0.99), ms(1))
}

// TestSimulation runs a worldwide network with production settings on simulated time. It measures traffic and how fast
// statements, joins and deaths spread. docs/performance.md has the figures.
func TestSimulation(t *testing.T) {
	n := *simNodes
	if testing.Short() {
		n = min(n, 10)
	}
	synctest.Test(t, func(t *testing.T) {
		s := &simulation{t: t, net: newSimNet(n + 1), began: time.Now(), heard: map[string][]time.Duration{}}
		defer s.end()
		for i := range n {
			s.start(i)
			<-time.After(10 * time.Millisecond)
		}
		knows := func(want int) func(g *Gossip) bool {
			return func(g *Gossip) bool {
				living, _ := g.members.peers()
				return len(living)+1 == want
			}
		}
		t.Logf("%d nodes in %d regions, %.0f %% of packets lost", n, (n+4)/5, 100*simLoss)
		s.until("a whole network", knows(n))
		t.Logf("all started within %v, all know all after %v",
			time.Duration(n)*10*time.Millisecond, time.Since(s.began).Round(10*time.Millisecond))
		s.until("the statements of all", func(g *Gossip) bool {
			return len(g.Statements("node")) == n && len(g.Statements("health")) == n
		})
		t.Logf("and all statements after %v", time.Since(s.began).Round(10*time.Millisecond))
		<-time.After(2 * time.Minute)
		t.Logf("idle: %s", s.rate(time.Minute))

		var last, each []time.Duration
		for i := range 20 {
			subject, by := fmt.Sprint("news ", i), s.nodes[rand.IntN(n)]
			at := time.Since(s.began)
			if err := by.Share("sim", subject, []byte("x"), time.Minute); err != nil {
				t.Fatal(err)
			}
			s.until(subject, func(g *Gossip) bool {
				return slices.ContainsFunc(g.Statements("sim"), func(st Statement) bool { return st.Subject == subject })
			})
			synctest.Wait()
			s.mu.Lock()
			first := s.heard[subject][:n:n]
			slices.Sort(first)
			for _, h := range first {
				each = append(each, h-at)
			}
			last = append(last, first[n-1]-at)
			s.mu.Unlock()
		}
		t.Logf("a statement reaches a node: %s; all nodes: %s", quantiles(each), quantiles(last))
		if slices.Max(last) > 2*time.Second {
			t.Errorf("a statement took more than 2 s")
		}

		done := make(chan struct{})
		s.wg.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-done:
					return
				case <-time.After(5 * time.Second / time.Duration(n)): // each node once in 5 s
				}
				by := s.nodes[i%n]
				if err := by.Share("load", by.conf.Node, fmt.Appendf(nil, `{"rps":%d.4}`, i), 0); err != nil {
					t.Error(err)
					return
				}
			}
		})
		<-time.After(10 * time.Second)
		t.Logf("each node states its load every 5 s: %s", s.rate(20*time.Second))
		close(done)
		<-time.After(5 * time.Second)

		s.start(n)
		t.Logf("a newcomer is known to all, and knows all, after %v",
			s.until("the newcomer", knows(n+1)).Round(10*time.Millisecond))
		took := s.until("its statements", func(g *Gossip) bool { return len(g.Statements("node")) == n+1 })
		t.Logf("and its statements %v later", took.Round(10*time.Millisecond))

		victim := n / 2
		began := time.Now()
		s.net.nodes[simName(victim)].kill(s.nodes[victim], s.stop[victim])
		gone := func(g *Gossip) bool { _, ok := g.members.address(simName(victim)); return !ok }
		for !slices.ContainsFunc(s.nodes, func(g *Gossip) bool { return g != s.nodes[victim] && gone(g) }) {
			<-time.After(20 * time.Millisecond)
		}
		first := time.Since(began)
		s.until("the death", gone)
		t.Logf("a death is known to the first after %v, to all after %v",
			first.Round(10*time.Millisecond), time.Since(began).Round(10*time.Millisecond))

		var off []float64
		for range 2000 {
			i, j := rand.IntN(n), rand.IntN(n)
			a, b := s.net.nodes[simName(i)], s.net.nodes[simName(j)]
			if d := s.nodes[0].Distance(simName(i), simName(j)); i/5 != j/5 && d > 0 {
				want := 2 * float64(a.oneWay(b))
				off = append(off, math.Abs(float64(d)-want)/want)
			}
		}
		if len(off) > 0 {
			slices.Sort(off)
			t.Logf("round trips between others, estimated (%d of 2000): off by %.0f %% at the median",
				len(off), 100*off[len(off)/2])
		}
	})
	var use syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &use) == nil {
		t.Logf("cost %v of CPU", time.Duration(use.Utime.Nano()+use.Stime.Nano()).Round(time.Second))
	}
}
