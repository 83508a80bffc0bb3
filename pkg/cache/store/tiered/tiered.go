package tiered

import (
	"context"
	"hash/maphash"
	"iter"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
)

// Tiers are the levels of a cache, the topmost first. Each may be nil.
type Tiers struct {
	Memory    *memory.Store
	Memcached store.Store // an interface, so that a test can put any store here
	Disk      *disk.Store // takes the long bodies
}

// New returns a store that reads the tiers from the top, and writes to all of them. Without a tier, every Get misses.
func New(t Tiers) store.Store {
	var all []store.Store
	if t.Memory != nil {
		all = append(all, t.Memory)
	}
	if t.Memcached != nil {
		all = append(all, t.Memcached)
	}
	if t.Disk != nil {
		for _, upper := range slices.Backward(all) {
			t.Disk.AddUpper(upper)
		}
		all = append(all, t.Disk)
	}

	if len(all) == 1 {
		return all[0]
	}

	s := &stack{Tiers: t, all: all, usesDisk: t.Disk != nil}
	if t.Memory != nil {
		s.recent = new(recentKeys)
	}
	return s
}

// stack is a store of several tiers, or of none.
type stack struct {
	Tiers
	all    []store.Store // the tiers that are not nil, the topmost first
	recent *recentKeys   // of the hits below Memory

	usesDisk bool        // for Get, and for Put of a short body
	group    store.Store // of Disk, if that takes the Puts of short bodies
}

// AboveDisk implements [store.DiskSkipper].
func (s *stack) AboveDisk() store.Store {
	above := *s
	above.usesDisk = false
	return &above
}

// Group implements [store.Grouper].
func (s *stack) Group() (_ store.Store, finish func()) {
	if !s.usesDisk {
		return s, func() {}
	}

	grouped := *s
	grouped.group, finish = s.Disk.Group()
	return &grouped, finish
}

// Get copies a hit to the tiers above it, for the record's remaining lifetime.
func (s *stack) Get(ctx context.Context, key string) (*store.Response, store.Tier, bool) {
	if s.Memory != nil {
		r, _, from, ok := s.Memory.GetWithTTL(ctx, key)
		if ok {
			s.noteHitAboveDisk(key)
			return r, from, true
		}
	}

	r, left, from, ok := s.getBelowMemory(ctx, key)
	if !ok || isLong(r) || s.Memory == nil {
		return r, from, ok
	}

	// Most records of a long tail get no second hit, so they would only displace others.
	if from == store.TierMemory || s.recent.seenBefore(key) {
		s.Memory.Put(ctx, r, left)
	}
	return r, from, true
}

func (s *stack) getBelowMemory(ctx context.Context, key string) (*store.Response, time.Duration, store.Tier, bool) {
	if s.Memcached != nil {
		r, left, from, ok := store.GetWithTTL(ctx, s.Memcached, key)
		if ok {
			s.noteHitAboveDisk(key)
			return r, left, from, true
		}
	}
	if !s.usesDisk {
		return nil, 0, "", false
	}

	r, left, from, ok := s.Disk.GetWithTTL(ctx, key)
	if ok && !isLong(r) && s.Memcached != nil {
		s.Memcached.Put(ctx, r, left)
	}
	return r, left, from, ok
}

// noteHitAboveDisk lets the disk keep a record that is in use, or write one that it has missed.
func (s *stack) noteHitAboveDisk(key string) {
	if s.Disk != nil {
		s.Disk.NoteUse(key)
	}
}

// isLong reports whether the body of r is in a file, so that only a disk tier can have it.
func isLong(r *store.Response) bool { return r.Body.Source() != nil }

// ReadAhead implements [store.ReadAheader]. Memcached is not asked for the keys that the memory tier has.
func (s *stack) ReadAhead(keys iter.Seq[string]) store.Store {
	if s.Memcached == nil {
		return s
	}

	ahead := *s
	ahead.Memcached = store.ReadAhead(s.Memcached, func(yield func(string) bool) {
		for key := range keys {
			isInMemory := s.Memory != nil && s.Memory.Has(key)
			if !isInMemory && !yield(key) {
				return
			}
		}
	})
	return &ahead
}

func (s *stack) Put(ctx context.Context, r *store.Response, keep time.Duration) {
	// An earlier version in an upper tier would hide the long body.
	if isLong(r) && len(s.all) > 0 {
		lowest := len(s.all) - 1
		s.all[lowest].Put(ctx, r, keep)
		deleteUpwards(ctx, s.all[:lowest], r.Key)
		return
	}

	if s.Memory != nil {
		s.Memory.Put(ctx, r, keep)
	}
	if s.Memcached != nil {
		s.Memcached.Put(ctx, r, keep)
	}

	if s.usesDisk && s.group != nil {
		s.group.Put(ctx, r, keep)
	} else if s.usesDisk {
		s.Disk.Put(ctx, r, keep)
	}
}

func (s *stack) Delete(ctx context.Context, key string) { deleteUpwards(ctx, s.all, key) }

// deleteUpwards removes key from the lowest tier first, so that a concurrent Get cannot refill an upper one.
func deleteUpwards(ctx context.Context, tiers []store.Store, key string) {
	for _, tier := range slices.Backward(tiers) {
		tier.Delete(ctx, key)
	}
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
