package node

import (
	"log/slog"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/transport/fastpath"
)

// headBytes is the size of the fast path's table if there is no memory tier. The fast path then keeps only response
// headers, and reads bodies from memcached or the disk.
const headBytes = 16 << 20

// tiers holds the levels of the cache.
type tiers struct {
	fastPath  bool
	aliases   *fastpath.Table  // stays empty without fastPath
	memory    *memory.Store    // nil if disabled
	memcached *memcached.Store // nil if disabled
	disk      *disk.Store      // nil if disabled or unusable
	diskError error            // why it is unusable
	files     *fileStore       // nil without disk
}

func openCache(c settings.Config, logger *slog.Logger, keys *keyring) (*tiers, error) {
	t, err := openTiers(c, logger, keys)
	if err != nil {
		return nil, settingError("cache.memcached", err)
	}
	if err := t.openDisk(c, logger); err != nil {
		return nil, settingError("cache.disk", err)
	}
	return &t, nil
}

func openTiers(c settings.Config, logger *slog.Logger, keys *keyring) (t tiers, err error) {
	t.fastPath = !c.NoFastPath && fastpath.Available()
	t.aliases = fastpath.NewTable(t.fastPathShare(c.Memory))
	if c.Memory > 0 {
		t.memory = memory.New(memory.Config{Bytes: c.Memory - t.fastPathShare(c.Memory)})
	}

	if len(c.Memcached) == 0 {
		return t, nil
	}

	// The key that sends is the same on all nodes, except for a moment of a rotation. Siblings then share nothing.
	shared := memcached.Config{Servers: c.Memcached, Logger: logger}
	if c.GossipKeyFile != "" {
		shared.Secret = func() []byte { return (*keys.gossip.Load())[0] }
	}

	t.memcached, err = memcached.New(shared)
	return t, err
}

// stores returns the tiers that hold responses.
func (t tiers) stores() tiered.Tiers {
	stores := tiered.Tiers{Memory: t.memory, Disk: t.disk}
	if t.memcached != nil { // a nil pointer would be no nil interface
		stores.Memcached = t.memcached
	}
	return stores
}

// fastPathShare returns the size of the fast path's table. With a memory tier, it is a part of cache.memory.
func (t tiers) fastPathShare(memory int64) int64 {
	switch {
	case !t.fastPath:
		return 0
	case memory == 0:
		return headBytes
	}
	return memory / 4
}

// fastPathTable returns the table for the edge, or nil if the fast path is off.
func (t tiers) fastPathTable() *fastpath.Table {
	if !t.fastPath {
		return nil
	}
	return t.aliases
}

// resize applies a new cache.memory. The memory tier must exist.
func (t tiers) resize(memory int64) {
	t.aliases.Resize(t.fastPathShare(memory))
	t.memory.Resize(memory - t.fastPathShare(memory))
}
