package http_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// In catalogue mode, an unsafe request also invalidates paths outside the catalogue.
func TestAutoInvalidatesPlain(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		var version atomic.Int64
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			if r.Method == "POST" {
				version.Add(1)
			}
			fmt.Fprint(w, version.Load())
		})
		e.Get("/other")
		e.Do("POST", "/other", "x")
		if w := e.Get("/other"); w.Body != "1" {
			t.Errorf("after the POST: %s (%s)", w.Body, w.CacheStatus())
		}
	})
}

// Invalidated variants do not reappear.
func TestInvalidatedVariantStaysGone(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		var version atomic.Int64
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Accept-Language")
			if r.Method == "POST" {
				version.Add(1)
			}
			fmt.Fprint(w, r.Header.Get("Accept-Language"), version.Load())
		})
		e.Get("/a", "Accept-Language", "en")
		e.Get("/a", "Accept-Language", "de")
		n.Skip(time.Millisecond)
		e.Do("POST", "/a", "x")
		if w := e.Get("/a", "Accept-Language", "en"); w.Body != "en1" {
			t.Errorf("en: %s", w.Body)
		}
		if w := e.Get("/a", "Accept-Language", "de"); w.Body != "de1" {
			t.Errorf("de after the POST: %s (%s)", w.Body, w.CacheStatus())
		}
	})
}

// A fetch that started before an invalidation is not stored.
func TestFetchAcrossInvalidation(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		release, in := make(chan struct{}), make(chan struct{})
		var version atomic.Int64
		var first sync.Once
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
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
		wg.Go(func() { e.Get("/a") })
		<-in
		e.Do("POST", "/a", "")
		close(release)
		wg.Wait()
		if w := e.Get("/a"); w.Body != "1" {
			t.Errorf("after the POST: %s (%s)", w.Body, w.CacheStatus())
		}
	})
}

// A proxied unsafe request invalidates the local cache.
func TestProxiedInvalidates(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		n.Peer("asia-1", edgetest.Cacheable)
		e.Origin.Handle(edgetest.Cacheable)
		get := func() string {
			e.See("asia-1", health.Unreachable)
			return e.Get("/a", "Host", "asia.test").CacheStatus()
		}
		if get(); !strings.Contains(get(), "; hit") {
			t.Fatal(get())
		}
		e.See("asia-1", health.Serving)
		if w := e.Do("PUT", "/a", "x", "Host", "asia.test"); w.Status != 200 || w.Header.Get("Mirror-Region") != "asia" {
			t.Fatalf("%d %v", w.Status, w.Header)
		}
		if cs := get(); strings.Contains(cs, "; hit") {
			t.Errorf("after the PUT: %s", cs)
		}
	})
}

// An unsafe request invalidates all formats of its target, including fetches in progress.
func TestUnsafeInvalidatesCatalogueKeys(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		var version atomic.Int64
		inside, release := make(chan struct{}), make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", r.Header.Get("Accept"))
			switch count := version.Load(); {
			case r.Method == "PUT":
				version.Add(1)
			case r.URL.Path == "/thing/late" && count == 1:
				close(inside)
				<-release
				fmt.Fprint(w, count)
				return
			}
			fmt.Fprint(w, version.Load())
		})
		ask := func(target, accept string) string {
			return e.Get(target, "Accept", accept).Body
		}
		for _, accept := range []string{"application/json", "text/plain"} {
			ask("/thing/x?expand=1", accept)
		}
		if w := e.Do("PUT", "/thing/x?expand=1", "v"); w.Status != 200 {
			t.Fatalf("PUT: %d %s", w.Status, w.Body)
		}
		for _, accept := range []string{"application/json", "text/plain"} {
			if got := ask("/thing/x?expand=1", accept); got != "1" {
				t.Errorf("%s after PUT: %s", accept, got)
			}
		}
		done := make(chan struct{})
		go func() { ask("/thing/late", "application/json"); close(done) }()
		<-inside
		e.Do("PUT", "/thing/late", "v")
		close(release)
		<-done
		if got := ask("/thing/late", "application/json"); got != "2" {
			t.Errorf("a fetch from before the PUT was stored: %s", got)
		}
	})
}

// A safe POST invalidates nothing, even if its body yields no key.
func TestSafePostDoesNotInvalidate(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(200, "", "Content-Location", "/thing/x"))
		e.Get("/thing")
		e.Get("/thing/x")
		for _, fields := range [][]string{{"Content-Type", "application/x-www-form-urlencoded"},
			{"Content-Type", "application/json", "Authorization", "Basic eA=="}} {
			if w := e.Do("POST", "/thing", `{"ids":["x"]}`, fields...); w.Status != 200 ||
				strings.Contains(w.CacheStatus(), "stored") {
				t.Fatalf("%q: %d %v", fields, w.Status, w.Header)
			}
			if w := e.Get("/thing/x"); !w.IsHit() {
				t.Errorf("after %q: Cache-Status %q", fields, w.CacheStatus())
			}
		}
		e.Do("POST", "/thing/x", "") // not in the catalogue, so unsafe
		if got := edgetest.CacheStatus(e); strings.Contains(got, "hit") {
			t.Errorf("after an unsafe POST: %s", got)
		}
	})
}

// RFC 9111 .4.4: a change invalidates its target and the locations in its response, however a client asks for them.
func TestChangeInvalidatesEveryFormOfItsTargets(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.IgnoreQuery = []string{"utm"} })

		e.Origin.Handle(rig.Respond(200, "", "Cache-Control", "max-age=60", "Location", "/b?utm=1", "Content-Location",
			"c?x=1"))

		for range 2 {
			var want []string
			for _, target := range []string{"/a", "/b", "/c?x=1"} {
				for _, scheme := range []string{"http", "https"} {
					e.Get(target, "X-Forwarded-Proto", scheme)
					e.Get(target, "X-Forwarded-Proto", scheme, "Origin", "http://site.test")
					want = append(want, "GET "+target, "GET "+target)
				}
			}

			e.Do("PUT", "/a", "")
			wantRequests(t, e.Origin, append(want, "PUT /a")...)
		}
	})
}

func TestPurgeFindsTheStoredFormOfAURL(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(wideCatalogue())
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", func(c *rig.Config) { c.IgnoreQuery = []string{"utm"} })

		for written, stored := range map[string]string{
			"/a?utm=1&x=1": "/a?x=1", "/b?redirect=no": "/b", "/thing/x?expand=0&utm=1": "/thing/x",
		} {
			e.Get(stored)
			if _, err := e.Purge(t.Context(), purge.Request{URLs: []string{written}}); err != nil {
				t.Fatal(err)
			}

			e.Get(stored)
			wantRequests(t, e.Origin, "GET "+stored, "GET "+stored)
		}
	})
}

func TestPurgeFindsTheStoredFormOfABatch(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(wideCatalogue())
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1")

		for range 2 {
			e.Post("/thing", `{"ids":["x"]}`)
			wantRequests(t, e.Origin, "POST /thing")

			request := purge.Request{URLs: []string{"/thing?content-type=application/json"}}
			if _, err := e.Purge(t.Context(), request); err != nil {
				t.Fatal(err)
			}
		}
	})
}
