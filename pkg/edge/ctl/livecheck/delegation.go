package livecheck

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// Delegation describes the network's side of DNS, with which the published records are compared.
type Delegation struct {
	Zones []string // the hostnames that need NS records
	Names []string // of the name servers; empty if they are unknown
	// Addresses are those at which each region answers DNS. A region is missing if none of its nodes runs.
	Addresses map[region.Name][]netip.Addr
}

// AnswersDNS reports whether a running node is a name server.
func (d Delegation) AnswersDNS() bool {
	for _, addresses := range d.Addresses {
		if len(addresses) > 0 {
			return true
		}
	}
	return false
}

// A standing tells what a published address is to the network. Only the last one fails the check.
type standing int

const (
	working  standing = iota // a node answers there, directly or behind a load balancer
	silent                   // it is a node's, but does not answer
	leaving                  // it is a node's, but its region is removed or retired
	foreign                  // another name server answers for the zone there
	untried                  // it is no node's, and this machine could not ask it
	doubtful                 // it does not answer, and may belong to a node that is down
	stale                    // it does not answer, and is provably no node's
)

// A checkedAddress is an address record of a name server, after a query to it.
type checkedAddress struct {
	netip.Addr
	standing standing
	region   region.Name // empty unless it is a node's
	err      error       // of the query
	owners   []string    // the nodes and regions to which a doubtful address may belong
}

// A checkedServer is a name server in the delegation of one zone.
type checkedServer struct {
	publishedServer
	checked []checkedAddress
}

// checkDelegation compares what the parent zones publish with the nodes that answer DNS. A wrong record goes unnoticed
// while another name server works, and then takes all hostnames down in that server's outage.
func (c *checker) checkDelegation(ctx context.Context) []Result {
	if !c.Delegation.AnswersDNS() {
		return nil
	}

	reader := &parentReader{checker: c, zones: outermost(c.Delegation.Zones)}
	byZone := each(reader.zones, func(zone string) []Result { return c.judgeDelegation(ctx, reader.read(ctx, zone)) })

	// The zones usually share their name servers, and so their faults.
	var results []Result
	for i, zone := range reader.zones {
		for _, r := range byZone[i] {
			results = merge(results, r.of("delegation", plain(zone)))
		}
	}
	return results
}

// outermost returns the zones that lie below no other. The edges themselves answer for the rest.
func outermost(hostnames []string) (zones []string) {
	for _, host := range hostnames {
		isBelow := slices.ContainsFunc(hostnames, func(other string) bool { return strings.HasSuffix(host, "."+other) })
		if !isBelow {
			zones = append(zones, dns.CanonicalName(host))
		}
	}
	return zones
}

// merge adds r to the result that says the same of other subjects, or else to the list.
func merge(results []Result, r Result) []Result {
	i := slices.IndexFunc(results, func(other Result) bool { return other.Detail == r.Detail && other.Advice == r.Advice })
	if i < 0 {
		return append(results, r)
	}

	same := &results[i]
	same.Subject += ", " + r.Subject
	same.Delete = union(same.Delete, r.Delete, strings.Compare)
	same.Add = union(same.Add, r.Add, strings.Compare)
	return results
}

func (c *checker) judgeDelegation(ctx context.Context, d delegation) []Result {
	if d.err != nil {
		return []Result{warning("the delegation was not checked, because %v", d.err).
			advise("Let this machine reach port 53 of other servers, or check from another machine. " +
				"To try another resolver, give --resolver.")}
	}

	results := c.judgeServers(ctx, d)
	if d.differ {
		results = append(results, warning("the parent zone's servers give different NS records").
			advise("If you have just changed them, check again later. Otherwise tell your DNS provider."))
	}
	if len(d.unasked) > 0 {
		results = append(results, warning("a server of the parent zone was not checked: %s", list(d.unasked)).
			advise("Check again later. If it stays so, tell your DNS provider."))
	}
	return results
}

