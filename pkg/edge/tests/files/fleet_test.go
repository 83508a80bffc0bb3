package files_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// changingFleet is a network whose nodes come and go. They have real health checks, and share their purges. A node
// keeps its files and its purges while it is stopped. The region europe is next to the site, and so is its shield.
type changingFleet struct {
	*edgetest.FolderSite
	saved   map[string]savedState // by node
	readers int

	mu      sync.Mutex // guards the field below
	running []string
}

type savedState struct {
	files  *disk.Store
	purges *purge.Log
}

func newChangingFleet(t *testing.T, n *rig.Network, size int, paths ...string) *changingFleet {
	n.RoundTrip = func(a, b string) time.Duration {
		if (rig.RegionOf(a) == "asia") != (rig.RegionOf(b) == "asia") {
			return 100 * time.Millisecond
		}
		return 2 * time.Millisecond
	}
	n.Configure(rig.Probing, func(c *rig.Config) { c.ShieldDetour = 400 * time.Millisecond })

	f := &changingFleet{FolderSite: edgetest.NewFolderSite(t, n, size, paths...), saved: map[string]savedState{}}
	n.ChangeNetwork(func(network *region.Network) { network.Datasets[0].Origins[0].HealthPath = "/" })
	return f
}

// start starts some nodes, and returns when the others know of them.
func (f *changingFleet) start(names ...string) {
	for _, name := range names {
		f.startProcess(name)
	}
	f.gossip()
}

func (f *changingFleet) startProcess(name string) {
	saved, hasRun := f.saved[name]
	if !hasRun {
		saved.files = edgetest.OpenDisk(f.T, disk.Config{Dir: f.T.TempDir(), Bytes: 128 << 20, Synchronous: true})
		saved.purges = purge.NewLog(purge.LogConfig{Node: name})
		f.saved[name] = saved
	}

	f.mu.Lock()
	f.running = append(f.running, name)
	f.mu.Unlock()

	e := f.N.Edge(name, func(c *rig.Config) {
		c.Files.Open = func() *disk.Store { return saved.files }
		c.Purges = purge.New(purge.Config{Self: rollout.Peer{Node: name, URL: "http://" + name}, Log: saved.purges,
			Transport: c.Transport, Peers: func() []rollout.Peer { return f.peersOf(name) },
			Keys: func() [][]byte { return [][]byte{[]byte("gossip key")} }})
	})
	e.Go(e.Purges.Run)
}

// stop makes a node leave.
func (f *changingFleet) stop(name string) {
	f.mu.Lock()
	f.running = slices.DeleteFunc(f.running, func(other string) bool { return other == name })
	f.mu.Unlock()

	f.N.Node(name).Kill()
	f.gossip()
}

// gossip tells each node which others run, and gives the health checks time.
func (f *changingFleet) gossip() {
	for _, e := range f.nodes() {
		for _, other := range f.N.Nodes() {
			e.ChangeMember(other.Name, func(m *topology.Member) {
				m.State = "alive"
				if !other.IsAlive() {
					m.State = "left"
				}
			})
		}
	}
	time.Sleep(4 * time.Second)
}

// nodes returns the running nodes, in the order of their names.
func (f *changingFleet) nodes() []*rig.Edge {
	return slices.DeleteFunc(f.N.Nodes(), func(e *rig.Edge) bool { return !e.IsAlive() })
}

func (f *changingFleet) peersOf(name string) (peers []rollout.Peer) {
	f.mu.Lock()
	defer f.mu.Unlock()

	for _, other := range f.running {
		if other != name {
			peers = append(peers, rollout.Peer{Node: other, URL: "http://" + other})
		}
	}
	return peers
}

// A reading is one way in which a client asks for a mirrored file.
type reading struct {
	name, method string
	from, to     int // of a range; to is zero if it has no end
	status       int
}

var readings = []reading{
	{name: "a download", method: "GET", status: 200},
	{name: "a range", method: "GET", from: 140_000, to: 140_100, status: 206},
	{name: "the rest", method: "GET", from: 70_000, status: 206},
	{name: "HEAD", method: "HEAD", status: 200},
}

// read returns an error unless a node sends what the reading asks for, of a version that the site has had.
func (f *changingFleet) read(e *rig.Edge, target string, r reading) error {
	var fields []string
	switch {
	case r.to > 0:
		fields = []string{"Range", fmt.Sprintf("bytes=%d-%d", r.from, r.to-1)}
	case r.from > 0:
		fields = []string{"Range", fmt.Sprintf("bytes=%d-", r.from)}
	}

	// Each reading is a program of its own. A node refuses one that goes on to another version of its file.
	f.readers++
	fields = append(fields, "User-Agent", fmt.Sprint("reader ", f.readers))
	got := e.Do(r.method, target, "", fields...)

	for version := range f.Version.Load() + 1 {
		want := edgetest.SiteBytes()[version:][:f.Size]
		if r.to > 0 {
			want = want[:r.to]
		}

		hasBody := got.Body == want[r.from:] || r.method == http.MethodHead
		if got.Status == r.status && hasBody && got.Header.Get("Etag") == fmt.Sprintf(`"v%d"`, version) {
			return nil
		}
	}
	return fmt.Errorf("%s of %s at %s: got %d with %d bytes after %s (%s, %v)", r.name,
		strings.TrimPrefix(target, edgetest.SitePrefix), e.Name, got.Status, len(got.Body), got.Took,
		got.CacheStatus(), got.Err)
}

// A siteFailure takes a site away.
type siteFailure struct {
	name         string
	begin        func(*rig.Server)
	noticedAfter time.Duration // the health checks have reached their last verdict by then
}

var siteFailures = []siteFailure{
	{"503", func(s *rig.Server) { s.Handle(rig.Respond(503, "")) }, 5 * time.Second},
	{"a refusal", (*rig.Server).Kill, 5 * time.Second},
	{"a hang", func(s *rig.Server) { s.Handle(rig.Hang) }, 35 * time.Second},
	{"404", func(s *rig.Server) { s.Handle(http.NotFound) }, 5 * time.Second},
	{"a maintenance page", func(s *rig.Server) { s.Handle(serveMaintenancePage) }, 5 * time.Second},
	{"lost packets", func(s *rig.Server) { s.Isolate() }, 10 * time.Second},
}
