package memcached_test

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/kit/storetest"
)

func drained(t *testing.T, m *memcached.Store) {
	t.Helper()
	storetest.Eventually(t, "the queue is empty", func() bool { return m.Stats().Queued == 0 })
}

func TestBatchesTakeFewRoundTrips(t *testing.T) {
	for _, servers := range []int{1, 3} {
		t.Run(fmt.Sprint(servers, " servers"), func(t *testing.T) {
			var daemons []*storetest.Daemon
			for range servers {
				daemons = append(daemons, storetest.Memcached(t))
			}
			m := storetest.PatientMemcached(t, daemons...)

			// The worst case for the queue: four batches arrive before its worker gets the processor.
			m.QueueWrites()
			var clients sync.WaitGroup
			for client := range 4 {
				clients.Go(func() { storetest.PutAll(t, m, storetest.Keys(fmt.Sprint(client, " "), 1000), 400) })
			}
			clients.Wait()

			storetest.RunInBackground(t, m)
			drained(t, m)
			if st := m.Stats(); st.Stores != 4000 || st.Dropped != 0 || st.Sets.Count > 6 {
				t.Errorf("4000 writes: %d stored and %d dropped in %d round trips, want all stored in at most 6",
					st.Stores, st.Dropped, st.Sets.Count)
			}

			keys := slices.Concat(storetest.Keys("2 ", 1000), storetest.Keys("absent ", 1000))
			if found, trips := storetest.FoundAhead(t, m, keys), m.Stats().Gets.Count; found != 1000 || trips > 6 {
				t.Errorf("2000 reads: %d hits in %d round trips, want 1000 in at most 6", found, trips)
			}
		})
	}
}

func TestLastWriteOfAKeyWins(t *testing.T) {
	m := storetest.PatientMemcached(t, storetest.Memcached(t), storetest.Memcached(t))
	m.QueueWrites()
	stop := storetest.RunInBackground(t, m)

	// The sizes are those of a delete, of one item, and of several.
	sizes, keys := []int{0, 10, 0, 20, 1_100_000}, storetest.Keys("", 10)
	const rounds = 25
	for round := range rounds {
		for i, key := range keys {
			if size := sizes[(round+i)%len(sizes)]; size > 0 {
				m.Put(t.Context(), storetest.Sized(key, size), time.Hour)
			} else {
				m.Delete(t.Context(), key)
			}
		}
	}
	drained(t, m)
	stop()

	for i, key := range keys {
		if size := sizes[(rounds-1+i)%len(sizes)]; size > 0 {
			storetest.Present(t, m, storetest.Sized(key, size))
		} else {
			storetest.Absent(t, m, key)
		}
	}
}

func TestRefusedWriteSparesItsNeighbours(t *testing.T) {
	m := storetest.PatientMemcached(t, storetest.Memcached(t, "-I", "256k", "-o", "slab_chunk_max=65536"))
	refused := map[string]int{"one item": 500_000, "several items": 1_500_000}
	storetest.PutAll(t, m, []string{"one item", "several items"}, 10)

	m.QueueWrites()
	for key, size := range refused {
		storetest.PutAll(t, m, storetest.Keys("before "+key, 50), 100)
		storetest.PutAll(t, m, []string{key}, size)
		storetest.PutAll(t, m, storetest.Keys("after "+key, 50), 100)
	}
	storetest.RunInBackground(t, m)
	drained(t, m)

	for key := range refused {
		storetest.Absent(t, m, key)
		if n := storetest.FoundAhead(t, m, append(storetest.Keys("before "+key, 50),
			storetest.Keys("after "+key, 50)...)); n != 100 {
			t.Errorf("beside the record of %s, %d are stored, want 100", key, n)
		}
	}
	if st := m.Stats(); st.TooLarge != 2 || st.Errors != 0 {
		t.Errorf("%d records are too large and %d failed, want 2 and 0", st.TooLarge, st.Errors)
	}
}

func TestStalledServerCostsOnlyItsOwnWrites(t *testing.T) {
	stalled, healthy := storetest.Memcached(t), storetest.Memcached(t)
	m := storetest.PatientMemcached(t, stalled, healthy)
	keysOf := func(d *storetest.Daemon, n int) []string {
		return slices.DeleteFunc(storetest.Keys("", n), func(key string) bool { return m.ServerOf(key) != d.Socket })
	}

	stalled.Pause()
	defer stalled.Resume()
	m.QueueWrites()
	storetest.RunInBackground(t, m)

	storetest.PutAll(t, m, keysOf(stalled, 1000), 100_000)
	full := m.Stats()
	if full.Dropped == 0 {
		t.Fatalf("%d writes are queued and none is dropped, want a full queue", full.Queued)
	}

	wanted := keysOf(healthy, 2000)
	storetest.PutAll(t, m, wanted, 400)
	storetest.Eventually(t, "the healthy server has its writes",
		func() bool { return m.Stats().Stores == uint64(len(wanted)) })

	stalled.Resume()
	drained(t, m)
	if got, want := m.Stats().Stores, uint64(len(wanted)+full.Queued); got != want {
		t.Errorf("after the stall, %d records are stored, want %d", got, want)
	}
}

