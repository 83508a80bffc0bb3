//go:build linux

package main

import (
	"fmt"
	"io"
	"math"
	"strings"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

// table is a Markdown table. All columns but the first hold figures.
type table struct {
	title, note string
	head        []string
	rows        [][]string
	out         io.Writer // receives each new row; may be nil
}

func (t *table) add(cells ...string) {
	t.rows = append(t.rows, cells)
	if t.out != nil {
		printRow(t.out, cells)
	}
}

// printAsItGrows prints the table now, and each further row when it is added.
func (t *table) printAsItGrows(out io.Writer) {
	fmt.Fprint(out, t)
	t.out = out
}

func printRow(out io.Writer, cells []string) {
	fmt.Fprintf(out, "| %s |\n", strings.Join(cells, " | "))
}

func (t *table) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "\n### %s\n\n", t.title)
	if t.note != "" {
		fmt.Fprintf(&b, "%s\n\n", t.note)
	}

	fmt.Fprintf(&b, "| %s |\n|---|%s\n", strings.Join(t.head, " | "), strings.Repeat("---:|", len(t.head)-1))
	for _, cells := range t.rows {
		printRow(&b, cells)
	}
	return b.String()
}

// goal is a figure with its limit.
type goal struct {
	name, unit      string
	measured, limit float64
	atLeast         bool // the limit is the lowest value that meets the goal
}

func (g goal) met() bool {
	if g.atLeast {
		return g.measured >= g.limit
	}
	return g.measured <= g.limit
}

func (b *bench) wantAtMost(name string, measured, limit float64, unit string) {
	b.goals = append(b.goals, goal{name, unit, measured, limit, false})
}

func (b *bench) wantAtLeast(name string, measured, limit float64, unit string) {
	b.goals = append(b.goals, goal{name, unit, measured, limit, true})
}

// wantMemory adds the goal for the anonymous memory of origins that had a value of --memory.
func (b *bench) wantMemory(name string, peak, allowed int64) {
	b.wantAtMost(name, float64(peak)/(1<<20), 1.25*float64(allowed>>20), "MiB")
}

func (b *bench) printGoals() {
	if b.peak > 0 {
		b.wantMemory("memory under all of these, with the default `--memory`", b.peak, defaultMemory)
	}

	t := table{title: "Goals", head: []string{"Row", "Measured", "Goal", ""}}
	for _, g := range b.goals {
		sign, verdict := "≤", "missed"
		if g.atLeast {
			sign = "≥"
		}
		if g.met() {
			verdict = "met"
		}
		t.add(g.name, figure(g.measured)+" "+g.unit, fmt.Sprintf("%s %g %s", sign, g.limit, g.unit), verdict)
	}

	if len(t.rows) > 0 {
		fmt.Fprint(b.out, &t)
	}
}

// figure prints a number with three digits, or as an integer if it has more.
func figure(x float64) string {
	switch size := math.Abs(x); {
	case size >= 100:
		return count(int(math.Round(x)))
	case size >= 10:
		return fmt.Sprintf("%.1f", x)
	case size < 1:
		return fmt.Sprintf("%.3f", x)
	}
	return fmt.Sprintf("%.2f", x)
}

var count = harness.Thousands[int]

func duration(d time.Duration) string {
	switch {
	case d >= time.Second:
		return figure(d.Seconds()) + " s"
	case d >= time.Millisecond:
		return figure(d.Seconds()*1e3) + " ms"
	}
	return figure(d.Seconds()*1e6) + " µs"
}

func mebibytes(n int64) string { return count(int(n>>20)) + " MiB" }

// fileSize prints bytes in decimal units.
func fileSize(bytes float64) string {
	for _, unit := range []string{"B", "kB", "MB", "GB"} {
		if bytes < 1000 {
			return figure(bytes) + " " + unit
		}
		bytes /= 1000
	}
	return figure(bytes) + " TB"
}

func ratio[T time.Duration | int64 | int](a, b T) float64 { return float64(a) / float64(b) }

func times(x float64) string { return figure(x) + " ×" }
