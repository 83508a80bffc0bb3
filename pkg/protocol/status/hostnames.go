package status

import (
	"slices"
	"strings"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
)

// HostnameFault is a hostname of the network that fails at a region's public addresses, as when their certificate lacks
// it. DNS leads it there only if no other address can serve it.
type HostnameFault struct {
	Hostname string `json:"hostname"`
	// Of is the region that the hostname belongs to. It is empty for a canonical hostname, and for a dataset's.
	Of    region.Name `json:"of,omitempty"`
	Cause string      `json:"cause"` // such as "certificate for another name"
	Nodes []string    `json:"nodes"` // at whose addresses it fails
	// Partly is set if another address of the region serves the hostname.
	Partly bool `json:"partly,omitempty"`
}

// StandInWarnings tells operators which other regions cannot take over the clients of a region: those of its own
// hostname, and those of the shared hostnames.
func (r Report) StandInWarnings(name region.Name) (list []string) {
	concernsOthers := func(f HostnameFault) bool { return f.Of != "" && f.Of != name }

	for _, g := range r.Regions {
		if g.Name != name {
			faults := slices.DeleteFunc(slices.Clone(g.HostnameFaults), concernsOthers)
			list = append(list, problem.Sentences(hostnameProblems(g.Name, faults))...)
		}
	}
	return list
}

// hostnameProblems describes the faults of one region. Hostnames that fail in the same way share a problem, because one
// certificate usually lacks them all.
func hostnameProblems(name region.Name, faults []HostnameFault) (list []problem.Problem) {
	faults = slices.Clone(faults)

	for len(faults) > 0 {
		first := faults[0]
		isAlike := func(f HostnameFault) bool { return f.Cause == first.Cause && slices.Equal(f.Nodes, first.Nodes) }

		var hostnames []string
		for _, f := range faults {
			if isAlike(f) {
				hostnames = append(hostnames, f.Hostname)
			}
		}
		faults = slices.DeleteFunc(faults, isAlike)

		list = append(list, problem.New(problem.HostnameFails, string(name)+": "+first.Hostname,
			"region %s: %s cannot stand in for %s: %s",
			name, strings.Join(first.Nodes, ", "), strings.Join(hostnames, ", "), first.Cause).
			Advise("with automatic certificates, delegate each such hostname, and read /readyz?verbose there; "+
				"otherwise add it to the certificate there, and to the proxy's server names"))
	}
	return list
}
