package sources_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// While the local origins are down, a region with a working origin is tried first, even if it is not the
// nearest.
func TestOriginsLostHere(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin, lost := startWithLostOrigins(n)
		markDown(n)
		for _, target := range []string{"/thing/k1", "/thing/k2", edgetest.Unkeyed} {
			w := n.Node("europe-1").Get(target)
			if w.Status != http.StatusOK || w.Header.Get("Via") != "1.1 useast-1" || lost.Count() != 0 {
				t.Errorf("%s: %d, Via %q; lost origins were asked %d times", target, w.Status, w.Header["Via"], lost.Count())
			}
		}
		if count := origin.Count(); count != 3 {
			t.Errorf("the origin got %d requests for three resources", count)
		}
		if m := n.Node("europe-1").MetricsPage(); strings.Contains(m, `"asia-1"`) ||
			!strings.Contains(m, `kind="region"`) {
			t.Errorf("want fetches from the region useast only:\n%s", m)
		}
		n.Node("useast-1").Kill()
		n.Node("asia-1").Reconfigure(edge.Settings{Origins: n.Node("useast-1").Origins})
		n.Node("europe-1").Get("/thing/k3")
		if !strings.Contains(n.Node("europe-1").MetricsPage(), `"asia-1"`) {
			t.Error("asia was not tried after useast failed")
		}
	})
}

// A pending request moves to another region when its origins become unreachable.
func TestOriginsLostMeanwhile(t *testing.T) {
	for _, target := range []string{"/thing/k1", edgetest.Unkeyed} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			origin, _ := startWithLostOrigins(n)
			time.AfterFunc(time.Millisecond, func() { markDown(n) })

			if w := n.Node("europe-1").Get(target); w.Status != http.StatusOK || origin.Count() != 1 {
				t.Errorf("%s: %d; the other region's origin got %d requests", target, w.Status, origin.Count())
			}
		})
	}
}

// A pending request moves to the next origin when its origin becomes unreachable.
func TestOriginLostMeanwhile(t *testing.T) {
	for _, target := range []string{"/thing/k1", edgetest.Unkeyed} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Origin("lost", rig.Hang)
			next, e := n.Origin("next", rig.Echo), n.Edge("europe-1")
			e.See("lost", health.Serving)
			time.AfterFunc(time.Millisecond, func() { e.See("lost", health.Unreachable) })

			if w := e.Get(target); w.Status != http.StatusOK || next.Count() == 0 || w.Took != time.Millisecond {
				t.Errorf("%s: got %v, want the next origin's response at the verdict", target, w)
			}
		})
	}
}

// A pending request gets a stale response or an error when the only origin becomes unreachable.
func TestSoleOriginLostMeanwhile(t *testing.T) {
	for name, tt := range map[string]struct {
		method, target string
		stored         bool
		want           int
		after          time.Duration
	}{
		"nothing stored":             {"GET", "/thing/x", false, 503, 2 * time.Second},
		"a stale answer":             {"GET", "/thing/x", true, 200, 2 * time.Second},
		"not for the store":          {"GET", "/other", false, 503, 2 * time.Second},
		"a request that may do harm": {"POST", "/other", false, 504, time.Minute},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			if tt.stored {
				e.Do(tt.method, tt.target, "")
				time.Sleep(2 * time.Minute) // past stale-while-revalidate
			}
			e.Origin.Handle(rig.Hang)
			time.AfterFunc(2*time.Second, func() {
				e.See(e.Origin.Name, health.Unreachable)
			})
			began := time.Now()
			w := e.Do(tt.method, tt.target, "")
			if took := time.Since(began); w.Status != tt.want || took != tt.after ||
				tt.want == 503 && w.Header.Get("Retry-After") == "" {
				t.Errorf("%d after %s, want %d after %s: %v", w.Status, took, tt.want, tt.after, w.Header)
			}
		})
	}
}

// startWithLostOrigins starts three regions. Only useast's origin responds, and asia is the nearest to europe.
func startWithLostOrigins(n *rig.Network) (working, lost *rig.Server) {
	working = n.Origin("origin", rig.Echo)
	n.Edge("useast-1")

	lost = n.Origin("lost", rig.Hang)
	n.Edge("asia-1", rig.Origins("lost"))
	europe := n.Edge("europe-1", rig.Origins("lost"))

	europe.ChangeMember("asia-1", func(m *topology.Member) { m.RTT = time.Millisecond })
	europe.ChangeMember("useast-1", func(m *topology.Member) { m.RTT = 100 * time.Millisecond })
	return working, lost
}

// markDown makes every node see that the origin of europe and asia is down.
func markDown(n *rig.Network) {
	for _, e := range n.Nodes() {
		for _, node := range []string{"asia-1", "europe-1"} {
			e.SeeStatus(node, health.TargetStatus{State: health.Serving, NoOrigin: true})
		}
		e.See("lost", health.Unreachable)
	}
}

