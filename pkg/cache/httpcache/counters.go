package httpcache

import (
	"hash/maphash"
	"sync"
	"time"
)

// The numbers of keys that a cache remembers. A write matters only to the requests that are in flight at that moment.
const (
	maxInvalidations = 1 << 16
	maxWrites        = 1 << 12
)

// counters counts events per key, such as invalidations or writes. It holds hashes of keys. A collision costs an extra
// lookup or fetch but never causes a wrong response.
type counters struct {
	seed   maphash.Seed
	limit  int          // of counts
	mu     sync.RWMutex // guards the fields below
	all    uint64       // events so far
	counts map[uint64]lastEvent
	before uint64 // the count of forgotten keys
}

type lastEvent struct {
	count uint64
	at    time.Time
}

func newCounters(limit int) *counters {
	return &counters{seed: maphash.MakeSeed(), limit: limit, counts: make(map[uint64]lastEvent)}
}

// of returns a key's count, which never decreases.
func (c *counters) of(key string) uint64 {
	count, _ := c.last(key)
	return count
}

// last returns a key's count and the time of its last event. The time is zero if no event is remembered.
func (c *counters) last(key string) (uint64, time.Time) {
	hash := maphash.String(c.seed, key)
	c.mu.RLock()
	defer c.mu.RUnlock()
	last := c.counts[hash]
	return max(last.count, c.before), last.at
}

// add records an event. A full table is cleared, and every key then counts as changed.
func (c *counters) add(key string, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all++
	if len(c.counts) >= c.limit {
		clear(c.counts)
		c.before = c.all
	}
	c.counts[maphash.String(c.seed, key)] = lastEvent{c.all, at}
}
