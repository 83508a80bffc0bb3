package dns

import (
	"net/netip"
	"slices"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/util/ip4in6"
)

// scopes computes how many bits of a client's address a response depends on.
type scopes struct {
	// bounds holds the first address in and the first address after each network in a rule. All addresses between two
	// bounds match the same rules.
	bounds []netip.Addr
	draws  bool // routing depends on the client's /24 or /48, through shares or round trips
}

func compileScopes(w route.World) (s scopes) {
	s.draws = w.Clients != nil
	for _, r := range w.Map.Regions() {
		s.draws = s.draws || r.State == region.Canary || w.Status[r.Name].Spill > 0
		for _, list := range [][]netip.Prefix{r.Serves.Networks, r.Avoid.Networks} {
			for _, p := range list {
				s.addBounds(p)
			}
		}
	}

	// The rules for IPv4 also apply within these networks, so no response for another client may cover them.
	if slices.ContainsFunc(s.bounds, netip.Addr.Is4) {
		s.addBounds(ip4in6.NAT64)
		s.addBounds(ip4in6.SixToFour)
		s.addBounds(ip4in6.Teredo)
	}

	slices.SortFunc(s.bounds, netip.Addr.Compare)
	s.bounds = slices.Compact(s.bounds)
	return s
}

func (s *scopes) addBounds(p netip.Prefix) {
	s.bounds = append(s.bounds, p.Addr())
	if next := lastAddress(p).Next(); next.IsValid() {
		s.bounds = append(s.bounds, next)
	}
}

// lastAddress returns the last address of a network.
func lastAddress(p netip.Prefix) netip.Addr {
	b := p.Addr().As16()
	bits := p.Bits()
	if p.Addr().Is4() {
		bits += 96
	}
	for i := bits; i < 128; i++ {
		b[i/8] |= 0x80 >> (i % 8)
	}
	if p.Addr().Is4() {
		return netip.AddrFrom16(b).Unmap()
	}
	return netip.AddrFrom16(b)
}

// of returns the scope prefix length of a response to client. place is the GeoIP network around client; if it is
// invalid, there is no database.
//
// An unknown location gets the scope of the gap in the database, not 0. RFC 7871 §7.2.1 forbids overlapping scopes, and
// a resolver would serve the response for 10.0.0.0/8 to every client.
func (s *scopes) of(client netip.Addr, place netip.Prefix) int {
	// Some resolvers, such as PowerDNS, apply scope 0 to both address families. Use it only if no address affects the
	// response.
	bits := 0
	if len(s.bounds) > 0 || place.IsValid() {
		bits = 1
	}
	if place.IsValid() && place.Addr().Is4() == client.Is4() {
		bits = max(bits, place.Bits())
	}
	if s.draws && client.Is4() {
		bits = max(bits, 24)
	} else if s.draws {
		bits = max(bits, 48)
	}

	inside, before := ip4in6.Unwrap(client)
	if insideBits := s.betweenBounds(inside); before > 0 && insideBits > 0 {
		bits = max(bits, before+insideBits)
	}
	return max(bits, s.betweenBounds(client))
}

// betweenBounds returns the length of the widest network around client that lies between its neighbouring bounds.
func (s *scopes) betweenBounds(client netip.Addr) (bits int) {
	i, found := slices.BinarySearchFunc(s.bounds, client, netip.Addr.Compare)
	if found {
		i++
	}
	if i < len(s.bounds) {
		bits = max(bits, separatingBits(client, s.bounds[i]))
	}
	if i > 0 {
		if below := s.bounds[i-1].Prev(); below.IsValid() {
			bits = max(bits, separatingBits(client, below))
		}
	}
	return bits
}

// separatingBits returns the shortest prefix length that separates a and b, or 0 if their families differ.
func separatingBits(a, b netip.Addr) int {
	if a.Is4() != b.Is4() {
		return 0
	}
	x, y := a.As16(), b.As16()
	for i := range x {
		if d := x[i] ^ y[i]; d != 0 {
			n := 8*i + 1
			for ; d&0x80 == 0; d <<= 1 {
				n++
			}
			if a.Is4() {
				n -= 96
			}
			return n
		}
	}
	return a.BitLen()
}
