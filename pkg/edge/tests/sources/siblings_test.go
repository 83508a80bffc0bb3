package sources_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fetch"
)

// Concurrent requests for many keys at two nodes cause one origin request per key.
func TestOncePerRegion(t *testing.T) {
	keys := 10_000
	if testing.Short() || race.Enabled {
		keys = 300
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("asia-1", "asia-2")

		var failed, hits atomic.Int64
		ask := func(order []int) {
			var wg sync.WaitGroup
			work := make(chan int)
			for range 16 {
				wg.Go(func() {
					for i := range work {
						target := fmt.Sprintf("/thing/k%d", i/2)
						w := n.Node(fmt.Sprintf("asia-%d", 1+i%2)).Get(target)
						if w.Status != 200 || !strings.Contains(w.Body, target+`"`) {
							failed.Add(1)
						}
						if w.IsHit() {
							hits.Add(1)
						}
					}
				})
			}
			for _, i := range order {
				work <- i
			}
			close(work)
			wg.Wait()
		}
		ask(rand.Perm(2 * keys))
		if count := origin.Count(); count != keys || failed.Load() > 0 {
			t.Errorf("%d keys at two nodes: the origin got %d requests, and %d requests failed", keys, count, failed.Load())
		}
		hits.Store(0)
		ask(rand.Perm(2 * keys))
		if count := origin.Count(); count != keys || hits.Load() != int64(2*keys) {
			t.Errorf("once more: the origin got %d requests, %d of %d requests were hits", count, hits.Load(), 2*keys)
		}
	})
}

// If a sibling dies, requests go to the origin and succeed.
func TestSiblingDies(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Edges("asia-1", "asia-2")

		var failed, asked atomic.Int64
		var wg sync.WaitGroup
		killed := make(chan struct{})
		for worker := range 8 {
			wg.Go(func() {
				for i := range 40 {
					if worker == 0 && i == 20 {
						n.Node("asia-2").Kill()
						close(killed)
					}
					if i == 30 {
						<-killed
					}
					if w := n.Node("asia-1").Get(fmt.Sprintf("/thing/w%d-%d", worker, i)); w.Status != 200 {
						failed.Add(1)
					}
					asked.Add(1)
				}
			})
		}
		wg.Wait()
		reported := n.Node("asia-1").Failures()
		if failed.Load() > 0 || asked.Load() != 320 || len(reported) == 0 || reported[0] != topology.NodeID("asia-2") {
			t.Errorf("%d of %d requests failed; %d reported failures", failed.Load(), asked.Load(), len(reported))
		}
	})
}

// A silent sibling is abandoned after a second and reported. A sibling that sends 102 is waited for.
func TestSiblingIsSilent(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		// 102 is sent even if the signature is invalid
		keys := map[string]*fetch.HopKeys{"asia-1": edgetest.GossipKeys(t, "a"), "asia-2": edgetest.GossipKeys(t, "b")}
		origin := n.Origin("origin", rig.Echo)
		n.Configure(func(c *rig.Config) { c.HopKeys = func() *fetch.HopKeys { return keys[c.Node] } })
		n.Edges("asia-1", "asia-2")

		theirs := edgetest.OwnedBy(t, n, "asia-2")
		origin.Handle(rig.After(topology.SiblingLife+300*time.Millisecond, rig.Respond(200, "slow")))
		w := n.Node("asia-1").Get(theirs())
		if cs := w.Header.Values("Cache-Status"); w.Status != 200 || len(cs) != 2 ||
			!strings.HasPrefix(cs[0], "asia-2; fwd=uri-miss") || origin.Count() != 1 {
			t.Errorf("slow origin: %d %q, the origin got %d requests", w.Status, cs, origin.Count())
		}
		failed := func() int { return len(n.Node("asia-1").Failures()) }
		if count := failed(); count > 0 {
			t.Errorf("slow origin: %d reported failures of the sibling", count)
		}

		n.Node("asia-2").Handle(rig.Hang)
		origin.Handle(rig.Respond(200, "quick"))
		start := time.Now()
		w = n.Node("asia-1").Get(theirs())
		if d := time.Since(start); w.Status != 200 || w.Body != "quick" || d > topology.SiblingLife+time.Second ||
			failed() != 1 {
			t.Errorf("silent sibling: %d %s after %s, %d reported failures", w.Status, w.Body, d, failed())
		}
	})
}

