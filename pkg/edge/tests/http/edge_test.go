package http_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestHitAfterMiss(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		first := e.Get("/thing/x?expand=1")
		if first.Status != 200 || !strings.Contains(first.CacheStatus(), "europe-1; fwd=uri-miss; fwd-status=200") ||
			!strings.Contains(first.CacheStatus(), "stored") {
			t.Fatalf("first: %d %v", first.Status, first.Header)
		}
		for _, same := range []string{"/thing/x?expand=1", "/thing/x.json?expand=1",
			"/thing/x?content-type=application/json;expand=1", "/thing/x?;expand=1&redirect=no"} {
			w := e.Get(same)
			if !strings.HasPrefix(w.CacheStatus(), "europe-1; hit") || w.Body != first.Body {
				t.Errorf("%s: Cache-Status %q, body %s", same, w.CacheStatus(), w.Body)
			}
			if timing := w.Header.Get("Server-Timing"); !strings.HasSuffix(timing, ", memory") {
				t.Errorf("%s: Server-Timing %q does not say which tier had it", same, timing)
			}
			for _, name := range []string{"Age", "Via", "Mirror-Region", "ETag", "Access-Control-Allow-Origin",
				"Timing-Allow-Origin"} {
				if w.Header.Get(name) == "" {
					t.Errorf("%s: no %s in %v", same, name, w.Header)
				}
			}
		}
		if h := e.Do("HEAD", "/thing/x?expand=1", ""); len(h.Body) != 0 || !h.IsHit() {
			t.Errorf("HEAD: %q %v", h.Body, h.Header)
		}
		if p := e.Get("/thing/x?expand=1;callback=f;content-type=text/javascript"); !strings.HasPrefix(p.Body, "f({") {
			t.Errorf("JSONP: %s", p.Body)
		}
		if w := e.Get("/thing/x?expand=1", "If-None-Match", first.Header.Get("ETag")); w.Status != 304 {
			t.Errorf("If-None-Match: %d", w.Status)
		}
		if count := e.Origin.Count(); count != 1 {
			t.Errorf("the origin got %d requests, want 1: %v", count, e.Origin.Requests())
		}
		if w := e.Get("/thing/x?expand=1", "Accept", "text/plain"); w.IsHit() {
			t.Errorf("another format was a hit: %v", w.Header)
		}
	})
}

func TestSafePostIsStoredByBody(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		a := e.Post("/thing", `{"ids":["a"]}`)
		b := e.Post("/thing", `{ "ids" : ["a"] }`)
		c := e.Post("/thing", `{"ids":["c"]}`)
		if a.Status != 200 || !b.IsHit() || a.Body != b.Body {
			t.Errorf("second equal POST: %v\n%s\n%s", b.Header, a.Body, b.Body)
		}
		if c.IsHit() || !strings.Contains(c.Body, "c") {
			t.Errorf("another body: %v %s", c.Header, c.Body)
		}
	})
}

func TestCollapse(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		release := make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			<-release
			w.Header().Set("Content-Type", "application/json")
			io.WriteString(w, `{"one":1}`)
		})
		var wg sync.WaitGroup
		var good atomic.Int32
		for range 1000 {
			wg.Go(func() {
				if w := e.Get("/thing/cold"); w.Status == 200 && w.Body == `{"one":1}` {
					good.Add(1)
				}
			})
		}
		synctest.Wait()
		close(release)
		wg.Wait()
		if count := e.Origin.Count(); count != 1 || good.Load() != 1000 {
			t.Errorf("origin got %d requests, want 1; %d good responses, want 1000", count, good.Load())
		}
	})
}

func TestStaleWhenOriginsAreLost(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		if w := e.Get("/thing/kept"); w.Status != 200 {
			t.Fatalf("%d %s", w.Status, w.Body)
		}
		e.Origin.Kill()
		n.Skip(40 * time.Minute) // past freshness and past stale-while-revalidate
		e.Refresh()
		w := e.Get("/thing/kept")
		if cs := w.CacheStatus(); w.Status != 200 || !strings.Contains(cs, "fwd=stale") ||
			!strings.Contains(cs, "stale-if-error") {
			t.Errorf("stored: %d, Cache-Status %q", w.Status, cs)
		}
		if !edgetest.HasAge(w.Header, 2400) {
			t.Errorf("Age %q, want 2400", w.Header.Get("Age"))
		}
		e.See(e.Origin.Name, health.Unreachable)
		if w := e.Get("/thing/kept"); w.Status != 200 || !w.IsHit() {
			t.Errorf("stored, origins known to be lost: %d %v", w.Status, w.Header)
		}
		w = e.Get("/thing/new")
		var body struct{ Error string }
		if err := json.Unmarshal([]byte(w.Body), &body); w.Status != 503 || err != nil || body.Error == "" ||
			w.Header.Get("Retry-After") == "" || w.CacheStatus() == "" {
			t.Errorf("new: %d %v %s", w.Status, w.Header, w.Body)
		}
	})
}

func TestFallbackToOtherRegions(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		var got http.Header
		n.Peer("asia-1", func(w http.ResponseWriter, r *http.Request) {
			got = r.Header.Clone()
			w.Header().Set("Cache-Control", "public, max-age=60")
			w.Header().Set("Cache-Status", "asia-1; hit")
			io.WriteString(w, "from asia")
		})
		e.Origin.Handle(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "broken",
				http.StatusInternalServerError)
		})
		w := e.Get("/thing/y")
		if w.Status != 200 || w.Body != "from asia" || !strings.Contains(got.Get("CDN-Loop"), "mirrornet") {
			t.Errorf("%d %s, CDN-Loop %q", w.Status, w.Body, got.Get("CDN-Loop"))
		}
		if w := e.Get("/thing/z", "CDN-Loop", "mirrornet"); w.Status != 500 {
			t.Errorf("a request from another edge went on to a third: %d %s", w.Status, w.Body)
		}
		if w := e.Get("/thing/z", "CDN-Loop", "mirrornet, mirrornet, mirrornet"); w.Status != http.StatusLoopDetected {
			t.Errorf("a circle: %d", w.Status)
		}
	})
}

