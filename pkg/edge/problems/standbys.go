package problems

import (
	"cmp"
	"maps"
	"slices"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
)

// checkData adds the nodes whose origins differ in their data, and the regions that do.
func (l *List) checkData(r *status.Report) {
	hasData := func(o status.Origin) bool {
		return (o.Role == status.Leading || o.Role == status.SameData) && o.State != "unreachable"
	}

	var differing []string
	stranded := map[standby][]string{}
	for _, n := range r.Nodes {
		origins := originsAt(r, n)
		takesClients := n.Self || n.Standing() == "serving"
		if !takesClients || !slices.ContainsFunc(origins, hasOtherData) {
			continue
		}

		// Another assembly has its own entry, because no wait mends it. So has an origin that lags for long.
		differsUnexplained := func(o status.Origin) bool {
			return hasOtherData(o) && !o.OtherAssembly && !originfault.DiffersByLag(o, origins)
		}

		switch {
		case !slices.ContainsFunc(origins, hasData):
			s := standbyToPromote(origins)
			stranded[s] = append(stranded[s], n.Name)
		case slices.ContainsFunc(origins, differsUnexplained):
			differing = append(differing, n.Name)
		}
	}

	byFirstNode := func(a, b standby) int { return cmp.Compare(stranded[a][0], stranded[b][0]) }
	for _, s := range slices.SortedFunc(maps.Keys(stranded), byFirstNode) {
		l.addStranded(r, stranded[s], s)
	}
	if len(differing) > 0 {
		l.add(OfOrigins, problem.OriginsDiffer, differing, "The origins of %s have different data.",
			display.Listed(differing)).
			advise("That is normal while new data spreads. If it lasts, run edge check --live there.")
	}
	l.checkRegionsData(r)
}

func hasOtherData(o status.Origin) bool { return o.Role.Differs() && !o.BarredSample }

// A standby is an origin that the list advises to promote. The zero value stands for none.
type standby struct {
	order  int
	caveat string
}

// standbyToPromote returns the first origin that could lead with its other data. Another assembly would make clients'
// positions wrong, and a replica would give its data to one region alone. A withdrawn release is the last choice.
func standbyToPromote(origins []status.Origin) (withdrawn standby) {
	for _, o := range origins {
		if !hasOtherData(o) || o.State == "unreachable" || o.OtherAssembly || o.Replica {
			continue
		}

		s := standby{o.Order, originfault.PromotionCaveat(o, origins)}
		if !o.Withdrawn {
			return s
		}
		withdrawn = cmp.Or(withdrawn, s)
	}
	return withdrawn
}

// addStranded adds the nodes that reach only origins with other data.
func (l *List) addStranded(r *status.Report, nodes []string, s standby) {
	const text = "The leading origin of %s is away, and the standby has other data. Some cache misses fail."
	stranded := l.add(OfOrigins, problem.LeaderAway, nodes, text, display.Listed(nodes))

	if s.order == 0 {
		stranded.advise("Bring it back, or give a standby the same data.")
		return
	}

	// The number counts in the list of those nodes.
	command := originfault.Promotion(r.Dataset, status.Origin{Order: s.order})
	const advice = "Bring it back. To serve the standby's data instead, run "
	if slices.Contains(nodes, r.Node) {
		stranded.advise(advice+"%s."+s.caveat, command)
		return
	}
	stranded.advise(advice + string(command) + " there." + s.caveat)
}
