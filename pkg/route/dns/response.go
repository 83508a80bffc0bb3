package dns

import (
	"encoding/hex"
	"net/netip"
	"strings"
	"time"

	"github.com/miekg/dns"
)

// maxUDP is the largest response that avoids fragmentation on common paths (DNS flag day 2020).
const maxUDP = 1232

// A response is a message under construction.
type response struct {
	dns.Msg
	q     *query
	name  string // the question's name, in the sender's letter case
	scope int    // client subnet scope; 0 for a response without addresses (RFC 7871 §7.4)

	stranded bool // see stranded.go
}

// records holds the frequent records of one response, so that a worker does not allocate them for each query.
type records struct {
	a      [maxAddresses]dns.A
	aaaa   [maxAddresses]dns.AAAA
	soa    dns.SOA
	opt    dns.OPT
	cookie dns.EDNS0_LOCAL // EDNS0_COOKIE would convert the bytes to hex and back
	subnet dns.EDNS0_SUBNET
}

// reset starts the response to q, reusing the slices of the previous response.
func (r *response) reset(q *query, rcode int) {
	*r = response{q: q, Msg: dns.Msg{
		MsgHdr:   dns.MsgHdr{Id: q.id, Response: true, Opcode: q.opcode, RecursionDesired: q.rd, Rcode: rcode},
		Compress: true,
		Question: r.Question[:0], Answer: r.Answer[:0], Ns: r.Ns[:0], Extra: r.Extra[:0],
	}}
	if q.question != nil {
		r.name = textName(q.name)
		r.Question = append(r.Question, dns.Question{Name: r.name, Qtype: q.qtype, Qclass: q.class})
	}
}

// add appends a record to the answer section.
func (r *response) add(rr dns.RR) { r.Answer = append(r.Answer, rr) }

// header returns the header of a record for the question's name.
func (r *response) header(rrtype uint16, ttl time.Duration) dns.RR_Header {
	return dns.RR_Header{Name: r.name, Rrtype: rrtype, Class: dns.ClassINET, Ttl: seconds(ttl)}
}

// soa returns the zone's SOA record. Its TTL also applies to negative responses.
func (w *worker) soa(r *response, z *zone) *dns.SOA {
	header := r.header(dns.TypeSOA, w.ttlOf(r))
	header.Name = r.matchCase(z.name)
	w.records.soa = dns.SOA{
		Hdr: header, Ns: r.matchCase(z.servers[0]), Mbox: r.matchCase(z.contact), Serial: z.serial,
		Refresh: seconds(2 * time.Hour), Retry: seconds(15 * time.Minute), Expire: seconds(14 * 24 * time.Hour),
		Minttl: header.Ttl,
	}
	return &w.records.soa
}

// matchCase gives the labels that name shares with the question the question's letter case.
// Resolvers randomize the case, and miekg/dns compresses only suffixes that match exactly.
func (r *response) matchCase(name string) string {
	i, j := len(name), len(r.name)
	for i > 0 && j > 0 {
		k, _ := dns.PrevLabel(name[:i], 1)
		l, _ := dns.PrevLabel(r.name[:j], 1)
		if !strings.EqualFold(name[k:i], r.name[l:j]) {
			break
		}
		i, j = k, l
	}
	if name[i:] == r.name[j:] {
		return name
	}
	return name[:i] + r.name[j:]
}

func seconds(d time.Duration) uint32 { return uint32(d / time.Second) }

// opt returns the OPT record for a query that has one.
func (w *worker) opt(r *response, from netip.Addr, now time.Time) *dns.OPT {
	q, opt := r.q, &w.records.opt
	*opt = dns.OPT{Hdr: dns.RR_Header{Name: ".", Rrtype: dns.TypeOPT}, Option: opt.Option[:0]}
	opt.SetUDPSize(maxUDP)
	opt.SetDo(q.do)
	if r.Rcode == dns.RcodeFormatError || r.Rcode == dns.RcodeBadVers {
		return opt // the query's options may be incomplete
	}
	if q.cookie != nil {
		cookie := &w.records.cookie
		cookie.Code, cookie.Data = dns.EDNS0COOKIE, w.cookies.append(cookie.Data[:0], q.cookie, from, now)
		opt.Option = append(opt.Option, cookie)
	}
	if s := q.subnet; s.sent {
		subnet := &w.records.subnet
		subnet.Family = s.family
		subnet.SourceNetmask = s.bits
		subnet.SourceScope = uint8(r.scope)
		subnet.Address = append(subnet.Address[:0], s.addr.AsSlice()...)
		opt.Option = append(opt.Option, subnet)
	}
	if q.nsid && !r.Truncated {
		opt.Option = append(opt.Option, &dns.EDNS0_NSID{Nsid: hex.EncodeToString([]byte(w.Node))})
	}
	return opt
}

// pack encodes r and truncates it if it exceeds the sender's buffer.
func (w *worker) pack(r *response, tcp bool) ([]byte, error) {
	limit := dns.MaxMsgSize
	if !tcp {
		limit = min(r.q.size, maxUDP)
	}
	out, err := r.PackBuffer(w.out)
	if err != nil || len(out) <= limit {
		return out, err
	}
	// Msg.Truncate would keep some records. The sender retries over TCP, so they would only add amplification.
	r.Answer = nil
	r.Ns = nil
	r.Truncated = true
	w.counts.truncated.Add(1)
	return r.PackBuffer(w.out)
}
