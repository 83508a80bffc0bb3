package route

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
)

func TestOver(t *testing.T) {
	serving := Status{Serving: true}

	for _, test := range []struct {
		family    Family
		status    Status
		addresses string // a leading minus marks a node that does not serve
		want      string
	}{
		{IPv6, serving, "", "[]"},
		{IPv4, serving, "192.0.2.1 -192.0.2.2 2001:db8::1", "[192.0.2.1]"},
		{IPv6, serving, "192.0.2.1 2001:db8::1", "[2001:db8::1]"},
		{IPv4, serving, "2001:db8::1", "[] not reachable over IPv4: it has no IPv4 address"},
		{IPv6, serving, "::ffff:192.0.2.1", "[] not reachable over IPv6: it has no IPv6 address"},
		{IPv6, serving, "192.0.2.1 -2001:db8::1", "[] not reachable over IPv6: no node with an IPv6 address is serving"},
		{IPv6, serving, "-192.0.2.1 -2001:db8::1", "[2001:db8::1]"},
		{IPv4, Status{}, "-192.0.2.1", "[] not reachable over IPv4: no node with an IPv4 address is serving"},
		{IPv4, Status{Serving: true, NoV4: true}, "-192.0.2.1", "[] not reachable over IPv4"},
		{IPv4, Status{Serving: true, NoV6: true}, "192.0.2.1", "[192.0.2.1]"},
	} {
		var addresses []Address
		for word := range strings.FieldsSeq(test.addresses) {
			text, down := strings.CutPrefix(word, "-")
			addresses = append(addresses, Address{netip.MustParseAddr(text), !down})
		}

		if got := strings.TrimSpace(fmt.Sprintln(ReachableOver(test.family, test.status, addresses))); got != test.want {
			t.Errorf("%s, %+v, %q: got %q, want %q", test.family, test.status, test.addresses, got, test.want)
		}
	}
}
