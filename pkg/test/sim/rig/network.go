// Package rig builds edges, origins and mirrors for tests. They talk real HTTP on a [simnet.Network], in simulated
// time.
//
//	rig.Run(t, func(t *testing.T, n *rig.Network) {
//		origin := n.Origin("origin", rig.Respond(200, "text"))
//		europe, asia := n.Edge("europe-1"), n.Edge("asia-1")
//		europe.Get("/thing/a")
//
//		origin.Kill()
//		n.Between("asia-1", "europe-1").Delay(80 * time.Millisecond)
//
//		if got := asia.Get("/thing/a"); got.Body != "text" {
//			t.Errorf("without the origin: got %v, want europe's copy", got)
//		}
//	})
//
// A name is also a hostname, and a node's name begins with its region. The canonical host is rest.test, and a region's
// host is REGION.test. The API is that of [Catalogue].
//
// The rig plays gossip, GeoIP and the health checks. An edge takes all others for healthy until the test calls
// [Edge.See], unless it has the option [Probing].
//
// There are two ways to a later time. time.Sleep runs every timer, poll and probe on the way. [Network.Skip] only moves
// the clocks, and costs nothing. Without either, all requests happen at one instant, and none is older than another.
package rig

import (
	"context"
	"encoding/json"
	"maps"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/simnet"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/util/geo"
)

// Network holds the servers of one test. One goroutine adds them, and any may use them.
type Network struct {
	*simnet.Network

	// RoundTrip returns the distance between two servers. The default is zero. Set it before adding a server.
	// A new connection takes no further time, so that no duration depends on a pool.
	RoundTrip func(a, b string) time.Duration

	t         testing.TB
	ctx       context.Context // of t; a fuzz target may not ask for it
	stoppedAt time.Time       // of the clocks in real time; zero in simulated time
	skipped   atomic.Int64
	regions   atomic.Pointer[region.Map]
	catalogue atomic.Pointer[[]byte]
	origins   []string
	members   []string
	options   []Option

	mu      sync.Mutex // guards the fields below
	servers map[string]*Server
	edges   map[string]*Edge // the latest process of each node
	places  map[netip.Addr]geo.Place
}

// Run runs a test in simulated time, with a network of its own.
func Run(t *testing.T, test func(*testing.T, *Network)) {
	t.Helper()
	simnet.Run(t, func(t *testing.T, wires *simnet.Network) { test(t, newNetwork(t, wires)) })
}

// RunCase is [Run] in a subtest.
func RunCase(t *testing.T, name string, test func(*testing.T, *Network)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Run(t, test) })
}

// New returns a network in real time, for benchmarks, fuzz targets, the fast path and memcached. A pause of the machine
// must change no result there. So the clocks stand still, the edges wait an hour for an origin, and they do nothing
// in the background before [Edge.StartBackground].
func New(t testing.TB) *Network {
	n := newNetwork(t, simnet.New(t))
	n.stoppedAt = time.Now().Truncate(time.Second)
	return n
}

func newNetwork(t testing.TB, wires *simnet.Network) *Network {
	n := &Network{Network: wires, t: t, ctx: t.Context(),
		servers: map[string]*Server{}, edges: map[string]*Edge{},
		places:    map[netip.Addr]geo.Place{Japan: Tokyo, Japan6: Tokyo},
		RoundTrip: func(string, string) time.Duration { return 0 }}

	n.setFirstMap()
	n.Publish(Catalogue())
	return n
}

func (n *Network) isSimulated() bool { return n.stoppedAt.IsZero() }

// settle lets the other goroutines do all that takes no simulated time.
func (n *Network) settle() {
	if n.isSimulated() {
		synctest.Wait()
	}
}

func (n *Network) must(err error) {
	if err != nil {
		n.t.Helper()
		n.t.Fatal(err)
	}
}

// Now returns the time of the edges, and of each Date header.
func (n *Network) Now() time.Time {
	now := n.stoppedAt
	if n.isSimulated() {
		now = time.Now()
	}
	return now.Add(time.Duration(n.skipped.Load()))
}

// Skip moves [Network.Now] forward, so that stored responses age. No timer fires.
func (n *Network) Skip(d time.Duration) { n.skipped.Add(int64(d)) }

// Await returns when the condition holds. The test fails if that takes more than a minute. Only the test's own
// goroutine may call it.
func (n *Network) Await(condition func() bool) {
	n.t.Helper()
	began := time.Now()
	n.settle()

	for pause := 50 * time.Microsecond; !condition(); pause = min(2*pause, 100*time.Millisecond) {
		if time.Since(began) > time.Minute {
			n.t.Fatal("the condition does not hold within a minute")
		}
		time.Sleep(pause)
	}
}

// Publish sets the catalogue that each [Network.Origin] serves. A new node has a saved copy of it, and a running one
// finds it at its next poll. With nil, the origins' handlers serve their own.
func (n *Network) Publish(c *apispec.Catalogue) {
	if c == nil {
		n.catalogue.Store(nil)
		return
	}

	text, err := json.Marshal(c)
	n.must(err)
	n.catalogue.Store(&text)
}

// Node returns the latest process of a node, or nil.
func (n *Network) Node(name string) *Edge {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.edges[name]
}

// Nodes returns the latest process of each node, in the order of their names.
func (n *Network) Nodes() (list []*Edge) {
	n.mu.Lock()
	defer n.mu.Unlock()

	for _, name := range slices.Sorted(maps.Keys(n.edges)) {
		list = append(list, n.edges[name])
	}
	return list
}

// Sender returns the name of the host that a request has come from.
func (n *Network) Sender(r *http.Request) string {
	address, _, _ := net.SplitHostPort(r.RemoteAddr)
	return n.Host(address).Name
}

// transport has the settings of an edge's own. It connects from a host for as long as its process is alive. An https
// URL leads to the same server as an http URL, without encryption.
func (n *Network) transport(alive context.Context, from *simnet.Host) *http.Transport {
	t := fetch.NewTransport(nil, fetch.ConnectTimeout)

	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		if alive.Err() != nil {
			return nil, net.ErrClosed
		}
		if !n.isSimulated() {
			return from.Dial(ctx, network, address)
		}

		ctx, cancel := context.WithTimeout(ctx, fetch.ConnectTimeout)
		defer cancel()
		return from.Dial(ctx, network, address)
	}

	t.DialTLSContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		host, _, _ := net.SplitHostPort(address)
		return t.DialContext(ctx, network, net.JoinHostPort(host, "80"))
	}
	return t
}

// URL returns the URL of a server. A path may follow the name.
func URL(name string) *url.URL {
	u, err := url.Parse("http://" + name)
	if err != nil {
		panic(err)
	}
	return u
}
