package edge_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
	"mirrornet/pkg/store"
)

// testOrigin is an HTTP server with a catalogue. It counts requests.
type testOrigin struct {
	*httptest.Server
	catalogue atomic.Value // []byte
	mu        sync.Mutex   // guards the fields below
	requests  map[string]int
	handler   http.HandlerFunc // handles every path except the catalogue
}

func testCatalogue() *apispec.Catalogue {
	fresh := apispec.Freshness{MaxAge: 60, StaleWhileRevalidate: 30, StaleIfError: 3600, Negative: 5}
	return &apispec.Catalogue{Title: "test", Version: "1", Release: "1", Endpoints: []apispec.Endpoint{
		{ID: "thing", Group: "G", Method: "GET", Path: "/thing/{id}", Freshness: fresh,
			Formats: []string{apispec.JSON, apispec.JSONP, apispec.Plain},
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true},
				{Name: "expand", In: apispec.InQuery, Type: apispec.Boolean, Default: "0"}},
			Canaries: []string{"/thing/a"}, Examples: []apispec.Example{{Target: "/thing/a", ContentType: apispec.JSON}}},
		{ID: "things", Group: "G", Method: "POST", Path: "/thing", Freshness: fresh,
			Formats: []string{apispec.JSON, apispec.NDJSON},
			Body: &apispec.Body{ListOf: "ids", Safe: true,
				Fields: []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}}},
	}}
}

func catalogueText(t testing.TB) []byte {
	t.Helper()
	text, err := json.Marshal(testCatalogue())
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func newOrigin(t testing.TB) *testOrigin {
	o := &testOrigin{requests: map[string]int{}}
	o.handler = func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", r.Header.Get("Accept"))
		w.Header().Set("ETag", `"v1"`)
		if r.Header.Get("If-None-Match") == `"v1"` {
			w.WriteHeader(http.StatusNotModified)
			return
		}
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, `{"target":%q,"body":%q}`, r.URL.RequestURI(), body)
	}
	o.catalogue.Store(catalogueText(t))
	o.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == apispec.WellKnown {
			w.Write(o.catalogue.Load().([]byte))
			return
		}
		o.mu.Lock()
		o.requests[r.Method+" "+r.URL.RequestURI()]++
		answer := o.handler
		o.mu.Unlock()
		answer(w, r)
	}))
	t.Cleanup(o.Server.Close)
	return o
}

func (o *testOrigin) total() (n int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, c := range o.requests {
		n += c
	}
	return n
}

func (o *testOrigin) set(h http.HandlerFunc) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.handler = h
}

// testWorld replaces gossip, health checks and GeoIP with states that the test sets.
type testWorld struct {
	mu      sync.Mutex // guards the fields below
	m       *region.Map
	members []edge.Member
	states  map[string]health.TargetStatus
	places  map[netip.Addr]geo.Place
	failed  []string
}

// probedNode returns a node's status that does not grow older than [topology.MaxProbeAge] during a test.
func probedNode(s health.State) health.TargetStatus {
	return health.TargetStatus{State: s, LastOK: time.Now().Add(time.Hour)}
}

func (w *testWorld) Map() *region.Map { return w.m }

func (w *testWorld) Members() []edge.Member {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.members
}

func (w *testWorld) View() *health.View {
	w.mu.Lock()
	defer w.mu.Unlock()
	v := &health.View{Status: map[string]health.TargetStatus{}}
	for id, s := range w.states {
		v.Status[id] = s
	}
	return v
}

func (w *testWorld) ReportFailure(id string, _ error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.failed = append(w.failed, id)
}

func (w *testWorld) ReportSuccess(string) {}

func (w *testWorld) Locate(a netip.Addr) geo.Place { return w.places[a] }

