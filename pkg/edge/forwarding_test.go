package edge_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"log/slog"
	"net"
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
	"mirrornet/pkg/internal/teststall"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

// Two edges that fetch from each other do not deadlock. The origin holds both requests before it returns 503, so
// that both flights overlap.
func TestEdgesDoNotDeadlock(t *testing.T) {
	teststall.Repeat(t, testEdgesDoNotDeadlock)
}

func testEdgesDoNotDeadlock(t testing.TB) {
	var arrived sync.WaitGroup
	arrived.Add(2)
	var asked atomic.Int64
	origin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if asked.Add(1) <= 2 {
			arrived.Done()
			arrived.Wait()
		}
		w.WriteHeader(503)
	}))
	defer origin.Close()
	one := func(node string, reg region.Name) (*setup, *httptest.Server) {
		s := newEdge(t, withOrigins(t, origin.URL), withTimeout(4*time.Second), func(c *edge.Config) {
			c.Node, c.Region = node, reg
		})
		srv := httptest.NewServer(s.edge)
		t.Cleanup(srv.Close)
		return s, srv
	}
	a, as := one("europe-1", "europe")
	b, bs := one("asia-1", "asia")
	link := func(s *setup, self, other string, reg region.Name, url string) {
		s.world.mu.Lock()
		s.world.members = []edge.Member{{Node: self, Region: s.edge.Region, State: "alive", Self: true},
			{Node: other, Region: reg, State: "alive", Advertise: url}}
		s.world.states[topology.NodeID(other)] = probedNode(health.Serving)
		s.world.mu.Unlock()
		s.edge.Refresh()
	}
	link(a, "europe-1", "asia-1", "asia", bs.URL)
	link(b, "asia-1", "europe-1", "europe", as.URL)
	var wg sync.WaitGroup
	start := time.Now()
	var codes [2]int
	wg.Go(func() { codes[0] = a.request("GET", "/thing/d", "").Code })
	wg.Go(func() { codes[1] = b.request("GET", "/thing/d", "", "Host", "asia.test").Code })
	wg.Wait()
	if d := time.Since(start); d > time.Second {
		t.Errorf("%s, answers %v: each edge's flight waits for the other's (up to Timeout)", d, codes)
	}
}

// HTTP and HTTPS have separate keys.
func TestSchemesHaveSeparateKeys(t *testing.T) {
	s := newEdge(t, plainMode)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("Vary", "X-Forwarded-Proto")
		if r.Header.Get("X-Forwarded-Proto") != "https" {
			http.Redirect(w, r, "https://europe.test/a", http.StatusMovedPermanently)
			return
		}
		io.WriteString(w, "secure")
	})
	s.request("GET", "/a", "")
	r := httptest.NewRequest("GET", "/a", nil)
	r.RemoteAddr, r.Host, r.TLS = "127.0.0.1:5", "europe.test", &tls.ConnectionState{}
	w := httptest.NewRecorder()
	s.edge.ServeHTTP(w, r)
	if w.Code != 200 {
		t.Errorf("the https client gets %d to %s (%s): a redirect loop", w.Code, w.Header().Get("Location"),
			w.Header().Get("Cache-Status"))
	}
}

// An aborted response is counted and logged.
func TestAbortedResponseIsLogged(t *testing.T) {
	var log bytes.Buffer
	s := newEdge(t, func(c *edge.Config) { c.AccessLog = slog.New(slog.NewTextHandler(&log, nil)) })
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, "part")
		http.NewResponseController(w).Flush()
		panic(http.ErrAbortHandler)
	})
	func() {
		defer func() { recover() }()
		s.request("POST", "/other", "")
	}()
	if !strings.Contains(log.String(), "/other") {
		t.Errorf("access log: %q", log.String())
	}
}

