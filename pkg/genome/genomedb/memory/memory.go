// Package memory provides caches that share one budget of bytes. When the budget is full, the entries that have not
// been used for the longest time go first, whichever cache holds them.
//
// # Decisions
//
// The budget belongs to the process, as memory does.
//
// Eviction follows the CLOCK approximation of LRU. A hit only sets a flag, so hits do not wait for each other.
//
// A miss is loaded by the goroutine that needs it, under its context. The work therefore ends with the request. If
// other requests wait for the same key, one of them starts the load again.
package memory

import (
	"context"
	"maps"
	"runtime/debug"
	"sync"
	"unsafe"

	"mirrornet/pkg/util/singleflight"
)

// LRU is a loading cache. The zero value is limited only by the budget. A value larger than the limit or the budget is
// not stored. An LRU is safe for concurrent use.
type LRU[K comparable] struct {
	limited bool
	limit   int64
	queue   queue // guarded by shared.mu

	mu      sync.RWMutex // guards the fields below; it is taken after shared.mu
	entries map[K]*entry
	peak    int // the most entries that the map has held
	loading map[K]*load
}

// load is a running call of a read function.
type load struct {
	done      chan struct{} // closed when the fields below are set
	data      any
	err       error
	abandoned bool // the caller left before the value was read
}

// New returns a cache that takes at most limit bytes of the budget.
func New[K comparable](limit int64) *LRU[K] {
	return &LRU[K]{limited: true, limit: limit}
}

// Lookup returns the cached value for key.
func (lru *LRU[K]) Lookup(key K) (data any, ok bool) {
	lru.mu.RLock()
	e := lru.entries[key]
	lru.mu.RUnlock()

	if e == nil {
		return nil, false
	}
	if !e.used.Load() { // a store would take the cache line from other cores
		e.used.Store(true)
	}
	return e.data, true
}

// Get returns the value for key. On a miss it calls read, which returns the value and its approximate size in bytes.
// Concurrent misses of one key share one call. If read panics, the error is a [*singleflight.PanicError].
func (lru *LRU[K]) Get(ctx context.Context, key K, read func(context.Context) (data any, size int64, err error)) (any,
	error) {
	for {
		data, ok := lru.Lookup(key)
		if ok {
			return data, nil
		}
		if ctx.Err() != nil {
			return nil, context.Cause(ctx)
		}

		l, first := lru.join(key)
		if l == nil { // another caller has just stored it
			continue
		}
		if first {
			lru.run(ctx, key, l, read)
			return l.data, l.err
		}

		select {
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-l.done:
		}
		if !l.abandoned {
			return l.data, l.err
		}
	}
}

// join returns the load of key, and whether the caller must run it. It returns nil if key is cached.
func (lru *LRU[K]) join(key K) (l *load, first bool) {
	lru.mu.Lock()
	defer lru.mu.Unlock()

	if lru.entries[key] != nil {
		return nil, false
	}
	if running := lru.loading[key]; running != nil {
		return running, false
	}

	if lru.loading == nil {
		lru.loading = map[K]*load{}
	}
	l = &load{done: make(chan struct{})}
	lru.loading[key] = l
	return l, true
}

// run calls read, stores its value and wakes the callers that wait for it.
func (lru *LRU[K]) run(ctx context.Context, key K, l *load, read func(context.Context) (any, int64, error)) {
	l.abandoned = true // stays if read ends the goroutine
	defer func() {
		if p := recover(); p != nil {
			l.err, l.abandoned = &singleflight.PanicError{Value: p, Stack: debug.Stack()}, false
		}

		lru.mu.Lock()
		delete(lru.loading, key)
		lru.mu.Unlock()
		close(l.done)
	}()

	data, size, err := read(ctx)
	l.err, l.abandoned = err, err != nil && ctx.Err() != nil
	if err == nil {
		l.data = data
		lru.Add(key, data, size)
	}
}

// overhead returns the size of an entry without its data. The map's load varies, and the entry holds the key again.
func overhead[K comparable]() int64 {
	var key K
	return 200 + 3*int64(unsafe.Sizeof(key))
}

// Add stores a value of about size bytes, unless key has one.
func (lru *LRU[K]) Add(key K, data any, size int64) {
	e := &entry{data: data, size: size + overhead[K](), owner: &lru.queue, forget: func() { lru.forget(key) }}

	shared.mu.Lock()
	defer shared.mu.Unlock()

	_, cached := lru.Lookup(key)
	tooLarge := e.size > shared.limit || (lru.limited && e.size > lru.limit)
	if cached || tooLarge {
		return
	}

	if lru.limited {
		shared.shrink(&lru.queue, lru.limit-e.size)
	}
	shared.shrink(&shared.queue, shared.limit-e.size)
	shared.add(e)

	lru.mu.Lock()
	defer lru.mu.Unlock()

	if lru.entries == nil {
		lru.entries = map[K]*entry{}
	}
	lru.entries[key] = e
	lru.peak = max(lru.peak, len(lru.entries))
}

// forget removes the key of an evicted entry.
func (lru *LRU[K]) forget(key K) {
	lru.mu.Lock()
	defer lru.mu.Unlock()

	delete(lru.entries, key)

	// A map never returns its memory.
	if len(lru.entries) <= lru.peak/4 {
		smaller := make(map[K]*entry, len(lru.entries))
		maps.Copy(smaller, lru.entries)
		lru.entries, lru.peak = smaller, len(smaller)
	}
}

// Clear removes all entries.
func (lru *LRU[K]) Clear() {
	shared.mu.Lock()
	defer shared.mu.Unlock()

	shared.shrink(&lru.queue, 0)
}

// DeleteFunc removes the entries whose keys match.
func (lru *LRU[K]) DeleteFunc(matches func(K) bool) {
	shared.mu.Lock()
	defer shared.mu.Unlock()

	var doomed []*entry
	lru.mu.RLock()
	for key, e := range lru.entries {
		if matches(key) {
			doomed = append(doomed, e)
		}
	}
	lru.mu.RUnlock()

	for _, e := range doomed {
		shared.evict(e)
	}
}
