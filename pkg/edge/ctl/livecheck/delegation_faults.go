package livecheck

import (
	"fmt"
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
)

const changeRecords = "At your DNS provider, change these records:"

// An addition holds the addresses of a region that a name server should get.
type addition struct {
	server    string
	region    region.Name
	addresses []netip.Addr
}

// describeFaults returns a result for each fault of a zone's name servers, with the records that mend it.
func (c *checker) describeFaults(zone string, servers []checkedServer) (results []Result) {
	additions := c.planAdditions(servers)

	for _, s := range servers {
		results = append(results, c.describeDoubts(s)...)
		if !c.isWrong(s) && !s.has(leaving) {
			continue
		}

		var gained []netip.Addr
		for _, a := range additions {
			if a.server == s.name {
				gained = append(gained, a.addresses...)
			}
		}
		additions = slices.DeleteFunc(additions, func(a addition) bool { return a.server == s.name })
		results = append(results, c.describeChange(zone, s, gained))
	}

	// The missing regions may be among the addresses that could not be read.
	if slices.ContainsFunc(servers, func(s checkedServer) bool { return s.err != nil }) {
		return results
	}

	for _, a := range additions {
		r := warning("no record leads to the name server of region %s, so it cannot take over from the others", a.region)
		r.Add = addressRecords(a.server, a.addresses)

		isDelegatedTo := slices.ContainsFunc(servers, func(s checkedServer) bool { return s.name == a.server })
		if !isDelegatedTo {
			r.Add = append(r.Add, serverRecord(zone, a.server))
		}
		results = append(results, r.advise(changeRecords))
	}
	return results
}

// isWrong reports whether a name server's records provably contradict the network.
func (c *checker) isWrong(s checkedServer) bool {
	hasNoAddress := len(s.checked) == 0 && s.err == nil
	return s.has(stale) || (hasNoAddress && len(c.unaccounted()) == 0)
}

// describeChange reports a name server whose records must change. gained are the addresses that it should get.
func (c *checker) describeChange(zone string, s checkedServer, gained []netip.Addr) Result {
	name := plain(s.name)
	dead, going := s.with(stale), s.with(leaving)

	var r Result
	switch {
	case len(dead) > 0:
		r = failed("name server %s leads to %s, where no node answers DNS", name, list(dead))
	case len(going) > 0:
		r = warning("name server %s leads to %s, whose region is removed or retired", name, list(going))
	default:
		r = failed("name server %s has no address", name)
	}
	if s.differ {
		r.Detail += "; your provider's servers disagree, so a change may still be spreading"
	}

	// The name would be left without an address. The edges go on giving resolvers a name of listen.dns.names, so that one
	// needs an address, and any region's will do.
	lost := slices.Concat(dead, going)
	isLeftEmpty := len(lost) == len(s.checked) && len(gained) == 0
	if isLeftEmpty && slices.Contains(c.serverNames(), s.name) {
		gained = c.anyNameServer()
	}

	r.Delete = addressRecords(s.name, lost)
	r.Add = addressRecords(s.name, gained)
	if isLeftEmpty && len(gained) == 0 {
		r.Delete = append(r.Delete, serverRecord(zone, s.name))
	}

	// A machine often cannot reach the balancer in front of itself, and the record is then right.
	if len(dead) > 0 {
		return r.advise("If that is a load balancer, which this machine may not reach, check from another node. " +
			"Otherwise change these records at your DNS provider:")
	}
	return r.advise(changeRecords)
}

// anyNameServer returns the addresses of the first region that answers DNS.
func (c *checker) anyNameServer() []netip.Addr {
	for _, r := range c.Node.Regions {
		if addresses := c.Delegation.Addresses[r.Name]; len(addresses) > 0 && c.isActive(r.Name) {
			return addresses
		}
	}
	return nil
}

