package gossip

import (
	"testing"
	"time"
)

// Two nodes whose seeds are gone reconnect after a partition, even after they have unlisted each other.
func TestLongPartitionHeals(t *testing.T) {
	simulateWorld(t, 5, func(t *testing.T, w *world) {
		w.populate(5)
		for seed := range 3 {
			w.kill(seed)
		}
		w.until("the seeds dead", knows(2))

		w.host(4).Isolate()
		time.Sleep(keepListedFor + 5*time.Minute)
		if all := w.nodes[3].Nodes(); len(all) != 1 {
			t.Errorf("%d nodes are listed, want one", len(all))
		}

		w.host(4).Rejoin()
		w.until("both together", knows(2))
	})
}
