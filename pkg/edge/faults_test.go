package edge_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/internal/teststall"
)

// A stale response is served instead of the origin's 429.
func Test429WithStaleCopy(t *testing.T) {
	s := newEdge(t)
	s.request("GET", "/thing/x", "")
	s.clock.Store(int64(10 * time.Minute))
	s.origin.set(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(429) })
	if w := s.request("GET", "/thing/x", ""); w.Code != 200 {
		t.Errorf("%d %s; %s", w.Code, w.Body, w.Header().Get("Cache-Status"))
	}
}

// If the first origin hangs, the second is tried.
func TestHangingFirstOrigin(t *testing.T) {
	teststall.Repeat(t, testHangingFirstOrigin)
}

func testHangingFirstOrigin(t testing.TB) {
	hang := hangingServer(t)
	s := newEdge(t, withTimeout(2*time.Second))
	u, _ := url.Parse(hang.URL)
	s.edge.Origins = append([]*url.URL{u}, s.edge.Origins...)
	s.edge.Refresh()
	start := time.Now()
	w := s.request("GET", "/thing/x", "")
	s.world.mu.Lock()
	defer s.world.mu.Unlock()
	if w.Code != 200 {
		t.Errorf("%d after %s (second origin got %d requests; failures reported to health: %v): %s", w.Code,
			time.Since(start), s.origin.total(), s.world.failed, w.Body)
	}
}

// A cacheable 5xx does not replace a good response.
func Test5xxKeepsGoodCopy(t *testing.T) {
	s := newEdge(t)
	s.request("GET", "/thing/x", "")
	s.clock.Store(int64(10 * time.Minute))
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=10")
		w.WriteHeader(503)
		io.WriteString(w, "broken")
	})
	if w := s.request("GET", "/thing/x", ""); w.Code != 200 {
		t.Errorf("first: %d", w.Code)
	}
	if w := s.request("GET", "/thing/x", ""); w.Code != 200 {
		t.Errorf("second: %d %s %s: the stale copy was replaced by the error", w.Code, w.Body, w.Header().Get("Cache-Status"))
	}
}

// A truncated chunked body does not look complete.
func TestCutLongBody(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/plain")
		io.WriteString(w, strings.Repeat("x", httpcache.MaxBody+4096))
		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	})
	srv := httptest.NewServer(s.edge)
	defer srv.Close()
	resp, err := http.Get(srv.URL + "/thing/x")
	if err != nil {
		t.Fatal(err)
	}
	n, err := io.Copy(io.Discard, resp.Body)
	resp.Body.Close()
	if err == nil {
		t.Errorf("%d bytes of a cut body, read without error (status %d)", n, resp.StatusCode)
	}
}

// The handler returns when the client leaves a stalled download.
func TestClientLeavesStalledRest(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	gone := make(chan struct{})
	s := newEdge(t, withTimeout(time.Hour))
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, strings.Repeat("x", httpcache.MaxBody+4096))
		http.NewResponseController(w).Flush()
		select {
		case <-r.Context().Done():
			close(gone)
		case <-release:
		}
	})
	returned := make(chan struct{})
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		defer close(returned)
		s.edge.ServeHTTP(w, r)
	}))
	ctx, cancel := context.WithCancel(t.Context())
	req, _ := http.NewRequestWithContext(ctx, "GET", srv.URL+"/thing/x", nil)
	resp, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	io.CopyN(io.Discard, resp.Body, httpcache.MaxBody)
	cancel()
	resp.Body.Close()
	select {
	case <-returned:
	case <-time.After(time.Minute):
		t.Error("a minute after the client left, its handler still waits for the origin")
	}
	s.origin.Server.CloseClientConnections()
}

