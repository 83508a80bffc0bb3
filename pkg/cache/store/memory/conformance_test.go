package memory_test

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

func TestConformance(t *testing.T) {
	t.Run("memory", func(t *testing.T) {
		storetest.Run(t, func(_ *testing.T, now func() time.Time) store.Store {
			return memory.New(memory.Config{Now: now})
		})
	})
	if testing.Short() && race.Enabled {
		return // the run without the detector has the other configurations
	}
	t.Run("memory with Run", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			m := memory.New(memory.Config{Now: now})
			storetest.RunInBackground(t, m)
			return m
		})
	})
}
