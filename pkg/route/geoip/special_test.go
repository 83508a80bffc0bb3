package geoip

import (
	"net/netip"
	"testing"
)

// Each range of IANA's special-purpose registries ends exactly where public addresses begin.
func TestBordersOfSpecialNetworks(t *testing.T) {
	for _, c := range []struct{ first, last string }{
		{"0.0.0.0", "0.255.255.255"},
		{"10.0.0.0", "10.255.255.255"},
		{"100.64.0.0", "100.127.255.255"},
		{"127.0.0.0", "127.255.255.255"},
		{"169.254.0.0", "169.254.255.255"},
		{"172.16.0.0", "172.31.255.255"},
		{"192.0.0.0", "192.0.0.255"},
		{"192.0.2.0", "192.0.2.255"},
		{"192.88.99.0", "192.88.99.255"},
		{"192.168.0.0", "192.168.255.255"},
		{"198.18.0.0", "198.19.255.255"},
		{"198.51.100.0", "198.51.100.255"},
		{"203.0.113.0", "203.0.113.255"},
		{"224.0.0.0", "255.255.255.255"},
		{"::", "1fff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"},
		{"2001::", "2001:1ff:ffff:ffff:ffff:ffff:ffff:ffff"},
		{"2001:db8::", "2001:db8:ffff:ffff:ffff:ffff:ffff:ffff"},
		{"3fff::", "3fff:fff:ffff:ffff:ffff:ffff:ffff:ffff"},
		{"4000::", "ffff:ffff:ffff:ffff:ffff:ffff:ffff:ffff"},
	} {
		first, last := netip.MustParseAddr(c.first), netip.MustParseAddr(c.last)
		if public(first) || public(last) {
			t.Errorf("%s to %s counts as public", first, last)
		}

		for _, neighbour := range []netip.Addr{first.Prev(), last.Next()} {
			if neighbour.IsValid() && !public(neighbour) {
				t.Errorf("%s does not count as public", neighbour)
			}
		}
	}
}
