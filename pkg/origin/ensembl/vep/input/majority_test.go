package input

import (
	"testing"

	"mirrornet/pkg/origin/ensembl"
)

func TestVote(t *testing.T) {
	var (
		zero, one  = positions{zero: true}, positions{one: true}
		both, none = positions{true, true}, positions{}
	)
	type names struct {
		count    int
		ref, alt positions
	}

	for name, c := range map[string]struct {
		list []names
		want outcome
	}{
		"no name fits only one": {[]names{{5, both, none}}, outcome{kind: noVote}},
		"one vote":              {[]names{{5, both, none}, {1, one, none}}, outcome{settled, fromOne, true}},
		"unanimous":             {[]names{{5, both, none}, {15, zero, none}}, outcome{settled, fromZero, false}},
		"a typing error":        {[]names{{30, one, none}, {1, zero, none}}, outcome{settled, fromOne, false}},
		"many typing errors": {[]names{{40, one, none}, {8, zero, none}, {20, none, none}},
			outcome{settled, fromOne, false}},
		"all swapped": {[]names{{8, zero, one}, {12, none, one}}, outcome{settled, fromOne, false}},
		"a few of another list": {[]names{{100, one, none}, {6, zero, none}},
			outcome{kind: disputed, leader: fromOne}},
		"two against one": {[]names{{2, one, none}, {1, zero, none}}, outcome{kind: disputed, leader: fromOne}},
		"another assembly": {[]names{{9, one, none}, {7, zero, none}, {24, none, none}},
			outcome{kind: disputed}},
		"all mistyped": {[]names{{6, zero, none}, {6, none, zero}, {8, none, none}}, outcome{kind: disputed}},
		"swapped, not joined": {[]names{{14, one, none}, {5, zero, one}, {1, none, one}},
			outcome{kind: disputed, leader: fromOne}},
		"two long lists":  {[]names{{60, one, none}, {30, zero, none}, {2, none, none}}, outcome{kind: joined}},
		"two short lists": {[]names{{3, one, none}, {2, zero, none}}, outcome{kind: joined}},
	} {
		var b ballot
		for _, some := range c.list {
			for range some.count {
				b.add(some.ref, some.alt, false)
			}
		}

		if got := b.outcome(); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestStatedCountingKeepsNothing(t *testing.T) {
	for comment, want := range map[string]outcome{
		"##counts-from=0":       {kind: settled, leader: fromZero},
		"##counts-from=1\r":     {kind: settled, leader: fromOne},
		`"##counts-from=1",,`:   {kind: settled, leader: fromOne},
		"##counts-from=both":    {kind: joined},
		"##counts-from=unknown": {kind: noVote},
	} {
		m := NewMajority(Reader{}, "variants", nil)
		m.ReadHeader([]string{comment})

		state, err := m.Survey(t.Context(), []ensembl.Line{{Text: "1:101:A:G"}})
		got := m.outcomeFor(readings{}, 1)
		if state != ensembl.SurveyEnded || err != nil || m.kept > 0 || got != want {
			t.Errorf("%q: state %v, %v, %d bytes kept, outcome %v; want an ended vote for %v",
				comment, state, err, m.kept, got, want)
		}
	}
}
