package miss

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/observe"
)

// A scene describes the network of the node asia-1. The zero value has no other node, and one origin without a
// catalogue.
type scene struct {
	origins []sceneOrigin
	nodes   []string // such as "asia-2" and "europe-1"

	parent           bool // europe is the parent of asia
	shield           bool // the nodes of europe are next to the origins
	nodesLackOrigins bool // they report that their origins are down

	ownMetrics *observe.Metrics // for a test that reads them
}

// sceneOrigin is an origin of a scene. It is 200 ms away, unless it is near.
type sceneOrigin struct {
	host    string
	release string // of its catalogue; it has none if this is empty
	serial  int64  // of its published folder; it has none if this is zero
	near    bool
	down    bool
}

var (
	mainOrigin  = sceneOrigin{host: "main", release: "115"}
	downOrigin  = sceneOrigin{host: "down", down: true}
	oldOrigin   = sceneOrigin{host: "old", release: "114"}
	publisher   = sceneOrigin{host: "publisher", release: "115", serial: 2}
	nearReplica = sceneOrigin{host: "replica", release: "115", serial: 2, near: true}
	oldReplica  = sceneOrigin{host: "old-replica", release: "114", serial: 1}
)

// catalogue has a GET for one ID, and a POST for a batch of IDs.
func (o sceneOrigin) catalogue() *apispec.Catalogue {
	fresh, formats := apispec.Freshness{MaxAge: 60}, []string{apispec.JSON}
	c := &apispec.Catalogue{Title: "test", Version: "1", Release: o.release, Endpoints: []apispec.Endpoint{
		{ID: "get", Group: "G", Method: "GET", Path: "/lookup/{id}", Formats: formats, Freshness: fresh,
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}}},
		{ID: "post", Group: "G", Method: "POST", Path: "/lookup", Formats: formats, Freshness: fresh,
			Body: &apispec.Body{ListOf: "ids", Safe: true,
				Elements: &apispec.Elements{Get: "get", Param: "id", Join: apispec.JoinList, Limit: 10}}},
	}}

	if o.serial != 0 {
		c.Published = &apispec.Published{Serial: o.serial, Databases: 1}
	}
	return c
}

// A stage is a scene that runs in simulated time. Its miss is a GET that has just arrived from a client.
type stage struct {
	*miss
	t       *testing.T
	scene   scene
	regions *region.Map
	tracker *topology.Tracker
	metrics *observe.Metrics
	polls   atomic.Int64 // counts the catalogues that the origins have sent

	mu      sync.Mutex // guards the fields below
	probes  map[string]health.TargetStatus
	handler http.HandlerFunc // of all origins and nodes, except for catalogues
}

var sharedMetrics = observe.NewMetrics("asia-1", "asia")

// run sets up the scene, and calls test.
func (sc scene) run(t *testing.T, test func(*stage)) {
	if sc.origins == nil {
		sc.origins = []sceneOrigin{{host: "main"}}
	}

	simnet.Run(t, func(t *testing.T, n *simnet.Network) {
		s := &stage{t: t, scene: sc, metrics: cmp.Or(sc.ownMetrics, sharedMetrics), handler: http.NotFound}
		s.startTracker()
		for _, o := range sc.origins {
			n.Host(o.host).Serve(s.server(o))
		}
		for _, node := range sc.nodes {
			n.Host(node).Serve(s.server(sceneOrigin{host: node}))
		}

		network := fetch.New(fetch.Config{Transport: n.Host("asia-1").Transport()})
		fetcher := s.newFetcher(network)
		s.miss = fetcher.newMiss(t.Context(), s.newRequest(fetcher))
		test(s)
	})
}

