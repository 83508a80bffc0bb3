package dns

import (
	"maps"
	"net"
	"net/netip"
	"slices"

	"github.com/miekg/dns"

	"mirrornet/pkg/geo"
	"mirrornet/pkg/internal/reach"
	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
)

// An Address is a node's public address.
type Address struct {
	Addr netip.Addr
	// Serving is true if the node is confirmed serving and reachable over this address family.
	Serving bool
}

// A snapshot holds all data that responses depend on. It is immutable.
type snapshot struct {
	*pool                                 // of the default dataset
	datasets map[region.DatasetName]*pool // of the datasets that have hostnames

	names   map[string]*entry // by lower-case wire form
	zones   map[string]*zone  // by lower-case wire form of the apex
	deepest int               // labels of the longest name in zones
	// gone holds the URLs of announced regions that have left the map.
	gone []string
	// advice holds the warnings about missing addresses.
	advice map[region.Name]string
}

// A pool holds the nodes that serve one dataset, and chooses among them. It is immutable.
type pool struct {
	world     route.World
	addresses map[region.Name][]Address

	ipv4, ipv6 family
	scopes     scopes
}

// familiesFor returns the family that an A or AAAA query asks for, and the other one.
func (p *pool) familiesFor(qtype uint16) (asked, other *family) {
	if qtype == dns.TypeAAAA {
		return &p.ipv6, &p.ipv4
	}
	return &p.ipv4, &p.ipv6
}

// A family holds the routing state for IPv4 or IPv6.
type family struct {
	serving *route.Router // chooses among regions with a serving address
	// assumed treats every region with an address as healthy. It applies if no region serves or this node is isolated.
	assumed    *route.Router
	good       map[region.Name]ipList
	all        map[region.Name]ipList
	accepting  map[region.Name]ipList // good, limited to regions that accept clients
	lastResort ipList                 // preferably home's; nil if the family has no address
}

// hasAddress reports whether any region has an address of the family, serving or not.
func (f *family) hasAddress() bool { return f.lastResort != nil }

// An ipList holds the addresses of one region and family.
type ipList []net.IP

// compile builds a snapshot. old is the previous one; it is empty at the start.
func compile(standard *pool, datasets map[region.DatasetName]*pool, servers []string, old *snapshot) *snapshot {
	s := &snapshot{pool: standard, datasets: datasets, names: map[string]*entry{}, zones: map[string]*zone{},
		gone: removedRegionURLs(old, standard.world.Map)}

	s.compileNames(servers)
	s.advice = advise(s.world, s.addresses, old.advice)
	return s
}

// updated returns p if it still matches the network, and otherwise a new pool. p may be nil.
func (p *pool) updated(network Network) *pool {
	w, addresses := network.World(), network.Addresses()
	if p != nil && p.same(w, addresses) {
		return p
	}

	return &pool{world: w, addresses: addresses, scopes: compileScopes(w),
		ipv4: compileFamily(w, addresses, reach.IPv4), ipv6: compileFamily(w, addresses, reach.IPv6)}
}

