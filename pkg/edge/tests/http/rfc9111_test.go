package http_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/rig"
)

// These tests cover the RFC 9111 behaviour that the request path adds to pkg/protocol/rfc9111.

func TestPostAnswersGet_RFC9110_9_3_3(t *testing.T) {
	for _, c := range []struct {
		name, location, cacheControl string
		status                       int
		want                         string // Cache-Status of the GET
	}{
		{"stored", "/a?x=1", "max-age=60", 200, "hit"},
		{"absolute", "http://europe.test/a?x=1", "max-age=60", 200, "hit"},
		{"another place", "/b", "max-age=60", 200, "fwd=uri-miss"},
		{"another host", "http://asia.test/a?x=1", "max-age=60", 200, "fwd=uri-miss"},
		{"without Content-Location", "", "max-age=60", 200, "fwd=uri-miss"},
		{"without freshness", "/a?x=1", "public", 200, "fwd=uri-miss"},
		{"private", "/a?x=1", "private, max-age=60", 200, "fwd=uri-miss"},
		{"not 200", "/a?x=1", "max-age=60", 201, "fwd=uri-miss"},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Peer("asia-1", nil)
			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", c.cacheControl)
				if r.Method == "POST" {
					if c.location != "" {
						w.Header().Set("Content-Location", c.location)
					}
					w.WriteHeader(c.status)
				}
				io.WriteString(w, r.Method)
			})
			e.Get("/a?x=1")
			e.Do("POST", "/a?x=1", "body")
			w := e.Get("/a?x=1")
			if got := w.CacheStatus(); !strings.HasPrefix(got, "europe-1; "+c.want) ||
				(w.Body == "POST") != (c.want == "hit") {
				t.Errorf("%s: %s %s", c.name, got, w.Body)
			}
			if w := e.Do("POST", "/a?x=1", "body"); w.Body != "POST" || w.IsHit() {
				t.Errorf("%s: a POST is answered by %s %s", c.name, w.CacheStatus(), w.Body)
			}
		})
	}
}

func TestHead_RFC9111_4_3_5(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		etag, length, x, cacheControl := `"v1"`, "5", "1", "max-age=60"
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", etag)
			w.Header().Set("X", x)
			w.Header().Set("Content-Length", length)
			w.Header().Set("Cache-Control", cacheControl)
			if r.Method == "GET" {
				io.WriteString(w, "hello")
			}
		})
		e.Get("/a")
		n.Skip(2 * time.Minute)
		x, cacheControl = "2", "max-age=3600"
		if w := e.Do("HEAD", "/a", ""); w.Header.Get("X") != "2" || e.Origin.Count() != 2 ||
			e.Origin.Requests()[1].Method != "HEAD" {
			t.Errorf("a stale response: %v", w.Header)
		}
		if w := e.Get("/a"); !strings.Contains(w.CacheStatus(), "; hit; ttl=") ||
			w.Header.Get("X") != "2" || w.Body != "hello" {
			t.Errorf("updated: %v %s", w.Header, w.Body)
		}
		if w := e.Do("HEAD", "/a", ""); !w.IsHit() || w.Header.Get("Content-Length") != "5" || len(w.Body) != 0 {
			t.Errorf("HEAD of a fresh one: %v", w.Header)
		}
		n.Skip(2 * time.Hour)
		etag, length = `"v2"`, "6"
		e.Do("HEAD", "/a", "")
		length = "5"
		if w := e.Get("/a"); !strings.Contains(w.CacheStatus(), "fwd=uri-miss; fwd-status=200") {
			t.Errorf("after a HEAD with different validators: %v", w.Header)
		}
	})
}

func TestAuthorization_RFC9111_3_5(t *testing.T) {
	for cacheControl, want := range map[string]string{
		"max-age=60": "fwd=uri-miss", "max-age=60, public": "hit", "max-age=60, must-revalidate": "hit", "s-maxage=60": "hit",
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", cacheControl)
				io.WriteString(w, r.Header.Get("Authorization"))
			})
			if w := e.Get("/a", "Authorization", "Basic x"); w.Body != "Basic x" {
				t.Errorf("%s: the origin saw Authorization %q", cacheControl, w.Body)
			}
			if w := e.Get("/a"); !strings.HasPrefix(w.CacheStatus(), "europe-1; "+want) {
				t.Errorf("%s: %s", cacheControl, w.CacheStatus())
			}
		})
	}
}

