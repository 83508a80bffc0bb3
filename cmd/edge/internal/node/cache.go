package node

import (
	"log/slog"

	"mirrornet/cmd/edge/internal/settings"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/store"
)

// headBytes is the size of the lane's table if there is no memory tier. The lane then keeps only response headers, and
// reads bodies from memcached.
const headBytes = 16 << 20

// tiers holds the levels of the cache.
type tiers struct {
	aliases   *lane.Table
	memory    *store.Memory    // nil if disabled
	memcached *store.Memcached // nil if disabled
	store     store.Store      // memory, memcached, or both
}

func openTiers(c settings.Config, logger *slog.Logger) (t tiers, err error) {
	if c.Memory > 0 {
		t.aliases = lane.NewTable(laneShare(c.Memory))
		t.memory = store.NewMemory(store.MemoryConfig{Bytes: c.Memory - laneShare(c.Memory)})
		t.store = t.memory
	} else {
		t.aliases = lane.NewTable(headBytes)
	}
	if len(c.Memcached) == 0 {
		return t, nil
	}
	if t.memcached, err = store.NewMemcached(store.MemcachedConfig{Servers: c.Memcached, Logger: logger}); err != nil {
		return t, err
	}
	t.store = t.memcached
	if t.memory != nil {
		t.store = store.NewTiered(t.memory, t.memcached)
	}
	return t, nil
}

// laneShare returns the part of cache.memory that holds the lane's ready-made responses.
func laneShare(memory int64) int64 { return memory / 4 }

// resize applies a new cache.memory. The memory tier must exist.
func (t tiers) resize(memory int64) {
	t.aliases.Resize(laneShare(memory))
	t.memory.Resize(memory - laneShare(memory))
}