func (s *stage) startTracker() {
	s.probes = map[string]health.TargetStatus{}
	for _, node := range s.scene.nodes {
		s.probes[topology.NodeID(node)] = health.TargetStatus{State: health.Serving, LastOK: time.Now(),
			RTT: 100 * time.Millisecond, NoOrigin: s.scene.nodesLackOrigins}
	}

	var settings topology.Settings
	published := map[string]*apispec.Published{}

	for _, o := range s.scene.origins {
		base := &url.URL{Scheme: "http", Host: o.host}
		settings.Origins = append(settings.Origins, base)
		published[base.String()] = o.catalogue().Published

		probe := health.TargetStatus{State: health.Serving, RTT: 200 * time.Millisecond}
		if o.near {
			probe.RTT = time.Millisecond
		}
		if o.down {
			probe.State = health.Unreachable
		}
		s.probes[topology.OriginID(base)] = probe
	}

	s.regions = s.newMap()
	s.tracker = topology.New(topology.Config{
		Node: "asia-1", Region: "asia", Maps: s, Members: s, Health: stageHealth{s},
		Statements: s, Metrics: s.metrics, Logger: slog.New(slog.DiscardHandler), Now: time.Now,
		ShieldDetour: time.Second,
		Settings:     func() topology.Settings { return settings },
		Updated:      func(*topology.Snapshot, bool) {},
		OriginWorks:  func(string) bool { return false },
		Canaries:     func() []apispec.Canary { return []apispec.Canary{{Class: "lookup", Target: "/lookup/A"}} },
		Published:    func(name string) (*apispec.Published, []apispec.Canary) { return published[name], nil },
	})
	s.tracker.Refresh()
}

func (s *stage) newMap() *region.Map {
	var list []region.Region
	for _, name := range []region.Name{"asia", "europe"} {
		text := "location: {lat: 0, lon: 0}\nurl: https://" + string(name) + ".test\n"
		if name == "asia" && s.scene.parent {
			text += "parent: europe\n"
		}

		r, err := region.ParseRegion(name, "file", []byte(text))
		if err != nil {
			s.t.Fatal(err)
		}
		list = append(list, r)
	}

	regions, err := region.NewMap(region.Network{Canonical: []string{"https://rest.test"}, Home: "europe",
		Navigation: "redirect", API: "serve"}, list...)
	if err != nil {
		s.t.Fatal(err)
	}
	return regions
}

// newFetcher returns once the origins' catalogues are polled.
func (s *stage) newFetcher(network *fetch.Client) *Fetcher {
	view, logger := s.tracker.Default(), slog.New(slog.DiscardHandler)

	keeper := leader.New(leader.Config{
		Logger:       logger,
		Now:          time.Now,
		Settings:     func() leader.Settings { return leader.Settings{} },
		Fetcher:      network,
		Origins:      view.Sources,
		Reachable:    func() []fetch.Source { return view.Snapshot().ReachableOrigins("") },
		Peers:        func() []fetch.Source { return nil },
		Promotion:    func() []byte { return nil },
		Changed:      func() {},
		RolesChanged: func() {},
	})
	if s.scene.origins[0].release != "" {
		go keeper.Run(s.t.Context())
		synctest.Sleep(time.Second)
	}

	purges := purge.New(purge.Config{})
	settings := httpcache.Settings{Timeout: 100 * time.Second}
	cache := httpcache.New(httpcache.Config{
		Store:      memory.New(memory.Config{Bytes: 256 << 20}),
		Now:        time.Now,
		Logger:     logger,
		Metrics:    s.metrics,
		Settings:   func() httpcache.Settings { return settings },
		Purges:     purges.Log(),
		Budget:     new(budget.Budget),
		Background: func(func(context.Context)) bool { return false },
	})

	return New(Config{Cache: cache, Network: network, Topology: view, Catalogue: keeper,
		Purges:   purges,
		Metrics:  s.metrics,
		Patience: func(limit time.Duration, _ bool) time.Duration { return limit },
	})
}

func (s *stage) newRequest(f *Fetcher) Request {
	req := &httpcache.Request{Kind: httpcache.Endpoint, Method: "GET", Target: "/lookup/A",
		Header: http.Header{}, ClientHeader: http.Header{}}
	req.Policy.StaleIfError = time.Hour

	// If the scene has the sibling asia-2, that owns the key.
	for slices.Contains(s.scene.nodes, "asia-2") {
		if owner, _ := s.tracker.Snapshot().Owner(req.Target); owner.Name == "asia-2" {
			break
		}
		req.Target += "A"
	}

	r := Request{Request: req, Caller: waitingClient{}, Arrived: time.Now(), Snapshot: s.tracker.Snapshot(), Safe: true,
		Repeatable: true, Resendable: true, View: f.Catalogue.View()}
	f.Cache.SetKey(req, req.Target)
	return r
}

