package edge_test

import (
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testkit/rig"
)

func TestCatalogueIsKept(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		state := t.TempDir()
		e := n.Edge("europe-1", withoutSavedFiles, func(c *edge.Config) { c.State = state })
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
		n.Origin("origin", cacheable)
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

// publishCanaries publishes a catalogue that has one more endpoint class for each target.
func publishCanaries(n *rig.Network, base []apispec.Endpoint, targets ...string) {
	spec := rig.Catalogue()
	spec.Endpoints = base
	for _, target := range targets {
		spec.Endpoints = append(spec.Endpoints, apispec.Endpoint{ID: apispec.ClassOf(target), Group: "G", Method: "GET",
			Path: target, Formats: []string{apispec.JSON}, Canaries: []string{target}})
	}
	n.Publish(spec)
}
