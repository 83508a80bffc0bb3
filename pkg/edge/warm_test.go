package edge_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/purge"
)

// join starts a node after the others have published their state. It returns how long the warm start took.
func (n *lineNetwork) join(name string) time.Duration {
	<-time.After(time.Second)
	began := time.Now()
	n.add(name).WarmUp(n.t.Context(), nil)
	return time.Since(began)
}

func (n *lineNetwork) holds(node, target string, fields ...string) bool {
	return n.request(node, "GET", target, "", append(fields, "Cache-Control", "only-if-cached")...).Code == 200
}

func TestWarmStartSources(t *testing.T) {
	hang := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	for _, c := range []struct {
		node, hung, want string
		took             time.Duration
	}{
		{node: "europe-3", want: "europe-1 europe-2 "},
		{node: "oceania-1", want: "asia-1 "},
		{node: "useast-1", want: "europe-1 "},
		{node: "asia-2", hung: "asia-1", want: "europe-1 ", took: 2 * time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			names := []string{"asia-1", "europe-1", "europe-2"}
			n := newLineNetwork(t, plainMode, names...)
			for _, name := range names {
				n.get(name, "/"+name, "Cache-Control", "no-cache")
			}
			n.handlers.Store(c.hung, http.HandlerFunc(hang))
			took, got := n.join(c.node), ""
			for _, name := range names {
				if n.holds(c.node, "/"+name) {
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
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, nil, "asia-1")
		n.handlers.Store("asia-1", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
		if took := n.join("asia-2"); took != 0 {
			t.Errorf("the start took %s", took)
		}
	})
}

func TestWarmStartKeepsAges(t *testing.T) {
	for _, skew := range []time.Duration{0, 5 * time.Minute, -5 * time.Minute, -1000 * time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			n := newLineNetwork(t, nil, "asia-1")
			n.get("asia-1", "/thing/a")
			<-time.After(39 * time.Second)
			n.change = func(c *edge.Config) { c.Now = func() time.Time { return time.Now().Add(skew) } }
			n.join("asia-2")
			if h := n.get("asia-2", "/thing/a", "Cache-Control", "only-if-cached").Header(); h.Get("Age") != "40" {
				t.Errorf("skew %s: %v", skew, h)
			}
			if <-time.After(21 * time.Second); n.holds("asia-2", "/thing/a") {
				t.Errorf("skew %s: the copy outlives its lifetime", skew)
			}
		})
	}
}

func TestWarmStartKeepsVariantsApart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, plainMode, "asia-1")
		n.get("asia-1", "/vary", "Accept-Language", "fr")
		n.request("asia-1", "PUT", "/vary", "")
		n.get("asia-1", "/vary", "Accept-Language", "de")
		n.join("europe-1")
		for language, want := range map[string]bool{"de": true, "fr": false, "ja": false} {
			if got := n.holds("europe-1", "/vary", "Accept-Language", language); got != want {
				t.Errorf("%s: stored is %t", language, got)
			}
		}
	})
}

func TestWarmStartWithinLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, plainMode, "asia-1")
		for i := range 20 {
			for range 20 - i {
				n.get("asia-1", fmt.Sprint("/large", i))
			}
		}
		n.change = func(c *edge.Config) {
			c.Catalogue, c.WarmStart.Time, c.WarmStart.Bandwidth = edge.None, 3*time.Second, 64<<10
		}
		took := make(chan time.Duration)
		go func() { took <- n.join("asia-2") }()
		<-time.After(2 * time.Second)
		synctest.Wait()
		if w := n.request("asia-2", "GET", edge.HealthPath, ""); w.Code != 503 || !n.holds("asia-2", "/large1") {
			t.Errorf("while copying: health %d, or no hit", w.Code)
		}
		n.get("asia-2", "/other")
		n.request("asia-1", "PUT", "/large1", "") // already copied
		n.request("asia-2", "PUT", "/large6", "") // not yet copied
		if d := <-took; d > 3*time.Second || n.request("asia-2", "GET", edge.HealthPath, "").Code != 200 {
			t.Errorf("late or not ready after %s", d)
		}
		for i, want := range map[int]bool{0: true, 1: false, 5: true, 6: false, 7: true, 11: false, 19: false} {
			if got := n.holds("asia-2", fmt.Sprint("/large", i)); got != want {
				t.Errorf("rank %d: stored is %t", i, got)
			}
		}
	})
}

func TestLaneHitsCountForWarmStart(t *testing.T) {
	old := newLaneEdge(t, func(c *edge.Config) { c.WarmStart = edge.WarmStart{Time: time.Minute, Bytes: 1 << 20} })
	old.edge.WarmUp(t.Context(), nil)
	client := old.client("127.0.0.1")
	for range 10 {
		old.request("GET", "/thing/b", "")
		client.request("GET", "/thing/a")
		client.request("GET", "/thing/a")
	}
	if !client.request("GET", "/thing/a").lane {
		t.Fatal("the lane is not in use")
	}
	handler, token := old.edge.OfferCache()
	server := httptest.NewServer(handler)
	defer server.Close()
	const oneEntry = 600
	next := newEdge(t, func(c *edge.Config) { c.WarmStart = edge.WarmStart{Time: time.Minute, Bytes: oneEntry} })
	next.edge.WarmUp(t.Context(), &edge.Predecessor{URL: server.URL, Token: token})
	for target, want := range map[string]int{"/thing/a": 200, "/thing/b": 504} {
		if got := next.request("GET", target, "", "Cache-Control", "only-if-cached").Code; got != want {
			t.Errorf("%s: status %d, want %d", target, got, want)
		}
	}
}

func TestWarmStartDoesNotRevivePurgedEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, nil, "asia-1")
		donor := n.nodes["asia-1"].edge
		n.change = func(c *edge.Config) { c.Purges = donor.Purges } // as after the new node has caught up
		want := map[string]bool{"/thing/before": false, "/thing/after": false, "/thing/kept": true}
		for target := range want {
			n.get("asia-1", target)
		}
		donor.Purge(t.Context(), purge.Request{URLs: []string{"/thing/before"}})
		n.join("asia-2")
		donor.Purge(t.Context(), purge.Request{URLs: []string{"/thing/after"}})
		for target, stored := range want {
			if n.holds("asia-2", target) != stored {
				t.Errorf("%s: stored is %t", target, !stored)
			}
		}
	})
}

func TestWarmStartNeedsTheDonorsPurges(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLineNetwork(t, nil, "asia-1")
		n.get("asia-1", "/thing/a")
		mustPurge(t, n.nodes["asia-1"].edge, purge.Request{All: true})
		n.change = func(c *edge.Config) { // without keys, every exchange of purges fails
			c.Purges = purge.New(purge.Config{Peers: func() []purge.Peer { return []purge.Peer{{Node: "asia-1"}} }})
		}
		if n.join("asia-2"); n.holds("asia-2", "/thing/a") {
			t.Error("the new node serves a purged response")
		}
	})
}
