package sources_test

import (
	"fmt"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func holds(e *rig.Edge, target string, fields ...string) bool {
	return e.Get(target, append(fields, "Cache-Control", "only-if-cached")...).Status == 200
}

func TestWarmStartSources(t *testing.T) {
	for _, c := range []struct {
		node, hung, want string
		took             time.Duration
	}{
		{node: "europe-3", want: "europe-1 europe-2 "},
		{node: "oceania-1", want: "asia-1 "},
		{node: "useast-1", want: "europe-1 "},
		{node: "asia-2", hung: "asia-1", want: "europe-1 ", took: 2 * time.Second},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			names := []string{"asia-1", "europe-1", "europe-2"}
			edgetest.StartLine(t, n, rig.NoCatalogue, names...)
			for _, name := range names {
				getPath(t, n.Node(name), "/"+name, "Cache-Control", "no-cache")
			}
			n.Server(c.hung).Handle(rig.Hang)
			took, got := edgetest.JoinLater(t, n, c.node), ""
			for _, name := range names {
				if holds(n.Node(c.node), "/"+name) {
					got += name + " "
				}
			}
			if got != c.want || took != c.took {
				t.Errorf("%s copied from %q in %s, want %q in %s", c.node, got, took, c.want, c.took)
			}
		})
	}
}

func TestWarmStartSkipsEmptyNodes(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "asia-1")
		n.Server("asia-1").Handle(rig.Hang)
		if took := edgetest.JoinLater(t, n, "asia-2"); took != 0 {
			t.Errorf("the start took %s", took)
		}
	})
}

func TestWarmStartKeepsAges(t *testing.T) {
	for _, skew := range []time.Duration{0, 5 * time.Minute, -5 * time.Minute, -1000 * time.Hour} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			edgetest.StartLine(t, n, nil, "asia-1")
			getPath(t, n.Node("asia-1"), "/thing/a")
			time.Sleep(39 * time.Second)
			n.Configure(func(c *rig.Config) { c.Now = func() time.Time { return time.Now().Add(skew) } })
			edgetest.JoinLater(t, n, "asia-2")
			if h := getPath(t, n.Node("asia-2"), "/thing/a", "Cache-Control", "only-if-cached").Header; h.Get("Age") != "40" {
				t.Errorf("skew %s: %v", skew, h)
			}
			if <-time.After(21 * time.Second); holds(n.Node("asia-2"), "/thing/a") {
				t.Errorf("skew %s: the copy outlives its lifetime", skew)
			}
		})
	}
}

func TestWarmStartKeepsVariantsApart(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, rig.NoCatalogue, "asia-1")
		getPath(t, n.Node("asia-1"), "/vary", "Accept-Language", "fr")
		n.Node("asia-1").Do("PUT", "/vary", "")
		getPath(t, n.Node("asia-1"), "/vary", "Accept-Language", "de")
		edgetest.JoinLater(t, n, "europe-1")
		for language, want := range map[string]bool{"de": true, "fr": false, "ja": false} {
			if got := holds(n.Node("europe-1"), "/vary", "Accept-Language", language); got != want {
				t.Errorf("%s: stored is %t", language, got)
			}
		}
	})
}

