package network

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// Role describes how an origin's data relates to the data that the node serves.
func (*View) Role(o status.Origin) string {
	switch {
	case o.BarredSample:
		return "made-up sample"
	case o.OtherAssembly:
		return "another assembly"
	case o.OtherKey && o.Role.Differs():
		return "published with another key"
	case o.Role == status.Excluded:
		return "older or rolled back"
	case o.Role == status.OtherData:
		var details []string
		if o.LackingSpecies > 0 {
			details = append(details, "lacks "+counted(o.LackingSpecies, "species", "species"))
		}
		if o.DifferingSpecies > 0 {
			details = append(details, "differs in "+counted(o.DifferingSpecies, "species", "species"))
		}
		return string(o.Role) + suffix(": ", strings.Join(details, ", "))
	}
	return string(o.Role)
}

// checkOrigins adds the problems of this node's origins, and of nodes whose origins have different data.
func (p *problems) checkOrigins(r *status.Report) {
	for _, o := range r.Origins {
		switch {
		case o.FirstPull && bestState(r.Origins) == "serving": // the table of holdings shows its progress
		case o.Instead != nil:
			p.add(ofOrigins, 4, "Origin %d is %s: %s.", o.Order, downOrPartly(o), o.Instead)
		case o.State == "unreachable":
			p.add(ofOrigins, 4, "Origin %d is down.", o.Order)
		case o.Slow:
			p.add(ofOrigins, 2, "Origin %d is slow.", o.Order)
		}
	}

	var differing, stranded, withSample []string
	for _, n := range r.Nodes {
		var origins []status.Origin
		switch {
		case n.Self:
			origins = r.Origins
		case n.Figures != nil && nodeState(n) == "serving":
			origins = n.Figures.Origins
		}

		if slices.ContainsFunc(origins, func(o status.Origin) bool { return o.BarredSample }) {
			withSample = append(withSample, n.Name)
		}

		hasData := func(o status.Origin) bool {
			return (o.Role == status.Leading || o.Role == status.SameData) && o.State != "unreachable"
		}
		differs := func(o status.Origin) bool { return o.Role.Differs() && !o.BarredSample }
		if !slices.ContainsFunc(origins, differs) {
			continue
		}

		if slices.ContainsFunc(origins, hasData) {
			differing = append(differing, n.Name)
		} else {
			stranded = append(stranded, n.Name)
		}
	}

	if len(stranded) > 0 {
		p.add(ofOrigins, 4, "The leading origin of %s is away, and the standby has other data. Some cache misses fail.",
			listed(stranded)).heading = "Partly working"
	}
	if len(withSample) > 0 {
		p.add(ofOrigins, 2, "An origin of %s is unused, because it has the made-up sample in place of real data.",
			listed(withSample))
	}
	if len(differing) > 0 {
		p.add(ofOrigins, 2, "The origins of %s have different data.", listed(differing))
	}
}

func downOrPartly(o status.Origin) string {
	if o.State == "unreachable" {
		return "down"
	}
	return "partly down"
}

// checkForeign adds the other sources in whose place another program answers: nodes, their origins, and the origins of
// further datasets.
func (p *problems) checkForeign(r *status.Report) {
	addOrigins := func(of string, origins []status.Origin) {
		for _, o := range origins {
			if o.Instead != nil {
				p.add(ofOrigins, 3, "Origin %d of %s is %s: %s.", o.Order, of, downOrPartly(o), o.Instead)
			}
		}
	}

	for _, n := range r.Nodes {
		if n.Instead != nil {
			p.add(ofNodes, 3, "%s does not respond: %s.", n.Name, n.Instead)
		}
		if !n.Self && n.Figures != nil {
			addOrigins(n.Name, n.Figures.Origins)
		}
	}

	for _, d := range r.Datasets {
		if d.Name != cmp.Or(r.Dataset, region.DefaultDataset) {
			addOrigins(string(d.Name), d.Origins)
		}
	}
}
