package leader

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
)

// responseTime is how long a catalogueServer takes unless a test changes it.
const responseTime = 10 * time.Millisecond

// catalogueServer is an origin or another node. It responds with 503 while it has no catalogue.
type catalogueServer struct {
	source fetch.Source

	mu       sync.Mutex
	version  *Version
	lead     string // the value of [header.Lead]
	delay    time.Duration
	requests int
}

func (s *catalogueServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	s.requests++
	version, delay := s.version, s.delay
	w.Header().Set(header.Lead, s.lead)
	s.mu.Unlock()

	select {
	case <-time.After(delay):
	case <-r.Context().Done():
	}

	if version == nil {
		w.WriteHeader(http.StatusServiceUnavailable)
		return
	}
	w.Write(version.Text)
}

func (s *catalogueServer) serve(v *Version, delay time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version, s.delay = v, delay
}

// actAs makes the server a node in the state other.
func (s *catalogueServer) actAs(other state) {
	report := other.as(regionPeer).leadReport
	report.Version = reportVersion
	text, _ := json.Marshal(report)

	s.mu.Lock()
	defer s.mu.Unlock()
	s.version, s.lead = other.current, string(text)
}

// takeRequests returns the number of requests since the last call.
func (s *catalogueServer) takeRequests() int {
	s.mu.Lock()
	defer s.mu.Unlock()

	count := s.requests
	s.requests = 0
	return count
}

// polledNode is a keeper whose origins a, b and so on are catalogueServers. Its Config may be changed before run.
type polledNode struct {
	*Keeper
	t       *testing.T
	network *simnet.Network
	servers []*catalogueServer // the origins
	log     logtest.Buffer
}

func newPolledNode(t *testing.T, network *simnet.Network, versions ...*Version) *polledNode {
	n := &polledNode{t: t, network: network}
	for i, v := range versions {
		n.servers = append(n.servers, n.newServer(fetch.Origin, string(rune('a'+i)), v))
	}

	n.Keeper = New(Config{
		Logger: slog.New(slog.NewTextHandler(&n.log, nil)), Now: time.Now,
		Settings: func() Settings { return Settings{} },
		Fetcher:  fetch.New(fetch.Config{Node: "test", Transport: network.Host("edge").Transport()}),
		Origins:  listing(n.servers...), Reachable: listing(n.servers...), Peers: listing(),
		Promotion: func() []byte { return nil }, Changed: func() {}, RolesChanged: func() {},
	})
	return n
}

func (n *polledNode) newServer(kind fetch.Kind, name string, v *Version) *catalogueServer {
	s := &catalogueServer{version: v, delay: responseTime,
		source: fetch.Source{Kind: kind, Name: name, URL: &url.URL{Scheme: "http", Host: name}}}
	n.network.Host(name).Serve(s)
	return s
}

func listing(servers ...*catalogueServer) func() []fetch.Source {
	return func() (sources []fetch.Source) {
		for _, s := range servers {
			sources = append(sources, s.source)
		}
		return sources
	}
}

// run starts the keeper, and returns between two rounds of polls.
func (n *polledNode) run() {
	ctx, cancel := context.WithCancel(n.t.Context())
	var running sync.WaitGroup
	running.Go(func() { n.Run(ctx) })
	n.t.Cleanup(func() { cancel(); running.Wait() })

	time.Sleep(750 * time.Millisecond)
}

// idlePoller returns a poller that the test drives in place of Run.
func (n *polledNode) idlePoller() *poller { return &poller{Keeper: n.Keeper, ctx: n.t.Context()} }

// catchUp returns how long a source's response with the header h waits.
func (n *polledNode) catchUp(source *catalogueServer, h http.Header) time.Duration {
	began := time.Now()
	n.CatchUp(source.source, h)
	return time.Since(began)
}
