package geoip

import (
	"net/netip"

	"mirrornet/pkg/util/ip4in6"
)

// Network returns a prefix around client in which all addresses have the same location. Without a database it
// returns the zero Prefix, which stands for all addresses.
func (l *Locator) Network(client netip.Addr) netip.Prefix {
	places, asns := l.places.current.Load(), l.asns.current.Load()
	client = client.Unmap().WithZone("")
	if (places == nil && asns == nil) || !client.IsValid() {
		return netip.Prefix{}
	}

	if inside, before := ip4in6.Unwrap(client); before > 0 {
		return prefixOf(client, before+l.Network(inside).Bits())
	}
	special := special4[:]
	if !client.Is4() {
		special = special6[:]
		if !globalUnicast.Contains(client) {
			return prefixWithout(client, globalUnicast.Bits(), ip4in6.NAT64)
		}
	}

	bits := 0
	for _, db := range []*database{places, asns} {
		if db == nil {
			continue
		}
		if p := db.reader.Lookup(client).Prefix(); p.Addr().Is4() == client.Is4() {
			bits = max(bits, p.Bits())
		}
	}
	if !client.Is4() {
		bits = max(bits, globalUnicast.Bits())
	}

	for _, p := range special {
		if p.Contains(client) {
			return prefixWithout(client, p.Bits(), ip4in6.Teredo) // database records do not apply here
		}
		bits = prefixWithout(client, bits, p).Bits()
	}

	if !client.Is4() {
		return prefixWithout(client, bits, ip4in6.SixToFour)
	}
	return prefixOf(client, bits)
}

// prefixWithout returns the widest prefix around a that has at least the given length and excludes p. a must be
// outside p.
func prefixWithout(a netip.Addr, bits int, p netip.Prefix) netip.Prefix {
	for prefixOf(a, bits).Contains(p.Addr()) {
		bits++
	}
	return prefixOf(a, bits)
}

func prefixOf(a netip.Addr, bits int) netip.Prefix {
	p, err := a.Prefix(bits)
	if err != nil {
		return netip.PrefixFrom(a, a.BitLen())
	}
	return p
}
