package memcached_test

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/storetest"
)

// written puts r until it can be read from memcached itself.
func written(t *testing.T, m *memcached.Store, r *store.Response) {
	t.Helper()
	storetest.Eventually(t, "written", func() bool {
		if m.Stats().Queued > 0 {
			return false
		}
		_, _, ok := m.Get(t.Context(), r.Key)
		if !ok {
			m.Put(t.Context(), r, time.Hour)
		}
		return ok
	})
}

// A new process finds the records in a warm memcached.
func TestSurvivesRestart(t *testing.T) {
	d := storetest.Memcached(t)
	first := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Prefix: "a",
		Now: storetest.NewClock().Now}, false)
	first.QueueWrites()
	r, big := storetest.Sample("k", 100), storetest.Sample("big", 5_000_000)
	first.Put(t.Context(), r, time.Hour)
	first.Put(t.Context(), big, time.Hour)
	first.PutBlob(t.Context(), "catalogue", []byte("{}"))

	// The end of Run flushes the queue for a second. Simulated time stands still during the real writes.
	synctest.Test(t, func(t *testing.T) { storetest.RunInBackground(t, first)() })

	second := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Prefix: "a"}, true)
	storetest.Present(t, second, r)
	storetest.Present(t, second, big)
	if b, ok := second.GetBlob(t.Context(), "catalogue"); !ok || string(b) != "{}" {
		t.Errorf("blob: %q %v", b, ok)
	}
	if _, ok := second.GetBlob(t.Context(), "k"); ok {
		t.Error("a response was found as a blob")
	}
	other := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Prefix: "b"}, true)
	storetest.Absent(t, other, "k")
}

func TestKilledDaemon(t *testing.T) {
	t.Parallel()

	d := storetest.Memcached(t)
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, true)
	r := storetest.Sample("k", 100)
	written(t, m, r)

	d.Kill()
	for i := range 20 {
		storetest.Absent(t, m, "k")
		m.Put(t.Context(), storetest.Sample(fmt.Sprint("lost ", i), 10), time.Hour)
	}
	storetest.Eventually(t, "queue empty", func() bool { return m.Stats().Queued == 0 })
	d.Start()
	written(t, m, r)
	if m.Stats().Servers[0].Open {
		t.Error("the breaker is still open")
	}
}

// Stale connections after a restart cause no errors.
func TestRestartedDaemon(t *testing.T) {
	d := storetest.Memcached(t)
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, false)
	r := storetest.Sample("k", 100)
	var all sync.WaitGroup
	for range 16 { // several idle connections
		all.Go(func() { m.Put(t.Context(), r, time.Hour) })
	}
	all.Wait()
	d.Kill()
	d.Start()
	m.Put(t.Context(), r, time.Hour)
	storetest.Present(t, m, r)
	if st := m.Stats(); st.Retries == 0 || st.Errors != 0 {
		t.Errorf("%+v", st)
	}
}

// A failed server loses only its own keys.
func TestOneServerDown(t *testing.T) {
	daemons := []*storetest.Daemon{storetest.Memcached(t), storetest.Memcached(t), storetest.Memcached(t)}
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{daemons[0].Socket, daemons[1].Socket,
		daemons[2].Socket}}, false)
	const keys = 60
	for i := range keys {
		m.Put(t.Context(), storetest.Sample(fmt.Sprint(i), 10), time.Hour)
	}
	found := func() (n int) {
		for i := range keys {
			if _, _, ok := m.Get(t.Context(), fmt.Sprint(i)); ok {
				n++
			}
		}
		return n
	}
	if n := found(); n != keys {
		t.Fatalf("%d of %d keys", n, keys)
	}
	daemons[1].Kill()
	if n := found(); n < keys/3 || n > keys*9/10 {
		t.Errorf("%d of %d keys without one of three", n, keys)
	}
}

func TestTooLarge(t *testing.T) {
	d := storetest.Memcached(t, "-I", "256k", "-o", "slab_chunk_max=65536")
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}}, false)
	for range 10 { // oversized items must not count against the server's health
		m.Put(t.Context(), storetest.Sample("k", 500_000), time.Hour)
	}
	m.Put(t.Context(), storetest.Sample("k", store.MaxBody+1), time.Hour)
	storetest.Absent(t, m, "k")
	small := storetest.Sample("small", 10)
	m.Put(t.Context(), small, time.Hour)
	storetest.Present(t, m, small)
	if st := m.Stats(); st.TooLarge != 11 || st.Servers[0].Open {
		t.Errorf("%+v", st)
	}
}

// Storing an oversized body removes the previous record.
func TestTooLargeReplaces(t *testing.T) {
	m := storetest.OpenMemcached(t, memcached.Config{Servers: []string{storetest.Memcached(t).Socket}}, true)
	m.Put(t.Context(), storetest.Sample("k", 10), time.Hour)
	m.Put(t.Context(), storetest.Sample("k", store.MaxBody+1), time.Hour)
	storetest.Absent(t, m, "k")
}

// While memcached hangs, writes beyond the queue's limit are dropped without blocking.
func TestQueueIsBounded(t *testing.T) {
	d := storetest.Memcached(t)
	m := storetest.PatientMemcached(t, d)
	d.Pause()
	m.QueueWrites()
	storetest.RunInBackground(t, m)

	for i := range 40_000 {
		m.Put(t.Context(), &store.Response{Key: fmt.Sprint(i), Status: 200}, time.Hour)
	}
	st := m.Stats()
	if st.Dropped == 0 || st.Queued > 25_000 {
		t.Errorf("%+v", st)
	}
	d.Resume()
}

func TestConfigErrors(t *testing.T) {
	for want, c := range map[string]memcached.Config{
		"Servers is empty":   {},
		`Servers has "host"`: {Servers: []string{"host"}},
		"Prefix":             {Servers: []string{"/s"}, Prefix: "a b"},
		"Prefix \"aaaa":      {Servers: []string{"/s"}, Prefix: strings.Repeat("a", 65)},
	} {
		if _, err := memcached.New(c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
