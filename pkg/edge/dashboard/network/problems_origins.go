package network

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// originsAt returns the origins of the report's dataset as one node sees them, or nil if they are unknown.
func originsAt(r *status.Report, n status.Node) []status.Origin {
	switch {
	case n.Self:
		return r.Origins
	case n.Figures == nil:
		return nil
	}
	return n.Figures.Origins
}

// furtherDatasetsAt returns all other datasets than the report's, with their origins as one node sees them.
func furtherDatasetsAt(r *status.Report, n status.Node) []status.Dataset {
	var all []status.Dataset
	if n.Self {
		all = r.AllDatasets()
	} else if n.Figures != nil {
		all = slices.Clone(n.Figures.Datasets)
	}

	shown := cmp.Or(r.Dataset, region.DefaultDataset)
	return slices.DeleteFunc(all, func(d status.Dataset) bool { return d.Name == shown })
}

// An originProblem is one fault of the origin at one place in a list. Nodes often share their origins, so equal faults
// are listed once, with all of their nodes.
type originProblem struct {
	dataset region.DatasetName // empty for the report's
	order   int
	weight  int
	says    string // follows the origin's name, as in " is down"
	advice  string
	// isOfData is set if the fault is in what the origin holds, and so is the same on each way to it.
	isOfData bool
}

// checkOrigins adds the faults of all nodes' origins.
func (p *problems) checkOrigins(r *status.Report) {
	var found []originProblem
	nodesOf := map[originProblem][]string{}
	serversOf := map[originProblem][]string{} // by their tags

	note := func(node string, f originProblem, origins []status.Origin) {
		if nodesOf[f] == nil {
			found = append(found, f)
		}
		nodesOf[f] = append(nodesOf[f], node)

		i := slices.IndexFunc(origins, func(o status.Origin) bool { return o.Order == f.order })
		serversOf[f] = append(serversOf[f], cmp.Or(origins[i].Tag, node))
	}

	for _, n := range r.Nodes {
		origins := originsAt(r, n)
		for _, f := range findOriginProblems(r.Dataset, origins) {
			note(n.Name, f, origins)
		}

		for _, d := range furtherDatasetsAt(r, n) {
			for _, f := range findOriginProblems(d.Name, d.Origins) {
				f.dataset = d.Name
				note(n.Name, f, d.Origins)
			}
		}
	}

	for _, f := range found {
		name := fmt.Sprintf("Origin %d of %s%s", f.order, listed(nodesOf[f]), suffix(" for the dataset ", string(f.dataset)))

		// That other nodes cannot reach a server either is news. That they see the same data there is not.
		isOneServer := len(slices.Compact(serversOf[f])) == 1
		othersAddNothing := len(nodesOf[f]) == 1 || (f.isOfData && isOneServer)

		p.add(ofOrigins, f.weight, "%s%s.", name, f.says).
			advise(f.advice).OfOwnOrigin = slices.Contains(nodesOf[f], r.Node) && othersAddNothing
	}

	p.checkNodesWithoutOrigin(r)
}

// findOriginProblems returns the faults of one dataset's origins at one node.
func findOriginProblems(dataset region.DatasetName, origins []status.Origin) (found []originProblem) {
	for _, o := range origins {
		add := func(weight int, says, advice string) {
			found = append(found, originProblem{order: o.Order, weight: weight, says: says, advice: advice})
		}

		switch {
		case o.FirstPull && bestState(origins) == "serving": // the table of data shows its progress
		case o.FirstPull:
			add(4, " has no data before its first pull ends", "Wait for the pull, or start another origin.")
		case o.RateLimited: // it runs, and its fault follows below
		case o.Instead != nil && o.State == "unreachable":
			add(4, " is down: "+o.Instead.String(), originfault.ForeignAdvice)
		case o.Instead != nil:
			add(4, " is partly down: "+o.Instead.String(), originfault.ForeignAdvice)
		case o.State == "unreachable":
			add(4, " is down", "Start it, and check its database and the way to it.")
		case len(o.Without) > 0:
			add(3, " fails or is too slow "+status.Below(o.Without), originfault.LostClassAdvice)
		case o.Slow:
			add(2, " is slow", "Check its load and its database.")
		case len(o.SlowClasses) > 0:
			add(2, " is slow "+status.Below(o.SlowClasses), originfault.LostClassAdvice)
		}

		if o.OtherAssembly {
			add(2, " has another assembly than the node serves", originfault.OtherAssemblyAdvice)
			found[len(found)-1].isOfData = true
		}
	}

	for _, f := range originfault.Find(dataset, origins) {
		// The origin's state says these, and checkUpstreams names a mirror's disk.
		if f.Kind == originfault.Foreign || f.Kind == originfault.DiskFails || f.FollowsFromState {
			continue
		}

		weight := 2
		if f.Kind == originfault.RateLimited { // it gets no requests, as if it were down
			weight = 4
		}
		found = append(found, originProblem{order: f.Order, weight: weight, says: ": " + f.Detail, advice: f.Advice})
	}
	return found
}

