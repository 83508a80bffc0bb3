package edge_test

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/testkit/testconn"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/store/storetest"
)

// laneEdge is an edge with a listener and the lane in front of it.
type laneEdge struct {
	*setup
	t      *testing.T
	addr   string
	states *sync.Map // http.ConnState by client address
}

func newLaneEdge(t *testing.T, change ...func(*edge.Config)) *laneEdge {
	t.Helper()
	s := newEdge(t, append([]func(*edge.Config){func(c *edge.Config) { c.Aliases = lane.NewTable(1 << 20) }},
		change...)...)
	return serveLane(t, s, s.edge.Lane())
}

func serveLane(t *testing.T, s *setup, c lane.Config) *laneEdge {
	t.Helper()
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	states := new(sync.Map)
	server := &http.Server{Handler: s.edge,
		ConnState: func(c net.Conn, state http.ConnState) { states.Store(c.RemoteAddr().String(), state) }}
	l, err := lane.Wrap(ln, server, c)
	if err != nil {
		t.Fatal(err)
	}
	done := make(chan error)
	go func() { done <- server.Serve(l) }()
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if err := server.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		if err := l.Drain(ctx); err != nil {
			t.Error(err)
		}
		<-done
	})
	return &laneEdge{s, t, ln.Addr().String(), states}
}

// answer is a received response and the path that served it.
type answer struct {
	status int
	header http.Header
	body   string
	lane   bool
}

// client is one connection.
type client struct {
	l    *laneEdge
	conn net.Conn
	in   *bufio.Reader
}

func (l *laneEdge) client(from string) *client {
	l.t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	conn, err := d.DialContext(l.t.Context(), "tcp", l.addr)
	if err != nil {
		l.t.Fatal(err)
	}
	l.t.Cleanup(func() { conn.Close() })
	conn = testconn.New(conn, 20*time.Second)
	return &client{l, conn, bufio.NewReader(conn)}
}

// awaitIdle waits until net/http has finished the last request. It would keep a request that arrived sooner.
func (c *client) awaitIdle() {
	for end := time.Now().Add(time.Minute); time.Now().Before(end); runtime.Gosched() {
		if state, _ := c.l.states.Load(c.conn.LocalAddr().String()); state != http.StateActive {
			return
		}
	}
	c.l.t.Fatal("net/http does not finish the last request")
}

// request sends a request with these field lines.
func (c *client) request(method, target string, fields ...string) answer {
	c.l.t.Helper()
	c.awaitIdle()
	before := c.l.laneHits()
	if !slices.ContainsFunc(fields, func(f string) bool { return strings.HasPrefix(f, "Host:") }) {
		fields = append([]string{"Host: europe.test"}, fields...)
	}
	fmt.Fprintf(c.conn, "%s %s HTTP/1.1\r\n%s\r\n\r\n", method, target, strings.Join(fields, "\r\n"))
	resp, err := http.ReadResponse(c.in, &http.Request{Method: method})
	if err != nil {
		c.l.t.Fatal(err)
	}
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		c.l.t.Fatal(err)
	}
	a := answer{resp.StatusCode, resp.Header, string(body), false}
	a.lane = strings.HasSuffix(resp.Header.Get("Server-Timing"), `route;dur=0.00, cache;desc="hit";dur=0.00, lane`)
	if a.lane {
		for end := time.Now().Add(time.Minute); c.l.laneHits() == before; {
			if time.Now().After(end) {
				c.l.t.Fatalf("%s %s: the lane does not count its response", method, target)
			}
		}
	}
	return a
}

// laneHits returns the lane's lines from the metrics page.
func (l *laneEdge) laneHits() (lines string) {
	w := httptest.NewRecorder()
	l.edge.Metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for line := range strings.Lines(w.Body.String()) {
		if strings.HasPrefix(line, "mirrornet_requests_total") && strings.Contains(line, `tier="lane"`) {
			lines += line
		}
	}
	return lines
}

// warm repeats a request until the lane serves it. It returns the last normal response and the lane's first.
func (c *client) warm(method, target string, fields ...string) (ordinary, repeated answer) {
	c.l.t.Helper()
	for range 50 {
		repeated = c.request(method, target, fields...)
		if repeated.lane {
			return ordinary, repeated
		}
		ordinary = repeated
	}
	c.l.t.Fatalf("%s %s %q never came to the lane: %d %v", method, target, fields, repeated.status, repeated.header)
	return
}

