package http_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestFieldsAssignedAfterNew(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		var log logtest.Buffer
		e.StopBackground()
		other, memory, now := n.Origin("other", rig.Echo), store.NewMemory(store.MemoryConfig{}), time.Now()
		e.Catalogue, e.Store, e.Logger = edge.Auto, memory, slog.New(slog.NewTextHandler(&log, nil))
		e.Now = func() time.Time { return now }
		rig.Origins("other")(&e.Config)
		e.Refresh()
		e.StartBackground()
		e.StopBackground()
		if !strings.Contains(log.String(), "catalogue in use") {
			t.Errorf("the new logger got %q", log.String())
		}
		e.Get("/thing/x")
		if count := memory.Stats().Entries; count != 1 || other.Count() != 1 {
			t.Errorf("the new store has %d entries, and the new origin got %d requests", count, other.Count())
		}
		now = now.Add(time.Hour)
		if got := edgetest.CacheStatus(e); !strings.Contains(got, "fwd=stale") {
			t.Errorf("an hour later on the new clock: %s", got)
		}
	})
}
