package network

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// healthy returns the report of three working regions, as europe sees them.
func healthy() *status.Report {
	r := &status.Report{Node: "europe-1", Region: "europe", Time: noon, Catalogue: &status.Catalogue{Release: "115"},
		Origins: []status.Origin{{Order: 1, State: "serving"}},
		Nearest: map[string]region.Name{"JP": "asia", "IN": "asia", "CN": "asia", "GB": "europe", "US": "useast"}}

	for i, name := range []region.Name{"asia", "europe", "useast"} {
		title := []string{"Asia Pacific (Singapore)", "Europe (Hinxton)", "US East"}[i]
		r.Regions = append(r.Regions, status.Region{Name: name, Title: title, State: "serving"})
		r.Nodes = append(r.Nodes, status.Node{Name: string(name) + "-1", Region: name, Self: name == r.Region,
			Membership: "alive", State: "serving",
			Figures: &status.Figures{Window: 60, Requests: 1.8, P50: 2, Hits: map[string]float64{"lane": 0.5, "disk": 0.22}}})
	}
	return r
}

func loseAsia(r *status.Report) {
	r.Regions[0].State, r.Nodes[0].Membership, r.Nodes[0].Absent = "unreachable", "dead", true
	r.Nearest["JP"], r.Nearest["IN"], r.Nearest["CN"] = "useast", "europe", "europe"
	r.Moved = map[string]region.Name{"JP": "asia", "IN": "asia", "CN": "asia"}
	r.Events = []status.Event{{Time: noon.Add(-25 * time.Minute), Kind: status.State, Region: "asia",
		From: "serving", To: "unreachable"}}
}

// lab makes the report that of one edge before a mirror, and returns the mirror's status.
func lab(r *status.Report, state apispec.UpstreamState) *status.Upstream {
	r.Regions, r.Nodes = r.Regions[1:2], r.Nodes[1:2]
	r.Origins[0].Upstream = &status.Upstream{State: state, Since: noon}
	return r.Origins[0].Upstream
}

func viewOf(change func(*status.Report)) *View {
	r := healthy()
	change(r)
	return NewView(nil, &status.Visit{Report: *r,
		Catalogue: &apispec.Catalogue{Upstream: &apispec.Upstream{Host: "rest.example.org"}}}, nil)
}

func TestHeadline(t *testing.T) {
	failing := &status.Failures{Failed: 9, Of: 10, Ongoing: true}

	for _, tt := range []struct {
		change        func(*status.Report)
		heading, line string
	}{
		{func(*status.Report) {}, "All 3 regions are working",
			"They serve release 115. If one fails, the others take over its countries."},
		{func(r *status.Report) { r.Regions[0].State = "retired" }, "Both regions are working",
			"They serve release 115. If one fails, the other takes over its countries."},
		{loseAsia, "Working, with 2 of 3 regions",
			"Asia Pacific has been down since 11:35 UTC. Europe and US East serve its 3 countries."},
		{func(r *status.Report) { loseAsia(r); r.Regions[0].State = "draining" }, "Working, with 2 of 3 regions",
			"Asia Pacific is paused. Europe and US East serve its 3 countries."},
		{func(r *status.Report) {
			loseAsia(r)
			r.Regions[2].State, r.Nearest["JP"], r.Nearest["US"], r.Moved["US"] = "unreachable", "europe", "europe", "useast"
		}, "Working, with 1 of 3 regions", "Asia Pacific and US East are down. Europe serves their 4 countries."},
		{func(r *status.Report) { loseAsia(r); r.Regions[0].HeldUntil = noon.Add(95 * time.Second) },
			"Working, with 2 of 3 regions", "Asia Pacific is held back until 12:01:35 UTC. It answers again, and the wait " +
				"guards against another failure. Europe and US East serve its 3 countries."},
		{func(r *status.Report) { r.Nodes[0].Figures.Failures = failing }, "Partly working",
			"Most of the latest requests to asia-1 have failed."},
		{func(r *status.Report) {
			r.Regions[0].EntranceFaults = []status.EntranceFault{
				{Entrance: "its URL", Cause: "status 200, not from an edge", NoEdge: true}}
		}, "Perhaps only partly working", "In Asia Pacific, its URL gives status 200, not from an edge."},
		{func(r *status.Report) { r.Nodes[0].Figures.Unlocated = 0.95 }, "Working, but not always from the nearest region",
			"Over 90% of recent requests to asia-1 are unlocated, so their clients may not get the nearest region."},
		{func(r *status.Report) {
			r.Origins[0].State, r.Nodes[1].NoOrigin, r.Nodes[1].Figures.Failures = "unreachable", true, failing
		}, "Partly working, from stored answers", "This server cannot reach its data. Other requests fail until it can."},
		{func(r *status.Report) { lab(r, apispec.UpstreamUp) }, "This mirror is working", "It serves release 115."},
		{func(r *status.Report) { lab(r, apispec.UpstreamSlow) }, "Working, but new answers are slow",
			"rest.example.org has been slow since 12:00 UTC."},
		{func(r *status.Report) { lab(r, apispec.UpstreamOffline) }, "Working offline, from stored answers",
			"This mirror contacts no server, so other requests fail."},
		{func(r *status.Report) {
			lab(r, apispec.UpstreamDown).LocalData, r.Nodes[0].Figures.Failures = true, failing
		},
			"Partly working, from local data and stored answers",
			"rest.example.org has been down since 12:00 UTC. Other requests fail until it is back."},
	} {
		h := viewOf(tt.change).Headline()

		var lines []string
		for _, line := range h.Lines {
			lines = append(lines, strings.TrimSpace(line.Cause+" "+line.Effect))
		}
		if h.Heading != tt.heading || !slices.Equal(lines, []string{tt.line}) {
			t.Errorf("%q with %q, want %q with %q", h.Heading, lines, tt.heading, tt.line)
		}
	}
}

