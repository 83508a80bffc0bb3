package status

import (
	"fmt"
	"slices"

	"mirrornet/pkg/protocol/region"
)

// DrainWarnings tells the operator what a drain would break. kind is "region" or "node".
func (r Report) DrainWarnings(kind, name string) []string {
	warnings := clientWarnings(r, kind, name)
	if text := originWarning(r, kind, name); text != "" {
		warnings = append(warnings, text)
	}
	return warnings
}

// clientWarnings tells the operator which clients cannot leave a drained region or node. r dates from before the drain.
func clientWarnings(r Report, kind, name string) []string {
	drained, isEmptied := regionEmptiedBy(r, kind, name)
	if !isEmptied {
		return nil
	}

	var others []Region
	for _, g := range r.Regions {
		if g.Name != drained && g.State == "serving" {
			others = append(others, g)
		}
	}
	if len(others) == 0 {
		return []string{"no other region serves now, so clients have nowhere else to go"}
	}

	warnings := r.StandInWarnings(drained)
	for _, hostname := range hostnamesLackedByAll(others, drained) {
		warnings = append(warnings,
			fmt.Sprintf("no other region can serve %s, so it fails if you stop the nodes of %s", hostname, drained))
	}
	return warnings
}

// regionEmptiedBy returns the region that a drain leaves without a node for clients, if there is one.
func regionEmptiedBy(r Report, kind, name string) (_ region.Name, found bool) {
	if kind == "region" {
		return region.Name(name), true
	}

	i := slices.IndexFunc(r.Nodes, func(n Node) bool { return n.Name == name })
	if i < 0 {
		return "", false
	}
	home := r.Nodes[i].Region

	hasServingSibling := slices.ContainsFunc(r.Nodes, func(n Node) bool {
		return n.Region == home && n.Name != name && n.State == "serving"
	})
	return home, !hasServingSibling
}

// hostnamesLackedByAll returns the drained region's hostname and the shared ones, if none of the others can serve them.
func hostnamesLackedByAll(others []Region, drained region.Name) (hostnames []string) {
	lackedBy := map[string]int{}

	for _, g := range others {
		for _, f := range g.HostnameFaults {
			isNeeded := f.Of == "" || f.Of == drained
			if !isNeeded || f.Partly {
				continue
			}

			lackedBy[f.Hostname]++
			if lackedBy[f.Hostname] == len(others) {
				hostnames = append(hostnames, f.Hostname)
			}
		}
	}
	return hostnames
}

// originWarning tells the operator if the other nodes get their data only through the drained ones. It returns ""
// otherwise. r dates from before the drain.
func originWarning(r Report, kind, name string) string {
	var hasOrigin, othersServe bool

	for _, n := range r.Nodes {
		isDrained := n.Name == name
		if kind == "region" {
			isDrained = string(n.Region) == name
		}

		switch {
		case isDrained:
			hasOrigin = hasOrigin || (n.State != "unreachable" && !n.NoOrigin)
		case n.State != "serving":
			// It may be stopped already, or be about to.
		case n.NoOrigin:
			othersServe = true
		default:
			return ""
		}
	}

	if !hasOrigin || !othersServe {
		return ""
	}
	return fmt.Sprintf("no other node in service reaches an origin, so cache misses fail if you stop %s %s", kind, name)
}