func compileFamily(w route.World, addresses map[region.Name][]Address, version reach.Family) family {
	f := family{good: map[region.Name]ipList{}, all: map[region.Name]ipList{}, accepting: map[region.Name]ipList{}}
	serving, assumed := w, w
	serving.Status, assumed.Status = map[region.Name]route.Status{}, map[region.Name]route.Status{}
	assumed.Isolated = false
	home := w.Map.Network().Home

	for _, r := range w.Map.Regions() {
		st := w.Status[r.Name]
		usable, _ := reach.Over(version, st, addresses[r.Name])

		good, all := hostsOf(usable), hostsOf(inFamily(addresses[r.Name], version))
		if all != nil {
			f.all[r.Name] = all
			if f.lastResort == nil || r.Name == home {
				f.lastResort = all
			}
		}

		assumed.Status[r.Name] = route.Status{Serving: all != nil, Nodes: st.Nodes, Draining: st.Draining}
		if good == nil || st.Closed {
			st.Serving = false
		} else if st.Serving {
			f.good[r.Name] = good
		}

		// The query type selects the family, not the client's address: resolvers send AAAA queries over IPv4.
		st.NoV4, st.NoV6 = false, false
		st.ObstacleV4, st.ObstacleV6 = "", ""
		serving.Status[r.Name] = st
	}

	f.serving, f.assumed = route.Compile(serving), route.Compile(assumed)
	if w.Isolated {
		f.serving, f.good = f.assumed, f.all
	}

	for name, h := range f.good {
		r, _ := w.Map.Region(name)
		takesClients := w.Status[name].Draining == "" && r.State != region.Draining && r.State != region.Retired
		if takesClients {
			f.accepting[name] = h
		}
	}
	return f
}

// inFamily returns the addresses of one family, whether they serve or not.
func inFamily(list []Address, version reach.Family) (addrs []netip.Addr) {
	for _, a := range list {
		if version.Has(a.Addr) {
			addrs = append(addrs, a.Addr)
		}
	}
	return addrs
}

// hostsOf returns the distinct addresses in order, or nil. It overwrites addrs.
func hostsOf(addrs []netip.Addr) (h ipList) {
	for i, a := range addrs {
		addrs[i] = a.Unmap().WithZone("")
	}

	slices.SortFunc(addrs, netip.Addr.Compare)
	for _, a := range slices.Compact(addrs) {
		h = append(h, a.AsSlice())
	}
	return h
}

// same reports whether p would give the same responses as a pool of w and addresses.
func (p *pool) same(w route.World, addresses map[region.Name][]Address) bool {
	if p.world.Map != w.Map || p.world.Self != w.Self || p.world.Isolated != w.Isolated || p.world.Clients != w.Clients ||
		len(p.world.Status) != len(w.Status) {
		return false
	}
	for name, a := range p.world.Status {
		b, ok := w.Status[name]
		a.Why, b.Why = "", ""
		a.Nodes, b.Nodes = 0, 0
		a.Without, b.Without = nil, nil // endpoint classes do not affect DNS
		if !ok || !equalStatus(a, b) {
			return false
		}
	}
	return maps.EqualFunc(p.addresses, addresses, slices.Equal)
}

func equalStatus(a, b route.Status) bool {
	return a.Serving == b.Serving && a.Overloaded == b.Overloaded && a.Spill == b.Spill && a.Draining == b.Draining &&
		a.NoV4 == b.NoV4 && a.NoV6 == b.NoV6 && a.Closed == b.Closed
}

// choose returns the addresses for a client, or nil if the family has no address.
func (f *family) choose(client netip.Addr, place geo.Place) ipList {
	q := route.Query{Client: client, Place: place, Method: "GET"}
	if h := f.good[f.serving.Decide(q).Nearest]; h != nil {
		return h
	}
	if h := f.all[f.assumed.Decide(q).Nearest]; h != nil {
		return h
	}
	return f.lastResort
}

// forRegionalName returns the addresses for the hostname of region r. While r serves and accepts clients, they are r's.
// Otherwise they belong to the client's nearest region, since every edge serves the name. A region that serves only
// over the other family gets no addresses, because they would draw its clients away. byClient reports whether the
// result depends on the client.
func (f *family) forRegionalName(
	r region.Name, other *family, client netip.Addr, place geo.Place,
) (h ipList, byClient bool) {
	if h := f.accepting[r]; h != nil || other.accepting[r] != nil {
		return h, false
	}
	q := route.Query{Client: client, Place: place, Method: "GET"}
	if h := f.good[f.serving.Decide(q).Nearest]; h != nil {
		return h, true
	}
	if h := f.all[r]; h != nil {
		return h, false
	}
	return f.lastResort, false
}
