package ttlmap

import (
	"maps"
	"sync"
	"sync/atomic"
	"time"
)

// maxEntries is the size limit of a Map.
const maxEntries = 1 << 14

// Map holds values until they expire. A full Map evicts arbitrary entries. The zero Map is empty and safe for
// concurrent use.
type Map[V any] struct {
	n  atomic.Int64 // len(by), so that an empty Map needs no lock
	mu sync.Mutex   // guards by
	by map[string]entry[V]
}

type entry[V any] struct {
	v     V
	until time.Time
}

// Get returns the value of key, unless it has expired.
func (m *Map[V]) Get(key string, now time.Time) (v V, ok bool) {
	if m.n.Load() == 0 {
		return v, false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	n, ok := m.by[key]
	if !ok || now.After(n.until) {
		return v, false
	}
	return n.v, true
}

// Put sets the value of key and its expiry time.
func (m *Map[V]) Put(key string, v V, until, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.by == nil {
		m.by = map[string]entry[V]{}
	}
	if len(m.by) >= maxEntries {
		m.sweep(now)
	}
	m.by[key] = entry[V]{v, until}
	m.n.Store(int64(len(m.by)))
}

// sweep removes expired entries, then arbitrary ones until a quarter is free. The caller holds m.mu.
func (m *Map[V]) sweep(now time.Time) {
	maps.DeleteFunc(m.by, func(_ string, n entry[V]) bool { return now.After(n.until) })
	for key := range m.by {
		if len(m.by) < maxEntries*3/4 {
			return
		}
		delete(m.by, key)
	}
}

// Delete removes key.
func (m *Map[V]) Delete(key string) {
	if m.n.Load() == 0 {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.by, key)
	m.n.Store(int64(len(m.by)))
}

// Set is a [Map] without values.
type Set struct{ Map[struct{}] }

// Add keeps a key for some time.
func (s *Set) Add(key string, lifetime time.Duration, now time.Time) {
	s.Put(key, struct{}{}, now.Add(lifetime), now)
}

// Has reports whether a key is there and has not expired.
func (s *Set) Has(key string, now time.Time) bool {
	_, found := s.Get(key, now)
	return found
}
