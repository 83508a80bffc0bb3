package dns

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

// This file plays a plan of promise_test.go on real edges, and measures what works for a client.

const (
	gossipTime = 5 * time.Second // until gossip gives up a node
	settleTime = 20 * time.Second

	certificateTime = 2 * time.Minute // in place of settleTime, because other regions' hostnames get a probe a minute
	repairTime      = 5 * time.Minute // likewise, because a closed entrance has a hold time that doubles with each fault
)

// A site is a node with its proxy.
type site struct {
	node       string
	region     region.Name
	setup      setup
	ipv4, ipv6 netip.Addr
	faults     map[fault]int // the present ones, with the step at which each began
	repaired   map[fault]int
}

func (s *site) has(list ...fault) bool {
	return slices.ContainsFunc(list, func(f fault) bool {
		_, isPresent := s.faults[f]
		return isPresent
	})
}

func (s *site) hostname() string { return string(s.region) + ".test" }
func (s *site) isDrained() bool  { return s.has(regionIsDrained, nodeIsDrained) }

func (s *site) hasRoute() bool {
	return (s.setup == onlyRoute || s.setup == fullIPv6) && !s.has(ipv6IsRemoved, routeIsRemoved)
}

func (s *site) hasRepairedIPv6() bool {
	earlier := site{faults: s.repaired}
	return earlier.has(ipv6AddressDies, ipv6IsLost, ipv6IsRemoved, routeIsRemoved)
}

func (s *site) addresses() []netip.Addr {
	return slices.DeleteFunc([]netip.Addr{s.ipv4, s.ipv6}, func(a netip.Addr) bool { return !a.IsValid() })
}

// A trial runs a plan.
type trial struct {
	*deployment
	plan  plan
	step  int
	sites []*site
	works map[target]bool
	past  map[netip.Addr][]moment // by step, up to the present one
}

// A moment is the state of an address after a step.
type moment struct {
	isAlive   bool // it serves its own region's hostname
	isInSight bool // a node elsewhere would get in if it were alive
}

// A target is a hostname at an address.
type target struct {
	hostname string
	address  netip.Addr
}

const canonical = "rest.test"

// Each place has a client of each family, and is nearest to the region with the same index.
var clientPlaces = []struct {
	ipv4, ipv6 string
	geo.Place
}{
	{"131.111.1.1", "2001:630::1", geo.Place{Country: "GB", Continent: "EU"}},
	{"133.39.1.1", "2001:200::1", rig.Tokyo},
	{"18.9.1.1", "2603:4000::1", geo.Place{Country: "US", Continent: "NA"}},
}

func newTrial(d *deployment, p plan) *trial {
	tr := &trial{deployment: d, plan: p, step: -1, past: map[netip.Addr][]moment{}}

	for i, kind := range p.setups {
		tr.addSite(regionNames[i], 1, kind)
		if p.sibling && regionNames[i] == "asia" {
			tr.addSite(regionNames[i], 2, kind)
		}

		d.Place(clientPlaces[i].ipv4, clientPlaces[i].Place)
		d.Place(clientPlaces[i].ipv6, clientPlaces[i].Place)
	}

	if len(p.setups) > 2 {
		d.ChangeRegion("america", func(r *region.Region) {
			r.Location, _ = geo.At(39, -77)
			r.Serves.Continents = []string{"NA"}
		})
	}
	return tr
}

func (tr *trial) addSite(name region.Name, number int, kind setup) {
	s := &site{node: fmt.Sprint(name, "-", number), region: name, setup: kind, faults: map[fault]int{}}
	tr.sites = append(tr.sites, s)

	s.ipv4 = netip.MustParseAddr(fmt.Sprint("10.9.0.", len(tr.sites)))
	if kind == onlyProxy || kind == fullIPv6 {
		s.ipv6 = netip.MustParseAddr(fmt.Sprint("fd00::", len(tr.sites)))
	}
}

// next takes the plan's next step, waits, and measures. It reports whether there was a step.
func (tr *trial) next() bool {
	tr.step++
	last, wait := tr.plan.events[len(tr.plan.events)-1].step, settleTime

	switch {
	case tr.step == last+1 && tr.plan.repaired:
		wait = repairTime
		tr.repair()
	case tr.step > last:
		return false
	}

	for _, e := range tr.plan.events {
		if e.step == tr.step {
			tr.addFault(e)
		}
		if e.step == tr.step && e.fault == lacksHostnames {
			wait = certificateTime
		}
	}

	if tr.step == 0 {
		tr.startNodes()
	}
	tr.applyFaults()
	tr.restartNodes()

	time.Sleep(gossipTime)
	tr.playGossip()
	time.Sleep(wait - gossipTime)

	tr.measure()
	return true
}

