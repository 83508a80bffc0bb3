package rig

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/observe"
)

// Config holds the arguments of [edge.New].
type Config struct {
	edge.Identity
	edge.Deps
	edge.Settings
}

// Option changes them before an edge is built. Nil changes nothing.
type Option = func(*Config)

// Configure adds options for each further edge. They apply before its own.
func (n *Network) Configure(options ...Option) { n.options = append(n.options, options...) }

// NoCatalogue makes an edge a plain RFC 9111 cache.
func NoCatalogue(c *Config) { c.Catalogue = edge.None }

// SetStore makes s the only tier. It suits a test's own store, which may wrap the memory tier.
func (c *Config) SetStore(s store.Store) { c.Tiers = tiered.Tiers{Memcached: s} }

// Probing gives an edge real health checks. They need some seconds for their first verdicts. An origin is probed only
// if it has a canary or a health path, or is a site.
func Probing(c *Config) { c.Health = nil }

// Origins replaces the origins of an edge with these servers.
func Origins(names ...string) Option {
	return func(c *Config) {
		c.Origins = nil
		for _, name := range names {
			c.Origins = append(c.Origins, URL(name))
		}
	}
}

// Edge is one process of a node.
type Edge struct {
	*edge.Edge
	*Server // what other nodes reach
	Caller  // it asks for the host of the node's region
	Config  // what it was built from, only to be read: a change needs an [Option], or Reconfigure

	Origin *Server        // the first one
	Log    logtest.Buffer // warnings and errors

	options        []Option
	view           *view
	fastPath       *fastPathListener
	alive          context.Context
	end            context.CancelFunc
	running        sync.WaitGroup
	stopBackground func()
}

// Edge starts a node with a memory store. If the network has no origin yet, it gets one named "origin" with [Echo].
//
// If the node is running, a second process takes over its listener. The first still answers the test, as in a handover.
func (n *Network) Edge(name string, options ...Option) *Edge {
	n.t.Helper()
	if len(n.origins) == 0 {
		n.Origin("origin", Echo)
	}

	e := &Edge{Server: n.Server(name), options: options}
	e.alive, e.end = context.WithCancel(n.ctx)
	n.join(name)
	e.view = n.newView(e)

	probes := e.build()
	e.Origin = n.Server(e.Origins[0].Hostname())
	e.Caller = n.newCaller(name, string(e.Region)+".test", e.ServeHTTP)
	n.t.Cleanup(e.running.Wait)

	if probes != nil {
		e.Go(probes.Run)
	}
	if n.isSimulated() {
		e.StartBackground()
	}

	n.open(e)
	return e
}

// open lets clients, other nodes and their statements reach a new process.
func (n *Network) open(e *Edge) {
	e.Handle(e.ServeHTTP)

	n.mu.Lock()
	n.edges[e.Name] = e
	n.mu.Unlock()

	for _, other := range n.Nodes() {
		if other != e {
			other.view.tell(e.view)
		}
	}
	e.Refresh()
	n.settle()
}

// Edges starts several nodes.
func (n *Network) Edges(names ...string) {
	for _, name := range names {
		n.Edge(name)
	}
}

// build creates the handler, and returns its real health checks or nil.
func (e *Edge) build() (probes *health.Health) {
	n, c := e.network, e.defaults()
	for _, option := range slices.Concat(n.options, e.options) {
		if option != nil {
			option(&c)
		}
	}

	if c.Health == nil {
		targets := func() []health.Target {
			return slices.DeleteFunc(e.Targets(), func(t health.Target) bool { return t.ConnectOnly && !t.OnDemand })
		}
		probes = health.New(health.Config{Targets: targets, OnChange: func() { e.Refresh() },
			Client: &http.Client{Transport: n.transport(e.alive, e.Host)}, OriginKeys: c.ClientKeys})
		c.Health = shiftedProbes{probes, n}
	}

	if c.Purges == nil {
		c.Purges = purge.New(purge.Config{Self: rollout.Peer{Node: c.Node, Region: string(c.Region)}})
	}
	e.Config = c

	var err error
	e.Edge, err = edge.New(c.Identity, c.Deps, c.Settings)
	n.must(err)
	return probes
}

