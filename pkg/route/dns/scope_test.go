package dns

import (
	"net/netip"
	"testing"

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