func TestFoldsNameTheirFaults(t *testing.T) {
	for want, change := range map[string]func(*status.Report){
		"": func(*status.Report) {},
		"regions: Asia Pacific is down. nodes: asia-1 is down.": loseAsia,
		"regions: In Asia Pacific, the origins fail or are too slow below /vep.": func(r *status.Report) {
			r.Regions[0].Without = []string{"vep"}
		},
		"nodes: asia-1 is paused.":                func(r *status.Report) { r.Nodes[0].State = "draining" },
		"origins: asia-1 cannot reach an origin.": func(r *status.Report) { r.Nodes[0].NoOrigin = true },
		"origins: No node can reach an origin.": func(r *status.Report) {
			r.Nodes[0].NoOrigin, r.Nodes[1].NoOrigin, r.Nodes[2].NoOrigin = true, true, true
		},
		"origins: Origin 2 of europe-1 is down.": func(r *status.Report) {
			r.Origins = append(r.Origins, status.Origin{Order: 2, State: "unreachable"})
		},
		"origins: The mirrored server of grch37 has been down since 12:00 UTC.": func(r *status.Report) {
			lab(r, apispec.UpstreamDown)
			r.Datasets, r.Origins = []status.Dataset{{Name: "grch37", Origins: r.Origins}}, nil
		},
		"caches: memcached is unreachable from asia-1.": func(r *status.Report) {
			r.Nodes[0].Figures.Memcached = &status.CacheSize{Down: true}
		},
		"nodes: Not all nodes run the same revision of the region map.": func(r *status.Report) {
			r.Revision, r.Nodes[0].Revision = "r2", "r1"
		},
		"nodes: asia-1 rejected invalid region files. The previous configuration stays in use.": func(r *status.Report) {
			r.Nodes[0].Figures.Refused = 1
		},
		"nodes: In the last minute, 2 of 3 requests to asia-1 failed.": func(r *status.Report) {
			r.Nodes[0].Figures.Failures = &status.Failures{Failed: 2, Of: 3}
			r.Nodes[1].Figures.Failures = &status.Failures{Failed: 1, Of: 100}
		},
		"quota: rest.example.org allows only 5,000 more requests until 12:00 UTC.": func(r *status.Report) {
			u := lab(r, apispec.UpstreamUp)
			u.Quota = &apispec.UpstreamQuota{Left: 5000, Limit: 55000, Reset: noon}

			// These failures belong to the outage that has just ended.
			u.Outage = &apispec.UpstreamOutage{Ended: noon.Add(-10 * time.Second)}
			r.Nodes[0].Figures.Failures = &status.Failures{Failed: 2, Of: 3}
		},
	} {
		var got []string
		for _, p := range viewOf(change).problems {
			got = append(got, fmt.Sprint(p.Topic, ": ", p.Text))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestCachesLineNamesEachTier(t *testing.T) {
	const want = "72% of requests answered from a cache: 50% fast path, 22% disk"
	if got := viewOf(loseAsia).Fold(problems.OfCaches).Text; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestCardsInAnOutage(t *testing.T) {
	v := viewOf(loseAsia)

	for name, want := range map[region.Name]string{
		"asia":   "3 countries moved, 25 min without an answer",
		"europe": "3 countries (+2), 1.8 requests/s, 2.0 ms median response",
	} {
		var got []string
		for _, figure := range v.rowOf[name].Figures {
			got = append(got, figure.Value+" "+figure.Name)
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("%s: %q, want %q", name, got, want)
		}
	}

	if asia := v.rowOf["asia"]; asia.Requests.Known || asia.Hits.Known {
		t.Errorf("a dead region has %+v requests and %+v hits, want no figures", asia.Requests, asia.Hits)
	}
}

func TestTripsIncludeTheOwnRegion(t *testing.T) {
	r := healthy()
	r.Regions = append(r.Regions, status.Region{Name: "africa", State: "serving"})
	v := NewView(nil, &status.Visit{Report: *r, Decision: status.Explanation{Candidates: []status.Candidate{
		{Region: "europe", ExpectedRTT: 200}, {Region: "useast", ExpectedRTT: 100}, {Region: "africa", ExpectedRTT: 150},
		{Region: "asia", ExpectedRTT: 50}}}}, nil)

	var got []string
	for _, bar := range v.Trips() {
		got = append(got, fmt.Sprint(bar.Name, " ", bar.Percent))
	}
	if want := []string{"asia 25", "useast 50", "europe 100"}; !slices.Equal(got, want) {
		t.Errorf("bars %q, want %q", got, want)
	}
}

func TestShareOfAnswers(t *testing.T) {
	for counts, want := range map[[2]uint64]int{{10964, 1084}: 91, {11, 0}: 100, {9999, 1}: 99, {0, 3}: 0} {
		if got := share(counts[0], counts[1]); got != want {
			t.Errorf("%d answered and %d failed: %d%%, want %d%%", counts[0], counts[1], got, want)
		}
	}
}