// judgeServers compares the name servers of one zone with the network.
func (c *checker) judgeServers(ctx context.Context, d delegation) []Result {
	if len(d.servers) == 0 {
		return []Result{c.adviseDelegating(warning("not delegated, so DNS cannot lead clients past a failed region"), d)}
	}

	var names []string
	for _, s := range d.servers {
		names = append(names, plain(s.name))
	}

	servers := each(d.servers, func(s publishedServer) checkedServer {
		addresses := s.addresses[:min(len(s.addresses), maxAddresses)]
		return checkedServer{s, each(addresses, func(a netip.Addr) checkedAddress { return c.checkAddress(ctx, d.zone, a) })}
	})

	// The operator may keep the hostname at a provider on purpose, and that provider's faults are not the network's.
	if c.belongToOthers(servers) {
		return []Result{c.adviseDelegating(warning("delegated to %s, where no node answers", list(names)), d)}
	}

	c.doubtStale(ctx, d.zone, servers)
	faults := c.describeFaults(d.zone, servers)
	if len(faults) == 0 {
		return []Result{ok("delegated to %s", list(names))}
	}
	return faults
}

// adviseDelegating adds the records that delegate a zone to the network.
func (c *checker) adviseDelegating(r Result, d delegation) Result {
	const innerView = "If this machine sees an inner view of the zone, give a public resolver as --resolver. "

	if len(c.Delegation.Names) == 0 {
		return r.advise(innerView+"Otherwise add the records that %s prints on a node that answers DNS.",
			problem.Command("edge check"))
	}

	for _, name := range c.serverNames() {
		r.Add = append(r.Add, serverRecord(d.zone, name))
	}
	return r.advise(innerView+
		"Otherwise put these records in the place of each hostname's own, at your DNS provider. "+
		"The name servers need address records too, which %s prints.",
		problem.Command("edge check"))
}

// serverNames returns the names of the network's name servers, as records have them.
func (c *checker) serverNames() (names []string) {
	for _, name := range c.Delegation.Names {
		names = append(names, dns.CanonicalName(name))
	}
	return names
}

// belongToOthers reports whether a zone's name servers were never meant to be the network's.
func (c *checker) belongToOthers(servers []checkedServer) bool {
	var hasOurName, hasForeign bool
	for _, s := range servers {
		// Its addresses are unknown, so they may be the nodes'.
		if s.err != nil {
			return false
		}
		if slices.ContainsFunc(s.checked, func(a checkedAddress) bool { return a.region != "" }) {
			return false
		}

		hasOurName = hasOurName || slices.Contains(c.serverNames(), s.name)
		hasForeign = hasForeign || s.has(foreign)
	}
	return hasForeign || !hasOurName
}

// with returns the server's addresses that have a standing.
func (s checkedServer) with(wanted standing) (addresses []netip.Addr) {
	for _, a := range s.checked {
		if a.standing == wanted {
			addresses = append(addresses, a.Addr)
		}
	}
	return addresses
}

func (s checkedServer) has(wanted standing) bool { return len(s.with(wanted)) > 0 }

// checkAddress asks a published address for the zone, and decides what it is to the network.
func (c *checker) checkAddress(ctx context.Context, zone string, address netip.Addr) checkedAddress {
	a := checkedAddress{Addr: address}
	a.region, a.err = c.askForZone(ctx, zone, address)
	for name, addresses := range c.Delegation.Addresses {
		if slices.Contains(addresses, address) {
			a.region = name
		}
	}

	isOurs := a.region != ""
	wasAsked := !errors.Is(a.err, errNoRoute) && !errors.Is(a.err, errNoTime)
	switch {
	case isOurs && !c.isActive(a.region):
		a.standing = leaving
	case isOurs && a.err != nil && wasAsked:
		a.standing = silent
	case isOurs:
		a.standing = working
	case a.err == nil:
		a.standing = foreign
	case !wasAsked:
		a.standing = untried
	default:
		a.standing = stale
	}
	return a
}