// During a drain, two nodes may each consider the other the owner. They must not deadlock.
func TestSiblingsDisagreeOnOwner(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("asia-1", "asia-2")

		target := edgetest.OwnedBy(t, n, "asia-1")()
		n.Node("asia-1").Drain()
		n.Node("asia-1").Refresh()
		arrived := make(chan struct{}, 8)
		release := make(chan struct{})
		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			arrived <- struct{}{}
			<-release
			io.WriteString(w, "x")
		})
		var wg sync.WaitGroup
		codes := make([]int, 2)
		start := time.Now()
		for i, node := range []string{"asia-1", "asia-2"} {
			wg.Go(func() { codes[i] = n.Node(node).Get(target).Status })
		}
		<-arrived
		<-arrived // each node fetches for the other's client
		close(release)
		wg.Wait()
		if d := time.Since(start); d > 5*time.Second || codes[0] != 200 || codes[1] != 200 {
			t.Errorf("%v after %s", codes, d)
		}
	})
}

// A response keeps its age when it comes from a sibling.
func TestAgeThroughSiblings(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("asia-1", "asia-2")

		n.Node("asia-1").StopBackground()
		target := edgetest.OwnedBy(t, n, "asia-2")()
		if w := n.Node("asia-2").Get(target); w.Status != 200 {
			t.Fatal(w.Status)
		}
		steps := []struct {
			wait    time.Duration
			age     string
			want    []string // each in Cache-Status
			origins int
		}{
			{20 * time.Second, "20", []string{"asia-2; hit; ttl=40", "asia-1; fwd=uri-miss; fwd-status=200; ttl=40; stored"}, 1},
			{10 * time.Second, "30", []string{"asia-1; hit; ttl=30"}, 1},
			// nothing runs in the background
			{31 * time.Second, "61", []string{"asia-1; hit; ttl=-1; detail=stale-while-revalidate"}, 1},
		}
		for i, s := range steps {
			n.Skip(s.wait)
			w := n.Node("asia-1").Get(target)
			cs := w.CacheStatus()
			if w.Header.Get("Age") != s.age || cs != strings.Join(s.want, ", ") || origin.Count() != s.origins {
				t.Errorf("step %d: Age %q, %s; the origin got %d requests", i, w.Header.Get("Age"), cs, origin.Count())
			}
		}
	})
}

// Without a catalogue, siblings store one response per variant. An edge's own Vary adds no variants.
func TestSiblingsPlain(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		stores := map[string]*memory.Store{}
		n.Configure(rig.NoCatalogue, func(c *rig.Config) { stores[c.Node] = c.Tiers.Memory })
		origin := n.Origin("origin", rig.Echo)
		n.Edges("asia-1", "asia-2")

		origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			body := r.Header.Get("Accept-Language") + strings.Repeat(" compressible", 500)
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Content-Type", "text/plain")
			w.Header().Set("Content-Length", fmt.Sprint(len(body))) // otherwise, after a pause, it is streamed uncompressed
			w.Header().Set("Vary", "Accept-Language")
			io.WriteString(w, body)
		})
		for i := range 20 {
			for _, node := range []string{"asia-1", "asia-2"} {
				for _, coding := range []string{"gzip", "zstd"} {
					for _, language := range []string{"en", "de"} {
						w := n.Node(node).Get(fmt.Sprintf("/a%d", i), "Accept-Encoding", coding, "Accept-Language", language)
						if w.Status != 200 || w.Header.Get("Content-Encoding") != coding {
							t.Fatal(w.Status, w.Header)
						}
					}
				}
			}
		}
		if count := origin.Count(); count != 40 {
			t.Errorf("20 targets in 2 languages: the origin got %d requests", count)
		}
		for _, node := range []string{"asia-1", "asia-2"} { // 20 × (a record and two variants)
			if count := stores[node].Stats().Entries; count != 60 {
				t.Errorf("%s holds %d entries", node, count)
			}
		}
	})
}

// timedRequest is one request in a timed sequence.
type timedRequest struct {
	wait   time.Duration
	node   string
	origin int // its status; 0: it is down
	want   string
}

