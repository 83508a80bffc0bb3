package network

import (
	"strings"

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
