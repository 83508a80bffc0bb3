//go:build linux

package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"time"
)

// table holds the measurements.
type table struct {
	names    []string
	costs    map[string][]cost
	requests []float64 // per CPU second
	memory   []int     // peak MiB for the short and the long batch
}

func (t *table) add(name string, c cost) {
	if t.costs == nil {
		t.costs = map[string][]cost{}
	}
	if t.costs[name] == nil {
		t.names = append(t.names, name)
	}
	t.costs[name] = append(t.costs[name], c)
}

// median returns the median of value over list.
func median[T any, N int | float64 | time.Duration](list []T, value func(T) N) N {
	all := make([]N, len(list))
	for i, x := range list {
		all[i] = value(x)
	}
	slices.Sort(all)
	return all[len(all)/2]
}

// rate returns a program's variants per CPU second.
func (t *table) rate(name string) float64 {
	if len(t.costs[name]) == 0 {
		return 0
	}
	return 1 / max(median(t.costs[name], func(c cost) time.Duration { return c.variant }), 1).Seconds()
}

var model = regexp.MustCompile(`(?m)^model name\s*: (.*)$`)

// print writes the table in the format of docs/performance.md.
func (r *rig) print(t *table) {
	cpu := "unknown processor"
	if text, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		if m := model.FindSubmatch(text); m != nil {
			cpu = string(m[1])
		}
	}
	load, _ := os.ReadFile("/proc/loadavg")
	fmt.Fprintf(r.out, "`make bench-vep`, %s, one core each, medians of %d rounds, SnpEff once; load average %.5s\n\n",
		cpu, r.rounds, load)
	fmt.Fprintf(r.out, "| %d variants | variants/s | start | ratio | goal |\n|---|---:|---:|---|---|\n", len(r.changes))

	engine := t.rate(theEngine)
	for _, name := range []string{theEngine, overHTTP, toVCF, bcftools, snpEff} {
		if t.costs[name] == nil {
			continue
		}

		ratio, goal := "", ""
		switch name {
		case overHTTP:
			ratio, goal = fmt.Sprintf("%.2f × the engine", t.rate(name)/engine), "≥ 0.7"
		case toVCF:
			if t.costs[bcftools] != nil {
				ratio, goal = fmt.Sprintf("%.2f × bcftools csq", t.rate(name)/t.rate(bcftools)), "≥ 1"
			}
		case bcftools:
			ratio, goal = fmt.Sprintf("engine = %.2f ×", engine/t.rate(name)), "≥ 1"
		case snpEff:
			ratio, goal = fmt.Sprintf("engine = %.1f ×", engine/t.rate(name)), "≥ 3"
		}

		start := fmt.Sprintf("%.2f s", median(t.costs[name], func(c cost) time.Duration { return c.start }).Seconds())
		if name == overHTTP {
			start = ""
		}
		fmt.Fprintf(r.out, "| %s | %.0f | %s | %s | %s |\n", name, t.rate(name), start, ratio, goal)
	}

	if len(t.requests) > 0 {
		fmt.Fprintf(r.out, "| `GET /vep/human/hgvs/…`, requests/s | %.0f | | | ≥ 3000 |\n",
			median(t.requests, func(f float64) float64 { return f }))
	}
	if len(t.memory) == 2 {
		fmt.Fprintf(r.out, "| most memory in a batch of %d, of %d | %d MiB, %d MiB | | %.2f | flat |\n", r.long/100,
			r.long, t.memory[0], t.memory[1], float64(t.memory[1])/float64(t.memory[0]))
	}
}
