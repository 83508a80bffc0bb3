package purges_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestSoftAndHardPurge(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		status := 200
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) { return status, fmt.Sprint("s", status) }))
		e := n.Edge("europe-1")
		edgetest.CacheStatus(e)
		for _, step := range []struct {
			url    string
			soft   bool
			status int
			want   string
		}{
			{"/thing/x?expand=1", false, 200, "200 s200 hit"},
			{"/thing/x", true, 200, "200 s200 fwd=stale; fwd-status=304"},
			{"/thing/y", false, 200, "200 s200 hit"},
			{"https://ASIA.test/thing/%78?expand=0;content-type=text/plain&redirect=no", false, 200, "200 s200 fwd=uri-miss"},
			{"/thing/x", true, 503, "200 s200 fwd=stale; fwd-status=503; ttl=-1;"},
			{"/thing/x", false, 503, "503"},
		} {
			status = step.status
			edgetest.MustPurge(t, e, purge.Request{URLs: []string{step.url}, Soft: step.soft})
			if got := edgetest.CacheStatus(e, "Cache-Control", "max-stale"); !strings.HasPrefix(got, step.want) {
				t.Errorf("%+v: got %s", step, got)
			}
		}
	})
}

func TestPurgeEndsAliasesAndParts(t *testing.T) {
	e := rig.New(t).Edge("europe-1", rig.FastPath, rig.NoCatalogue)
	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=600")
		w.Header().Set("Surrogate-Key", "all")
		w.Header().Set("ETag", fmt.Sprintf(`"%d"`, e.Origin.Count()))
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader("0123456789"))
	})
	c := e.DialFastPath("127.0.0.1")
	for round, soft := range []bool{true, false, false} {
		for range 4 {
			c.Do("GET", "/whole")
			e.Get("/part", "Range", "bytes=0-3")
		}
		if got := c.Do("GET", "/whole"); !got.ByFastPath || e.Origin.Count() != 2*(round+1) {
			t.Fatalf("round %d: %+v after %d origin requests", round, got, e.Origin.Count())
		}
		edgetest.MustPurge(t, e, purge.Request{Tags: []string{"all"}, Soft: soft})
	}
}

// The other region sends no Mirror-Purges header, like a version without purging. The origin is down.
func TestRegionThatMissedAPurge(t *testing.T) {
	for _, method := range []string{"GET", "HEAD"} { // HEAD bypasses the cache
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.WithOnlyAPeer(n, rig.Respond(200, "old", "Cache-Control", "max-age=600", "Cache-Status",
				"asia-1; hit"))
			edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/hard"}})
			edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/soft"}, Soft: true})
			if other, hard := e.Do(method, "/other", ""), e.Do(method, "/hard", ""); other.Status != 200 ||
				hard.Status < 500 {
				t.Errorf("%s: %d without a purge, %d with one", method, other.Status, hard.Status)
			}
			if w := e.Get("/soft"); w.Body != "old" || !edgetest.HasAge(w.Header, 601) {
				t.Errorf("after a soft purge: %s %v", w.Body, w.Header)
			}
		})
	}
}

func TestSiblingsShareResponsesAfterAPurge(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		g := &purgingNodes{Network: n, t: t}
		g.start(0, 0, rig.Respond(200, ""))
		g.nodes[0].memcached.broken.Store(true)

		for round := 1; round <= 3; round++ {
			edgetest.MustPurge(t, n.Node("asia-2"), purge.Request{All: true})
			for _, name := range []string{"europe-1", "europe-2"} {
				w := n.Node(name).Get("/thing/a")
				if fetches := n.Server("origin").Count(); fetches != round || w.Header.Get("Mirror-Purges") != "" {
					t.Errorf("round %d: %d fetches; %v", round, fetches, w.Header)
				}
			}
		}
	})
}

func TestPrefixOfAnAliasPath(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		catalogue := rig.Catalogue()
		catalogue.Endpoints[0].Aliases = []string{"/item/{id}"}
		n.Publish(catalogue)
		e := n.Edge("europe-1")
		e.Get("/item/xy")
		for prefix, want := range map[string]int{"/item/": 1, "/item": 1, "/item/x": 1, "/item/z": 0} {
			before := e.Origin.Count()
			edgetest.MustPurge(t, e, purge.Request{Prefixes: []string{prefix}})
			if e.Get("/item/xy"); e.Origin.Count()-before != want {
				t.Errorf("%s: want %d fetches", prefix, want)
			}
		}
	})
}