func TestRunEndsBesideAStalledServer(t *testing.T) {
	t.Parallel()

	d := storetest.Memcached(t)
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Timeout: 40 * time.Millisecond}, false)
	d.Pause()
	m.QueueWrites()
	storetest.PutAll(t, m, storetest.Keys("", 100), 100_000) // more than the socket takes

	storetest.RunInBackground(t, m)()
	if st := m.Stats(); st.Queued != 0 {
		t.Errorf("%d writes are queued after Run, want 0", st.Queued)
	}
}

func TestBatchOutlivesItsServer(t *testing.T) {
	d := storetest.Memcached(t)
	m, keys := storetest.PatientMemcached(t, d), storetest.Keys("", 1000)
	m.QueueWrites()
	storetest.RunInBackground(t, m)

	write := func(state string, want int) {
		storetest.PutAll(t, m, keys, 100)
		drained(t, m)
		if got := storetest.FoundAhead(t, m, keys); got != want {
			t.Errorf("a %s server has %d records, want %d", state, got, want)
		}
	}
	write("new", 1000)

	d.Kill()
	d.Start()
	write("restarted", 1000)

	d.Kill()
	write("dead", 0)
}

func TestReadingAheadGivesUpOnAStalledServer(t *testing.T) {
	d := storetest.Memcached(t)
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Timeout: 40 * time.Millisecond}, false)
	d.Pause()

	if found, st := storetest.FoundAhead(t, m, storetest.Keys("", 2000)), m.Stats(); found != 0 || st.Open == 0 {
		t.Errorf("%d hits, and %d reads skipped the server; want no hit, and skipped reads", found, st.Open)
	}
}

func TestLongRecordsAreNotReadFarAhead(t *testing.T) {
	m, keys := storetest.PatientMemcached(t, storetest.Memcached(t)), storetest.Keys("", 40)
	storetest.PutAll(t, m, keys[:1], 2_500_000)
	storetest.PutAll(t, m, keys[1:], 200_000)

	// The reply is cut, so the last keys need round trips of their own.
	found, st := storetest.FoundAhead(t, m, keys), m.Stats()
	if found != len(keys) || st.Errors != 0 || st.Gets.Count < 4 {
		t.Errorf("%d hits and %d errors in %d round trips, want 40 and 0 in at least 4", found, st.Errors, st.Gets.Count)
	}
}

func TestReadingAheadMissesNoOwnWrite(t *testing.T) {
	for name, queued := range map[string]bool{"queued": true, "synchronous": false} {
		t.Run(name, func(t *testing.T) {
			m, keys := storetest.PatientMemcached(t, storetest.Memcached(t)), []string{"first", "replaced", "deleted", "added"}
			storetest.PutAll(t, m, keys[:3], 10)
			if queued {
				m.QueueWrites()
				storetest.RunInBackground(t, m)
			}

			ahead := m.ReadAhead(slices.Values(keys))
			ahead.Get(t.Context(), "first")
			storetest.PutAll(t, m, []string{"first", "replaced", "added"}, 20)
			m.Delete(t.Context(), "deleted")
			drained(t, m)

			for key, want := range map[string]int{"first": 20, "replaced": 20, "added": 20, "deleted": -1} {
				if got := storetest.LengthOf(t.Context(), ahead, key); got != want {
					t.Errorf("%s has the length %d, want %d", key, got, want)
				}
			}
		})
	}
}

func TestKeysInMemoryAreNotReadAhead(t *testing.T) {
	m, keys := storetest.PatientMemcached(t, storetest.Memcached(t)), storetest.Keys("", 2000)
	memoryTier := memory.New(memory.Config{})
	storetest.PutAll(t, memoryTier, keys[:1990], 10)
	storetest.PutAll(t, m, keys[1990:], 10)

	s := tiered.New(tiered.Tiers{Memory: memoryTier, Memcached: m, Disk: storetest.OpenDisk(t, disk.Config{})})
	if found, trips := storetest.FoundAhead(t, s, keys), m.Stats().Gets.Count; found != 2000 || trips != 1 {
		t.Errorf("%d hits in %d round trips, want 2000 in 1", found, trips)
	}
}
