package route

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"sync/atomic"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/boolean"
	"mirrornet/pkg/util/geo"
)

const (
	// vagueKm is the accuracy radius from which only a location's country is used.
	vagueKm = 500
	// slots is the capacity of the order cache.
	slots = 1 << 13
	ways  = 4 // slots per hash bucket
)

// specificity says by what a rule matches a client. Higher is more specific.
type specificity uint8

const (
	noRule specificity = iota
	byContinent
	byCountry
	byASN
	byNetwork
)

// key is a sort key for regions. The first key that differs decides.
type key uint8

const (
	same key = iota
	excluded
	preference
	load
	shedding
	measured
	rule
	home
	here
	expected
	name
)

// plan holds the data derived from the map alone. It survives changes of health and load.
type plan struct {
	m        *region.Map
	network  region.Network
	regions  []region.Region // shared with the Map
	self     int             // -1 if not in the map
	home     int
	networks networks
	asns     map[uint32]bool // the ASNs that appear in rules
	seeds    []seeds         // by region
	sites    []*geo.Site     // by region
	cache    [slots]atomic.Pointer[order]
}

// seeds holds a region's hash seeds. With a single seed, a canary's few clients would be the first to be shed.
type seeds struct{ canary, shed uint64 }

// orderKey holds the client properties that determine the order of regions.
type orderKey struct {
	country, continent string
	point              geo.Point
	vague              bool
	asn                uint32 // 0 if unknown or in no rule
	network            int32  // the innermost rule network, or -1
}

// order lists all regions from nearest to farthest, ignoring their state.
type order struct {
	orderKey orderKey
	placed   bool // the location is known well enough to estimate round trips
	ranked   []ranked
}

// ranked is one region in an order.
type ranked struct {
	trip   float64 // expected round trip in ms; +Inf if unknown
	km     float64 // +Inf if unknown
	index  int32
	serves specificity // of the matching serves rule
	bits   uint8       // prefix length of that rule; longer is more specific
	avoid  specificity // of the matching avoid rule
}

func newPlan(m *region.Map, self region.Name) *plan {
	p := &plan{m: m, network: m.Network(), regions: m.Regions(), self: -1, home: -1, asns: map[uint32]bool{}}
	p.networks = compileNetworks(p.regions)
	p.seeds = make([]seeds, len(p.regions))
	p.sites = make([]*geo.Site, len(p.regions))
	for i := range p.regions {
		r := &p.regions[i]
		p.sites[i] = geo.NewSite(r.Location)
		if r.Name == self {
			p.self = i
		}
		if r.Name == p.network.Home {
			p.home = i
		}
		for _, list := range [][]uint32{r.Serves.ASNs, r.Avoid.ASNs} {
			for _, n := range list {
				p.asns[n] = true
			}
		}
		sum := sha256.Sum256([]byte(r.Name))
		p.seeds[i] = seeds{binary.BigEndian.Uint64(sum[:]), binary.BigEndian.Uint64(sum[8:])}
	}
	return p
}

// index returns a region's position in the map, or -1.
func (p *plan) index(name region.Name) int {
	i, ok := slices.BinarySearchFunc(p.regions, name, func(r region.Region, n region.Name) int {
		return cmp.Compare(r.Name, n)
	})
	if !ok {
		return -1
	}
	return i
}

// order returns the order for a client, from the cache if possible.
func (p *plan) order(client netip.Addr, at *geo.Place) *order {
	s := orderKey{country: at.Country, continent: at.Continent, point: at.Point, vague: at.AccuracyKm >= vagueKm,
		network: p.networks.find(client)}
	if at.ASN != 0 && p.asns[at.ASN] {
		s.asn = at.ASN
	}
	first := s.hash() % slots &^ (ways - 1)
	for i := range uint64(ways) {
		o := p.cache[first+i].Load()
		if o == nil {
			o = p.rank(s)
			p.cache[first+i].Store(o)
			return o
		}
		if o.orderKey == s {
			return o
		}
	}
	o := p.rank(s)
	p.cache[first+s.hash()>>60%ways].Store(o)
	return o
}

// hash selects the cache bucket. It must be cheap, and may differ between nodes.
func (k *orderKey) hash() uint64 {
	h := math.Float64bits(k.point.Lat()) ^ math.Float64bits(k.point.Lon())*0x9e3779b97f4a7c15
	if len(k.country) >= 2 {
		h ^= uint64(k.country[0])<<8 | uint64(k.country[1])
	}
	if len(k.continent) >= 2 {
		h ^= uint64(k.continent[0])<<24 | uint64(k.continent[1])<<16
	}
	return mix(h ^ uint64(k.asn)<<32 ^ uint64(uint32(k.network))<<20)
}

