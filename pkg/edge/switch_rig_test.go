package edge_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

// generation numbers the states of a published folder. An even one is a new release, and an odd one corrects it.
type generation int

func (g generation) catalogue() *apispec.Catalogue {
	c := testCatalogue()
	c.Release = strconv.Itoa(100 + int(g)/2)
	c.Fingerprints = apispec.Fingerprints{"all": fmt.Sprint(g), "human": fmt.Sprint(g)}
	c.Published = &apispec.Published{Key: "K", Serial: int64(g) + 1, Databases: 1}
	c.Endpoints[0].Freshness = apispec.Freshness{MaxAge: 2, StaleWhileRevalidate: 1, StaleIfError: 3600, Negative: 1}
	c.Endpoints[1].Freshness = c.Endpoints[0].Freshness
	c.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinList, Limit: 100}
	return c
}

// header describes a response or an element of this generation.
func (g generation) header() http.Header {
	c, h := g.catalogue(), http.Header{}
	h.Set("Content-Type", apispec.JSON)
	h.Set("ETag", strconv.Quote(fmt.Sprint(g)))
	h.Set(apispec.ReleaseField, c.Release)
	h.Set(apispec.FingerprintField, c.Fingerprints.Field("human"))
	return h
}

// ServeHTTP is an origin with this generation. Each ID's result is the generation's number.
func (g generation) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.Method == http.MethodPost {
		g.serveBatch(w, r)
		return
	}

	maps.Copy(w.Header(), g.header())
	switch {
	case r.Header.Get("If-None-Match") == w.Header().Get("ETag"):
		w.WriteHeader(http.StatusNotModified)
	case r.URL.Path == apispec.WellKnown:
		json.NewEncoder(w).Encode(g.catalogue())
	default:
		fmt.Fprint(w, g)
	}
}

func (g generation) serveBatch(w http.ResponseWriter, r *http.Request) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	mode := r.Header.Get(elements.Field)
	if mode == "" || mode == elements.None {
		maps.Copy(w.Header(), g.header())
		json.NewEncoder(w).Encode(slices.Repeat([]generation{g}, len(batch.IDs)))
		return
	}

	var out elements.Encoder
	for _, id := range batch.IDs {
		out.Add(elements.Result{ID: id, Header: g.header(), Body: fmt.Append(nil, g)})
	}
	out.Respond(w)
}

// switchNetwork runs edges with real health checks under synctest. The name of a node or origin begins with its region.
// The nodes of a region share one store, as they share memcached.
type switchNetwork struct {
	t       *testing.T
	names   []string // of the nodes
	origins []string // in the order of every node's settings
	stores  map[region.Name]store.Store
	logger  *slog.Logger

	mu    sync.Mutex // guards the fields below
	hosts map[string]*switchHost
	blobs map[string][]byte // the nodes' saved files, by node and name
	// backlogged holds the nodes whose listener for other nodes has a full queue. Clients use another listener.
	backlogged map[string]bool
}

// switchHost is one run of a node or origin.
type switchHost struct {
	since time.Time // of its present data
	data  generation
	hangs bool
	// handler, if set, answers in place of data.
	handler http.Handler
	// catalogueDelay is the extra time that an origin's catalogue takes.
	catalogueDelay time.Duration
	edge           *edge.Edge // nil for an origin
	stop           func()
	// pause makes a node miss its own ticks for a time, as a frozen process does.
	pause func(time.Duration)
}

func newSwitchNetwork(t *testing.T, nodes, origins string) *switchNetwork {
	n := &switchNetwork{t: t, names: strings.Fields(nodes), origins: strings.Fields(origins),
		stores: map[region.Name]store.Store{}, logger: slog.New(slog.DiscardHandler),
		hosts: map[string]*switchHost{}, blobs: map[string][]byte{}, backlogged: map[string]bool{}}
	if testing.Verbose() {
		n.logger = slog.New(slog.NewTextHandler(t.Output(), nil))
	}

	for _, name := range n.origins {
		n.serve(name, 0)
	}
	for _, name := range n.names {
		n.stores[regionOf(name)] = store.NewMemory(store.MemoryConfig{})
	}
	for _, name := range n.names {
		n.start(name)
	}

	t.Cleanup(func() {
		for _, name := range n.names {
			n.kill(name)
		}
		time.Sleep(time.Minute) // requests in flight end
	})
	time.Sleep(3 * time.Second)
	return n
}

