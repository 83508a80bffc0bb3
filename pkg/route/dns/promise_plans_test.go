package dns

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"mirrornet/pkg/protocol/region"
)

// This file draws the networks and the faults of promise_test.go.

// A plan is a network and its faults.
type plan struct {
	setups   []setup // by index in regionNames
	sibling  bool    // asia has a second node
	events   []event
	repaired bool // in a last step, all faults end that need no restart
}

var regionNames = []region.Name{"europe", "asia", "america"}

// A setup says what a region's nodes have besides IPv4.
type setup string

const (
	noIPv6AtAll setup = "ipv4"
	onlyRoute   setup = "route" // it can connect over IPv6, but lists no such address
	onlyProxy   setup = "proxy" // its proxy has an IPv6 address, and it has no route
	fullIPv6    setup = "ipv6"
)

var setups = []setup{noIPv6AtAll, onlyRoute, onlyProxy, fullIPv6}

// An event is a fault of a region, or of its first node. Step 0 is before the nodes start.
type event struct {
	fault        fault
	region, step int
}

type fault string

const (
	nodeDies        fault = "dies"
	proxyDies       fault = "proxyDies"
	proxyGives503   fault = "gives503"
	ipv4AddressDies fault = "ipv4AddressDies"
	ipv6AddressDies fault = "ipv6AddressDies"
	ipv6IsLost      fault = "losesIPv6Packets" // in both directions, beyond its router
	ipv6IsRemoved   fault = "losesIPv6"        // its route and its address
	routeIsRemoved  fault = "losesRoute"       // its proxy's address still works
	regionIsDrained fault = "regionDrained"
	nodeIsDrained   fault = "nodeDrained"
	isCutOff        fault = "cutOff" // from the other nodes and their addresses, but not from clients or the origin
	nodeRestarts    fault = "restarts"
	lacksHostnames  fault = "lacksHostnames" // its certificate lacks those of the other regions
)

var faults = []fault{nodeDies, proxyDies, proxyGives503, ipv4AddressDies, ipv6AddressDies, ipv6IsLost, ipv6IsRemoved,
	routeIsRemoved, regionIsDrained, nodeIsDrained, isCutOff, nodeRestarts, lacksHostnames}

func (f fault) hitsWholeRegion() bool {
	return f == ipv6IsLost || f == regionIsDrained || f == isCutOff
}

// isPossible reports whether an event can occur in a setup, and differs there from the other faults.
func (e event) isPossible(s setup) bool {
	switch e.fault {
	case nodeRestarts:
		return e.step > 0
	case ipv6AddressDies:
		return s == onlyProxy || s == fullIPv6
	case ipv6IsLost, routeIsRemoved:
		return s == onlyRoute || s == fullIPv6
	case ipv6IsRemoved:
		return s == fullIPv6
	}
	return true
}

func (p plan) String() string {
	name := strings.Trim(fmt.Sprint(p.setups), "[]")
	if p.sibling {
		name += ",sibling"
	}
	for _, e := range p.events {
		name += fmt.Sprintf(",%d:%s %s", e.step, regionNames[e.region], e.fault)
	}
	if p.repaired {
		name += ",repaired"
	}
	return name
}

// Each of notablePlans needs one rule of the product. The short tests run only these.
var notablePlans = []plan{
	two(onlyProxy, onlyProxy, event{regionIsDrained, 1, 1}),
	{setups: []setup{noIPv6AtAll, fullIPv6}, events: []event{{proxyDies, 1, 1}}, repaired: true},
	{setups: []setup{noIPv6AtAll, fullIPv6}, events: []event{{proxyDies, 1, 1}}, sibling: true},
	two(noIPv6AtAll, fullIPv6, event{nodeIsDrained, 1, 1}, event{proxyGives503, 1, 2}),
	two(fullIPv6, fullIPv6, event{ipv4AddressDies, 1, 1}),
	two(fullIPv6, fullIPv6, event{ipv6AddressDies, 1, 0}, event{nodeDies, 0, 1}),
	two(fullIPv6, fullIPv6, event{ipv6IsRemoved, 1, 1}, event{nodeDies, 0, 2}),
	two(fullIPv6, fullIPv6, event{ipv6AddressDies, 1, 1}, event{nodeRestarts, 0, 2}),
	two(noIPv6AtAll, noIPv6AtAll, event{lacksHostnames, 0, 0}, event{regionIsDrained, 1, 1}),
	two(fullIPv6, fullIPv6, event{ipv6IsRemoved, 1, 1}, event{ipv6IsRemoved, 0, 2}, event{nodeDies, 0, 3}),
}

// plansWithOneFault returns every network of two regions with one fault, which comes at the start or later.
func plansWithOneFault() (plans []plan) {
	for _, europe := range setups {
		for _, asia := range setups {
			for _, f := range faults {
				for step := range 2 {
					if e := (event{f, 1, step}); e.isPossible(asia) {
						plans = append(plans, plan{setups: []setup{europe, asia}, events: []event{e}})
					}
				}
			}
		}
	}
	return plans
}

// drawPlans returns networks of two or three regions with two or three faults.
func drawPlans(seed uint64, count int) (plans []plan) {
	random := rand.New(rand.NewPCG(seed, 0))
	choices := slices.Concat(setups, []setup{fullIPv6})

	for range count {
		p := plan{sibling: random.IntN(4) == 0, repaired: random.IntN(8) == 0}
		for range 2 + random.IntN(2) {
			p.setups = append(p.setups, choices[random.IntN(len(choices))])
		}

		events := 2 + random.IntN(4)/3
		for step := random.IntN(2); len(p.events) < events; {
			e := event{faults[random.IntN(len(faults))], random.IntN(len(p.setups)), step}
			if e.isPossible(p.setups[e.region]) {
				p.events = append(p.events, e)
				step += min(1, random.IntN(3))
			}
		}
		plans = append(plans, p)
	}
	return plans
}
