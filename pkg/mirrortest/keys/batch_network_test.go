package keys

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/sample"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

// batchNetwork is a real origin and edges on loopback. It records the origin's requests.
type batchNetwork struct {
	t      testing.TB
	origin *origin.Handler
	url    *url.URL
	edges  []*edge.Edge
	urls   []string     // of the edges
	ahead  atomic.Int64 // offset of all clocks

	mu    sync.Mutex
	sizes []int            // the number of elements in each request; 0 for a GET
	front http.HandlerFunc // replaces the origin, if not nil
}

func sampleGenome(t testing.TB) *genomedb.Registry {
	g, err := sample.Open(t.Context(), t.TempDir())
	must(t, err)
	t.Cleanup(func() { g.Close() })
	return g
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newBatchOrigin(t testing.TB, cfg origin.Config) *origin.Handler {
	for _, m := range all.Modules() {
		if slices.Contains([]string{"lookup", "archive", "sequence", "variation", "vep"}, m.Name) {
			cfg.Modules = append(cfg.Modules, m)
		}
	}
	h, err := origin.New(cfg)
	must(t, err)
	return h
}

func newBatchNetwork(t testing.TB, h *origin.Handler) *batchNetwork {
	n := &batchNetwork{t: t, origin: h}
	server := httptest.NewServer(http.HandlerFunc(n.serveOrigin))
	t.Cleanup(server.Close)
	n.url, _ = url.Parse(server.URL)
	return n
}

func (n *batchNetwork) now() time.Time { return time.Now().Add(time.Duration(n.ahead.Load())) }

func (n *batchNetwork) serveOrigin(w http.ResponseWriter, r *http.Request) {
	text, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(text))
	var lists map[string][]string
	_ = json.Unmarshal(text, &lists) // options are not lists
	size := 0
	for _, list := range lists {
		size += len(list)
	}
	n.mu.Lock()
	n.sizes = append(n.sizes, size)
	front := n.front
	n.mu.Unlock()
	w.Header().Set("Date", n.now().UTC().Format(http.TimeFormat))
	if front == nil {
		front = n.origin.ServeHTTP
	}
	front(w, r)
}

func (n *batchNetwork) replaceOrigin(f http.HandlerFunc) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.front = f
}

// seen returns the sizes of the origin's requests since the last call.
func (n *batchNetwork) seen() (sizes []int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	sizes, n.sizes = n.sizes, nil
	return sizes
}

// fixedNodes is one node's view of a network in which all nodes serve.
type fixedNodes struct {
	singleNode
	members []edge.Member
	view    *health.View
}

func (f *fixedNodes) Members() []edge.Member { return f.members }
func (f *fixedNodes) View() *health.View     { return f.view }

// start replaces the edges with one for each entry of regions. The region "near" is 1 ms away, "far" 1 s and the
// origin 8 s, which keeps timeouts generous. If shared is nil, each edge has its own memory store.
func (n *batchNetwork) start(shared store.Store, regions ...region.Name) *batchNetwork {
	home, _ := europe(n.t).Region("europe")
	var list []region.Region
	for _, name := range []string{"europe", "near", "far"} {
		list = append(list, region.Region{Name: region.Name(name), Title: name, URL: "http://" + name + ".test",
			Host: name + ".test", Location: home.Location, Country: "GB", State: region.Serving})
	}
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, list...)
	must(n.t, err)
	view := &health.View{Status: map[string]health.TargetStatus{
		"origin " + n.url.String(): {State: health.Serving, RTT: 8 * time.Second}}}
	var members []edge.Member
	var servers []*httptest.Server
	for i, r := range regions {
		servers = append(servers, httptest.NewUnstartedServer(nil))
		members = append(members, edge.Member{Node: fmt.Sprint(r, "-", i), Region: r, State: "alive",
			Advertise: "http://" + servers[i].Listener.Addr().String(),
			RTT:       map[region.Name]time.Duration{"near": time.Millisecond, "far": time.Second}[r]})
		view.Status["node "+members[i].Node] = health.TargetStatus{State: health.Serving, LastOK: n.now()}
	}
	catalogue, _ := json.Marshal(n.origin.Catalogue())
	n.edges, n.urls = nil, nil
	for i, self := range members {
		nodes, state, own := &fixedNodes{singleNode{m}, slices.Clone(members), view}, n.t.TempDir(), shared
		nodes.members[i].Self = true
		must(n.t, os.WriteFile(filepath.Join(state, "catalogue.json"), catalogue, 0o600))
		if own == nil {
			memory := store.NewMemory(store.MemoryConfig{})
			go memory.Run(n.t.Context())
			own = memory
		}
		e, err := edge.New(edge.Config{Node: self.Node, Region: self.Region, Origins: []*url.URL{n.url},
			Maps: nodes, Members: nodes, Health: nodes, Locator: nodes, State: state, Store: own, Now: n.now,
			Metrics: observe.NewMetrics(self.Node, string(self.Region)), Logger: slog.New(slog.DiscardHandler)})
		must(n.t, err)
		servers[i].Config.Handler = e
		servers[i].Start()
		n.t.Cleanup(servers[i].Close)
		n.edges, n.urls = append(n.edges, e), append(n.urls, self.Advertise)
	}
	return n
}

// call sends a POST, or a GET if text is empty. fields holds alternating header names and values.
func call(h http.Handler, target, text string, fields ...string) *recorder {
	r := httptest.NewRequest(http.MethodPost, target, strings.NewReader(text))
	if text == "" {
		r.Method = http.MethodGet
	}
	r.Header.Set("Content-Type", apispec.JSON)
	for pair := range slices.Chunk(fields, 2) {
		r.Header.Set(pair[0], pair[1])
	}
	return serve(h, r)
}

func idList(ids ...string) string {
	text, _ := json.Marshal(map[string][]string{"ids": ids})
	return string(text)
}

// compare checks an edge's response against the origin's and returns its Cache-Status.
func (n *batchNetwork) compare(node int, target, text string, fields ...string) string {
	n.t.Helper()
	got, want := call(n.edges[node], target, text, fields...), call(n.origin, target, text, fields...)
	status := strings.Join(got.header["Cache-Status"], ", ")
	if got.status != want.status || !bytes.Equal(got.body.Bytes(), want.body.Bytes()) {
		n.t.Errorf("%s %.600s (%s):\nedge   %d %.600s\norigin %d %.600s", target, text, status, got.status, &got.body,
			want.status, &want.body)
	}
	for _, name := range []string{"Content-Type", "Cache-Control", "Ensembl-Release", "Ensembl-Data", "Etag",
		"Cache-Tag", "Content-Encoding", elements.Field} {
		g, w := got.header.Get(name), want.header.Get(name)
		if g != w && (text == "" || name != "Cache-Tag" && !strings.HasPrefix(w, "W/")) {
			n.t.Errorf("%s %.600s (%s): %s is %q, want %q", target, text, status, name, g, w)
		}
	}
	return status
}

// expect is compare for the first edge. It also checks Cache-Status and the sizes of the origin's requests.
func (n *batchNetwork) expect(target, text, status string, sizes ...int) {
	n.t.Helper()
	n.seen()
	got := n.compare(0, target, text)
	if seen := n.seen(); !strings.Contains(got, status) || !slices.Equal(seen, sizes) {
		n.t.Errorf("%s %.200s: Cache-Status %q, origin requests %v; want %q, %v", target, text, got, seen, status, sizes)
	}
}
