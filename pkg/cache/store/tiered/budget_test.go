package tiered_test

import (
	"context"
	"crypto/rand"
	"net/netip"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
)

func TestLongRecordsAreReadWithinTheBudget(t *testing.T) {
	diskTier := storetest.OpenDisk(t, disk.Config{Bytes: 1 << 30, Synchronous: true})
	memcached := storetest.PatientMemcached(t, storetest.Memcached(t))

	client := fairqueue.ClientOf(netip.MustParseAddr("192.0.2.1"))
	for name, tier := range map[string]store.Store{"disk": diskTier, "memcached": memcached} {
		for _, length := range []int64{900_000, 3 << 20} { // one item, and chunks
			text := make([]byte, length)
			rand.Read(text)
			tier.Put(t.Context(), &store.Response{Key: "k", Status: 200, Body: store.NewBody(text)}, time.Hour)

			memory := &budget.Budget{Limit: 1 << 20}
			get := func(patience time.Duration) (*budget.Scope, bool) {
				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()

				scope := &budget.Scope{Context: ctx, Budget: memory, Client: client}
				_, _, ok := tier.Get(scope, "k")
				return scope, ok
			}

			first, ok := get(time.Minute)
			if !ok || memory.Used() < length {
				t.Errorf("%s, %d bytes: found %t, with %d bytes counted", name, length, ok, memory.Used())
			}
			if _, ok := get(50 * time.Millisecond); ok {
				t.Errorf("%s, %d bytes: a second record was read beyond the budget", name, length)
			}

			first.End()
			if memory.Used() != 0 {
				t.Errorf("%s, %d bytes: %d bytes are still counted", name, length, memory.Used())
			}
		}
	}
}
