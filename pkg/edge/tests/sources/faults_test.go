package sources_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A stale response is served instead of the origin's 429.
func Test429WithStaleCopy(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Get("/thing/x")
		n.Skip(10 * time.Minute)
		e.Origin.Handle(rig.Respond(429, ""))
		if w := e.Get("/thing/x"); w.Status != 200 {
			t.Errorf("%d %s; %s", w.Status, w.Body, w.CacheStatus())
		}
	})
}

// If the first origin hangs, the second is tried.
func TestHangingFirstOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("first", rig.Hang)
		n.Origin("second", rig.Echo)

		if w := n.Edge("europe-1", edgetest.WithTimeout(2*time.Second)).Get("/thing/x"); w.Status != 200 {
			t.Errorf("got %v, want the second origin's 200", w)
		}
	})
}

// A cacheable 5xx does not replace a good response.
func Test5xxKeepsGoodCopy(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Get("/thing/x")
		n.Skip(10 * time.Minute)
		e.Origin.Handle(rig.Respond(503, "broken", "Cache-Control", "max-age=10"))
		if w := e.Get("/thing/x"); w.Status != 200 {
			t.Errorf("first: %d", w.Status)
		}
		if w := e.Get("/thing/x"); w.Status != 200 {
			t.Errorf("second: %d %s %s: the stale copy was replaced by the error", w.Status, w.Body, w.CacheStatus())
		}
	})
}

// A truncated chunked body does not look complete.
func TestCutLongBody(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "text/plain")
			io.WriteString(w, strings.Repeat("x", httpcache.MaxBody+4096))
			http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		})
		resp := e.Open(e.NewRequest("GET", "/thing/x", nil))
		count, err := io.Copy(io.Discard, resp.Body)
		resp.Body.Close()
		if err == nil {
			t.Errorf("%d bytes of a cut body, read without error (status %d)", count, resp.StatusCode)
		}
	})
}

// The handler returns when the client leaves a stalled download.
func TestClientLeavesStalledRest(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", edgetest.WithTimeout(time.Hour))
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			edgetest.Flushing{ResponseWriter: w}.Write(edgetest.LongText()[:httpcache.MaxBody+4096])
			rig.Hang(w, r)
		})

		var returned atomic.Bool
		e.Handle(func(w http.ResponseWriter, r *http.Request) {
			defer returned.Store(true)
			e.ServeHTTP(w, r)
		})

		body := e.Open(e.NewRequest("GET", "/thing/x", nil)).Body
		io.CopyN(io.Discard, body, httpcache.MaxBody)
		body.Close()
		n.Await(returned.Load)
	})
}

// A client's X-Forwarded-* headers cannot poison the cache.
func TestPlainForwardedPoisoning(t *testing.T) {
	for _, name := range []string{"X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Prefix", "X-Forwarded-Port",
		"X-Original-Url", "X-Rewrite-Url"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue, edgetest.TrustingNoProxy)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Cache-Control", "max-age=60")
				fmt.Fprintf(w, "%s=%s", name, r.Header.Get(name))
			})
			e.Get("/a", name, "evil.example")
			if w := e.Get("/a"); strings.Contains(w.Body, "evil") {
				t.Errorf("the next client gets %q (%s)", w.Body, w.CacheStatus())
			}
		})
	}
}

type cutBody struct{ n int }

func (c *cutBody) Read(p []byte) (int, error) {
	if c.n == 0 {
		return 0, io.ErrUnexpectedEOF
	}
	n := min(c.n, len(p))
	c.n -= n
	return n, nil
}

// A truncated request body is not reported as an origin failure.
func TestTruncatedUploadIsNotOriginFailure(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
		for range 3 {
			c, in := e.Connect()
			fmt.Fprintf(c, "POST /other HTTP/1.1\r\nHost: europe.test\r\nContent-Length: 100\r\n\r\nshort")
			c.CloseWrite()
			io.Copy(io.Discard, in)
		}
		if len(e.Failures()) > 0 {
			t.Errorf("reported failures: %v", e.Failures())
		}
	})
}

// The API's Link header is kept next to the link to the nearest region.
func TestAPILinkIsKept(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(200, "{}", "Link", `</thing/x?page=2>; rel="next"`))
		w := e.Get("/thing/x", "X-Forwarded-For", "133.39.1.1", "Host", "rest.test")
		if l := strings.Join(w.Header.Values("Link"), ", "); !strings.Contains(l, "next") {
			t.Errorf("Link %q", l)
		}
	})
}