// mix spreads a number over all bits (the finalizer of SplitMix64).
func mix(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// rank computes an order.
func (p *plan) rank(k orderKey) *order {
	point, reach := pointOf(k.point, k.country, k.vague), reachOf(&k)
	o := &order{orderKey: k, placed: reach.Known(), ranked: make([]ranked, len(p.regions))}
	continent := k.continent
	if continent == "" {
		continent = geo.ContinentOf(k.country)
	}
	for i := range p.regions {
		r := &p.regions[i]
		o.ranked[i] = ranked{trip: reach.RoundTrip(p.sites[i]), km: point.DistanceKm(r.Location), index: int32(i),
			serves: match(&r.Serves, k, continent), avoid: match(&r.Avoid, k, continent)}
	}
	for n := k.network; n >= 0; n = p.networks.list[n].outer {
		of := &p.networks.list[n]
		for _, i := range of.serves {
			if e := &o.ranked[i]; e.serves != byNetwork { // the innermost, longest prefix comes first
				e.serves, e.bits = byNetwork, uint8(of.prefix.Bits())
			}
		}
		for _, i := range of.avoids {
			o.ranked[i].avoid = byNetwork
		}
	}
	slices.SortFunc(o.ranked, func(a, b ranked) int {
		_, c := p.compare(o, &a, &b)
		return c
	})
	return o
}

// PointOf returns the point used for distances to p. It is invalid if p has no coordinates and no known country.
func PointOf(p geo.Place) geo.Point { return pointOf(p.Point, p.Country, p.AccuracyKm >= vagueKm) }

func pointOf(p geo.Point, country string, vague bool) geo.Point {
	if !p.Valid() || vague {
		// The centre of a large accuracy circle may lie in a neighbouring country.
		if at, ok := geo.CountryPoint(country); ok {
			return at
		}
	}
	return p
}

func reachOf(k *orderKey) geo.Reach {
	if at, known := geo.CountryPoint(k.country); known && (k.vague || k.point == at) {
		return geo.ReachOf(geo.Point{}, k.country, k.continent)
	}
	return geo.ReachOf(k.point, k.country, k.continent)
}

// match returns the specificity of the most specific matching rule. It ignores network rules.
func match(r *region.Rules, k orderKey, continent string) specificity {
	switch {
	case k.asn != 0 && slices.Contains(r.ASNs, k.asn):
		return byASN
	case slices.Contains(r.Countries, k.country):
		return byCountry
	case slices.Contains(r.Continents, continent):
		return byContinent
	}
	return noRule
}

// compare orders two regions, and returns the deciding key.
func (p *plan) compare(o *order, a, b *ranked) (key, int) {
	if c := cmp.Or(cmp.Compare(b.serves, a.serves), cmp.Compare(b.bits, a.bits)); c != 0 {
		return rule, c
	}
	if !o.placed {
		if c := boolean.TrueFirst(int(a.index) == p.home, int(b.index) == p.home); c != 0 {
			return home, c
		}
		if c := boolean.TrueFirst(int(a.index) == p.self, int(b.index) == p.self); c != 0 {
			return here, c
		}
	}
	if c := cmp.Compare(a.trip, b.trip); c != 0 {
		return expected, c
	}
	return name, cmp.Compare(a.index, b.index) // the Map is sorted by name
}

// ruleText formats the matching serves rule or, if serves is false, the matching avoid rule.
func (p *plan) ruleText(o *order, e *ranked, serves bool) string {
	of := e.serves
	if !serves {
		of = e.avoid
	}
	switch of {
	case byASN:
		return "asn " + strconv.FormatUint(uint64(o.orderKey.asn), 10)
	case byCountry:
		return "country " + o.orderKey.country
	case byContinent:
		return "continent " + cmp.Or(o.orderKey.continent, geo.ContinentOf(o.orderKey.country))
	case byNetwork:
		for n := o.orderKey.network; n >= 0; n = p.networks.list[n].outer {
			list := p.networks.list[n].serves
			if !serves {
				list = p.networks.list[n].avoids
			}
			if slices.Contains(list, e.index) {
				return "network " + p.networks.list[n].prefix.String()
			}
		}
	}
	return ""
}