func (e *Edge) defaults() Config {
	n, home := e.network, RegionOf(e.Name)

	keys, err := fetch.NewHopKeys([][]byte{make([]byte, 32)})
	n.must(err)

	var c Config
	c.Identity = edge.Identity{Node: e.Name, Region: home}
	c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	c.Deps = edge.Deps{
		Maps: n, Locator: n, Now: n.Now, Transport: n.transport(e.alive, e.Host),
		Members: e.view, Health: e.view, Statements: e.view, Copies: savedFiles{e.Server},

		HopKeys: func() *fetch.HopKeys { return keys },
		Tiers:   tiered.Tiers{Memory: memory.New(memory.Config{})},
		Metrics: observe.NewMetrics(e.Name, string(home)),
		Logger:  slog.New(slog.NewTextHandler(&e.Log, &slog.HandlerOptions{Level: slog.LevelWarn})),

		Home: func(w http.ResponseWriter, _ *http.Request, v status.Visit) {
			fmt.Fprintf(w, "home of %s", v.Report.Region)
		},
		Network: func(w http.ResponseWriter, _ *http.Request, v status.Visit) {
			fmt.Fprintf(w, "%d regions", len(v.Report.Regions))
		},
	}

	Origins(n.origins...)(&c)
	if !n.isSimulated() {
		c.Timeout = time.Hour
	}
	return c
}

// Go runs a task until the process is killed or the test ends.
func (e *Edge) Go(task func(context.Context) error) {
	e.running.Go(func() { task(e.alive) })
}

// StartBackground runs [edge.Edge.Run], which polls catalogues, renews stale responses and measures the load.
func (e *Edge) StartBackground() {
	ctx, cancel := context.WithCancel(e.alive)
	ended := make(chan error, 1)

	e.running.Go(func() { ended <- e.Run(ctx) })
	e.stopBackground = func() {
		cancel()
		e.network.must(<-ended)
	}
	e.network.settle()
}

// StopBackground ends that work. The edge still serves.
func (e *Edge) StopBackground() { e.stopBackground() }

// Kill ends the process. The other nodes are not told.
func (e *Edge) Kill() {
	e.end()
	e.Server.Kill()
}

// IsAlive reports whether the process has not been killed.
func (e *Edge) IsAlive() bool { return e.alive.Err() == nil }

// Restart kills the process, and starts another with the same options. That one finds the node's saved files.
func (e *Edge) Restart() *Edge {
	e.Kill()
	e.network.settle()
	return e.network.Edge(e.Name, e.options...)
}

// LoseFiles deletes the node's saved files.
func (e *Edge) LoseFiles() { e.files.Clear() }

// MetricsPage returns the text of /metrics.
func (e *Edge) MetricsPage() string {
	return e.network.newCaller(e.Name, e.Name, e.Metrics.Handler().ServeHTTP).Get("/metrics").Body
}

// Metric returns the value of the first series that begins with a prefix, or "".
func (e *Edge) Metric(prefix string) string {
	for line := range strings.SplitSeq(e.MetricsPage(), "\n") {
		if strings.HasPrefix(line, prefix) {
			return line[strings.LastIndex(line, " ")+1:]
		}
	}
	return ""
}

// savedFiles outlive a process. At first they hold the network's catalogue for each dataset.
type savedFiles struct{ *Server }

func (f savedFiles) PutBlob(_ context.Context, name string, data []byte) { f.files.Store(name, data) }

func (f savedFiles) GetBlob(_ context.Context, name string) ([]byte, bool) {
	if data, ok := f.files.Load(name); ok {
		return data.([]byte), true
	}

	if text := f.network.catalogue.Load(); text != nil && path.Base(name) == "catalogue.json" {
		return *text, true
	}
	return nil, false
}
