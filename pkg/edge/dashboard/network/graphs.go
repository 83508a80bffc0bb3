package network

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/protocol/region"
)

// From manyLines regions on, the graph shows the visitor's region, the selected one and busiest others.
const (
	manyLines = 5
	busiest   = 3
)

// graphs is the Traffic section. It shows one quantity at a time.
type graphs struct {
	plot
	Title, Unit   string
	Note          string // says which regions or values the graph shows
	Empty         string // shown if there is no line
	Range, Period string // the range's name and title
	Tabs, Ranges  []graphLink
}

type graphLink struct {
	ID, Text, URL string
	Current       bool
}

// A quantity is the subject of one tab.
type quantity struct {
	id, tab, title, unit string
	factor               float64
	of                   func(traffichistory.Series) []*float64
}

var quantities = []quantity{
	{"requests", "Requests/s", "Requests per second", "", 1, func(s traffichistory.Series) []*float64 { return s.Rate }},
	{"latency", "Response time", "Median response time", " ms", 1,
		func(s traffichistory.Series) []*float64 { return s.P50 }},
	{"hits", "Cache hits", "Cache hits", "%", 100, func(s traffichistory.Series) []*float64 { return s.HitRatio }},
	{"errors", "Errors", "Server errors", "%", 100, func(s traffichistory.Series) []*float64 { return s.ErrorRatio }},
}

// findQuantity returns the quantity with the given ID, or else the first.
func findQuantity(list []quantity, id string) quantity {
	return list[max(0, slices.IndexFunc(list, func(q quantity) bool { return q.id == id }))]
}

// Graphs draws the Traffic section, if there is a history. The template calls it, so the limit on renders applies.
func (v *View) Graphs() *graphs {
	if v.History == nil {
		return nil
	}
	r := v.History(v.Range())

	// Most of a mirror's stored answers are not the edge's, so the edge's hits would mislead. Its bars show the errors.
	offered := quantities
	isMirror := v.Single && len(v.mirrors) > 0
	if isMirror {
		offered = quantities[:2]
	}
	q := findQuantity(offered, v.query.Get("graph"))

	g := &graphs{Title: q.title, Unit: q.unit, Range: r.Range}
	v.addMenus(g, offered, q)
	g.setTimes(r, v.Range() == "")
	if g.skip > 0 {
		g.Period = "Since " + time.Unix(g.Start, 0).UTC().Format("15:04")
	}

	if isMirror && q.id == "requests" {
		g.drawBars(r.Regions, v.outages())
	} else {
		g.drawLines(v.chooseLines(g, q, r.Regions), q.unit, v.outages())
	}

	switch {
	case len(r.Regions) == 0:
		g.Empty = "Waiting for the first sample."
	case q.id == "hits":
		g.Empty = "No API requests in this period."
	default:
		g.Empty = "No requests in this period."
	}
	return g
}

func (v *View) addMenus(g *graphs, offered []quantity, shown quantity) {
	for _, q := range offered {
		g.Tabs = append(g.Tabs, graphLink{q.id, q.tab, v.graphURL("graph", q.id), q.id == shown.id})
	}

	for _, r := range traffichistory.Ranges() {
		title := "Last " + strings.TrimPrefix(r.Title, "1 ")
		g.Ranges = append(g.Ranges, graphLink{r.Name, title, v.graphURL("range", r.Name), r.Name == g.Range})
		if r.Name == g.Range {
			g.Period = title
		}
	}
}

// Range returns the name of the range that the visitor chose, or "".
func (v *View) Range() string { return v.query.Get("range") }

// graphURL returns the URL of the Traffic section with one parameter changed.
func (v *View) graphURL(name, value string) string {
	q := maps.Clone(v.query)
	if v.Selected != v.Here() {
		q.Set("region", string(v.Selected))
	}
	q.Set(name, value)
	return v.Prefix + v.Base + "/network?" + q.Encode() + "#traffic"
}

// chooseLines returns the lines of the regions that the graph shows, without their paths. It sets the graph's note.
func (v *View) chooseLines(g *graphs, q quantity, all []traffichistory.Series) (lines []graphLine) {
	labels := display.RegionLabels(v.visit.Report.Regions)
	if q.id == "latency" {
		g.Note = "Median"
	}

	if len(all) >= manyLines {
		shown := []string{"Your region"}
		if v.Selected != v.Here() {
			shown = append(shown, labels[v.Selected].Name)
		}

		rank := func(s traffichistory.Series) []*float64 { return s.Requests }
		others := "the 3 busiest"
		if q.id == "errors" { // a quiet region that fails must not be hidden
			rank = q.of
			others = "the 3 worst"
		}
		all = leading(all, rank, v.Here(), v.Selected)
		g.Note = listed(append(shown, others))
	}

	for _, s := range all {
		l := graphLine{Region: s.Region, Name: cmp.Or(labels[s.Region].Name, string(s.Region))}
		l.Class = "region-" + strconv.Itoa(labels[s.Region].Colour)
		l.values = scaled(q.of(s)[g.skip:], q.factor)
		if v.Single {
			l.Name = q.tab
		}
		if q.id == "latency" {
			l.Slowest = joined(s.P99[g.skip:])
		}
		lines = append(lines, l)
	}
	return lines
}

// leading returns the series of the kept regions, and of those others whose values have the highest sums.
func leading(
	all []traffichistory.Series, rank func(traffichistory.Series) []*float64, kept ...region.Name,
) []traffichistory.Series {
	sums := map[region.Name]float64{}
	var chosen, others []traffichistory.Series
	for _, s := range all {
		for _, value := range rank(s) {
			sums[s.Region] += orZero(value)
		}
		if slices.Contains(kept, s.Region) {
			chosen = append(chosen, s)
		} else {
			others = append(others, s)
		}
	}

	slices.SortStableFunc(others, func(a, b traffichistory.Series) int {
		return cmp.Compare(sums[b.Region],
			sums[a.Region])
	})
	return append(others[:busiest], chosen...) // later lines cover earlier ones
}

func orZero(value *float64) float64 {
	if value == nil {
		return 0
	}
	return *value
}

func scaled(values []*float64, factor float64) []*float64 {
	out := make([]*float64, len(values))
	for i, value := range values {
		if value != nil {
			out[i] = new(*value * factor)
		}
	}
	return out
}
