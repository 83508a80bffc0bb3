package sources_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// delayedOrigin serves everything after a delay, including probes and the catalogue.
type delayedOrigin struct {
	delay   atomic.Int64
	version atomic.Int64 // the value of each thing
}

func (o *delayedOrigin) setDelay(d time.Duration) { o.delay.Store(int64(d)) }

func (o *delayedOrigin) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	rig.Pause(r, time.Duration(o.delay.Load()))

	w.Header().Set("Content-Type", apispec.JSON)
	w.Header().Set("Cache-Control", "max-age=60, stale-if-error=3600")
	if r.URL.Path == apispec.WellKnown {
		json.NewEncoder(w).Encode(edgetest.TwoClassCatalogue())
		return
	}

	body := fmt.Appendf(nil, `{"version":%d}`, o.version.Load())
	if mode := r.Header.Get(header.Elements); mode != elements.Whole && mode != elements.Part {
		w.Write(body)
		return
	}

	var batch struct{ IDs []string }
	var results elements.Encoder
	json.NewDecoder(r.Body).Decode(&batch)
	for _, id := range batch.IDs {
		results.Add(elements.Result{ID: id, Header: w.Header().Clone(), Body: body})
	}
	results.Respond(w)
}

// node is the name of a node, and those of its origins.
type node struct {
	name    string
	origins []string
}

func nodeOf(name string, origins ...string) node { return node{name, origins} }

// startProbing starts nodes with real health checks, and waits for their verdicts. The parent of oceania is asia.
func startProbing(n *rig.Network, option rig.Option, nodes ...node) {
	edgetest.MapLine(n)
	for _, node := range nodes {
		n.Edge(node.name, rig.Probing, rig.Origins(node.origins...), option)
	}
	time.Sleep(edgetest.NoticeTime)
}

// startDelayedOrigins starts the origins a and b, and nodes. It returns a, which has the delay from the start.
func startDelayedOrigins(n *rig.Network, delay time.Duration, option rig.Option, nodes ...node) *delayedOrigin {
	a := new(delayedOrigin)
	a.setDelay(delay)

	n.Publish(edgetest.TwoClassCatalogue())
	n.Server("a").Handle(a.ServeHTTP)
	n.Server("b").Handle(new(delayedOrigin).ServeHTTP)

	startProbing(n, option, nodes...)
	time.Sleep(delay)
	return a
}

// expect sends a request and checks its status and duration. It returns the body.
func expect(t *testing.T, e *rig.Edge, status int, within time.Duration, method, target, body string) string {
	t.Helper()

	w := e.From(edgetest.Outsider).Do(method, target, body, "Content-Type", apispec.JSON)
	if w.Status != status || w.Took > within || w.Err != nil {
		t.Errorf("%s %s at %s: got %v, want %d within %v", method, target, e.Name, w, status, within)
	}
	return w.Body
}

// servesSlowly sends all kinds of misses to all nodes. Each must take one fetch, and every region must be in service.
func servesSlowly(t *testing.T, n *rig.Network, delay time.Duration) {
	t.Helper()
	var clients sync.WaitGroup
	var sent int

	for _, e := range n.Nodes() {
		node := e.Name
		for _, r := range [][3]string{
			{"GET", "/thing/1" + node, ""},
			{"GET", "/thing/2" + node, ""},
			{"GET", "/thing/3" + node, ""},
			{"POST", "/thing", `{"ids":["` + node + `"]}`},
			{"HEAD", "/thing/4" + node, ""},
			{"DELETE", "/other/" + node, ""},
		} {
			sent++
			clients.Go(func() { expect(t, n.Node(node), 200, delay, r[0], r[1], r[2]) })
		}
	}
	clients.Wait()

	if got := n.Server("a").Count(); got != sent {
		t.Errorf("the origins got %d requests for %d misses", got, sent)
	}
	for _, e := range n.Nodes() {
		for _, other := range n.Nodes() {
			world := e.World()
			if s := world.Status[other.Region]; !s.Serving || len(s.Without) > 0 || world.Isolated {
				t.Errorf("%s sees %s as %+v; isolated: %v", e.Name, other.Name, s, world.Isolated)
			}
		}
	}
}

func TestSlowOriginServes(t *testing.T) {
	race.SkipCostly(t)

	delays := []time.Duration{2500 * time.Millisecond, 25 * time.Second}
	if !testing.Short() {
		delays = append(delays, 10*time.Second)
	}

	for name, nodes := range map[string][]node{
		"one node":           {nodeOf("europe-1", "a")},
		"sibling and shield": {nodeOf("europe-1", "a"), nodeOf("asia-1", "a"), nodeOf("asia-2", "a")},
		"parent":             {nodeOf("asia-1", "a"), nodeOf("oceania-1", "a"), nodeOf("oceania-2", "a")},
	} {
		for _, delay := range delays {
			for _, first := range []time.Duration{time.Millisecond, delay} {
				rig.RunCase(t, fmt.Sprint(name, " ", first, " then ", delay), func(t *testing.T, n *rig.Network) {
					a := startDelayedOrigins(n, first, nil, nodes...)
					a.setDelay(delay)
					time.Sleep(delay + edgetest.NoticeTime)

					servesSlowly(t, n, delay)
				})
			}
		}
	}
}