// waitingClient has not got any part of its response.
type waitingClient struct{ admitted }

func (s *stage) Map() *region.Map                   { return s.regions }
func (s *stage) Share(string, string, []byte) error { return nil }

func (s *stage) Members() []topology.Member {
	var members []topology.Member
	for i, node := range append([]string{"asia-1"}, s.scene.nodes...) {
		name, _, _ := strings.Cut(node, "-")
		members = append(members, topology.Member{Node: node, Region: region.Name(name), Advertise: "http://" + node,
			State: "alive", Self: i == 0})
	}
	return members
}

func (s *stage) Statements(topic string) []topology.Statement {
	if topic != topology.NodeTopic || !s.scene.shield {
		return nil
	}
	return []topology.Statement{{Topic: topic, Subject: "europe-1", Writer: "europe-1",
		Value: []byte(`{"origin_rtt": 1000000}`)}}
}

type stageHealth struct{ stage *stage }

func (h stageHealth) ReportFailure(string, error) {}
func (h stageHealth) ReportSuccess(string)        {}
func (h stageHealth) EndHold(string)              {}

func (h stageHealth) View() *health.View {
	h.stage.mu.Lock()
	defer h.stage.mu.Unlock()

	return &health.View{Status: maps.Clone(h.stage.probes)}
}

// server returns the handler of an origin or a node. It puts that server's name into the request's Host.
func (s *stage) server(o sceneOrigin) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == apispec.WellKnown && o.release != "" {
			s.polls.Add(1)
			json.NewEncoder(w).Encode(o.catalogue())
			return
		}

		s.mu.Lock()
		handler := s.handler
		s.mu.Unlock()

		r.Host = o.host
		handler(w, r)
	}
}

// serve sets the handler of all origins and nodes.
func (s *stage) serve(handler http.HandlerFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.handler = handler
}

// loseOrigins makes the health checks give up all origins. The miss keeps its earlier snapshot.
func (s *stage) loseOrigins() {
	s.mu.Lock()
	for _, origin := range s.Topology.Sources() {
		s.probes[topology.OriginID(origin.URL)] = health.TargetStatus{State: health.Unreachable}
	}
	s.mu.Unlock()

	s.tracker.Refresh()
}

// storeStaleCopy stores an expired 200 for the request, and returns its lookup.
func (s *stage) storeStaleCopy() httpcache.Lookup {
	then := time.Now().Add(-time.Minute)
	s.Cache.Store.Put(s.t.Context(), &store.Response{Key: s.Key, Status: 200, RequestTime: then,
		ResponseTime: then, Header: http.Header{"Cache-Control": {"max-age=1"}}}, time.Hour)

	return s.Cache.LookUp(s.t.Context(), s.Request.Request)
}

// A change alters a stage before the test looks at it.
type change func(*stage)

func (s *stage) apply(changes []change) {
	for _, c := range changes {
		c(s)
	}
}

func forwarded(s *stage)      { s.Hops = 1 }
func forwardedTwice(s *stage) { s.Hops = 2 }
func inBackground(s *stage)   { s.background = true }
func notResendable(s *stage)  { s.Resendable = false }
func uncatalogued(s *stage)   { s.Kind = httpcache.OtherPath }
func publicFile(s *stage)     { s.Kind = httpcache.File }
func classLost(s *stage)      { s.Snapshot.LostClasses = []string{s.class} }
func viaMirror(s *stage)      { s.fromMirror = true }
func overloaded(s *stage)     { s.Snapshot.Status["asia"] = route.Status{Overloaded: true} }
func purged(s *stage)         { s.Purges.Purge(s.t.Context(), purge.Request{All: true}) }

// sending gives the request to the sources a header.
func sending(name string) change { return func(s *stage) { s.Header.Set(name, "a=b") } }

func withDirective(directive string) change {
	return func(s *stage) { s.ClientHeader.Set("Cache-Control", directive) }
}

// hostsOf returns the host names of some sources.
func hostsOf(sources []fetch.Source) (hosts []string) {
	for _, s := range sources {
		hosts = append(hosts, s.URL.Host)
	}
	return hosts
}