// describeDoubts warns of all that is amiss with a name server, but does not prove a record wrong.
func (c *checker) describeDoubts(s checkedServer) (results []Result) {
	const checkAgain = "Check again when all nodes run and answer on port 53. For a node that is gone, run %s."
	name := plain(s.name)

	switch {
	case s.err != nil:
		results = append(results, warning("the addresses of name server %s were not checked: %v", name, s.err).
			advise("Compare its records at your DNS provider with those that %s prints.",
				problem.Command("edge check")))
	case len(s.checked) == 0 && !c.isWrong(s):
		results = append(results, warning("name server %s has no address, and the addresses of %s are unknown",
			name, list(c.unaccounted())).advise(checkAgain, problem.Forget))
	}

	for _, a := range s.checked {
		var r Result
		switch a.standing {
		case working, leaving, stale:
			continue
		case silent:
			r = warning("in region %s, and fails: %s", a.region, c.cause(a.err)).
				advise("Check that the node there runs with listen.dns, and that UDP and TCP port 53 are open.")
		case foreign:
			r = warning("where a server answers that is no node of this network").
				advise("Its answers may lead to a failed region. Unless it forwards to a node, delete its record.")
		case untried:
			r = warning("which is no node's address, and was not asked because %v", a.err).
				advise("Unless it is a load balancer in front of a node, delete its record.")
		case doubtful:
			r = warning("which does not answer, and may belong to %s", list(a.owners)).advise(checkAgain, problem.Forget)
		}

		r.Detail = fmt.Sprintf("name server %s leads to %s, %s", name, a.Addr, r.Detail)
		results = append(results, r)
	}
	return results
}

// planAdditions gives a name server to each region that the records lack. Any node can answer under any name, so the
// plan keeps each record that works, even if edge check would print it under another name.
func (c *checker) planAdditions(servers []checkedServer) (additions []addition) {
	// The names with wrong records come first, because those must change anyway.
	var names []string
	kept := map[string]int{} // how many addresses each name will have
	for _, s := range servers {
		if c.isWrong(s) {
			names = slices.Insert(names, 0, s.name)
		} else {
			names = append(names, s.name)
		}

		kept[s.name] = len(s.checked) - len(s.with(stale)) - len(s.with(leaving))
	}
	names = append(names, c.serverNames()...)

	for _, r := range c.Node.Regions {
		missing, under := missingAddresses(servers, r.Name, c.Delegation.Addresses[r.Name])
		switch {
		case len(missing) == 0 || !c.isActive(r.Name):
		case under == nil:
			emptiest := slices.MinFunc(names, func(a, b string) int { return kept[a] - kept[b] })
			kept[emptiest] += len(missing)
			additions = append(additions, addition{emptiest, r.Name, missing})

		// One of the region's addresses has changed. Without a stale record, the operator has left it out on purpose.
		case under.has(stale):
			additions = append(additions, addition{under.name, r.Name, missing})
		}
	}
	return additions
}

// missingAddresses returns those addresses of a region that no name server has, and a name server that leads to the
// region. That is nil if none does.
func missingAddresses(servers []checkedServer, name region.Name, addresses []netip.Addr) (
	missing []netip.Addr, under *checkedServer) {
	missing = union(addresses, nil, netip.Addr.Compare)

	for i, s := range servers {
		missing = slices.DeleteFunc(missing, func(a netip.Addr) bool { return slices.Contains(s.addresses, a) })
		if slices.ContainsFunc(s.checked, func(a checkedAddress) bool { return a.region == name }) {
			under = &servers[i]
		}
	}
	return missing, under
}

// serverRecord returns an NS record, as edge check prints it.
func serverRecord(zone, server string) string { return fmt.Sprintf("%s 3600 IN NS %s", zone, server) }

// addressRecords returns a name server's A and AAAA records, as edge check prints them.
func addressRecords(server string, addresses []netip.Addr) (records []string) {
	for _, a := range addresses {
		kind := "AAAA"
		if a.Is4() {
			kind = "A"
		}
		records = append(records, fmt.Sprintf("%s 3600 IN %s %s", server, kind, a))
	}
	return records
}
