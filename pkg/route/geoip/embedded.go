package geoip

import "net/netip"

// Addresses in these networks embed a client's IPv4 address.
var (
	nat64     = netip.MustParsePrefix("64:ff9b::/96") // RFC 6052; IPv4 clients of an IPv6-only server
	sixToFour = v6(0x2002, 0, 16)                     // RFC 3056
	teredo    = v6(0x2001, 0, 32)                     // RFC 4380
)

// embedded returns the IPv4 address embedded in a, and its bit offset. Other addresses are returned unchanged.
func embedded(a netip.Addr) (client netip.Addr, before int) {
	b := a.As16()
	switch {
	case nat64.Contains(a):
		return netip.AddrFrom4([4]byte(b[12:])), 96
	case sixToFour.Contains(a):
		return netip.AddrFrom4([4]byte(b[2:])), 16
	case teredo.Contains(a):
		return netip.AddrFrom4([4]byte{^b[12], ^b[13], ^b[14], ^b[15]}), 96
	}
	return a, 0
}
