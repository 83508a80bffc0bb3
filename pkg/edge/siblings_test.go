package edge_test

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"encoding/json"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/testlength"
	"mirrornet/pkg/internal/teststall"
	"mirrornet/pkg/rendezvous"
	"mirrornet/pkg/store"
)

// ownedBy generates targets under /thing that the node owns.
func ownedBy(f *fleet, node string) func() string {
	index, err := apispec.NewIndex(f.nodes[node].edge.Visit(netip.Addr{}).Catalogue)
	if err != nil {
		f.t.Fatal(err)
	}
	local := slices.DeleteFunc(slices.Sorted(maps.Keys(f.nodes)), func(n string) bool {
		return regionOf(n) != regionOf(node)
	})
	keys, next := cachekey.New(index), 0
	return func() string {
		for {
			next++
			target := fmt.Sprintf("/thing/o%d", next)
			r := httptest.NewRequest("GET", target, nil)
			c, ok := keys.Canonical(r, nil)
			if !ok {
				f.t.Fatal(target)
			}
			if owner, _ := rendezvous.Pick(c.Key, local); owner == node {
				return target
			}
		}
	}
}

// maxPerTarget returns the highest request count of any target.
func (o *testOrigin) maxPerTarget() (n int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, c := range o.requests {
		n = max(n, c)
	}
	return n
}

// Concurrent requests for many keys at two nodes cause one origin request per key.
func TestOncePerRegion(t *testing.T) {
	if testing.Short() {
		t.Skip("sends thousands of requests")
	}
	teststall.Repeat(t, testOncePerRegion) // a node does not wait long for a sibling that stands still
}

func testOncePerRegion(t testing.TB) {
	keys := testlength.Choose(300, 10_000/roundDivisor())

	lasting := testCatalogue()
	lasting.Endpoints[0].Freshness.MaxAge = 86_400 // no response expires during a slow run
	text, err := json.Marshal(lasting)
	if err != nil {
		t.Fatal(err)
	}

	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"},
		func(_ string, c *edge.Config) { c.Copies = savedCatalogue(text) })
	f.origin.catalogue.Store(text)

	var failed, hits atomic.Int64
	ask := func(order []int) {
		var wg sync.WaitGroup
		work := make(chan int)
		for range 16 {
			wg.Go(func() {
				for i := range work {
					target := fmt.Sprintf("/thing/k%d", i/2)
					w := f.request(fmt.Sprintf("asia-%d", 1+i%2), "GET", target, "")
					if w.Code != 200 || !strings.Contains(w.Body.String(), target+`"`) {
						failed.Add(1)
					}
					if strings.Contains(w.Header().Get("Cache-Status"), "; hit") {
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
	if n, most := f.origin.total(), f.origin.maxPerTarget(); n != keys || most != 1 || failed.Load() > 0 {
		t.Errorf("%d keys at two nodes: the origin got %d requests, up to %d for one; %d requests failed", keys, n, most,
			failed.Load())
	}
	hits.Store(0)
	ask(rand.Perm(2 * keys))
	if n := f.origin.total(); n != keys || hits.Load() != int64(2*keys) {
		t.Errorf("once more: the origin got %d requests, %d of %d requests were hits", n, hits.Load(), 2*keys)
	}
}

// If a sibling dies, requests go to the origin and succeed.
func TestSiblingDies(t *testing.T) {
	if testing.Short() {
		t.Skip("long: sends many requests")
	}

	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"})
	var failed, asked atomic.Int64
	var wg sync.WaitGroup
	killed := make(chan struct{})
	for worker := range 8 {
		wg.Go(func() {
			for i := range 200 {
				if worker == 0 && i == 100 {
					f.nodes["asia-2"].srv.Listener.Close()
					f.nodes["asia-2"].srv.CloseClientConnections()
					close(killed)
				}
				if i == 150 {
					<-killed
				}
				if w := f.request("asia-1", "GET", fmt.Sprintf("/thing/w%d-%d", worker, i), ""); w.Code != 200 {
					failed.Add(1)
				}
				asked.Add(1)
			}
		})
	}
	wg.Wait()
	w := f.nodes["asia-1"].world
	w.mu.Lock()
	defer w.mu.Unlock()
	if failed.Load() > 0 || asked.Load() != 1600 || len(w.failed) == 0 || w.failed[0] != topology.NodeID("asia-2") {
		t.Errorf("%d of %d requests failed; %d reported failures", failed.Load(), asked.Load(), len(w.failed))
	}
}

// A silent sibling is abandoned after a second and reported. A sibling that sends 102 is waited for.
func TestSiblingIsSilent(t *testing.T) {
	if testing.Short() {
		t.Skip("long: waits for a timeout")
	}
	teststall.Repeat(t, testSiblingIsSilent)
}

func testSiblingIsSilent(t testing.TB) {
	// 102 is sent even if the signature is invalid
	keys := map[string]*fetch.HopKeys{"asia-1": gossipKeys(t, "a"), "asia-2": gossipKeys(t, "b")}
	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"}, func(node string, c *edge.Config) {
		c.HopKeys = func() *fetch.HopKeys { return keys[node] }
	})
	theirs := ownedBy(f, "asia-2")
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-time.After(topology.SiblingLife + 300*time.Millisecond):
		case <-r.Context().Done():
		}
		io.WriteString(w, "slow")
	})
	w := f.request("asia-1", "GET", theirs(), "")
	if cs := w.Header().Values("Cache-Status"); w.Code != 200 || len(cs) != 2 ||
		!strings.HasPrefix(cs[0], "asia-2; fwd=uri-miss") || f.origin.total() != 1 {
		t.Errorf("slow origin: %d %q, the origin got %d requests", w.Code, cs, f.origin.total())
	}
	failed := func() int {
		n := f.nodes["asia-1"].world
		n.mu.Lock()
		defer n.mu.Unlock()
		return len(n.failed)
	}
	if n := failed(); n > 0 {
		t.Errorf("slow origin: %d reported failures of the sibling", n)
	}
	release := make(chan struct{})
	defer close(release)
	f.nodes["asia-2"].srv.Config.Handler = http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case <-release:
		case <-r.Context().Done():
		}
	})
	f.origin.set(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, "quick") })
	start := time.Now()
	w = f.request("asia-1", "GET", theirs(), "")
	if d := time.Since(start); w.Code != 200 || w.Body.String() != "quick" || d > topology.SiblingLife+time.Second ||
		failed() != 1 {
		t.Errorf("silent sibling: %d %s after %s, %d reported failures", w.Code, w.Body, d, failed())
	}
}