func (w *testWorld) set(id string, s health.State, e *edge.Edge) {
	w.mu.Lock()
	w.states[id] = health.TargetStatus{State: s, LastOK: time.Now()}
	if strings.HasPrefix(id, topology.NodeID("")) {
		w.states[id] = probedNode(s)
	}
	w.mu.Unlock()
	e.Refresh()
}

func testMap(t testing.TB) *region.Map {
	t.Helper()
	point := func(lat, lon float64) geo.Point {
		p, err := geo.At(lat, lon)
		if err != nil {
			t.Fatal(err)
		}
		return p
	}
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"},
		region.Region{Name: "europe", Title: "Europe", URL: "http://europe.test", Host: "europe.test",
			Location: point(52.1, 0.2), Country: "GB", State: region.Serving, Serves: region.Rules{Continents: []string{"EU"}}},
		region.Region{Name: "asia", Title: "Asia", URL: "http://asia.test", Host: "asia.test",
			Location: point(1.35, 103.8), Country: "SG", State: region.Serving,
			Serves: region.Rules{Continents: []string{"AS", "OC"}}})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

var japan = netip.MustParseAddr("133.39.1.1")

var japan6 = netip.MustParseAddr("2001:200::1")

type setup struct {
	edge   *edge.Edge
	world  *testWorld
	origin *testOrigin
	clock  *atomic.Int64 // added to the time, in nanoseconds
}

func newEdge(t testing.TB, change ...func(*edge.Config)) *setup {
	t.Helper()
	s := &setup{origin: newOrigin(t), clock: &atomic.Int64{}}
	tokyo, err := geo.At(35.7, 139.7)
	if err != nil {
		t.Fatal(err)
	}
	place := geo.Place{Country: "JP", Continent: "AS", City: "Tokyo", Point: tokyo, AccuracyKm: 20}
	s.world = &testWorld{m: testMap(t), states: map[string]health.TargetStatus{},
		places: map[netip.Addr]geo.Place{japan: place, japan6: place},
		members: []edge.Member{{Node: "europe-1", Region: "europe", State: "alive", Self: true},
			{Node: "asia-1", Region: "asia", State: "alive", Advertise: "http://127.0.0.1:1"}}}
	s.world.states[topology.NodeID("asia-1")] = probedNode(health.Serving)
	base, err := url.Parse(s.origin.URL)
	if err != nil {
		t.Fatal(err)
	}
	c := edge.Config{Node: "europe-1", Region: "europe", Origins: []*url.URL{base},
		TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")},
		Maps:           s.world, Members: s.world, Health: s.world, Locator: s.world,
		Store: store.NewMemory(store.MemoryConfig{}),
		Home: func(w http.ResponseWriter, _ *http.Request, h status.Visit) {
			fmt.Fprintf(w, "home of %s", h.Report.Region)
		},
		Network: func(w http.ResponseWriter, _ *http.Request, v status.Visit) {
			fmt.Fprintf(w, "%d regions", len(v.Report.Regions))
		},
		Metrics: observe.NewMetrics("europe-1", "europe"), Logger: slog.New(slog.DiscardHandler),
		Now:    func() time.Time { return time.Now().Add(time.Duration(s.clock.Load())) },
		Copies: savedCatalogue(catalogueText(t))}
	for _, f := range change {
		f(&c)
	}
	if s.edge, err = edge.New(c); err != nil {
		t.Fatal(err)
	}
	return s
}

// request makes one request from loopback. fields are alternating names and values.
func (s *setup) request(method, target, body string, fields ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, target, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:5"
	r.Host = "europe.test"
	for i := 0; i < len(fields); i += 2 {
		if fields[i] == "Host" {
			r.Host = fields[i+1]
			continue
		}
		r.Header.Set(fields[i], fields[i+1])
	}
	w := httptest.NewRecorder()
	s.edge.ServeHTTP(w, r)
	return w
}

func plainMode(c *edge.Config) { c.Catalogue = edge.None }

func withTimeout(d time.Duration) func(*edge.Config) { return func(c *edge.Config) { c.Timeout = d } }

