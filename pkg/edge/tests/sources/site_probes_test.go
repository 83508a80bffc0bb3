package sources_test

import (
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/test/sim/rig"
)

func TestSiteIsProbedOnDemand(t *testing.T) {
	healthPath := func(c *rig.Config) { c.OriginOptions = []topology.OriginOptions{{HealthPath: "/ok"}} }
	shielded := func(c *rig.Config) { c.ShieldDetour = time.Second }

	for name, c := range map[string]struct {
		options  []rig.Option
		regions  int
		onDemand bool
		first    int
	}{
		"one region":         {[]rig.Option{rig.NoCatalogue, shielded}, 1, true, 0},
		"no shield":          {[]rig.Option{rig.NoCatalogue}, 2, true, 0},
		"a shield to choose": {[]rig.Option{rig.NoCatalogue, shielded}, 2, true, 2},
		"no catalogue found": {nil, 1, true, 0},
		"a health path":      {[]rig.Option{rig.NoCatalogue, healthPath}, 1, false, 0},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			n.Publish(nil)
			n.Origin("site", rig.Respond(404, ""))
			if europe, _ := n.Map().Region("europe"); c.regions == 1 {
				n.SetMap(n.Map().Network(), europe)
			}

			got := n.Edge("europe-1", c.options...).Targets()
			if len(got) != 1 || got[0].OnDemand != c.onDemand || got[0].FirstProbes != c.first {
				t.Errorf("got %+v, want on demand: %t, with %d first probes", got, c.onDemand, c.first)
			}
		})
	}
}
