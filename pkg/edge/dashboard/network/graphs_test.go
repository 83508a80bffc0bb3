package network

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// steady returns an hour of traffic at one rate, of which the given share fails.
func steady(name region.Name, rate, failing float64) traffichistory.Series {
	n, ratio := slices.Repeat([]*float64{&rate}, 60), slices.Repeat([]*float64{&failing}, 60)
	return traffichistory.Series{Region: name, Requests: n, Rate: n, HitRatio: ratio, ErrorRatio: ratio, P50: n, P99: n}
}

var graphStart = time.Date(2026, 11, 24, 13, 32, 0, 0, time.UTC)

func graphAt(query string, visit *status.Visit, series ...traffichistory.Series) *graphs {
	q, _ := url.ParseQuery(query)
	v := NewView(q, visit, nil)
	v.History = func(string) *traffichistory.Report {
		return &traffichistory.Report{Range: "1h", Start: graphStart, Step: 60, Steps: 60, Regions: series}
	}
	return v.Graphs()
}

func joinEach[T any](list []T, text func(T) string) string {
	var texts []string
	for _, item := range list {
		texts = append(texts, text(item))
	}
	return strings.Join(texts, ", ")
}

func TestGapsBreakALine(t *testing.T) {
	p := plot{Step: 60, Last: 7}
	values := []*float64{new(0.0), new(100.0), nil, new(12.345), nil, new(50.0), new(50.0), nil}
	p.drawLines([]graphLine{{values: values}}, "%", nil)

	l := p.Lines[0]
	got := []string{l.Path, l.Dots, l.Values, l.EndX}
	if want := []string{"M0 168L1 0M5 84L6 84", "M3 147v.1", "0,100,,12.3,,50,50,", "85.7%"}; !slices.Equal(got, want) {
		t.Errorf("path, dots, values and end are %q, want %q", got, want)
	}
}

// Among many regions, the visitor's, the selected one and a quiet one with errors stay visible.
func TestGraphsOfManyRegions(t *testing.T) {
	var regions []string
	var series []traffichistory.Series
	for i := range 100 {
		regions = append(regions, fmt.Sprintf("r%02d 0 %d R%d", i, i, i))
		series = append(series, steady(region.Name(fmt.Sprintf("r%02d", i)), float64(100-i), float64(i/99)/2))
	}

	for _, c := range []struct {
		here        region.Name
		query, want string
	}{
		{"r50", "", "Your region and the 3 busiest: R0, R1, R2, R50"},
		{"r01", "graph=unknown", "Your region and the 3 busiest: R0, R2, R3, R1"},
		{"r50", "region=r80", "Your region, R80 and the 3 busiest: R0, R1, R2, R50, R80"},
		{"r50", "graph=errors", "Your region and the 3 worst: R99, R0, R1, R50"},
	} {
		visit := visitOf(regions...)
		visit.Report.Region = c.here
		g := graphAt(c.query, visit, series...)
		if got := g.Note + ": " + joinEach(g.Lines, graphLine.Label); got != c.want {
			t.Errorf("%q in %s: got %q, want %q", c.query, c.here, got, c.want)
		}

		for i, a := range g.Lines {
			for _, b := range g.Lines[:i] {
				if max(a.LabelY-b.LabelY, b.LabelY-a.LabelY) < labelHeight || a.LabelY < 0 || a.LabelY > plotHeight {
					t.Errorf("%q: %s is at %d and %s at %d, want them apart and within the plot", c.query,
						a.Name, a.LabelY, b.Name, b.LabelY)
				}
			}
		}
	}
}

// A tab keeps the period, and a period keeps the tab.
func TestGraphLinks(t *testing.T) {
	g := graphAt("graph=hits&range=1h", visitOf("a 0 0 A", "b 0 90 B"), steady("a", 1, 0.9))

	got := []string{g.Title, g.Period, g.Tabs[3].URL, g.Ranges[0].URL}
	want := []string{"Cache hits", "Last hour", "/network?graph=errors&range=1h#traffic",
		"/network?graph=hits&range=5m#traffic"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// A lab's mirror shows answered and failed requests, and never the hits of its edge alone.
func TestGraphOfAMirror(t *testing.T) {
	visit := visitOf("lab 0 0 Lab")
	visit.Report.Origins = []status.Origin{{Order: 1, State: "serving", Upstream: new(status.Upstream)}}

	for failing, want := range map[float64]string{0: "Answered 8", 0.25: "Answered 6, Failed 2", 1: "Failed 8"} {
		g := graphAt("graph=hits", visit, steady("lab", 8, failing))
		if got := joinEach(g.Lines, func(l graphLine) string { return l.Name + " " + l.Latest }); got != want {
			t.Errorf("with %v failing, the bars show %q, want %q", failing, got, want)
		}
		if got := joinEach(g.Tabs, func(l graphLink) string { return l.Text }); got != "Requests/s, Response time" {
			t.Errorf("the tabs are %q, want Requests/s and Response time", got)
		}
	}
}

func TestAxes(t *testing.T) {
	p := plot{Start: graphStart.Unix(), Step: 60, Last: 59, Width: 60}
	p.drawAxes(200, " ms", []outage{
		{Since: graphStart.Add(-time.Minute), Text: "Europe went down"},
		{Since: graphStart.Add(30 * time.Minute), Text: "Asia went down"},
		{Since: graphStart.Add(61 * time.Minute), Text: "Africa went down"},
	})

	for want, ticks := range map[string][]tick{
		"168 0, 112 100 ms, 56 200 ms, 0 300 ms":                    p.Levels,
		"21.7% 13:45, 46.7% 14:00, 71.7% 14:15, 96.7% 14:30":        p.Times,
		"100%16 14:33 Africa went down, 50%32 14:02 Asia went down": p.Outages,
	} {
		if got := joinEach(ticks, func(k tick) string { return k.X + k.Y + " " + k.Text }); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// The axis of a young history begins with its first sample, and the menu says so.
func TestGraphOfAYoungHistory(t *testing.T) {
	series := steady("a", 1, 0)
	clear(series.Rate[:55])
	g := graphAt("", visitOf("a 0 0 A"), series)

	got := g.Period + ": " + joinEach(g.Times, func(k tick) string { return k.Text })
	if want := "Since 14:27: 14:28, 14:29, 14:30, 14:31"; got != want {
		t.Errorf("with 5 samples, the period and its times are %q, want %q", got, want)
	}
}

// A line that has ended has its label at its end, unless another line passes there.
func TestLabelOfAnEndedLine(t *testing.T) {
	for last, want := range map[float64]string{80: "50%", 10: "100%"} {
		p := plot{Step: 60, Last: 4}
		ended := graphLine{values: []*float64{new(50.0), new(50.0), new(50.0), nil, nil}}
		other := graphLine{values: []*float64{new(90.0), new(90.0), new(90.0), new(90.0), &last}}
		p.drawLines([]graphLine{ended, other}, "", nil)

		if got := p.Lines[0].LabelX; got != want {
			t.Errorf("beside a line from 90 to %v, the label of one that ends at 50 is at %s, want %s", last, got, want)
		}
	}
}
