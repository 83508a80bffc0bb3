package sources_test

import (
	"context"
	"crypto/tls"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// Two edges that fetch from each other do not deadlock. The origin holds both requests before it returns 503, so
// that both flights overlap.
func TestEdgesDoNotDeadlock(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.After(100*time.Millisecond, rig.Respond(503, "")))
		n.Edges("europe-1", "asia-1")

		var clients sync.WaitGroup
		for _, e := range n.Nodes() {
			clients.Go(func() {
				if w := e.Get("/thing/d"); w.Took > time.Second {
					t.Errorf("%s: got %v; each edge's flight waits for the other's", e.Name, w)
				}
			})
		}
		clients.Wait()
	})
}

// HTTP and HTTPS have separate keys.
func TestSchemesHaveSeparateKeys(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "X-Forwarded-Proto")
			if r.Header.Get("X-Forwarded-Proto") != "https" {
				http.Redirect(w, r, "https://europe.test/a", http.StatusMovedPermanently)
				return
			}
			io.WriteString(w, "secure")
		})
		e.Get("/a")
		r := e.NewRequest("GET", "/a", nil)
		r.TLS = new(tls.ConnectionState)
		w := e.Send(r)
		if w.Status != 200 {
			t.Errorf("the https client gets %d to %s (%s): a redirect loop", w.Status, w.Header.Get("Location"),
				w.CacheStatus())
		}
	})
}

// An aborted response is counted and logged.
func TestAbortedResponseIsLogged(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		log := n.NewAccessLog()
		e := n.Edge("europe-1", log.Attach)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			io.WriteString(w, "part")
			http.NewResponseController(w).Flush()
			panic(http.ErrAbortHandler)
		})
		e.Do("POST", "/other", "")
		lines := log.Take()
		if !slices.ContainsFunc(lines, func(line rig.LogLine) bool { return line["target"] == "/other" }) {
			t.Errorf("access log: %v", lines)
		}
	})
}

// An error in the client's body is not reported as an origin failure.
func TestBodyErrorIsNotOriginFailure(t *testing.T) {
	for _, length := range []int64{100, 5 << 20} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1")
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
			r := httptest.NewRequest("POST", "/other", &cutBody{50})
			r.ContentLength, r.RemoteAddr, r.Host = length, "127.0.0.1:5", "europe.test"
			w := e.Send(r)
			if len(e.Failures()) > 0 || w.Status >= 500 {
				t.Errorf("length %d: %d; reported failures: %v", length, w.Status, e.Failures())
			}
		})
	}
}

// A Link that another edge added is not stored.
func TestPeerHeadersAreNotStored(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Link", `<http://europe.test/a>; rel="alternate"`)
			w.Header().Set("Via", "1.1 asia-1")
			w.Header().Set("Cache-Status", "asia-1; hit; ttl=10")
			io.WriteString(w, "x")
		})
		w := e.Get("/a")
		if l := w.Header.Get("Link"); l != "" {
			t.Errorf("Link %q, written by a peer for this node, goes to the client and to store", l)
		}
		if v := strings.Join(w.Header.Values("Via"), ", "); !strings.Contains(v, "asia-1") {
			t.Errorf("Via %q lost the hop before (RFC 9110 .7.6.3)", v)
		}
		if v := w.CacheStatus(); !strings.Contains(v, "asia-1") {
			t.Errorf("Cache-Status %q is not appended", v)
		}
	})
}

// The routing cookie is kept when the API sets a cookie too.
func TestRoutingCookieIsKept(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(rig.Respond(200, "x", "Set-Cookie", "a=b"))
		w := e.Get("/thing/x?redirect=no", "Sec-Fetch-Mode", "navigate", "Accept", "text/html")
		if c := strings.Join(w.Header.Values("Set-Cookie"), "; "); !strings.Contains(c, edgetest.StayCookie) ||
			!strings.Contains(c, "a=b") {
			t.Errorf("Set-Cookie %q", c)
		}
	})
}

// A request whose body was consumed is not retried at another region.
func TestBodyUsedUp(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var got atomic.Value
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
			b,
				_ := io.ReadAll(r.Body)
			got.Store(string(b))
		})
		w := e.Do("GET", "/a", "hello", "Range", "bytes=0-1")
		if g, _ := got.Load().(string); w.Status == 200 && g != "hello" {
			t.Errorf("%d, the region got body %q", w.Status, g)
		}
	})
}

// only-if-cached also applies to uncacheable requests.
func TestOnlyIfCachedPassed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		w := e.Get("/thing/x", "Cache-Control", "only-if-cached", "Authorization", "Basic x")
		if w.Status != 504 || e.Origin.Count() != 0 {
			t.Errorf("%d, the origin got %d requests (RFC 9111 .5.2.1.7)", w.Status, e.Origin.Count())
		}
	})
}

