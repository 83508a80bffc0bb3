package tiered_test

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

func TestConformance(t *testing.T) {
	t.Run("tiered", func(t *testing.T) {
		d := storetest.Memcached(t)
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			upper := memory.New(memory.Config{Now: now})
			storetest.RunInBackground(t, upper)
			return tiered.New(tiered.Tiers{Memory: upper,
				Memcached: storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Now: now}, true)})
		})
	})
	if testing.Short() && race.Enabled {
		return // the run without the detector has the other configurations
	}
	t.Run("memory over disk", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{Now: now}),
				Disk: storetest.OpenDisk(t, disk.Config{Now: now})})
		})
	})
	t.Run("memory over memory", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return tiered.New(tiered.Tiers{Memory: memory.New(memory.Config{Now: now}),
				Memcached: memory.New(memory.Config{Now: now})})
		})
	})
}
