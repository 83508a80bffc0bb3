package dns

import (
	"net/netip"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/geo"
)

const (
	// maxAddresses limits the addresses in a response, and so its amplification factor.
	maxAddresses = 4
	// serverTTL is the TTL of NS records, which change only by hand.
	serverTTL = time.Hour
)

// resolve looks up the question and fills in the response code and the records.
func (w *worker) resolve(r *response, from netip.Addr) {
	q, s := r.q, w.current.Load()
	r.Rcode = checkQuestion(q)
	if r.Rcode != dns.RcodeSuccess {
		return
	}

	name := w.toLower(q.name)
	isChallenge := w.resolveChallenge(r, name)
	if isChallenge {
		return
	}

	n := s.names[string(name)]
	if n == nil {
		w.denyName(r, s.zoneOf(string(name), q.labels))
		return
	}

	r.Authoritative = true
	isApex := len(name) == len(n.zone.apex)
	w.addRecords(r, n, isApex, from)

	// The name exists, but has no record of this type (NODATA). The SOA record tells the resolver how long to remember
	// that.
	if len(r.Answer) == 0 && r.Rcode == dns.RcodeSuccess {
		z := n.zone
		if q.qtype == dns.TypeDS && isApex { // DS records belong to the parent zone (RFC 4035 §3.1.4.1)
			if above := s.zoneOf(parent(z.apex), q.labels-1); above != nil {
				z = above
			}
		}
		r.Ns = append(r.Ns, w.soa(r, z))
	}
}

// checkQuestion returns the response code for an unsupported class or type, or else NOERROR.
func checkQuestion(q *query) int {
	if q.class != dns.ClassINET {
		return dns.RcodeRefused
	}
	switch q.qtype {
	case dns.TypeOPT, dns.TypeTSIG, dns.TypeNone:
		return dns.RcodeFormatError
	case dns.TypeTKEY, dns.TypeMAILA, dns.TypeMAILB:
		return dns.RcodeNotImplemented
	}
	return dns.RcodeSuccess
}

// toLower returns a name in wire form in lower case. The result is valid until the next call.
func (w *worker) toLower(name []byte) []byte {
	lower := w.lower[:copy(w.lower[:], name)]
	for i, c := range lower {
		if c >= 'A' && c <= 'Z' { // the bytes that hold the labels' lengths are below 'A'
			lower[i] = c + 'a' - 'A'
		}
	}
	return lower
}

// denyName responds to a name that does not exist here. z is the zone in which it would lie, or nil.
func (w *worker) denyName(r *response, z *zone) {
	// The name belongs to somebody else, and this server is no resolver.
	if z == nil {
		r.Rcode = dns.RcodeRefused
		return
	}

	r.Authoritative, r.Rcode = true, dns.RcodeNameError
	r.Ns = append(r.Ns, w.soa(r, z))
}

// addRecords adds the records of the question's type that a name has.
func (w *worker) addRecords(r *response, n *node, isApex bool, from netip.Addr) {
	// The name exists only because there are names below it.
	if n.kind == empty {
		return
	}

	// An alias answers every type with its CNAME record, and the resolver follows that.
	if n.kind == alias {
		r.add(&dns.CNAME{Hdr: r.header(dns.TypeCNAME, w.TTL), Target: r.matchCase(n.target)})
		return
	}

	switch r.q.qtype {
	case dns.TypeA, dns.TypeAAAA:
		w.addAddresses(r, n, from)
	case dns.TypeANY: // the minimal response of RFC 8482 §4.2
		r.add(&dns.HINFO{Hdr: r.header(dns.TypeHINFO, w.TTL), Cpu: "RFC8482"})
	case dns.TypeSOA:
		if isApex {
			r.add(w.soa(r, n.zone))
		}
	case dns.TypeNS:
		if isApex {
			for _, server := range n.zone.servers {
				r.add(&dns.NS{Hdr: r.header(dns.TypeNS, serverTTL), Ns: r.matchCase(server)})
			}
		}
	}
}

// addAddresses adds the A or AAAA records of the region that should serve the client.
func (w *worker) addAddresses(r *response, n *node, from netip.Addr) {
	// A resolver may pass on its client's subnet. Otherwise the resolver's own address stands for the client.
	client, hasSubnet := from, r.q.subnet.bits > 0
	if hasSubnet {
		client = r.q.subnet.addr.Unmap()
	}

	var place geo.Place
	if w.Locator != nil {
		place = w.Locator.Locate(client)
	}

	askedFamily, otherFamily := &n.pool.families[0], &n.pool.families[1]
	if r.q.qtype == dns.TypeAAAA {
		askedFamily, otherFamily = otherFamily, askedFamily
	}

	// A region's hostname stays with that region while it serves. Any other name leads to the client's nearest region.
	var addresses hosts
	dependsOnClient := true
	if n.kind == own {
		addresses, dependsOnClient = askedFamily.ofRegion(n.region, otherFamily, client, place, n.zone.host)
	} else {
		addresses = askedFamily.choose(client, place, n.zone.host)
	}

	if addresses == nil {
		// If the other family has addresses, the empty response makes the client use those. If this node knows no
		// address at all, SERVFAIL makes the resolver ask another server, which may know some.
		if otherFamily.last == nil {
			r.Authoritative, r.Rcode = false, dns.RcodeServerFailure
		}
		return
	}

	// The resolver must not give this response to clients that would get another one.
	if dependsOnClient && hasSubnet {
		r.scope = w.scopeOf(r.q, n.pool, client)
	}
	w.addRotated(r, addresses)
}

// scopeOf returns how many bits of the query's subnet decide the response (RFC 7871 §7.2.1).
func (w *worker) scopeOf(q *query, p *pool, client netip.Addr) int {
	var network netip.Prefix
	if w.Locator != nil {
		network = w.Locator.Network(client)
	}

	scope := p.scopes.of(client, network)
	if q.subnet.addr.Is4In6() { // the scope counts bits of the IPv6 form
		scope += 96
	}
	return scope
}

// addRotated adds up to maxAddresses records. The query's random ID picks the first, which spreads the clients evenly
// over the region's nodes.
func (w *worker) addRotated(r *response, addresses hosts) {
	header := r.header(r.q.qtype, w.TTL)
	for i := range min(len(addresses), maxAddresses) {
		ip := addresses[(int(r.q.id)+i)%len(addresses)]
		if r.q.qtype == dns.TypeA {
			w.records.a[i] = dns.A{Hdr: header, A: ip}
			r.add(&w.records.a[i])
		} else {
			w.records.aaaa[i] = dns.AAAA{Hdr: header, AAAA: ip}
			r.add(&w.records.aaaa[i])
		}
	}
}
