package route

import (
	"net/netip"
	"slices"
)

// DNS answers, redirects and the replay all follow [ReachableOver], so that none of them sends a client to a region
// that another leaves out.

// A Family is a version of IP.
type Family string

const (
	IPv4 Family = "IPv4"
	IPv6 Family = "IPv6"
)

// Has reports whether a is an address of the family.
func (f Family) Has(a netip.Addr) bool { return a.IsValid() && a.Unmap().Is4() == (f == IPv4) }

// An Address is a node's public address, and whether the node serves there.
type Address = struct {
	Addr    netip.Addr
	Serving bool
}

// ReachableOver returns the addresses at which clients of a family reach a region. If they cannot, obstacle says why.
// A region that lists no address has no obstacle: its DNS records are made elsewhere, and may have either family.
func ReachableOver[A ~Address](f Family, region Status, addresses []A) (usable []netip.Addr, obstacle string) {
	probesFail := (f == IPv4 && region.NoV4) || (f == IPv6 && region.NoV6)
	if probesFail {
		return nil, "not reachable over " + string(f)
	}

	// Other nodes may vote a region serving while this node reaches none of its nodes. All its addresses then count.
	blind := region.Serving && !slices.ContainsFunc(addresses, func(a A) bool { return Address(a).Serving })

	listed := false
	for _, entry := range addresses {
		a := Address(entry)
		if !f.Has(a.Addr) {
			continue
		}

		listed = true
		if a.Serving || blind {
			usable = append(usable, a.Addr)
		}
	}

	switch {
	case len(usable) > 0 || len(addresses) == 0:
		return usable, ""
	case listed:
		return nil, "not reachable over " + string(f) + ": no node with an " + string(f) + " address is serving"
	}
	return nil, "not reachable over " + string(f) + ": it has no " + string(f) + " address"
}

// WithObstacles returns a region's status with the verdicts of [ReachableOver], for a router.
func WithObstacles[A ~Address](region Status, addresses []A) Status {
	_, region.ObstacleV4 = ReachableOver(IPv4, region, addresses)
	_, region.ObstacleV6 = ReachableOver(IPv6, region, addresses)
	return region
}
