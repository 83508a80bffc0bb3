package sources_test

import (
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
)

var sitePage = rig.Respond(200, "page", "Cache-Control", "max-age=60, stale-if-error=3600")

// runWithSiteProbes runs a test with each kind of probe that a site can get.
func runWithSiteProbes(t *testing.T, name string, test func(*testing.T, *rig.Network)) {
	for probes, path := range map[string]string{"on demand": "", "health path": "/ok"} {
		rig.RunCase(t, name+"/"+probes, func(t *testing.T, n *rig.Network) {
			n.Publish(nil)
			n.Configure(rig.NoCatalogue, rig.Probing, func(c *rig.Config) {
				c.OriginOptions = []topology.OriginOptions{{HealthPath: path}}
			})
			test(t, n)
		})
	}
}

// siteWithOneWorker takes as long as the parameter "takes" says. Probes wait in the same queue.
func siteWithOneWorker() http.HandlerFunc {
	worker := make(chan struct{}, 1)

	return func(w http.ResponseWriter, r *http.Request) {
		worker <- struct{}{}
		defer func() { <-worker }()

		takes, _ := time.ParseDuration(r.FormValue("takes"))
		time.Sleep(takes)
		sitePage(w, r)
	}
}

func TestBusySiteRunsEachRequestOnce(t *testing.T) {
	for _, others := range [][]string{nil, {"europe-2", "asia-1", "africa-1"}} {
		runWithSiteProbes(t, fmt.Sprint(others), func(t *testing.T, n *rig.Network) {
			site, e := n.Origin("site", siteWithOneWorker()), n.Edge("europe-1")
			n.Edges(others...)
			time.Sleep(5 * time.Second)

			for _, seconds := range []time.Duration{8, 3, 15, 5, 28} {
				takes := seconds * time.Second
				got := e.Get("/?takes=" + takes.String())
				if runs := len(site.Requests()); got.Status != 200 || got.Took > takes+time.Second || runs != 1 {
					t.Errorf("a request of %v got %v after %v and %d runs, want 200 from one", takes, got, got.Took, runs)
				}
			}
		})
	}
}

func TestBusySiteFinishesAfterTheStaleCopy(t *testing.T) {
	runWithSiteProbes(t, "one node", func(t *testing.T, n *rig.Network) {
		site, e := n.Origin("site", sitePage), n.Edge("europe-1")
		e.Get("/?takes=15s")
		time.Sleep(2 * time.Minute)
		site.Handle(siteWithOneWorker())

		stale := e.Get("/?takes=15s")
		time.Sleep(15 * time.Second)
		fresh := e.Get("/?takes=15s")

		if stale.Status != 200 || stale.Took > 5*time.Second || !fresh.IsHit() || site.Count() != 2 {
			t.Errorf("got %v after %v, then %v, from %d runs; want a copy, a hit and 2", stale, stale.Took, fresh, site.Count())
		}
	})
}

func TestRefusedProbeCancelsNothingAtASite(t *testing.T) {
	runWithSiteProbes(t, "503", func(t *testing.T, n *rig.Network) {
		site, e := n.Origin("site", sitePage), n.Edge("europe-1")
		time.Sleep(5 * time.Second)
		site.Handle(func(w http.ResponseWriter, r *http.Request) {
			site.Handle(rig.Respond(503, ""))
			rig.After(10*time.Second, sitePage)(w, r)
		})

		if got := e.Get("/long"); got.Status != 200 {
			t.Errorf("got %v, want 200", got)
		}
	})
}

// A node that has never used the site takes 10 s to find it silent, and any other node less than 5 s.
func TestHungSite(t *testing.T) {
	type layout map[string][]string // the origins of each node
	site, spare := []string{"site"}, []string{"spare"}
	far := layout{"europe-1": site, "asia-1": spare}

	for name, c := range map[string]struct {
		nodes                layout
		stale, fails, parent bool
		fields               []string
		waits                [3]float64 // most seconds for the requests sent 0, 8 and 40 s into the hang
	}{
		"no copy":           {nodes: layout{"europe-1": site}, fails: true, waits: [3]float64{30, 24, 1}},
		"stale copy":        {nodes: layout{"europe-1": site}, stale: true, waits: [3]float64{5, 1, 1}},
		"second origin":     {nodes: layout{"europe-1": {"site", "spare"}}, waits: [3]float64{0.3, 0.3, 0.3}},
		"spare far away":    {nodes: far, waits: [3]float64{5, 0.1, 0.1}},
		"uncached requests": {nodes: far, fields: []string{"Cache-Control", "no-store"}, waits: [3]float64{5, 0.1, 0.1}},
		"spare behind nodes with the same site": {waits: [3]float64{6, 11, 11},
			nodes: layout{"europe-1": site, "europe-2": site, "africa-1": site, "asia-1": spare}},
		"the parent's site": {nodes: layout{"europe-1": spare, "asia-1": site}, parent: true, waits: [3]float64{6, 1.1, 1}},
		"stale copy behind a parent": {nodes: layout{"europe-1": site, "asia-1": site}, parent: true, stale: true,
			waits: [3]float64{15, 12, 2}},
	} {
		runWithSiteProbes(t, name, func(t *testing.T, n *rig.Network) {
			hung := n.Origin("site", rig.After(time.Millisecond, sitePage))
			n.Origin("spare", sitePage)
			if c.parent {
				n.ChangeRegion("europe", func(r *region.Region) { r.Parent = "asia" })
			}
			for node, origins := range c.nodes {
				n.Edge(node, rig.Origins(origins...))
			}
			time.Sleep(5 * time.Second)

			e := n.Node("europe-1")
			e.Get("/first")
			if c.stale {
				for i := range c.waits {
					e.Get(fmt.Sprint("/", i))
				}
				time.Sleep(2 * time.Minute)
			}
			hung.Handle(rig.Hang)

			var clients sync.WaitGroup
			for i, start := range []time.Duration{0, 8 * time.Second, 40 * time.Second} {
				clients.Go(func() {
					time.Sleep(start)
					got := e.Get(fmt.Sprint("/", i), c.fields...)
					if failed := got.Status != 200; failed != c.fails || got.Took.Seconds() > c.waits[i] {
						t.Errorf("at %v: got %v, want at most %v s, and an error: %t", start, got, c.waits[i], c.fails)
					}
				})
			}
			clients.Wait()

			hung.Handle(sitePage)
			if got := e.Get("/after"); got.Status != 200 {
				t.Errorf("after the hang: got %v, want 200", got)
			}
		})
	}
}

func TestMissesFindTheOnlyNodeWithAnOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		leader := n.Origin("leader", rig.Echo)
		n.Edges("europe-1", "asia-2", "asia-3")
		n.Origin("replica", rig.After(2*time.Second, rig.Echo)) // longer than a node waits for an origin that is down
		n.Edge("asia-1")

		leader.Kill()
		for _, e := range n.Nodes() {
			e.See("leader", health.Unreachable)
			for _, other := range n.Nodes() {
				if other != e {
					e.SeeStatus(other.Name, health.TargetStatus{State: health.Serving, NoOrigin: other.Name != "asia-1"})
				}
			}
		}

		for _, e := range n.Nodes() {
			for i := range 10 {
				for _, fields := range [][]string{nil, {"Cache-Control", "no-store"}} {
					for _, path := range []string{"/thing/", "/other/"} {
						target := fmt.Sprint(path, e.Name, i, "-", len(fields))
						if got := e.Get(target, fields...); got.Status != 200 {
							t.Fatalf("%s %v: got %v, want 200", target, fields, got)
						}
					}
				}
			}
		}
	})
}
