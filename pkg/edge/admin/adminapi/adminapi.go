// Package adminapi defines the JSON that the operators' commands read from a node's admin listener.
package adminapi

import (
	"net/netip"

	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/rtt"
)

// Status is the part of /status.json that the commands use.
type Status struct {
	status.Report
	Applied       string           `json:"applied_revision"` // empty while the regions folder applies
	Problems      []string         `json:"region_problems"`
	Warnings      []string         `json:"warnings"`
	Announcements []region.Outcome `json:"announcements"`
	Drains        []drain.Drain    `json:"drains"`
	Keys          []KeyHolder      `json:"keys"`

	NodeProblems []problem.Problem `json:"node_problems"` // Warnings has their sentences
}

// List returns the list of problems.
func (s Status) List() problems.List { return problems.ForOperators(s.Report, s.NodeProblems) }

// Reload is the response of a successful POST /reload. Its lists hold paths of settings, such as cache.memory.
type Reload struct {
	OK           bool     `json:"ok"`
	Applied      []string `json:"applied"`
	NeedsRestart []string `json:"needs_restart,omitempty"`
	Warnings     []string `json:"warnings,omitempty"`

	// AppliedRevision is set if a revision overrides the node's region files, which the reload then does not apply.
	AppliedRevision string `json:"applied_revision,omitempty"`
}

// NodeInfo is the statement that a node gossips about itself: its public addresses and the fingerprints of its gossip
// keys. The key that it encrypts with comes first.
type NodeInfo struct {
	Addresses []string `json:"addresses,omitempty"`
	Keys      []string `json:"keys,omitempty"`
}

// A KeyHolder is a node's name with its NodeInfo.
type KeyHolder struct {
	Node string `json:"node"`
	NodeInfo
}

// Map is the response of /map. It holds the data that another program needs to route as the node does.
type Map struct {
	Revision   string                 `json:"revision"`
	Network    string                 `json:"network"` // in the format of network.yaml
	Regions    map[region.Name]string `json:"regions"` // in the format of region files
	RoundTrips []RoundTrips           `json:"round_trips,omitempty"`
	// Addresses are the public addresses of each region's nodes.
	Addresses map[region.Name][]netip.Addr `json:"addresses,omitempty"`
	// NameServers has those of the nodes that may answer DNS. A region's list is empty if none of its nodes does.
	NameServers map[region.Name][]netip.Addr `json:"name_servers,omitempty"`
}

// RoundTrips is a digest of the round-trip times that one node of a region measured.
type RoundTrips struct {
	Region region.Name `json:"region"`
	Digest []byte      `json:"digest"`
}

// Parse returns the regions and the merged round-trip times.
func (m Map) Parse() (*region.Map, *rtt.Map, error) {
	for name := range m.Regions {
		if parsed := region.Standalone(name); parsed.Revision() == m.Revision { // no region file can describe it
			return parsed, nil, nil
		}
	}

	network, err := region.ParseNetwork("network.yaml", []byte(m.Network))
	if err != nil {
		return nil, nil, err
	}

	var regions []region.Region
	for name, text := range m.Regions {
		r, err := region.ParseRegion(name, string(name)+".yaml", []byte(text))
		if err != nil {
			return nil, nil, err
		}
		regions = append(regions, r)
	}
	parsed, err := region.NewMap(network, regions...)
	if err != nil {
		return nil, nil, err
	}

	var all []rtt.Said
	for _, d := range m.RoundTrips {
		if d.Region != "" {
			all = append(all, rtt.Said{Region: d.Region, Digest: d.Digest})
		}
	}
	trips, _ := rtt.Merge(all)
	return parsed, trips, nil
}
