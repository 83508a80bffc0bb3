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

// versions counts events per key, such as invalidations or writes. It holds hashes of keys. A collision costs an extra
// lookup or fetch but never causes a wrong response.
type versions struct {
	seed   maphash.Seed
	limit  int          // of counts
	mu     sync.RWMutex // guards the fields below
	all    uint64       // events so far
	counts map[uint64]version
	before uint64 // the count of forgotten keys
}

type version struct {
	count uint64
	at    time.Time
}

func newVersions(limit int) *versions {
	return &versions{seed: maphash.MakeSeed(), limit: limit, counts: make(map[uint64]version)}
}

// of returns a key's count, which never decreases.
func (v *versions) of(key string) uint64 {
	count, _ := v.last(key)
	return count
}

// last returns a key's count and the time of its last event. The time is zero if no event is remembered.
func (v *versions) last(key string) (uint64, time.Time) {
	hash := maphash.String(v.seed, key)
	v.mu.RLock()
	defer v.mu.RUnlock()
	last := v.counts[hash]
	return max(last.count, v.before), last.at
}

// add records an event. A full table is cleared, and every key then counts as changed.
func (v *versions) add(key string, at time.Time) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.all++
	if len(v.counts) >= v.limit {
		clear(v.counts)
		v.before = v.all
	}
	v.counts[maphash.String(v.seed, key)] = version{v.all, at}
}
