package routing_test

import (
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
)

func TestProbeGetsABodyOnlyAfterAChange(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")

		for _, step := range []struct {
			name   string
			change func()
			want   int
		}{
			{"no change", func() {}, 204},
			{"a purge", func() { e.Purges.Purge(t.Context(), purge.Request{Tags: []string{"x"}}) }, 200},
			{"a drain", func() { e.Drain() }, 503},
			{"no change in the drain", func() {}, 503},
		} {
			known := health.KnownQuery([]byte(e.Get(edge.HealthPath).Body))
			step.change()

			got := e.Get(edge.HealthPath + "?" + known + "&at=1")
			if got.Status != step.want || got.Header.Get("Cache-Control") != "no-store" {
				t.Errorf("after %s: %v, want %d with no-store", step.name, got, step.want)
			}
		}
	})
}
