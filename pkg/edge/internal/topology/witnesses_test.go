package topology

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/health"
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

		e.hear(ranked, said)
		if got := fmt.Sprintf("%s %t", e.verdict.state, e.probed); got != want {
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
