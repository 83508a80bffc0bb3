package edge_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
)

// While the local origins are down, a region with a working origin is tried first, even if it is not the
// nearest.
func TestOriginsLostHere(t *testing.T) {
	f, lost, dialled := fleetWithOriginsDown(t)
	f.markDown(lost)
	for _, target := range []string{"/thing/k1", "/thing/k2", unkeyed} {
		w := f.request("europe-1", "GET", target, "")
		if w.Code != http.StatusOK || w.Header().Get("Via") != "1.1 useast-1" || dialled.Load() != 0 {
			t.Errorf("%s: %d, Via %q; lost origins were dialled %d times", target, w.Code, w.Header()["Via"], dialled.Load())
		}
	}
	if n := f.origin.total(); n != 3 {
		t.Errorf("the origin got %d requests for three resources", n)
	}
	if m := metrics(t, f.nodes["europe-1"].edge); strings.Contains(m, `"asia-1"`) ||
		!strings.Contains(m, `kind="region"`) {
		t.Errorf("want fetches from the region useast only:\n%s", m)
	}
	f.nodes["useast-1"].srv.Close()
	f.nodes["asia-1"].edge.Origins = f.nodes["useast-1"].edge.Origins
	f.nodes["asia-1"].edge.Refresh()
	f.request("europe-1", "GET", "/thing/k3", "")
	if !strings.Contains(metrics(t, f.nodes["europe-1"].edge), `"asia-1"`) {
		t.Error("asia was not tried after useast failed")
	}
}

// A pending request moves to another region when its origins become unreachable.
func TestOriginsLostMeanwhile(t *testing.T) {
	for _, target := range []string{"/thing/k1", unkeyed} {
		f, lost, dialled := fleetWithOriginsDown(t)
		done := make(chan *httptest.ResponseRecorder)
		go func() { done <- f.request("europe-1", "GET", target, "") }()
		until(t, func() bool { return dialled.Load() > 0 })
		f.markDown(lost)
		if w := <-done; w.Code != http.StatusOK || f.origin.total() != 1 {
			t.Errorf("%s: %d; the other region's origin got %d requests", target, w.Code, f.origin.total())
		}
	}
}

// A pending request moves to the next origin when its origin becomes unreachable.
func TestOriginLostMeanwhile(t *testing.T) {
	for _, target := range []string{"/thing/k1", unkeyed} {
		lost, dialled := silentServer(t) // a new origin, because a silent one is no longer tried first
		f := newFleet(t, testMap(t), []string{"europe-1"}, func(_ string, c *edge.Config) {
			c.Origins = []*url.URL{lost, c.Origins[0]}
		})
		f.nodes["europe-1"].world.set(topology.OriginID(lost), health.Serving, f.nodes["europe-1"].edge)
		done := make(chan *httptest.ResponseRecorder)
		go func() { done <- f.request("europe-1", "GET", target, "") }()
		until(t, func() bool { return dialled.Load() > 0 })
		f.nodes["europe-1"].world.set(topology.OriginID(lost), health.Unreachable, f.nodes["europe-1"].edge)
		if w := <-done; w.Code != http.StatusOK || f.origin.total() == 0 {
			t.Errorf("%s: %d", target, w.Code)
		}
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
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var hangs atomic.Bool
				s := newSyncEdge(t, origins{"a.test": func(*http.Request) (int, string) { return 200, "{}" }},
					func(c *edge.Config) { c.Transport = hanging{c.Transport, &hangs} })
				if tt.stored {
					s.request(tt.method, tt.target, "")
					time.Sleep(2 * time.Minute) // past stale-while-revalidate
				}
				hangs.Store(true)
				time.AfterFunc(2*time.Second, func() {
					s.world.set(topology.OriginID(s.edge.Origins[0]), health.Unreachable, s.edge)
				})
				began := time.Now()
				w := s.request(tt.method, tt.target, "")
				if took := time.Since(began); w.Code != tt.want || took != tt.after ||
					tt.want == 503 && w.Header().Get("Retry-After") == "" {
					t.Errorf("%d after %s, want %d after %s: %v", w.Code, took, tt.want, tt.after, w.Header())
				}
			})
		})
	}
}