// A malformed chunk from the client is not reported as an origin failure.
func TestMalformedChunkIsNotOriginFailure(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
		c, in := e.Connect()
		io.WriteString(c, "POST /other HTTP/1.1\r\nHost: europe.test\r\nTransfer-Encoding: "+
			"chunked\r\n\r\n5\r\nhello\r\nzz\r\n")
		line, _ := in.ReadString('\n')
		if len(e.Failures()) > 0 {
			t.Errorf("client sees %.30q; reported failures: %v", line, e.Failures())
		}
	})
}

func TestRaceOnReplay(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("early", func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(500)
			http.NewResponseController(w).Flush()
			io.CopyN(io.Discard, r.Body, 1<<20)
		})
		n.Origin("good", rig.Respond(200, "{}"))
		e := n.Edge("europe-1")
		body := `{"ids":["` + strings.Repeat("a", 3<<20) + `"]}`
		for range 5 {
			e.Post("/thing", body, "Cache-Control", "no-cache")
		}
	})
}

// lateStore delays the first miss.
type lateStore struct {
	store.Store
	n    atomic.Int64
	gate chan struct{}
	in   chan struct{}
}

func (s *lateStore) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	r, tier, ok := s.Store.Get(ctx, key)
	if s.n.Add(1) == 1 {
		close(s.in)
		<-s.gate
	}
	return r, tier, ok
}

// A miss just before another flight ends does not start a second fetch.
func TestMissThenFlightEnded(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		late := &lateStore{gate: make(chan struct{}), in: make(chan struct{})}
		e := n.Edge("europe-1", func(c *rig.Config) { late.Store = c.Tiers.Memory; c.SetStore(late) })
		var wg sync.WaitGroup
		wg.Go(func() { e.Get("/thing/x") })
		<-late.in
		e.Get("/thing/x")
		close(late.gate)
		wg.Wait()
		if count := e.Origin.Count(); count != 1 {
			t.Errorf("two concurrent requests for one cold key: the origin got %d requests", count)
		}
	})
}

// The origin's own address is removed from Location.
func TestLocationOfTheOrigin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			http.Redirect(w, r, "http://"+r.Host+"/new?x=1", http.StatusMovedPermanently)
		})
		for _, method := range []string{"GET", "GET", "PUT"} {
			if l := e.Do(method, "/old", "").Header.Get("Location"); l != "/new?x=1" {
				t.Errorf("%s: Location %q", method, l)
			}
		}
		if w := e.Do("TRACE", "/old", ""); w.Status != http.StatusMethodNotAllowed {
			t.Errorf("TRACE: %d", w.Status)
		}
	})
}

// Many origins treat underscores in header names as hyphens.
func TestUnderscores(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		var got atomic.Value
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { got.Store(r.Header.Clone()) })
		e.Get("/a", "X_forwarded_host", "evil.test", "X_real-Ip", "192.0.2.1", "X_rewrite_url", "/b", "X_own", "1")
		for name := range got.Load().(http.Header) {
			if strings.Contains(name, "_") != (name == "X_own") && strings.HasPrefix(name, "X_") {
				t.Errorf("the origin received %s", name)
			}
		}
		if got.Load().(http.Header).Get("X_own") == "" {
			t.Error("other fields are the client's own")
		}
	})
}

// A truncated response does not look complete to a half-closed client.
func TestCutForHalfClosedClient(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			io.WriteString(w, "begin")
			http.NewResponseController(w).Flush()
			select {
			case <-r.Context().Done():
			case <-time.After(time.Second):
			}
			io.WriteString(w, "end")
		})
		c, in := e.Connect()
		io.WriteString(c, "GET /a HTTP/1.1\r\nHost: europe.test\r\nRange: bytes=0-\r\n\r\n")
		resp, err := http.ReadResponse(in, nil)
		if err != nil {
			t.Fatal(err)
		}
		first := make([]byte, 5)
		io.ReadFull(resp.Body, first)
		c.CloseWrite()
		if rest, err := io.ReadAll(resp.Body); err == nil && string(rest) != "end" {
			t.Errorf("%q looks complete", string(first)+string(rest))
		}
	})
}

// All Cookie lines are forwarded.
func TestCookieLines(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			io.WriteString(w, strings.Join(r.Header["Cookie"], "|"))
		})
		w := e.Get("/a", "Cookie", "a=1; redirect_mirror=no", "Cookie", "b=2")
		if w.Body != "a=1; b=2" {
			t.Errorf("the origin received %q", w.Body)
		}
	})
}
