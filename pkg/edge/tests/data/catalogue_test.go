package data_test

import (
	"testing"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestCatalogueIsKept(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		state := t.TempDir()
		e := n.Edge("europe-1", edgetest.WithoutSavedFiles, func(c *rig.Config) { c.State = state })
		e.Origin.Kill()

		e = e.Restart()
		if e.Status().Catalogue == nil {
			t.Error("a restarted node without its origin has no catalogue")
		}

		state = t.TempDir()
		if e.Restart().Status().Catalogue != nil {
			t.Error("a node with an empty folder has a catalogue")
		}
	})
}

// In catalogue mode, nothing is stored until a catalogue is known.
func TestNothingIsStoredWithoutACatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(nil)
		n.Origin("origin", edgetest.Cacheable)
		e := n.Edge("europe-1")
		for range 2 {
			if w := e.Get("/thing/x"); w.Status != 200 || w.IsHit() {
				t.Errorf("%d %v", w.Status, w.Header)
			}
		}
		if count := e.Origin.Count(); count != 2 {
			t.Errorf("got %d requests, want 2", count)
		}
	})
}
