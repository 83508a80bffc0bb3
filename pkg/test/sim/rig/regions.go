package rig

import (
	"net/netip"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

// Japan and Japan6 are clients in Tokyo. No other address has a place before [Network.Place].
var (
	Japan  = netip.MustParseAddr("133.39.1.1")
	Japan6 = netip.MustParseAddr("2001:200::1")
	Tokyo  = geo.Place{Country: "JP", Continent: "AS", City: "Tokyo", Point: point(35.7, 139.7), AccuracyKm: 20}
)

func point(latitude, longitude float64) geo.Point {
	p, _ := geo.At(latitude, longitude)
	return p
}

// RegionOf returns the region of a server: asia-1 is in asia.
func RegionOf(server string) region.Name {
	name, _, _ := strings.Cut(server, "-")
	return region.Name(name)
}

func newRegion(name region.Name, at geo.Point) region.Region {
	host := string(name) + ".test"
	title := strings.ToUpper(host[:1]) + string(name[1:])

	return region.Region{Name: name, Title: title, URL: "http://" + host, Host: host, Location: at, State: region.Serving}
}

func (n *Network) setFirstMap() {
	m, err := firstMap()
	n.must(err)
	n.regions.Store(m)
}

// firstMap is shared by all networks, because a map never changes.
var firstMap = sync.OnceValues(func() (*region.Map, error) {
	europe := newRegion("europe", point(52.1, 0.2))
	europe.Country, europe.Serves.Continents = "GB", []string{"EU"}

	asia := newRegion("asia", point(1.35, 103.8))
	asia.Country, asia.Serves.Continents = "SG", []string{"AS", "OC"}

	return region.NewMap(region.Network{Canonical: []string{"http://rest.test"}, Home: "europe", Navigation: "redirect",
		API: "serve"}, europe, asia)
})

// Map returns the region map. At first it has europe, which is home, and asia. A node of another region adds that.
func (n *Network) Map() *region.Map { return n.regions.Load() }

// SetMap gives all edges another map.
func (n *Network) SetMap(network region.Network, regions ...region.Region) {
	n.t.Helper()

	m, err := region.NewMap(network, regions...)
	n.must(err)
	n.regions.Store(m)

	for _, e := range n.Nodes() {
		e.Refresh()
	}
}

// ChangeNetwork changes the settings that all regions share, such as the datasets.
func (n *Network) ChangeNetwork(change func(*region.Network)) {
	n.t.Helper()

	network := n.Map().Network()
	change(&network)
	n.SetMap(network, n.Map().Regions()...)
}

// ChangeRegion changes a region. It adds one that the map lacks.
func (n *Network) ChangeRegion(name region.Name, change func(*region.Region)) {
	n.t.Helper()
	regions := slices.Clone(n.Map().Regions())

	i := slices.IndexFunc(regions, func(r region.Region) bool { return r.Name == name })
	if i < 0 {
		i = len(regions)
		regions = append(regions, newRegion(name, point(10, float64(-4*i))))
	}

	change(&regions[i])
	n.SetMap(n.Map().Network(), regions...)
}

// Place adds an address to the GeoIP database.
func (n *Network) Place(address string, place geo.Place) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.places[netip.MustParseAddr(address)] = place
}

// Locate is the GeoIP database.
func (n *Network) Locate(address netip.Addr) geo.Place {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.places[address]
}
