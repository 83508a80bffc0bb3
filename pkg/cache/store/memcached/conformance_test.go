package memcached_test

import (
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/storetest"
)

func TestConformance(t *testing.T) {
	if testing.Short() && race.Enabled {
		t.Skip("costly with the race detector: omit -race or -short to run it")
	}
	for name, running := range map[string]bool{"memcached": true, "memcached without Run": false} {
		t.Run(name, func(t *testing.T) {
			d := storetest.Memcached(t)
			storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
				return storetest.OpenMemcached(t, memcached.Config{Servers: []string{d.Socket}, Now: now}, running)
			})
		})
	}
	t.Run("three memcacheds", func(t *testing.T) {
		servers := []string{storetest.Memcached(t).Socket, storetest.Memcached(t).Socket, storetest.Memcached(t).Socket}
		storetest.Run(t, func(t *testing.T, now func() time.Time) store.Store {
			return storetest.OpenMemcached(t, memcached.Config{Servers: servers, Now: now}, true)
		})
	})
}
