// Package ip4in6 finds the IPv4 client behind an address of NAT64, 6to4 or Teredo.
package ip4in6

import "net/netip"

// Addresses in these networks embed a client's IPv4 address.
var (
	NAT64     = netip.MustParsePrefix("64:ff9b::/96") // RFC 6052; IPv4 clients of an IPv6-only server
	SixToFour = netip.MustParsePrefix("2002::/16")    // RFC 3056
	Teredo    = netip.MustParsePrefix("2001::/32")    // RFC 4380
)

// Unwrap returns the IPv4 address embedded in a, and its bit offset. Other addresses are returned unchanged.
func Unwrap(a netip.Addr) (client netip.Addr, before int) {
	b := a.As16()
	switch {
	case NAT64.Contains(a):
		return netip.AddrFrom4([4]byte(b[12:])), 96
	case SixToFour.Contains(a):
		return netip.AddrFrom4([4]byte(b[2:])), 16
	case Teredo.Contains(a):
		return netip.AddrFrom4([4]byte{^b[12], ^b[13], ^b[14], ^b[15]}), 96
	}
	return a, 0
}
