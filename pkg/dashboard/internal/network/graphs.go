package network

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/history"
	"mirrornet/pkg/region"
)

const (
	pens       = 6   // line styles in network.css; further regions are grey
	maxLines   = 40  // per graph
	plotHeight = 200 // in SVG units; a step is one unit wide
	minSteps   = 13  // a young history is stretched, but not beyond this
)

// graphs is the Traffic section.
type graphs struct {
	Range, Interval string
	Ranges          []graphLink
	Start           int64 // Unix time of the first step shown
	Step, Last      int   // seconds per step; index of the last step
	Times           [3]string
	Legend          []graphLink
	Omitted         int // regions that each graph leaves out
	List            []graph

	skip int // leading steps that are not shown
}

type graphLink struct {
	Text, URL, Class string
	Current          bool
}

type graph struct {
	ID, Title, Unit string
	Axis            [3]string // from the top
	Latest          string    // the selected region's newest value
	Empty           string    // shown if there is no line
	Lines           []graphLine
}

type graphLine struct {
	Region             region.Name
	Class              string
	Path, Dots, Values string
}

// A quantity is the subject of one graph.
type quantity struct {
	id, title, unit string
	factor, minTop  float64
	of              func(history.Series) []*float64
}

var quantities = []quantity{
	{"requests", "Requests per second", "", 1, 1, func(s history.Series) []*float64 { return s.Rate }},
	{"hits", "Hit ratio", " %", 100, 100, func(s history.Series) []*float64 { return s.HitRatio }},
	{"latency", "Response time, p99", " ms", 1, 1, func(s history.Series) []*float64 { return s.P99 }},
	{"errors", "Errors (5xx)", " %", 100, 1, func(s history.Series) []*float64 { return s.ErrorRatio }},
}

// Graphs draws the Traffic section, if there is a history. The template calls it, so the limit on renders applies.
func (v *View) Graphs() *graphs {
	if v.History == nil {
		return nil
	}
	r := v.History(v.Range())
	g := &graphs{Range: r.Range, Step: r.Step, Omitted: max(0, len(r.Regions)-maxLines)}
	for _, choice := range history.Ranges() {
		g.Ranges = append(g.Ranges, graphLink{Text: choice.Title, URL: v.graphURL("range", choice.Name),
			Current: choice.Name == r.Range})
	}
	g.setTimes(r, v.Range() == "")
	classes := v.assignColours(g, r.Regions)
	for _, q := range quantities {
		g.List = append(g.List, g.draw(q, r.Regions, classes, v.Selected))
	}
	return g
}

// Range returns the name of the range that the visitor chose, or "".
func (v *View) Range() string { return v.query.Get("range") }

// graphURL returns the URL of the Traffic section with one parameter changed.
func (v *View) graphURL(name, value string) string {
	q := maps.Clone(v.query)
	q.Set("region", string(v.Selected))
	q.Set(name, value)
	return v.Prefix + v.Base + "/network?" + q.Encode() + "#traffic"
}

// setTimes sets the time axis. If stretch is true, the axis begins with the first sample.
func (g *graphs) setTimes(r *history.Report, stretch bool) {
	sampled := func(s history.Series) bool { return s.Rate[g.skip] != nil }
	for stretch && g.skip < r.Steps-minSteps && !slices.ContainsFunc(r.Regions, sampled) {
		g.skip++
	}
	g.Start, g.Last = r.Start.Unix()+int64(g.skip*r.Step), r.Steps-g.skip-1
	layout := "15:04"
	g.Interval = counted(r.Step/60, "minute", "minutes")
	if r.Step < 60 {
		layout, g.Interval = time.TimeOnly, counted(r.Step, "second", "seconds")
	}
	for i := range g.Times {
		g.Times[i] = time.Unix(g.Start+int64(i*g.Last*r.Step/2), 0).UTC().Format(layout)
	}
}

// assignColours fills the legend. It returns the CSS classes of the selected and the busiest regions.
func (v *View) assignColours(g *graphs, regions []history.Series) map[region.Name]string {
	named := highest(regions, pens, func(s history.Series) (sum float64) {
		if s.Region == v.Selected {
			return math.Inf(1)
		}
		for _, n := range s.Requests {
			if n != nil {
				sum += *n
			}
		}
		return sum
	})
	classes := map[region.Name]string{}
	for i, s := range named {
		classes[s.Region] = "pen" + strconv.Itoa(i)
		if s.Region == v.Selected {
			classes[s.Region] += " on"
		}
		g.Legend = append(g.Legend, graphLink{string(s.Region), v.graphURL("region", string(s.Region)),
			classes[s.Region], s.Region == v.Selected})
	}
	for _, s := range regions {
		if classes[s.Region] == "" {
			g.Legend = append(g.Legend, graphLink{Text: string(s.Region), URL: v.graphURL("region", string(s.Region)),
				Class: "grey"})
		}
	}
	return classes
}

