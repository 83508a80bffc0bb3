package dns

import (
	"net/netip"
	"slices"
)

// An exception is a situation in which DNS gives some client no working address. It is told by the plan alone: by what
// the regions have, and what has happened to them.
type exception struct {
	situation string
	applies   func(viewpoint) bool
	dns       treatment // only this breach is excused

	example plan
	answers string // of each name server in the example, as answersForAsia writes them
}

// A treatment is what DNS does with an address, against the promise.
type treatment int

const (
	// The address is dead, and DNS gives it.
	isGiven treatment = iota
	// The IPv6 address works, and DNS gives no AAAA record in its place. Clients with IPv4 still get a working address.
	isLeftOut
	// The address works, and the name server takes it for dead. Lacking others, it gives any, or no AAAA record.
	isUnknown
)

func (t treatment) covers(breach treatment, a netip.Addr) bool {
	if breach == isLeftOut {
		return a.Is6() && t != isGiven
	}
	return t == breach
}

// A viewpoint is an address, as a name server considers it for a hostname.
type viewpoint struct {
	*trial
	server   *site
	hostname string
	address  netip.Addr
	owner    *site
}

func two(europe, asia setup, events ...event) plan {
	return plan{setups: []setup{europe, asia}, events: events}
}

// exceptions is set in init, because one of them refers to the others.
var exceptions []exception

func init() {
	exceptions = []exception{
		// DNS cannot tell a client with only IPv6 from one with both. Another region's IPv6 address would draw the latter
		// away from a region that serves them.
		{
			situation: "the hostname's region serves only IPv4",
			applies: func(v viewpoint) bool {
				return v.owner.hostname() != v.hostname && v.anySite(v.servesHostnameOverIPv4)
			},
			dns:     isLeftOut,
			example: two(fullIPv6, noIPv6AtAll, event{nodeRestarts, 0, 1}),
			answers: "europe-1: asia-1/4, asia-1: asia-1/4",
		},

		// It looks like a working node behind a firewall that admits only clients. The operator gets a warning.
		{
			situation: "a node's addresses have been dead ever since another region could try them",
			applies:   func(v viewpoint) bool { return !slices.ContainsFunc(v.owner.addresses(), v.wasReached) },
			dns:       isGiven,
			example:   two(noIPv6AtAll, noIPv6AtAll, event{proxyDies, 1, 0}),
			answers:   "europe-1: asia-1/4!, asia-1: asia-1/4!",
		},

		// So it looks to the regions that are left.
		{
			situation: "an IPv4 address has been dead from the start, and the regions with IPv6 are gone",
			applies: func(v viewpoint) bool {
				return v.address.Is4() && v.wasAlwaysDead(v.address) && !v.isInSight(v.owner.ipv6)
			},
			dns: isGiven,
			example: plan{setups: []setup{onlyRoute, fullIPv6, noIPv6AtAll},
				events: []event{{ipv4AddressDies, 1, 0}, {nodeDies, 0, 1}}},
			answers: "asia-1: asia-1/4! asia-1/6, america-1: asia-1/4! asia-1/6",
		},

		// Nobody can notice. The address may well be alive, as it usually is in such a network.
		{
			situation: "an IPv6 address dies alone, and no other region has IPv6",
			applies: func(v viewpoint) bool {
				return v.address.Is6() && !v.wasInSightWhileDead(v.address) && !v.diedInSight(v.owner.ipv4)
			},
			dns:     isGiven,
			example: two(noIPv6AtAll, fullIPv6, event{ipv6AddressDies, 1, 1}),
			answers: "europe-1: asia-1/4 asia-1/6!, asia-1: asia-1/4 asia-1/6!",
		},

		// A node that has never reached any IPv6 address cannot tell whether its own route works.
		{
			situation: "an IPv6 address has been dead from the start, and no other region has one of its own",
			applies: func(v viewpoint) bool {
				hasOwn := func(s *site) bool { return s.setup == fullIPv6 && v.hasWayTo(s, v.address) }
				return v.address.Is6() && v.wasAlwaysDead(v.address) && !v.anySite(hasOwn) && !v.diedInSight(v.owner.ipv4)
			},
			dns:     isGiven,
			example: two(onlyRoute, fullIPv6, event{ipv6AddressDies, 1, 0}),
			answers: "europe-1: asia-1/4 asia-1/6!, asia-1: asia-1/4 asia-1/6!",
		},

		// Its finding on the address gives way to that on its own route, and no other sign is left.
		{
			situation: "the only region that has seen an IPv6 address die loses its IPv6 route",
			applies: func(v viewpoint) bool {
				hasLostRoute := func(s *site) bool { return s.region != v.owner.region && s.has(routeIsRemoved, ipv6IsRemoved) }
				return v.address.Is6() && !v.isInSight(v.address) && v.anySite(hasLostRoute) && !v.diedInSight(v.owner.ipv4)
			},
			dns:     isGiven,
			example: two(onlyRoute, fullIPv6, event{ipv6AddressDies, 1, 1}, event{routeIsRemoved, 0, 2}),
			answers: "europe-1: asia-1/4 asia-1/6!, asia-1: asia-1/4 asia-1/6!",
		},

		// A balancer takes a drained node out, so a failure at its address must not close that address. It is given only
		// as a last resort. To withhold it would take all AAAA records away in each drain of the only node with IPv6.
		{
			situation: "the address of a drained node dies",
			applies:   func(v viewpoint) bool { return v.owner.has(nodeIsDrained) },
			dns:       isGiven,
			example:   two(noIPv6AtAll, fullIPv6, event{nodeIsDrained, 1, 1}, event{proxyGives503, 1, 2}),
			answers:   "europe-1: europe-1/4 asia-1/6!, asia-1: europe-1/4 asia-1/6!",
		},

		// Nobody can notice a death, or a repair, and many clients have nothing but IPv4.
		{
			situation: "an IPv4 address is dead, and no other region is in touch",
			applies:   func(v viewpoint) bool { return v.address.Is4() && !v.isInSight(v.address) },
			dns:       isGiven,
			example:   two(noIPv6AtAll, noIPv6AtAll, event{isCutOff, 1, 1}, event{ipv4AddressDies, 1, 2}),
			answers:   "europe-1: europe-1/4, asia-1: asia-1/4!",
		},

		// It looks like a stopped proxy. A dead address would stop all clients that have both families.
		{
			situation: "a node's IPv4 address dies alone, and no other region has IPv6",
			applies: func(v viewpoint) bool {
				return v.address.Is6() && !v.isInSight(v.address) && v.diedInSight(v.owner.ipv4)
			},
			dns:     isUnknown,
			example: two(noIPv6AtAll, fullIPv6, event{ipv4AddressDies, 1, 1}),
			answers: "europe-1: europe-1/4, asia-1: europe-1/4",
		},

		// It looks like a node that has lost IPv6 altogether.
		{
			situation: "a node loses its IPv6 route but its proxy does not, and no other region has IPv6",
			applies: func(v viewpoint) bool {
				return v.address.Is6() && !v.isInSight(v.address) && v.owner.has(routeIsRemoved)
			},
			dns:     isUnknown,
			example: two(onlyProxy, fullIPv6, event{routeIsRemoved, 1, 1}),
			answers: "europe-1: asia-1/4, asia-1: asia-1/4",
		},

		// They cannot tell their own fault from the death of the address.
		{
			situation: "the other regions with IPv6 lose their IPv6 packets",
			applies: func(v viewpoint) bool {
				losesPackets := func(s *site) bool { return s.region != v.owner.region && s.has(ipv6IsLost) }
				return v.address.Is6() && !v.isInSight(v.address) && v.anySite(losesPackets)
			},
			dns:     isUnknown,
			example: two(fullIPv6, fullIPv6, event{ipv6IsLost, 0, 1}),
			answers: "europe-1: asia-1/4, asia-1: asia-1/4",
		},

		// Nobody can notice the repair. "edge resume" tells the nodes of it.
		{
			situation: "IPv6 is repaired while the other regions with IPv6 are down",
			applies: func(v viewpoint) bool {
				isDown := func(s *site) bool { return s.setup != noIPv6AtAll && s.has(nodeDies) }
				return v.address.Is6() && !v.isInSight(v.address) && v.anySite(isDown) && v.anySite((*site).hasRepairedIPv6)
			},
			dns: isUnknown,
			example: plan{setups: []setup{fullIPv6, fullIPv6}, events: []event{{ipv6AddressDies, 1, 1}, {nodeDies, 0, 2}},
				repaired: true},
			answers: "asia-1: asia-1/4",
		},

		// It takes the nodes beyond the cut for dead.
		{
			situation: "the name server is cut off from the address",
			applies:   func(v viewpoint) bool { return !v.hears(v.server, v.owner) },
			dns:       isUnknown,
			example:   two(noIPv6AtAll, fullIPv6, event{isCutOff, 1, 1}),
			answers:   "europe-1: europe-1/4, asia-1: asia-1/4 asia-1/6",
		},
	}
}

