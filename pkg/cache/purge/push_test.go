package purge_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/cache/purge"
)

func TestPushLeavesOutALargePurgeOfAnotherIssuer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a, b, c := w.add("a", "key", "b", "c"), w.add("b", "key", "a", "c"), w.add("c", "key", "a", "b")
		run(t, a, b, c)

		// Consecutive numbers would compress to almost nothing.
		var large purge.Request
		for i := range 5000 {
			large.Tags = append(large.Tags, fmt.Sprint("id:", i*i*i))
		}

		a.Purge(t.Context(), large)
		largeBytes := w.bytes.Swap(0)

		// b has not yet heard that c has the large purge.
		receipt := b.Purge(t.Context(), tags("x"))
		expect(t, c, "", "x", purge.Hard)

		oneRoundTrip := float64(2 * oneWay.Milliseconds())
		if !receipt.Complete() || receipt.Nodes[2].Milliseconds != oneRoundTrip {
			t.Errorf("got %+v, want a confirmation after one round trip", receipt)
		}

		sent := w.bytes.Load()
		if sent > largeBytes/4 {
			t.Errorf("one tag took %d bytes, and the large purge before it %d", sent, largeBytes)
		}
	})
}

func TestPushSuppliesAMissingLargePurgeBeforeItIsConfirmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWires()
		a, b, c := w.add("a", "key", "b"), w.add("b", "key", "a", "c"), w.add("c", "key", "b")
		run(t, a, b, c)

		a.Purge(t.Context(), manyTags(5000))
		expect(t, c, "", "id:1", purge.Valid)

		receipt := b.Purge(t.Context(), tags("x"))
		if !receipt.Complete() {
			t.Errorf("got %+v, want all confirmations", receipt)
		}
		expect(t, c, "", "x", purge.Hard)
		expect(t, c, "", "id:1", purge.Hard)
	})
}
