package http_test

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// An origin's own URLs become local paths in fetched, cached and forwarded responses.
func TestURLsOfTheOrigin(t *testing.T) {
	for _, tc := range []struct{ name, path, field, origin, client string }{
		{"its own origin", "", "Location", "http://HOST/new?x=1", "/new?x=1"},
		{"another scheme is another origin", "", "Location", "https://HOST/new", "https://HOST/new"},
		{"a path below which it lies", "/pre", "Location", "http://HOST/pre/new", "/new"},
		{"the same without a host", "/pre", "Location", "/pre/new", "/new"},
		{"a page of results", "/pre", "Link", `<http://HOST/pre/a?page=2>; rel="next"`, `</a?page=2>; rel="next"`},
		{"a cookie", "/pre", "Set-Cookie", "a=b; Path=/pre", "a=b; Path=/"},
		{"a cookie for the origin's name", "", "Set-Cookie", "a=b; Domain=origin; Secure", "a=b; Secure"},
		{"a cookie for both names", "", "Set-Cookie", "a=b; Domain=.europe.test", "a=b; Domain=.europe.test"},
		{"another way to the origin", "", "Alt-Svc", `h3=":443"`, ""},
	} {
		rig.RunCase(t, tc.name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue, rig.Origins("origin"+tc.path))
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", "max-age=60")
				w.Header().Set(tc.field, strings.ReplaceAll(tc.origin, "HOST", r.Host))
				w.WriteHeader(http.StatusMovedPermanently)
			})
			for i, method := range []string{"GET", "GET", "HEAD", "PUT"} {
				h := e.Do(method, "/old", "").Header
				wantHit, want := i == 1 || i == 2, strings.ReplaceAll(tc.client, "HOST", "origin")
				if wantHit && tc.field == "Set-Cookie" {
					want = ""
				}

				if got := h.Get(tc.field); got != want {
					t.Errorf("%s: %s %q, want %q", method, tc.field, got, want)
				}
				if hit := strings.Contains(h.Get("Cache-Status"), "; hit"); hit != wantHit {
					t.Errorf("%s: Cache-Status %q", method, h.Get("Cache-Status"))
				}
			}
		})
	}
}

// An unsafe request invalidates a resource named by the origin's own URL (RFC 9111 .4.4).
func TestInvalidatedByURLsOfTheOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			if r.Method == http.MethodPost {
				w.Header().Set("Location", "http://"+r.Host+"/list/1")
				w.WriteHeader(http.StatusCreated)
			}
		})
		e.Get("/list/1")
		e.Do("POST", "/list", "x")
		if cs := e.Get("/list/1").CacheStatus(); strings.Contains(cs, "; hit") {
			t.Errorf("Cache-Status %q after a POST that changed it", cs)
		}
	})
}

// The origin's 429 tells clients how long to wait, with and without a catalogue.
func TestRateLimitIsPassedOn(t *testing.T) {
	for mode, change := range map[string]rig.Option{"auto": nil, "none": rig.NoCatalogue} {
		rig.RunCase(t, mode, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", change)
			e.Origin.Handle(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Retry-After", "40.0")
				w.Header().Set("X-RateLimit-Remaining", "0")
				w.Header().Set("Content-Type", "text/plain")
				w.WriteHeader(http.StatusTooManyRequests)
				io.WriteString(w, "enough")
			})
			for i, method := range []string{"GET", "GET", "HEAD", "PUT"} {
				w := e.Do(method, "/thing/busy", "")
				if h := w.Header; w.Status != 429 || h.Get("Retry-After") != "40" ||
					h.Get("X-RateLimit-Remaining") != "0" || method != "HEAD" && w.Body != "enough" {
					t.Errorf("%s: %d %v %s", method, w.Status, h, w.Body)
				}
				if count := e.Origin.Count(); count != i+1 {
					t.Errorf("%s: the origin got %d requests, want %d: a 429 is not stored", method, count, i+1)
				}
			}
		})
	}
}

// The API's refusals reach the client with all of their headers.
func TestRefusalsArePassedOn(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		for _, status := range []int{401, 402, 403, 451, 500, 503} {
			e.Origin.Handle(func(w http.ResponseWriter, _ *http.Request) {
				w.Header().Set("Retry-After", "Fri, 02 Jan 2026 03:05:05 GMT")
				w.Header().Set("X-RateLimit-Remaining", "9")
				w.WriteHeader(status)
			})
			for _, method := range []string{"GET", "PUT"} {
				w := e.Do(method, "/a", "")
				if h := w.Header; w.Status != status || h.Get("Retry-After") != "Fri, 02 Jan 2026 03:05:05 GMT" ||
					h.Get("X-RateLimit-Remaining") != "9" {
					t.Errorf("%s: %d %v, want %d", method, w.Status, h, status)
				}
			}
		}
	})
}

// A stale copy is better than a 429, for a HEAD too.
func TestStaleCopyInsteadOfRateLimit(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(rig.Respond(200, "copy", "Cache-Control", "max-age=60"))
		e.Get("/a")
		n.Skip(10 * time.Minute)
		e.Origin.Handle(rig.Respond(http.StatusTooManyRequests, ""))
		for _, method := range []string{"GET", "HEAD"} {
			if w := e.Do(method, "/a", ""); w.Status != 200 || !edgetest.HasAge(w.Header, 600) {
				t.Errorf("%s: %d %v", method, w.Status, w.Header)
			}
		}
	})
}

// The origin's Server-Timing is kept next to the edge's.
func TestServerTimingOfTheOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(rig.Respond(200, "", "Cache-Control", "max-age=60", "Server-Timing", "db;dur=53"))
		for i, method := range []string{"GET", "GET", "PUT"} {
			timing := strings.Join(e.Do(method, "/a", "").Header["Server-Timing"], ", ")
			// a hit spends no time at the origin
			if strings.Contains(timing, "db;dur=53") != (i != 1) || !strings.Contains(timing, "route;dur=") {
				t.Errorf("%s: Server-Timing %q", method, timing)
			}
		}
	})
}

// If-Match works with the ETag of a compressed response, although the origin only knows its own ETag.
func TestEditAfterCompressedRead(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		var ifMatch string
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			ifMatch = r.Header.Get("If-Match")
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set("ETag", `"v1"`)
			io.WriteString(w, strings.Repeat(`{"a":1}`, 1000))
		})
		tag := e.Get("/a", "Accept-Encoding", "gzip").Header.Get("ETag")
		if e.Do("PUT", "/a", "x", "If-Match", tag); tag != `"v1-gzip"` || ifMatch != `"v1-gzip", "v1"` {
			t.Errorf("read as %s, the origin got If-Match: %s", tag, ifMatch)
		}
		if e.Do("PUT", "/a", "x", "If-Match", `"my-file"`); ifMatch != `"my-file"` {
			t.Errorf("the origin got If-Match: %s", ifMatch)
		}
	})
}