func TestLongBodyStreamsOnce(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		long := strings.Repeat("x", httpcache.MaxBody+1000)
		e.Origin.Handle(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			io.WriteString(w, long)
		})
		for range 2 {
			w := e.Get("/thing/long")
			if w.Status != 200 || len(w.Body) != len(long) || strings.Contains(w.CacheStatus(), "stored") {
				t.Errorf("%d, %d bytes, %v", w.Status, len(w.Body), w.Header)
			}
		}
	})
}

func TestTruncatedResponseIsNotServed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "100")
			io.WriteString(w, "half")
			w.(http.Flusher).Flush()
			panic(http.ErrAbortHandler)
		})
		if w := e.Get("/thing/cut"); w.Status != 502 {
			t.Errorf("%d %s", w.Status, w.Body)
		}
	})
}

// Without a catalogue, RFC 9111 alone decides.
func TestPlain(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Accept-Language")
			fmt.Fprintf(w, "%s in %s", r.URL.Path, r.Header.Get("Accept-Language"))
		})
		for i, tt := range []struct{ path, language, cs string }{
			{"/p", "en", "fwd=uri-miss"}, {"/p", "en", "hit"}, {"/p", "de", "fwd=vary-miss"}, {"/p", "de", "hit"},
			{"/p", "en", "hit"}, {"/q", "en", "fwd=uri-miss"},
		} {
			w := e.Get(tt.path, "Accept-Language", tt.language)
			if !strings.Contains(w.CacheStatus(), tt.cs) || w.Body != tt.path+" in "+tt.language {
				t.Errorf("%d: %s %s: Cache-Status %q, body %q", i, tt.path, tt.language, w.CacheStatus(), w.Body)
			}
		}
		e.Do("POST", "/p", "x")
		if w := e.Get("/p", "Accept-Language", "en"); w.IsHit() {
			t.Errorf("a POST did not invalidate: %v", w.Header)
		}
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "private")
			http.SetCookie(w, &http.Cookie{Name: "a", Value: "b"})
		})
		w := e.Get("/private")
		if w.Header.Get("Set-Cookie") == "" || strings.Contains(w.CacheStatus(), "stored") {
			t.Errorf("private: %v", w.Header)
		}
	})
}

func TestUnsafeRequestsPassThrough(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		var seen *http.Request
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			seen = r.Clone(context.Background())
			b, _ := io.ReadAll(r.Body)
			w.WriteHeader(201)
			w.Write(b)
		})
		w := e.Do("PUT", "/other?a=1;b=2&redirect=no", "body", "X-Custom", "1", "Connection", "X-Hop", "X-Hop", "1",
			"Mirror-Prefer", "asia")
		if w.Status != 201 || w.Body != "body" || !strings.Contains(w.CacheStatus(), "fwd=method") {
			t.Fatalf("%d %s %v", w.Status, w.Body, w.Header)
		}
		if seen.Header.Get("X-Custom") != "1" || seen.Header.Get("X-Hop") != "" || seen.Header.Get("Mirror-Prefer") != "" ||
			seen.URL.RawQuery != "a=1;b=2" {
			t.Errorf("forwarded %v %s", seen.Header, seen.URL)
		}
		if seen.Host == "europe.test" {
			t.Error("the origin got the client's Host")
		}
	})
}

func TestPanicFailsOneRequest(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", func(c *rig.Config) {
			c.Home = func(http.ResponseWriter, *http.Request, status.Visit) { panic(errors.New("template")) }
		})
		if w := e.Get("/"); w.Status != 500 {
			t.Errorf("%d", w.Status)
		}
	})
}

// FuzzTarget: no request target or field makes the edge panic.
func FuzzTarget(f *testing.F) {
	f.Add("/thing/x?expand=1;a=b", "rest.test", "text/html", "no-cache", "133.39.1.1")
	f.Add("//evil.example/%zz?redirect=;", "[::1", "*/*;q=0", "max-age=99999999999999999999", "::ffff:1.2.3.4, x")
	f.Add("/thing/%00?callback=%22&content-type=text/javascript", "", "text/javascript", "only-if-cached", "")
	for _, withoutSlash := range []string{"*", "http://rest.test", "http://rest.test?a=b", "mailto:a"} {
		f.Add(withoutSlash, "rest.test", "text/html", "", "133.39.1.1")
	}

	n := rig.New(f)
	n.Peer("asia-1", nil)
	e := n.Edge("europe-1")
	f.Fuzz(func(t *testing.T, target, host, accept, control, forwarded string) {
		u, err := url.ParseRequestURI(target)
		if err != nil {
			return
		}
		r := httptest.NewRequest("GET", "/", nil)
		r.URL, r.RequestURI, r.Host, r.RemoteAddr = u, target, host, "127.0.0.1:5"
		r.Header = http.Header{"Accept": {accept}, "Cache-Control": {control}, "X-Forwarded-For": {forwarded}}
		w := e.Send(r)
		if w.Status == http.StatusInternalServerError && strings.Contains(w.Body, "internal error") {
			t.Fatalf("panic for %q", target)
		}
		if l := w.Header.Get("Location"); w.Status == 307 && !strings.HasPrefix(l, "http://asia.test/") {
			t.Fatalf("Location %q", l)
		}
	})
}
