package health

import "testing"

// A was cut off from B and C, and holds both back. Each case changes that story, and asks whether A lets B go.
func TestWhoIsVouchedFor(t *testing.T) {
	against := func(nodes ...string) Said {
		s := Said{Not: map[string]State{}}
		for _, n := range nodes {
			s.Not[n] = Unreachable
		}
		return s
	}

	for name, c := range map[string]struct {
		change func(*Electorate)
		want   bool
	}{
		"B and C have kept each other": {func(*Electorate) {}, true},
		"A reaches no origin yet":      {func(e *Electorate) { e.Isolated = true }, true},
		"A has let C go already":       {func(e *Electorate) { e.Own["C"], e.OwnHeld["C"] = Serving, 0 }, true},
		"B does not respond":           {func(e *Electorate) { delete(e.OwnHeld, "B") }, false},
		"B comes back from a drain":    {func(e *Electorate) { e.Own["B"] = Draining }, false},
		"C does not respond":           {func(e *Electorate) { delete(e.OwnHeld, "C") }, false},
		"C has lost B too":             {func(e *Electorate) { e.Said["C"] = against("A", "B") }, false},
		"B has lost C too":             {func(e *Electorate) { e.Said["B"] = against("A", "C") }, false},
		"C has not lost A":             {func(e *Electorate) { e.Said["C"] = against() }, false},
		"C has not voted":              {func(e *Electorate) { delete(e.Said, "C") }, false},
		"C is a sibling of B":          {func(e *Electorate) { e.Nodes[2].Region = e.Nodes[1].Region }, false},
		"C is a sibling of A":          {func(e *Electorate) { e.Nodes[2].Region = e.Nodes[0].Region }, false},
		"B is a sibling of A":          {func(e *Electorate) { e.Nodes[1].Region = e.Nodes[0].Region }, false},
	} {
		e := Electorate{Self: "A", Nodes: letters("ABC"), Own: map[string]State{"B": Unreachable, "C": Unreachable},
			OwnHeld: map[string]int64{"B": 60, "C": 60}, Said: map[string]Said{"B": against("A"), "C": against("A")}}
		c.change(&e)

		if got := Verdicts(e)["B"].Vouched; got != c.want {
			t.Errorf("%s: B is vouched for: %v, want %v", name, got, c.want)
		}
	}
}
