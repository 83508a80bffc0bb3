package dns

import (
	"encoding/binary"
	"net/netip"

	"github.com/miekg/dns"
)

const (
	headerLen = 12
	maxName   = 255 // bytes of a name on the wire, RFC 1035 §2.3.4
	maxLabel  = 63
)

// A query is a parsed message. Its slices point into the packet.
type query struct {
	id       uint16
	opcode   int
	rd       bool
	question []byte // raw name, type and class; nil if absent
	name     []byte // in wire form, with the root label
	labels   int    // labels in name, without the root
	qtype    uint16
	class    uint16

	edns    bool
	version byte
	size    int // the sender's UDP buffer size, at least 512
	do      bool
	subnet  subnet
	cookie  []byte // 8 bytes, or 16 to 40 with a server cookie; nil if absent
	nsid    bool
}

// A subnet is the client subnet option of a query (RFC 7871 §6).
type subnet struct {
	sent   bool
	family uint16 // 1 IPv4, 2 IPv6; 0 with no bits
	bits   byte   // source prefix length
	addr   netip.Addr
}

// parse reads packet into q. If rcode is not 0, the query is rejected, and q holds the fields before the error. reply
// is false for an incomplete header and for a response, since replying to responses could make two servers loop.
//
// dns.Msg.Unpack cannot replace parse. It accepts truncated questions, wrong counts, trailing bytes and client subnets
// of the wrong length, which must get FORMERR. It also drops an OPT record with a bad option, which the error response
// needs. TestMalformed lists the cases.
func (q *query) parse(packet []byte) (rcode int, reply bool) {
	*q = query{}
	if len(packet) < headerLen || packet[2]&0x80 != 0 {
		return 0, false
	}

	q.id = binary.BigEndian.Uint16(packet)
	q.opcode = int(packet[2]>>3) & 0xf
	q.rd = packet[2]&1 != 0
	q.size = dns.MinMsgSize
	var counts [4]int // questions, answers, authority, additional
	for i := range counts {
		counts[i] = int(binary.BigEndian.Uint16(packet[4+2*i:]))
	}

	// A query has one question (RFC 9619), or zero if it only requests a cookie (RFC 7873 §5.4).
	if counts[0] > 1 {
		return q.unlessUnsupported(dns.RcodeFormatError), true
	}
	off := headerLen
	if counts[0] == 1 {
		end, labels := skipName(packet, off, false)
		if end < 0 || len(packet) < end+4 {
			return q.unlessUnsupported(dns.RcodeFormatError), true
		}

		q.name = packet[off:end]
		q.labels = labels
		q.question = packet[off : end+4]
		q.qtype, q.class = binary.BigEndian.Uint16(packet[end:]), binary.BigEndian.Uint16(packet[end+2:])
		off = end + 4
	}

	switch {
	case q.opcode != dns.OpcodeQuery:
		rcode = dns.RcodeNotImplemented
	case q.qtype == dns.TypeAXFR || q.qtype == dns.TypeIXFR: // an IXFR has an authority section
		rcode = dns.RcodeRefused
	case counts[1] != 0 || counts[2] != 0:
		rcode = dns.RcodeFormatError
	}
	if rcode != 0 {
		q.findOPT(packet, off, counts[1]+counts[2], counts[3])
		return rcode, true
	}

	for range counts[3] {
		off, rcode = q.additional(packet, off)
		if rcode != 0 {
			return rcode, true
		}
	}

	if off != len(packet) || (counts[0] == 0 && q.cookie == nil) {
		return dns.RcodeFormatError, true
	}
	if q.version != 0 {
		return dns.RcodeBadVers, true
	}
	return 0, true
}

// unlessUnsupported returns rcode, or NOTIMP if the opcode is not QUERY.
func (q *query) unlessUnsupported(rcode int) int {
	if q.opcode != dns.OpcodeQuery {
		return dns.RcodeNotImplemented
	}
	return rcode
}