// servesHostnameOverIPv4 reports whether a site takes the clients of the hostname over IPv4, or seems to.
func (v viewpoint) servesHostnameOverIPv4(s *site) bool {
	if s.hostname() != v.hostname || s.isDrained() || s.has(nodeDies) {
		return false
	}

	v.address, v.owner = s.ipv4, s
	seemsAlive := func(e exception) bool { return e.dns == isGiven && e.applies(v) }
	return v.works[target{v.hostname, s.ipv4}] || slices.ContainsFunc(exceptions, seemsAlive)
}

func (tr *trial) isInSight(a netip.Addr) bool { return a.IsValid() && tr.past[a][tr.step].isInSight }

// wasReached reports whether an address has ever been alive in sight of another region.
func (tr *trial) wasReached(a netip.Addr) bool {
	return slices.Contains(tr.past[a], moment{isAlive: true, isInSight: true})
}

func (tr *trial) wasAlwaysDead(a netip.Addr) bool {
	return !slices.ContainsFunc(tr.past[a], func(m moment) bool { return m.isAlive })
}

func (tr *trial) wasInSightWhileDead(a netip.Addr) bool {
	return slices.Contains(tr.past[a], moment{isAlive: false, isInSight: true})
}

// diedInSight reports whether an address is dead, and another region has had it in sight before and since.
func (tr *trial) diedInSight(a netip.Addr) bool {
	return tr.wasReached(a) && tr.past[a][tr.step] == moment{isAlive: false, isInSight: true}
}
