package dns

import (
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
)

const (
	noAddress = "no node of the region has a public address, so DNS sends its clients to other regions; " +
		"write addresses in the edge.yaml of its nodes"
	noIPv6 = "the region has no IPv6 address but others do, so its IPv6 clients are sent to them; " +
		"add one to addresses in the edge.yaml of its nodes"
)

// advise returns a warning for each serving region that loses clients because it lacks an address. A region that is
// down keeps its old warning.
func advise(w route.World, addresses map[region.Name][]Address, old map[region.Name]string) map[region.Name]string {
	hasIPv6 := func(list []Address) bool { return len(inFamily(list, route.IPv6)) > 0 }
	others := false
	for _, list := range addresses {
		others = others || hasIPv6(list)
	}
	all := map[region.Name]string{}
	for _, r := range w.Map.Regions() {
		if r.State != region.Serving && r.State != region.Canary {
			continue
		}

		switch list := addresses[r.Name]; {
		case !w.Status[r.Name].Serving:
			all[r.Name] = old[r.Name]
		case len(list) == 0:
			all[r.Name] = noAddress
		case others && !hasIPv6(list):
			all[r.Name] = noIPv6
		}
	}
	return all
}
