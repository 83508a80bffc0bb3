package store_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/storetest"
)

func manyKeys(prefix string, n int) []string {
	keys := make([]string, n)
	for i := range keys {
		keys[i] = fmt.Sprint(prefix, i)
	}
	return keys
}

// patientOn returns a tier that no busy machine makes time out.
func patientOn(t *testing.T, daemons ...*storetest.Daemon) *store.Memcached {
	c := store.MemcachedConfig{Timeout: time.Minute}
	for _, d := range daemons {
		c.Servers = append(c.Servers, d.Socket)
	}
	return memcachedOn(t, c, false)
}

// sample returns a response whose body depends only on its size.
func sample(key string, size int) *store.Response {
	r := storetest.Sample(key, 0)
	r.Body = store.NewBody(noise(0, size))
	return r
}

func putAll(t *testing.T, s store.Store, keys []string, size int) {
	for _, key := range keys {
		s.Put(t.Context(), sample(key, size), time.Hour)
	}
}

// foundAhead reads keys concurrently, as a batch does. It returns the number of hits.
func foundAhead(t *testing.T, s store.Store, keys []string) int {
	ctx := store.ReadAhead(t.Context(), s, slices.Values(keys))
	hits := make(chan string, len(keys))

	var all sync.WaitGroup
	for first := range 8 {
		all.Go(func() {
			for i := first; i < len(keys); i += 8 {
				if _, _, ok := s.Get(ctx, keys[i]); ok {
					hits <- keys[i]
				}
			}
		})
	}

	all.Wait()
	return len(hits)
}

func drained(t *testing.T, m *store.Memcached) {
	t.Helper()
	eventually(t, "the queue is empty", func() bool { return m.Stats().Queued == 0 })
}

func TestBatchesTakeFewRoundTrips(t *testing.T) {
	for _, servers := range []int{1, 3} {
		t.Run(fmt.Sprint(servers, " servers"), func(t *testing.T) {
			var daemons []*storetest.Daemon
			for range servers {
				daemons = append(daemons, storetest.Memcached(t))
			}
			m := patientOn(t, daemons...)

			// The worst case for the queue: four batches arrive before its worker gets the processor.
			m.QueueWrites()
			var clients sync.WaitGroup
			for client := range 4 {
				clients.Go(func() { putAll(t, m, manyKeys(fmt.Sprint(client, " "), 1000), 400) })
			}
			clients.Wait()

			run(t, m)
			drained(t, m)
			if st := m.Stats(); st.Stores != 4000 || st.Dropped != 0 || st.Sets.Count > 6 {
				t.Errorf("4000 writes: %d stored and %d dropped in %d round trips, want all stored in at most 6",
					st.Stores, st.Dropped, st.Sets.Count)
			}

			keys := slices.Concat(manyKeys("2 ", 1000), manyKeys("absent ", 1000))
			if found, trips := foundAhead(t, m, keys), m.Stats().Gets.Count; found != 1000 || trips > 6 {
				t.Errorf("2000 reads: %d hits in %d round trips, want 1000 in at most 6", found, trips)
			}
		})
	}
}

func TestLastWriteOfAKeyWins(t *testing.T) {
	m := patientOn(t, storetest.Memcached(t), storetest.Memcached(t))
	m.QueueWrites()
	stop := run(t, m)

	// The sizes are those of a delete, of one item, and of several.
	sizes, keys := []int{0, 10, 0, 20, 1_100_000}, manyKeys("", 10)
	const rounds = 25
	for round := range rounds {
		for i, key := range keys {
			if size := sizes[(round+i)%len(sizes)]; size > 0 {
				m.Put(t.Context(), sample(key, size), time.Hour)
			} else {
				m.Delete(t.Context(), key)
			}
		}
	}
	drained(t, m)
	stop()

	for i, key := range keys {
		if size := sizes[(rounds-1+i)%len(sizes)]; size > 0 {
			storetest.Present(t, m, sample(key, size))
		} else {
			storetest.Absent(t, m, key)
		}
	}
}

func TestRefusedWriteSparesItsNeighbours(t *testing.T) {
	m := patientOn(t, storetest.Memcached(t, "-I", "256k", "-o", "slab_chunk_max=65536"))
	refused := map[string]int{"one item": 500_000, "several items": 1_500_000}
	putAll(t, m, []string{"one item", "several items"}, 10)

	m.QueueWrites()
	for key, size := range refused {
		putAll(t, m, manyKeys("before "+key, 50), 100)
		putAll(t, m, []string{key}, size)
		putAll(t, m, manyKeys("after "+key, 50), 100)
	}
	run(t, m)
	drained(t, m)

	for key := range refused {
		storetest.Absent(t, m, key)
		if n := foundAhead(t, m, append(manyKeys("before "+key, 50), manyKeys("after "+key, 50)...)); n != 100 {
			t.Errorf("beside the record of %s, %d are stored, want 100", key, n)
		}
	}
	if st := m.Stats(); st.TooLarge != 2 || st.Errors != 0 {
		t.Errorf("%d records are too large and %d failed, want 2 and 0", st.TooLarge, st.Errors)
	}
}

