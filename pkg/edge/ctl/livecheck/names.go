package livecheck

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"net/url"
	"slices"

	"github.com/miekg/dns"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

// maxAddresses limits the addresses of one name that are checked.
const maxAddresses = 16

var errNoAddress = errors.New("the name has no address")

// resolve returns the addresses that a client gets for host, IPv4 first.
func (c *checker) resolve(ctx context.Context, host string) ([]netip.Addr, error) {
	literal, err := netip.ParseAddr(host)
	if err == nil {
		return []netip.Addr{literal}, nil
	}
	if isLoopback(host) { // browsers and curl do not look these names up
		return []netip.Addr{c.loopback()}, nil
	}

	found, err := c.lookUp(ctx, host)
	if err != nil {
		return nil, err
	}
	if len(found) == 0 {
		return nil, errNoAddress
	}

	for i := range found {
		found[i] = found[i].Unmap()
	}
	slices.SortFunc(found, netip.Addr.Compare)
	found = slices.Compact(found)
	return found[:min(len(found), maxAddresses)], nil
}

// loopback returns the address of localhost, in the IP version of the HTTP listener.
func (c *checker) loopback() netip.Addr {
	if hostOf(c.setup.HTTP) == "::1" {
		return netip.IPv6Loopback()
	}
	return netip.AddrFrom4([4]byte{127, 0, 0, 1})
}

// lookUp asks the resolver for both kinds of address. A name that does not exist has none.
func (c *checker) lookUp(ctx context.Context, host string) ([]netip.Addr, error) {
	ctx, cancel := context.WithTimeout(ctx, c.Timeout)
	defer cancel()

	if c.Resolver == "" {
		found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
		if dnsErr, is := errors.AsType[*net.DNSError](err); is && dnsErr.IsNotFound {
			return nil, nil
		}
		return found, err
	}

	// net.Resolver would read /etc/hosts first, which strangers do not have.
	var found []netip.Addr
	for _, kind := range []uint16{dns.TypeA, dns.TypeAAAA} {
		reply, err := c.query(ctx, "udp", c.Resolver, host, kind)
		if err == nil && reply.Truncated {
			reply, err = c.query(ctx, "tcp", c.Resolver, host, kind)
		}
		if err != nil {
			return nil, err
		}
		found = append(found, addressesIn(reply.Answer)...)
	}
	return found, nil
}

// query sends one DNS query. A reply that neither answers nor denies the name is an error.
func (c *checker) query(ctx context.Context, network, server, host string, kind uint16) (*dns.Msg, error) {
	client := dns.Client{Net: network, Timeout: c.Timeout}
	reply, _, err := client.ExchangeContext(ctx, new(dns.Msg).SetQuestion(dns.Fqdn(host), kind), server)
	if err != nil {
		return nil, err
	}

	return reply, checkRcode(reply)
}

func addressesIn(records []dns.RR) (found []netip.Addr) {
	for _, record := range records {
		var ip net.IP
		switch record := record.(type) {
		case *dns.A:
			ip = record.A
		case *dns.AAAA:
			ip = record.AAAA
		}

		a, valid := netip.AddrFromSlice(ip)
		if valid {
			found = append(found, a.Unmap())
		}
	}
	return found
}

// published returns the addresses that the nodes of each region state in their setting addresses.
func (c *checker) published() map[region.Name][]netip.Addr {
	byRegion := map[region.Name][]netip.Addr{c.Node.Region: slices.Clone(c.setup.Addresses)}
	for _, n := range c.Node.Nodes {
		if !n.Self {
			byRegion[n.Region] = append(byRegion[n.Region], c.addressesOf(n)...)
		}
	}
	return byRegion
}

// addressesOf returns what a node states in its setting addresses.
func (c *checker) addressesOf(n status.Node) (addresses []netip.Addr) {
	if n.Self {
		return c.setup.Addresses
	}

	for _, holder := range c.Node.Keys {
		if holder.Node != n.Name {
			continue
		}

		for _, text := range holder.Addresses {
			a, err := netip.ParseAddr(text)
			if err == nil {
				addresses = append(addresses, a)
			}
		}
	}
	return addresses
}