// A response that sets a cookie is stored only without a catalogue and with an explicit lifetime. A hit has no cookie.
func TestSetCookie(t *testing.T) {
	for _, c := range []struct {
		name, field, value string
		mode               rig.Option
		hit                bool
	}{
		{"none", "Cache-Control", "max-age=60", rig.NoCatalogue, true},
		{"none, heuristic freshness", "Last-Modified", "Mon, 02 Jan 1995 15:04:05 GMT", rig.NoCatalogue, false},
		{"auto", "Cache-Control", "max-age=60", nil, false},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", c.mode)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set(c.field, c.value)
				w.Header().Set("Set-Cookie", "a=b")
			})
			e.Get("/other")
			w := e.Get("/other")
			if hit := w.IsHit(); hit != c.hit || (w.Header.Get("Set-Cookie") == "a=b") == hit {
				t.Errorf("%s: %v", c.name, w.Header)
			}
		})
	}
}

// A GET with a body bypasses the cache.
func TestGetWithContent(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			io.Copy(w, r.Body)
		})
		for _, body := range []string{"one", "two", "", "three"} {
			if w := e.Do("GET", "/a", body); w.Body != body {
				t.Errorf("%q: %q (%s)", body, w.Body, w.CacheStatus())
			}
		}
	})
}

// Interim responses reach the requesting client and are not stored (RFC 9110 .15.2).
func TestInterim_RFC9110_15_2(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(http.StatusProcessing)
			w.Header().Set("Link", "</a.css>; rel=preload")
			w.Header().Set("X-Early", "1")
			w.WriteHeader(http.StatusEarlyHints)
			w.Header().Del("Link")
			w.Header().Del("X-Early")
			w.Header().Set("Cache-Control", "max-age=60")
			io.WriteString(w, "x")
		})
		ask := func(method, version string) (heads []string) {
			t.Helper()
			c, in := e.Connect()
			fmt.Fprintf(c, "%s /a HTTP/%s\r\nHost: europe.test\r\nConnection: close\r\n\r\n", method, version)
			text, err := io.ReadAll(in)
			if err != nil {
				t.Fatal(err)
			}
			for head := range strings.SplitSeq(string(text), "\r\n\r\n") {
				if strings.HasPrefix(head, "HTTP/") {
					heads = append(heads, head)
				}
			}
			return heads
		}
		first := ask("GET", "1.1")
		if len(first) != 3 || !strings.HasPrefix(first[0], "HTTP/1.1 102") || !strings.HasPrefix(first[1], "HTTP/1.1 103") ||
			!strings.Contains(first[1], "X-Early: 1") || !strings.Contains(first[1], "Link: </a.css>") ||
			strings.Contains(first[2], "X-Early") {
			t.Errorf("the first: %q", first)
		}
		if hit := ask("GET", "1.1"); len(hit) != 1 || !strings.Contains(hit[0], "; hit") ||
			strings.Contains(hit[0], "X-Early") {
			t.Errorf("from store: %q", hit)
		}
		if passed := ask("DELETE", "1.1"); len(passed) != 3 {
			t.Errorf("passed on: %q", passed)
		}
		if old := ask("GET", "1.0"); len(old) != 1 {
			t.Errorf("HTTP/1.0 knows none: %q", old)
		}
	})
}