// A sibling's stale response is used if the origins fail, and revalidated if they work.
func TestStaleOfASibling(t *testing.T) {
	const hour = time.Hour // past freshness and stale-while-revalidate, within stale-if-error
	for name, steps := range map[string][]timedRequest{
		"validated through the owner": {
			{0, "asia-1", 200, "200 asia-2; fwd=uri-miss; fwd-status=200; ttl=60; stored, asia-1; fwd=uri-miss; " +
				"fwd-status=200; ttl=60; stored"},
			{hour / 2, "asia-1", 200,
				"200 asia-2; fwd=stale; fwd-status=304; ttl=60; stored, asia-1; fwd=stale; fwd-status=304; ttl=60; stored"},
			{time.Second, "asia-2", 0, "200 asia-2; hit; ttl=59"},
		},
		"stale at the owner, origin lost": {
			{0, "asia-2", 200, "200 asia-2; fwd=uri-miss; fwd-status=200; ttl=60; stored"},
			{hour / 2, "asia-1", 0,
				`200 asia-2; fwd=stale; ttl=-1740; detail=stale-if-error, asia-1; fwd=uri-miss; fwd-status=200; ttl=-1740; stored`},
			{time.Second, "asia-1", 0, `200 asia-1; fwd=stale; ttl=-1741; detail=stale-if-error`},
			{time.Second, "asia-1", 200,
				`200 asia-2; fwd=stale; fwd-status=304; ttl=60; stored, asia-1; fwd=stale; fwd-status=304; ttl=60; stored`},
		},
		"nowhere, origin lost": {
			{0, "asia-1", 0, "503 asia-1; fwd=uri-miss; detail=failed"},
		},
		"denied by one origin": {
			{0, "asia-1", 200, "200 asia-2; fwd=uri-miss; fwd-status=200; ttl=60; stored, asia-1; fwd=uri-miss; " +
				"fwd-status=200; ttl=60; stored"},
			{hour / 2, "asia-1", 404, `200 asia-1; fwd=stale; fwd-status=404; ttl=-1740; detail="404 not confirmed"`},
		},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			origin := n.Origin("origin", rig.Echo)
			n.Edges("asia-1", "asia-2")

			target := edgetest.OwnedBy(t, n, "asia-2")()
			for i, s := range steps {
				n.Skip(s.wait)
				origin.Handle(func(w http.ResponseWriter, r *http.Request) {
					if s.origin == 0 {
						panic(http.ErrAbortHandler)
					}
					w.Header().Set("ETag", `"v1"`)
					if s.origin == 200 && r.Header.Get("If-None-Match") == `"v1"` {
						w.WriteHeader(http.StatusNotModified)
						return
					}
					w.WriteHeader(s.origin)
					io.WriteString(w, "x")
				})
				w := n.Node(s.node).Get(target)
				if got := fmt.Sprint(w.Status, " ", w.CacheStatus()); got != s.want {
					t.Errorf("%s, step %d: %s\nwant %s", name, i, got, s.want)
				}
			}
		})
	}
}

// A node without a catalogue cannot tell a query of its store from a client's batch.
func TestQueryOfANeighbourReachesNoOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(edgetest.TwoClassCatalogue())
		n.Origin("a", new(delayedOrigin).ServeHTTP)
		other := n.Origin("b", new(delayedOrigin).ServeHTTP)
		n.Edge("europe-2", rig.Origins("b"), rig.NoCatalogue)
		e := n.Edge("europe-1", rig.Origins("a"))

		// A batch from another region is fetched here, whichever node owns it.
		w := e.Do(http.MethodPost, "/thing", `{"ids":["x","y"]}`, "Content-Type", "application/json",
			"Cdn-Loop", `mirrornet; node="asia-1"`)
		if queries := n.Server("europe-2").Count(); w.Status != http.StatusOK || queries != 1 || other.Count() != 0 {
			t.Errorf("got %v after %d queries and %d requests at the neighbour's origin, want 200 after 1 and 0", w, queries,
				other.Count())
		}
	})
}

// The first node's origin fails every probe and every client, but still sends its catalogue. So it counts as busy, and
// not as down.
func TestSiblingStandsInForABusyOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a := startDelayedOrigins(n, 0, nil, nodeOf("europe-1", "a"), nodeOf("europe-2", "b"))
		n.Server("a").Handle(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.URL.Path == apispec.WellKnown:
				a.ServeHTTP(w, r)
			case rig.IsRoutine(r):
				rig.Hang(w, r)
			default:
				w.WriteHeader(http.StatusServiceUnavailable)
			}
		})
		time.Sleep(15 * time.Second)

		ownKey := edgetest.OwnedBy(t, n, "europe-1")
		for range 20 {
			expect(t, n.Node("europe-1"), http.StatusOK, time.Second, http.MethodGet, ownKey(), "")
			time.Sleep(500 * time.Millisecond)
		}
	})
}
