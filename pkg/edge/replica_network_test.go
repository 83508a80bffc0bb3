package edge_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/health"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/store"
)

// speciesOrigin serves genes of human and fish. An ID begins with its species: "human.1".
type speciesOrigin struct {
	release   string
	fish      string // the fingerprint of fish
	published bool
	partial   bool     // it holds only human
	reformed  bool     // all its endpoints have another description
	lacks     []string // kinds of human databases
	status    int      // if not zero, replaces each response except those to probes; 102 hangs
}

var (
	leadingOrigin   = speciesOrigin{release: "1", fish: "f1", published: true}
	partialReplica  = speciesOrigin{release: "1", fish: "f1", published: true, partial: true}
	ordinaryStandby = speciesOrigin{release: "1", fish: "f1"}
)

func (o speciesOrigin) catalogue() *apispec.Catalogue {
	fresh := apispec.Freshness{MaxAge: 60, StaleIfError: 3600, Negative: 5}
	species := apispec.Param{Name: "species", In: apispec.InPath, Type: apispec.String, Required: true}
	id := apispec.Param{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true}
	ids := []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}}

	c := &apispec.Catalogue{Title: "test", Version: "1", Release: o.release,
		Fingerprints: apispec.Fingerprints{apispec.AllData: "h" + o.fish, "human": "h", "fish": o.fish}}
	if o.published {
		c.Published = &apispec.Published{Serial: 1, Databases: 4}
	}

	held := "fish"
	if o.partial {
		held = "human"
		c.Published.Lacking = 1 + len(o.lacks)
		c.Published.Owners = []apispec.Holding{{Name: "human", Aliases: []string{"man"}, Holds: []string{"core"},
			Lacks: o.lacks}}
	}

	c.Endpoints = []apispec.Endpoint{
		{ID: "gene", Method: "GET", Path: "/gene/{species}/{id}", Params: []apispec.Param{species, id}, Freshness: fresh,
			Formats: []string{apispec.JSON}, Canaries: []string{"/gene/" + held + "/canary"}},
		{ID: "genes", Method: "POST", Path: "/gene/{species}", Params: []apispec.Param{species}, Freshness: fresh,
			Formats: []string{apispec.JSON, apispec.NDJSON}, Body: &apispec.Body{ListOf: "ids", Safe: true, Fields: ids}},
		{ID: "id", Method: "GET", Path: "/id/{id}", Params: []apispec.Param{id}, Freshness: fresh,
			Formats: []string{apispec.JSON}, Canaries: []string{"/id/" + held + ".canary"}},
		{ID: "ids", Method: "POST", Path: "/id", Freshness: fresh, Formats: []string{apispec.JSON},
			Body: &apispec.Body{ListOf: "ids", Safe: true, Fields: ids,
				Elements: &apispec.Elements{Get: "id", Param: "id", Join: apispec.JoinList, Limit: 100}}},
	}
	for i := range c.Endpoints {
		if o.reformed {
			c.Endpoints[i].Formats = append(c.Endpoints[i].Formats, "text/xml")
		}
	}
	return c
}

// header describes the data behind a request or an element.
func (o speciesOrigin) header(subject string) http.Header {
	scope := "human"
	if strings.Contains(subject, "fish") {
		scope = "fish"
	}

	return http.Header{"Cache-Control": {"max-age=60, stale-if-error=3600"}, "Content-Type": {apispec.JSON},
		"Date": {time.Now().UTC().Format(http.TimeFormat)}, apispec.ReleaseField: {o.release},
		apispec.FingerprintField: {o.catalogue().Fingerprints.Field(scope)}}
}

func (o speciesOrigin) serve(w http.ResponseWriter, r *http.Request) {
	var body []byte
	if r.Body != nil {
		body, _ = io.ReadAll(r.Body)
	}
	subject := r.URL.Path + string(body)

	lacksKind := slices.Contains(o.lacks, "variation") && r.Method == http.MethodPost
	switch {
	case o.partial && (strings.Contains(subject, "fish") || lacksKind):
		w.Header().Set("Cache-Control", "no-store")
		w.WriteHeader(http.StatusMisdirectedRequest)

	case r.URL.Path == "/id" && r.Header.Get(elements.Field) != "" && r.Header.Get(elements.Field) != elements.None:
		var batch struct{ IDs []string }
		_ = json.Unmarshal(body, &batch)

		var out elements.Encoder
		for _, id := range batch.IDs {
			out.Add(elements.Result{ID: id, Header: o.header(id), Body: []byte(o.result(id))})
		}
		out.Respond(w)

	default:
		maps.Copy(w.Header(), o.header(subject))
		io.WriteString(w, o.result(subject))
	}
}

// result is the same from all origins that have equal data for the subject.
func (o speciesOrigin) result(subject string) string {
	return fmt.Sprintf("%q", o.release+" "+o.header(subject).Get(apispec.FingerprintField))
}

// replicaNetwork is a lineNetwork with real probes and with delays. Nodes and origins lie in the region that begins
// their names. The leading origin is "europe-origin".
type replicaNetwork struct {
	lineNetwork
	members []string
	origins []string // of each node, in order
	states  map[string]string
	stops   map[string]func()
	cutOff  sync.Map // by region; its packets to other regions are lost

	logged   sync.Mutex // guards requests
	requests []string
}

