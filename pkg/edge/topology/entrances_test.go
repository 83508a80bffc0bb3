package topology

import (
	"net/netip"
	"net/url"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
)

var (
	europeURL = urlEntrance(region.Region{Name: "europe", URL: "https://europe.test"})

	europe1V4      = entranceAt("europe-1", "10.0.0.1")
	europe1OtherV4 = entranceAt("europe-1", "10.0.0.11")
	europe1V6      = entranceAt("europe-1", "fd00::1")
	europe2V4      = entranceAt("europe-2", "10.0.0.2")
	europe2V6      = entranceAt("europe-2", "fd00::2")
)

// entranceAt returns the entrance that a scene has at a node's address.
func entranceAt(node, address string) entrance {
	name, _, _ := strings.Cut(node, "-")
	r := region.Region{Name: region.Name(name), Host: name + ".test"}
	return addressEntrance(r, &url.URL{Scheme: "https"}, node, netip.MustParseAddr(address))
}

// listing publishes the facts of a node that has the addresses of the given entrances.
func listing(node string, entrances ...entrance) func(*scene) {
	var facts nodeFacts
	for _, e := range entrances {
		facts.Addresses = append(facts.Addresses, e.addr)
	}
	return func(s *scene) { s.say(node, NodeTopic, facts) }
}

// reporting publishes a node's finding on some entrances.
func reporting(node string, state findingState, entrances ...entrance) func(*scene) {
	f := finding{state: state}
	if state != works && state != abstains {
		f.cause = "connection refused"
	}

	return func(s *scene) {
		for _, e := range entrances {
			s.Share(EntranceTopic, e.key()+node, f.encode())
		}
	}
}

func withOwnAddress(a netip.Addr) func(*scene) {
	return func(s *scene) { s.config.Addresses = []netip.Addr{a} }
}

func TestEntrancesOfARegion(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t, "europe-1", "europe-2")
		listing("europe-1")(s)
		return s
	}
	list := func(s *scene) (ids []string) {
		for _, e := range s.snapshot().entrances {
			ids = append(ids, e.ID)
		}
		return ids
	}
	own := entranceAt("asia-1", "10.0.1.1")

	checkSituations(t, start, list, []situation[[]string]{
		{"no addresses", nil, []string{"url asia", europeURL.ID}},
		{"one node has an address", listing("europe-2", europe2V4), []string{"url asia", europe2V4.ID}},
		{"this node has one", withOwnAddress(own.addr), []string{own.ID, europeURL.ID}},
		{"the only node with facts is dead", membership("europe-1", "dead"), []string{"url asia"}},
		{"a name of this machine", writing("europe", "url: http://europe.localhost"), []string{"url asia"}},
	})
}

func TestClosedEntrancesSendClientsAway(t *testing.T) {
	type outcome struct {
		closed, noV4, noV6 bool
		offered            []netip.Addr // to DNS
		warnings           int
	}
	start := func(t *testing.T) *scene {
		s := newScene(t, "europe-1", "europe-2")
		together(listing("europe-1", europe1V4, europe1V6), listing("europe-2", europe2V4))(s)
		return s
	}
	observe := func(s *scene) outcome {
		snap := s.snapshot()
		europe := snap.Status["europe"]

		got := outcome{closed: europe.Closed, noV4: europe.NoV4, noV6: europe.NoV6, warnings: len(snap.faults["europe"])}
		for _, a := range snap.Addresses["europe"] {
			if a.Serving || !a.Addr.IsValid() {
				got.offered = append(got.offered, a.Addr)
			}
		}
		return got
	}

	addresses := func(entrances ...entrance) (list []netip.Addr) {
		for _, e := range entrances {
			list = append(list, e.addr)
		}
		return list
	}
	closing := func(entrances ...entrance) func(*scene) { return reporting("asia-1", fails, entrances...) }
	closingBesideIPv6 := func(entrances ...entrance) func(*scene) {
		return together(closing(entrances...), reporting("asia-1", works, europe1V6))
	}
	all := addresses(europe1V4, europe1V6, europe2V4)
	onlyURL := together(listing("europe-1"), listing("europe-2"))

	checkSituations(t, start, observe, []situation[outcome]{
		{"all open", nil, outcome{offered: all}},
		{"one is unproven", reporting("asia-1", unproven, europe1V6), outcome{offered: all, warnings: 1}},
		{"one of two IPv4 addresses", closingBesideIPv6(europe1V4),
			outcome{offered: addresses(europe1V6, europe2V4), warnings: 1}},
		{"its node's IPv6 address has no witness", closing(europe1V4),
			outcome{noV6: true, offered: addresses(europe2V4), warnings: 2}},
		{"IPv4", closingBesideIPv6(europe1V4, europe2V4), outcome{noV4: true, offered: addresses(europe1V6), warnings: 2}},
		{"IPv6", closing(europe1V6), outcome{noV6: true, offered: addresses(europe1V4, europe2V4), warnings: 1}},
		{"all", closing(europe1V4, europe1V6, europe2V4), outcome{closed: true, noV4: true, noV6: true, warnings: 3}},
		{"the open address is a drained node's", together(closing(europe1V4, europe1V6), drainingNode("europe-2")),
			outcome{closed: true, noV4: true, noV6: true, warnings: 2}},
		{"the closed address is a drained node's", together(closing(europe2V4), drainingNode("europe-2")),
			outcome{offered: addresses(europe1V4, europe1V6)}},
		{"the only family is IPv4", together(listing("europe-1"), closing(europe2V4)),
			outcome{closed: true, noV4: true, noV6: true, warnings: 1}},
		{"the only family is IPv6", together(onlyURL, listing("europe-1", europe1V6), closing(europe1V6)),
			outcome{closed: true, noV4: true, noV6: true, warnings: 1}},
		{"an open URL", onlyURL, outcome{}},
		{"a closed URL", together(onlyURL, closing(europeURL)), outcome{closed: true, noV4: true, noV6: true, warnings: 1}},
		{"a closed URL without a serving node",
			together(onlyURL, closing(europeURL), drainingNode("europe-1"), drainingNode("europe-2")), outcome{}},
	})
}

func TestDatasetHasOnlyTheAddressesOfItsNodes(t *testing.T) {
	s := newScene(t, "europe-1", "europe-2")
	together(listing("europe-1", europe1V4), listing("europe-2", europe2V4))(s)
	s.probe(func(p *health.TargetStatus) { p.Datasets = map[region.DatasetName]health.OriginReport{"old": {}} },
		NodeID("europe-2"))

	tr := s.tracker()
	got := tr.Add("old", tr.defaultView.config).Snapshot().Addresses["europe"]
	if len(got) != 1 || got[0].Addr != europe2V4.addr {
		t.Errorf("the dataset has the addresses %v, want only %s", got, europe2V4.addr)
	}
}

// The public status shows no addresses, so the operator needs the node and the family.
func TestFaultsTellEntrancesApart(t *testing.T) {
	for want, e := range map[string]entrance{"URL": europeURL, "IPv4": europe1V4, "IPv6": europe1V6} {
		fault := e.fault()
		if !strings.Contains(fault.Entrance, want) || !strings.Contains(fault.Entrance, e.node) {
			t.Errorf("%s is called %q", e.ID, fault.Entrance)
		}
	}
}