// checkNames checks the DNS records of the regional and canonical hostnames.
func (c *checker) checkNames(context.Context) (results []Result) {
	for _, s := range c.sites() {
		host := s.url.Hostname()
		if !slices.ContainsFunc(results, func(r Result) bool { return r.Subject == host }) {
			results = append(results, c.judgeName(s).of("dns", host))
		}
	}

	if len(results) == 0 {
		return []Result{noURL.of("dns", "")}
	}
	return results
}

func (c *checker) judgeName(s site) Result {
	host := s.url.Hostname()
	switch {
	case isLoopback(host):
		return skipped("the name means each client's own machine")
	case net.ParseIP(host) != nil:
		return skipped("the URL has an address instead of a name")
	case errors.Is(s.err, errNoAddress):
		return failed("%v", s.err).advise("Create an A or AAAA record for %s, or correct the URL in %s.", host, c.fileOf(s))
	case s.err != nil:
		return failed("the lookup fails: %s", c.cause(s.err)).
			advise("Check the name's delegation and its name servers. To try another resolver, give --resolver.")
	}

	published := c.published()
	results := []Result{ok("%s", list(s.addresses))}
	for _, a := range s.addresses {
		results = append(results, c.judgeAddress(s, a, published))
	}

	own := published[c.Node.Region]
	if !s.canonical && slices.ContainsFunc(own, netip.Addr.Is6) && !slices.ContainsFunc(s.addresses, netip.Addr.Is6) {
		results = append(results, c.missingRecord("IPv6", "AAAA", host))
	}
	if !s.canonical && slices.ContainsFunc(own, netip.Addr.Is4) && !slices.ContainsFunc(s.addresses, netip.Addr.Is4) {
		results = append(results, c.missingRecord("IPv4", "A", host))
	}
	return worst(results...)
}

// missingRecord warns that host lacks a kind of record, although the region has an address for it.
func (c *checker) missingRecord(family, kind, host string) Result {
	r := warning("the region has an %s address, but the name has none", family)

	// The edges make a delegated name's records themselves, so one at the provider would have no effect.
	if c.Delegation.AnswersDNS() {
		return r.advise("The edges withhold an address that fails, or whose node takes no clients; see %s and %s. "+
			"Only a name that is not delegated needs a record at your DNS provider.",
			problem.Command("edge regions"), problem.Command("edge members"))
	}
	return r.advise("Create an %s record for %s.", kind, host)
}

// judgeAddress compares one address of a name with those that the nodes publish.
func (c *checker) judgeAddress(s site, a netip.Addr, published map[region.Name][]netip.Addr) Result {
	own := published[c.Node.Region]
	if slices.Contains(own, a) {
		return ok("%s", a)
	}

	for name, addresses := range published {
		if !slices.Contains(addresses, a) {
			continue
		}

		if s.canonical || c.mayStandIn(a) {
			return ok("%s", a)
		}
		return c.adviseLeadingHere(failed("%s is an address of region %s", a, name), "the record")
	}

	switch {
	case a.IsLoopback():
		return warning("%s is a loopback address, which no other machine reaches", a).
			advise("Write a public address into the record. If /etc/hosts has the name, give --resolver to ask DNS.")
	case !s.canonical && len(own) > 0:
		return warning("%s is not among the region's addresses (%s)", a, list(own)).
			advise("Correct the record, or the setting addresses. Ignore this if %s is a load balancer.", a)
	}
	return ok("%s", a)
}

