package disk_test

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

func TestConformance(t *testing.T) {
	t.Run("disk", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return storetest.OpenDisk(t, disk.Config{Now: now, Synchronous: true})
		})
	})
	if testing.Short() && race.Enabled {
		return // the run without the detector has the other configurations
	}
	t.Run("disk with a queue", func(t *testing.T) {
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return storetest.OpenDisk(t, disk.Config{Now: now})
		})
	})
}
