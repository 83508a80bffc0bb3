package edge_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/status"
)

func TestHitAfterMiss(t *testing.T) {
	s := newEdge(t)
	first := s.request("GET", "/thing/x?expand=1", "")
	if first.Code != 200 || !strings.Contains(first.Header().Get("Cache-Status"),
		"europe-1; fwd=uri-miss; fwd-status=200") ||
		!strings.Contains(first.Header().Get("Cache-Status"), "stored") {
		t.Fatalf("first: %d %v", first.Code, first.Header())
	}
	for _, same := range []string{"/thing/x?expand=1", "/thing/x.json?expand=1",
		"/thing/x?content-type=application/json;expand=1", "/thing/x?;expand=1&redirect=no"} {
		w := s.request("GET", same, "")
		if !strings.HasPrefix(w.Header().Get("Cache-Status"), "europe-1; hit") || w.Body.String() != first.Body.String() {
			t.Errorf("%s: Cache-Status %q, body %s", same, w.Header().Get("Cache-Status"), w.Body)
		}
		if timing := w.Header().Get("Server-Timing"); !strings.HasSuffix(timing, ", memory") {
			t.Errorf("%s: Server-Timing %q does not say which tier had it", same, timing)
		}
		for _, name := range []string{"Age", "Via", "Mirror-Region", "ETag", "Access-Control-Allow-Origin",
			"Timing-Allow-Origin"} {
			if w.Header().Get(name) == "" {
				t.Errorf("%s: no %s in %v", same, name, w.Header())
			}
		}
	}
	if h := s.request("HEAD", "/thing/x?expand=1", ""); h.Body.Len() != 0 ||
		!strings.Contains(h.Header().Get("Cache-Status"), "hit") {
		t.Errorf("HEAD: %q %v", h.Body, h.Header())
	}
	if p := s.request("GET", "/thing/x?expand=1;callback=f;content-type=text/javascript",
		""); !strings.HasPrefix(p.Body.String(), "f({") {
		t.Errorf("JSONP: %s", p.Body)
	}
	if w := s.request("GET", "/thing/x?expand=1", "", "If-None-Match", first.Header().Get("ETag")); w.Code != 304 {
		t.Errorf("If-None-Match: %d", w.Code)
	}
	if n := s.origin.total(); n != 1 {
		t.Errorf("the origin got %d requests, want 1: %v", n, s.origin.requests)
	}
	if w := s.request("GET", "/thing/x?expand=1", "", "Accept",
		"text/plain"); strings.Contains(w.Header().Get("Cache-Status"), "hit") {
		t.Errorf("another format was a hit: %v", w.Header())
	}
}

func TestSafePostIsStoredByBody(t *testing.T) {
	s := newEdge(t)
	a := s.request("POST", "/thing", `{"ids":["a"]}`, "Content-Type", "application/json")
	b := s.request("POST", "/thing", `{ "ids" : ["a"] }`, "Content-Type", "application/json")
	c := s.request("POST", "/thing", `{"ids":["c"]}`, "Content-Type", "application/json")
	if a.Code != 200 || !strings.Contains(b.Header().Get("Cache-Status"), "hit") || a.Body.String() != b.Body.String() {
		t.Errorf("second equal POST: %v\n%s\n%s", b.Header(), a.Body, b.Body)
	}
	if strings.Contains(c.Header().Get("Cache-Status"), "hit") || !strings.Contains(c.Body.String(), "c") {
		t.Errorf("another body: %v %s", c.Header(), c.Body)
	}
}

func TestCollapse(t *testing.T) {
	s := newEdge(t)
	release := make(chan struct{})
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		<-release
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `{"one":1}`)
	})
	var wg sync.WaitGroup
	var good atomic.Int32
	for range 1000 {
		wg.Go(func() {
			if w := s.request("GET", "/thing/cold", ""); w.Code == 200 && w.Body.String() == `{"one":1}` {
				good.Add(1)
			}
		})
	}
	for s.origin.total() == 0 { // wait for the leader
		select {
		case <-t.Context().Done():
			t.Fatal("the origin was never asked")
		default:
		}
	}
	close(release)
	wg.Wait()
	if n := s.origin.total(); n != 1 || good.Load() != 1000 {
		t.Errorf("origin got %d requests, want 1; %d good responses, want 1000", n, good.Load())
	}
}