// findOPT skips the given number of other records and reads the OPT record of a rejected query. If a query has one, so
// must its response (RFC 6891 §6.1.1).
func (q *query) findOPT(packet []byte, off, others, additional int) {
	for range others {
		off, _ = skipName(packet, off, true)
		if off < 0 || len(packet) < off+10 {
			return
		}
		off += 10 + int(binary.BigEndian.Uint16(packet[off+8:]))
	}
	for range additional {
		var rcode int
		off, rcode = q.additional(packet, off)
		if rcode != 0 {
			return
		}
	}
}

// additional reads one record of the additional section. It skips all types but OPT (RFC 6891 §6.1).
func (q *query) additional(packet []byte, off int) (end, rcode int) {
	name := off
	off, _ = skipName(packet, off, true)
	if off < 0 || len(packet) < off+10 {
		return 0, dns.RcodeFormatError
	}

	rr := packet[off : off+10] // type, class, TTL, length
	off += 10
	end = off + int(binary.BigEndian.Uint16(rr[8:]))
	if end > len(packet) {
		return 0, dns.RcodeFormatError
	}

	if binary.BigEndian.Uint16(rr) != dns.TypeOPT {
		return end, 0
	}
	if q.edns || packet[name] != 0 {
		return 0, dns.RcodeFormatError
	}

	q.edns = true
	q.size = max(dns.MinMsgSize, int(binary.BigEndian.Uint16(rr[2:])))
	q.version, q.do = rr[5], rr[6]&0x80 != 0
	if q.version != 0 {
		return end, 0 // another version may encode options differently
	}

	for data := packet[off:end]; len(data) > 0; {
		if len(data) < 4 {
			return 0, dns.RcodeFormatError
		}
		code, length := binary.BigEndian.Uint16(data), int(binary.BigEndian.Uint16(data[2:]))
		data = data[4:]
		if length > len(data) {
			return 0, dns.RcodeFormatError
		}

		good := true
		switch value := data[:length]; code {
		case dns.EDNS0SUBNET:
			good = !q.subnet.sent && q.subnet.read(value)
		case dns.EDNS0COOKIE:
			// RFC 7873 §5.2.2 gives the lengths. The first of several cookies counts (§5.2).
			good = len(value) == 8 || (len(value) >= 16 && len(value) <= 40)
			if good && q.cookie == nil {
				q.cookie = value
			}
		case dns.EDNS0NSID:
			q.nsid = true
		}
		if !good {
			return 0, dns.RcodeFormatError
		}
		data = data[length:]
	}

	return end, 0
}

// read parses the option and reports whether it is well formed (RFC 7871 §6 and §7.1.2).
func (s *subnet) read(b []byte) bool {
	if len(b) < 4 {
		return false
	}

	family := binary.BigEndian.Uint16(b)
	bits := b[2]
	scope := b[3]
	address := b[4:]
	if scope != 0 || len(address) != (int(bits)+7)/8 {
		return false
	}
	var full [16]byte
	switch {
	case family == 0 && bits == 0: // some clients opt out this way
	case family == 1 && bits <= 32:
		copy(full[:4], address)
		s.addr = netip.AddrFrom4([4]byte(full[:4]))
	case family == 2 && bits <= 128:
		copy(full[:], address)
		s.addr = netip.AddrFrom16(full)
	default:
		return false
	}
	if n := int(bits) % 8; n != 0 && address[len(address)-1]<<n != 0 {
		return false // bits beyond the prefix
	}

	s.sent = true
	s.family = family
	s.bits = bits
	return true
}

// skipName returns the offset after the name at off, or -1 if it is malformed. It accepts a pointer only if compressed
// is true, because a question has nothing to point to.
func skipName(packet []byte, off int, compressed bool) (end, labels int) {
	start := off
	for off < len(packet) {
		switch n := int(packet[off]); {
		case n == 0:
			off++
			if off-start > maxName {
				return -1, 0
			}
			return off, labels
		case n <= maxLabel:
			off += 1 + n
			labels++
		case n >= 0xc0 && compressed && off+2 <= len(packet):
			return off + 2, labels
		default:
			return -1, 0
		}
	}
	return -1, 0
}
