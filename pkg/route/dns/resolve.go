package dns

import (
	"net/netip"
	"time"

	"github.com/miekg/dns"

	"mirrornet/pkg/util/geo"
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
	r.stranded = s.world.Stranded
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

	// A dataset has its own origins, so this node may be stranded for that dataset alone.
	if n.pool != nil && n.pool.world.Stranded {
		r.stranded = true
	}

	r.Authoritative = true
	isApex := string(name) == n.zone.apex
	w.addRecords(r, n, isApex, from)

	// The name exists, but has no record of this type (NODATA). The SOA record tells the resolver how long to remember
	// that.
	if len(r.Answer) == 0 && r.Rcode == dns.RcodeSuccess {
		r.Ns = append(r.Ns, w.soa(r, s.zoneForNoData(n.zone, q.qtype, isApex)))
	}
}

// zoneForNoData returns the zone whose SOA record goes into a NODATA response for a name in z.
func (s *snapshot) zoneForNoData(z *zone, qtype uint16, isApex bool) *zone {
	if qtype != dns.TypeDS || !isApex {
		return z
	}

	// The DS records of an apex belong to the parent zone (RFC 4035 §3.1.4.1). If this server has that zone too, the
	// denial comes from there.
	parentName := parent(z.apex)
	if parentZone := s.zoneOf(parentName, labels(parentName)); parentZone != nil {
		return parentZone
	}
	return z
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
func (w *worker) addRecords(r *response, n *entry, isApex bool, from netip.Addr) {
	// The name exists only because there are names below it.
	if n.kind == nonTerminal {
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
func (w *worker) addAddresses(r *response, n *entry, from netip.Addr) {
	// A resolver may pass on its client's subnet. Otherwise the resolver's own address stands for the client.
	client, hasSubnet := from, r.q.subnet.bits > 0
	if hasSubnet {
		client = r.q.subnet.addr.Unmap()
	}

	var place geo.Place
	if w.Locator != nil {
		place = w.Locator.Locate(client)
	}

	askedFamily, otherFamily := n.pool.familiesOf(n.hostname).forType(r.q.qtype)

	var addresses ipList
	dependsOnClient := true
	if n.kind == regional {
		// A region's hostname leads to that region while it accepts clients. If it is down, closed, draining or
		// retired, the name leads to the client's nearest region that can serve it.
		addresses, dependsOnClient = askedFamily.forRegionalName(n.region, otherFamily, client, place)
	} else {
		// Any other name always leads to the client's nearest region that can serve it.
		addresses = askedFamily.choose(client, place)
	}

	// This node knows no address for the name, as for a dataset without nodes. SERVFAIL makes the resolver ask another
	// server, which may know some.
	if !askedFamily.hasAddress() && !otherFamily.hasAddress() {
		r.Authoritative, r.Rcode = false, dns.RcodeServerFailure
		return
	}

	// The name has working addresses only in the other family. NODATA makes the client use those.
	if addresses == nil {
		return
	}

	// The scope tells the resolver for which other clients it may reuse the cached response.
	if dependsOnClient && hasSubnet {
		r.scope = w.scopeOf(r.q, n.pool, client)
	}
	w.addRotated(r, addresses)
}

// scopeOf returns how many leading bits of the client's address decide the response (RFC 7871 §7.2.1). That may be more
// than the query's subnet has.
func (w *worker) scopeOf(q *query, p *pool, client netip.Addr) int {
	var samePlace netip.Prefix
	if w.Locator != nil {
		samePlace = w.Locator.Network(client)
	}

	scope := p.scopes.of(client, samePlace)
	if q.subnet.addr.Is4In6() { // the scope counts bits of the IPv6 form
		scope += 96
	}
	return scope
}

// addRotated adds up to maxAddresses records. The query's random ID picks the first, which spreads the clients evenly
// over the region's nodes.
func (w *worker) addRotated(r *response, addresses ipList) {
	header := r.header(r.q.qtype, w.ttlOf(r))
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
