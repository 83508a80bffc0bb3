package keys

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/all"
	"mirrornet/pkg/ensembl/goldentest"
	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/genomedb/sample"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/testkit/sharedtest"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

// testbed is an origin with real databases and an edge, connected in-process. Stored responses stay fresh
// throughout a test.
type testbed struct {
	genome *genomedb.Registry
	origin *origin.Handler
	keys   *cachekey.Keys
	text   []byte // the catalogue, as published
	index  *apispec.Index
	state  string // state directory from which edges read the catalogue

	edge          *edge.Edge
	said          memo[response]
	handlerResult memo[handlerResult]
	meant         meanings
	// bypassMemo makes every call run its handler.
	bypassMemo atomic.Bool
}

func newTestbed(t testing.TB) *testbed {
	w := &testbed{genome: genome(t), state: t.TempDir()}
	t.Cleanup(func() { w.genome.Close() })
	var err error
	if w.origin, err = origin.New(goldentest.Config(t, w.memoized(all.Modules()), w.genome)); err != nil {
		t.Fatal(err)
	}
	r, _ := rawRequest{method: "GET", path: apispec.WellKnown}.request()
	rec := serve(w.origin, r)
	w.text = rec.body.Bytes()
	c, err := apispec.Decode(bytes.NewReader(w.text))
	if err != nil || rec.status != http.StatusOK {
		t.Fatalf("catalogue: %d %v", rec.status, err)
	}
	if w.index, err = apispec.NewIndex(c); err != nil {
		t.Fatal(err)
	}
	w.keys = cachekey.New(w.index)
	if err := os.WriteFile(filepath.Join(w.state, "catalogue.json"), w.text, 0o600); err != nil {
		t.Fatal(err)
	}
	w.resetEdge(t)
	return w
}