func TestMissWhileOriginsAreLostOneByOne(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, func(c *rig.Config) {
			if c.ShieldDetour = 0; c.Region == "asia" {
				c.Origins = []*url.URL{{Scheme: "http", Host: "first"}, {Scheme: "http", Host: "second"}}
			}
		}, "europe-1", "asia-1")
		n.Server("first").Handle(rig.Hang)
		n.Server("second").Handle(rig.Hang)
		n.Node("asia-1").SeeStatus("first", edgetest.Measured(health.Unreachable, 200))
		const noticed = 100 * time.Millisecond
		time.AfterFunc(noticed, func() { n.Node("asia-1").SeeStatus("second", edgetest.Measured(health.Unreachable, 200)) })
		began := time.Now()
		getPath(t, n.Node("asia-1"), "/thing/a")
		if took := time.Since(began) - edgetest.PathLatency; took > noticed || fetchers(n) != "europe" {
			t.Errorf("another region responded after %s, want %s", took, noticed)
		}
	})
}

// A client has waited for an origin that hangs. It then waits for another region only if that has an origin.
func TestNoFurtherWaitAfterAHungOrigin(t *testing.T) {
	for _, hasOrigin := range []bool{true, false} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			n.Peer("asia-1", rig.Respond(200, ""))
			e.SeeStatus("asia-1", health.TargetStatus{State: health.Serving, NoOrigin: !hasOrigin})

			e.Origin.Handle(func(_ http.ResponseWriter, r *http.Request) {
				n.Skip(3 * time.Second)
				e.See(e.Origin.Name, health.Unreachable)
				<-r.Context().Done()
			})

			want := http.StatusServiceUnavailable
			if hasOrigin {
				want = http.StatusOK
			}
			if w := e.Get("/thing/x"); w.Status != want {
				t.Errorf("asia has an origin: %t; got %d, want %d", hasOrigin, w.Status, want)
			}
		})
	}
}

// The other region notices the outage only while this node waits for it. This node notices it earlier, or then too.
func TestWaitForARegionEndsWhenItLosesItsOrigin(t *testing.T) {
	for name, noticesFirst := range map[string]bool{"this node notices first": true, "both notice late": false} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", edgetest.WithTimeout(time.Hour))
			report := func(noOrigin bool) {
				e.SeeStatus("asia-1", health.TargetStatus{State: health.Serving,
					NoOrigin: noOrigin})
				e.Refresh()
			}
			notice := sync.OnceFunc(func() {
				n.Skip(3 * time.Second)
				e.See("origin", health.Unreachable)
			})

			var asked atomic.Bool
			n.Peer("asia-1", func(w http.ResponseWriter, r *http.Request) {
				asked.Store(true)
				w.WriteHeader(http.StatusProcessing) // a silent node would be given up anyway
				notice()
				report(true)

				select {
				case <-r.Context().Done():
				case <-time.After(time.Minute):
					t.Error("the request was not cancelled")
				}
			})
			report(false)

			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				if !noticesFirst {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}

				notice()
				<-r.Context().Done()
			})

			if w := e.Get("/thing/x"); w.Status != http.StatusServiceUnavailable || !asked.Load() {
				t.Errorf("got %d, and asia was asked: %t; want 503 after asking it", w.Status, asked.Load())
			}
		})
	}
}

// Without an origin anywhere, only a few misses at once search the caches of other regions.
func TestBurstOfMissesInAnOutage(t *testing.T) {
	const misses, searches = 50, 32

	for hasOrigin, want := range map[bool]int32{true: misses, false: searches} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			edgetest.StartLine(t, n, func(c *rig.Config) { c.ShieldDetour = 0 }, "europe-1", "asia-1")

			var asked atomic.Int32
			n.Server("europe-1").Handle(func(w http.ResponseWriter, _ *http.Request) {
				asked.Add(1)
				time.Sleep(100 * time.Millisecond)
				w.WriteHeader(http.StatusServiceUnavailable)
			})
			n.Server("origin").Kill()

			n.Node("asia-1").SeeStatus("europe-1", health.TargetStatus{State: health.Serving, NoOrigin: !hasOrigin})
			n.Node("asia-1").SeeStatus("origin", edgetest.Measured(health.Unreachable, 200))

			var requests sync.WaitGroup
			for i := range misses {
				requests.Go(func() {
					w := n.Node("asia-1").Get(fmt.Sprintf("/thing/k%d", i))
					if w.Status != http.StatusServiceUnavailable {
						t.Errorf("got %d, want 503", w.Status)
					}
				})
			}
			requests.Wait()

			if asked.Load() != want {
				t.Errorf("europe has an origin: %t; it got %d requests, want %d", hasOrigin, asked.Load(), want)
			}
		})
	}
}