// The query is escaped in Link.
func TestLinkInjection(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1")
		c, in := e.Connect()
		defer c.Close()
		fmt.Fprintf(c, "GET /thing/x?a>;rel=\"x\",<https://evil.example/e.css>;rel=stylesheet;x=\"y HTTP/1.1\r\nHost: "+
			"rest.test\r\nX-Forwarded-For: 133.39.1.1\r\nConnection: close\r\n\r\n")
		resp, err := http.ReadResponse(in, nil)
		if err != nil {
			t.Fatal(err)
		}
		if l := resp.Header.Get("Link"); strings.Contains(l, ",<https://evil.example/e.css>;rel=stylesheet") {
			t.Errorf("status %d Link: %s", resp.StatusCode, l)
		}
	})
}

// Without a catalogue, HEAD keeps the origin's Content-Length.
func TestPlainHeadLength(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Length", "5")
			if r.Method != "HEAD" {
				io.WriteString(w, "hello")
			}
		})
		if w := e.Do("HEAD", "/a", ""); w.Header.Get("Content-Length") == "0" {
			t.Errorf("Content-Length %q, the origin said 5", w.Header.Get("Content-Length"))
		}
	})
}

// Hanging origins that are known to be down cause 503, not 504.
func TestLostHangingOriginIs503(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Hang)
		e.See("origin", health.Unreachable)
		if w := e.Get("/thing/x"); w.Status != 503 {
			t.Errorf("%d, want 503: nothing answered, and the client did not run out of time", w.Status)
		}
	})
}

// A dial timeout causes 503, not 504.
func TestDialTimeoutIs503(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Isolate()
		if w := e.Get("/a"); w.Status != 503 {
			t.Errorf("%d %s", w.Status, w.Body)
		}
	})
}

// An uncacheable request does not wait the full timeout for origins that are down.
func TestPassFailsFastWhenOriginIsDown(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", edgetest.WithTimeout(5*time.Second))
		e.Origin.Handle(rig.Hang)
		e.See("origin", health.Unreachable)
		start := time.Now()
		w := e.Get("/thing/x", "Authorization", "Basic x")
		if d := time.Since(start); d > 2*time.Second {
			t.Errorf("%d after %s", w.Status, d)
		}
	})
}

// An invalid status does not become an empty 200.
func TestOddStatus(t *testing.T) {
	for _, line := range []string{"099 X", "000 X", "101 Switching Protocols"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			e.Origin.Handle(edgetest.SendRaw("HTTP/1.1 " + line + "\r\nContent-Length: 2\r\nConnection: close\r\n\r\nhi"))
			if w := e.Get("/thing/x"); w.Status != 502 {
				t.Errorf("stored path, status line %q: %d %q", line, w.Status, w.Body)
			}
			if w := e.Do("POST", "/other", ""); w.Status != 502 {
				t.Errorf("passed through, status line %q: %d %q", line, w.Status, w.Body)
			}
		})
	}
}

// A JSONP callback must be an identifier.
func TestOddCallback(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		for _, cb := range []string{"a%20b", "alert(1)", "var", strings.Repeat("a", 500)} {
			w := e.Get("/thing/x.jsonp?callback=" + cb)
			if w.Status == 200 && len(w.Body) == 0 {
				t.Errorf("callback %.20s: empty 200 %v", cb, w.Header)
			}
		}
	})
}

// An unconditional request never gets a 304.
func TestForeign304(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(304, ""))
		if w := e.Get("/thing/x"); w.Status == 304 {
			t.Errorf("304 for an unconditional request")
		}
	})
}

// The loop guard also covers methods that the router does not know.
func TestUnknownMethodLoops(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if e.Origin.Count() <= 50 {
				e.ServeHTTP(w, r)
			}
		})

		if w := e.Do("PROPFIND", "/other", ""); e.Origin.Count() > 10 {
			t.Errorf("PROPFIND went round %d times: %v", e.Origin.Count(), w)
		}
	})
}

// A safe POST of 1 to 4 MiB is retried at the next origin.
func TestLongSafePostNextOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("bad", func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			panic(http.ErrAbortHandler)
		})
		n.Origin("good", rig.Echo)
		e := n.Edge("europe-1")
		body := `{"ids":["` + strings.Repeat("a", 2<<20) + `"]}`
		if w := e.Post("/thing", body); w.Status != 200 {
			t.Errorf("%d %.100s", w.Status, w.Body)
		}
	})
}

// Rate limit headers are also removed from responses that are not stored.
func TestRateLimitHeadersAreDropped(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(200, "{}", "X-RateLimit-Remaining", "7", "Cache-Control", "no-store"))
		if w := e.Get("/thing/x"); w.Header.Get("X-RateLimit-Remaining") != "" {
			t.Errorf("X-RateLimit-Remaining %s", w.Header.Get("X-RateLimit-Remaining"))
		}
	})
}