// hanging is a transport that blocks while hangs is set.
type hanging struct {
	http.RoundTripper
	hangs *atomic.Bool
}

func (h hanging) RoundTrip(r *http.Request) (*http.Response, error) {
	if h.hangs.Load() {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	return h.RoundTripper.RoundTrip(r)
}

// silentServer accepts connections and never responds.
func silentServer(t *testing.T) (at *url.URL, dialled *atomic.Int32) {
	t.Helper()
	dialled = &atomic.Int32{}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			defer c.Close()
			dialled.Add(1)
		}
	}()
	return &url.URL{Scheme: "http", Host: l.Addr().String()}, dialled
}

// fleetWithOriginsDown returns three regions. Only useast's origin responds.
func fleetWithOriginsDown(t *testing.T) (f *fleet, lost *url.URL, dialled *atomic.Int32) {
	t.Helper()
	lost, dialled = silentServer(t)
	m := testMap(t)
	point, err := geo.At(39, -77)
	if err != nil {
		t.Fatal(err)
	}
	m, err = region.NewMap(m.Network(), append(m.Regions(), region.Region{Name: "useast", URL: "http://useast.test",
		Location: point, State: region.Serving})...)
	if err != nil {
		t.Fatal(err)
	}
	f = newFleet(t, m, []string{"europe-1", "asia-1", "useast-1"}, func(node string, c *edge.Config) {
		if node != "useast-1" {
			c.Origins = []*url.URL{lost}
		}
	})
	for _, n := range f.nodes {
		for i := range n.world.members { // asia is the nearest to europe
			n.world.members[i].RTT = 100 * time.Millisecond
			if n.world.members[i].Node == "asia-1" {
				n.world.members[i].RTT = time.Millisecond
			}
		}
		n.edge.Refresh()
	}
	return f, lost, dialled
}

// markDown makes every node see that the origin of europe and asia is down.
func (f *fleet) markDown(lost *url.URL) {
	for name, n := range f.nodes {
		n.world.mu.Lock()
		for _, node := range []string{"asia-1", "europe-1"} {
			n.world.states[topology.NodeID(node)] = health.TargetStatus{State: health.Serving,
				LastOK: time.Now().Add(time.Hour), NoOrigin: true}
		}
		if name != "useast-1" {
			n.world.states[topology.OriginID(lost)] = health.TargetStatus{
				Target: health.Target{ID: topology.OriginID(lost), Kind: health.Origin}, State: health.Unreachable}
		}
		n.world.mu.Unlock()
		n.edge.Refresh()
	}
}

func TestMissWhileOriginsAreLostOneByOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, func(c *edge.Config) {
			if c.ShieldDetour = 0; c.Region == "asia" {
				c.Origins = []*url.URL{{Scheme: "http", Host: "first"}, {Scheme: "http", Host: "second"}}
			}
		}, "europe-1", "asia-1")
		hang := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
		n.handlers.Store("first", hang)
		n.handlers.Store("second", hang)
		n.probe("asia-1", "origin http://first", health.Unreachable, 200)
		const noticed = 100 * time.Millisecond
		time.AfterFunc(noticed, func() { n.probe("asia-1", "origin http://second", health.Unreachable, 200) })
		began := time.Now()
		n.get("asia-1", "/thing/a")
		if took := time.Since(began) - n.latency; took > noticed || n.fetchers() != "europe" {
			t.Errorf("another region responded after %s, want %s", took, noticed)
		}
	})
}