// checkNodesWithoutOrigin adds the serving nodes whose cache misses must go to other nodes, or fail.
func (p *problems) checkNodesWithoutOrigin(r *status.Report) {
	serving := nodesThat(r, func(n status.Node) bool { return nodeState(n) == "serving" })
	cutOff := nodesThat(r, func(n status.Node) bool { return nodeState(n) == "serving" && n.NoOrigin })

	// An origin that limits the probes is running, and nothing blocks the way to it.
	remedy := "Start an origin, or open the way to one."
	limited := nodesThat(r, func(n status.Node) bool {
		isLimiting := func(o status.Origin) bool { return o.RateLimited }
		return slices.Contains(cutOff, n.Name) && slices.ContainsFunc(originsAt(r, n), isLimiting)
	})
	if len(limited) == len(cutOff) {
		remedy = "Make the origin that answers with 429 accept the origin key."
	}
	advice := remedy + " Until then, cache misses fail."

	switch {
	case len(cutOff) == 0:
	case len(cutOff) < len(serving):
		p.add(ofOrigins, 3, "%s cannot reach an origin.", listed(cutOff)).
			advise(remedy + " Until then, cache misses there depend on other nodes.")
	case len(cutOff) == 1:
		p.add(ofOrigins, 5, "%s cannot reach an origin.", cutOff[0]).advise(advice).HitsClients = true
	default:
		p.add(ofOrigins, 5, "No node can reach an origin.").advise(advice).HitsClients = true
	}
}

// checkData adds the nodes whose origins differ in their data, and the regions that do.
func (p *problems) checkData(r *status.Report) {
	hasData := func(o status.Origin) bool {
		return (o.Role == status.Leading || o.Role == status.SameData) && o.State != "unreachable"
	}

	// Another assembly has its own entry, because no wait mends it.
	differsInSameAssembly := func(o status.Origin) bool { return hasOtherData(o) && !o.OtherAssembly }

	var differing []string
	stranded := map[int][]string{} // by the standby to promote
	for _, n := range r.Nodes {
		origins := originsAt(r, n)
		takesClients := n.Self || nodeState(n) == "serving"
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
		p.addStranded(r, stranded[standby], standby)
	}
	if len(differing) > 0 {
		p.add(ofOrigins, 2, "The origins of %s have different data.", listed(differing)).
			advise("That is normal while new data spreads. If it lasts, run edge check --live there.")
	}
	for _, text := range originfault.DifferentData(r.Nodes) {
		p.add(ofOrigins, 2, "%s", sentence(text)).advise(originfault.DifferentDataAdvice)
	}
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
func (p *problems) addStranded(r *status.Report, nodes []string, standby int) {
	const text = "The leading origin of %s is away, and the standby has other data. Some cache misses fail."
	stranded := p.add(ofOrigins, 4, text, listed(nodes))
	stranded.heading, stranded.HitsClients = "Partly working", true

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

// checkDenials adds the download sites that deliver no file. Often only the shield asks a site, so any node counts.
func (p *problems) checkDenials(r *status.Report) {
	var named []status.Denial

	for _, n := range r.Nodes {
		for _, d := range r.DenialsAt(n) {
			if slices.Contains(named, d) {
				continue
			}

			named = append(named, d)
			p.add(ofOrigins, 3, "The download site of the dataset %s %s.", d.Dataset, d).
				advise(fmt.Sprintf("It is origin %d of %s. %s", d.Origin, n.Name, originfault.OfDenial(d).Advice)).
				OfOwnOrigin = n.Self
		}
	}
}