func TestStaleWhenOriginsAreLost(t *testing.T) {
	s := newEdge(t)
	if w := s.request("GET", "/thing/kept", ""); w.Code != 200 {
		t.Fatalf("%d %s", w.Code, w.Body)
	}
	s.origin.Close()
	s.clock.Store(int64(40 * time.Minute)) // past freshness and past stale-while-revalidate
	s.edge.Refresh()
	w := s.request("GET", "/thing/kept", "")
	if cs := w.Header().Get("Cache-Status"); w.Code != 200 || !strings.Contains(cs, "fwd=stale") ||
		!strings.Contains(cs, "stale-if-error") {
		t.Errorf("stored: %d, Cache-Status %q", w.Code, cs)
	}
	if !hasAge(w.Header(), 2400) {
		t.Errorf("Age %q, want 2400", w.Header().Get("Age"))
	}
	s.world.set(topology.OriginID(s.edge.Origins[0]), health.Unreachable, s.edge)
	if w := s.request("GET", "/thing/kept", ""); w.Code != 200 ||
		!strings.Contains(w.Header().Get("Cache-Status"), "hit") {
		t.Errorf("stored, origins known to be lost: %d %v", w.Code, w.Header())
	}
	w = s.request("GET", "/thing/new", "")
	var body struct{ Error string }
	if err := json.Unmarshal(w.Body.Bytes(), &body); w.Code != 503 || err != nil || body.Error == "" ||
		w.Header().Get("Retry-After") == "" || w.Header().Get("Cache-Status") == "" {
		t.Errorf("new: %d %v %s", w.Code, w.Header(), w.Body)
	}
}

func TestFallbackToOtherRegions(t *testing.T) {
	s := newEdge(t)
	var got http.Header
	asia := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		got = r.Header.Clone()
		w.Header().Set("Cache-Control", "public, max-age=60")
		w.Header().Set("Cache-Status", "asia-1; hit")
		io.WriteString(w, "from asia")
	}))
	defer asia.Close()
	s.world.members[1].Advertise = asia.URL
	s.edge.Refresh()
	s.origin.set(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "broken", http.StatusInternalServerError) })
	w := s.request("GET", "/thing/y", "")
	if w.Code != 200 || w.Body.String() != "from asia" || !strings.Contains(got.Get("CDN-Loop"), "mirrornet") {
		t.Errorf("%d %s, CDN-Loop %q", w.Code, w.Body, got.Get("CDN-Loop"))
	}
	if w := s.request("GET", "/thing/z", "", "CDN-Loop", "mirrornet"); w.Code != 500 {
		t.Errorf("a request from another edge went on to a third: %d %s", w.Code, w.Body)
	}
	if w := s.request("GET", "/thing/z", "", "CDN-Loop",
		"mirrornet, mirrornet, mirrornet"); w.Code != http.StatusLoopDetected {
		t.Errorf("a circle: %d", w.Code)
	}
}

func TestLongBodyStreamsOnce(t *testing.T) {
	s := newEdge(t)
	long := strings.Repeat("x", httpcache.MaxBody+1000)
	s.origin.set(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		io.WriteString(w, long)
	})
	for range 2 {
		w := s.request("GET", "/thing/long", "")
		if w.Code != 200 || w.Body.Len() != len(long) || strings.Contains(w.Header().Get("Cache-Status"), "stored") {
			t.Errorf("%d, %d bytes, %v", w.Code, w.Body.Len(), w.Header())
		}
	}
}

func TestTruncatedResponseIsNotServed(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		io.WriteString(w, "half")
		w.(http.Flusher).Flush()
		panic(http.ErrAbortHandler)
	})
	if w := s.request("GET", "/thing/cut", ""); w.Code != 502 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

