package dns

import (
	"maps"
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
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

	families                        // all addresses
	restricted map[string]*families // by hostname, without the addresses that cannot serve it; see route.World.Unfit
	scopes     scopes
}

// familiesOf returns the addresses that a hostname may lead to.
func (p *pool) familiesOf(hostname string) *families {
	if fit := p.restricted[hostname]; fit != nil {
		return fit
	}
	return &p.families
}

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

	base := route.Compile(w) // all routers of the pool share its cache of the clients' orders
	next := &pool{world: w, addresses: addresses, scopes: compileScopes(w), restricted: map[string]*families{}}

	next.families = compileFamilies(base, w, addresses, nil)
	for hostname, unfit := range w.Unfit {
		next.restricted[hostname] = new(compileFamilies(base, w, addresses, unfit))
	}
	return next
}

// same reports whether p would give the same responses as a pool of w and addresses.
func (p *pool) same(w route.World, addresses map[region.Name][]Address) bool {
	if p.world.Map != w.Map || p.world.Self != w.Self || p.world.Isolated != w.Isolated || p.world.Clients != w.Clients ||
		len(p.world.Status) != len(w.Status) {
		return false
	}
	if p.world.Stranded != w.Stranded || !maps.EqualFunc(p.world.Unfit, w.Unfit, slices.Equal) {
		return false
	}
	if !slices.Equal(p.world.Drained, w.Drained) {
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
