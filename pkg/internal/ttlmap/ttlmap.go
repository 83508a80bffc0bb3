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
func (s *Map[V]) Get(key string, now time.Time) (v V, ok bool) {
	if s.n.Load() == 0 {
		return v, false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	n, ok := s.by[key]
	if !ok || now.After(n.until) {
		return v, false
	}
	return n.v, true
}

// Put sets the value of key and its expiry time.
func (s *Map[V]) Put(key string, v V, until, now time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.by == nil {
		s.by = map[string]entry[V]{}
	}
	if len(s.by) >= maxEntries {
		s.sweep(now)
	}
	s.by[key] = entry[V]{v, until}
	s.n.Store(int64(len(s.by)))
}

// sweep removes expired entries, then arbitrary ones until a quarter is free. The caller holds s.mu.
func (s *Map[V]) sweep(now time.Time) {
	maps.DeleteFunc(s.by, func(_ string, n entry[V]) bool { return now.After(n.until) })
	for key := range s.by {
		if len(s.by) < maxEntries*3/4 {
			return
		}
		delete(s.by, key)
	}
}

// Delete removes key.
func (s *Map[V]) Delete(key string) {
	if s.n.Load() == 0 {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.by, key)
	s.n.Store(int64(len(s.by)))
}
