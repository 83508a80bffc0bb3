package tiered_test

import (
	"math"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/kit/storetest"
)

func TestTieredFills(t *testing.T) {
	clock := storetest.NewClock()
	upper := memory.New(memory.Config{Now: clock.Now})
	lower := memory.New(memory.Config{Now: clock.Now})
	s := tiered.New(tiered.Tiers{Memory: upper, Memcached: lower})
	r := storetest.Sample("k", 10)
	lower.Put(t.Context(), r, time.Minute)
	clock.Add(50 * time.Second)
	storetest.Present(t, s, r)
	storetest.Present(t, upper, r)
	clock.Add(10 * time.Second) // the copy is kept no longer than the original
	storetest.Absent(t, upper, "k")
}

func TestSecondHitFillsMemory(t *testing.T) {
	diskTier := storetest.OpenDisk(t, disk.Config{Synchronous: true})
	s := tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: diskTier})
	diskTier.Put(t.Context(), storetest.Sample("k", 10), time.Hour)

	for i, want := range []store.Tier{store.TierDisk, store.TierDisk, store.TierMemory} {
		if _, got, _ := s.Get(t.Context(), "k"); got != want {
			t.Errorf("hit %d is from %q, want %s", i+1, got, want)
		}
	}
}

func TestAboveDisk(t *testing.T) {
	memoryTier, shared := memory.New(memory.Config{}), memory.New(memory.Config{})
	diskTier := storetest.OpenDisk(t, disk.Config{})
	s := tiered.New(tiered.Tiers{Memory: memoryTier, Memcached: shared, Disk: diskTier})
	above := store.AboveDisk(s)

	earlier, later := storetest.Sample("k", 10), storetest.Sample("k", 20)
	diskTier.Put(t.Context(), earlier, time.Hour)
	if _, tier, found := above.Get(t.Context(), "k"); found {
		t.Errorf("got a record from %s, want none", tier)
	}

	above.Put(t.Context(), later, time.Hour)
	storetest.Present(t, memoryTier, later)
	storetest.Present(t, shared, later)
	storetest.Present(t, diskTier, earlier)

	// No other tier could take the record.
	store.AboveDisk(tiered.New(tiered.Tiers{Disk: diskTier})).Put(t.Context(), later, time.Hour)
	storetest.Present(t, diskTier, later)
}

func TestLongBodyHidesTheUpperTiersRecord(t *testing.T) {
	s := tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{}), Memcached: memory.New(memory.Config{})})
	s.Put(t.Context(), storetest.Sample("k", 10), time.Hour)

	s.Put(t.Context(), &store.Response{Key: "k", Body: store.LongBody(new(disk.BodyWriter), 1)}, time.Hour)
	storetest.Absent(t, s, "k")
}

func TestTieredWithoutTiers(t *testing.T) {
	empty := tiered.New(tiered.Tiers{})
	empty.Put(t.Context(), storetest.Sample("k", 1), time.Hour)
	empty.Delete(t.Context(), "k")
	storetest.Absent(t, empty, "k")
	m := memory.New(memory.Config{})
	if tiered.New(tiered.Tiers{Memory: m}) != store.Store(m) || tiered.New(tiered.Tiers{Memcached: m}) != store.Store(m) {
		t.Error("a single tier is wrapped")
	}
}

func TestFirstHitOnDiskFillsATierOtherThanMemory(t *testing.T) {
	memoryTier, d := memory.New(memory.Config{}), storetest.OpenDisk(t,
		disk.Config{Bytes: disk.MinBytes, Synchronous: true})
	r := storetest.Sample("key", 10)
	d.Put(t.Context(), r, math.MaxInt64)

	upper := struct{ store.Store }{memoryTier}
	storetest.Present(t, tiered.New(tiered.Tiers{Memcached: upper, Disk: d}), r)
	storetest.Present(t, memoryTier, r)
}
