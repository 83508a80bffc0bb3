package topology

import (
	"net/netip"
	"testing"

	"mirrornet/pkg/route/health"
)

// saysDrained is the result of the probes of a node that an operator has drained.
func saysDrained(p *health.TargetStatus) {
	p.State, p.Drained = health.Draining, true
	p.LastOK = secondsAgo(600)
}

// drainedInFull gives a drain's statement and its effect on the probes.
func drainedInFull(node string) func(*scene) {
	return together(drainingNode(node), probing(saysDrained, NodeID(node)))
}

func TestMissesGoToADrainedNodeAsALastResort(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t, "europe-1", "europe-2")
		lostOrigins(s)
		return s
	}
	first, alone := drainedInFull("europe-1"), membership("europe-2", "left")
	sources := func(s *scene) string { return namesOf(s.snapshot().RegionSources("", "")) }

	checkSituations(t, start, sources, []situation[string]{
		{"its sibling serves", first, "europe-2"},
		{"it is the last node", together(first, alone), "europe-1"},
		{"only gossip knows of the drain", together(drainingNode("europe-1"), alone), "europe-1"},
		{"only the probes do, as after a resume", together(probing(saysDrained, "node europe-1"), alone), "europe-1"},
		{"both are drained", together(first, drainedInFull("europe-2")), "europe-1"},
		{"both are, and only the second has an origin",
			together(first, drainedInFull("europe-2"), probing(hasNoOrigin, "node europe-1")), "europe-2"},
		{"its sibling dies", together(first, probing(unreachable, "node europe-2")), "europe-1"},
		{"its sibling is still starting", together(first, probing(draining, "node europe-2")), "europe-1"},
		{"its sibling has no origin", together(first, probing(hasNoOrigin, "node europe-2")), "europe-1"},
		{"neither has", together(first, probing(hasNoOrigin, "node europe-1", "node europe-2")), "europe-2"},
		{"the last node has only its store", together(first, alone, probing(hasNoOrigin, "node europe-1")), "europe-1"},
		{"it has stopped", together(first, alone, membership("europe-1", "left")), ""},
		{"it has died", together(drainingNode("europe-1"), alone, probing(unreachable, "node europe-1")), ""},
	})
}

func TestDrainedSiblingFetchesForANodeWithoutAnOrigin(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t, "asia-2")
		drainedInFull("asia-2")(s)
		return s
	}
	type roles struct{ owner, deputy string }
	observe := func(s *scene) roles {
		snap, key := s.snapshot(), keyOwnedBy("asia-2", "asia-1")
		owner, _ := snap.Owner(key)
		deputy, _ := snap.Deputy("", key)
		return roles{owner.Name, deputy.Name}
	}

	checkSituations(t, start, observe, []situation[roles]{
		{"this node has an origin", nil, roles{}},
		{"it has none", lostOrigins, roles{deputy: "asia-2"}},
		{"it is drained too", together(lostOrigins, drainingNode("asia-1")), roles{deputy: "asia-2"}},
	})
}

func TestLastResortGetsNoClients(t *testing.T) {
	s := newScene(t, "europe-1")
	together(lostOrigins, drainedInFull("europe-1"), listing("europe-1", europe1V4))(s)

	snap := s.snapshot()
	if europe := snap.Status["europe"]; europe.Serving || europe.Draining != "" || snap.Addresses["europe"][0].Serving {
		t.Errorf("europe has the status %+v and the addresses %v", europe, snap.Addresses["europe"])
	}
	if snap.Stranded {
		t.Error("the name server gives way, although its node gets data")
	}
}

func TestAddressesOfDrainedNodesForDNS(t *testing.T) {
	own := netip.MustParseAddr("10.0.1.1")
	start := func(t *testing.T) *scene {
		s := newScene(t, "europe-1")
		together(listing("europe-1", europe1V4, europe1V6), withOwnAddress(own))(s)
		return s
	}
	drained, both := drainedInFull("europe-1"), []netip.Addr{europe1V4.addr, europe1V6.addr}

	checkSituations(t, start, func(s *scene) []netip.Addr { return s.snapshot().Drained }, []situation[[]netip.Addr]{
		{"all serve", nil, nil},
		{"a drain", drained, both},
		{"only gossip knows of it", drainingNode("europe-1"), both},
		{"only the probes do", probing(saysDrained, "node europe-1"), both},
		{"one address is closed", together(drained, reporting("asia-1", fails, europe1V6)), both[:1]},
		{"the node has died", together(drained, probing(unreachable, "node europe-1")), nil},
		{"this node is drained", drainingNode("asia-1"), []netip.Addr{own}},
	})

	s := start(t)
	drained(s)
	tr := s.tracker()
	if got := tr.Add("old", tr.defaultView.config).Snapshot().Drained; got != nil {
		t.Errorf("a dataset gets %v, although that node does not serve it", got)
	}
}

func TestDrainedNodeKeepsTheHostnamesThatOthersLack(t *testing.T) {
	asia := entranceAt("asia-1", "10.0.1.1")
	s := newScene(t, "europe-1")
	together(listing("europe-1", europe1V4), withOwnAddress(asia.addr), drainedInFull("europe-1"))(s)
	s.config.AnswersDNS = true

	snap := s.snapshot()
	rest := snap.hostnames[0]
	for i, e := range snap.entrances {
		if e.node == "asia-1" {
			snap.entrances[i].check.unserved = unserved{rest.key: "certificate for another name"}
		}
	}

	if got := snap.unfitAddresses()[rest.name]; len(got) != 1 || got[0] != asia.addr {
		t.Errorf("%s avoids %v, want %s", rest.name, got, asia.addr)
	}
}
