package edge

import (
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/limit/fairqueue"
)

// clientClasses finds the class of an address, among those that the region map lists under "clients". It is immutable.
type clientClasses struct {
	list      []region.Class       // those of the map, and last [region.OtherClients], which has the node's rates
	byNetwork map[netip.Prefix]int // index in list
	// lengths4 and lengths6 are the lengths that the networks have, longest first. A consortium may list thousands of
	// networks, but they have few lengths.
	lengths4, lengths6 []int
}

func newClientClasses(list []region.Class) *clientClasses {
	classes := &clientClasses{list: append(slices.Clip(list), region.Class{Name: region.OtherClients}),
		byNetwork: map[netip.Prefix]int{}}

	for i, class := range list {
		for _, network := range class.Networks {
			classes.byNetwork[network.Masked()] = i
			if network.Addr().Is4() {
				classes.lengths4 = append(classes.lengths4, network.Bits())
			} else {
				classes.lengths6 = append(classes.lengths6, network.Bits())
			}
		}
	}

	classes.lengths4, classes.lengths6 = longestFirst(classes.lengths4), longestFirst(classes.lengths6)
	return classes
}

func longestFirst(lengths []int) []int {
	slices.Sort(lengths)
	slices.Reverse(lengths)
	return slices.Compact(lengths)
}

// find returns the index of the class that has the narrowest network around a client. A client behind NAT64 is found by
// its IPv4 address, by which it is also counted.
func (cc *clientClasses) find(client netip.Addr) int {
	client = fairqueue.Plain(client)
	lengths := cc.lengths6
	if client.Is4() {
		lengths = cc.lengths4
	}

	for _, bits := range lengths {
		if index, found := cc.byNetwork[netip.PrefixFrom(client, bits).Masked()]; found {
			return index
		}
	}
	return len(cc.list) - 1
}
