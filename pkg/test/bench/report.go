//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode/utf8"

	"mirrornet/pkg/test/bench/internal/harness"
)

// Report is the result of a run.
type Report struct {
	Machine  string
	Date     string
	Duration string // of one measurement
	Rounds   int
	Data     string            `json:",omitempty"` // what the origin of real traffic serves
	Versions map[string]string `json:",omitempty"`
	Rows     []Result
}

// Result is one row.
type Result struct {
	Row, Title string
	Servers    []ServerResult
	Best       string  `json:",omitempty"` // peer that Ratio compares with
	Ratio      float64 `json:",omitempty"` // described by Measure
	Measure    string  `json:",omitempty"`
	Goal       float64 `json:",omitempty"`
	Stretch    float64 `json:",omitempty"` // a second, higher goal
	CPURatio   float64 `json:",omitempty"` // CPU time per miss, edge/peer
	Verdict    string  `json:",omitempty"` // ok or short
	Baseline   *Change `json:",omitempty"`
	Notes      []string
	kind       kind
	peer       string // that real traffic is compared with
}

// ServerResult holds the measurements of one server in one row.
type ServerResult struct {
	Server  string
	Samples []sample
	Error   string `json:",omitempty"`
}

// sample is one measurement; times are in µs.
type sample struct {
	PerSecond float64 // responses per second; in a paced row, the offered rate
	CPU       float64 // per response, over all of the server's processes
	P50, P99  float64
	Late      float64 `json:",omitempty"` // p99 of the generator's own lateness
	Others    float64 // share of the server's core that other processes used
	Fetches   float64 `json:",omitempty"` // requests to the origin per response
	OriginCPU float64 `json:",omitempty"` // the origin's part of CPU, in a replay
	Hits      float64 `json:",omitempty"` // share of the responses, in a replay
	Bytes     float64 `json:",omitempty"` // memory for each stored response
	Counted   float64 `json:",omitempty"` // the same, by the server's own count
	Lost      float64 `json:",omitempty"` // share of stored responses that were evicted
}

func perSecond(s sample) float64   { return s.PerSecond }
func cpu(s sample) float64         { return s.CPU }
func p50(s sample) float64         { return s.P50 }
func p99(s sample) float64         { return s.P99 }
func countedEach(s sample) float64 { return s.Counted }

// spread is a median and its range.
type spread struct{ Mid, Low, High float64 }

func spreadOf(values []float64) spread {
	if len(values) == 0 {
		return spread{math.NaN(), math.NaN(), math.NaN()}
	}
	values = slices.Sorted(slices.Values(values))
	n := len(values)
	return spread{(values[(n-1)/2] + values[n/2]) / 2, values[0], values[n-1]}
}

func (s ServerResult) median(of func(sample) float64) spread {
	values := make([]float64, len(s.Samples))
	for i, m := range s.Samples {
		values[i] = of(m)
	}
	return spreadOf(values)
}

func (r *Result) server(name string) *ServerResult {
	i := slices.IndexFunc(r.Servers, func(s ServerResult) bool { return s.Server == name })
	if i < 0 {
		return nil
	}
	return &r.Servers[i]
}

// add records a measurement or its error.
func (r *Result) add(name string, m sample, err error) {
	s := r.server(name)
	if s == nil {
		r.Servers = append(r.Servers, ServerResult{Server: name})
		s = &r.Servers[len(r.Servers)-1]
	}
	if err != nil {
		s.Error = err.Error()
		return
	}
	s.Samples = append(s.Samples, m)
}

func (r *Result) failed(name string) bool {
	s := r.server(name)
	return s != nil && s.Error != ""
}

