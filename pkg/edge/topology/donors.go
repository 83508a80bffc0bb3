package topology

import (
	"cmp"
	"math"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// Donor is a node that offers its cache to starting nodes.
type Donor struct {
	fetch.Source
	Region region.Name
	Token  string
}

// Donors returns the siblings, then the parent's nodes, then other nodes by distance. It relies on membership, because
// a starting node has few probe results.
func (snap *Snapshot) Donors() (donors []Donor) {
	for _, n := range snap.members {
		token := snap.facts[n.Node].WarmToken
		if n.Self || n.State != "alive" || token == "" || snap.verdicts[n.Node].State == health.Unreachable {
			continue
		}
		if s, ok := snap.nodeSource(n, fetch.Region); ok {
			donors = append(donors, Donor{s, n.Region, token})
		}
	}
	self, _ := snap.Map.Region(snap.Self)
	distance := func(d Donor) float64 {
		switch r, known := snap.Map.Region(d.Region); {
		case d.Region == snap.Self:
			return -2
		case d.Region == self.Parent:
			return -1
		case known:
			return r.Location.DistanceKm(self.Location)
		}
		return math.Inf(1)
	}
	slices.SortStableFunc(donors, func(a, b Donor) int { return cmp.Compare(distance(a), distance(b)) })
	return donors
}
