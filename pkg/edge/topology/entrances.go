package topology

import (
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
)

// This file lists a region's entrances, and applies the combined findings (witnesses.go) to the region's status.

const entranceEvery = 2 * time.Second // probe interval

// An entrance is where clients connect to a region: each public address, or the URL of a region that lists none.
// Addresses are probed directly, because the network's own DNS points a failed region's hostname at another region. A
// probe by name would then succeed there. The URL is probed only for lack of an address.
type entrance struct {
	// Target describes this node's probes. If this node probes, applyFindings sets Unproven unless own.hasWorked().
	// So that flag also covers "dropped", "resumed" and no finding, not only the finding "unproven".
	health.Target

	node string     // the owner of addr; empty for a URL
	addr netip.Addr // invalid for a URL

	combined finding // the result of all witnesses' findings
	own      finding // this node's finding
	probed   bool    // this node probes the entrance
	resumed  bool    // an operator has run "edge resume" for it

	check hostnameCheck // of an address; see hostnames.go
}

func (e entrance) isURL() bool { return e.node == "" }

// leadsTo reports whether a node is behind the entrance. All nodes of a region are behind its URL.
func (e entrance) leadsTo(n Member) bool {
	if n.Region != e.Region {
		return false
	}
	return e.isURL() || e.node == n.Node
}

// entrancesOf lists a region's entrances, given its running nodes.
func (snap *Snapshot) entrancesOf(r region.Region, nodes []Member, ownAddresses []netip.Addr) (list []entrance) {
	// The URL of a region without nodes may be a stranger's, who must not get probes.
	if len(nodes) == 0 {
		return nil
	}

	regionURL, err := url.Parse(r.URL)
	if err != nil {
		return nil
	}

	for _, n := range nodes {
		addresses := snap.facts[n.Node].Addresses
		if n.Self {
			addresses = ownAddresses
		}
		for _, a := range addresses {
			list = append(list, addressEntrance(r, regionURL, n.Node, a))
		}
	}
	if len(list) > 0 {
		return list
	}

	// A name below .localhost would lead each probe to the prober's own machine.
	if strings.HasSuffix("."+regionURL.Hostname(), ".localhost") {
		return nil
	}
	return []entrance{urlEntrance(r)}
}

func urlEntrance(r region.Region) entrance {
	target := health.Target{
		ID: "url " + string(r.Name), Kind: health.Entrance, Region: r.Name,
		URL: r.URL + HealthPath, Every: entranceEvery,
	}
	return entrance{Target: target}
}

// addressEntrance returns the entrance at a node's address. Like a client, its probes use the scheme, the port and the
// hostname of the region's URL.
func addressEntrance(r region.Region, regionURL *url.URL, node string, a netip.Addr) entrance {
	target := health.Target{
		ID: AddressID(node, a), Kind: health.Entrance, Region: r.Name,
		URL: healthURLAt(a, regionURL), Host: r.Host, Every: entranceEvery,
	}
	return entrance{Target: target, node: node, addr: a}
}

// healthURLAt returns the URL for probes of an address, with the scheme and the port of a public URL.
func healthURLAt(a netip.Addr, public *url.URL) string {
	authority := strings.TrimSuffix(net.JoinHostPort(a.String(), public.Port()), ":") // the port may be empty
	return public.Scheme + "://" + authority + HealthPath
}

// fault describes a failing entrance for the public status, which shows no addresses.
func (e entrance) fault() status.EntranceFault {
	name := "its URL"
	switch {
	case e.addr.Is4():
		name = "an IPv4 address of " + e.node
	case e.addr.Is6():
		name = "an IPv6 address of " + e.node
	}
	return status.EntranceFault{Entrance: name, Cause: e.combined.cause, Closed: e.combined.closes(),
		NoEdge: e.combined.state == works}
}

// observeEntrances records a region's addresses for DNS and its failing entrances for the operator. It closes the
// region to the clients that cannot get in. The region keeps serving whatever reaches it.
func (snap *Snapshot) observeEntrances(name region.Name) {
	var inUse []entrance
	for _, e := range snap.entrances {
		// All datasets share the list of entrances, but a dataset's clients can use only those of its own nodes.
		if e.Region != name || !slices.ContainsFunc(snap.members, e.leadsTo) {
			continue
		}

		hasServingNode := snap.hasServingNodeBehind(e)
		if !e.isURL() {
			address := PublicAddress{Addr: e.addr, Serving: hasServingNode && !e.combined.closes()}
			snap.Addresses[name] = append(snap.Addresses[name], address)
		}
		if snap.drainedNodeAnswersAt(e) {
			snap.Drained = append(snap.Drained, e.addr)
		}

		// An entrance without a serving node gets no clients anyway. It neither keeps the region open, nor deserves a
		// warning of its own.
		if hasServingNode {
			inUse = append(inUse, e)
		}
	}

	lastFault := ""
	for _, e := range inUse {
		if e.combined.cause != "" {
			snap.faults[name] = append(snap.faults[name], e.fault())
			lastFault = e.fault().String()
		}
	}

	s := snap.Status[name]
	ipv4, ipv6 := accessOver(route.IPv4, inUse), accessOver(route.IPv6, inUse)
	switch {
	case ipv4 == someOpen || ipv6 == someOpen:
		// Some clients get in, so only those of a closed family go elsewhere.
		s.NoV4, s.NoV6 = ipv4 == allClosed, ipv6 == allClosed

	case ipv4 == noEntrance && ipv6 == noEntrance:
		// There is nothing to judge.

	default:
		// Every entrance is closed, so no client gets in.
		s.Closed, s.Why = true, lastFault
		s.NoV4, s.NoV6 = true, true
	}
	snap.Status[name] = route.WithObstacles(s, snap.Addresses[name])
}

// hasServingNodeBehind reports whether an entrance leads to a node that takes clients.
func (snap *Snapshot) hasServingNodeBehind(e entrance) bool {
	serving := snap.servingNodes[e.Region]
	if e.isURL() {
		return len(serving) > 0
	}
	return slices.Contains(serving, e.node)
}

// access is the state of a region's entrances for one IP family.
//
//	access      the family's clients
//	noEntrance  are left to route.WithObstacles, which judges them by the region's addresses
//	allClosed   go to another region
//	someOpen    get the region
type access uint8

const (
	noEntrance access = iota
	allClosed
	someOpen
)

// accessOver sums up the entrances of one family. A URL counts for both, because its name may resolve to either.
func accessOver(family route.Family, entrances []entrance) access {
	result := noEntrance
	for _, e := range entrances {
		if !e.isURL() && !family.Has(e.addr) {
			continue
		}

		if !e.combined.closes() {
			return someOpen
		}
		result = allClosed
	}
	return result
}