func TestWarmStartWithinLimits(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, rig.NoCatalogue, "asia-1")
		for i := range 20 {
			for range 20 - i {
				getPath(t, n.Node("asia-1"), fmt.Sprint("/large", i))
			}
		}
		n.Configure(func(c *rig.Config) {
			c.Catalogue, c.WarmStart.Time, c.WarmStart.Bandwidth = edge.None, 3*time.Second, 64<<10
		})
		took := make(chan time.Duration)
		go func() { took <- edgetest.JoinLater(t, n, "asia-2") }()
		synctest.Sleep(2 * time.Second)
		if w := n.Node("asia-2").Get(edge.HealthPath); w.Status != 503 || !holds(n.Node("asia-2"), "/large1") {
			t.Errorf("while copying: health %d, or no hit", w.Status)
		}
		getPath(t, n.Node("asia-2"), "/other")
		n.Node("asia-1").Do("PUT", "/large1", "") // already copied
		n.Node("asia-2").Do("PUT", "/large6", "") // not yet copied
		if d := <-took; d > 3*time.Second || n.Node("asia-2").Get(edge.HealthPath).Status != 200 {
			t.Errorf("late or not ready after %s", d)
		}
		for i, want := range map[int]bool{0: true, 1: false, 5: true, 6: false, 7: true, 11: false, 19: false} {
			if got := holds(n.Node("asia-2"), fmt.Sprint("/large", i)); got != want {
				t.Errorf("rank %d: stored is %t", i, got)
			}
		}
	})
}

func TestFastPathHitsCountForWarmStart(t *testing.T) {
	old := rig.New(t).Edge("europe-1", rig.FastPath, func(c *rig.Config) {
		c.WarmStart = edge.WarmStart{Time: time.Minute,
			Bytes: 1 << 20}
	})
	old.WarmUp(t.Context(), nil)
	c := old.DialFastPath("127.0.0.1")
	for range 10 {
		old.Get("/thing/b")
		c.Do("GET", "/thing/a")
		c.Do("GET", "/thing/a")
	}
	if !c.Do("GET", "/thing/a").ByFastPath {
		t.Fatal("the fast path is not in use")
	}

	takeOverOneEntry(t, old)
}

// takeOverOneEntry checks that a successor with room for one entry copies /thing/a.
func takeOverOneEntry(t *testing.T, old *rig.Edge) {
	rig.Run(t, func(t *testing.T, n *rig.Network) { // a donor has only two seconds to respond
		handler, token := old.OfferCache()
		n.Server("old").Handle(func(w http.ResponseWriter, r *http.Request) {
			r.RemoteAddr = "127.0.0.1:5"
			handler.ServeHTTP(w, r)
		})

		next := n.Edge("europe-1", func(c *rig.Config) { c.WarmStart = edge.WarmStart{Time: time.Minute, Bytes: 600} })
		next.WarmUp(t.Context(), &edge.Predecessor{URL: "http://old", Token: token})

		for target, want := range map[string]bool{"/thing/a": true, "/thing/b": false} {
			if holds(next, target) != want {
				t.Errorf("%s: stored is %t, want %t", target, !want, want)
			}
		}
	})
}

func TestWarmStartDoesNotRevivePurgedEntries(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "asia-1")
		donor := n.Node("asia-1")
		n.Configure(func(c *rig.Config) { c.Purges = donor.Purges }) // as after the new node has caught up
		want := map[string]bool{"/thing/before": false, "/thing/after": false, "/thing/kept": true}
		for target := range want {
			getPath(t, n.Node("asia-1"), target)
		}
		donor.Purge(t.Context(), purge.Request{URLs: []string{"/thing/before"}})
		edgetest.JoinLater(t, n, "asia-2")
		donor.Purge(t.Context(), purge.Request{URLs: []string{"/thing/after"}})
		for target, stored := range want {
			if holds(n.Node("asia-2"), target) != stored {
				t.Errorf("%s: stored is %t", target, !stored)
			}
		}
	})
}

func TestWarmStartNeedsTheDonorsPurges(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		edgetest.StartLine(t, n, nil, "asia-1")
		getPath(t, n.Node("asia-1"), "/thing/a")
		edgetest.MustPurge(t, n.Node("asia-1"), purge.Request{All: true})
		n.Configure(func(c *rig.Config) { // without keys, every exchange of purges fails
			c.Purges = purge.New(purge.Config{Peers: func() []rollout.Peer { return []rollout.Peer{{Node: "asia-1"}} }})
		})
		if edgetest.JoinLater(t, n, "asia-2"); holds(n.Node("asia-2"), "/thing/a") {
			t.Error("the new node serves a purged response")
		}
	})
}
