package http_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/test/kit/logtest"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestEdgeKeepsWhatItWasBuiltFrom(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var log logtest.Buffer
		other, memoryTier, now := n.Origin("other", rig.Echo), memory.New(memory.Config{}), time.Now()

		var arguments *rig.Config
		e := n.Edge("europe-1", func(c *rig.Config) {
			c.Tiers.Memory, c.Logger = memoryTier, slog.New(slog.NewTextHandler(&log, nil))
			c.Now = func() time.Time { return now }
			arguments = c
		})
		*arguments = rig.Config{}

		e.StopBackground()
		if !strings.Contains(log.String(), "catalogue in use") {
			t.Errorf("the logger got %q", log.String())
		}
		e.Get("/thing/x")
		if count := memoryTier.Stats().Entries; count != 1 || other.Count() != 1 {
			t.Errorf("the store has %d entries, and the origin got %d requests", count, other.Count())
		}
		now = now.Add(time.Hour)
		if got := edgetest.CacheStatus(e); !strings.Contains(got, "fwd=stale") {
			t.Errorf("an hour later on the clock: %s", got)
		}
	})
}