// A client has waited for an origin that hangs. It then waits for another region only if that has an origin.
func TestNoFurtherWaitAfterAHungOrigin(t *testing.T) {
	for _, hasOrigin := range []bool{true, false} {
		s := newEdge(t)
		asia := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
		defer asia.Close()

		s.world.members[1].Advertise = asia.URL
		s.world.states[topology.NodeID("asia-1")] = health.TargetStatus{State: health.Serving, NoOrigin: !hasOrigin,
			LastOK: time.Now().Add(time.Hour)}
		s.edge.Refresh()

		s.origin.set(func(_ http.ResponseWriter, r *http.Request) {
			s.clock.Store(int64(3 * time.Second))
			s.world.set(topology.OriginID(s.edge.Origins[0]), health.Unreachable, s.edge)
			<-r.Context().Done()
		})

		want := http.StatusServiceUnavailable
		if hasOrigin {
			want = http.StatusOK
		}
		if w := s.request("GET", "/thing/x", ""); w.Code != want {
			t.Errorf("asia has an origin: %t; got %d, want %d", hasOrigin, w.Code, want)
		}
	}
}

// The other region notices the outage only while this node waits for it. This node notices it earlier, or then too.
func TestWaitForARegionEndsWhenItLosesItsOrigin(t *testing.T) {
	for name, noticesFirst := range map[string]bool{"this node notices first": true, "both notice late": false} {
		t.Run(name, func(t *testing.T) {
			s := newEdge(t, withTimeout(time.Hour))
			report := func(noOrigin bool) {
				s.world.mu.Lock()
				s.world.states[topology.NodeID("asia-1")] = health.TargetStatus{State: health.Serving,
					NoOrigin: noOrigin, LastOK: time.Now().Add(time.Hour)}
				s.world.mu.Unlock()
				s.edge.Refresh()
			}
			notice := func() {
				s.clock.Store(int64(3 * time.Second))
				s.world.set(topology.OriginID(s.edge.Origins[0]), health.Unreachable, s.edge)
			}

			var asked atomic.Bool
			asia := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				asked.Store(true)
				w.WriteHeader(http.StatusProcessing) // a silent node would be given up anyway
				notice()
				report(true)

				select {
				case <-r.Context().Done():
				case <-time.After(time.Minute):
					t.Error("the request was not cancelled")
				}
			}))
			defer asia.Close()

			s.world.members[1].Advertise = asia.URL
			report(false)

			s.origin.set(func(w http.ResponseWriter, r *http.Request) {
				if !noticesFirst {
					w.WriteHeader(http.StatusServiceUnavailable)
					return
				}

				notice()
				<-r.Context().Done()
			})

			if w := s.request("GET", "/thing/x", ""); w.Code != http.StatusServiceUnavailable || !asked.Load() {
				t.Errorf("got %d, and asia was asked: %t; want 503 after asking it", w.Code, asked.Load())
			}
		})
	}
}

// Without an origin anywhere, only a few misses at once search the caches of other regions.
func TestBurstOfMissesInAnOutage(t *testing.T) {
	const misses, searches = 50, 32

	for hasOrigin, want := range map[bool]int32{true: misses, false: searches} {
		synctest.Test(t, func(t *testing.T) {
			n := newLineNetwork(t, func(c *edge.Config) { c.ShieldDetour = 0 }, "europe-1", "asia-1")

			var asked atomic.Int32
			n.handlers.Store("europe-1", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				asked.Add(1)
				time.Sleep(100 * time.Millisecond)
				w.WriteHeader(http.StatusServiceUnavailable)
			}))
			n.handlers.Delete("origin")

			n.nodes["asia-1"].world.mu.Lock()
			n.nodes["asia-1"].world.states[topology.NodeID("europe-1")] = health.TargetStatus{State: health.Serving,
				NoOrigin: !hasOrigin, LastOK: time.Now().Add(time.Hour)}
			n.nodes["asia-1"].world.mu.Unlock()
			n.probe("asia-1", lineOrigin, health.Unreachable, 200)

			var requests sync.WaitGroup
			for i := range misses {
				requests.Go(func() {
					w := n.request("asia-1", "GET", fmt.Sprintf("/thing/k%d", i), "")
					if w.Code != http.StatusServiceUnavailable {
						t.Errorf("got %d, want 503", w.Code)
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