func TestLaneMatchesNormalPath(t *testing.T) {
	l := newLaneEdge(t)
	c := l.client("127.0.0.1")
	tag := c.request("GET", "/thing/x").header.Get("ETag")
	for _, q := range []struct {
		method, target string
		fields         []string
	}{
		{"GET", "/thing/x", nil},
		{"GET", "/thing/x", []string{"Accept-Encoding: gzip, br", "User-Agent: a", "Accept: application/json"}},
		{"GET", "/thing/x", []string{"Accept: text/plain"}},
		{"HEAD", "/thing/x", nil},
		{"GET", "/thing/x", []string{"Range: bytes=0-1"}},
		{"GET", "/thing/x", []string{"Range: bytes=1-2", "If-Range: " + tag}},
		{"GET", "/thing/x", []string{"Range: bytes=1-2", `If-Range: "other"`}},
		{"GET", "/thing/x", []string{"If-Modified-Since: Mon, 02 Jan 2006 15:04:05 GMT"}},
		{"GET", "/thing/x", []string{"If-None-Match: " + tag}},
		{"GET", "/thing/x?callback=f;content-type=text/javascript", []string{"Origin: http://a.test"}},
	} {
		ordinary, repeated := c.warm(q.method, q.target, q.fields...)
		if ordinary.status != repeated.status || ordinary.body != repeated.body {
			t.Errorf("%s %s %q: %d %q, by the lane %d %q", q.method, q.target, q.fields, ordinary.status, ordinary.body,
				repeated.status, repeated.body)
		}
		for name := range ordinary.header {
			if name != "Server-Timing" && name != "Age" && name != "Cache-Status" &&
				fmt.Sprint(ordinary.header[name]) != fmt.Sprint(repeated.header[name]) {
				t.Errorf("%s %s %q: %s: %q, by the lane %q", q.method, q.target, q.fields, name, ordinary.header[name],
					repeated.header[name])
			}
		}
		if len(ordinary.header) != len(repeated.header) {
			t.Errorf("%v, by the lane %v", ordinary.header, repeated.header)
		}
		if cs := repeated.header.Get("Cache-Status"); !strings.HasPrefix(cs, "europe-1; hit; ttl=") {
			t.Errorf("Cache-Status %q", cs)
		}
	}
}

func TestLaneUpdatesAge(t *testing.T) {
	l := newLaneEdge(t)
	c := l.client("127.0.0.1")
	c.warm("GET", "/thing/x")
	l.clock.Add(int64(20 * time.Second))
	a := c.request("GET", "/thing/x")
	var age, ttl int
	fmt.Sscan(a.header.Get("Age"), &age)
	fmt.Sscanf(a.header.Get("Cache-Status"), "europe-1; hit; ttl=%d", &ttl)
	if !a.lane || age < 20 || age > 21 || ttl < 38 || ttl > 40 {
		t.Errorf("lane %t, Age %d, ttl %d, after 20 of 60 seconds", a.lane, age, ttl)
	}
	l.clock.Add(int64(45 * time.Second)) // stale; revalidated in the background
	if a := c.request("GET", "/thing/x"); a.lane ||
		!strings.Contains(a.header.Get("Cache-Status"), "detail=stale-while-revalidate") {
		t.Errorf("past its freshness: lane %t, %v", a.lane, a.header)
	}
}

// Without Run, nothing renews the response.
func TestLaneRepeatsAStaleHitForASecond(t *testing.T) {
	l := newLaneEdge(t)
	l.origin.set(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60, stale-while-revalidate=600")
		io.WriteString(w, "x")
	})

	c := l.client("127.0.0.1")
	c.request("GET", "/thing/x")
	l.clock.Add(int64(100 * time.Second))

	var a answer
	until(t, func() bool {
		a = c.request("GET", "/thing/x")
		return a.lane
	})

	var ttl int
	var detail string
	fmt.Sscanf(a.header.Get("Cache-Status"), "europe-1; hit; ttl=%d; detail=%s", &ttl, &detail)
	if ttl > -40 || ttl < -60 || detail != "stale-while-revalidate" || a.body != "x" {
		t.Errorf("after 100 of 60 seconds: %v %q", a.header, a.body)
	}

	l.clock.Add(int64(time.Second))
	if c.request("GET", "/thing/x").lane {
		t.Error("the alias has outlasted its second")
	}

	l.clock.Add(int64(600 * time.Second))
	if a := c.request("GET", "/thing/x"); !strings.Contains(a.header.Get("Cache-Status"), "fwd=stale") {
		t.Errorf("after stale-while-revalidate: %v", a.header)
	}
}