func TestStalledServerCostsOnlyItsOwnWrites(t *testing.T) {
	stalled, healthy := storetest.Memcached(t), storetest.Memcached(t)
	m := patientOn(t, stalled, healthy)
	keysOf := func(d *storetest.Daemon, n int) []string {
		return slices.DeleteFunc(manyKeys("", n), func(key string) bool { return m.ServerOf(key) != d.Socket })
	}

	stalled.Pause()
	defer stalled.Resume()
	m.QueueWrites()
	run(t, m)

	putAll(t, m, keysOf(stalled, 1000), 100_000)
	full := m.Stats()
	if full.Dropped == 0 {
		t.Fatalf("%d writes are queued and none is dropped, want a full queue", full.Queued)
	}

	wanted := keysOf(healthy, 2000)
	putAll(t, m, wanted, 400)
	eventually(t, "the healthy server has its writes", func() bool { return m.Stats().Stores == uint64(len(wanted)) })

	stalled.Resume()
	drained(t, m)
	if got, want := m.Stats().Stores, uint64(len(wanted)+full.Queued); got != want {
		t.Errorf("after the stall, %d records are stored, want %d", got, want)
	}
}

func TestRunEndsBesideAStalledServer(t *testing.T) {
	t.Parallel()

	d := storetest.Memcached(t)
	m := memcachedOn(t, store.MemcachedConfig{Servers: []string{d.Socket}, Timeout: 40 * time.Millisecond}, false)
	d.Pause()
	m.QueueWrites()
	putAll(t, m, manyKeys("", 100), 100_000) // more than the socket takes

	run(t, m)()
	if st := m.Stats(); st.Queued != 0 {
		t.Errorf("%d writes are queued after Run, want 0", st.Queued)
	}
}

func TestBatchOutlivesItsServer(t *testing.T) {
	d := storetest.Memcached(t)
	m, keys := patientOn(t, d), manyKeys("", 1000)
	m.QueueWrites()
	run(t, m)

	write := func(state string, want int) {
		putAll(t, m, keys, 100)
		drained(t, m)
		if got := foundAhead(t, m, keys); got != want {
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
	m := memcachedOn(t, store.MemcachedConfig{Servers: []string{d.Socket}, Timeout: 40 * time.Millisecond}, false)
	d.Pause()

	if found, st := foundAhead(t, m, manyKeys("", 2000)), m.Stats(); found != 0 || st.Open == 0 {
		t.Errorf("%d hits, and %d reads skipped the server; want no hit, and skipped reads", found, st.Open)
	}
}

func TestLongRecordsAreNotReadFarAhead(t *testing.T) {
	m, keys := patientOn(t, storetest.Memcached(t)), manyKeys("", 40)
	putAll(t, m, keys[:1], 2_500_000)
	putAll(t, m, keys[1:], 200_000)

	// The reply is cut, so the last keys need round trips of their own.
	found, st := foundAhead(t, m, keys), m.Stats()
	if found != len(keys) || st.Errors != 0 || st.Gets.Count < 4 {
		t.Errorf("%d hits and %d errors in %d round trips, want 40 and 0 in at least 4", found, st.Errors, st.Gets.Count)
	}
}

func TestReadingAheadMissesNoOwnWrite(t *testing.T) {
	for name, queued := range map[string]bool{"queued": true, "synchronous": false} {
		t.Run(name, func(t *testing.T) {
			m, keys := patientOn(t, storetest.Memcached(t)), []string{"first", "replaced", "deleted", "added"}
			putAll(t, m, keys[:3], 10)
			if queued {
				m.QueueWrites()
				run(t, m)
			}

			ctx := m.ReadAhead(t.Context(), slices.Values(keys))
			m.Get(ctx, "first")
			putAll(t, m, []string{"first", "replaced", "added"}, 20)
			m.Delete(t.Context(), "deleted")
			drained(t, m)

			for key, want := range map[string]int{"first": 20, "replaced": 20, "added": 20, "deleted": -1} {
				if got := lengthOf(ctx, m, key); got != want {
					t.Errorf("%s has the length %d, want %d", key, got, want)
				}
			}
		})
	}
}

// lengthOf returns the length of a stored body, or -1.
func lengthOf(ctx context.Context, s store.Store, key string) int {
	r, _, ok := s.Get(ctx, key)
	if !ok {
		return -1
	}
	return r.Body.Len()
}

func TestKeysInMemoryAreNotReadAhead(t *testing.T) {
	m, keys := patientOn(t, storetest.Memcached(t)), manyKeys("", 2000)
	memory := store.NewMemory(store.MemoryConfig{})
	putAll(t, memory, keys[:1990], 10)
	putAll(t, m, keys[1990:], 10)

	s := store.NewTiered(memory, store.NewTiered(m, diskOn(t, store.DiskConfig{})))
	if found, trips := foundAhead(t, s, keys), m.Stats().Gets.Count; found != 2000 || trips != 1 {
		t.Errorf("%d hits in %d round trips, want 2000 in 1", found, trips)
	}
}
