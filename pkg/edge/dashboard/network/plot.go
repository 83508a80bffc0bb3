package network

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/protocol/region"
)

// Heights are in pixels. The plot's width follows the screen, so horizontal positions are in steps or percentages.
const (
	plotHeight   = 168
	labelHeight  = 16
	minSteps     = 4 // a young history is stretched, but not beyond this
	maxOutages   = 3
	longestLabel = 16 // characters
)

// plot is the drawing of a graph.
type plot struct {
	Start         int64 // Unix time of the first step shown
	Step, Last    int   // seconds per step; index of the last step
	Width         int   // in steps; bars need one more than lines
	Top           float64
	Interval      string
	Levels, Times []tick
	Outages       []tick
	Lines         []graphLine

	skip int // leading steps that are not shown
}

// tick is a text at a position in the plot.
type tick struct {
	X, Y        string
	Text, Class string
}

// graphLine is a region's line, or one layer of the bars.
type graphLine struct {
	Region          region.Name // empty for bars
	Name, Class     string
	Path, Dots      string
	Values, Slowest string // for the script
	Latest          string
	EndX, LabelX    string
	EndY, LabelY    int

	values []*float64
	end    int // index of the last value
}

// Label returns the name as it stands in the right margin.
func (l graphLine) Label() string { return shorten(l.Name, longestLabel) }

// setTimes sets the time axis. If stretch is true, the axis begins with the first sample.
func (p *plot) setTimes(r *traffichistory.Report, stretch bool) {
	sampled := func(s traffichistory.Series) bool { return s.Rate[p.skip] != nil }
	for stretch && p.skip < r.Steps-minSteps && !slices.ContainsFunc(r.Regions, sampled) {
		p.skip++
	}
	p.Step = r.Step
	p.Start = r.Start.Unix() + int64(p.skip*r.Step)
	p.Last = r.Steps - p.skip - 1

	p.Interval = counted(r.Step/60, "minute", "minutes")
	if r.Step < 60 {
		p.Interval = counted(r.Step, "second", "seconds")
	}
}

// drawLines adds the lines that have values. A missing value breaks a line, and a value between two gaps becomes a dot.
func (p *plot) drawLines(lines []graphLine, unit string, outages []outage) {
	peak := 0.0
	for _, l := range lines {
		for _, value := range l.values {
			peak = max(peak, orZero(value))
		}
	}
	p.Width = p.Last
	p.drawAxes(peak, unit, outages)

	for _, l := range lines {
		var path, dots strings.Builder
		for i, value := range l.values {
			if value == nil {
				continue
			}

			l.end = i
			l.EndX, l.EndY = p.percent(float64(i)), p.y(*value)
			l.Latest = readable(*value) + unit
			switch {
			case i > 0 && l.values[i-1] != nil:
				fmt.Fprintf(&path, "L%d %d", i, l.EndY)
			case i < p.Last && l.values[i+1] != nil:
				fmt.Fprintf(&path, "M%d %d", i, l.EndY)
			default:
				fmt.Fprintf(&dots, "M%d %dv.1", i, l.EndY)
			}
		}

		l.Path, l.Dots = path.String(), dots.String()
		if l.Latest != "" {
			p.add(l)
		}
	}
	p.spreadLabels()
}

// drawBars adds a bar for each step, with the failed requests on top of the answered ones.
func (p *plot) drawBars(all []traffichistory.Series, outages []outage) {
	answered := graphLine{Name: "Answered", Class: "bars", values: make([]*float64, p.Last+1)}
	failed := graphLine{Name: "Failed", Class: "bars failed", values: make([]*float64, p.Last+1)}
	peak := 0.0
	for _, s := range all {
		for i, rate := range s.Rate[p.skip:] {
			if rate == nil {
				continue
			}
			errors := *rate * orZero(s.ErrorRatio[p.skip+i])
			answered.values[i] = new(orZero(answered.values[i]) + *rate - errors)
			failed.values[i] = new(orZero(failed.values[i]) + errors)
			peak = max(peak, *answered.values[i]+*failed.values[i])
		}
	}
	p.Width = p.Last + 1
	p.drawAxes(peak, "", outages)

	below := make([]float64, p.Width)
	for _, l := range []graphLine{answered, failed} {
		for i, value := range l.values {
			if value == nil {
				continue
			}

			bottom := p.y(below[i])
			if bottom < plotHeight {
				bottom-- // a gap between the layers
			}
			below[i] += *value
			l.EndX, l.EndY = "100%", (bottom+p.y(below[i]))/2
			l.Latest = readable(*value)
			if *value > 0 {
				l.Path += fmt.Sprintf("M%d.15 %dh.7V%dh-.7z", i, bottom, min(p.y(below[i]), bottom-1))
			}
		}
		if l.Path != "" {
			p.add(l)
		}
	}
	p.spreadLabels()
}

