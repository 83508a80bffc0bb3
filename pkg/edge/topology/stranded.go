package topology

import (
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
)

// isStranded reports whether this node's name server should give way to the others; see route.World.Stranded.
func (snap *Snapshot) isStranded() bool {
	// This node can answer a miss, from its own origins or through a node that it reaches.
	if !snap.Down || snap.OtherRegionHasOrigin("") {
		return false
	}
	if siblings := snap.withOrigin(snap.Nodes[snap.Self], ""); len(siblings) > 0 {
		return false
	}

	// If it sees the whole network, only the origins are down. No other name server can then give better addresses.
	return snap.missesRegion() || snap.missesSibling()
}

// missesRegion reports whether this node reaches no node of some other region.
func (snap *Snapshot) missesRegion() bool {
	return slices.ContainsFunc(snap.Map.Regions(), func(r region.Region) bool {
		// A retired region needs no nodes.
		if r.Name == snap.Self || r.State == region.Retired {
			return false
		}
		return len(snap.Nodes[r.Name]) == 0
	})
}

// missesSibling reports whether this node has lost a node of its own region. One that has left is not lost.
func (snap *Snapshot) missesSibling() bool {
	return slices.ContainsFunc(snap.members, func(n Member) bool {
		if n.Self || n.Region != snap.Self || n.State == "left" {
			return false
		}
		return !n.present() || snap.own[n.Node] == health.Unreachable
	})
}