// An error in the client's body is not reported as an origin failure.
func TestBodyErrorIsNotOriginFailure(t *testing.T) {
	for _, length := range []int64{100, 5 << 20} {
		s := newEdge(t)
		s.origin.set(func(w http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
		r := httptest.NewRequest("POST", "/other", &cutBody{50})
		r.ContentLength, r.RemoteAddr, r.Host = length, "127.0.0.1:5", "europe.test"
		w := httptest.NewRecorder()
		s.edge.ServeHTTP(w, r)
		s.world.mu.Lock()
		if len(s.world.failed) > 0 || w.Code >= 500 {
			t.Errorf("length %d: %d; reported failures: %v", length, w.Code, s.world.failed)
		}
		s.world.mu.Unlock()
	}
}

// A Link that another edge added is not stored.
func TestPeerHeadersAreNotStored(t *testing.T) {
	s := withPeer(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("Link", `<http://europe.test/a>; rel="alternate"`)
		w.Header().Set("Via", "1.1 asia-1")
		w.Header().Set("Cache-Status", "asia-1; hit; ttl=10")
		io.WriteString(w, "x")
	})
	w := s.request("GET", "/a", "")
	if l := w.Header().Get("Link"); l != "" {
		t.Errorf("Link %q, written by a peer for this node, goes to the client and to store", l)
	}
	if v := strings.Join(w.Header().Values("Via"), ", "); !strings.Contains(v, "asia-1") {
		t.Errorf("Via %q lost the hop before (RFC 9110 §7.6.3)", v)
	}
	if v := strings.Join(w.Header().Values("Cache-Status"), ", "); !strings.Contains(v, "asia-1") {
		t.Errorf("Cache-Status %q is not appended", v)
	}
}

// The routing cookie is kept when the API sets a cookie too.
func TestRoutingCookieIsKept(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "a=b")
		io.WriteString(w, "x")
	})
	w := s.request("GET", "/thing/x?redirect=no", "", "Sec-Fetch-Mode", "navigate", "Accept", "text/html")
	if c := strings.Join(w.Header().Values("Set-Cookie"), "; "); !strings.Contains(c, stayCookie) ||
		!strings.Contains(c, "a=b") {
		t.Errorf("Set-Cookie %q", c)
	}
}

// A request whose body was consumed is not retried at another region.
func TestBodyUsedUp(t *testing.T) {
	var got atomic.Value
	s := withPeer(t, func(w http.ResponseWriter, r *http.Request) { b, _ := io.ReadAll(r.Body); got.Store(string(b)) })
	w := s.request("GET", "/a", "hello", "Range", "bytes=0-1")
	if g, _ := got.Load().(string); w.Code == 200 && g != "hello" {
		t.Errorf("%d, the region got body %q", w.Code, g)
	}
}

// only-if-cached also applies to uncacheable requests.
func TestOnlyIfCachedPassed(t *testing.T) {
	s := newEdge(t)
	w := s.request("GET", "/thing/x", "", "Cache-Control", "only-if-cached", "Authorization", "Basic x")
	if w.Code != 504 || s.origin.total() != 0 {
		t.Errorf("%d, the origin got %d requests (RFC 9111 §5.2.1.7)", w.Code, s.origin.total())
	}
}

// A malformed chunk from the client is not reported as an origin failure.
func TestMalformedChunkIsNotOriginFailure(t *testing.T) {
	s := newEdge(t)
	srv := httptest.NewServer(s.edge)
	defer srv.Close()
	s.origin.set(func(w http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) })
	c, err := net.Dial("tcp", srv.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	io.WriteString(c, "POST /other HTTP/1.1\r\nHost: europe.test\r\nTransfer-Encoding: "+
		"chunked\r\n\r\n5\r\nhello\r\nzz\r\n")
	c.SetReadDeadline(time.Now().Add(3 * time.Second))
	b := make([]byte, 64)
	n, _ := c.Read(b)
	s.world.mu.Lock()
	defer s.world.mu.Unlock()
	if len(s.world.failed) > 0 {
		t.Errorf("client sees %.30q; reported failures: %v", b[:n], s.world.failed)
	}
}

