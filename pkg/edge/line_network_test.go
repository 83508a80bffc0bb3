package edge_test

import (
	"cmp"
	"context"
	"io"
	"log/slog"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

// linePositions places the regions on a line. Distances are round-trip times in milliseconds.
var linePositions = map[region.Name]int{"europe": 0, "useast": 80, "asia": 200, "oceania": 280}

const lineOrigin = "origin http://origin"

// lineNetwork is a fleet without sockets, for synctest. The parent of oceania is asia.
type lineNetwork struct {
	fleet
	change     func(*edge.Config)
	handlers   sync.Map // http.HandlerFunc by host; nil refuses connections
	statements sync.Map
	latency    time.Duration // of the origin
	keys       int

	mu         sync.Mutex // guards the fields below
	fetched    []string
	lastHeader http.Header
}

func newLineNetwork(t *testing.T, change func(*edge.Config), names ...string) *lineNetwork {
	n := &lineNetwork{fleet: fleet{t: t, nodes: map[string]*fleetNode{}}, change: change, latency: time.Millisecond}
	n.handlers.Store("origin", http.HandlerFunc(n.serveOrigin))
	for _, name := range names {
		n.add(name).WarmUp(t.Context(), nil)
	}
	return n
}

func lineMap(t testing.TB) *region.Map {
	var regions []region.Region
	for name, position := range linePositions {
		at, _ := geo.At(10, float64(position)/2)
		r := region.Region{Name: name, Title: string(name), URL: "http://" + string(name) + ".test",
			Host: string(name) + ".test", Location: at, Country: "GB", State: region.Serving}
		if name == "oceania" {
			r.Parent = "asia"
		}
		regions = append(regions, r)
	}
	m, err := region.NewMap(testMap(t).Network(), regions...)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// add starts a node and introduces it to the others.
func (n *lineNetwork) add(name string) *edge.Edge {
	keys, _ := fetch.NewHopKeys([][]byte{make([]byte, 32)})
	w := &testWorld{m: lineMap(n.t), states: map[string]health.TargetStatus{}}
	c := edge.Config{Node: name, Region: regionOf(name), Origins: []*url.URL{{Scheme: "http", Host: "origin"}},
		Maps: w, Members: w, Health: w, Locator: w, Statements: lineStatements{n, name}, Transport: n,
		Copies: savedCatalogue(catalogueText(n.t)), Store: store.NewMemory(store.MemoryConfig{}),
		Metrics: observe.NewMetrics(name, "r"), Logger: slog.New(slog.DiscardHandler),
		HopKeys: func() *fetch.HopKeys { return keys }, ShieldDetour: 50 * time.Millisecond,
		WarmStart: edge.WarmStart{Time: 10 * time.Second, Bytes: 8 << 20}}
	if n.change != nil {
		n.change(&c)
	}
	e, err := edge.New(c)
	if err != nil {
		n.t.Fatal(err)
	}
	n.nodes[name] = &fleetNode{edge: e, world: w}
	n.handlers.Store(name, http.HandlerFunc(e.ServeHTTP))
	for _, other := range slices.Sorted(maps.Keys(n.nodes)) {
		if n.introduce(name, other); other != name {
			n.introduce(other, name)
		}
	}
	var running sync.WaitGroup
	running.Go(func() { e.Run(n.t.Context()) })
	n.t.Cleanup(running.Wait)
	return e
}

func lineDistance(node string, position int) int {
	d := linePositions[regionOf(node)] - position
	return max(d, -d, 1)
}

func (n *lineNetwork) introduce(node, other string) {
	w := n.nodes[node].world
	w.mu.Lock()
	w.members = append(w.members, edge.Member{Node: other, Region: regionOf(other), State: "alive",
		Advertise: "http://" + other, Self: node == other})
	w.mu.Unlock()
	n.probe(node, topology.NodeID(other), health.Serving, lineDistance(node, linePositions[regionOf(other)]))
}

func (n *lineNetwork) probe(node, target string, state health.State, milliseconds int) {
	w := n.nodes[node].world
	w.mu.Lock()
	w.states[target] = health.TargetStatus{State: state, LastOK: time.Now().Add(time.Hour),
		RTT: time.Duration(milliseconds) * time.Millisecond}
	w.mu.Unlock()
	n.nodes[node].edge.Refresh()
}

// placeOrigins lets each node measure its nearest origin, and waits until the results have spread.
func (n *lineNetwork) placeOrigins(positions ...int) {
	for name := range n.nodes {
		nearest := lineDistance(name, positions[0])
		for _, p := range positions {
			nearest = min(nearest, lineDistance(name, p))
		}
		n.probe(name, lineOrigin, health.Serving, nearest)
	}
	<-time.After(1100 * time.Millisecond)
}

func (n *lineNetwork) serveOrigin(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == apispec.WellKnown {
		w.Write(catalogueText(n.t))
		return
	}
	loop := r.Header["Cdn-Loop"]
	n.mu.Lock()
	n.fetched, n.lastHeader = append(n.fetched, string(regionOf(strings.Split(loop[len(loop)-1], `"`)[1]))), r.Header
	n.mu.Unlock()
	<-time.After(n.latency)
	w.Header().Set("Cache-Control", "max-age=60")
	w.Header().Set("Date", time.Now().UTC().Format(http.TimeFormat))
	if strings.HasPrefix(r.URL.Path, "/vary") {
		w.Header().Set("Vary", "Accept-Language")
	}
	io.WriteString(w, r.URL.Path+r.Header.Get("Accept-Language"))
	if strings.HasPrefix(r.URL.Path, "/large") {
		io.CopyN(w, rand.NewChaCha8([32]byte{}), 20<<10)
	}
}

// fetchers returns the region of each request to the origin since the last call.
func (n *lineNetwork) fetchers() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	list := slices.Sorted(slices.Values(n.fetched))
	n.fetched = nil
	return strings.Join(list, " ")
}

func (n *lineNetwork) get(node, target string, fields ...string) *httptest.ResponseRecorder {
	n.t.Helper()
	w := n.request(node, "GET", target, "", fields...)
	if w.Code != 200 || !strings.HasPrefix(w.Body.String(), target) {
		n.t.Errorf("%s%s: %d %.200s", node, target, w.Code, w.Body)
	}
	return w
}

func (n *lineNetwork) RoundTrip(r *http.Request) (*http.Response, error) {
	stored, _ := n.handlers.Load(r.URL.Host)
	handler, _ := stored.(http.HandlerFunc)
	if handler == nil {
		return nil, io.EOF
	}
	ctx, cancel := context.WithCancel(context.Background())
	in := httptest.NewRequestWithContext(ctx, r.Method, r.URL.RequestURI(), r.Body)
	in.Host, in.Header, in.ContentLength = cmp.Or(r.Host, r.URL.Host), r.Header.Clone(), r.ContentLength
	body, pipe := io.Pipe()
	w := &pipedResponse{request: r, header: http.Header{}, pipe: pipe, started: make(chan *http.Response, 1)}
	stop := context.AfterFunc(r.Context(), func() { pipe.CloseWithError(context.Canceled); cancel() })
	go func() {
		defer cancel()
		defer stop()
		handler(w, in)
		w.WriteHeader(200)
		pipe.Close()
	}()
	select {
	case resp := <-w.started:
		resp.Body = body
		return resp, nil
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
}

type pipedResponse struct {
	request *http.Request
	header  http.Header
	pipe    *io.PipeWriter
	started chan *http.Response
	once    sync.Once
}

func (w *pipedResponse) Header() http.Header { return w.header }

func (w *pipedResponse) WriteHeader(status int) {
	if status < 200 {
		httptrace.ContextClientTrace(w.request.Context()).Got1xxResponse(status, nil)
		return
	}
	w.once.Do(func() {
		length, _ := strconv.ParseInt(cmp.Or(w.header.Get("Content-Length"), "-1"), 10, 64)
		w.started <- &http.Response{StatusCode: status, Header: w.header.Clone(), ContentLength: length, Request: w.request}
	})
}

func (w *pipedResponse) Write(b []byte) (int, error) {
	w.WriteHeader(200)
	return w.pipe.Write(b)
}

type lineStatements struct {
	network *lineNetwork
	writer  string
}

func (s lineStatements) Share(topic, subject string, value []byte) error {
	s.network.statements.Store(topic+" "+subject,
		edge.Statement{Topic: topic, Subject: subject, Writer: s.writer, Value: value})
	return nil
}

func (s lineStatements) Statements(topic string) (list []edge.Statement) {
	for _, v := range s.network.statements.Range {
		if st := v.(edge.Statement); st.Topic == topic {
			list = append(list, st)
		}
	}
	return list
}
