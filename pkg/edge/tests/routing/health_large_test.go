package routing_test

import (
	"fmt"
	"slices"
	"testing"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
)

// In a large network, a node knows most others only from their observers' votes.
func TestLargeNetwork(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var nodes []health.Node
		for i := range 80 {
			name := fmt.Sprintf("r%d-%d", i/2, i%2)
			n.Peer(name, nil)
			nodes = append(nodes, health.Node{Name: name, Region: rig.RegionOf(name)})
		}

		network, regions := n.Map().Network(), n.Map().Regions()[2:] // without asia and europe
		network.Home = "r0"
		n.SetMap(network, regions...)

		e := n.Edge("r0-0")
		for _, node := range nodes {
			e.See(node.Name, "") // it has no verdict
		}

		var probed []string
		for _, target := range e.Targets() {
			if target.Kind == health.Edge {
				probed = append(probed, target.ID[len("node "):])
				e.See(probed[len(probed)-1], health.Serving)
			}
		}
		if len(probed) < 5 || len(probed) > 24 {
			t.Fatalf("probes %q", probed)
		}
		observers := map[string][]string{} // by node
		gone := map[string]bool{}
		say := func() {
			for _, node := range nodes[1:] {
				said := health.Said{Seen: health.Observed(node, nodes, nil), Not: map[string]health.State{}}
				for _, seen := range said.Seen {
					if gone[seen] {
						said.Not[seen] = health.Unreachable
					}
				}
				e.Hear(node.Name, topology.HealthTopic, string(said.Encode(said.Seen)))
			}
		}
		for _, node := range nodes {
			for _, seen := range health.Observed(node, nodes, nil) {
				observers[seen] = append(observers[seen], node.Name)
			}
		}

		// Before any vote arrives, a node only routes to the nodes that it probes.
		e.Refresh()
		for _, r := range regions {
			near := r.Name == "r0" || slices.ContainsFunc(probed, func(node string) bool {
				return node == string(r.Name)+"-0" || node == string(r.Name)+"-1"
			})
			if st := e.World().Status[r.Name]; st.Serving != near {
				t.Errorf("%s before any vote: %+v", r.Name, st)
			}
		}
		say()
		e.Refresh()
		for _, r := range regions {
			if st := e.World().Status[r.Name]; !st.Serving || st.Nodes != 2 {
				t.Errorf("%s: %+v", r.Name, st)
			}
		}
		// A node that it does not probe fails, and then its sibling.
		i := slices.IndexFunc(regions, func(r region.Region) bool {
			return r.Name != "r0" && !slices.Contains(probed, string(r.Name)+"-0") &&
				!slices.Contains(probed, string(r.Name)+"-1")
		})
		name := regions[i].Name
		gone[string(name)+"-0"] = true
		say()
		if st := regionStatus(e, name); !st.Serving || st.Nodes != 1 {
			t.Errorf("one node of %s is gone, seen by %q: %+v", name, observers[string(name)+"-0"], st)
		}
		gone[string(name)+"-1"] = true
		say()
		if st := regionStatus(e, name); st.Serving {
			t.Errorf("both nodes of %s are gone: %+v", name, st)
		}
		first := slices.IndexFunc(nodes, func(node health.Node) bool { return node.Region == name })
		if report := e.Status(); report.Nodes[first].State != "unreachable" ||
			report.Regions[i].State != "unreachable" {
			t.Errorf("shows %+v", report.Nodes[first])
		}
		if said := e.Says(topology.HealthTopic); len(said) > health.MaxSaid {
			t.Errorf("%d bytes", len(said))
		}
	})
}
