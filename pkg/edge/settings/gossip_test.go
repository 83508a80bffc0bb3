package settings

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/gossip"
)

func TestGossipWarnings(t *testing.T) {
	local, outer := netip.MustParseAddrPort("127.0.0.1:7946"), netip.MustParseAddrPort("0.0.0.0:7946")
	const away = " is loopback, so 198.51.100.7:7946 in gossip.join cannot reach this node from another machine; " +
		"write a reachable address"
	for _, test := range []struct {
		name string
		c    Config
		want []string
	}{
		{"alone", Config{}, nil},
		{"join without listen", Config{Join: []string{"198.51.100.7:7946"}},
			[]string{"gossip.join: not used, since gossip.listen is not set and this node runs standalone; " +
				"write one like 0.0.0.0:7946"}},
		{"one machine", Config{Gossip: local, Join: []string{"127.0.0.1:7947", "localhost", "a.localhost:7946", "[::1]",
			"[::1]:7946", "0.0.0.0:7946"}}, nil},
		{"listens on loopback", Config{Gossip: local, Join: []string{"127.0.0.1", "198.51.100.7:7946"}},
			[]string{"gossip.listen: 127.0.0.1:7946" + away}},
		{"advertises loopback", Config{Gossip: outer, GossipAdvertise: local, Join: []string{"198.51.100.7:7946"}},
			[]string{"gossip.advertise: 127.0.0.1:7946" + away}},
		{"advertises another", Config{Gossip: local, GossipAdvertise: netip.MustParseAddrPort("192.0.2.1:7946"),
			Join: []string{"198.51.100.7:7946"}}, nil},
		{"listens on all", Config{Gossip: outer, Join: []string{"europe-1.example.org"}}, nil},
	} {
		if got := test.c.gossipWarnings(); !slices.Equal(got, test.want) {
			t.Errorf("%s: %q, want %q", test.name, got, test.want)
		}
	}
}

func TestGossipErrorsNameTheirSettings(t *testing.T) {
	err := gossip.Check(gossip.Config{Node: "a/b", Region: "asia", Advertise: "http://" + strings.Repeat("a", 600),
		Join: []string{"a:b:c"}, Listen: netip.MustParseAddrPort("[::1%lo]:1"),
		AdvertiseAddr: netip.MustParseAddrPort("224.0.0.1:1")})

	var got []string
	for _, e := range gossipErrors(err) {
		got = append(got, e.Path)
	}
	want := []string{"node", "advertise", "gossip.join", "gossip.listen", "gossip.advertise", "gossip"}
	if !slices.Equal(got, want) {
		t.Errorf("got errors of %q, want %q: %v", got, want, err)
	}
}