// The lane does not serve requests whose response depends on the client.
func TestLaneSkipsClientSpecificRequests(t *testing.T) {
	l := newLaneEdge(t)
	c := l.client("127.0.0.1")
	c.warm("GET", "/thing/x")
	for _, fields := range [][]string{
		{"Cookie: redirect_mirror=no"}, {"Authorization: Basic eA=="}, {"X-Api-Key: k"}, {"Cache-Control: max-age=0"},
		{"Pragma: no-cache"},
		{"X-Forwarded-User: ann"}, {"Mirror-Avoid: europe"}, {"Mirror-Hop: x"},
		{"CDN-Loop: mirrornet"}, {"CDN-Loop: cloudflare, mirrornet"}, {"CDN-Loop: cloudflare", "CDN-Loop: mirrornet"},
		{"Traceparent: 00-1-1-00"}, {"Traceparent: " + trace + "-01"}, {"Traceparent: " + trace + "-03"},
		{"If-Unmodified-Since: Mon, 02 Jan 2006 15:04:05 GMT"}, {"Accept: application/json", "Accept: text/plain"},
	} {
		for range 4 {
			if a := c.request("GET", "/thing/x", fields...); a.lane {
				t.Errorf("%q: served by the lane", fields)
			}
		}
	}
	for _, target := range []string{"/thing/x?redirect=no", "/thing/x?mirror-prefer=asia", "/", "/network",
		"/-/status.json", "/.well-known/mirrors.json"} {
		for range 4 {
			if a := c.request("GET", target); a.lane {
				t.Errorf("%s: served by the lane", target)
			}
		}
	}
}

// Each change must affect the next request on a connection that the lane serves.
func TestLaneIsInvalidated(t *testing.T) {
	for name, change := range map[string]func(t *testing.T, l *laneEdge) (want string){
		"a region lost": func(t *testing.T, l *laneEdge) string {
			l.world.set(topology.NodeID("asia-1"), health.Unreachable, l.edge)
			return "1"
		},
		"another GeoIP database": func(t *testing.T, l *laneEdge) string {
			l.edge.Relocated()
			return "1"
		},
		"a new map": func(t *testing.T, l *laneEdge) string {
			l.world.m = testMap(t)
			l.edge.Refresh()
			return "1"
		},
		"another release": func(t *testing.T, l *laneEdge) string {
			installRelease(t, l.origin, l.edge, "2")
			return "2"
		},
		"stored anew": func(t *testing.T, l *laneEdge) string {
			l.request("GET", "/thing/x", "", "Cache-Control", "no-cache")
			return "2"
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLaneEdge(t)
			var version atomic.Int32
			l.origin.set(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprint(w, 1+version.Load())
			})
			c := l.client("127.0.0.1")
			c.warm("GET", "/thing/x")
			version.Store(1)
			want := change(t, l)
			if a := c.request("GET", "/thing/x"); a.lane || a.body != want {
				t.Errorf("lane %t, body %q, want %q by the ordinary path", a.lane, a.body, want)
			}
			c.warm("GET", "/thing/x")
		})
	}
}

func TestUnsafeRequestInvalidatesLane(t *testing.T) {
	l := newLaneEdge(t, func(c *edge.Config) { c.Catalogue = edge.None })
	l.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		fmt.Fprintf(w, "%d", l.origin.total())
	})
	c := l.client("127.0.0.1")
	_, a := c.warm("GET", "/x")
	c.request("PUT", "/x", "Content-Length: 0")
	if b := c.request("GET", "/x"); b.lane || b.body == a.body {
		t.Errorf("after PUT: lane %t, body %q, before %q", b.lane, b.body, a.body)
	}
}