// resetEdge replaces the edge with an empty one. Its cache holds a full round, because evictions would look like key
// mismatches.
func (w *testbed) resetEdge(t testing.TB) {
	now := time.Now()
	w.meant.clear()
	static := &singleNode{region: europe(t)}
	var err error
	w.edge, err = edge.New(edge.Config{Node: "europe-1", Region: "europe",
		Origins: []*url.URL{{Scheme: "http", Host: "origin.test"}},
		Maps:    static, Members: static, Health: static, Locator: static, State: w.state,
		Store:   store.NewMemory(store.MemoryConfig{Bytes: 4 << 30, Now: func() time.Time { return now }}),
		Metrics: observe.NewMetrics("europe-1", "europe"), Logger: slog.New(slog.DiscardHandler),
		Transport: w, Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}
}

// genome opens Ensembl's test databases, or the sample genome if they are missing.
func genome(t testing.TB) *genomedb.Registry {
	from, found := sharedtest.Find(t, "ensembl/test-genome-DBs")
	if !found {
		t.Log("Ensembl's test databases are missing; using the sample genome")
		g, err := sample.Open(t.Context(), t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		return g
	}
	db := filepath.Join(t.TempDir(), "genome.sqlite")
	if _, err := load.Run(t.Context(), load.Config{From: from, DB: db}); err != nil {
		t.Fatal(err)
	}
	g, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	return g
}

func europe(t testing.TB) *region.Map {
	at, err := geo.At(52.1, 0.2)
	if err != nil {
		t.Fatal(err)
	}
	m, err := region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"},
		region.Region{Name: "europe", Title: "Europe", URL: "http://europe.test", Host: "europe.test", Location: at,
			Country: "GB", State: region.Serving})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// singleNode is a network of one region and one node.
type singleNode struct{ region *region.Map }

func (s *singleNode) Map() *region.Map { return s.region }
func (s *singleNode) Members() []edge.Member {
	return []edge.Member{{Node: "europe-1", Region: "europe", State: "alive", Self: true}}
}
func (s *singleNode) View() *health.View              { return &health.View{} }
func (s *singleNode) ReportFailure(_ string, _ error) {}
func (s *singleNode) ReportSuccess(string)            {}
func (s *singleNode) Locate(netip.Addr) geo.Place     { return geo.Place{} }

// RoundTrip passes the edge's request to the origin. The target is serialised and parsed again, as on a
// connection.
func (w *testbed) RoundTrip(out *http.Request) (*http.Response, error) {
	target := out.URL.RequestURI()
	u, err := url.ParseRequestURI(target)
	if err != nil {
		return nil, err
	}
	r := &http.Request{Method: out.Method, URL: u, RequestURI: target, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Header: out.Header, Host: out.URL.Host, RemoteAddr: "127.0.0.1:6", Body: http.NoBody,
		ContentLength: out.ContentLength}
	if out.Body != nil {
		r.Body = out.Body
	}
	rec := serve(w.origin, r.WithContext(out.Context()))
	return &http.Response{StatusCode: rec.status, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1, Header: rec.header,
		Body: io.NopCloser(bytes.NewReader(rec.body.Bytes())), ContentLength: int64(rec.body.Len()), Request: out}, nil
}

// recorder records a response.
type recorder struct {
	header http.Header
	status int
	body   bytes.Buffer
}

func (r *recorder) Header() http.Header { return r.header }
func (r *recorder) WriteHeader(status int) {
	if r.status == 0 {
		r.status = status
	}
}
func (r *recorder) Write(b []byte) (int, error) {
	r.WriteHeader(http.StatusOK)
	return r.body.Write(b)
}

func serve(h http.Handler, r *http.Request) *recorder {
	rec := &recorder{header: make(http.Header, 16)}
	h.ServeHTTP(rec, r)
	r.Body.Close()
	return rec
}

// handlerResult is the result of a handler call.
type handlerResult struct {
	response ensembl.Answer
	err      error
}

// memoized caches the handlers' results, because database work would take 90% of the time. The key covers
// every input of a handler. TestOracle checks that handlers are deterministic.
func (w *testbed) memoized(modules []ensembl.Module) []ensembl.Module {
	for _, m := range modules {
		for i, e := range m.Endpoints {
			m.Endpoints[i].Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
				if w.bypassMemo.Load() || c.PerElement { // Answer.Elements may be called only once
					return e.Handle(ctx, c)
				}
				name := fmt.Sprintf("%s %q %q %s %v %s %q %q", c.Endpoint.ID, c.Path, c.Query, c.Format, c.Unsupported,
					c.ErrorFormat, c.Callback, c.Body)
				v := w.handlerResult.get(name, func() (handlerResult, int) {
					a, err := e.Handle(context.WithoutCancel(ctx), c)
					return handlerResult{a, err}, 1<<14 + len(a.Text)
				})
				return v.response, v.err
			}
		}
	}
	return modules
}

// memo caches values by name.
type memo[T any] struct {
	mu     sync.Mutex
	values map[string]T
	size   int
}

// maxMemoBytes bounds a memo's estimated size.
const maxMemoBytes = 1 << 30

func (m *memo[T]) get(name string, fresh func() (v T, size int)) T {
	m.mu.Lock()
	v, ok := m.values[name]
	m.mu.Unlock()
	if ok {
		return v
	}
	v, size := fresh()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.size += size + len(name); m.values == nil || m.size > maxMemoBytes {
		m.values, m.size = map[string]T{}, 0
	}
	m.values[name] = v
	return v
}

// oracle returns the origin's direct response to a. It assumes that no response depends on the time. An endpoint
// that breaks this assumption would have zero freshness in the catalogue, and would have to be skipped here.
func (w *testbed) oracle(a rawRequest) response {
	return w.said.get(a.String(), func() (response, int) {
		r, _ := a.request()
		return responseOf(serve(w.origin, r), a), 150
	})
}

// meanings records the origin's response for each key.
type meanings struct {
	mu sync.Mutex
	by map[string]meaning
}

type meaning struct {
	first rawRequest
	response
}

func (m *meanings) clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.by = map[string]meaning{}
}

// agrees reports whether v equals the first response recorded for the key. If not, it returns that record.
func (m *meanings) agrees(key string, a rawRequest, v response) (other meaning, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	other, known := m.by[key]
	if !known {
		m.by[key] = meaning{a, v}
		return other, true
	}
	return other, v.status == other.status && v.kind == other.kind && v.data == other.data
}