// judge compares the edge with the baseline and with the best peer. The kind of row determines the measure.
func (r *Result) judge() {
	edge := r.server(edgeName)
	if edge == nil || len(edge.Samples) == 0 || edge.Error != "" {
		return
	}

	r.Baseline = compareVersions(edge, r.server(baselineName), r.kind)
	value := func(s ServerResult) float64 { return s.median(cpu).Mid }
	switch r.kind {
	case traffic:
		r.judgeTraffic()
		return
	case misses:
		direct := r.server(originName)
		if direct == nil || len(direct.Samples) == 0 {
			return
		}
		base := direct.median(p50).Mid
		value = func(s ServerResult) float64 { return s.median(p50).Mid - base }
		r.Measure = "latency added to the origin's p50, edge/peer"
	case missCost, diskHits:
		r.Measure = "CPU time, edge/peer"
	case paced:
		value = func(s ServerResult) float64 { return s.median(p99).Mid }
		r.Measure = "p99, edge/peer"
	case budget:
		if floor := r.server(floorName); floor != nil && len(floor.Samples) > 0 {
			r.Measure = "CPU time, edge/bare net/http server"
			r.Best = floorName
			r.Ratio = value(*edge) / value(*floor)
		}
		r.verdict(value(*edge) <= r.Goal)
		return
	case memory:
		r.Measure, r.Ratio = "kB for each response in the edge's memory tier", edge.median(countedEach).Mid/1000
		r.verdict(r.Ratio <= r.Goal)
		return
	default:
		r.Measure = "requests for each second of the server's CPU time, edge/peer"
	}

	var peers []ServerResult
	for _, s := range r.Servers {
		if !isEdge(s.Server) && s.Server != originName && s.Error == "" && len(s.Samples) > 0 {
			peers = append(peers, s)
		}
	}
	if len(peers) == 0 {
		return
	}

	best := slices.MinFunc(peers, func(a, b ServerResult) int { return cmp.Compare(value(a), value(b)) })
	if same := r.server(constant); r.kind == redirects && same != nil && len(same.Samples) > 0 {
		best = *same
	}
	r.Best = best.Server

	if r.kind == hits || r.kind == redirects {
		r.Ratio = value(best) / value(*edge)
		r.verdict(r.Ratio >= r.Goal)
		return
	}

	r.Ratio = value(*edge) / value(best)
	if peer := best.median(cpu).Mid; r.kind == misses && peer > 0 {
		r.CPURatio = edge.median(cpu).Mid / peer
	}
	r.verdict(max(r.Ratio, r.CPURatio) <= r.Goal)
}

func (r *Result) verdict(good bool) {
	if r.Goal == 0 {
		return
	}

	if good {
		r.Verdict = "ok"
	} else {
		r.Verdict = "short"
	}
}

// conclusion formats a row's comparisons with the best peer and with the baseline.
func (r Result) conclusion() string {
	if r.Baseline == nil {
		return r.peerRatio()
	}
	return r.peerRatio() + "; " + r.Baseline.String()
}

func (r Result) peerRatio() string {
	if r.Ratio == 0 {
		return "no ratio"
	}
	c := fmt.Sprintf("%.2f", r.Ratio)
	if r.Best != "" {
		c += " of " + r.Best
	}
	if r.CPURatio > 0 {
		c += fmt.Sprintf(" (CPU time: %.2f)", r.CPURatio)
	}
	if r.kind == budget {
		return c + fmt.Sprintf(", goal ≤ %.0f µs: %s", r.Goal, r.Verdict)
	}
	if r.Goal != 0 {
		sign := "≤"
		if r.kind == hits || r.kind == redirects {
			sign = "≥"
		}
		c += fmt.Sprintf(", goal %s %.1f: %s", sign, r.Goal, r.Verdict)
	}
	return c
}

