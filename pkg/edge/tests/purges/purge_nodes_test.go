package purges_test

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// purgingNodes exchange and save their purges. They are two regions of two nodes.
type purgingNodes struct {
	*rig.Network
	t      *testing.T
	limits purge.LogConfig
	nodes  []*purgeNode
	// diskTiers, if set, is a folder for real disk tiers, which replace memcached.
	diskTiers string
}

// purgeNode is the part of a node that outlives a process.
type purgeNode struct {
	name      string
	skew      time.Duration
	disk      *device      // nil without a state folder
	memcached *device      // shared within a region
	side      atomic.Int32 // nodes on different sides cannot reach each other
	noOrigin  atomic.Bool
	unmount   context.CancelFunc // of the latest process
}

// device is a disk or a memcached. A broken disk is full, and a broken memcached is stopped with its content.
type device struct {
	responses store.Store // nil for a disk
	parts     sync.Map
	broken    atomic.Bool
}

// mount is one process's access to a device.
type mount struct {
	*device
	node     string
	alive    context.Context
	restored atomic.Bool
}

func (m *mount) Load(_ context.Context, part string) ([]byte, error) {
	if m.responses != nil && m.broken.Load() {
		return nil, errors.New("timeout")
	}
	value, _ := m.parts.Load(m.node + part)
	data, _ := value.([]byte)
	return data, nil
}

func (m *mount) Save(_ context.Context, part string, data []byte) error {
	if m.alive.Err() != nil || m.broken.Load() && len(data) > 0 {
		return errors.New("cannot write")
	}
	m.parts.Store(m.node+part, data)
	return nil
}

func (m *mount) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	if m.broken.Load() || !m.restored.Load() {
		return nil, "", false
	}
	return m.responses.Get(ctx, key)
}

func (m *mount) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	if !m.broken.Load() {
		m.responses.Put(ctx, r, keep)
	}
}

func (m *mount) Delete(ctx context.Context, key string) {
	if !m.broken.Load() {
		m.responses.Delete(ctx, key)
	}
}

// maxWireDelay is the longest one-way delay. Messages overtake each other.
const maxWireDelay = 100 * time.Millisecond

// start gives the first node of each region a state folder, and the second a clock that is ahead by skew.
func (g *purgingNodes) start(seed uint64, skew time.Duration, origin http.HandlerFunc) {
	for _, name := range []string{"europe", "asia"} {
		shared := &device{responses: memory.New(memory.Config{Bytes: 8 << 20})}
		g.nodes = append(g.nodes, &purgeNode{name: name + "-1", memcached: shared, disk: &device{}},
			&purgeNode{name: name + "-2", memcached: shared, skew: skew})
	}
	g.Origin("origin", g.onlyFrom(func(from *purgeNode) bool { return !from.noOrigin.Load() }, origin))

	delays, earlier := rand.New(rand.NewPCG(seed, 2)), []string{"origin"}
	delay := func() time.Duration { return time.Duration(delays.Int64N(int64(maxWireDelay))) }

	for _, node := range g.nodes {
		g.Peer(node.name, nil)
		for _, other := range earlier {
			g.Between(node.name, other).DelayBy(delay)
		}
		earlier = append(earlier, node.name)
	}

	for _, node := range g.nodes {
		g.startProcess(node)
	}
}

// onlyFrom loses the requests and the responses of nodes that are not connected.
func (g *purgingNodes) onlyFrom(isConnected func(*purgeNode) bool, next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		from := g.nodes[slices.IndexFunc(g.nodes, func(node *purgeNode) bool { return node.name == g.Sender(r) })]
		if !isConnected(from) {
			rig.Abort(w, r)
		}

		next(w, r)
		if !isConnected(from) {
			rig.Abort(w, r)
		}
	}
}

func (g *purgingNodes) startProcess(node *purgeNode) {
	var alive context.Context
	alive, node.unmount = context.WithCancel(g.t.Context())

	log := purge.NewLog(purge.LogConfig{Node: node.name, Bytes: g.limits.Bytes, Issuers: g.limits.Issuers})
	archive, lower := g.openDevices(alive, node, log)

	var peers []rollout.Peer
	for _, other := range g.nodes {
		if other != node {
			peers = append(peers, rollout.Peer{Node: other.name, URL: "http://" + other.name})
		}
	}

	e := g.Edge(node.name, func(c *rig.Config) {
		c.Tiers.Memcached, c.Tiers.Disk = lower.Memcached, lower.Disk
		c.Now = func() time.Time { return time.Now().Add(node.skew) }
		c.Purges = purge.New(purge.Config{Self: rollout.Peer{Node: node.name, URL: "http://" + node.name},
			Log: log, Archive: archive, Transport: c.Transport,
			Peers: func() []rollout.Peer { return peers }, Keys: func() [][]byte { return [][]byte{[]byte("gossip key")} }})
	})
	e.StopBackground() // it would hold the first requests, which must wait for the purges alone

	e.Handle(g.onlyFrom(func(from *purgeNode) bool { return from.side.Load() == node.side.Load() }, e.ServeHTTP))
	e.Go(e.Purges.Run)
	e.Go(archive.Run)
}

// openDevices returns a process's saved purges, and the tier below its memory.
func (g *purgingNodes) openDevices(alive context.Context, node *purgeNode, log *purge.Log) (*purge.Archive,
	tiered.Tiers) {
	memcached := &mount{device: node.memcached, node: node.name, alive: alive}
	saved := purge.ArchiveConfig{Log: log, Cache: memcached, Logger: slog.New(slog.DiscardHandler),
		Restored: func() { memcached.restored.Store(true) }}
	if node.disk != nil {
		saved.Folder = &mount{device: node.disk, alive: alive}
	}
	if g.diskTiers == "" {
		return purge.OpenArchive(alive, saved), tiered.Tiers{Memcached: memcached}
	}

	if node.disk != nil {
		node.disk.parts.Clear()
	}
	diskTier := edgetest.OpenDisk(g.t, disk.Config{Dir: filepath.Join(g.diskTiers, node.name)})
	context.AfterFunc(alive, func() { diskTier.Close() })

	saved.Disk, saved.Cache = mountedDisk{diskTier, alive}, nil
	return purge.OpenArchive(alive, saved), tiered.Tiers{Disk: diskTier}
}

// mountedDisk is one process's disk tier. A killed process saves no purges.
type mountedDisk struct {
	*disk.Store
	alive context.Context
}

func (d mountedDisk) SaveBlob(ctx context.Context, name string, data []byte) error {
	if d.alive.Err() != nil {
		return d.alive.Err()
	}
	return d.Store.SaveBlob(ctx, name, data)
}