// askForZone returns an error unless an address answers for a zone. If a node has replied, it returns that node's
// region too. So a load balancer counts as the node behind it.
func (c *checker) askForZone(ctx context.Context, zone string, address netip.Addr) (region.Name, error) {
	reply, err := c.exchange(ctx, port53(address), question(zone, dns.TypeSOA))
	if err != nil {
		return "", err
	}

	node, _ := member(c.Node.Report, senderOf(reply))
	err = checkRcode(reply)
	if err == nil && !reply.Authoritative {
		err = errNotAuthoritative
	}
	return node.Region, err
}

// senderOf returns the name that a server gives itself (RFC 5001), or "".
func senderOf(reply *dns.Msg) string {
	edns := reply.IsEdns0()
	if edns == nil {
		return ""
	}

	for _, option := range edns.Option {
		if id, isID := option.(*dns.EDNS0_NSID); isID {
			name, _ := hex.DecodeString(id.Nsid) // the library has encoded it
			return string(name)
		}
	}
	return ""
}

// isActive reports whether a region belongs to the network, and is not retired.
func (c *checker) isActive(name region.Name) bool {
	r := c.Node.region(name)
	return r.Name != "" && r.State != string(region.Retired)
}

// doubtStale makes the stale addresses doubtful if a node that is down would explain their silence.
func (c *checker) doubtStale(ctx context.Context, zone string, servers []checkedServer) {
	if !slices.ContainsFunc(servers, func(s checkedServer) bool { return s.has(stale) }) {
		return
	}

	owners := c.unaccounted()
	if len(owners) == 0 {
		owners = c.silentRegions(ctx, zone, servers)
	}
	if len(owners) == 0 {
		return
	}

	for _, s := range servers {
		for i := range s.checked {
			if a := &s.checked[i]; a.standing == stale {
				a.standing, a.owners = doubtful, owners
			}
		}
	}
}

// silentRegions names the regions that the records lack, and that do not answer at their own addresses either. A load
// balancer in front of such a region is as silent as an address that was given up.
func (c *checker) silentRegions(ctx context.Context, zone string, servers []checkedServer) (names []string) {
	isSilent := each(c.Node.Regions, func(r status.Region) bool {
		missing, under := missingAddresses(servers, r.Name, c.Delegation.Addresses[r.Name])
		if len(missing) == 0 || under != nil || !c.isActive(r.Name) {
			return false
		}

		checked := each(missing, func(a netip.Addr) checkedAddress { return c.checkAddress(ctx, zone, a) })
		return !slices.ContainsFunc(checked, func(a checkedAddress) bool { return a.err == nil })
	})

	for i, r := range c.Node.Regions {
		if isSilent[i] {
			names = append(names, fmt.Sprintf("region %s", r.Name))
		}
	}
	return names
}

// unaccounted names the nodes and regions whose addresses are unknown. Only a running node tells its addresses.
func (c *checker) unaccounted() (names []string) {
	hasTold := map[string]bool{c.Node.Node: true}
	for _, holder := range c.Node.Keys {
		hasTold[holder.Node] = true
	}

	isNamed := map[region.Name]bool{}
	for _, n := range c.Node.Nodes {
		isRunning := n.Membership == string(gossip.Alive) || n.Membership == string(gossip.Suspect)
		if n.Absent || (isRunning && !hasTold[n.Name]) {
			names = append(names, n.Name)
			isNamed[n.Region] = true
		}
	}

	for _, r := range c.Node.Regions {
		_, hasNodes := c.Delegation.Addresses[r.Name]
		if !hasNodes && !isNamed[r.Name] && c.isActive(r.Name) {
			names = append(names, fmt.Sprintf("region %s", r.Name))
		}
	}

	// A node that has lost its state folder, and reaches no other, does not even know their names.
	if len(names) == 0 && c.Node.Alone {
		names = append(names, "the other nodes")
	}
	return names
}