// The lane serves a variant only if it compares the headers in Vary.
func TestLaneAndVary(t *testing.T) {
	for vary, want := range map[string]bool{"Accept, Accept-Language": true, "User-Agent": false,
		"Accept-Language, Save-Data": true, "Accept-Language, Referer": false} {
		l := newLaneEdge(t, func(c *edge.Config) { c.Catalogue = edge.None })
		l.origin.set(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", vary)
			for name := range strings.SplitSeq(vary, ", ") {
				io.WriteString(w, r.Header.Get(name)+";")
			}
		})
		c := l.client("127.0.0.1")
		ask := func(v string) answer {
			return c.request("GET", "/x", "Accept: "+v, "User-Agent: "+v, "Accept-Language: "+v)
		}
		a := ask("de")
		for range 50 {
			if a = ask("de"); a.lane {
				break
			}
		}
		if a.lane != want || !strings.Contains(a.body, "de;") {
			t.Errorf("Vary: %s: lane %t, want %t; %q", vary, a.lane, want, a.body)
		}
		if a := ask("fr"); a.lane || !strings.Contains(a.body, "fr;") {
			t.Errorf("Vary: %s: another variant: lane %t, %q", vary, a.lane, a.body)
		}
	}
}

// Without a memory tier, the lane reads each body from the store.
func TestLaneReadsBodies(t *testing.T) {
	daemon := storetest.Memcached(t)
	m := newPatientMemcached(t, daemon.Socket)
	l := newLaneEdge(t, func(c *edge.Config) { c.Store, c.AliasHeads = m, true })
	l.origin.set(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"n":%d,"long":%q}`, l.origin.total(), strings.Repeat("abc", 3000))
	})
	c := l.client("127.0.0.1")
	ordinary, repeated := c.warm("GET", "/thing/x")
	if ordinary.body != repeated.body || !strings.HasPrefix(repeated.body, `{"n":1,`) {
		t.Errorf("%.20q, by the lane %.20q", ordinary.body, repeated.body)
	}
	before := m.Stats().Hits
	if a := c.request("GET", "/thing/x"); !a.lane || m.Stats().Hits != before+1 {
		t.Errorf("lane %t, %d reads of memcached", a.lane, m.Stats().Hits-before)
	}
	daemon.Kill()
	daemon.Start() // empty
	if a := c.request("GET", "/thing/x"); a.lane || !strings.HasPrefix(a.body, `{"n":2,`) {
		t.Errorf("from an empty memcached: lane %t, %.20q", a.lane, a.body)
	}
	m.hangs.Store(true)
	daemon.Pause()
	if a := c.request("GET", "/thing/x"); a.status != 200 {
		t.Errorf("from a stopped memcached: %d", a.status)
	}
	daemon.Resume()
	m.hangs.Store(false)
	if _, a := c.warm("GET", "/thing/x", "Accept-Encoding: identity"); !strings.HasPrefix(a.body, `{"n":`) {
		t.Errorf("%.20q", a.body)
	}
}

// Each connection gets the nearest region of its own client.
func TestLaneKnowsItsClients(t *testing.T) {
	l := newLaneEdge(t, func(c *edge.Config) {
		c.TrustedProxies = nil
		places := c.Locator.(*testWorld).places
		places[netip.MustParseAddr("127.0.0.2")] = places[japan]
		places[netip.MustParseAddr("127.0.0.3")] = geo.Place{Country: "FR", Continent: "EU"}
	})
	tokyo, paris := l.client("127.0.0.2"), l.client("127.0.0.3")
	for range 2 {
		if _, a := tokyo.warm("GET", "/thing/x", "Host: rest.test"); a.header.Get("Mirror-Nearest") != "asia" {
			t.Errorf("Japan: %v", a.header)
		}
		if _, a := paris.warm("GET", "/thing/x", "Host: rest.test"); a.header.Get("Mirror-Nearest") != "europe" {
			t.Errorf("France: %v", a.header)
		}
	}
	for range 4 { // a page load gets a private redirect
		if a := tokyo.request("GET", "/thing/x", "Host: rest.test", "Sec-Fetch-Mode: navigate"); a.status != 307 {
			t.Errorf("a page load: %d", a.status)
		}
	}
}

func TestLaneLogs(t *testing.T) {
	var log bytes.Buffer
	l := newLaneEdge(t, func(c *edge.Config) { c.AccessLog = slog.New(slog.NewTextHandler(&log, nil)) })
	c := l.client("127.0.0.1")
	c.warm("GET", "/thing/x?expand=1")
	for _, want := range []string{"tier=lane", "cache=hit", "endpoint=thing", `target="/thing/x?expand=1"`,
		"host=europe.test", "status=200", "region=europe"} {
		lines := strings.Split(strings.TrimSpace(log.String()), "\n")
		if last := lines[len(lines)-1]; !strings.Contains(last, want) {
			t.Errorf("no %s in %s", want, last)
		}
	}
}