func (p *plot) add(l graphLine) {
	l.Values = joined(l.values)
	p.Lines = append(p.Lines, l)
}

// spreadLabels gives each label the height of its line's end, unless it would cover another label or the time axis.
func (p *plot) spreadLabels() {
	var order []*graphLine
	for i := range p.Lines {
		order = append(order, &p.Lines[i])
	}
	slices.SortStableFunc(order, func(a, b *graphLine) int { return cmp.Compare(a.EndY, b.EndY) })

	highest := 0
	for _, l := range order {
		l.LabelY = max(l.EndY, highest)
		highest = l.LabelY + labelHeight
	}
	lowest := plotHeight
	for _, l := range slices.Backward(order) {
		l.LabelY = min(l.LabelY, lowest)
		lowest = l.LabelY - labelHeight

		l.LabelX = "100%"
		if l.EndX != l.LabelX && p.hasRoomAfter(l) {
			l.LabelX = l.EndX
		}
	}
}

// hasRoomAfter reports whether a label at the end of l would cover no other line and no outage's text.
func (p *plot) hasRoomAfter(l *graphLine) bool {
	for _, other := range p.Lines {
		sides := map[int]bool{} // above, at or below the label
		for _, value := range other.values[l.end+1:] {
			if value != nil {
				sides[cmp.Compare((p.y(*value)-l.LabelY)/(labelHeight/2), 0)] = true
			}
		}
		if sides[0] || len(sides) > 1 {
			return false
		}
	}
	return len(p.Outages) == 0 || l.LabelY >= (len(p.Outages)+1)*labelHeight
}

// drawAxes marks the outages, chooses the scale for values up to peak, and labels both axes.
func (p *plot) drawAxes(peak float64, unit string, outages []outage) {
	p.markOutages(outages)
	peak *= 1 + 0.2*float64(len(p.Outages)) // room for their texts

	levels := 3
	p.Top = float64(levels) * roundUp(max(peak/float64(levels), 0.1))
	if unit == "%" && p.Top > 90 {
		levels = 2
		p.Top = 100
	}
	for i := range levels + 1 {
		value := p.Top * float64(i) / float64(levels)
		p.Levels = append(p.Levels, tick{Y: strconv.Itoa(p.y(value)), Text: axisLabel(value, unit)})
	}

	const mostTimes = 5
	span := int64(p.Width * p.Step)
	var every int64
	for _, every = range []int64{5, 10, 15, 20, 30, 40, 60, 90, 120, 180, 300, 600, 900, 1800, 3600, 7200, 10800, 21600} {
		if span < mostTimes*every {
			break
		}
	}

	layout, class := "15:04", ""
	if every%60 != 0 {
		layout, class = time.TimeOnly, "long"
	}
	for at := (p.Start/every + 1) * every; at <= p.Start+span; at += every {
		t := time.Unix(at, 0)
		p.Times = append(p.Times, tick{X: p.percent(p.steps(t)), Text: t.UTC().Format(layout), Class: class})
	}
}

// markOutages adds the latest outages that began within the period.
func (p *plot) markOutages(outages []outage) {
	slices.SortStableFunc(outages, func(a, b outage) int { return b.Since.Compare(a.Since) })
	for i, o := range outages[:min(len(outages), maxOutages)] {
		at := p.steps(o.Since)
		if at < 0 {
			return
		}

		mark := tick{X: p.percent(at), Y: strconv.Itoa((i + 1) * labelHeight), Class: "late"}
		mark.Text = o.Since.UTC().Format("15:04 ") + o.Text
		if share := at / float64(p.Width); share < 0.4 {
			mark.Class = "early"
		} else if share < 0.7 {
			mark.Class = "late central"
		}
		p.Outages = append(p.Outages, mark)
	}
}

// steps returns the horizontal position of t in steps. A line begins in the middle of its first step.
func (p *plot) steps(t time.Time) float64 {
	return float64(t.Unix()-p.Start)/float64(p.Step) - float64(p.Last+1-p.Width)/2
}

// percent returns the horizontal position of a step, at most that of the right edge.
func (p *plot) percent(steps float64) string { return units(100*min(1, steps/float64(p.Width))) + "%" }

func (p *plot) y(value float64) int { return int(math.Round(plotHeight * (1 - value/p.Top))) }

// joined lists values with commas. A missing value is empty.
func joined(values []*float64) string {
	texts := make([]string, len(values))
	for i, value := range values {
		if value != nil {
			texts[i] = significant(*value)
		}
	}
	return strings.Join(texts, ",")
}

// roundUp returns a round number of at least f.
func roundUp(f float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(f)))
	for _, n := range []float64{1, 1.5, 2, 3, 4, 5, 8} {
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
	case f == 0:
		return "0"
	case f < 1000:
		return significant(f) + unit
	case unit == " ms":
		return significant(f/1000) + " s"
	}
	return significant(f/1000) + "k"
}
