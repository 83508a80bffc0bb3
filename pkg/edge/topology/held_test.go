package topology

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
)

func TestRegionThatOnlyWaitsIsReportedAsHeld(t *testing.T) {
	const until = 1e9 + 60
	ownHold := probing(func(p *health.TargetStatus) {
		p.State, p.HeldUntil = health.Unreachable, time.Unix(until, 0)
	}, "node europe-1")
	holding := func(node string, until int64, voters ...string) func(*scene) {
		said := against(node)
		said.Held = map[string]int64{node: until}
		return voting(said, voters...)
	}
	othersHold := holding("europe-1", until, "africa-1", "useast-1")

	for _, c := range []struct {
		name, region string
		change       func(*scene)
		isHeld       bool
	}{
		{"all hold it", "europe", together(ownHold, othersHold), true},
		{"the others name no time", "europe", together(ownHold, voting(against("europe-1"), "africa-1", "useast-1")), true},
		{"this node's hold has ended first", "europe", othersHold, true},
		{"this node does not probe it", "europe", together(notProbing("europe-1"), othersHold), true},
		{"one holds it for longer", "europe", together(ownHold, othersHold, holding("europe-1", until+99, "useast-1")), true},
		{"it is this node's region", "asia", holding("asia-1", until, "europe-1", "africa-1", "useast-1"), true},

		{"the others outvote the hold", "europe", together(ownHold, voting(health.Said{}, "africa-1", "useast-1")), false},
		{"it has failed again", "europe", together(probing(unreachable, "node europe-1"), othersHold), false},
		{"it is drained", "europe", together(ownHold, drainingNode("europe-1")), false},
		{"its file drains it", "europe", together(ownHold, writing("europe", "state: draining")), false},
	} {
		s := newScene(t, "europe-1", "africa-1", "useast-1")
		c.change(s)

		var report status.Report
		s.snapshot().Describe(&report, nil)

		for _, r := range report.Regions {
			if string(r.Name) != c.region {
				continue
			}

			namesTime := r.HeldUntil.Unix() == until && strings.Contains(r.Why, "01:47:40 UTC") && r.Votes == ""
			if (r.Condition() == status.Held) != c.isHeld || namesTime != c.isHeld {
				t.Errorf("%s: got %+v, want held: %t", c.name, r, c.isHeld)
			}
		}
	}
}

func TestHeldRegionKnowsWhereItsCountriesAre(t *testing.T) {
	s := newScene(t, "europe-1", "africa-1", "useast-1")
	tr := s.tracker()
	servesCountries := func() bool {
		var report status.Report
		tr.Refresh()
		tr.Snapshot().Describe(&report, nil)
		return slices.Contains(slices.Collect(maps.Values(report.Nearest)), "asia")
	}

	if !servesCountries() {
		t.Fatal("a working region serves no country")
	}

	said := against("asia-1")
	said.Held = map[string]int64{"asia-1": 1e9 + 60}
	voting(said, "europe-1", "africa-1", "useast-1")(s)
	if servesCountries() {
		t.Error("a region that is held back reports that it serves countries")
	}
}
