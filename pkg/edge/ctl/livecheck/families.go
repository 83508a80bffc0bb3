package livecheck

import (
	"context"
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
)

// checkFamilies warns of each region that loses clients because it lacks an address family that other regions have.
func (c *checker) checkFamilies(context.Context) []Result {
	return slices.Concat(c.regionsWithout("IPv4", netip.Addr.Is4), c.regionsWithout("IPv6", netip.Addr.Is6))
}

func (c *checker) regionsWithout(family string, inFamily func(netip.Addr) bool) (results []Result) {
	published := c.published()

	var with, without []region.Name
	for _, r := range c.Node.Regions {
		addresses := published[r.Name]
		if len(addresses) == 0 || r.State == string(region.Retired) { // without addresses, it counts as reachable
			continue
		}

		if slices.ContainsFunc(addresses, inFamily) {
			with = append(with, r.Name)
		} else {
			without = append(without, r.Name)
		}
	}
	if len(with) == 0 {
		return nil
	}

	for _, name := range without {
		lack := warning("the region has no %s address, so its %[1]s clients go to other regions (%s)", family, list(with)).
			advise("Add an %s address to the setting addresses of a node of %s.", family, name)
		results = append(results, lack.of("addresses", string(name)))
	}
	return results
}
