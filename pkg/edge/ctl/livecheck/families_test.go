package livecheck

import (
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/status"
)

func TestRegionLacksAFamilyThatOthersHave(t *testing.T) {
	const both = "192.0.2.1 2001:db8::1"

	for _, test := range []struct{ europe, asia, stateOfAsia, want string }{
		{both, "192.0.2.2 2001:db8::2", "serving", ""},
		{"192.0.2.1", "192.0.2.2", "serving", ""},
		{both, "", "serving", ""},
		{both, "192.0.2.2", "retired", ""},
		{both, "192.0.2.2", "serving",
			"warning asia: the region has no IPv6 address, so its IPv6 clients go to other regions (europe)"},
		{"2001:db8::1", "192.0.2.2 2001:db8::2", "serving",
			"warning europe: the region has no IPv4 address, so its IPv4 clients go to other regions (asia)"},
	} {
		c := newChecker()
		c.Node.Regions = []status.Region{{Name: "asia", State: test.stateOfAsia}, c.region}
		c.setup.Addresses = addresses(test.europe)
		c.Node.Keys = []adminapi.KeyHolder{
			{Node: "asia-1", Addresses: strings.Fields(test.asia)},
		}

		got := ""
		for _, r := range c.checkFamilies(t.Context()) {
			got += string(r.State) + " " + r.Subject + ": " + r.Detail
		}
		if got != test.want {
			t.Errorf("europe %q, asia %q (%s): got %q, want %q", test.europe, test.asia, test.stateOfAsia, got, test.want)
		}
	}
}
