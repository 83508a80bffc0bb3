package gossip

import (
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"mirrornet/pkg/test/kit/race"
)

var simNodes = flag.Int("nodes", 30, "nodes of TestSimulation, five in each region")

// rate measures each node's traffic over d.
func (w *world) rate(d time.Duration) string {
	const headers = 28 // of UDP and IP

	before := w.Traffic()
	time.Sleep(d)
	packets, bytes := w.Traffic().Datagrams-before.Datagrams, w.Traffic().Bytes-before.Bytes

	per := d.Seconds() * float64(len(w.nodes))
	return fmt.Sprintf("%.1f packets/s and %.0f bytes/s per node",
		float64(packets)/per, float64(bytes+headers*packets)/per)
}

// spread shares a statement, and returns the time that it takes to each node.
func (w *world) spread(subject string) []time.Duration {
	began, took := time.Now(), make([]time.Duration, len(w.nodes))
	share(w.t, w.nodes[rand.IntN(len(w.nodes))], "sim", subject, "x", time.Minute)

	var all sync.WaitGroup
	for place, p := range w.nodes {
		all.Go(func() {
			p.await(func() bool { return strings.Contains(p.holds("sim"), subject+"=") })
			took[place] = time.Since(began)
		})
	}
	all.Wait()
	return took
}

func quantiles(all []time.Duration) string {
	slices.Sort(all)
	ms := func(q float64) time.Duration { return all[int(q*float64(len(all)-1))].Round(10 * time.Millisecond) }
	return fmt.Sprintf("median %v, p99 %v, at most %v", ms(0.5), ms(0.99), ms(1))
}

// TestSimulation runs a worldwide network with production settings on simulated time. It measures traffic and how fast
// statements, joins and deaths spread. With -v, it prints the figures.
func TestSimulation(t *testing.T) {
	n := *simNodes
	if testing.Short() {
		n = min(n, 10)
	}
	if testing.Short() && race.Enabled {
		n = min(n, 6)
	}

	simulateWorld(t, n+1, func(t *testing.T, w *world) {
		t.Logf("%d nodes in %d regions, %.0f %% of packets lost", n, (n+4)/5, 100*worldLoss)
		began := time.Now()
		w.populate(n)
		t.Logf("all started within %v, all know all after %v", time.Duration(n)*10*time.Millisecond, time.Since(began))
		w.until("the statements of all", func(g *peer) bool {
			return len(g.Statements("node")) == n && len(g.Statements("health")) == n
		})
		t.Logf("and all statements after %v", time.Since(began).Round(10*time.Millisecond))
		<-time.After(2 * time.Minute)
		t.Logf("idle: %s", w.rate(time.Minute))

		var last, each []time.Duration
		for i := range 20 {
			took := w.spread(fmt.Sprint("news ", i))
			each, last = append(each, took...), append(last, slices.Max(took))
		}
		t.Logf("a statement reaches a node: %s; all nodes: %s", quantiles(each), quantiles(last))
		if slices.Max(last) > 2*time.Second {
			t.Errorf("a statement took more than 2 s")
		}

		done := make(chan struct{})
		var stating sync.WaitGroup
		stating.Go(func() {
			for i := 0; ; i++ {
				select {
				case <-done:
					return
				case <-time.After(5 * time.Second / time.Duration(n)): // each node once in 5 s
				}
				by := w.nodes[i%n]
				if err := by.Share("load", by.conf.Node, fmt.Appendf(nil, `{"rps":%d.4}`, i), 0); err != nil {
					t.Error(err)
					return
				}
			}
		})
		<-time.After(10 * time.Second)
		t.Logf("each node states its load every 5 s: %s", w.rate(20*time.Second))
		close(done)
		stating.Wait()
		<-time.After(5 * time.Second)

		w.startAt(n, nameAt(n))
		t.Logf("a newcomer is known to all, and knows all, after %v",
			w.until("the newcomer", knows(n+1)).Round(10*time.Millisecond))
		took := w.until("its statements", func(g *peer) bool { return len(g.Statements("node")) == n+1 })
		t.Logf("and its statements %v later", took.Round(10*time.Millisecond))

		victim := n / 2
		began = time.Now()
		w.kill(victim)
		gone := func(g *peer) bool { _, ok := g.members.address(nameAt(victim)); return !ok }
		for w.count(gone) == 0 {
			<-time.After(20 * time.Millisecond)
		}
		first := time.Since(began)
		w.until("the death", gone)
		t.Logf("a death is known to the first after %v, to all after %v",
			first.Round(10*time.Millisecond), time.Since(began).Round(10*time.Millisecond))

		var off []float64
		for range 2000 {
			i, j := rand.IntN(n), rand.IntN(n)
			if d := w.nodes[0].Distance(nameAt(i), nameAt(j)); i/5 != j/5 && d > 0 {
				want := 2 * float64(w.delay(i, j))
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
