package warm

import (
	"cmp"
	"context"
	"hash/maphash"
	"iter"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
)

const (
	ways        = 8          // keys per bucket
	bucketBytes = ways * 256 // limit of a bucket's key texts together
	maxUses     = 1023       // the hottest keys stop counting, so CPUs do not contend for their counters
	halveAfter  = 8 * ways   // new keys after which a bucket's counts are halved
)

// Usage counts the uses of a bounded number of keys. Rarely used keys give way to new ones. It is safe for concurrent
// use, and counts are approximate. A nil Usage counts nothing.
type Usage struct {
	seed    maphash.Seed
	buckets []bucket
	used    atomic.Bool
}

type bucket struct {
	tags, uses [ways]atomic.Uint32

	mu       sync.Mutex // guards the fields below and writes to tags
	keys     [ways]string
	bytes    int
	arrivals int
}

// ID identifies a key in one Usage. The zero ID identifies no key.
type ID uint64

func (id ID) tag() uint32 { return uint32(id>>32) | 1 }

// NewUsage returns a Usage for about the given number of keys.
func NewUsage(keys int) *Usage {
	return &Usage{seed: maphash.MakeSeed(), buckets: make([]bucket, max(1, keys/ways))}
}

// ID returns the argument of Touch for a key.
func (u *Usage) ID(key string) ID {
	if u == nil {
		return 0
	}
	return ID(maphash.String(u.seed, key))
}

func (u *Usage) bucket(id ID) *bucket {
	return &u.buckets[uint64(uint32(id))*uint64(len(u.buckets))>>32]
}

// Touch counts one use of a known key. It takes no lock and does not allocate.
func (u *Usage) Touch(id ID) {
	if id != 0 {
		u.bucket(id).count(id, 1)
	}
}

func (b *bucket) count(id ID, uses uint32) (found bool) {
	for i := range b.tags {
		if b.tags[i].Load() == id.tag() {
			if b.uses[i].Load() < maxUses {
				b.uses[i].Add(uses)
			}
			return true
		}
	}
	return false
}

// Add counts uses of a key. A new key replaces the least used key of its bucket.
func (u *Usage) Add(key string, uses uint32) {
	id, uses := u.ID(key), min(uses, maxUses)
	if id == 0 || u.bucket(id).count(id, uses) {
		return
	}
	b := u.bucket(id)
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.count(id, uses) {
		return
	}
	b.arrivals++
	least := 0
	for i := range b.uses {
		if b.arrivals%halveAfter == 0 {
			b.uses[i].Store(b.uses[i].Load() / 2)
		}
		if b.uses[i].Load() < b.uses[least].Load() {
			least = i
		}
	}
	if !b.makeRoom(least, len(key)) {
		return
	}
	b.set(least, strings.Clone(key), id.tag(), uses)
	if !u.used.Load() {
		u.used.Store(true)
	}
}

// makeRoom reports whether a key of the given length fits into a slot. It drops unused keys if necessary.
func (b *bucket) makeRoom(slot, length int) bool {
	fits := func() bool { return b.bytes-len(b.keys[slot])+length <= bucketBytes }
	for i := 0; i < ways && !fits(); i++ {
		if b.uses[i].Load() == 0 {
			b.set(i, "", 0, 0)
		}
	}
	return fits()
}

func (b *bucket) set(slot int, key string, tag, uses uint32) {
	b.bytes += len(key) - len(b.keys[slot])
	b.keys[slot] = key
	b.tags[slot].Store(tag)
	b.uses[slot].Store(uses)
}

// Empty reports whether no key has been added.
func (u *Usage) Empty() bool { return u == nil || !u.used.Load() }

// Use is a key with its count.
type Use struct {
	Key  string
	Uses uint32
}

// Ranking returns the keys, most used first.
func (u *Usage) Ranking() (list []Use) {
	for i := range u.buckets {
		b := &u.buckets[i]
		b.mu.Lock()
		for slot, key := range b.keys {
			if key != "" {
				list = append(list, Use{key, b.uses[slot].Load()})
			}
		}
		b.mu.Unlock()
	}
	slices.SortFunc(list, func(a, b Use) int { return cmp.Compare(b.Uses, a.Uses) })
	return list
}

// Watch returns a Store that counts the hits and writes of s.
func (u *Usage) Watch(s store.Store) store.Store {
	if u == nil {
		return s
	}
	return watchedStore{s, u}
}

type watchedStore struct {
	store.Store
	usage *Usage
}

func (s watchedStore) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	r, tier, ok := s.Store.Get(ctx, key)
	if ok {
		s.usage.Add(key, 1)
	}
	return r, tier, ok
}

func (s watchedStore) AboveDisk() store.Store { return watchedStore{store.AboveDisk(s.Store), s.usage} }

func (s watchedStore) Group() (_ store.Store, finish func()) {
	s.Store, finish = store.Group(s.Store)
	return s, finish
}

func (s watchedStore) ReadAhead(keys iter.Seq[string]) store.Store {
	return watchedStore{store.ReadAhead(s.Store, keys), s.usage}
}

func (s watchedStore) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	s.Store.Put(ctx, r, keep)
	s.usage.Add(r.Key, 1)
}
