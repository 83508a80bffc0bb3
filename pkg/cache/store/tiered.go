package store

import (
	"context"
	"hash/maphash"
	"iter"
	"sync/atomic"
	"time"
)

// fillKeep is the lifetime of a copy from a lower store that is not a ttlStore.
const fillKeep = time.Hour

// NewTiered combines two stores. Get tries upper, then lower. It copies a hit in lower to upper for the record's
// remaining lifetime. A [Memory] gets a record of memcached or the disk on its second hit there, because most records
// of a long tail get no second hit. Put and Delete go to both. Either store may be nil. If both are, every Get misses.
//
// A record that a [Disk] in lower has failed to write is written after its next hit in upper.
func NewTiered(upper, lower Store) Store {
	upper, lower = untypedNil(upper), untypedNil(lower)
	switch {
	case upper == nil && lower == nil:
		return nopStore{}
	case upper == nil:
		return lower
	case lower == nil:
		return upper
	}

	t := &tiered{upper: upper, lower: lower, disk: DiskOf(lower)}
	if _, ok := upper.(*Memory); ok {
		t.recent = new(recentKeys)
	}
	if t.disk != nil {
		t.disk.addUpper(upper)
	}
	return t
}

type aboveDiskKey struct{}

// AboveDisk returns a context with which Get and Put of a store from [NewTiered] use only the tiers above its [Disk].
// That suits responses which cost less to fetch again than a file does. An earlier record on the disk stays. A Disk
// without a tier above it is used as ever, and so is one for a long body.
func AboveDisk(ctx context.Context) context.Context {
	return context.WithValue(ctx, aboveDiskKey{}, true)
}

// skipsLower reports whether the lower tier is a disk that ctx leaves out.
func (t *tiered) skipsLower(ctx context.Context) bool {
	_, isDisk := t.lower.(*Disk)
	return isDisk && ctx.Value(aboveDiskKey{}) != nil
}

// DiskOf returns the disk tier at the bottom of s, or nil.
func DiskOf(s Store) *Disk {
	switch t := s.(type) {
	case *Disk:
		return t
	case *tiered:
		return t.disk
	}
	return nil
}

// untypedNil converts a nil *Memory, *Memcached or *Disk to a nil Store.
func untypedNil(s Store) Store {
	switch t := s.(type) {
	case *Memory:
		if t == nil {
			return nil
		}
	case *Disk:
		if t == nil {
			return nil
		}
	case *Memcached:
		if t == nil {
			return nil
		}
	}
	return s
}

type tiered struct {
	upper, lower Store
	disk         *Disk       // learns of the hits in upper; may be nil
	recent       *recentKeys // of the hits in lower; nil if each is copied to upper
}

// recentKeys remembers hashes of keys. A new one replaces the one in its slot.
type recentKeys [1 << 16]atomic.Uint32

var recentSeed = maphash.MakeSeed()

// seenBefore remembers key, and reports whether it was known.
func (r *recentKeys) seenBefore(key string) bool {
	hash := maphash.String(recentSeed, key)
	mark := uint32(hash) | 1
	return r[hash>>48].Swap(mark) == mark
}

func (t *tiered) Get(ctx context.Context, key string) (*Response, Tier, bool) {
	r, _, from, ok := t.get(ctx, key)
	return r, from, ok
}

func (t *tiered) get(ctx context.Context, key string) (*Response, time.Duration, Tier, bool) {
	if r, left, from, ok := getWithTTL(ctx, t.upper, key); ok {
		if t.disk != nil {
			t.disk.NoteUse(key)
		}
		return r, left, from, true
	}
	if t.skipsLower(ctx) {
		return nil, 0, "", false
	}

	r, left, from, ok := getWithTTL(ctx, t.lower, key)
	if !ok || r.Body.source != nil {
		return r, left, from, ok
	}

	if t.recent == nil || from == TierMemory || t.recent.seenBefore(key) {
		t.upper.Put(ctx, r, left)
	}
	return r, left, from, true
}

// ReadAhead implements [ReadAheader]. The lower tier does not read the keys that a [Memory] above it has.
func (t *tiered) ReadAhead(ctx context.Context, keys iter.Seq[string]) context.Context {
	memory, ok := t.upper.(*Memory)
	if !ok {
		return ReadAhead(ReadAhead(ctx, t.upper, keys), t.lower, keys)
	}

	return ReadAhead(ctx, t.lower, func(yield func(string) bool) {
		for key := range keys {
			if !memory.has(key) && !yield(key) {
				return
			}
		}
	})
}

func getWithTTL(ctx context.Context, s Store, key string) (*Response, time.Duration, Tier, bool) {
	if k, ok := s.(ttlStore); ok {
		return k.get(ctx, key)
	}
	r, from, ok := s.Get(ctx, key)
	return r, fillKeep, from, ok
}

func (t *tiered) Put(ctx context.Context, r *Response, keep time.Duration) {
	if r.Body.source != nil { // only a disk tier can have it
		t.lower.Put(ctx, r, keep)
		t.upper.Delete(ctx, r.Key)
		return
	}

	t.upper.Put(ctx, r, keep)
	if !t.skipsLower(ctx) {
		t.lower.Put(ctx, r, keep)
	}
}

// Delete removes key from the lower tier first, so that a concurrent Get cannot refill the upper tier.
func (t *tiered) Delete(ctx context.Context, key string) {
	t.lower.Delete(ctx, key)
	t.upper.Delete(ctx, key)
}

// nopStore stores nothing.
type nopStore struct{}

func (nopStore) Get(context.Context, string) (*Response, Tier, bool) { return nil, "", false }
func (nopStore) Put(context.Context, *Response, time.Duration)       {}
func (nopStore) Delete(context.Context, string)                      {}
