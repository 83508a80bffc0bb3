package topology

import (
	"time"

	"mirrornet/pkg/fetch"
)

// neighbourShare is how many times nearer than the origin another region must be. A query to its store then costs
// little if it finds nothing.
const neighbourShare = 10

// Neighbours returns the nodes whose stores are worth a query before the origins: the siblings, and the nodes of
// regions that are much nearer than the origin. originRTT is zero if it is unknown.
func (w *Snapshot) Neighbours(class string) (sources []fetch.Source, originRTT time.Duration) {
	if origins, _ := w.Origins(class); len(origins) > 0 {
		originRTT = w.health.Status["origin "+origins[0].Name].RTT
	}
	for name, nodes := range w.Nodes {
		for _, n := range nodes {
			kind := fetch.Region
			if name == w.Self {
				kind = fetch.Sibling
			} else if n.RTT == 0 || n.RTT*neighbourShare > originRTT {
				continue
			}
			if s, ok := w.nodeSource(n, kind); ok {
				sources = append(sources, s)
			}
		}
	}
	return sources, originRTT
}
