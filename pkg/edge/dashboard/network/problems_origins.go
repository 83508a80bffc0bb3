package network

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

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
}

// checkOrigins adds the faults of all nodes' origins.
func (p *problems) checkOrigins(r *status.Report) {
	var found []originProblem
	nodesOf := map[originProblem][]string{}

	for _, n := range r.Nodes {
		faults := findOriginProblems(r.Dataset, originsAt(r, n))
		for _, d := range furtherDatasetsAt(r, n) {
			for _, f := range findOriginProblems(d.Name, d.Origins) {
				f.dataset = d.Name
				faults = append(faults, f)
			}
		}

		for _, f := range faults {
			if nodesOf[f] == nil {
				found = append(found, f)
			}
			nodesOf[f] = append(nodesOf[f], n.Name)
		}
	}

	for _, f := range found {
		name := fmt.Sprintf("Origin %d of %s%s", f.order, listed(nodesOf[f]), suffix(" for the dataset ", string(f.dataset)))
		p.add(ofOrigins, f.weight, "%s%s.", name, f.says).
			advise(f.advice).OfOwnOrigin = slices.Equal(nodesOf[f], []string{r.Node})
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
		case o.Instead != nil && o.State == "unreachable":
			add(4, " is down: "+o.Instead.String(), originfault.ForeignAdvice)
		case o.Instead != nil:
			add(4, " is partly down: "+o.Instead.String(), originfault.ForeignAdvice)
		case o.State == "unreachable":
			add(4, " is down", "Start it, and check its database and the way to it. edge check --live there names its URL.")
		case len(o.Without) > 0:
			add(3, " fails requests below /"+strings.Join(o.Without, ", /"), "Read its log, and check its database.")
		case o.Slow:
			add(2, " is slow", "Check its load and its database.")
		}

		if o.OtherAssembly {
			add(2, " has another assembly than the node serves", originfault.OtherAssemblyAdvice)
		}
	}

	for _, f := range originfault.Find(dataset, origins) {
		// The origin's state says these, and checkUpstreams names a mirror's disk.
		if f.Kind == originfault.Foreign || f.Kind == originfault.DiskFails || f.FollowsFromState {
			continue
		}
		found = append(found, originProblem{order: f.Order, weight: 2, says: ": " + f.Detail, advice: f.Advice})
	}
	return found
}

// checkNodesWithoutOrigin adds the serving nodes whose cache misses must go to other nodes, or fail.
func (p *problems) checkNodesWithoutOrigin(r *status.Report) {
	serving := nodesThat(r, func(n status.Node) bool { return nodeState(n) == "serving" })
	cutOff := nodesThat(r, func(n status.Node) bool { return nodeState(n) == "serving" && n.NoOrigin })

	switch {
	case len(cutOff) == 0:
	case len(cutOff) < len(serving):
		p.add(ofOrigins, 3, "%s cannot reach an origin.", listed(cutOff)).
			advise("Cache misses there go through other nodes.")
	case len(cutOff) == 1:
		p.add(ofOrigins, 5, "%s cannot reach an origin.", cutOff[0]).advise("Cache misses fail.")
	default:
		p.add(ofOrigins, 5, "No node can reach an origin.").advise("Cache misses fail.")
	}
}

// checkData adds the nodes whose origins differ in their data, and the regions that do.
func (p *problems) checkData(r *status.Report) {
	hasData := func(o status.Origin) bool {
		return (o.Role == status.Leading || o.Role == status.SameData) && o.State != "unreachable"
	}
	differs := func(o status.Origin) bool { return o.Role.Differs() && !o.BarredSample }

	// Another assembly has its own entry. No wait mends it, and a promotion would make clients' positions wrong.
	differsInSameAssembly := func(o status.Origin) bool { return differs(o) && !o.OtherAssembly }

	var differing, stranded []string
	strandedAdvice := "Bring it back, or run edge promote to serve the standby's data."

	for _, n := range r.Nodes {
		origins := originsAt(r, n)
		takesClients := n.Self || nodeState(n) == "serving"
		if !takesClients || !slices.ContainsFunc(origins, differs) {
			continue
		}

		isStranded := !slices.ContainsFunc(origins, hasData)
		mayPromote := slices.ContainsFunc(origins, differsInSameAssembly)

		switch {
		case isStranded && mayPromote:
			stranded = append(stranded, n.Name)
		case isStranded:
			stranded, strandedAdvice = append(stranded, n.Name), "Bring it back."
		case mayPromote:
			differing = append(differing, n.Name)
		}
	}

	if len(stranded) > 0 {
		const text = "The leading origin of %s is away, and the standby has other data. Some cache misses fail."
		p.add(ofOrigins, 4, text, listed(stranded)).advise(strandedAdvice).heading = "Partly working"
	}
	if len(differing) > 0 {
		p.add(ofOrigins, 2, "The origins of %s have different data.", listed(differing)).
			advise("That is normal while new data spreads. If it lasts, run edge check --live there.")
	}
	for _, text := range originfault.DifferentData(r.Nodes) {
		p.add(ofOrigins, 2, "%s", sentence(text)).advise(originfault.DifferentDataAdvice)
	}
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