// adviseLeadingHere says what to do about a regional name that leads to another region. what is the thing that points
// there if the name is not delegated.
func (c *checker) adviseLeadingHere(r Result, what string) Result {
	// The edges cannot lead the name to a region whose addresses they do not know.
	if c.Delegation.AnswersDNS() && len(c.published()[c.Node.Region]) == 0 {
		return r.advise("If the name is delegated, write this node's public addresses into the setting addresses, "+
			"and run %s. Otherwise point %s to region %s.",
			problem.Command("edge restart"), what, c.Node.Region)
	}
	return r.advise("Point %s to region %s.", what, c.Node.Region)
}

// mayStandIn reports whether the network's name servers may give the regional name an address a of another region.
func (c *checker) mayStandIn(a netip.Addr) bool {
	if c.failsOver() {
		return true
	}

	// The region keeps its IPv6 clients meanwhile, so an AAAA record must still lead to it.
	return a.Is4() && c.hasLostIPv4()
}

// failsOver reports whether the region takes no clients at all.
func (c *checker) failsOver() bool { return c.region.State != "serving" && c.region.State != "canary" }

// hasLostIPv4 reports whether the region has IPv4 addresses, and takes clients at none of them.
func (c *checker) hasLostIPv4() bool {
	// A region that has only IPv6 by design gets no stand-in.
	if !slices.ContainsFunc(c.published()[c.Node.Region], netip.Addr.Is4) {
		return false
	}
	if c.region.NoIPv4 {
		return true
	}

	// The addresses work, but their nodes may be drained or down, while a node with only IPv6 serves.
	return !slices.ContainsFunc(c.Node.Nodes, func(n status.Node) bool {
		isOut := n.Drained != "" || n.State == string(health.Draining) || n.State == string(health.Unreachable)
		return n.Region == c.Node.Region && !isOut && slices.ContainsFunc(c.addressesOf(n), netip.Addr.Is4)
	})
}

// checkNameServer queries the node's DNS listener over UDP and TCP.
func (c *checker) checkNameServer(ctx context.Context) []Result {
	return []Result{c.judgeNameServer(ctx).of("port dns", c.setup.DNS)}
}

func (c *checker) judgeNameServer(ctx context.Context) Result {
	if c.setup.DNS == "" {
		return skipped("listen.dns.listen is not set")
	}

	var servers []string
	if c.Local {
		servers = append(servers, adminapi.LocalAddress(c.setup.DNS))
	}
	if portOf(c.setup.DNS) == "53" { // another port is a test, or one that a router translates
		for _, a := range c.setup.Addresses {
			servers = append(servers, netip.AddrPortFrom(a, 53).String())
		}
	}
	if len(servers) == 0 {
		return elsewhere
	}

	host := c.servedHostname()
	if host == "" {
		return skipped("the network has no hostname to ask for")
	}

	results := each(servers, func(server string) Result {
		return worst(each([]string{"udp", "tcp"}, func(network string) Result {
			reply, err := c.query(ctx, network, server, host, dns.TypeA)
			_, hasReplied := errors.AsType[rcodeError](err)

			switch {
			case hasReplied:
				return failed("%s over %s: %v for %s", server, network, err, host).
					advise("If another name server has this address, stop it, or correct the setting addresses. " +
						"Otherwise read the node's log.")
			case err != nil:
				return failed("%s over %s: %s", server, network, c.cause(err)).
					advise("Open UDP and TCP port %s in the firewall, and check listen.dns.listen.", portOf(server))
			case !reply.Authoritative:
				return failed("%s is not authoritative for %s", server, host).
					advise("Another name server has this address. Stop it, or correct the setting addresses.")
			}
			return ok("the name server answers over UDP and TCP")
		})...)
	})
	return worst(results...)
}

// servedHostname returns a name that the node's name server must know, or "". A removed region has no hostname, and
// another may have an address in its place.
func (c *checker) servedHostname() string {
	for _, base := range append([]string{"//" + c.region.Host}, c.Node.Canonical...) {
		u, err := url.Parse(base)
		if err == nil && u.Hostname() != "" && net.ParseIP(u.Hostname()) == nil {
			return u.Hostname()
		}
	}
	return ""
}
