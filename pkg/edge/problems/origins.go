package problems

import (
	"cmp"
	"fmt"
	"slices"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/problem"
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
	code    problem.Code
	says    string // follows the origin's name, as in " is down"
	advice  string
	command problem.Command // the one in advice, if any
	// isOfData is set if the fault is in what the origin holds, and so is the same on each way to it.
	isOfData bool
}

// checkOrigins adds the faults of all nodes' origins.
func (l *List) checkOrigins(r *status.Report) {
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
		isOwn := slices.Contains(nodesOf[f], r.Node)

		// The node's own problems name the origin by that node.
		node := nodesOf[f][0]
		if isOwn {
			node = r.Node
		}
		subject := originfault.Subject(node, cmp.Or(f.dataset, r.Dataset), f.order)

		// That other nodes cannot reach a server either is news. That they see the same data there is not.
		isOneServer := len(slices.Compact(serversOf[f])) == 1
		othersAddNothing := len(nodesOf[f]) == 1 || (f.isOfData && isOneServer)

		e := l.add(OfOrigins, f.code, one(subject), "Origin %d of %s%s%s.", f.order, display.Listed(nodesOf[f]),
			display.Suffix(" for the dataset ", string(f.dataset)), f.says).advise(f.advice)
		e.Problem = e.Naming(f.command)
		e.OfOwnOrigin = isOwn && othersAddNothing
	}

	l.checkNodesWithoutOrigin(r)
}

// findOriginProblems returns the faults of one dataset's origins at one node.
func findOriginProblems(dataset region.DatasetName, origins []status.Origin) (found []originProblem) {
	for _, o := range origins {
		add := func(code problem.Code, says, advice string) {
			found = append(found, originProblem{order: o.Order, code: code, says: says, advice: advice})
		}

		switch {
		case o.FirstPull && status.BestState(origins) == "serving": // the table of data shows its progress
		case o.FirstPull:
			add(problem.OriginWithoutData, " has no data before its first pull ends",
				"Wait for the pull, or start another origin.")
		case o.RateLimited: // it runs, and its fault follows below
		case o.Instead != nil && o.State == "unreachable":
			add(problem.OriginForeign, " is down: "+o.Instead.String(), originfault.ForeignAdvice)
		case o.Instead != nil:
			add(problem.OriginForeign, " is partly down: "+o.Instead.String(), originfault.ForeignAdvice)
		case o.State == "unreachable":
			add(problem.OriginDown, " is down", "Start it, and check its database and the way to it.")
		case len(o.Without) > 0:
			add(problem.OriginLostClass, " fails or is too slow "+status.Below(o.Without), originfault.LostClassAdvice)
		case o.Slow:
			add(problem.OriginSlow, " is slow", "Check its load and its database.")
		case len(o.SlowClasses) > 0:
			add(problem.OriginSlow, " is slow "+status.Below(o.SlowClasses), originfault.LostClassAdvice)
		}

		if o.OtherAssembly {
			add(problem.OriginOtherAssembly, " has another assembly than the node serves", originfault.OtherAssemblyAdvice)
			found[len(found)-1].isOfData = true
		}
	}

	for _, f := range originfault.Find(dataset, origins) {
		// The origin's state says these, and checkUpstreams names a mirror's disk.
		if f.Code == problem.OriginForeign || f.Code == problem.MirrorDiskFails || f.FollowsFromState {
			continue
		}
		found = append(found, originProblem{order: f.Order, code: f.Code, says: ": " + f.Detail, advice: f.Advice,
			command: f.Command})
	}
	return found
}

// checkNodesWithoutOrigin adds the serving nodes whose cache misses must go to other nodes, or fail.
func (l *List) checkNodesWithoutOrigin(r *status.Report) {
	serving := nodesThat(r, func(n status.Node) bool { return n.Standing() == "serving" })
	cutOff := nodesThat(r, func(n status.Node) bool { return n.Standing() == "serving" && n.NoOrigin })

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
		l.add(OfOrigins, problem.NodeWithoutOrigin, cutOff, "%s cannot reach an origin.", display.Listed(cutOff)).
			advise(remedy + " Until then, cache misses there depend on other nodes.")
	case len(cutOff) == 1:
		l.add(OfOrigins, problem.NoNodeHasOrigin, cutOff, "%s cannot reach an origin.", cutOff[0]).advise(advice)
	default:
		l.add(OfOrigins, problem.NoNodeHasOrigin, cutOff, "No node can reach an origin.").advise(advice)
	}
}

// checkDenials adds the download sites that deliver no file. Often only the shield asks a site, so any node counts.
func (l *List) checkDenials(r *status.Report) {
	var named []status.Denial

	for _, n := range r.Nodes {
		for _, d := range r.DenialsAt(n) {
			if slices.Contains(named, d) {
				continue
			}

			named = append(named, d)
			l.add(OfOrigins, problem.SiteDenies, one(string(d.Dataset)), "The download site of the dataset %s %s.",
				d.Dataset, d).
				advise(fmt.Sprintf("It is origin %d of %s. %s", d.Origin, n.Name, originfault.OfDenial(d).Advice)).
				OfOwnOrigin = n.Self
		}
	}
}