// A cache is only disconnected after a failed attempt (.4.2.4).
func TestDisconnected_RFC9111_4_2_4(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		answers := func(cacheControl, body string) {
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", cacheControl)
				io.WriteString(w, body)
			})
		}
		breaks := func() { e.Origin.Handle(rig.Abort) }
		answers("max-age=60", "1")
		e.Get("/a")
		e.See(e.Origin.Name, "unreachable")
		n.Skip(2 * time.Minute)
		answers("max-age=60", "2")
		if w := e.Get("/a"); w.Body != "2" {
			t.Errorf("the working origin got no request: %s", w.CacheStatus())
		}
		n.Skip(2 * time.Minute)
		breaks()
		if w := e.Get("/a"); w.Body != "2" || !strings.Contains(w.CacheStatus(), "stale-if-error") {
			t.Errorf("disconnected: %d %s", w.Status, w.CacheStatus())
		}
		for i, cacheControl := range []string{"max-age=60, must-revalidate", "max-age=60, proxy-revalidate", "s-maxage=60",
			"no-cache"} {
			answers(cacheControl, "x")
			e.Get(fmt.Sprint("/", i))
			n.Skip(2 * time.Minute)
			breaks()
			if w := e.Get(fmt.Sprint("/", i)); w.Status < 500 {
				t.Errorf("%s: %d %s", cacheControl, w.Status, w.CacheStatus())
			}
		}
	})
}

// Trailers of a forwarded response reach clients that accept them.
func TestTrailers_RFC9110_6_5(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Trailer", "X-Sum")
			io.WriteString(w, "TE: "+r.Header.Get("TE"))
			w.Header().Set("X-Sum", "7")
		})
		for te, want := range map[string]string{"": "", "trailers": "7", "gzip, Trailers": "7", "gzip": ""} {
			resp := e.Open(e.NewRequest("POST", "/a", strings.NewReader("x"), "TE", te))
			body, err := io.ReadAll(resp.Body)
			resp.Body.Close()
			asked := map[bool]string{true: "TE: trailers", false: "TE: "}[want != ""]
			if err != nil || resp.Trailer.Get("X-Sum") != want || string(body) != asked {
				t.Errorf("TE %q: %q, trailer %v, %v", te, body, resp.Trailer, err)
			}
		}
	})
}

// Like GET, HEAD gets a stale response when the origin fails.
func TestHeadWhileDisconnected_RFC9111_4_2_4(t *testing.T) {
	for name, fail := range map[string]http.HandlerFunc{
		"an error": rig.Respond(500, ""),
		"nothing":  rig.Abort,
	} {
		for _, method := range []string{"GET", "HEAD"} {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				e := n.Edge("europe-1", rig.NoCatalogue)
				e.Origin.Handle(rig.Respond(200, "hello", "Cache-Control", "max-age=60"))
				e.Get("/a")
				n.Skip(2 * time.Minute)
				e.Origin.Handle(fail)
				if w := e.Do(method, "/a", ""); w.Status != 200 || w.Header.Get("Content-Length") != "5" ||
					w.Header.Get("Age") == "" ||
					!strings.Contains(w.CacheStatus(), "fwd=stale") {
					t.Errorf("%s, %s: %d %v", name, method, w.Status, w.Header)
				}
			})
		}
	}
}

// Cache-Status has fwd only if the request was forwarded (RFC 9211 .2.2).
func TestNotForwarded_RFC9211_2_2(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		for _, tc := range [][]string{
			{"GET", "/thing/x", "Cache-Control", "only-if-cached"},
			{"GET", "/thing/x?callback=1;content-type=text/javascript"},
			{"TRACE", "/thing/x"},
			{"GET", "/thing/x", "Authorization", "Basic x", "Cache-Control", "only-if-cached"},
		} {
			w := e.Do(tc[0], tc[1], "", tc[2:]...)
			if cs := w.CacheStatus(); w.Status < 400 || e.Origin.Count() != 0 || strings.Contains(cs, "fwd") ||
				!strings.Contains(cs, "europe-1") {
				t.Errorf("%v: %d %s", tc, w.Status, cs)
			}
		}
		e.Origin.Handle(rig.Respond(http.StatusTooManyRequests, ""))
		if w := e.Get("/thing/x"); w.Status != 429 || !strings.Contains(w.CacheStatus(), "fwd=uri-miss") {
			t.Errorf("forwarded: %d %v", w.Status, w.Header)
		}
	})
}