func (tr *trial) addFault(e event) {
	for _, s := range tr.sites {
		isHit := s.region == regionNames[e.region] && (e.fault.hitsWholeRegion() || strings.HasSuffix(s.node, "-1"))
		if isHit && (!s.has(e.fault) || e.fault == nodeRestarts) {
			s.faults[e.fault] = e.step
		}
	}
}

func (tr *trial) repair() {
	for _, s := range tr.sites {
		s.repaired, s.faults = s.faults, map[fault]int{}
		if step, isDead := s.repaired[nodeDies]; isDead {
			s.faults[nodeDies] = step
		}
	}
}

// restartNodes replaces the processes that restart at this step. Findings live in memory, so a new process knows only
// those that it gets from the nodes that it hears.
func (tr *trial) restartNodes() {
	for _, s := range tr.sites {
		if step, restarts := s.faults[nodeRestarts]; !restarts || step != tr.step || s.has(nodeDies) {
			continue
		}

		tr.Node(s.node).Kill()
		tr.startNode(s)
		tr.applyFaults()

		process := tr.Node(s.node)
		process.Forget(edge.EntranceTopic)
		for _, other := range tr.sites {
			if other == s || !tr.hears(s, other) {
				continue
			}
			for _, finding := range tr.Node(other.node).Statements.Statements(edge.EntranceTopic) {
				process.HearStatement(finding)
			}
		}
	}
}

// startNodes starts the nodes at one instant, so no probe comes before the faults of step 0.
func (tr *trial) startNodes() {
	for _, s := range tr.sites {
		tr.Host(s.node).Isolate()
	}
	for _, s := range tr.sites {
		tr.startNode(s)
	}
}

func (tr *trial) startNode(s *site) {
	var texts []string
	for _, a := range s.addresses() {
		texts = append(texts, a.String())
	}
	tr.add(s.node, texts...)
}

// applyFaults makes the simulated network match the sites' faults.
func (tr *trial) applyFaults() {
	drains := map[string]string{}

	for _, s := range tr.sites {
		tr.Host(s.node).SetIPv6Route(s.hasRoute())

		for _, a := range s.addresses() {
			tr.applyFaultsAt(s, a)
		}
		if s.has(nodeDies) {
			tr.Node(s.node).Kill()
		}
		if s.has(regionIsDrained) {
			drains["region "+string(s.region)] = "until noon"
		}
		if s.has(nodeIsDrained) {
			drains["node "+s.node] = "until noon"
		}

		for _, other := range tr.sites {
			isCut := other.region != s.region && (s.has(isCutOff) || other.has(isCutOff))
			tr.setLink(s.node, other.node, isCut)
			for _, a := range other.addresses() {
				tr.setLink(s.node, a.String(), isCut || (a.Is6() && s.has(ipv6IsLost)))
			}
		}
	}

	tr.mu.Lock()
	tr.drains = drains
	tr.mu.Unlock()

	for _, s := range tr.sites {
		tr.Host(s.node).Rejoin()
	}
}

func (tr *trial) applyFaultsAt(s *site, a netip.Addr) {
	proxy := tr.Server(a.String())

	switch {
	case s.has(proxyDies):
		proxy.Kill()
	case s.has(proxyGives503):
		proxy.Handle(rig.Respond(http.StatusServiceUnavailable, "Back soon"))
	default:
		proxy.Handle(tr.proxy(s.node, a.String()))
	}

	for _, other := range tr.sites {
		if other.region != s.region && s.has(lacksHostnames) {
			tr.lack(a.String(), other.hostname())
		} else {
			tr.divert(a.String(), nil, other.hostname())
		}
	}

	if (a.Is4() && s.has(ipv4AddressDies)) || (a.Is6() && s.has(ipv6AddressDies, ipv6IsLost, ipv6IsRemoved)) {
		proxy.Isolate()
	} else {
		proxy.Rejoin()
	}
}

func (tr *trial) setLink(a, b string, isCut bool) {
	if isCut {
		tr.Between(a, b).Cut()
	} else {
		tr.Between(a, b).Mend()
	}
}