func (n *switchNetwork) host(name string) *switchHost {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.hosts[name]
}

func (n *switchNetwork) put(name string, h *switchHost) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.hosts[name] = h
}

// serve starts an origin, or changes its data.
func (n *switchNetwork) serve(origin string, g generation) {
	n.put(origin, &switchHost{since: time.Now(), data: g, stop: func() {}})
}

func (n *switchNetwork) hang(origin string) { n.put(origin, &switchHost{hangs: true, stop: func() {}}) }

// delayCatalogue makes an origin's catalogue take five seconds, until its data changes. Other responses stay quick.
func (n *switchNetwork) delayCatalogue(origin string) {
	slow := *n.host(origin)
	slow.catalogueDelay = 5 * time.Second
	n.put(origin, &slow)
}

func (n *switchNetwork) kill(name string) {
	h := n.host(name)
	n.put(name, nil)
	if h != nil {
		h.stop()
	}
}

// freeze pauses a node for a minute. Other nodes cannot reach it from then on.
func (n *switchNetwork) freeze(node string) {
	n.mu.Lock()
	n.backlogged[node] = true
	n.mu.Unlock()

	n.host(node).pause(time.Minute)
}

func (n *switchNetwork) isBacklogged(name string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.backlogged[name]
}

// A node's old process is the host NODE-old. Each process has the host PROCESS-loopback for the other.
const (
	oldProcess = "-old"
	loopback   = "-loopback"
)

// restart starts a second process of a node. The old one goes on answering its clients, but other nodes reach the new.
func (n *switchNetwork) restart(node string) {
	old := n.host(node)
	n.put(node+oldProcess, old)
	n.t.Cleanup(old.stop)

	n.start(node)
}

// relatives returns the name of a process, and the node's other process.
func (n *switchNetwork) relatives(node string, process *edge.Edge) (self string, others []purge.Peer) {
	old := n.host(node + oldProcess)
	if old == nil {
		return node, nil
	}

	self, other := node+loopback, node+oldProcess+loopback
	if old.edge == process {
		self, other = other, self
	}
	return self, []purge.Peer{{Node: other, URL: "http://" + other}}
}

// forget deletes the saved files of a node.
func (n *switchNetwork) forget(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	delete(n.blobs, node+"catalogue.json")
	delete(n.blobs, node+"origins.json")
}

func (n *switchNetwork) start(name string) {
	link := switchLink{n, name}
	keys, _ := fetch.NewHopKeys(nil) // no keys are always valid

	var e *edge.Edge
	prober := health.New(health.Config{Client: &http.Client{Transport: link}, OnChange: func() { e.Refresh() },
		Targets: func() []health.Target { return e.Targets() }})

	purges := purge.New(purge.Config{Self: purge.Peer{Node: name}, Peers: func() []purge.Peer { return nil }})

	c := edge.Config{Node: name, Region: regionOf(name), Maps: m1{testMap(n.t)}, Members: link, Health: prober,
		Locator: &testWorld{}, Copies: link, Store: n.stores[regionOf(name)], Transport: link,
		Metrics: observe.NewMetrics(name, "r"), Logger: n.logger.With("node", name), Purges: purges,
		HopKeys:   func() *fetch.HopKeys { return keys },
		Relatives: func() (string, []purge.Peer) { return n.relatives(name, e) }}
	for _, origin := range n.origins {
		c.Origins = append(c.Origins, &url.URL{Scheme: "http", Host: origin})
		// Without a path, the first probes would dial the network instead of using the link.
		c.OriginOptions = append(c.OriginOptions, edge.OriginOptions{HealthPath: "/thing/a"})
	}

	e, err := edge.New(c)
	if err != nil {
		n.t.Fatal(err)
	}

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { prober.Run(ctx) })
	running.Go(func() { e.Run(ctx) })

	pauses := make(chan time.Duration)
	running.Go(func() { keepAwake(ctx, purges, pauses) })
	synctest.Wait()

	n.put(name, &switchHost{edge: e, stop: func() { cancel(); running.Wait() },
		pause: func(length time.Duration) { pauses <- length; time.Sleep(length) }})
}

