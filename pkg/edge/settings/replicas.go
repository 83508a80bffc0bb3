package settings

import (
	"fmt"
	"net"
	"slices"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// replicas returns the replicas that follow this node's origins.
func (c Config) replicas(m *region.Map) []region.Origin {
	return m.ReplicasAfter(c.defaultOrigins(), c.Region)
}

func replicasField(name region.Name) string { return string(name) + ".yaml: replicas" }

// OriginSetup describes the origins of the default dataset in the order of their positions.
func (c Config) OriginSetup(m *region.Map) []adminapi.Origin {
	return describeOrigins(slices.Concat(c.defaultOrigins(), c.replicas(m)))
}

// ForNewcomer returns the settings for a new node of a region, and describes the origins that it has to do without.
// states are those of this node's origins.
//
// A replica that a region's file names is left to that file. A later origin that is near and serves a published folder
// is a replica of this node's region too. A node needs an origin, so the first stays if no other would.
func (c Config) ForNewcomer(name region.Name, m *region.Map, states []status.Origin) (_ Config, omitted []string) {
	origins := c.defaultOrigins()[:len(c.Origins)-c.ownReplicas]

	owners := make([]region.Name, len(origins))
	for i, o := range origins {
		owners[i] = ownerOf(o, name, m)

		later := slices.Contains(owners[:i], "")
		actsAsReplica := later && i < len(states) && states[i].Near && states[i].Published != nil
		if owners[i] == "" && actsAsReplica && name != c.Region {
			owners[i] = c.Region
		}
	}
	if len(owners) > 0 && !slices.Contains(owners, "") {
		owners[0] = ""
	}

	c.Origins, c.OriginOptions = nil, nil
	c.ownReplicas = 0
	for i, o := range origins {
		if len(c.Origins) > 0 && owners[i] == "" && isOwnReplica(origins, states, i) {
			omitted = append(omitted, fmt.Sprintf("%s in origins (on that machine's loopback)", o.URL))
			continue
		}

		switch owners[i] {
		case "":
			c.addOrigin(o)
		case name: // the newcomer finds it in its region's file
		default:
			omitted = append(omitted, fmt.Sprintf("%s in origins (a replica of region %s)", o.URL, owners[i]))
		}
	}
	return c, omitted
}

// isOwnReplica reports whether a later origin serves only this machine. On another one, that address has no data.
// If the first origin is on loopback too, the nodes share a machine, and may share a plain standby.
func isOwnReplica(origins []region.Origin, states []status.Origin, i int) bool {
	onLoopback := func(o region.Origin) bool {
		return o.URL.Hostname() == "localhost" || net.ParseIP(o.URL.Hostname()).IsLoopback()
	}

	pulls := i < len(states) && (states[i].Published != nil || states[i].FirstPull)
	return onLoopback(origins[i]) && (pulls || !onLoopback(origins[0]))
}

// ownerOf returns a region whose file names o as a replica, or "". Among several, it prefers the given one.
func ownerOf(o region.Origin, preferred region.Name, m *region.Map) (owner region.Name) {
	for _, r := range m.Regions() {
		if owner != preferred && slices.ContainsFunc(r.Replicas, o.SameServer) {
			owner = r.Name
		}
	}
	return owner
}

func (c *Config) addOrigin(o region.Origin) {
	c.Origins = append(c.Origins, o.URL)
	c.OriginOptions = append(c.OriginOptions,
		topology.OriginOptions{Host: o.Host, HealthPath: o.HealthPath, Timeout: o.Timeout})
}
