package topology

import (
	"time"

	"mirrornet/pkg/transport/fetch"
)

// neighbourShare is how many times nearer than the origin another region must be. A query to its store then costs
// little if it finds nothing.
const neighbourShare = 10

// Neighbours returns the nodes whose stores are worth a query before a source: the siblings, and the nodes of regions
// that are much nearer than the origin that will respond. originRTT is zero if it is unknown.
func (snap *Snapshot) Neighbours(class string, before fetch.Source) (sources []fetch.Source, originRTT time.Duration) {
	origins, _ := snap.Origins(class)
	if before.Kind.Edge() && len(origins) > 0 {
		before = origins[0]
	}
	originRTT = snap.health.Status["origin "+before.Name].RTT

	for name, nodes := range snap.Nodes {
		for _, n := range nodes {
			kind := fetch.Region
			if name == snap.Self {
				kind = fetch.Sibling
			} else if n.RTT == 0 || n.RTT*neighbourShare > originRTT {
				continue
			}
			if s, ok := snap.nodeSource(n, kind); ok {
				sources = append(sources, s)
			}
		}
	}
	return sources, originRTT
}
