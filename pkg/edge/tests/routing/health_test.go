package routing_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// fiveRegions returns europe's node in a network of five regions.
func fiveRegions(n *rig.Network, options ...rig.Option) *rig.Edge {
	for _, name := range []string{"asia-1", "useast-1", "africa-1", "oceania-1"} {
		n.Peer(name, nil)
	}
	return n.Edge("europe-1", options...)
}

func regionStatus(e *rig.Edge, name region.Name) route.Status {
	e.Refresh()
	return e.World().Status[name]
}

func TestVotesDecide(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		if got := e.Says(topology.HealthTopic); got !=
			`{"seen":["africa-1","asia-1","oceania-1","useast-1"]}` {
			t.Errorf("says %s", got)
		}
		for _, node := range []string{"asia-1", "useast-1", "africa-1", "oceania-1"} {
			e.Hear(node, topology.HealthTopic, `{"seen":null}`)
		}
		generation := e.FastPath().Generation.Load()

		// Only this node loses asia. It still redirects there but does not proxy.
		e.See("asia-1", health.Unreachable)
		if st := regionStatus(e, "asia"); !st.Serving {
			t.Errorf("three of four see asia: %+v", st)
		}
		if edgetest.Reaches(e, "asia") {
			t.Error("it would proxy to a node that it does not reach")
		}
		if got := e.Says(topology.HealthTopic); got !=
			`{"seen":["africa-1","asia-1","oceania-1","useast-1"],"not":{"asia-1":"unreachable"}}` {
			t.Errorf("says %s", got)
		}
		if e.FastPath().Generation.Load() != generation {
			t.Error("decisions are the same, but aliases ended")
		}
		report := e.Status()
		if r := report.Regions[slices.IndexFunc(report.Regions,
			func(r status.Region) bool { return r.Name == "asia" })]; r.State != "serving" || r.Votes != "3 of 4 nodes see it" {
			t.Errorf("%+v", r)
		}

		// Two other nodes agree, so three of four votes are negative.
		e.Hear("useast-1", topology.HealthTopic, `{"seen":null,"not":{"asia-1":"unreachable"}}`)
		e.Hear("africa-1", topology.HealthTopic, `{"seen":null,"not":{"asia-1":"unreachable"}}`)
		if st := regionStatus(e, "asia"); st.Serving || st.Why != "asia-1 is unreachable, 1 of 4 nodes sees it" {
			t.Errorf("one of four sees asia: %+v", st)
		}
		if e.FastPath().Generation.Load() == generation {
			t.Error("asia failed, but aliases were not invalidated")
		}
		if m := e.MetricsPage(); !strings.Contains(m,
			`mirrornet_region_serving{node="europe-1",of="asia",region="europe"} 0`) ||
			!strings.Contains(m, `mirrornet_region_changes_total{node="europe-1",of="asia",region="europe"} 1`) {
			t.Error("the change is not counted")
		}

		// Votes of isolated or unreachable nodes do not count.
		e.Hear("useast-1", topology.HealthTopic,
			`{"isolated":true,"seen":null,"not":{"asia-1":"unreachable","europe-1":"unreachable"}}`)
		if st := regionStatus(e, "asia"); st.Serving {
			t.Errorf("one of three sees it: %+v", st)
		}
		e.Hear("africa-1", topology.HealthTopic, `{"seen":null}`)
		if st := regionStatus(e, "asia"); !st.Serving {
			t.Errorf("two of three see it: %+v", st)
		}

		// Invalid JSON and votes written by another node do not count.
		e.HearStatement(topology.Statement{Topic: topology.HealthTopic, Subject: "useast-1", Writer: "asia-1",
			Value: []byte(`{"seen":null}`)})
		e.Hear("africa-1", topology.HealthTopic, `}`)
		if st := regionStatus(e, "asia"); st.Serving {
			t.Errorf("one of two sees it, and this node does not: %+v", st)
		}
	})
}

// The directory shows a dead canary region as unreachable, because programs rely on it.
func TestDeadCanary(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		n.ChangeRegion("asia", func(r *region.Region) { r.State, r.Share = region.Canary, 5 })
		for _, want := range []string{"canary", "unreachable"} {
			e.Refresh()
			for _, r := range e.Status().Regions {
				if r.Name == "asia" && r.State != want {
					t.Errorf("asia is %s, want %s", r.State, want)
				}
			}
			e.See("asia-1", health.Unreachable)
		}
	})
}

