package edge_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/purge"
)

func mustPurge(t *testing.T, e *edge.Edge, r purge.Request) {
	t.Helper()
	if receipt, err := e.Purge(t.Context(), r); err != nil || !receipt.Complete() {
		t.Fatal(receipt, err)
	}
}

func TestSoftAndHardPurge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		status := 200
		s := newSyncEdge(t, origins{"a.test": func(*http.Request) (int, string) { return status, fmt.Sprint("s", status) }})
		s.cacheStatus()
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
			mustPurge(t, s.edge, purge.Request{URLs: []string{step.url}, Soft: step.soft})
			if got := s.cacheStatus("Cache-Control", "max-stale"); !strings.HasPrefix(got, step.want) {
				t.Errorf("%+v: got %s", step, got)
			}
		}
	})
}

func TestPurgeEndsAliasesAndParts(t *testing.T) {
	l := newLaneEdge(t, plainMode)
	l.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=600")
		w.Header().Set("Surrogate-Key", "all")
		w.Header().Set("ETag", fmt.Sprintf(`"%d"`, l.origin.total()))
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader("0123456789"))
	})
	c := l.client("127.0.0.1")
	for round, soft := range []bool{true, false, false} {
		for range 4 {
			c.request("GET", "/whole")
			l.request("GET", "/part", "", "Range", "bytes=0-3")
		}
		if got := c.request("GET", "/whole"); !got.lane || l.origin.total() != 2*(round+1) {
			t.Fatalf("round %d: %+v after %d origin requests", round, got, l.origin.total())
		}
		mustPurge(t, l.edge, purge.Request{Tags: []string{"all"}, Soft: soft})
	}
}

// The other region sends no Mirror-Purges header, like a version without purging. The origin is down.
func TestRegionThatMissedAPurge(t *testing.T) {
	for _, method := range []string{"GET", "HEAD"} { // HEAD bypasses the cache
		s := withPeer(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=600")
			w.Header().Set("Cache-Status", "asia-1; hit")
			io.WriteString(w, "old")
		})
		mustPurge(t, s.edge, purge.Request{URLs: []string{"/hard"}})
		mustPurge(t, s.edge, purge.Request{URLs: []string{"/soft"}, Soft: true})
		if other, hard := s.request(method, "/other", ""), s.request(method, "/hard", ""); other.Code != 200 ||
			hard.Code < 500 {
			t.Errorf("%s: %d without a purge, %d with one", method, other.Code, hard.Code)
		}
		if w := s.request("GET", "/soft", ""); w.Body.String() != "old" || !hasAge(w.Header(), 601) {
			t.Errorf("after a soft purge: %s %v", w.Body, w.Header())
		}
	}
}

func TestSiblingsShareResponsesAfterAPurge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fetches := 0
		g := &purgeRig{t: t, origin: func(http.ResponseWriter, *http.Request) { fetches++ }}
		g.start(0)
		g.nodes[0].memcached.broken.Store(true)
		g.nodes[1].skew = 0
		for round := 1; round <= 3; round++ {
			mustPurge(t, g.nodes[3].process.Load().Edge, purge.Request{All: true})
			for _, n := range g.nodes[:2] {
				if w := n.process.Load().request("/thing/a", ""); fetches != round || w.Header().Get("Mirror-Purges") != "" {
					t.Errorf("round %d: %d fetches; %v", round, fetches, w.Header())
				}
			}
		}
	})
}

func TestPrefixOfAnAliasPath(t *testing.T) {
	catalogue := testCatalogue()
	catalogue.Endpoints[0].Aliases = []string{"/item/{id}"}
	text, err := json.Marshal(catalogue)
	if err != nil {
		t.Fatal(err)
	}
	s := newEdge(t, func(c *edge.Config) { c.Copies = savedCatalogue(text) })
	s.request("GET", "/item/xy", "")
	for prefix, want := range map[string]int{"/item/": 1, "/item": 1, "/item/x": 1, "/item/z": 0} {
		before := s.origin.total()
		mustPurge(t, s.edge, purge.Request{Prefixes: []string{prefix}})
		if s.request("GET", "/item/xy", ""); s.origin.total()-before != want {
			t.Errorf("%s: want %d fetches", prefix, want)
		}
	}
}
