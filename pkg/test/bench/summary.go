//go:build linux

package main

import (
	"fmt"
	"slices"
	"strings"
)

// summary returns Markdown tables of all rows: one for real traffic, and one for made-up bodies.
func (r Report) summary() string {
	var real, madeUp []Result
	for _, row := range r.Rows {
		if row.kind == traffic {
			real = append(real, row)
		} else {
			madeUp = append(madeUp, row)
		}
	}

	var tables []string
	if len(real) > 0 {
		tables = append(tables, r.trafficTable(real))
	}
	if len(madeUp) > 0 {
		tables = append(tables, madeUpTable(madeUp))
	}
	return strings.Join(tables, "\n")
}

func madeUpTable(rows []Result) string {
	var names []string
	for _, row := range rows {
		for _, s := range row.Servers {
			if s.Server != originName && !slices.Contains(names, s.Server) {
				names = append(names, s.Server)
			}
		}
	}

	var b strings.Builder
	b.WriteString("Medians in µs of server CPU time per request, unless the row names another measure.\n\n")
	fmt.Fprintf(&b, "| row | %s | ratio | goal | met |\n|---|%s---|---|---|\n", strings.Join(names, " | "),
		strings.Repeat("---:|", len(names)))

	for _, row := range rows {
		line := func(measure string, value func(sample) float64, ratio float64) {
			cells := []string{"`" + row.Row + "`: " + row.Title + measure}
			for _, name := range names {
				cells = append(cells, row.cell(name, value))
			}
			fmt.Fprintf(&b, "| %s |\n", strings.Join(append(cells, row.goalCells(ratio)...), " | "))
		}

		switch row.kind {
		case misses:
			line("", cpu, row.CPURatio)
			if direct := row.server(originName); direct != nil {
				line(", added latency", func(s sample) float64 { return s.P50 - direct.median(p50).Mid }, row.Ratio)
			}
		case paced:
			line("", p99, row.Ratio)
		case memory:
			line("", func(s sample) float64 { return s.Bytes }, row.Ratio)
		default:
			line("", cpu, row.Ratio)
		}
	}
	return b.String()
}

func (r Result) cell(server string, value func(sample) float64) string {
	switch s := r.server(server); {
	case s == nil:
		return "–"
	case s.Error != "":
		return "failed"
	default:
		return decimal(s.median(value).Mid)
	}
}

// goalCells returns the columns ratio, goal and met.
func (r Result) goalCells(ratio float64) []string {
	yesNo := map[bool]string{true: "yes", false: "no"}
	text := fmt.Sprintf("%.2f", ratio)
	goal := "≤ " + decimal(r.Goal)
	met := yesNo[ratio <= r.Goal]

	switch r.kind {
	case hits, redirects:
		goal, met = "≥ "+decimal(r.Goal), yesNo[ratio >= r.Goal]
		if r.Stretch > 0 {
			goal, met = goal+", then "+decimal(r.Stretch), met+", "+yesNo[ratio >= r.Stretch]
		}
	case budget:
		text += " × floor"
		goal = fmt.Sprintf("≤ %.0f µs", r.Goal)
		met = yesNo[r.Verdict == "ok"]
	}
	if r.Goal == 0 {
		goal, met = "–", "–"
	}
	if ratio == 0 {
		text, met = "–", "–"
	}
	return []string{text, goal, met}
}