// newReplicaNetwork starts europe-1, useast-1 and asia-1, and waits until they have measured each other.
func newReplicaNetwork(t *testing.T, replica speciesOrigin, change ...func(*replicaNetwork)) *replicaNetwork {
	n := &replicaNetwork{members: []string{"europe-1", "useast-1", "asia-1"}, states: map[string]string{},
		origins: []string{"europe-origin", "asia-replica"}, stops: map[string]func(){}}
	n.fleet = fleet{t: t, nodes: map[string]*fleetNode{}}

	n.setOrigin("europe-origin", leadingOrigin)
	n.setOrigin("asia-replica", replica)
	for _, f := range change {
		f(n)
	}

	for _, name := range n.members {
		n.states[name] = t.TempDir()
		n.start(name)
	}
	t.Cleanup(func() {
		for _, stop := range n.stops {
			stop()
		}
	})

	n.wait(4 * time.Second)
	return n
}

func (n *replicaNetwork) wait(d time.Duration) { <-time.After(d) }

func (n *replicaNetwork) setOrigin(host string, o speciesOrigin) {
	text, _ := json.Marshal(o.catalogue())

	n.handlers.Store(host, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == apispec.WellKnown:
			w.Write(text)
		case strings.HasSuffix(r.URL.Path, "canary"):
			o.serve(w, r)
		case o.status == http.StatusProcessing:
			<-r.Context().Done()
		case o.status != 0:
			n.log(host, r, o.status)
			w.WriteHeader(o.status)
		case o.partial && strings.Contains(r.URL.Path, "fish"):
			n.log(host, r, http.StatusMisdirectedRequest)
			o.serve(w, r)
		default:
			n.log(host, r, 0)
			o.serve(w, r)
		}
	}))
}

// log records which node has sent a request to an origin, and the status unless that is zero.
func (n *replicaNetwork) log(host string, r *http.Request, status int) {
	loop := r.Header["Cdn-Loop"]
	entry := strings.Split(loop[len(loop)-1], `"`)[1] + ">" + host
	if status != 0 {
		entry += fmt.Sprint(":", status)
	}

	n.logged.Lock()
	defer n.logged.Unlock()
	n.requests = append(n.requests, entry)
}

// asked returns the requests to origins since the last call.
func (n *replicaNetwork) asked() string {
	n.logged.Lock()
	defer n.logged.Unlock()

	list := n.requests
	n.requests = nil
	return strings.Join(list, " ")
}

// start runs a node as a new process with an empty store.
func (n *replicaNetwork) start(name string) {
	world := &testWorld{m: lineMap(n.t)}
	for _, other := range n.members {
		world.members = append(world.members, edge.Member{Node: other, Region: regionOf(other), State: "alive",
			Advertise: "http://" + other, Self: other == name})
	}

	var e *edge.Edge
	link := roundTripper(func(r *http.Request) (*http.Response, error) { return n.carry(name, r) })
	probes := health.New(health.Config{Client: &http.Client{Transport: link}, OnChange: func() { e.Refresh() },
		Targets: func() []health.Target { // a probe that only connects would use a real socket
			return slices.DeleteFunc(e.Targets(), func(t health.Target) bool { return t.ConnectOnly })
		}})

	keys, _ := fetch.NewHopKeys([][]byte{make([]byte, 32)})
	c := edge.Config{Node: name, Region: regionOf(name), Maps: world, Members: world, Health: probes, Locator: world,
		Statements: lineStatements{&n.lineNetwork, name}, Transport: link, State: n.states[name],
		Store: store.NewMemory(store.MemoryConfig{}), Metrics: observe.NewMetrics(name, "r"),
		Logger: slog.New(slog.DiscardHandler), HopKeys: func() *fetch.HopKeys { return keys }, ShieldDetour: time.Second}
	for _, host := range n.origins {
		c.Origins = append(c.Origins, &url.URL{Scheme: "http", Host: host})
	}
	if n.change != nil {
		n.change(&c)
	}

	e, err := edge.New(c)
	if err != nil {
		n.t.Fatal(err)
	}
	n.nodes[name] = &fleetNode{edge: e}
	n.handlers.Store(name, http.HandlerFunc(e.ServeHTTP))

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { probes.Run(ctx) })
	running.Go(func() { e.Run(ctx) })
	n.stops[name] = func() { cancel(); running.Wait() }
}

// carry delays a request by the round-trip time. A host without a handler refuses it.
func (n *replicaNetwork) carry(from string, r *http.Request) (*http.Response, error) {
	to := r.URL.Host
	arrival := time.After(time.Duration(lineDistance(from, linePositions[regionOf(to)])) * time.Millisecond)

	_, fromCut := n.cutOff.Load(string(regionOf(from)))
	_, toCut := n.cutOff.Load(string(regionOf(to)))
	if (fromCut || toCut) && regionOf(from) != regionOf(to) {
		arrival = nil
	}

	select {
	case <-arrival:
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}

	if _, listens := n.handlers.Load(to); !listens {
		return nil, &net.OpError{Op: "dial", Err: errors.New("connection refused")}
	}
	return n.RoundTrip(r)
}
