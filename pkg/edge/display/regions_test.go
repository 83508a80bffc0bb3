package display

import (
	"testing"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

func TestRegionLabel(t *testing.T) {
	regions := []status.Region{
		{Name: "f", Title: "Lab (old) east"}, {Name: "e", Title: "US (Ohio)"}, {Name: "d", Title: "US (Oregon)"},
		{Name: "c"}, {Name: "b", Title: "Europe", State: "unreachable"}, {Name: "a", Title: "Asia Pacific (Singapore)"},
		{Name: "g", Title: "Lab"}, {Name: "h", Title: "Lab"},
	}

	for name, want := range map[region.Name]Label{
		"a": {"Asia Pacific", "Singapore", 11}, "b": {"Europe", "", 10}, "c": {"c", "", 9}, "d": {"US (Oregon)", "", 12},
		"e": {"US (Ohio)", "", 8}, "f": {"Lab (old) east", "", 6}, "g": {"Lab (g)", "", 5}, "h": {"Lab (h)", "", 4},
	} {
		if got := RegionLabel(regions, name); got != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestYourRegion(t *testing.T) {
	type change func(v *status.Visit, asia, europe *status.Candidate)
	var (
		near     = func(_ *status.Visit, _, e *status.Candidate) { e.ExpectedRTT = 10 }
		measured = func(_ *status.Visit, a, e *status.Candidate) { a.ClientRTT, e.ClientRTT = 90, 40 }
		down     = func(v *status.Visit, a, _ *status.Candidate) { v.Report.Regions[0].State, a.Serving = "", false }
		paused   = func(v *status.Visit, _, _ *status.Candidate) { v.Report.Regions[0].State = "draining" }
		retired  = func(v *status.Visit, _, _ *status.Candidate) { v.Report.Regions[0].State = "retired" }
		country  = func(_ *status.Visit, _, e *status.Candidate) { e.Rule = "country JP" }
		network  = func(_ *status.Visit, _, e *status.Candidate) { e.Rule = "network 10.0.0.0/8" }
		avoided  = func(_ *status.Visit, a, _ *status.Candidate) { a.Excluded = true }
		nowhere  = func(v *status.Visit, a, _ *status.Candidate) { v.Decision.Place, a.ExpectedRTT = status.Place{}, 0 }
		nobody   = func(v *status.Visit, _, _ *status.Candidate) { v.Decision.Nearest = "" }
		asia     = func(v *status.Visit, _, _ *status.Candidate) { v.Decision.Nearest = "asia" }
		slowAsia = func(_ *status.Visit, a, _ *status.Candidate) { a.ExpectedRTT, a.Rule = 300, "country JP" }
	)

	const (
		fastest = "You seem to be in Tokyo, Japan. This is the fastest region from there."
		working = "You seem to be in Tokyo, Japan. This is the fastest working region from there."
		ruled   = "The operators send Japan to this region."
		opened  = "You are at this region's own address. "
	)

	for i, c := range []struct {
		changes []change
		want    string
	}{
		{[]change{near}, fastest},
		{[]change{near, country}, fastest},
		{[]change{near, down}, fastest},
		{[]change{measured}, fastest},
		{[]change{retired}, fastest},
		{[]change{down}, working},
		{[]change{paused, avoided}, working},
		{[]change{country}, ruled},
		{[]change{avoided}, ruled},
		{[]change{network}, "The operators send your network to this region."},
		{[]change{nowhere, network}, "The operators send your network to this region."},
		{[]change{nowhere}, "Your location is unknown, so the default region serves you."},
		{nil, "The fastest region from Tokyo is busy, so this one serves you."},
		{[]change{nobody}, "No other region is available."},
		{[]change{asia}, opened + "Asia Pacific is faster from Tokyo."},
		{[]change{asia, slowAsia}, opened + "The operators send Japan to Asia Pacific."},
		{[]change{asia, nowhere}, opened + "Your location is unknown, and the default region is Asia Pacific."},
	} {
		v := status.Visit{
			Report: status.Report{Region: "europe", Home: "europe", Regions: []status.Region{
				{Name: "asia", Title: "Asia Pacific (Singapore)", State: "serving"}, {Name: "europe", State: "serving"}}},
			Decision: status.Explanation{Nearest: "europe", Place: status.Place{City: "Tokyo", Country: "JP"},
				Candidates: []status.Candidate{
					{Region: "asia", Serving: true, ExpectedRTT: 70}, {Region: "europe", Serving: true, ExpectedRTT: 230}}},
		}
		for _, change := range c.changes {
			change(&v, &v.Decision.Candidates[0], &v.Decision.Candidates[1])
		}

		if got := YourRegion(&v).Long; got != c.want {
			t.Errorf("case %d, %+v: got %q, want %q", i, v.Decision, got, c.want)
		}
	}
}
