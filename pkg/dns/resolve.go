package dns

import (
	"context"
	"log/slog"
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

// A worker serves one query at a time and reuses its buffers.
type worker struct {
	*Server
	counts   *counts
	query    query
	response response
	records  records
	lower    [maxName + 1]byte
	out      []byte
}

func (s *Server) worker(c *counts) *worker {
	return &worker{Server: s, counts: c, out: make([]byte, 2048)}
}

// respond returns the response to a packet, or nil to drop it. The result is valid until the next call.
// The source address from may be spoofed, unless the query came over TCP or has a valid cookie.
func (w *worker) respond(packet []byte, from netip.Addr, tcp bool, now time.Time) []byte {
	q, r := &w.query, &w.response
	rcode, ok := q.parse(packet)
	if !ok {
		w.counts.ignored.Add(1)
		return nil
	}

	verified := tcp || (q.cookie != nil && w.cookies.good(q.cookie, from, now))
	limited := !verified && !w.limit.Load().take(from, now)
	// Half of the limited queries are dropped. The others get a truncated response, so real clients retry over TCP.
	if limited && q.id%2 == 0 {
		w.counts.dropped.Add(1)
		return nil
	}

	r.reset(q, rcode)
	switch {
	case limited:
		w.counts.slipped.Add(1)
		r.Truncated = true
	case rcode == dns.RcodeSuccess && q.question != nil: // a query without a question only requests a cookie
		w.resolve(r, from)
	}
	if q.edns {
		r.Extra = append(r.Extra, w.opt(r, from, now))
	}

	out, err := w.pack(r, tcp)
	if err != nil {
		w.Logger.Error("dns: cannot encode a response", "name", r.name, "error", err)
		return nil
	}

	w.counts.query(q.qtype, q.question != nil, r.Rcode, tcp)
	if w.Logger.Enabled(context.Background(), slog.LevelDebug) {
		w.log(r, from, tcp, len(out))
	}
	return out
}

// resolve looks up the question and fills in the response code and the records.
func (w *worker) resolve(r *response, from netip.Addr) {
	q, s := r.q, w.current.Load()
	r.Rcode = checkQuestion(q)
	if r.Rcode != dns.RcodeSuccess {
		return
	}
	lower := w.lower[:copy(w.lower[:], q.name)]
	for i, c := range lower { // label lengths are below 'A'
		if c >= 'A' && c <= 'Z' {
			lower[i] = c + 'a' - 'A'
		}
	}
	if w.resolveChallenge(r, lower) {
		return
	}
	n := s.names[string(lower)]
	if n == nil {
		z := s.zoneOf(string(lower), q.labels)
		if z == nil {
			r.Rcode = dns.RcodeRefused
			return
		}
		r.Authoritative, r.Rcode = true, dns.RcodeNameError
		r.Ns = append(r.Ns, w.soa(r, z))
		return
	}

	r.Authoritative = true
	apex := len(lower) == len(n.zone.apex)
	switch {
	case n.kind == empty:
	case n.kind == alias:
		r.add(&dns.CNAME{Hdr: r.header(dns.TypeCNAME, w.TTL), Target: r.matchCase(n.target)})
	case q.qtype == dns.TypeA || q.qtype == dns.TypeAAAA:
		w.addresses(r, n, from)
	case q.qtype == dns.TypeANY: // the minimal response of RFC 8482 §4.2
		r.add(&dns.HINFO{Hdr: r.header(dns.TypeHINFO, w.TTL), Cpu: "RFC8482"})
	case q.qtype == dns.TypeSOA && apex:
		r.add(w.soa(r, n.zone))
	case q.qtype == dns.TypeNS && apex:
		for _, server := range n.zone.servers {
			r.add(&dns.NS{Hdr: r.header(dns.TypeNS, serverTTL), Ns: r.matchCase(server)})
		}
	}
	if len(r.Answer) == 0 && r.Rcode == dns.RcodeSuccess { // NODATA
		z := n.zone
		if q.qtype == dns.TypeDS && apex { // DS records belong to the parent zone (RFC 4035 §3.1.4.1)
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

// addresses adds the A or AAAA records for the client subnet or, if the query has no subnet, for the resolver.
func (w *worker) addresses(r *response, n *node, from netip.Addr) {
	client, hasSubnet := from, r.q.subnet.bits > 0
	if hasSubnet {
		client = r.q.subnet.addr.Unmap()
	}

	var place geo.Place
	if w.Locator != nil {
		place = w.Locator.Locate(client)
	}

	f, other := &n.pool.families[0], &n.pool.families[1]
	if r.q.qtype == dns.TypeAAAA {
		f, other = other, f
	}
	var h hosts
	byClient := true
	if n.kind == own {
		h, byClient = f.ofRegion(n.region, other, client, place, n.zone.host)
	} else {
		h = f.choose(client, place, n.zone.host)
	}

	if h == nil {
		if other.last == nil { // this node knows no address, but another server may
			r.Authoritative, r.Rcode = false, dns.RcodeServerFailure
		}
		return
	}

	if byClient && hasSubnet {
		var network netip.Prefix
		if w.Locator != nil {
			network = w.Locator.Network(client)
		}
		r.scope = n.pool.scopes.of(client, network)
		if r.q.subnet.addr.Is4In6() { // the scope counts bits of the IPv6 form
			r.scope += 96
		}
	}

	header := r.header(r.q.qtype, w.TTL)
	for i := range min(len(h), maxAddresses) {
		ip := h[(int(r.q.id)+i)%len(h)] // the random query ID rotates the addresses evenly
		if r.q.qtype == dns.TypeA {
			w.records.a[i] = dns.A{Hdr: header, A: ip}
			r.add(&w.records.a[i])
		} else {
			w.records.aaaa[i] = dns.AAAA{Hdr: header, AAAA: ip}
			r.add(&w.records.aaaa[i])
		}
	}
}

func (w *worker) log(r *response, from netip.Addr, tcp bool, size int) {
	attrs := []any{
		"client", from.String(), "name", r.name, "type", dns.Type(r.q.qtype).String(),
		"rcode", rcodeName(r.Rcode), "tcp", tcp, "bytes", size,
	}
	if s := r.q.subnet; s.bits > 0 {
		attrs = append(attrs, "subnet", netip.PrefixFrom(s.addr, int(s.bits)).String(), "scope", r.scope)
	}
	w.Logger.Debug("dns query", attrs...)
}