// keepAwake replaces purges.Run, which cannot be paused.
func keepAwake(ctx context.Context, purges *purge.Network, pauses <-chan time.Duration) {
	for ctx.Err() == nil {
		purges.Wait(ctx)

		select {
		case length := <-pauses:
			time.Sleep(length)
		case <-time.After(250 * time.Millisecond):
		case <-ctx.Done():
		}
	}
}

// get sends a client's request to a node. IDs that are separated by commas make a batch. If the node is killed before it
// responds, the status is zero.
func (n *switchNetwork) get(node, id string) (status int, g generation, detail string) {
	h := n.host(node)
	if h == nil {
		return 0, 0, ""
	}

	w := httptest.NewRecorder()
	h.edge.ServeHTTP(final{w}, thingRequest(node, strings.Split(id, ",")))
	if n.host(node) != h {
		return 0, 0, ""
	}

	detail = fmt.Sprint(w.Header()["Cache-Status"], " ", w.Body)
	if w.Code != http.StatusOK {
		return w.Code, 0, detail
	}

	results := strings.Split(strings.Trim(w.Body.String(), "[]\n"), ",")
	if len(slices.Compact(results)) > 1 {
		n.t.Errorf("%s mixes generations in the batch %s: %s", node, id, detail)
	}

	number, _ := strconv.Atoi(results[0])
	return w.Code, generation(number), detail
}

func thingRequest(node string, ids []string) *http.Request {
	target := "http://" + string(regionOf(node)) + ".test/thing"
	if len(ids) == 1 {
		return httptest.NewRequest(http.MethodGet, target+"/"+ids[0], nil)
	}

	body, _ := json.Marshal(map[string][]string{"ids": ids})
	r := httptest.NewRequest(http.MethodPost, target, bytes.NewReader(body))
	r.Header.Set("Content-Type", apispec.JSON)
	return r
}

// switchLink connects one node to the others, and holds its saved files.
type switchLink struct {
	*switchNetwork
	node string
}

func (l switchLink) Members() (members []edge.Member) {
	for _, name := range l.names {
		members = append(members, edge.Member{Node: name, Region: regionOf(name), State: "alive",
			Advertise: "http://" + name, Self: name == l.node, RTT: 2 * l.delay(name)})
	}
	return members
}

func (l switchLink) GetBlob(_ context.Context, name string) ([]byte, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	data, ok := l.blobs[l.node+name]
	return data, ok
}

func (l switchLink) PutBlob(_ context.Context, name string, data []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.blobs[l.node+name] = data
}

// delay returns the one-way time to a host.
func (l switchLink) delay(to string) time.Duration {
	if regionOf(to) == regionOf(l.node) {
		return time.Millisecond
	}
	return 60 * time.Millisecond
}

func (l switchLink) travel(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (l switchLink) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx := r.Context()
	to, fromRelative := strings.CutSuffix(r.URL.Host, loopback)
	if err := l.travel(ctx, l.delay(to)); err != nil {
		return nil, err
	}

	w, h := httptest.NewRecorder(), l.host(to)
	switch {
	case h == nil:
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	case h.hangs, l.isBacklogged(to):
		<-ctx.Done()
		return nil, context.Cause(ctx)
	case fromRelative:
		h.edge.RelativeHandler().ServeHTTP(w, r)
	case h.handler != nil:
		h.handler.ServeHTTP(w, r)
	case h.edge == nil:
		h.data.ServeHTTP(w, r)
	default:
		q := r.Clone(ctx)
		q.RequestURI, q.RemoteAddr = r.URL.RequestURI(), "127.0.0.1:1"
		h.edge.ServeHTTP(final{w}, q)
		if l.host(to) != h {
			return nil, io.ErrUnexpectedEOF
		}
	}

	back := l.delay(to)
	if r.URL.Path == apispec.WellKnown {
		back += h.catalogueDelay
	}
	if err := l.travel(ctx, back); err != nil {
		return nil, err
	}

	response := w.Result()
	response.Request, response.ContentLength = r, int64(w.Body.Len())
	return response, nil
}
