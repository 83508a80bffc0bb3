package memcached

import (
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
)

func sealedSlot() slot { return slot{name: "name", cipher: newSeal([]byte("secret")).ciphers[0]} }

func TestSealCostsAHitNoAllocation(t *testing.T) {
	r := &store.Response{Key: "key", Status: 200, Body: store.NewBody([]byte("body"))}
	allocations := func(at slot) float64 {
		value := at.encode(r, time.Now())
		return testing.AllocsPerRun(100, func() { at.decode(slices.Clone(value)) })
	}

	if sealed, plain := allocations(sealedSlot()), allocations(slot{}); sealed != plain {
		t.Errorf("%v allocations with a seal, %v without", sealed, plain)
	}
}

func FuzzSealedItem(f *testing.F) {
	at := sealedSlot()
	f.Add(at.encode(&store.Response{Key: "genuine", Status: 200}, time.Unix(1, 0)))
	f.Add(store.Encode(&store.Response{Key: "plain", Status: 200}, time.Unix(1, 0)))

	f.Fuzz(func(t *testing.T, value []byte) {
		if r, _, err := at.decode(slices.Clone(value)); err == nil && r.Key != "genuine" {
			t.Errorf("accepted %+v", r)
		}
	})
}
