package vcfstore

// This file keeps the chunks that may be needed again.

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/memory"
)

const (
	// recentBytes limits the chunks that were used last. It leaves several to each worker of a sorted stream.
	recentBytes = 4 << 20
	// A chunk is popular from its third read. Two reads are usual in one pass over a file: by two workers, or for an
	// rsID and then for its position.
	popularReads = 3
)

// chunkCache holds the popular chunks of a database, within the memory budget. So one pass over a file leaves nothing
// in it, whereas unsorted input does not inflate the same chunks again and again.
type chunkCache struct {
	popular memory.LRU[int64]

	// reads has the ID of a chunk times 4, plus its reads. A chunk displaces another from its place, so the table
	// remembers about as many chunks as the default budget holds.
	reads [1 << 14]atomic.Uint32
}

func newChunkCache(context.Context, *genomedb.Database) (*chunkCache, error) {
	return &chunkCache{}, nil
}

// Clear is called when the database is closed.
func (cache *chunkCache) Clear() {
	recent.forget(cache)
	cache.popular.Clear()
}

// countRead returns how often a chunk has been read. Concurrent calls may miscount, which affects only speed.
func (cache *chunkCache) countRead(id int64) uint32 {
	slot := &cache.reads[id%int64(len(cache.reads))]

	reads := uint32(1)
	if before := slot.Load(); int64(before/4) == id {
		reads = min(before%4+1, popularReads)
	}
	slot.Store(uint32(id)*4 + reads)
	return reads
}

// search returns the variants of a chunk that f selects, and keeps the chunk for the next search.
func (s *Store) search(ctx context.Context, id int64, f filter) ([]*Variant, error) {
	cache, err := genomedb.Derived(ctx, s.db, newChunkCache)
	if err != nil {
		return nil, err
	}

	kept, isPopular := cache.popular.Lookup(id)
	if isPopular {
		return kept.(*chunk).variants(f)
	}

	key := chunkKey{cache, id}
	c := recent.take(key)
	if c != nil {
		defer recent.release(key, c)
		return c.variants(f)
	}

	// Searches share a popular chunk, so it must never be overwritten.
	reads := cache.countRead(id)
	if reads == popularReads {
		c, err := s.load(ctx, id)
		if err != nil {
			return nil, err
		}
		cache.popular.Add(id, c, c.size())
		return c.variants(f)
	}

	c = recent.spare()
	if err := s.loadInto(ctx, c, id); err != nil {
		return nil, err
	}
	defer recent.release(key, c)
	return c.variants(f)
}

// recent serves all databases, so that its memory does not grow with their number.
var recent recentChunks

// recentChunks holds the chunks that were used last. A new chunk overwrites the oldest, because one pass over a file
// would otherwise turn all its text into garbage. So a search has its chunk alone, until it calls release.
type recentChunks struct {
	mu    sync.Mutex
	idle  []idleChunk // oldest first
	bytes int64
}

type chunkKey struct {
	owner *chunkCache
	id    int64
}

type idleChunk struct {
	key   chunkKey
	chunk *chunk
}

// take returns a chunk, or nil if it is not held.
func (r *recentChunks) take(key chunkKey) *chunk {
	r.mu.Lock()
	defer r.mu.Unlock()

	for i, held := range slices.Backward(r.idle) {
		if held.key == key {
			return r.remove(i)
		}
	}
	return nil
}

// spare returns a chunk to overwrite.
func (r *recentChunks) spare() *chunk {
	r.mu.Lock()
	defer r.mu.Unlock()

	c := new(chunk)
	for r.bytes > recentBytes {
		c = r.remove(0)
	}
	return c
}

func (r *recentChunks) release(key chunkKey, c *chunk) {
	r.mu.Lock()
	defer r.mu.Unlock()

	r.idle = append(r.idle, idleChunk{key, c})
	r.bytes += c.size()
}

// forget drops the chunks of a database.
func (r *recentChunks) forget(owner *chunkCache) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for i := len(r.idle) - 1; i >= 0; i-- {
		if r.idle[i].key.owner == owner {
			r.remove(i)
		}
	}
}

// remove returns the i-th chunk. The caller holds r.mu.
func (r *recentChunks) remove(i int) *chunk {
	c := r.idle[i].chunk
	r.idle = slices.Delete(r.idle, i, i+1)
	r.bytes -= c.size()
	return c
}
