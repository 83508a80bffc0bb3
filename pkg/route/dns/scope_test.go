package dns

import (
	"net/netip"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
)

// A share of the clients is drawn by /24 or /48, so a resolver must not reuse a response for a wider network.
func TestScopeInBothFamilies(t *testing.T) {
	for _, tt := range []struct {
		client, place string
		spills        bool
		want          int
	}{
		{"133.39.1.1", "133.39.0.0/16", false, 16},
		{"133.39.1.1", "133.39.0.0/16", true, 24},
		{"133.39.1.1", "133.39.1.0/26", true, 26},
		{"2400:1:2::1", "2400::/20", false, 20},
		{"2400:1:2::1", "2400::/20", true, 48},
		{"2400:1:2::1", "2400:1:2::/56", true, 56},
	} {
		w, _, _ := readWorld(t, "up europe asia\naddr europe 198.51.100.1\naddr asia 203.0.113.1\n")
		if tt.spills {
			w.world.Status["asia"] = route.Status{Serving: true, Spill: 5}
		}

		s := compileScopes(w.world)
		if got := s.of(netip.MustParseAddr(tt.client), netip.MustParsePrefix(tt.place)); got != tt.want {
			t.Errorf("%+v: the scope is %d", tt, got)
		}
	}
}

// A rule for an IPv4 network decides for the IPv6 addresses that embed it, so their scopes must follow it too.
func TestRuleMatchesEmbeddedAddresses(t *testing.T) {
	w, _, _ := readWorld(t, "up europe asia\naddr europe 198.51.100.1\naddr asia 203.0.113.1\n")

	var regions []region.Region
	for _, r := range w.world.Map.Regions() {
		r.Serves, r.Avoid = region.Rules{}, region.Rules{}
		if r.Name == "asia" {
			r.Serves.Networks = []netip.Prefix{netip.MustParsePrefix("133.39.0.0/16")}
		}
		regions = append(regions, r)
	}

	var err error
	w.world.Map, err = region.NewMap(w.world.Map.Network(), regions...)
	if err != nil {
		t.Fatal(err)
	}
	router, s := route.Compile(w.world), compileScopes(w.world)

	for _, c := range []struct {
		client  string
		nearest region.Name
		scope   int
	}{
		{"64:ff9b::133.39.1.1", "asia", 112},
		{"2002:8527:101::1", "asia", 32},
		{"2001:0:4136:e378:8000:63bf:7ad8:fefe", "asia", 112},
		{"2002:8526:101::1", "europe", 32},
		{"2003::1", "europe", 16},
	} {
		client := netip.MustParseAddr(c.client)
		nearest, scope := router.Decide(route.Query{Client: client}).Nearest, s.of(client, netip.Prefix{})
		if nearest != c.nearest || scope != c.scope {
			t.Errorf("%s: got %s with scope %d, want %s with %d", c.client, nearest, scope, c.nearest, c.scope)
		}
	}
}
