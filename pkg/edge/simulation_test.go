package edge_test

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/geo"
	"mirrornet/pkg/health"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/region"
	"mirrornet/pkg/store"
)

// simNetwork simulates edges with real probes and statements under synctest. Each packet takes half a round
// trip and may be dropped.
type simNetwork struct {
	t     *testing.T
	rtt   time.Duration
	m     *region.Map
	nodes map[string]*simNode

	mu      sync.Mutex // guards the fields below
	refused map[string]bool
	lost    map[[2]string]bool // from → to; an origin is "origin"
}

// simNode is one simulated node.
type simNode struct {
	o       *simNetwork
	name    string
	members []edge.Member

	stop func()

	mu   sync.Mutex // guards the fields below
	edge *edge.Edge
	said map[string]edge.Statement
}

func newSimNetwork(t *testing.T, rtt time.Duration, names ...string) *simNetwork {
	o := &simNetwork{t: t, rtt: rtt, nodes: map[string]*simNode{}, refused: map[string]bool{}, lost: map[[2]string]bool{}}
	var regions []region.Region
	for i, name := range names {
		p, err := geo.At(10, float64(20*i))
		if err != nil {
			t.Fatal(err)
		}
		regions = append(regions, region.Region{Name: region.Name(name), Title: name, URL: "http://" + name + ".test",
			Host: name + ".test", Location: p, State: region.Serving})
	}
	var err error
	if o.m, err = region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: region.Name(names[0]),
		Navigation: "redirect", API: "serve"}, regions...); err != nil {
		t.Fatal(err)
	}
	for _, self := range names {
		n := &simNode{o: o, name: self}
		for _, name := range names {
			n.members = append(n.members, edge.Member{Node: name, Region: region.Name(name), State: "alive",
				Advertise: "http://" + name, Self: name == self})
		}
		o.nodes[self] = n
	}
	for _, n := range o.nodes {
		n.said = map[string]edge.Statement{}
	}
	for _, n := range o.nodes {
		n.start()
	}
	t.Cleanup(func() {
		for _, n := range o.nodes {
			n.stop()
		}
	})
	return o
}

// start runs the node, as a new process.
func (n *simNode) start() {
	h := health.New(health.Config{Client: &http.Client{Transport: n}, OnChange: n.refresh,
		Targets: func() []health.Target { return n.current().Targets() }})
	e, err := edge.New(edge.Config{Node: n.name, Region: region.Name(n.name), Maps: n, Members: n, Health: h,
		Locator: &testWorld{}, Statements: n, Copies: savedCatalogue(catalogueText(n.o.t)),
		Origins: []*url.URL{{Scheme: "http", Host: "origin"}}, Store: store.NewMemory(store.MemoryConfig{}), Transport: n,
		Metrics: observe.NewMetrics(n.name, n.name), Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		n.o.t.Fatal(err)
	}
	n.mu.Lock()
	n.edge, n.said = e, map[string]edge.Statement{}
	n.mu.Unlock()
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { h.Run(ctx) })
	running.Go(func() { e.Run(ctx) })
	n.stop = func() { cancel(); running.Wait() }
}

func (n *simNode) current() *edge.Edge {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.edge
}

func (n *simNode) refresh() { n.current().Refresh() }

func (n *simNode) Map() *region.Map { return n.o.m }

func (n *simNode) Members() []edge.Member {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.members
}

// setMember sets another node's state in this node's member list.
func (n *simNode) setMember(of, state string) {
	n.mu.Lock()
	n.members = slices.Clone(n.members)
	for i := range n.members {
		if n.members[i].Node == of {
			n.members[i].State = state
		}
	}
	n.mu.Unlock()
	n.refresh()
}

func (n *simNode) Share(topic, subject string, value []byte) error {
	s := edge.Statement{Topic: topic, Subject: subject, Writer: n.name, Value: value}
	for _, other := range n.o.nodes {
		time.AfterFunc(n.o.rtt/2, func() {
			if other != n && n.o.isLost(n.name, other.name) {
				return
			}
			other.mu.Lock()
			other.said[topic+" "+subject] = s
			other.mu.Unlock()
			if other != n && topic == topology.HealthTopic {
				other.refresh()
			}
		})
	}
	return nil
}

func (n *simNode) Statements(topic string) (list []edge.Statement) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, s := range n.said {
		if s.Topic == topic {
			list = append(list, s)
		}
	}
	return list
}

func (o *simNetwork) isLost(from, to string) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.lost[[2]string{from, to}]
}

// cut starts or stops dropping packets in one direction.
func (o *simNetwork) cut(from, to string, lost bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.lost[[2]string{from, to}] = lost
}

// isolate starts or stops dropping all packets of a node.
func (o *simNetwork) isolate(node string, lost bool) {
	for other := range o.nodes {
		o.cut(node, other, lost)
		o.cut(other, node, lost)
	}
	o.cut(node, "origin", lost)
}

// kill ends the node's process: its machine refuses connections.
func (o *simNetwork) kill(node string, dead bool) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.refused[node] = dead
}

// RoundTrip carries a request and its response over the simulated network.
func (n *simNode) RoundTrip(r *http.Request) (*http.Response, error) {
	cross := func(from, to string) error {
		select {
		case <-time.After(n.o.rtt / 2):
		case <-r.Context().Done():
			return r.Context().Err()
		}
		if n.o.isLost(from, to) {
			<-r.Context().Done()
			return r.Context().Err()
		}
		return nil
	}
	to := r.URL.Host
	if err := cross(n.name, to); err != nil {
		return nil, err
	}
	n.o.mu.Lock()
	refused := n.o.refused[to]
	n.o.mu.Unlock()
	w := httptest.NewRecorder()
	if other := n.o.nodes[to]; other != nil && !refused {
		q := r.Clone(r.Context())
		q.RequestURI, q.RemoteAddr = r.URL.RequestURI(), "127.0.0.1:1"
		other.current().ServeHTTP(w, q)
	} else {
		if r.URL.Path == apispec.WellKnown {
			w.WriteHeader(404) // the catalogue is already installed
		}
		io.WriteString(w, "{}")
	}
	if err := cross(to, n.name); err != nil {
		return nil, err
	}
	if refused {
		return nil, errors.New("connection refused")
	}
	res := w.Result()
	res.Request = r
	return res, nil
}

// advance advances the time and calls look every 10 ms.
func (o *simNetwork) advance(d time.Duration, look func(time.Duration)) {
	if look == nil {
		time.Sleep(d)
		synctest.Wait()
		return
	}

	start := time.Now()
	tick := time.NewTicker(10 * time.Millisecond)
	defer tick.Stop()
	for time.Since(start) < d {
		<-tick.C
		synctest.Wait()
		look(time.Since(start))
	}
}

// routesTo reports whether the node sends clients to the region.
func (o *simNetwork) routesTo(node, region_ string) bool {
	return o.nodes[node].current().World().Status[region.Name(region_)].Serving
}
