package store_test

import (
	"fmt"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/storetest"
)

func TestTieredFills(t *testing.T) {
	clock := storetest.NewClock()
	upper := store.NewMemory(store.MemoryConfig{Now: clock.Now})
	lower := store.NewMemory(store.MemoryConfig{Now: clock.Now})
	s := store.NewTiered(upper, lower)
	r := storetest.Sample("k", 10)
	lower.Put(t.Context(), r, time.Minute)
	clock.Add(50 * time.Second)
	storetest.Present(t, s, r)
	storetest.Present(t, upper, r)
	clock.Add(10 * time.Second) // the copy is kept no longer than the original
	storetest.Absent(t, upper, "k")
}

func TestSecondHitFillsMemory(t *testing.T) {
	disk := diskOn(t, store.DiskConfig{})
	s := store.NewTiered(store.NewMemory(store.MemoryConfig{}), disk)
	disk.Put(t.Context(), storetest.Sample("k", 10), time.Hour)

	for i, want := range []store.Tier{store.TierDisk, store.TierDisk, store.TierMemory} {
		if _, got, _ := s.Get(t.Context(), "k"); got != want {
			t.Errorf("hit %d is from %q, want %s", i+1, got, want)
		}
	}
}

func TestAboveDisk(t *testing.T) {
	memory, shared := store.NewMemory(store.MemoryConfig{}), store.NewMemory(store.MemoryConfig{})
	disk := diskOn(t, store.DiskConfig{})
	s := store.NewTiered(memory, store.NewTiered(shared, disk))
	above := store.AboveDisk(t.Context())

	earlier, later := storetest.Sample("k", 10), storetest.Sample("k", 20)
	disk.Put(t.Context(), earlier, time.Hour)
	if _, tier, found := s.Get(above, "k"); found {
		t.Errorf("got a record from %s, want none", tier)
	}

	s.Put(above, later, time.Hour)
	storetest.Present(t, memory, later)
	storetest.Present(t, shared, later)
	storetest.Present(t, disk, earlier)

	// No other tier could take the record.
	store.NewTiered(nil, disk).Put(above, later, time.Hour)
	storetest.Present(t, disk, later)
}

func TestLongBodyHidesTheUpperTiersRecord(t *testing.T) {
	s := store.NewTiered(store.NewMemory(store.MemoryConfig{}), store.NewMemory(store.MemoryConfig{}))
	s.Put(t.Context(), storetest.Sample("k", 10), time.Hour)

	s.Put(t.Context(), &store.Response{Key: "k", Body: store.LongBody(new(store.BodyWriter), 1)}, time.Hour)
	storetest.Absent(t, s, "k")
}

func TestTieredWithoutTiers(t *testing.T) {
	var none *store.Memcached
	var noMemory *store.Memory
	empty := store.NewTiered(noMemory, none)
	empty.Put(t.Context(), storetest.Sample("k", 1), time.Hour)
	empty.Delete(t.Context(), "k")
	storetest.Absent(t, empty, "k")
	m := store.NewMemory(store.MemoryConfig{})
	if store.NewTiered(m, none) != store.Store(m) || store.NewTiered(nil, m) != store.Store(m) {
		t.Error("a single tier is wrapped")
	}
}

func TestMemoryIsBounded(t *testing.T) {
	m := store.NewMemory(store.MemoryConfig{Bytes: 1 << 20})
	for i := range 200 {
		m.Put(t.Context(), storetest.Sample(fmt.Sprint(i), 20_000), time.Hour)
	}
	m.Put(t.Context(), storetest.Sample("0", 300_000), time.Hour)
	st := m.Stats()
	if st.Bytes > 1<<20 || st.Evictions == 0 || st.Refused != 1 || st.Entries == 0 || st.Entries > 52 {
		t.Errorf("%+v", st)
	}
	storetest.Absent(t, m, "0")
}