// A region without nodes reports the fate of its last one.
func TestGoneNodes(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		for _, c := range [][2]string{{"dead", "asia-1 is dead"}, {"left", "asia-1 has left"}} {
			e.ChangeMember("asia-1", func(m *topology.Member) { m.State = c[0] })
			if st := regionStatus(e, "asia"); st.Serving || st.Why != c[1] {
				t.Errorf("%s: %+v", c[0], st)
			}
		}
		e.ChangeMember("asia-1", func(m *topology.Member) { m.Region = "africa" })
		if st := regionStatus(e, "asia"); st.Serving || st.Why != "no node of it is known" {
			t.Errorf("%+v", st)
		}
	})
}

func TestStalledProberStopsRedirects(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		for _, node := range []string{"asia-1", "useast-1", "africa-1", "oceania-1"} {
			e.SeeStatus(node, health.TargetStatus{State: health.Serving,
				LastOK: time.Now().Add(-topology.MaxProbeAge - time.Second)})
		}
		st := regionStatus(e, "asia")
		if st.Serving || !strings.Contains(st.Why, "has not answered for 4 seconds") {
			t.Errorf("%+v", st)
		}
	})
}

// An isolated node does not redirect, and publishes its state.
func TestIsolationIsPublished(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := fiveRegions(n)
		for _, node := range []string{"asia-1", "useast-1", "africa-1", "oceania-1"} {
			e.Hear(node, topology.HealthTopic, `{"seen":null}`)
			e.See(node, health.Unreachable)
		}
		regionStatus(e, "asia")
		if w := e.World(); w.Isolated || w.Status["asia"].Serving {
			t.Errorf("its origin is there: isolated %v, asia %+v", w.Isolated, w.Status["asia"])
		}
		e.See(e.Origin.Name, health.Unreachable)
		st := regionStatus(e, "asia")
		w := e.World()
		if !w.Isolated || st.Serving || !w.Status["europe"].Serving {
			t.Errorf("isolated %v, asia %+v, europe %+v", w.Isolated, st, w.Status["europe"])
		}
		if got := e.Says(topology.HealthTopic); !strings.HasPrefix(got, `{"isolated":true`) {
			t.Errorf("says %s", got)
		}
		if !e.Status().Isolated {
			t.Error("does not show it")
		}
		// A draining neighbour counts as reachable.
		e.See("asia-1", health.Draining)
		regionStatus(e, "asia")
		if e.World().Isolated {
			t.Error("isolated, though asia answers")
		}
	})
}

func TestDrainStatements(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		drains := map[string]string{}
		e := fiveRegions(n, func(c *rig.Config) { c.Drains = func() map[string]string { return drains } })
		generation := e.FastPath().Generation.Load()
		drains = map[string]string{"region asia": "until 14:05 UTC, by europe-1: disks", "node useast-1": "by x"}
		if st := regionStatus(e, "asia"); st.Draining != "until 14:05 UTC, by europe-1: disks" || !st.Serving {
			t.Errorf("%+v", st)
		}
		if e.FastPath().Generation.Load() == generation {
			t.Error("aliases stayed")
		}
		if st := regionStatus(e, "useast"); st.Serving || st.Why != "useast-1 is draining by x" ||
			edgetest.Reaches(e, "useast") {
			t.Errorf("%+v", st)
		}
		for _, r := range e.Status().Regions {
			if want := map[region.Name]string{"asia": "draining", "useast": "draining"}[r.Name]; want != "" && r.State != want {
				t.Errorf("%s is shown as %s, not %s", r.Name, r.State, want)
			}
		}
		code := func() int { return e.Get(edge.HealthPath).Status }
		if code() != 200 {
			t.Error("reports a drain that is not active")
		}
		drains = map[string]string{"node europe-1": "by x"}
		if st := regionStatus(e, "europe"); st.Serving || code() != http.StatusServiceUnavailable ||
			e.Status().State != "draining" {
			t.Errorf("%+v", st)
		}
	})
}