// hears reports whether two nodes run, and can talk. A running node hears itself.
func (tr *trial) hears(a, b *site) bool {
	return !a.has(nodeDies) && !b.has(nodeDies) && (a.region == b.region || (!a.has(isCutOff) && !b.has(isCutOff)))
}

func (tr *trial) playGossip() {
	for _, s := range tr.sites {
		for _, other := range tr.sites {
			state := "dead"
			if tr.hears(s, other) {
				state = "alive"
			}
			if !s.has(nodeDies) {
				tr.Node(s.node).ChangeMember(other.node, func(m *topology.Member) { m.State = state })
			}
		}
	}
}

// measure requests each hostname at each address, as a client.
func (tr *trial) measure() {
	var mu sync.Mutex
	var running sync.WaitGroup

	tr.works = map[target]bool{}
	for _, hostname := range tr.hostnames() {
		for _, a := range tr.addressesWhere(func(netip.Addr) bool { return true }) {
			tr.misses++
			path := fmt.Sprint("/thing/", tr.misses)

			running.Go(func() {
				succeeds := tr.succeeds(target{hostname, a}, path)
				mu.Lock()
				defer mu.Unlock()
				tr.works[target{hostname, a}] = succeeds
			})
		}
	}
	running.Wait()

	for _, s := range tr.sites {
		for _, a := range s.addresses() {
			isInSight := tr.anySite(func(other *site) bool { return tr.hasWayTo(other, a) })
			tr.past[a] = append(tr.past[a], moment{tr.works[target{s.hostname(), a}], isInSight})
		}
	}
}

// hasWayTo reports whether a node in another region runs, and its packets arrive at an address.
func (tr *trial) hasWayTo(s *site, a netip.Addr) bool {
	hasFamily := a.Is4() || (s.hasRoute() && !s.has(ipv6IsLost))
	return s.region != tr.siteOf(a).region && tr.hears(s, tr.siteOf(a)) && hasFamily
}

func (tr *trial) succeeds(t target, path string) bool {
	ctx, cancel := context.WithTimeout(tr.t.Context(), 100*time.Millisecond)
	defer cancel()

	r, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+netip.AddrPortFrom(t.address, 80).String()+path, nil)
	r.Host, r.Close = t.hostname, true

	response, err := tr.Host("client").Client().Do(r)
	if err != nil {
		return false
	}
	response.Body.Close()
	return response.StatusCode == http.StatusOK
}

func (tr *trial) anySite(holds func(*site) bool) bool { return slices.ContainsFunc(tr.sites, holds) }

func (tr *trial) addressesWhere(holds func(netip.Addr) bool) (list []netip.Addr) {
	for _, s := range tr.sites {
		list = append(list, slices.DeleteFunc(s.addresses(), func(a netip.Addr) bool { return !holds(a) })...)
	}
	return list
}

func (tr *trial) siteOf(a netip.Addr) *site {
	return tr.sites[slices.IndexFunc(tr.sites, func(s *site) bool { return s.ipv4 == a || s.ipv6 == a })]
}

// nameServers returns the running nodes. All of them reach the origin, so none responds late.
func (tr *trial) nameServers() []*site {
	return slices.DeleteFunc(slices.Clone(tr.sites), func(s *site) bool { return s.has(nodeDies) })
}

func (tr *trial) hostnames() []string {
	names := []string{canonical}
	for _, s := range tr.sites {
		names = append(names, s.hostname())
	}
	return slices.Compact(names)
}

// places returns the indexes in clientPlaces that have a region.
func (tr *trial) places() []int { return []int{0, 1, 2}[:len(tr.plan.setups)] }

func (tr *trial) lookUp(server *site, hostname string, qtype uint16, place int) (list []netip.Addr) {
	for _, text := range tr.ask(server.node, hostname, qtype, netip.MustParseAddr(clientPlaces[place].ipv4)).addresses {
		list = append(list, netip.MustParseAddr(text))
	}
	return list
}

// redirectOf returns the region to which a browser is sent from an address, or "".
func (tr *trial) redirectOf(entrance netip.Addr, place int) region.Name {
	browser := clientPlaces[place].ipv4
	if entrance.Is6() {
		browser = clientPlaces[place].ipv6
	}

	response := tr.Server(entrance.String()).From(browser).Get("/", "Host", canonical, "Accept", "text/html")
	location, _ := url.Parse(response.Header.Get("Location"))
	return region.Name(strings.TrimSuffix(location.Hostname(), ".test"))
}