// table returns a row's figures. The first line holds the column headings.
func (r Result) table() [][]string {
	lines := [][]string{{"server", "requests/s", "CPU µs/request", "p50 µs", "p99 µs", "others"}}
	if r.kind == memory {
		lines = [][]string{{"server", "filled/s", "bytes/response", "self-reported", "lost"}}
	}

	for _, s := range r.Servers {
		if len(s.Samples) == 0 {
			continue
		}

		if r.kind == memory {
			m := s.Samples[0]
			counted := "–"
			if m.Counted > 0 {
				counted = fmt.Sprintf("%.0f", m.Counted)
			}
			each := thousands(m.Bytes)
			if m.Bytes < 500 { // less than a body
				each = "preallocated"
			}
			lines = append(lines, []string{s.Server, thousands(m.PerSecond), each, counted, fmt.Sprintf("%.1f %%", 100*m.Lost)})
			continue
		}

		used := figures(s.median(cpu), decimal)
		if s.Server == originName {
			used = "–"
		}
		others := s.median(func(m sample) float64 { return 100 * m.Others })
		lines = append(lines, []string{s.Server, figures(s.median(perSecond), thousands), used,
			figures(s.median(p50), thousands), figures(s.median(p99), thousands), fmt.Sprintf("%.0f %%", others.Mid)})
	}
	return lines
}

func figures(s spread, format func(float64) string) string {
	if s.High == 0 { // not measured
		return "–"
	}
	if s.Low == s.High {
		return format(s.Mid)
	}
	return fmt.Sprintf("%s (%s–%s)", format(s.Mid), format(s.Low), format(s.High))
}

func decimal(v float64) string { return fmt.Sprintf("%.1f", v) }

var thousands = harness.Thousands[float64]

func (r Result) text() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", r.Row, r.Title)
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, line := range r.table() {
		fmt.Fprintln(w, "  "+strings.Join(line, "\t"))
	}
	w.Flush()
	for _, n := range r.remarks() {
		fmt.Fprintln(&b, "  "+n)
	}
	if r.Measure != "" {
		fmt.Fprintf(&b, "  %s: %s\n", r.Measure, r.conclusion())
	}
	return b.String()
}

// remarks returns a row's notes and errors.
func (r Result) remarks() (list []string) {
	list = append(list, r.Notes...)
	if edge := r.server(edgeName); r.kind == budget && edge != nil && len(edge.Samples) > 0 {
		list = append(list, fmt.Sprintf("the edge sent %.1f requests to the origin per 100 responses",
			edge.median(func(m sample) float64 { return 100 * m.Fetches }).Mid))
	}
	for _, s := range r.Servers {
		if r.kind != memory && s.Server != originName && s.median(func(m sample) float64 { return m.Others }).Mid > 0.1 {
			list = append(list, "other processes used the server's core: compare again on a quiet machine")
			break
		}
	}
	for _, s := range r.Servers {
		if s.Error != "" {
			list = append(list, s.Server+" failed: "+s.Error)
		}
	}
	return list
}

func (r Report) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s, %d rounds of %s, medians and range. \"others\" is the share of the server's core that other "+
		"processes used.\n\n", r.Date, r.Rounds, r.Duration)
	for line := range strings.Lines(r.Machine) {
		fmt.Fprintf(&b, "- %s", line)
	}
	b.WriteString("\n" + r.summary())
	for _, row := range r.Rows {
		fmt.Fprintf(&b, "\n**%s**: %s. %s: %s\n\n", row.Row, row.Title, capital(row.Measure), row.conclusion())
		for i, line := range row.table() {
			fmt.Fprintf(&b, "| %s |\n", strings.Join(line, " | "))
			if i == 0 {
				fmt.Fprintf(&b, "|%s\n", strings.Repeat("---|", len(line)))
			}
		}
		for _, n := range row.remarks() {
			fmt.Fprintf(&b, "\n%s\n", strings.Join(strings.Fields(n), " "))
		}
	}
	return b.String()
}

func capital(s string) string {
	_, n := utf8.DecodeRuneInString(s)
	return strings.ToUpper(s[:n]) + s[n:]
}

// write saves the report as name.json and name.md. An empty name saves nothing.
func (r Report) write(name string) error {
	if name == "" {
		return nil
	}
	data, err := json.MarshalIndent(r, "", " ")
	if err != nil {
		return err
	}
	if err := os.WriteFile(name+".json", append(data, '\n'), 0o644); err != nil {
		return err
	}
	return os.WriteFile(name+".md", []byte(r.markdown()), 0o644)
}
