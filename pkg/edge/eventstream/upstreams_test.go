package eventstream

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// mirrorReport describes the mirror of each node as "START:STATE:SINCE", or as "-" if it has missed the poll.
func mirrorReport(views string, inDataset bool) *status.Report {
	r := &status.Report{}

	for i, view := range strings.Fields(views) {
		origins := []status.Origin{{Order: 1, State: "serving"}}

		var started, since int64
		var state apispec.UpstreamState
		if _, err := fmt.Sscan(strings.ReplaceAll(view, ":", " "), &started, &state, &since); err == nil {
			origins[0].Upstream = &status.Upstream{State: state,
				Started: time.Unix(started, 0).UTC(), Since: time.Unix(since, 0).UTC()}
		}

		figures := &status.Figures{Origins: origins, Datasets: []status.Dataset{{Name: "default", Origins: origins}}}
		if inDataset {
			figures = &status.Figures{Datasets: []status.Dataset{{Name: "grch37", Origins: origins}}}
		}
		r.Nodes = append(r.Nodes, status.Node{Name: fmt.Sprint("n", i), Membership: "alive", Figures: figures})
	}
	return r
}

func TestEachChangeOfAMirroredServerIsOneEvent(t *testing.T) {
	for name, tt := range map[string]struct {
		reports []string
		want    string
	}{
		"an outage": {[]string{"-", "1:up:1", "1:slow:2", "1:down:3", "1:down:3", "1:up:4"}, "n0 slow, n0 down, n0 up"},
		"nodes learn of it in turn": {[]string{"1:up:1 1:up:1", "1:up:1 1:down:2", "1:down:2 1:down:2",
			"1:up:3 1:down:2", "1:up:3 1:down:2", "1:up:3 1:up:3"}, "n1 down, n0 up"},
		"nodes learn of it at once":    {[]string{"1:up:1 1:up:1", "1:down:2 1:down:2"}, "n0 down"},
		"two mirrors":                  {[]string{"1:up:1 2:up:2", "1:down:3 2:down:4"}, "n0 down, n1 down"},
		"a missed poll":                {[]string{"1:down:1", "-", "1:down:1", "-", "1:up:2"}, "n0 up"},
		"a mirror starts in an outage": {[]string{"-", "1:down:1", "-", "2:down:2", "-", "3:up:3"}, "n0 down, n0 up"},
	} {
		for _, inDataset := range []bool{false, true} {
			var got []string

			prev := mirrorReport(tt.reports[0], inDataset)
			for _, views := range tt.reports[1:] {
				cur := mirrorReport(views, inDataset)
				fillFromPrevious(prev, cur)

				for _, e := range Changes(prev, cur) {
					got = append(got, e.Node+" "+e.To)
					if e.Kind != status.UpstreamState || strings.Contains(e.Text, "grch37") != inDataset {
						t.Errorf("%s: %+v", name, e)
					}
				}
				prev = cur
			}

			if strings.Join(got, ", ") != tt.want {
				t.Errorf("%s, in a dataset %v: %q, want %q", name, inDataset, got, tt.want)
			}
		}
	}
}
