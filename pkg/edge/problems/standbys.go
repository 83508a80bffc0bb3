package problems

import (
	"maps"
	"slices"

	"mirrornet/pkg/edge/dashboard/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
)

// checkData adds the nodes whose origins differ in their data, and the regions that do.
func (l *List) checkData(r *status.Report) {
	hasData := func(o status.Origin) bool {
		return (o.Role == status.Leading || o.Role == status.SameData) && o.State != "unreachable"
	}

	// Another assembly has its own entry, because no wait mends it.
	differsInSameAssembly := func(o status.Origin) bool { return hasOtherData(o) && !o.OtherAssembly }

	var differing []string
	stranded := map[int][]string{} // by the standby to promote
	for _, n := range r.Nodes {
		origins := originsAt(r, n)
		takesClients := n.Self || n.Standing() == "serving"
		if !takesClients || !slices.ContainsFunc(origins, hasOtherData) {
			continue
		}

		switch {
		case !slices.ContainsFunc(origins, hasData):
			standby := standbyToPromote(origins)
			stranded[standby] = append(stranded[standby], n.Name)
		case slices.ContainsFunc(origins, differsInSameAssembly):
			differing = append(differing, n.Name)
		}
	}

	for _, standby := range slices.Sorted(maps.Keys(stranded)) {
		l.addStranded(r, stranded[standby], standby)
	}
	if len(differing) > 0 {
		l.add(OfOrigins, problem.OriginsDiffer, differing, "The origins of %s have different data.",
			display.Listed(differing)).
			advise("That is normal while new data spreads. If it lasts, run edge check --live there.")
	}
	l.checkRegionsData(r)
}

func hasOtherData(o status.Origin) bool { return o.Role.Differs() && !o.BarredSample }

// standbyToPromote returns the number of the first origin that could lead with its other data, or 0. Another assembly
// would make clients' positions wrong, and a replica would give its data to one region alone.
func standbyToPromote(origins []status.Origin) int {
	for _, o := range origins {
		if hasOtherData(o) && o.State != "unreachable" && !o.OtherAssembly && !o.Replica {
			return o.Order
		}
	}
	return 0
}

// addStranded adds the nodes that reach only origins with other data. standby is a result of [standbyToPromote].
func (l *List) addStranded(r *status.Report, nodes []string, standby int) {
	const text = "The leading origin of %s is away, and the standby has other data. Some cache misses fail."
	stranded := l.add(OfOrigins, problem.LeaderAway, nodes, text, display.Listed(nodes))

	if standby == 0 {
		stranded.advise("Bring it back, or give a standby the same data.")
		return
	}

	// The number counts in the list of those nodes.
	command := originfault.Promotion(r.Dataset, status.Origin{Order: standby})
	if !slices.Contains(nodes, r.Node) {
		command += " there"
	}
	stranded.advise("Bring it back. To serve the standby's data instead, run " + command + ".")
}
