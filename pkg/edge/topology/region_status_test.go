package topology

import (
	"strings"
	"testing"

	"mirrornet/pkg/route/health"
)

func startWithSiblings(t *testing.T) *scene {
	return newScene(t, "asia-2", "europe-1", "europe-2", "africa-1", "useast-1")
}

func TestVotesDecideOnClientsAndOwnProbesOnRequests(t *testing.T) {
	type use struct{ clients, requests bool }
	start := func(t *testing.T) *scene { return newScene(t, "europe-1", "africa-1", "useast-1") }
	useOfEurope := func(s *scene) use {
		snap := s.snapshot()
		return use{clients: snap.Status["europe"].Serving, requests: len(snap.Nodes["europe"]) > 0}
	}
	othersReachIt := voting(health.Said{}, "africa-1", "useast-1")
	proberIsStuck := probing(func(p *health.TargetStatus) { p.LastOK = secondsAgo(4) }, "node europe-1")

	checkSituations(t, start, useOfEurope, []situation[use]{
		{"all reach it", othersReachIt, use{clients: true, requests: true}},
		{"only the others do", together(othersReachIt, probing(unreachable, "node europe-1")), use{clients: true}},
		{"this node's result is old", together(othersReachIt, proberIsStuck), use{clients: true}},
		{"only this node does", voting(against("europe-1"), "africa-1", "useast-1"), use{requests: true}},
		{"it is drained, and its region's last node", drainingNode("europe-1"), use{requests: true}},
		{"it is dead", membership("europe-1", "dead"), use{}},
	})
}

func TestNodesThatOwnKeys(t *testing.T) {
	checkSituations(t, startWithSiblings, func(s *scene) []string { return s.snapshot().Local }, []situation[[]string]{
		{"both serve", nil, []string{"asia-1", "asia-2"}},
		{"the sibling is unreachable", probing(unreachable, "node asia-2"), []string{"asia-1"}},
		{"this node is drained", drainingNode("asia-1"), []string{"asia-2"}},
		{"gossip calls this node dead", membership("asia-1", "dead"), []string{"asia-1", "asia-2"}},
	})
}

func TestNodeThatShutsDownCountsOnlyItselfOut(t *testing.T) {
	tr := startWithSiblings(t).tracker()
	tr.Drain()
	tr.Refresh()

	if got := tr.Snapshot().servingNodes["asia"]; len(got) != 1 || got[0] != "asia-2" {
		t.Errorf("the serving nodes are %v", got)
	}
}

func TestLostClassesOfANodeComeFromItsProbesOrFromTheVotes(t *testing.T) {
	start := func(t *testing.T) *scene { return newScene(t, "europe-1", "useast-1") }
	without := func(s *scene) []string { return s.snapshot().Status["europe"].Without }
	reportsLoss := voting(health.Said{Without: map[string][]string{"europe-1": {"vep"}}}, "useast-1")

	checkSituations(t, start, without, []situation[[]string]{
		{"this node probes it", probing(lacksVEP, "node europe-1"), []string{"vep"}},
		{"only another does", together(notProbing("europe-1"), reportsLoss), []string{"vep"}},
		{"this node knows better", reportsLoss, nil},
	})

	s := start(t)
	results(refused, vepProbe)(s)
	if got := s.snapshot().Status["asia"].Without; len(got) != 1 {
		t.Errorf("this node's region lacks %v", got)
	}
}

func TestRegionShowsTheVotesOnItsBestSeenNode(t *testing.T) {
	votesOnEurope := func(s *scene) [2]int {
		votes := s.snapshot().bestVerdicts["europe"]
		return [2]int{votes.For, votes.Of}
	}

	checkSituations(t, startWithSiblings, votesOnEurope, []situation[[2]int]{
		{"the first is seen best", voting(against("europe-2"), "useast-1"), [2]int{2, 2}},
		{"the second is", voting(against("europe-1"), "useast-1"), [2]int{2, 2}},
		{"nobody sees either", probing(unreachable, "node europe-1", "node europe-2"), [2]int{0, 1}},
	})

	s := startWithSiblings(t)
	voting(against("asia-2"), "useast-1")(s)
	snap := s.snapshot()
	if why := snap.Status["asia"].Why; strings.Contains(why, describeVotes(snap.bestVerdicts["asia"])) {
		t.Errorf("this node's region is described by the votes on a sibling: %s", why)
	}
}

func TestOperatorLearnsWhyARegionDoesNotServe(t *testing.T) {
	lost := probing(unreachable, "node europe-1")
	overdue := probing(func(p *health.TargetStatus) { p.LastOK = secondsAgo(9) }, "node europe-1")
	othersVote := func(state health.State) func(*scene) {
		return voting(health.Said{Not: map[string]health.State{"europe-1": state}}, "africa-1", "useast-1")
	}

	for _, c := range []struct {
		name     string
		change   func(*scene)
		mentions string
	}{
		{"this node's probes fail", lost, "europe-1 is unreachable"},
		{"its last success is old", overdue, "9 seconds"},
		{"it is outvoted", othersVote(health.Unreachable), "1 of 3"},
		{"the others know of a drain", together(overdue, othersVote(health.Draining)), "draining"},
		{"the node is isolated", voting(health.Said{Isolated: true}, "europe-1"), "no origin"},
	} {
		s := newScene(t, "europe-1", "africa-1", "useast-1")
		c.change(s)
		if why := s.snapshot().Status["europe"].Why; !strings.Contains(why, c.mentions) {
			t.Errorf("%s: %q lacks %q", c.name, why, c.mentions)
		}
	}

	tr := newScene(t).tracker()
	if why := tr.Add("grch37", tr.defaultView.config).Snapshot().Status["europe"].Why; !strings.Contains(why, "grch37") {
		t.Errorf("a region without the dataset: %q", why)
	}
}