func TestSlowOriginInAnotherRegion(t *testing.T) {
	race.SkipCostly(t)

	const delay = 25 * time.Second

	for _, nodes := range [][2]string{{"europe-1", "asia"}, {"asia-1", "oceania"}} { // the second has a parent
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			cutOff := nodes[1] + "-1"
			startDelayedOrigins(n, delay, nil, nodeOf(nodes[0], "a"), nodeOf(cutOff, "down"), nodeOf(nodes[1]+"-2", "down"))

			for i := range 4 {
				expect(t, n.Node(cutOff), 200, delay, "GET", fmt.Sprint("/thing/", i), "")
			}
		})
	}
}

func TestFasterOriginIsPreferred(t *testing.T) {
	const delay = 10 * time.Second

	for name, nodes := range map[string][]node{
		"second origin":  {nodeOf("europe-1", "a", "b")},
		"another region": {nodeOf("europe-1", "a"), nodeOf("europe-2", "a"), nodeOf("asia-1", "b")},
		"slow parent":    {nodeOf("asia-1", "a"), nodeOf("oceania-1", "b")},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			a := startDelayedOrigins(n, time.Millisecond, nil, nodes...)
			a.setDelay(delay)
			time.Sleep(delay + edgetest.NoticeTime)

			for _, e := range n.Nodes() {
				for i := range 4 {
					expect(t, e, 200, 0, "GET", fmt.Sprint("/thing/", e.Name, i), "")
				}
			}

			first := nodes[0].name
			o := n.Node(first).Status().Origins[0]
			if o.State != "serving" || !o.Slow || n.Server("a").Count() > 0 {
				t.Errorf("the slow origin is %+v and got %d requests", o, n.Server("a").Count())
			}

			a.setDelay(0)
			time.Sleep(delay + 2*edgetest.NoticeTime)
			if o := n.Node(first).Status().Origins[0]; o.State != "serving" || o.Slow {
				t.Errorf("fast again: %+v", o)
			}
		})
	}
}

func TestStaleCopyIsPreferredToSlowOrigin(t *testing.T) {
	const delay = 10 * time.Second
	withoutCatalogue := func(c *rig.Config) {
		c.Catalogue, c.OriginOptions = edge.None, []topology.OriginOptions{{HealthPath: "/health"}}
	}

	for name, tt := range map[string]struct {
		change rig.Option
		within time.Duration
	}{
		"catalogue":    {nil, 0},
		"no catalogue": {withoutCatalogue, time.Second},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			a := startDelayedOrigins(n, 0, tt.change, nodeOf("europe-1", "a"))
			expect(t, n.Node("europe-1"), 200, 0, "GET", "/thing/x", "")

			a.setDelay(delay)
			a.version.Store(1)
			time.Sleep(2 * time.Minute)

			for _, want := range []string{`{"version":0}`, `{"version":1}`} {
				if got := expect(t, n.Node("europe-1"), 200, tt.within, "GET", "/thing/x", ""); got != want {
					t.Errorf("got %s, want %s", got, want)
				}
				time.Sleep(delay + time.Second)
			}
			if got := n.Server("a").Count(); got != 2 {
				t.Errorf("the origin got %d requests, want 2", got)
			}
		})
	}
}

func TestBatchesFromSlowOrigin(t *testing.T) {
	const delay = 25 * time.Second

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a := startDelayedOrigins(n, delay, nil, nodeOf("europe-1", "a"))
		post := func(ids string, within time.Duration, want string) {
			if got := expect(t, n.Node("europe-1"), 200, within, "POST", "/thing", `{"ids":`+ids+`}`); !strings.Contains(got,
				want) {
				t.Errorf("%s: got %s, want %s in it", ids, got, want)
			}
		}

		// The second batch waits for the first one's fetch.
		var first sync.WaitGroup
		first.Go(func() { post(`["x","y"]`, delay, `"y":{"version":0}`) })
		synctest.Wait()
		post(`["x"]`, delay, `"x":{"version":0}`)
		first.Wait()

		// A stale element is served at once, and refreshed.
		a.version.Store(1)
		time.Sleep(2 * time.Minute)
		post(`["y"]`, 0, `"y":{"version":0}`)
		time.Sleep(delay + time.Second)
		post(`["y","y"]`, 0, `"y":{"version":1}`)

		if got := n.Server("a").Count(); got != 2 {
			t.Errorf("the origin got %d requests, want 2", got)
		}
	})
}

func TestCatalogueFromSlowOrigin(t *testing.T) {
	const delay = 25 * time.Second

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		startDelayedOrigins(n, delay, func(c *rig.Config) {
			c.Copies, c.OriginOptions = nil, []topology.OriginOptions{{HealthPath: "/health"}}
		}, nodeOf("europe-1", "a"))
		time.Sleep(delay + edgetest.NoticeTime)

		if n.Node("europe-1").Status().Catalogue == nil {
			t.Error("the node has no catalogue")
		}
	})
}

func TestHungOriginHoldsNoClient(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		a := startDelayedOrigins(n, time.Millisecond, nil, nodeOf("europe-1", "a"), nodeOf("asia-1", "a"))
		a.setDelay(edgetest.Forever)

		var clients sync.WaitGroup
		for i := range 70 {
			clients.Go(func() { expect(t, n.Node("asia-1"), 503, 5*time.Second, "GET", fmt.Sprint("/thing/", i), "") })
			time.Sleep(time.Second)
		}
		clients.Wait()
	})
}
