package health

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/rendezvous"
)

const (
	// Mesh is the largest network in which every node probes all others, at up to 60 probes a second.
	Mesh = 30
	// Observers is how many nodes of other regions probe each node in a larger network.
	Observers = 6
)

// Observed returns the sorted names of the nodes that self probes. nodes includes self.
//
// In a network of up to [Mesh] nodes, self probes all others. In a larger one it probes its own region, one node
// of each region in near, and every node that has self among its [Observers]. Rendezvous hashing assigns
// observers, so nodes with the same member list agree without coordination.
func Observed(self Node, nodes []Node, near []region.Name) []string {
	var list []string
	if len(nodes) <= Mesh {
		for _, n := range nodes {
			if n.Name != self.Name {
				list = append(list, n.Name)
			}
		}
		slices.Sort(list)
		return list
	}
	for _, n := range nodes {
		if n.Name != self.Name && (n.Region == self.Region || observes(self, n, nodes)) {
			list = append(list, n.Name)
		}
	}
	for _, r := range near {
		var there []string
		for _, n := range nodes {
			if n.Region == r && n.Name != self.Name {
				there = append(there, n.Name)
			}
		}
		if n, ok := rendezvous.Pick("near "+self.Name, there); ok {
			list = append(list, n)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// observes reports whether o is one of n's observers.
func observes(o, n Node, nodes []Node) bool {
	key := "observe " + n.Name
	mine := rendezvous.Score(key, o.Name)
	before := 0
	for _, other := range nodes {
		if other.Region == n.Region || other.Name == o.Name {
			continue
		}
		if s := rendezvous.Score(key, other.Name); s > mine || (s == mine && strings.Compare(other.Name, o.Name) < 0) {
			before++
			if before == Observers {
				return false
			}
		}
	}
	return true
}
