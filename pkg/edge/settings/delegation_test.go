package settings

import (
	"net/netip"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/region"
)

func TestAddressesOfTheNameServers(t *testing.T) {
	m, err := revision.Files{"network.yaml": "canonical: [https://rest.example.org]\nhome: europe",
		"asia.yaml":   "url: https://asia.example.org\nlocation: {lat: 1, lon: 1}",
		"europe.yaml": "url: https://europe.example.org\nlocation: {lat: 2, lon: 2}",
		"old.yaml":    "url: https://old.example.org\nlocation: {lat: 3, lon: 3}\nstate: retired",
		"useast.yaml": "url: https://example.net\nlocation: {lat: 4, lon: 4}"}.Map()
	if err != nil {
		t.Fatal(err)
	}

	ip := netip.MustParseAddr
	all := RegionAddresses{"europe": {ip("192.0.2.1")}, "asia": {ip("2001:db8::2"), ip("192.0.2.2")},
		"useast": {ip("192.0.2.3")}, "old": {ip("192.0.2.4")}}
	withoutAsia := RegionAddresses{"europe": all["europe"], "useast": all["useast"]}
	asiaWithoutDNS := RegionAddresses{"europe": all["europe"], "asia": nil, "useast": all["useast"]}

	for _, c := range []struct {
		name, names string
		running     RegionAddresses
		want        []string
	}{
		{"fewer names than regions", "ns1.test ns2.test.", all, []string{
			"ns1.test. A 192.0.2.1", "ns1.test. A 192.0.2.3", "ns2.test. A 192.0.2.2", "ns2.test. AAAA 2001:db8::2"}},
		{"more names than regions", "a.test b.test c.test d.test", all, []string{
			"a.test. A 192.0.2.1", "b.test. A 192.0.2.2", "b.test. AAAA 2001:db8::2", "c.test. A 192.0.2.3",
			"d.test. A 192.0.2.1"}},
		{"no names", "", all, []string{
			"ns-asia.example.org. A 192.0.2.2", "ns-asia.example.org. AAAA 2001:db8::2",
			"ns-europe.example.org. A 192.0.2.1", "ns-useast.example.net. A 192.0.2.3"}},
		{"names of regions", "ns-useast.test ns-europe.test other.test", all, []string{
			"ns-useast.test. A 192.0.2.3", "ns-europe.test. A 192.0.2.1",
			"other.test. A 192.0.2.2", "other.test. AAAA 2001:db8::2"}},
		{"a region without a name server", "ns1.test ns2.test", asiaWithoutDNS, []string{
			"ns1.test. A 192.0.2.1", "ns2.test. A 192.0.2.3"}},
		{"a region is down", "ns1.test ns2.test", withoutAsia, []string{
			"ns1.test. A 192.0.2.1", "ns1.test. lacks asia", "ns2.test. A 192.0.2.3"}},
	} {
		for _, self := range []region.Name{"europe", "useast"} {
			node := Config{Region: self, Addresses: all[self], DNS: DNS{Listen: ":53", Names: strings.Fields(c.names)}}
			if got := serverRecords(node.FailoverAdvice(m, c.running)); !slices.Equal(got, c.want) {
				t.Errorf("%s, in %s: got %q, want %q", c.name, self, got, c.want)
			}
		}
	}

	stopped := Config{Region: "useast", Addresses: all["useast"], DNS: DNS{Listen: ":53", Names: []string{"a.x", "b.x"}}}
	want := []string{"a.x. lacks europe", "a.x. A 192.0.2.3", "b.x. lacks asia"}
	if got := serverRecords(stopped.FailoverAdvice(m, nil)); !slices.Equal(got, want) {
		t.Errorf("without a running node: got %q, want %q", got, want)
	}
}

// serverRecords returns the address records of some advice without their TTL and class, and the regions that they lack.
func serverRecords(advice string) (list []string) {
	for line := range strings.SplitSeq(advice, "\n") {
		if comment, ok := strings.CutPrefix(line, "; "); ok {
			gap, _, _ := strings.Cut(comment, ":")
			list = append(list, strings.Replace(gap, " the addresses of region", "", 1))
		} else if strings.Contains(line, " IN A") {
			list = append(list, strings.Replace(line, " 3600 IN", "", 1))
		}
	}
	return list
}
