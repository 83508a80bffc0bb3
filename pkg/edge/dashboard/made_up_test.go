package dashboard

import (
	"testing"

	"mirrornet/pkg/protocol/status"
)

// Only the node's own database makes the page call the traffic made up.
func TestMadeUpTraffic(t *testing.T) {
	const note = "The traffic is made up"
	figures := &status.Figures{GeoIP: &status.GeoIP{Type: status.DemoGeoIPType}}

	v := world()
	v.Report.Nodes[0].Figures = figures // a peer
	p, _ := networkAt(t, "", v, nil)
	p.contains(t, "Gossip")
	p.lacks(t, note)

	v.Report.Nodes[1].Figures = figures
	p, _ = networkAt(t, "", v, nil)
	p.contains(t, note)
}
