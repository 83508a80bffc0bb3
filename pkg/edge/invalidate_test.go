package edge_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
	"mirrornet/pkg/purge"
)

// In catalogue mode, an unsafe request also invalidates paths outside the catalogue.
func TestAutoInvalidatesPlain(t *testing.T) {
	s := newEdge(t)
	var version atomic.Int64
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		if r.Method == "POST" {
			version.Add(1)
		}
		fmt.Fprint(w, version.Load())
	})
	s.request("GET", "/other", "")
	s.request("POST", "/other", "x")
	if w := s.request("GET", "/other", ""); w.Body.String() != "1" {
		t.Errorf("after the POST: %s (%s)", w.Body, w.Header().Get("Cache-Status"))
	}
}

// Invalidated variants do not reappear.
func TestInvalidatedVariantStaysGone(t *testing.T) {
	s := newEdge(t, plainMode)
	var version atomic.Int64
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("Vary", "Accept-Language")
		if r.Method == "POST" {
			version.Add(1)
		}
		fmt.Fprint(w, r.Header.Get("Accept-Language"), version.Load())
	})
	s.request("GET", "/a", "", "Accept-Language", "en")
	s.request("GET", "/a", "", "Accept-Language", "de")
	s.request("POST", "/a", "x")
	if w := s.request("GET", "/a", "", "Accept-Language", "en"); w.Body.String() != "en1" {
		t.Errorf("en: %s", w.Body)
	}
	if w := s.request("GET", "/a", "", "Accept-Language", "de"); w.Body.String() != "de1" {
		t.Errorf("de after the POST: %s (%s)", w.Body, w.Header().Get("Cache-Status"))
	}
}

// A fetch that started before an invalidation is not stored.
func TestFetchAcrossInvalidation(t *testing.T) {
	s := newEdge(t, plainMode)
	release, in := make(chan struct{}), make(chan struct{})
	var version atomic.Int64
	var first sync.Once
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		if r.Method == "POST" {
			version.Add(1)
			return
		}
		v := version.Load()
		first.Do(func() { close(in); <-release })
		io.WriteString(w, string(rune('0'+v)))
	})
	var wg sync.WaitGroup
	wg.Go(func() { s.request("GET", "/a", "") })
	<-in
	s.request("POST", "/a", "")
	close(release)
	wg.Wait()
	if w := s.request("GET", "/a", ""); w.Body.String() != "1" {
		t.Errorf("after the POST: %s (%s)", w.Body, w.Header().Get("Cache-Status"))
	}
}

// A proxied unsafe request invalidates the local cache.
func TestProxiedInvalidates(t *testing.T) {
	s := newEdge(t, plainMode)
	s.world.mu.Lock()
	s.world.members[1].Advertise = s.origin.URL
	s.world.mu.Unlock()
	s.origin.set(func(w http.ResponseWriter, r *http.Request) { w.Header().Set("Cache-Control", "max-age=60") })
	get := func() string {
		s.world.set(topology.NodeID("asia-1"), health.Unreachable, s.edge)
		return s.request("GET", "/a", "", "Host", "asia.test").Header().Get("Cache-Status")
	}
	if get(); !strings.Contains(get(), "; hit") {
		t.Fatal(get())
	}
	s.world.set(topology.NodeID("asia-1"), health.Serving, s.edge)
	if w := s.request("PUT", "/a", "x", "Host", "asia.test"); w.Code != 200 || w.Header().Get("Mirror-Region") != "asia" {
		t.Fatalf("%d %v", w.Code, w.Header())
	}
	if cs := get(); strings.Contains(cs, "; hit") {
		t.Errorf("after the PUT: %s", cs)
	}
}