// A client's X-Forwarded-* headers cannot poison the cache.
func TestPlainForwardedPoisoning(t *testing.T) {
	for _, name := range []string{"X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Prefix", "X-Forwarded-Port",
		"X-Original-Url", "X-Rewrite-Url"} {
		s := newEdge(t, plainMode, func(c *edge.Config) { c.TrustedProxies = nil })
		s.origin.set(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			fmt.Fprintf(w, "%s=%s", name, r.Header.Get(name))
		})
		s.request("GET", "/a", "", name, "evil.example")
		if w := s.request("GET", "/a", ""); strings.Contains(w.Body.String(), "evil") {
			t.Errorf("the next client gets %q (%s)", w.Body, w.Header().Get("Cache-Status"))
		}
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
	s := newEdge(t)
	srv := httptest.NewServer(s.edge)
	defer srv.Close()
	s.origin.set(func(w http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
	for range 3 {
		c, err := net.Dial("tcp", srv.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(c, "POST /other HTTP/1.1\r\nHost: europe.test\r\nContent-Length: 100\r\n\r\nshort")
		c.(*net.TCPConn).CloseWrite()
		resp, err := http.ReadResponse(bufio.NewReader(c), nil)
		if err == nil {
			t.Logf("client sees %d", resp.StatusCode)
		}
		c.Close()
	}
	s.world.mu.Lock()
	defer s.world.mu.Unlock()
	if len(s.world.failed) > 0 {
		t.Errorf("reported failures: %v", s.world.failed)
	}
}

// The API's Link header is kept next to the link to the nearest region.
func TestAPILinkIsKept(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Link", `</thing/x?page=2>; rel="next"`)
		io.WriteString(w, "{}")
	})
	w := s.request("GET", "/thing/x", "", "X-Forwarded-For", "133.39.1.1", "Host", "rest.test")
	if l := strings.Join(w.Header().Values("Link"), ", "); !strings.Contains(l, "next") {
		t.Errorf("Link %q", l)
	}
}

// The query is escaped in Link.
func TestLinkInjection(t *testing.T) {
	s := newEdge(t)
	srv := httptest.NewServer(s.edge)
	defer srv.Close()
	c, err := net.Dial("tcp", srv.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	fmt.Fprintf(c, "GET /thing/x?a>;rel=\"x\",<https://evil.example/e.css>;rel=stylesheet;x=\"y HTTP/1.1\r\nHost: "+
		"rest.test\r\nX-Forwarded-For: 133.39.1.1\r\nConnection: close\r\n\r\n")
	resp, err := http.ReadResponse(bufio.NewReader(c), nil)
	if err != nil {
		t.Fatal(err)
	}
	if l := resp.Header.Get("Link"); strings.Contains(l, ",<https://evil.example/e.css>;rel=stylesheet") {
		t.Errorf("status %d Link: %s", resp.StatusCode, l)
	}
}

// Without a catalogue, HEAD keeps the origin's Content-Length.
func TestPlainHeadLength(t *testing.T) {
	s := newEdge(t, plainMode)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Length", "5")
		if r.Method != "HEAD" {
			io.WriteString(w, "hello")
		}
	})
	if w := s.request("HEAD", "/a", ""); w.Header().Get("Content-Length") == "0" {
		t.Errorf("Content-Length %q, the origin said 5", w.Header().Get("Content-Length"))
	}
}

// Hanging origins that are known to be down cause 503, not 504.
func TestLostHangingOriginIs503(t *testing.T) {
	t.Parallel()

	s := newEdge(t)
	u, _ := url.Parse(hangingServer(t).URL)
	s.edge.Origins = []*url.URL{u}
	s.world.set(topology.NodeID("asia-1"), health.Unreachable, s.edge)
	s.world.set(topology.OriginID(u), health.Unreachable, s.edge)
	if w := s.request("GET", "/thing/x", ""); w.Code != 503 {
		t.Errorf("%d, want 503: nothing answered, and the client did not run out of time", w.Code)
	}
}