// During a drain, two nodes may each consider the other the owner. They must not deadlock.
func TestSiblingsDisagreeOnOwner(t *testing.T) {
	teststall.Repeat(t, testSiblingsDisagreeOnOwner)
}

func testSiblingsDisagreeOnOwner(t testing.TB) {
	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"})
	target := ownedBy(f, "asia-1")()
	f.nodes["asia-1"].edge.Drain()
	f.nodes["asia-1"].edge.Refresh()
	arrived := make(chan struct{}, 8)
	release := make(chan struct{})
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
		arrived <- struct{}{}
		<-release
		io.WriteString(w, "x")
	})
	var wg sync.WaitGroup
	codes := make([]int, 2)
	start := time.Now()
	for i, node := range []string{"asia-1", "asia-2"} {
		wg.Go(func() { codes[i] = f.request(node, "GET", target, "").Code })
	}
	<-arrived
	<-arrived // each node fetches for the other's client
	close(release)
	wg.Wait()
	if d := time.Since(start); d > 5*time.Second || codes[0] != 200 || codes[1] != 200 {
		t.Errorf("%v after %s", codes, d)
	}
}

// A response keeps its age when it comes from a sibling.
func TestAgeThroughSiblings(t *testing.T) {
	var later atomic.Int64
	base := time.Now().Truncate(time.Second)
	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"}, func(_ string, c *edge.Config) {
		c.Now = func() time.Time { return base.Add(time.Duration(later.Load())) }
	})
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Date", base.UTC().Format(http.TimeFormat))
		io.WriteString(w, "x")
	})
	target := ownedBy(f, "asia-2")()
	if w := f.request("asia-2", "GET", target, ""); w.Code != 200 {
		t.Fatal(w.Code)
	}
	refresh := func(d time.Duration) {
		later.Add(int64(d))
		for _, n := range f.nodes {
			n.edge.Refresh()
		}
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
		refresh(s.wait)
		w := f.request("asia-1", "GET", target, "")
		cs := strings.Join(w.Header().Values("Cache-Status"), ", ")
		if w.Header().Get("Age") != s.age || cs != strings.Join(s.want, ", ") || f.origin.total() != s.origins {
			t.Errorf("step %d: Age %q, %s; the origin got %d requests", i, w.Header().Get("Age"), cs, f.origin.total())
		}
	}
}

// Without a catalogue, siblings store one response per variant. An edge's own Vary adds no variants.
func TestSiblingsPlain(t *testing.T) {
	f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"}, func(_ string, c *edge.Config) { plainMode(c) })
	f.origin.set(func(w http.ResponseWriter, r *http.Request) {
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
					w := f.request(node, "GET", fmt.Sprintf("/a%d", i), "", "Accept-Encoding", coding, "Accept-Language", language)
					if w.Code != 200 || w.Header().Get("Content-Encoding") != coding {
						t.Fatal(w.Code, w.Header())
					}
				}
			}
		}
	}
	if n := f.origin.total(); n != 40 {
		t.Errorf("20 targets in 2 languages: the origin got %d requests", n)
	}
	for _, node := range []string{"asia-1", "asia-2"} { // 20 × (a record and two variants)
		if n := f.nodes[node].store.(*store.Memory).Stats().Entries; n != 60 {
			t.Errorf("%s holds %d entries", node, n)
		}
	}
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
		var later atomic.Int64
		base := time.Now().Truncate(time.Second)
		f := newFleet(t, testMap(t), []string{"asia-1", "asia-2"}, func(_ string, c *edge.Config) {
			c.Now = func() time.Time { return base.Add(time.Duration(later.Load())) }
		})
		target := ownedBy(f, "asia-2")()
		for i, s := range steps {
			later.Add(int64(s.wait))
			f.origin.set(func(w http.ResponseWriter, r *http.Request) {
				if s.origin == 0 {
					panic(http.ErrAbortHandler)
				}
				w.Header().Set("Date", base.Add(time.Duration(later.Load())).UTC().Format(http.TimeFormat))
				w.Header().Set("ETag", `"v1"`)
				if s.origin == 200 && r.Header.Get("If-None-Match") == `"v1"` {
					w.WriteHeader(http.StatusNotModified)
					return
				}
				w.WriteHeader(s.origin)
				io.WriteString(w, "x")
			})
			for _, n := range f.nodes {
				for id := range n.world.states {
					n.world.states[id] = health.TargetStatus{State: health.Serving, LastOK: base.Add(24 * time.Hour)}
				}
				n.edge.Refresh()
			}
			w := f.request(s.node, "GET", target, "")
			if got := fmt.Sprint(w.Code, " ", strings.Join(w.Header().Values("Cache-Status"), ", ")); got != s.want {
				t.Errorf("%s, step %d: %s\nwant %s", name, i, got, s.want)
			}
		}
	}
}