func withOrigins(t testing.TB, bases ...string) func(*edge.Config) {
	return func(c *edge.Config) {
		c.Origins = nil
		for _, b := range bases {
			u, err := url.Parse(b)
			if err != nil {
				t.Fatal(err)
			}
			c.Origins = append(c.Origins, u)
		}
	}
}

// hangingServer accepts requests and never responds.
func hangingServer(t testing.TB) *httptest.Server {
	release := make(chan struct{})
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		select {
		case <-release:
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(func() { close(release); h.CloseClientConnections(); h.Close() })
	return h
}

func rawServer(t testing.TB, answer string) *httptest.Server {
	h := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		c, _, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		io.WriteString(c, answer)
		c.Close()
	}))
	t.Cleanup(h.Close)
	return h
}

// dialTo sends every connection to one address, so that names that are not loopback can be used.
func dialTo(to net.Addr, only string) *http.Transport {
	return &http.Transport{DialContext: func(ctx context.Context, network, addr string) (net.Conn, error) {
		if !strings.HasPrefix(addr, only) {
			return nil, &net.OpError{Op: "dial", Err: errors.New("refused")}
		}
		return (&net.Dialer{}).DialContext(ctx, network, to.String())
	}}
}

func withPeer(t *testing.T, h http.HandlerFunc, change ...func(*edge.Config)) *setup {
	peer := httptest.NewServer(h)
	t.Cleanup(peer.Close)
	s := newEdge(t, append([]func(*edge.Config){plainMode, withOrigins(t, "http://origin.test"),
		func(c *edge.Config) { c.Transport = dialTo(peer.Listener.Addr(), "peer.test") }}, change...)...)
	s.world.mu.Lock()
	s.world.members[1].Advertise = "http://peer.test"
	s.world.mu.Unlock()
	s.edge.Refresh()
	return s
}

func mustURL(s string) *url.URL { u, _ := url.Parse(s); return u }

// counter is a counter's value on the metrics page.
func (s *setup) counter(name string) string {
	w := httptest.NewRecorder()
	s.edge.Metrics.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	for line := range strings.Lines(w.Body.String()) {
		series, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if strings.HasPrefix(series, name) {
			return value
		}
	}
	return ""
}

// until polls until the condition holds.
func until(t *testing.T, yes func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for end := time.Now().Add(20 * time.Second); !yes(); <-tick.C {
		if time.Now().After(end) {
			t.Fatal("not within 20 s")
		}
	}
}

// serve puts the edge behind a real listener.
func (s *setup) serve(t *testing.T) string {
	t.Helper()
	srv := httptest.NewServer(s.edge)
	t.Cleanup(srv.Close)
	return srv.URL
}

func get(t *testing.T, url string, fields ...string) (*http.Response, []byte, error) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), "GET", url, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}
	resp, err := http.DefaultTransport.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()

	var b bytes.Buffer
	b.Grow(int(resp.ContentLength) + bytes.MinRead)
	_, err = b.ReadFrom(resp.Body)
	return resp, b.Bytes(), err
}

// readMatching reads r to its end without storing it. It returns how many bytes match the start of want, and an error
// if r holds other bytes.
func readMatching(r io.Reader, want []byte) (int, error) {
	n, piece := 0, make([]byte, 64<<10)
	for {
		k, err := r.Read(piece)
		if !bytes.HasPrefix(want[n:], piece[:k]) {
			return n, fmt.Errorf("wrong bytes between offsets %d and %d", n, n+k)
		}
		n += k

		switch {
		case err == io.EOF:
			return n, nil
		case err != nil:
			return n, err
		}
	}
}

func content(n int) []byte {
	b := make([]byte, n)

	const period = 64
	for i := range min(n, period) {
		b[i] = "ACGT"[i*i>>5&3]
	}
	for filled := period; filled < n; filled *= 2 {
		copy(b[filled:], b[:filled])
	}
	return b
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
