package health

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Each case has the votes on the node x. Self and the observers a and b are in other regions, and sibling is in x's.
func TestWhoseVotesCount(t *testing.T) {
	type own = map[string]State
	type said = map[string]Said
	inFavour, against := Said{}, Said{Not: own{"x": Unreachable}}
	lacksVEP := Said{Without: map[string][]string{"x": {"vep"}}}

	for _, test := range []struct {
		name     string
		isolated bool
		own      own
		said     said
		want     Verdict
	}{
		{name: "nobody votes", want: Verdict{State: Unknown}},
		{name: "Self's own gossip", said: said{"self": inFavour}, want: Verdict{State: Unknown}},
		{name: "a node of the same region", said: said{"sibling": inFavour}, want: Verdict{State: Unknown}},
		{name: "an isolated observer", said: said{"a": {Isolated: true}}, want: Verdict{State: Unknown}},
		{name: "an isolated Self", isolated: true, said: said{"a": inFavour}, want: Verdict{State: Unknown}},
		{name: "an observer of other nodes", said: said{"a": {Seen: []string{"self", "gone"}}},
			want: Verdict{State: Unknown}},
		{name: "an observer with a list", said: said{"a": {Seen: []string{"x"}}},
			want: Verdict{State: Serving, For: 1, Of: 1}},
		{name: "an observer that names x twice", said: said{"a": {Seen: []string{"x"}, Not: against.Not}},
			want: Verdict{State: Unreachable, Of: 1}},

		{name: "an observer that the others find dead", said: said{"a": inFavour, "b": {Not: own{"a": Unreachable}}},
			want: Verdict{State: Serving, For: 1, Of: 1}},
		{name: "an observer that only Self reaches", own: own{"a": Serving},
			said: said{
				"a":       inFavour,
				"b":       {Seen: []string{"a"}, Not: own{"a": Unreachable}},
				"sibling": {Seen: []string{"a"}, Not: own{"a": Unreachable}},
			},
			want: Verdict{State: Serving, For: 1, Of: 1}},

		{name: "Self has no result yet", own: own{"x": Unknown}, said: said{"a": inFavour},
			want: Verdict{State: Unknown, For: 1, Of: 1}},
		{name: "Self has an empty result", own: own{"x": ""}, said: said{"a": inFavour},
			want: Verdict{State: Unknown, For: 1, Of: 1}},
		{name: "Self finds a drain", own: own{"x": Draining}, said: said{"a": inFavour, "b": inFavour},
			want: Verdict{State: Draining, For: 2, Of: 3}},
		{name: "Self is outvoted", own: own{"x": Serving}, said: said{"a": against, "b": against},
			want: Verdict{State: Unreachable, For: 1, Of: 3}},
		{name: "Self knows the classes", own: own{"x": Serving},
			said: said{"a": lacksVEP, "b": lacksVEP},
			want: Verdict{State: Serving, For: 3, Of: 3}},

		{name: "x is isolated", own: own{"x": Serving}, said: said{"x": {Isolated: true}},
			want: Verdict{State: Unreachable, For: 1, Of: 1, Isolated: true}},
		{name: "x is isolated and drains", own: own{"x": Draining}, said: said{"x": {Isolated: true}},
			want: Verdict{State: Draining, Of: 1}},
		{name: "x and Self are isolated", isolated: true, own: own{"x": Serving}, said: said{"x": {Isolated: true}},
			want: Verdict{State: Serving, For: 1, Of: 1}},
	} {
		nodes := []Node{{"self", "europe"}, {"a", "africa"}, {"b", "america"}, {"x", "asia"}, {"sibling", "asia"}}
		e := Electorate{Self: "self", Isolated: test.isolated, Nodes: nodes, Own: test.own, Said: test.said}

		if diff := cmp.Diff(test.want, Verdicts(e)["x"]); diff != "" {
			t.Errorf("%s (-want +got):\n%s", test.name, diff)
		}
	}
}
