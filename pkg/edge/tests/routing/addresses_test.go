package routing_test

import (
	"fmt"
	"net/netip"
	"testing"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/rig"
)

// Published addresses are listed by region with their node's health. Unusable addresses are omitted.
func TestAddresses(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) {
			c.Addresses = []netip.Addr{netip.MustParseAddr("198.51.100.1"), netip.MustParseAddr("2001:db8::1")}
			c.Keys = func() []string { return []string{"0011aabb"} }
		})
		const facts = `{"addresses":["198.51.100.1","2001:db8::1"],"keys":["0011aabb"],"sites":167105965}`
		if got := e.Says(topology.NodeTopic); got != facts {
			t.Errorf("said %s", got)
		}
		for text, want := range map[string]string{
			`{"addresses":["203.0.113.1","::ffff:203.0.113.2"]}`: "[{203.0.113.1 true} {203.0.113.2 true}]",
			`{"addresses":["0.0.0.0","::","224.0.0.1"]}`:         "[]",
			`{"addresses":["203.0.113"]}`:                        "[]",
			`{"addresses":[]}`:                                   "[]",
			`{`:                                                  "[]",
		} {
			e.Hear("asia-1", topology.NodeTopic, text)
			if got := fmt.Sprint(e.Addresses()["asia"]); got != want {
				t.Errorf("%s: %s, want %s", text, got, want)
			}
		}

		e.Hear("asia-1", topology.NodeTopic, `{"addresses":["203.0.113.1"]}`)
		e.HearStatement(topology.Statement{Topic: topology.NodeTopic, Subject: "europe-1", Writer: "asia-1",
			Value: []byte(`{"addresses":["203.0.113.9"]}`)})
		e.See("asia-1", health.Unreachable)
		e.Drain()
		e.Refresh()
		if got := fmt.Sprint(e.Addresses()); got != "map[asia:[{203.0.113.1 false}] europe:[{198.51.100.1 false} "+
			"{2001:db8::1 false}]]" {
			t.Error(got)
		}
	})
}