// Without a catalogue, RFC 9111 alone decides.
func TestPlain(t *testing.T) {
	s := newEdge(t, func(c *edge.Config) { c.Catalogue = edge.None })
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("Vary", "Accept-Language")
		fmt.Fprintf(w, "%s in %s", r.URL.Path, r.Header.Get("Accept-Language"))
	})
	for i, tt := range []struct{ path, language, cs string }{
		{"/p", "en", "fwd=uri-miss"}, {"/p", "en", "hit"}, {"/p", "de", "fwd=vary-miss"}, {"/p", "de", "hit"},
		{"/p", "en", "hit"}, {"/q", "en", "fwd=uri-miss"},
	} {
		w := s.request("GET", tt.path, "", "Accept-Language", tt.language)
		if !strings.Contains(w.Header().Get("Cache-Status"), tt.cs) || w.Body.String() != tt.path+" in "+tt.language {
			t.Errorf("%d: %s %s: Cache-Status %q, body %q", i, tt.path, tt.language, w.Header().Get("Cache-Status"), w.Body)
		}
	}
	s.request("POST", "/p", "x")
	if w := s.request("GET", "/p", "", "Accept-Language", "en"); strings.Contains(w.Header().Get("Cache-Status"), "hit") {
		t.Errorf("a POST did not invalidate: %v", w.Header())
	}
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "private")
		http.SetCookie(w, &http.Cookie{Name: "a", Value: "b"})
	})
	w := s.request("GET", "/private", "")
	if w.Header().Get("Set-Cookie") == "" || strings.Contains(w.Header().Get("Cache-Status"), "stored") {
		t.Errorf("private: %v", w.Header())
	}
}

func TestUnsafeRequestsPassThrough(t *testing.T) {
	s := newEdge(t)
	var seen *http.Request
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		seen = r.Clone(context.Background())
		b, _ := io.ReadAll(r.Body)
		w.WriteHeader(201)
		w.Write(b)
	})
	w := s.request("PUT", "/other?a=1;b=2&redirect=no", "body", "X-Custom", "1", "Connection", "X-Hop", "X-Hop", "1",
		"Mirror-Prefer", "asia")
	if w.Code != 201 || w.Body.String() != "body" || !strings.Contains(w.Header().Get("Cache-Status"), "fwd=method") {
		t.Fatalf("%d %s %v", w.Code, w.Body, w.Header())
	}
	if seen.Header.Get("X-Custom") != "1" || seen.Header.Get("X-Hop") != "" || seen.Header.Get("Mirror-Prefer") != "" ||
		seen.URL.RawQuery != "a=1;b=2" {
		t.Errorf("forwarded %v %s", seen.Header, seen.URL)
	}
	if seen.Host == "europe.test" {
		t.Error("the origin got the client's Host")
	}
}

func TestPanicFailsOneRequest(t *testing.T) {
	s := newEdge(t, func(c *edge.Config) {
		c.Home = func(http.ResponseWriter, *http.Request, status.Visit) { panic(errors.New("template")) }
	})
	if w := s.request("GET", "/", ""); w.Code != 500 {
		t.Errorf("%d", w.Code)
	}
}

// FuzzTarget: no request target or field makes the edge panic.
func FuzzTarget(f *testing.F) {
	f.Add("/thing/x?expand=1;a=b", "rest.test", "text/html", "no-cache", "133.39.1.1")
	f.Add("//evil.example/%zz?redirect=;", "[::1", "*/*;q=0", "max-age=99999999999999999999", "::ffff:1.2.3.4, x")
	f.Add("/thing/%00?callback=%22&content-type=text/javascript", "", "text/javascript", "only-if-cached", "")
	for _, withoutSlash := range []string{"*", "http://rest.test", "http://rest.test?a=b", "mailto:a"} {
		f.Add(withoutSlash, "rest.test", "text/html", "", "133.39.1.1")
	}

	var s *setup
	f.Fuzz(func(t *testing.T, target, host, accept, control, forwarded string) {
		if s == nil {
			s = newEdge(t)
			s.edge.Logger = slog.New(slog.DiscardHandler)
		}
		u, err := url.ParseRequestURI(target)
		if err != nil {
			return
		}
		r := httptest.NewRequest("GET", "/", nil)
		r.URL, r.RequestURI, r.Host, r.RemoteAddr = u, target, host, "127.0.0.1:5"
		r.Header = http.Header{"Accept": {accept}, "Cache-Control": {control}, "X-Forwarded-For": {forwarded}}
		w := httptest.NewRecorder()
		s.edge.ServeHTTP(w, r)
		if w.Code == http.StatusInternalServerError && strings.Contains(w.Body.String(), "internal error") {
			t.Fatalf("panic for %q", target)
		}
		if l := w.Header().Get("Location"); w.Code == 307 && !strings.HasPrefix(l, "http://asia.test/") {
			t.Fatalf("Location %q", l)
		}
	})
}