// highest returns the n series with the highest scores, by name.
func highest(all []history.Series, n int, score func(history.Series) float64) []history.Series {
	scores := map[region.Name]float64{}
	for _, s := range all {
		scores[s.Region] = score(s)
	}
	list := slices.SortedStableFunc(slices.Values(all), func(a, b history.Series) int {
		return cmp.Compare(scores[b.Region], scores[a.Region])
	})[:min(n, len(all))]
	slices.SortFunc(list, func(a, b history.Series) int { return cmp.Compare(a.Region, b.Region) })
	return list
}

func (g *graphs) draw(q quantity, all []history.Series, classes map[region.Name]string, selected region.Name) graph {
	out := graph{ID: q.id, Title: q.title, Unit: q.unit, Empty: "No requests in this period."}
	if len(all) == 0 {
		out.Empty = "Waiting for the first sample."
	} else if q.id == "hits" {
		out.Empty = "No API requests in this period."
	}

	top := q.minTop
	for _, s := range all {
		top = max(top, q.peak(s))
	}
	top = roundUp(top)
	out.Axis = [3]string{axisLabel(top, q.unit), axisLabel(top/2, q.unit), "0"}

	for _, s := range highest(all, maxLines, func(s history.Series) float64 {
		if classes[s.Region] != "" {
			return math.Inf(1)
		}
		return q.peak(s)
	}) {
		values := q.of(s)[g.skip:]
		if l := q.line(values, top); l.Path+l.Dots != "" {
			l.Region, l.Class = s.Region, cmp.Or(classes[s.Region], "grey")
			out.Lines = append(out.Lines, l)
		}
		if last := values[g.Last]; s.Region == selected && last != nil {
			out.Latest = string(selected) + ": " + readable(*last*q.factor) + q.unit
		}
	}

	// Later lines cover earlier ones. Grey lines go first, and the selected region last.
	layer := func(l graphLine) int { return strings.Count(l.Class, "pen") + strings.Count(l.Class, " on") }
	slices.SortStableFunc(out.Lines, func(a, b graphLine) int { return layer(a) - layer(b) })
	return out
}

func (q quantity) peak(s history.Series) (peak float64) {
	for _, value := range q.of(s) {
		if value != nil {
			peak = max(peak, *value*q.factor)
		}
	}
	return peak
}

// line draws values. A missing value breaks the line, and a value between two gaps becomes a dot.
func (q quantity) line(values []*float64, top float64) graphLine {
	var path, dots strings.Builder
	texts := make([]string, len(values))
	for i, value := range values {
		if value == nil {
			continue
		}
		texts[i] = significant(*value * q.factor)
		point := strconv.Itoa(i) + " " + strconv.Itoa(int(math.Round(plotHeight*(1-*value*q.factor/top))))
		switch {
		case i > 0 && values[i-1] != nil:
			path.WriteString("L" + point)
		case i+1 < len(values) && values[i+1] != nil:
			path.WriteString("M" + point)
		default:
			dots.WriteString("M" + point + "v.1")
		}
	}
	return graphLine{Path: path.String(), Dots: dots.String(), Values: strings.Join(texts, ",")}
}

// roundUp returns a round number of at least f whose half is round too.
func roundUp(f float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(f)))
	for _, n := range []float64{1, 2, 3, 4, 6, 8} {
		if n*power >= f {
			return n * power
		}
	}
	return 10 * power
}

// significant formats f with three significant digits, or as an integer if it has more.
func significant(f float64) string {
	if f <= 0 {
		return "0"
	}
	scale := math.Pow(10, max(0, 2-math.Floor(math.Log10(f))))
	return strconv.FormatFloat(math.Round(f*scale)/scale, 'f', -1, 64)
}

// readable is like significant, with thousands separators.
func readable(f float64) string {
	if f >= 1000 {
		return rate(f)
	}
	return significant(f)
}

func axisLabel(f float64, unit string) string {
	switch {
	case f < 1000:
		return significant(f) + unit
	case unit == " ms":
		return significant(f/1000) + " s"
	}
	return significant(f/1000) + "k"
}