// A dial timeout causes 503, not 504.
func TestDialTimeoutIs503(t *testing.T) {
	d := &net.Dialer{Timeout: time.Nanosecond}
	s2 := newEdge(t, plainMode, func(c *edge.Config) { c.Transport = &http.Transport{DialContext: d.DialContext} })
	s2.world.set(topology.NodeID("asia-1"), health.Unreachable, s2.edge)
	if w := s2.request("GET", "/a", ""); w.Code != 503 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

// An uncacheable request does not wait the full timeout for origins that are down.
func TestPassFailsFastWhenOriginIsDown(t *testing.T) {
	t.Parallel()
	teststall.Repeat(t, testPassFailsFastWhenOriginIsDown)
}

func testPassFailsFastWhenOriginIsDown(t testing.TB) {
	s := newEdge(t, withTimeout(5*time.Second))
	u, _ := url.Parse(hangingServer(t).URL)
	s.edge.Origins = []*url.URL{u}
	s.world.set(topology.NodeID("asia-1"), health.Unreachable, s.edge)
	s.world.set(topology.OriginID(u), health.Unreachable, s.edge)
	start := time.Now()
	w := s.request("GET", "/thing/x", "", "Authorization", "Basic x")
	if d := time.Since(start); d > 2*time.Second {
		t.Errorf("%d after %s", w.Code, d)
	}
}

// An invalid status does not become an empty 200.
func TestOddStatus(t *testing.T) {
	for _, line := range []string{"099 X", "000 X", "101 Switching Protocols"} {
		s := newEdge(t)
		raw := rawServer(t, "HTTP/1.1 "+line+"\r\nContent-Length: 2\r\nConnection: close\r\n\r\nhi")
		u, _ := url.Parse(raw.URL)
		s.edge.Origins = []*url.URL{u}
		s.world.set(topology.NodeID("asia-1"), health.Unreachable, s.edge)
		if w := s.request("GET", "/thing/x", ""); w.Code != 502 {
			t.Errorf("stored path, status line %q: %d %q", line, w.Code, w.Body)
		}
		if w := s.request("POST", "/other", ""); w.Code != 502 {
			t.Errorf("passed through, status line %q: %d %q", line, w.Code, w.Body)
		}
	}
}

// A JSONP callback must be an identifier.
func TestOddCallback(t *testing.T) {
	s := newEdge(t)
	for _, cb := range []string{"a%20b", "alert(1)", "var", strings.Repeat("a", 500)} {
		w := s.request("GET", "/thing/x.jsonp?callback="+cb, "")
		if w.Code == 200 && w.Body.Len() == 0 {
			t.Errorf("callback %.20s: empty 200 %v", cb, w.Header())
		}
	}
}

// An unconditional request never gets a 304.
func TestForeign304(t *testing.T) {
	s := newEdge(t)
	s.world.set(topology.NodeID("asia-1"), health.Unreachable, s.edge)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) { w.WriteHeader(304) })
	if w := s.request("GET", "/thing/x", ""); w.Code == 304 {
		t.Errorf("304 for an unconditional request")
	}
}

// The loop guard also covers methods that the router does not know.
func TestUnknownMethodLoops(t *testing.T) {
	var n atomic.Int64
	var e atomic.Pointer[edge.Edge]
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n.Add(1) > 50 {
			w.WriteHeader(200)
			return
		}
		e.Load().ServeHTTP(w, r)
	}))
	defer srv.Close()
	s := newEdge(t)
	u, _ := url.Parse(srv.URL)
	s.edge.Origins = []*url.URL{u}
	s.edge.Refresh()
	e.Store(s.edge)
	w := s.request("POST", "/other", "")
	t.Logf("POST: %d, %d rounds", w.Code, n.Load())
	n.Store(0)
	w = s.request("PROPFIND", "/other", "")
	if n.Load() > 10 {
		t.Errorf("PROPFIND went round %d times: %d", n.Load(), w.Code)
	}
}

// A safe POST of 1 to 4 MiB is retried at the next origin.
func TestLongSafePostNextOrigin(t *testing.T) {
	bad := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		panic(http.ErrAbortHandler)
	}))
	defer bad.Close()
	s := newEdge(t)
	u, _ := url.Parse(bad.URL)
	s.edge.Origins = append([]*url.URL{u}, s.edge.Origins...)
	s.world.set(topology.NodeID("asia-1"), health.Unreachable, s.edge)
	body := `{"ids":["` + strings.Repeat("a", 2<<20) + `"]}`
	if w := s.request("POST", "/thing", body, "Content-Type", "application/json"); w.Code != 200 {
		t.Errorf("%d %.100s", w.Code, w.Body)
	}
}

// Rate limit headers are also removed from responses that are not stored.
func TestRateLimitHeadersAreDropped(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-RateLimit-Remaining", "7")
		w.Header().Set("Cache-Control", "no-store")
		io.WriteString(w, "{}")
	})
	if w := s.request("GET", "/thing/x", ""); w.Header().Get("X-RateLimit-Remaining") != "" {
		t.Errorf("X-RateLimit-Remaining %s", w.Header().Get("X-RateLimit-Remaining"))
	}
}
