package ctl

import (
	"strings"
	"testing"

	"mirrornet/pkg/route/drain"
)

func TestBlockMark(t *testing.T) {
	blocks := []drain.Block{
		{Kind: drain.Network, Name: "203.0.113.0/24", PerSecond: 5},
		{Kind: drain.Network, Name: "203.0.113.7/32"},
		{Kind: drain.Network, Name: "2001:db8::/48"},
		{Kind: drain.Agent, Name: "harvest"},
	}

	for _, tc := range []struct {
		kind       drain.Kind
		name, want string
	}{
		{drain.Network, "203.0.113.0/24", "(limited)"},
		{drain.Network, "203.0.113.8", "(limited)"},
		{drain.Network, "203.0.113.7", "(blocked)"},
		{drain.Network, "2001:db8::1", "(blocked)"},
		{drain.Network, "2001:db8:0:1::/64", "(blocked)"},
		{drain.Network, "203.0.0.0/16", ""},
		{drain.Network, "198.51.100.0/24", ""},
		{drain.Network, "", ""},
		{drain.Agent, "Bob's Harvest/1.0", "(blocked)"},
		{drain.Agent, "harv", ""},
		{drain.Agent, "203.0.113.7", ""},
		{drain.Agent, "", ""},
	} {
		if got := strings.TrimSpace(blockMark(blocks, tc.kind, tc.name)); got != tc.want {
			t.Errorf("%s %q: got %q, want %q", tc.kind, tc.name, got, tc.want)
		}
	}
}
