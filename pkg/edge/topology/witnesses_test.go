package topology

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/route/health"
)

// witness returns a Tracker that has published its findings, and read them.
func (s *scene) witness() *Tracker {
	tr := s.tracker()
	for _, target := range tr.Targets() {
		s.probe(func(p *health.TargetStatus) { p.Target = target }, target.ID)
	}

	tr.Refresh()
	tr.Refresh()
	return tr
}

func TestWitnessesDecide(t *testing.T) {
	// The findings are in the order of rank, and the last is this node's. A dash stands for none.
	for findings, want := range map[string]string{
		"- - -":                   " true",
		"- - - -":                 " false",
		"- unproven - -":          "unproven true",
		"- - - fails":             "fails true",
		"fails works fails -":     "works false",
		"fails fails fails works": "fails false",
		"unproven fails resumed":  "fails true",
		"dropped works":           "works true",
		"a-later-state -":         "a-later-state true",

		strings.Repeat("unproven ", maxDoubters) + "-": "unproven false",
	} {
		var e entrance
		var ranked []Member
		said := map[string]finding{}
		for i, state := range strings.Fields(findings) {
			ranked = append(ranked, Member{Node: fmt.Sprint(i)})
			said[e.key()+fmt.Sprint(i)] = finding{state: findingState(strings.Trim(state, "-"))}
		}
		ranked[len(ranked)-1].Self = true

		e.applyFindings(ranked, said)
		if got := fmt.Sprintf("%s %t", e.combined.state, e.probed); got != want {
			t.Errorf("%s: verdict and probing are %q, want %q", findings, got, want)
		}
	}
}

func TestFindingsAreRenewedAndLimited(t *testing.T) {
	s := newScene(t, "europe-1")
	s.say("europe-1", NodeTopic, nodeFacts{})
	s.probes["url europe"] = health.TargetStatus{State: health.Serving}
	s.witness()

	for left, want := range map[time.Duration]bool{EntranceMemory - time.Hour: false, time.Hour: true} {
		for i := range s.statements {
			s.statements[i].Left = left
		}
		s.witness()
		if renewed := s.Statements(EntranceTopic)[0].Left != left; renewed != want {
			t.Errorf("with %s left: renewed is %t", left, renewed)
		}
	}

	s.statements = s.Statements(NodeTopic)
	for i := range maxFindings {
		s.statements = append(s.statements, Statement{Topic: EntranceTopic, Subject: fmt.Sprint(i), Writer: "asia-1"})
	}
	s.witness()
	if got := len(s.Statements(EntranceTopic)); got != maxFindings {
		t.Errorf("%d findings, want %d", got, maxFindings)
	}
}

func TestWhoseFindingsCloseAnEntrance(t *testing.T) {
	start := func(t *testing.T) *scene {
		s := newScene(t, "europe-1", "europe-2", "useast-1")
		together(listing("europe-1", europe1V4), listing("europe-2"), listing("useast-1"))(s)
		return s
	}
	isClosed := func(s *scene) bool { return s.snapshot().Status["europe"].Closed }
	closedBy := func(node string) func(*scene) { return reporting(node, fails, europe1V4) }

	checkSituations(t, start, isClosed, []situation[bool]{
		{"this node", closedBy("asia-1"), true},
		{"a node of a third region", closedBy("useast-1"), true},
		{"that node is dead", together(closedBy("useast-1"), membership("useast-1", "dead")), false},
		{"it is unreachable", together(closedBy("useast-1"), probing(unreachable, "node useast-1")), false},
		{"a sibling of the node behind it", closedBy("europe-2"), false},
		{"one witness gets in", together(closedBy("asia-1"), reporting("useast-1", works, europe1V4)), false},
		{"the other does", together(closedBy("useast-1"), reporting("asia-1", works, europe1V4)), false},
	})
}

func TestNodesOfALoneRegionProbeEachOther(t *testing.T) {
	own, siblings := entranceAt("asia-1", "10.0.1.1"), entranceAt("asia-2", "10.0.1.2")
	s := newScene(t, "asia-2")
	together(withOwnAddress(own.addr), listing("asia-2", siblings))(s)

	for _, e := range s.snapshot().entrances {
		if want := e.ID == siblings.ID; e.probed != want {
			t.Errorf("%s: probed is %t", e.ID, e.probed)
		}
	}
}

func TestAddressOfAnUnreachableNodeIsNotProbed(t *testing.T) {
	s := newScene(t, "europe-1", "europe-2")
	together(listing("europe-1", europe1V4), listing("europe-2", europe2V4), probing(unreachable, "node europe-1"))(s)

	for _, e := range s.snapshot().entrances {
		if want := e.ID == europe2V4.ID; e.probed != want {
			t.Errorf("%s: probed is %t", e.ID, e.probed)
		}
	}
}
