package replay

import (
	"net/netip"
	"slices"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/util/geo"
)

func TestClientsMoveOnlyToRegionsOfTheirFamily(t *testing.T) {
	v4, v6 := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("2001:db8::1")
	addresses := map[region.Name][]netip.Addr{"asia": {netip.MustParseAddr("198.51.100.1")}}

	report := Replay(Config{
		Before: newMap(t, europe(t)), After: newMap(t, europe(t), asia(t)),
		Locate:    func(netip.Addr) geo.Place { return geo.Place{Country: "JP"} },
		Addresses: func(name region.Name) []netip.Addr { return addresses[name] },
	}, slices.Values([]Entry{{Client: v6, Requests: 1}, {Client: v4, Requests: 1}}))

	if len(report.Moves) != 1 || report.Moves[0].Clients != 1 || report.Moves[0].Example != v4 {
		t.Errorf("asia has only IPv4: the moves are %+v, want one of %s", report.Moves, v4)
	}
}
