package dns

import (
	"net"
	"net/netip"
	"slices"

	"github.com/miekg/dns"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/geo"
)

// This file chooses the addresses for a name and a client.

// families holds the addresses that a name may lead to, and chooses among them. It is immutable.
type families struct{ ipv4, ipv6 family }

// forType returns the family that an A or AAAA query asks for, and the other one.
func (f *families) forType(qtype uint16) (asked, other *family) {
	if qtype == dns.TypeAAAA {
		return &f.ipv6, &f.ipv4
	}
	return &f.ipv4, &f.ipv6
}

// A family holds the routing state for IPv4 or IPv6.
type family struct {
	serving *route.Router // chooses among regions with a serving address
	assumed *route.Router // treats every region with an address as healthy; it applies if no region serves

	all       map[region.Name]ipList // those that a name may lead to if none serves
	good      map[region.Name]ipList // those that serve, even in a drained region; or else those of drained nodes
	accepting map[region.Name]ipList // good, limited to regions that accept clients

	anyGood    ipList // of good, preferably home's; nil if no region serves
	lastResort ipList // of all, preferably home's; nil if all is empty
}

// hasAddress reports whether the family has an address to give, serving or not.
func (f *family) hasAddress() bool { return f.anyGood != nil || f.lastResort != nil }

// An ipList holds the addresses of one region and family.
type ipList []net.IP

// compileFamilies leaves out the unfit addresses. base is a router for the same map.
func compileFamilies(
	base *route.Router, w route.World, addresses map[region.Name][]Address, unfit []netip.Addr,
) families {
	f := families{
		ipv4: compileFamily(base, w, addresses, unfit, route.IPv4),
		ipv6: compileFamily(base, w, addresses, unfit, route.IPv6),
	}

	// Clients try IPv6 first, and some, like Python's urllib, hang at a dead address although IPv4 would serve them. So
	// IPv6 then has no last resort. IPv4 always keeps its own, because many clients have nothing else.
	if f.ipv4.anyGood != nil {
		f.ipv6.all, f.ipv6.lastResort = nil, nil
	}
	return f
}

func compileFamily(
	base *route.Router, w route.World, addresses map[region.Name][]Address, unfit []netip.Addr, version route.Family,
) family {
	f := family{good: map[region.Name]ipList{}, all: map[region.Name]ipList{}, accepting: map[region.Name]ipList{}}
	serving, assumed := w, w
	serving.Status, assumed.Status = map[region.Name]route.Status{}, map[region.Name]route.Status{}
	assumed.Isolated = false
	drained := map[region.Name]ipList{}

	for _, r := range w.Map.Regions() {
		st := w.Status[r.Name]
		usable, _ := route.ReachableOver(version, st, addresses[r.Name])
		good, all := newIPList(usable, unfit), newIPList(inFamily(addresses[r.Name], version), unfit)

		if all != nil {
			f.all[r.Name] = all
		}
		assumed.Status[r.Name] = route.Status{Serving: all != nil, Nodes: st.Nodes, Draining: st.Draining}

		if good == nil || st.Closed {
			st.Serving = false
		}
		if st.Serving {
			f.good[r.Name] = good
		} else {
			drained[r.Name] = newIPList(onlyDrained(inFamily(addresses[r.Name], version), w), unfit)
		}
		if st.Serving && takesClients(r, st) {
			f.accepting[r.Name] = good
		}

		// The query type selects the family, not the client's address: resolvers send AAAA queries over IPv4.
		st.NoV4, st.NoV6 = false, false
		st.ObstacleV4, st.ObstacleV6 = "", ""
		serving.Status[r.Name] = st
	}

	// A drained node keeps the names that nobody else can serve. Even a drained region comes first, because a node that
	// is shutting down looks like a drained one.
	if len(f.good) == 0 {
		f.good = drained
	}

	f.serving, f.assumed = base.Recompile(serving), base.Recompile(assumed)
	f.anyGood, f.lastResort = homeOrFirst(w.Map, f.good), homeOrFirst(w.Map, f.all)
	return f
}