func TestRaceOnReplay(t *testing.T) {
	if testing.Short() {
		t.Skip("uploads long bodies")
	}
	early := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(500)
		http.NewResponseController(w).Flush()
		io.CopyN(io.Discard, r.Body, 1<<20)
	}))
	defer early.Close()
	s := newEdge(t)
	s.edge.Origins = append([]*url.URL{mustURL(early.URL)}, s.edge.Origins...)
	s.edge.Refresh()
	body := `{"ids":["` + strings.Repeat("a", 3<<20) + `"]}`
	for range 5 {
		s.request("POST", "/thing", body, "Content-Type", "application/json", "Cache-Control", "no-cache")
	}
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
	late := &lateStore{gate: make(chan struct{}), in: make(chan struct{})}
	s := newEdge(t, func(c *edge.Config) { late.Store = c.Store; c.Store = late })
	var wg sync.WaitGroup
	wg.Go(func() { s.request("GET", "/thing/x", "") })
	<-late.in
	s.request("GET", "/thing/x", "")
	close(late.gate)
	wg.Wait()
	if n := s.origin.total(); n != 1 {
		t.Errorf("two concurrent requests for one cold key: the origin got %d requests", n)
	}
}

// The origin's own address is removed from Location.
func TestLocationOfTheOrigin(t *testing.T) {
	s := newEdge(t)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		http.Redirect(w, r, "http://"+r.Host+"/new?x=1", http.StatusMovedPermanently)
	})
	for _, method := range []string{"GET", "GET", "PUT"} {
		if l := s.request(method, "/old", "").Header().Get("Location"); l != "/new?x=1" {
			t.Errorf("%s: Location %q", method, l)
		}
	}
	if w := s.request("TRACE", "/old", ""); w.Code != http.StatusMethodNotAllowed {
		t.Errorf("TRACE: %d", w.Code)
	}
}

// Many origins treat underscores in header names as hyphens.
func TestUnderscores(t *testing.T) {
	s := newEdge(t, plainMode)
	var got atomic.Value
	s.origin.set(func(w http.ResponseWriter, r *http.Request) { got.Store(r.Header.Clone()) })
	s.request("GET", "/a", "", "X_forwarded_host", "evil.test", "X_real-Ip", "192.0.2.1", "X_rewrite_url", "/b", "X_own",
		"1")
	for name := range got.Load().(http.Header) {
		if strings.Contains(name, "_") != (name == "X_own") && strings.HasPrefix(name, "X_") {
			t.Errorf("the origin received %s", name)
		}
	}
	if got.Load().(http.Header).Get("X_own") == "" {
		t.Error("other fields are the client's own")
	}
}

// A truncated response does not look complete to a half-closed client.
func TestCutForHalfClosedClient(t *testing.T) {
	s := newEdge(t, plainMode)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, "begin")
		http.NewResponseController(w).Flush()
		select {
		case <-r.Context().Done():
		case <-time.After(time.Second):
		}
		io.WriteString(w, "end")
	})
	c, err := net.Dial("tcp", strings.TrimPrefix(s.serve(t), "http://"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	io.WriteString(c, "GET /a HTTP/1.1\r\nHost: europe.test\r\nRange: bytes=0-\r\n\r\n")
	in := bufio.NewReader(c)
	resp, err := http.ReadResponse(in, nil)
	if err != nil {
		t.Fatal(err)
	}
	first := make([]byte, 5)
	io.ReadFull(resp.Body, first)
	c.(*net.TCPConn).CloseWrite()
	if rest, err := io.ReadAll(resp.Body); err == nil && string(rest) != "end" {
		t.Errorf("%q looks complete", string(first)+string(rest))
	}
}

// All Cookie lines are forwarded.
func TestCookieLines(t *testing.T) {
	s := newEdge(t, plainMode)
	s.origin.set(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, strings.Join(r.Header["Cookie"], "|"))
	})
	r := httptest.NewRequest("GET", "/a", nil)
	r.RemoteAddr, r.Host = "127.0.0.1:5", "europe.test"
	r.Header["Cookie"] = []string{"a=1; redirect_mirror=no", "b=2"}
	w := httptest.NewRecorder()
	s.edge.ServeHTTP(w, r)
	if w.Body.String() != "a=1; b=2" {
		t.Errorf("the origin received %q", w.Body)
	}
}
