package miss

import (
	"slices"
	"testing"

	"mirrornet/pkg/transport/fetch"
)

func TestSourcesOfARequestThatIsSentOnce(t *testing.T) {
	slow := func(s *stage) { s.Snapshot.Slow = true }
	busy := func(s *stage) { s.Snapshot.Busy = true }
	form := func(s *stage) { s.Safe = false }
	get := func(s *stage) { s.Method = "GET" }

	healthy, outage := scene{nodes: everyNode}, scene{nodes: everyNode, origins: allDown}

	for _, c := range []struct {
		name    string
		scene   scene
		changes []change
		want    []string
	}{
		{"a working origin", healthy, nil, []string{"main", "europe-1"}},
		{"a slow origin", healthy, []change{slow}, []string{"main", "europe-1"}},
		{"a busy origin", healthy, []change{busy}, []string{"main", "asia-2", "europe-1"}},
		{"a lost class", healthy, []change{classLost}, []string{"europe-1", "main"}},
		{"a published folder has no retry", scene{origins: []sceneOrigin{publisher}}, nil, []string{"publisher"}},

		{"an outage", outage, nil, []string{"asia-2", "europe-1", "down"}},
		{"an outage everywhere", scene{nodes: everyNode, origins: allDown, nodesLackOrigins: true}, nil, []string{"down"}},
		{"from another edge", outage, []change{forwarded}, []string{"down"}},

		{"a GET with a body", outage, []change{get}, []string{"asia-2", "europe-1", "down"}},
		{"a form with a cookie", outage, []change{form, sending("Cookie")}, []string{"asia-2", "europe-1", "down"}},
	} {
		c.scene.run(t, func(s *stage) {
			s.Method, s.Resendable = "POST", false
			s.apply(c.changes)

			var got []string
			for _, st := range s.sourcesToPass(fetch.Request{}) {
				got = append(got, hostsOf(st.sources)...)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%s: got %q, want %q", c.name, got, c.want)
			}
		})
	}
}