// takesClients reports whether the operator lets a region have clients.
func takesClients(r region.Region, st route.Status) bool {
	return st.Draining == "" && r.State != region.Draining && r.State != region.Retired
}

// homeOrFirst returns the addresses of the home region, or else of the first region that has some, or nil.
func homeOrFirst(m *region.Map, byRegion map[region.Name]ipList) ipList {
	if list := byRegion[m.Network().Home]; list != nil {
		return list
	}

	for _, r := range m.Regions() {
		if list := byRegion[r.Name]; list != nil {
			return list
		}
	}
	return nil
}

// inFamily returns the addresses of one family, whether they serve or not.
func inFamily(list []Address, version route.Family) (addrs []netip.Addr) {
	for _, a := range list {
		if version.Has(a.Addr) {
			addrs = append(addrs, a.Addr)
		}
	}
	return addrs
}

// onlyDrained returns the addresses at which a drained node answers. It overwrites addrs.
func onlyDrained(addrs []netip.Addr, w route.World) []netip.Addr {
	return slices.DeleteFunc(addrs, func(a netip.Addr) bool { return !slices.Contains(w.Drained, a) })
}

// newIPList returns the distinct addresses in order, without the unfit ones, or nil. It overwrites addrs.
func newIPList(addrs, unfit []netip.Addr) (list ipList) {
	addrs = slices.DeleteFunc(addrs, func(a netip.Addr) bool { return slices.Contains(unfit, a) })
	for i, a := range addrs {
		addrs[i] = a.Unmap().WithZone("")
	}

	slices.SortFunc(addrs, netip.Addr.Compare)
	for _, a := range slices.Compact(addrs) {
		list = append(list, a.AsSlice())
	}
	return list
}

// choose returns the addresses for a client, or nil if the family has none to give.
func (f *family) choose(client netip.Addr, place geo.Place) ipList {
	q := route.Query{Client: client, Place: place, Method: "GET"}
	if list := f.good[f.serving.Decide(q).Nearest]; list != nil {
		return list
	}

	// No region takes the client. One that is drained still answers, and one that is down does not.
	if f.anyGood != nil {
		return f.anyGood
	}

	// No region is known to serve. This node may be wrong about that, so it routes by the map alone.
	if list := f.all[f.assumed.Decide(q).Nearest]; list != nil {
		return list
	}
	return f.lastResort
}

// forRegionalName returns the addresses for the hostname of region r. byClient reports whether the result depends on
// the client.
func (f *family) forRegionalName(
	r region.Name, other *family, client netip.Addr, place geo.Place,
) (list ipList, byClient bool) {
	if list := f.accepting[r]; list != nil {
		return list, false
	}

	// The region serves only over the other family. Another region's addresses would draw its clients away.
	if other.accepting[r] != nil && !f.hasStandInFor(r) {
		return nil, false
	}

	q := route.Query{Client: client, Place: place, Method: "GET"}
	if list := f.good[f.serving.Decide(q).Nearest]; list != nil {
		return list, true
	}

	// No region can stand in, so the name stays with nodes that still answer: its own, or else another drained region's.
	if list := f.good[r]; list != nil {
		return list, false
	}
	if f.anyGood != nil {
		return f.anyGood, false
	}

	// No region is known to serve. This node may be wrong about that, so the name stays with its region.
	if list := f.all[r]; list != nil {
		return list, false
	}
	return f.lastResort, false
}

// hasStandInFor reports whether another address replaces the failed ones of a region that serves over the other
// family. Only IPv4 gets such a stand-in, because many clients have nothing else. For IPv6, f.all is empty then.
func (f *family) hasStandInFor(r region.Name) bool { return f.all[r] != nil && f.anyGood != nil }