// An unsafe request invalidates all formats of its target, including fetches in progress.
func TestUnsafeInvalidatesCatalogueKeys(t *testing.T) {
	s := newEdge(t)
	var version atomic.Int64
	inside, release := make(chan struct{}), make(chan struct{})
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", r.Header.Get("Accept"))
		switch n := version.Load(); {
		case r.Method == "PUT":
			version.Add(1)
		case r.URL.Path == "/thing/late" && n == 1:
			close(inside)
			<-release
			fmt.Fprint(w, n)
			return
		}
		fmt.Fprint(w, version.Load())
	})
	ask := func(target, accept string) string {
		return s.request("GET", target, "", "Accept", accept).Body.String()
	}
	for _, accept := range []string{"application/json", "text/plain"} {
		ask("/thing/x?expand=1", accept)
	}
	if w := s.request("PUT", "/thing/x?expand=1", "v"); w.Code != 200 {
		t.Fatalf("PUT: %d %s", w.Code, w.Body)
	}
	for _, accept := range []string{"application/json", "text/plain"} {
		if got := ask("/thing/x?expand=1", accept); got != "1" {
			t.Errorf("%s after PUT: %s", accept, got)
		}
	}
	done := make(chan struct{})
	go func() { ask("/thing/late", "application/json"); close(done) }()
	<-inside
	s.request("PUT", "/thing/late", "v")
	close(release)
	<-done
	if got := ask("/thing/late", "application/json"); got != "2" {
		t.Errorf("a fetch from before the PUT was stored: %s", got)
	}
}

// A safe POST invalidates nothing, even if its body yields no key.
func TestSafePostDoesNotInvalidate(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Content-Location", "/thing/x") })
	s.request("GET", "/thing", "")
	s.request("GET", "/thing/x", "")
	for _, fields := range [][]string{{"Content-Type", "application/x-www-form-urlencoded"},
		{"Content-Type", "application/json", "Authorization", "Basic eA=="}} {
		if w := s.request("POST", "/thing", `{"ids":["x"]}`, fields...); w.Code != 200 ||
			strings.Contains(w.Header().Get("Cache-Status"), "stored") {
			t.Fatalf("%q: %d %v", fields, w.Code, w.Header())
		}
		if w := s.request("GET", "/thing/x", ""); !strings.Contains(w.Header().Get("Cache-Status"), "; hit") {
			t.Errorf("after %q: Cache-Status %q", fields, w.Header().Get("Cache-Status"))
		}
	}
	s.request("POST", "/thing/x", "") // not in the catalogue, so unsafe
	if got := s.cacheStatus(); strings.Contains(got, "hit") {
		t.Errorf("after an unsafe POST: %s", got)
	}
}

// RFC 9111 §4.4: a change invalidates its target and the locations in its response, however a client asks for them.
func TestChangeInvalidatesEveryFormOfItsTargets(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		r.respond(200, "", "Cache-Control", "max-age=60", "Location", "/b?utm=1", "Content-Location", "c?x=1")

		for range 2 {
			var want []string
			for _, target := range []string{"/a", "/b", "/c?x=1"} {
				for _, scheme := range []string{"http", "https"} {
					r.request("GET", target, "", "X-Forwarded-Proto", scheme)
					r.request("GET", target, "", "X-Forwarded-Proto", scheme, "Origin", "http://site.test")
					want = append(want, "GET "+target, "GET "+target)
				}
			}

			r.request("PUT", "/a", "")
			r.originGot(append(want, "PUT /a")...)
		}
	}, plainMode, func(c *edge.Config) { c.IgnoreQuery = []string{"utm"} })
}

func TestPurgeFindsTheStoredFormOfAURL(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		for written, stored := range map[string]string{
			"/a?utm=1&x=1": "/a?x=1", "/b?redirect=no": "/b", "/thing/x?expand=0&utm=1": "/thing/x",
		} {
			r.request("GET", stored, "")
			if _, err := r.edge.Purge(r.t.Context(), purge.Request{URLs: []string{written}}); err != nil {
				r.t.Fatal(err)
			}

			r.request("GET", stored, "")
			r.originGot("GET "+stored, "GET "+stored)
		}
	}, func(c *edge.Config) { c.IgnoreQuery = []string{"utm"} })
}

func TestPurgeFindsTheStoredFormOfABatch(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		for range 2 {
			r.request("POST", "/thing", `{"ids":["x"]}`, "Content-Type", "application/json")
			r.originGot("POST /thing")

			request := purge.Request{URLs: []string{"/thing?content-type=application/json"}}
			if _, err := r.edge.Purge(r.t.Context(), request); err != nil {
				r.t.Fatal(err)
			}
		}
	})
}
