package livecheck

import (
	"net/netip"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

const bothFamilies = "192.0.2.1 2001:db8::1"

// checkerBesideAsia checks a serving node with its own addresses, in a network where asia answers DNS.
func checkerBesideAsia(own string) *checker {
	const ofAsia = "192.0.2.2 2001:db8::2"

	c := newChecker()
	c.Node.State, c.setup.Addresses = "serving", addresses(own)
	c.Node.Keys = []adminapi.KeyHolder{{Node: "asia-1", Addresses: strings.Fields(ofAsia)}}
	c.Delegation.Addresses = map[region.Name][]netip.Addr{"asia": addresses(ofAsia)}
	return c
}

func regionalSite(records string) site {
	return site{url: &url.URL{Host: "europe.example.test"}, addresses: addresses(records)}
}

// judgeLeadingToAsia returns what the checks dns and url say if the regional name has one of asia's addresses.
func judgeLeadingToAsia(c *checker, address string) []Result {
	s := regionalSite(address)
	v := visit{address: s.addresses[0], from: status.Report{Node: "asia-1", Region: "asia"}}
	return []Result{c.judgeAddress(s, v.address, c.published()), c.judgeVisit(s, v)}
}

func TestStandInForAFailedIPv4Address(t *testing.T) {
	for _, test := range []struct {
		name, own, record string
		noIPv4            bool
		want, wantOfNode  State
	}{
		{"IPv4 fails", bothFamilies, "192.0.2.2", true, OK, Warning},
		{"IPv4 works", bothFamilies, "192.0.2.2", false, Failed, OK},
		{"the AAAA record leads away too", bothFamilies, "2001:db8::2", true, Failed, Warning},
		{"the region has only IPv6", "2001:db8::1", "192.0.2.2", true, Failed, OK},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := checkerBesideAsia(test.own)
			c.region.NoIPv4 = test.noIPv4

			for _, got := range judgeLeadingToAsia(c, test.record) {
				expect(t, got, test.want, "")
			}
			expect(t, c.checkState(t.Context())[0], test.wantOfNode, "")
		})
	}
}

func TestStandInForTheOnlyNodeWithIPv4(t *testing.T) {
	for state, want := range map[string]State{"serving": Failed, "draining": OK, "unreachable": OK} {
		c := checkerBesideAsia("2001:db8::1")
		c.Node.Nodes = append(c.Node.Nodes, status.Node{Name: "europe-2", Region: "europe", State: state})
		c.Node.Keys = append(c.Node.Keys,
			adminapi.KeyHolder{Node: "europe-2", Addresses: []string{"192.0.2.3"}})

		for _, got := range judgeLeadingToAsia(c, "192.0.2.2") {
			expect(t, got, want, "")
		}
	}
}

func TestStateOfARegionWithoutIPv4(t *testing.T) {
	for state, want := range map[string]string{"serving": "not reachable over IPv4", "retired": "is retired"} {
		c := checkerBesideAsia(bothFamilies)
		c.region.State, c.region.NoIPv4 = state, true
		expect(t, c.checkState(t.Context())[0], Warning, want)
	}
}

func TestAdviceForANameThatLeadsToAnotherRegion(t *testing.T) {
	for _, test := range []struct {
		own        string
		answersDNS bool
		want       string
	}{
		{"", true, "the setting addresses"},
		{"", false, "Point the"},
		{bothFamilies, true, "Point the"},
	} {
		c := checkerBesideAsia(test.own)
		if !test.answersDNS {
			c.Delegation = Delegation{}
		}

		for _, got := range judgeLeadingToAsia(c, "192.0.2.2") {
			expect(t, got, Failed, test.want)
		}
	}
}

func TestWithheldAddressNeedsNoRecord(t *testing.T) {
	for record := range strings.FieldsSeq(bothFamilies) {
		got := checkerBesideAsia(bothFamilies).judgeName(regionalSite(record))

		expect(t, got, Warning, "withhold")
		if strings.Contains(got.Advice, "Create") {
			t.Errorf("with only %s, the advice is %q", record, got.Advice)
		}
	}
}
