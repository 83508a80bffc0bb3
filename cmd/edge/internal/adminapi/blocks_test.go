package adminapi

import (
	"testing"

	"mirrornet/pkg/drain"
)

func TestCovers(t *testing.T) {
	network := drain.Block{Kind: drain.Network, Name: "203.0.113.0/24"}
	agent := drain.Block{Kind: drain.Agent, Name: "harvest"}

	for _, tc := range []struct {
		block drain.Block
		kind  drain.Kind
		name  string
		want  bool
	}{
		{network, drain.Network, "203.0.113.0/24", true},
		{network, drain.Network, "203.0.113.7/32", true},
		{network, drain.Network, "203.0.0.0/16", false},
		{network, drain.Network, "198.51.100.0/24", false},
		{network, drain.Network, "2001:db8::/48", false},
		{network, drain.Network, "", false},
		{network, drain.Agent, "203.0.113.0/24", false},
		{agent, drain.Agent, "Bob's Harvest/1.0", true},
		{agent, drain.Agent, "harv", false},
		{agent, drain.Agent, "", false},
	} {
		if got := Covers(tc.block, tc.kind, tc.name); got != tc.want {
			t.Errorf("%s covers %s %q: got %v, want %v", tc.block.Subject(), tc.kind, tc.name, got, tc.want)
		}
	}
}
