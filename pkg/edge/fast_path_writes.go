package edge

import (
	"context"
	"hash/maphash"
	"iter"
	"strings"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
)

// This file ends an alias when its stored response is replaced or deleted. The alias notes the write counter of its
// cache key, and the fast path compares that number before each use.

// writeCounters counts puts and deletes per key. Keys share counters, so a collision ends an alias early but
// never causes a wrong response.
type writeCounters struct {
	seed   maphash.Seed
	counts [1 << 16]atomic.Uint64
}

// of returns the counter for a key and all of its variants.
func (c *writeCounters) of(key string) *atomic.Uint64 {
	key, _, _ = strings.Cut(key, "\n") // a variant's key has the values of its Vary headers after a newline
	return &c.counts[maphash.String(c.seed, key)%uint64(len(c.counts))]
}

// countingStore is a Store that counts writes.
type countingStore struct {
	store.Store
	writes *writeCounters
}

func (s countingStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	s.Store.Put(ctx, r, keep)
	s.writes.of(r.Key).Add(1)
}

func (s countingStore) Delete(ctx context.Context, key string) {
	s.Store.Delete(ctx, key)
	s.writes.of(key).Add(1)
}

func (s countingStore) AboveDisk() store.Store {
	return countingStore{store.AboveDisk(s.Store), s.writes}
}

func (s countingStore) Group() (_ store.Store, finish func()) {
	s.Store, finish = store.Group(s.Store)
	return s, finish
}

func (s countingStore) ReadAhead(keys iter.Seq[string]) store.Store {
	return countingStore{store.ReadAhead(s.Store, keys), s.writes}
}
