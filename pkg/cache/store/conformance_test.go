package store_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

func memory(t *testing.T, now func() time.Time) store.Store {
	return store.NewMemory(store.MemoryConfig{Now: now})
}

func memcachedOn(t testing.TB, c store.MemcachedConfig, running bool) *store.Memcached {
	t.Helper()
	if c.Prefix == "" { // subtests share a daemon
		c.Prefix = fmt.Sprintf("%x:", store.KeyOf(t.Name()))[:9]
	}
	if c.Timeout == 0 { // tolerate a busy machine
		c.Timeout = time.Minute
	}
	m, err := store.NewMemcached(c)
	if err != nil {
		t.Fatal(err)
	}
	if running {
		run(t, m)
	}
	return m
}

// diskOn opens a disk tier until the test ends.
func diskOn(t testing.TB, c store.DiskConfig) *store.Disk {
	t.Helper()
	if c.Dir == "" {
		c.Dir = t.TempDir()
	}
	if c.Timeout == 0 { // tolerate a busy machine
		c.Timeout = time.Minute
	}

	d, err := store.OpenDisk(c)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close() })
	return d
}

// run runs a tier until the test ends.
func run(t testing.TB, m interface{ Run(context.Context) error }) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error)
	go func() { done <- m.Run(ctx); close(done) }()
	stop = func() { cancel(); <-done }
	t.Cleanup(stop)
	return stop
}

func TestConformance(t *testing.T) {
	t.Run("memory", func(t *testing.T) { storetest.Run(t, memory) })
	t.Run("tiered", func(t *testing.T) {
		d := storetest.Memcached(t)
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			upper := store.NewMemory(store.MemoryConfig{Now: now})
			run(t, upper)
			return store.NewTiered(upper, memcachedOn(t, store.MemcachedConfig{Servers: []string{d.Socket}, Now: now}, true))
		})
	})
	t.Run("disk", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return diskOn(t, store.DiskConfig{Now: now, Synchronous: true})
		})
	})
	if testing.Short() && race.Enabled {
		return // the run without the detector has the other configurations
	}
	t.Run("memory with Run", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			m := store.NewMemory(store.MemoryConfig{Now: now})
			run(t, m)
			return m
		})
	})
	for name, running := range map[string]bool{"memcached": true, "memcached without Run": false} {
		t.Run(name, func(t *testing.T) {
			d := storetest.Memcached(t)
			storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
				return memcachedOn(t, store.MemcachedConfig{Servers: []string{d.Socket}, Now: now}, running)
			})
		})
	}
	t.Run("three memcacheds", func(t *testing.T) {
		servers := []string{storetest.Memcached(t).Socket, storetest.Memcached(t).Socket, storetest.Memcached(t).Socket}
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return memcachedOn(t, store.MemcachedConfig{Servers: servers, Now: now}, true)
		})
	})
	t.Run("disk with a queue", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return diskOn(t, store.DiskConfig{Now: now})
		})
	})
	t.Run("memory over disk", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return store.NewTiered(memory(t, now), diskOn(t, store.DiskConfig{Now: now}))
		})
	})
	t.Run("memory over memory", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return store.NewTiered(memory(t, now), memory(t, now))
		})
	})
}
