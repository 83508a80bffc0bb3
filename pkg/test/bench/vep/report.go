//go:build linux

package main

import (
	"fmt"
	"os"
	"time"

	"mirrornet/pkg/test/bench/internal/harness"
)

// table holds the measurements.
type table struct {
	starts, variants map[string][]time.Duration // by program
	requests         []float64                  // per CPU second
	memory           []int                      // peak MiB for the short and the long batch
}

func (t *table) add(name string, c cost) {
	t.starts[name] = append(t.starts[name], c.start)
	t.variants[name] = append(t.variants[name], c.variant)
}

// rate returns a program's variants per CPU second.
func (t *table) rate(name string) float64 {
	return 1 / max(harness.Median(t.variants[name]), 1).Seconds()
}

// print writes the table as Markdown.
func (r *rig) print(t *table) {
	load, _ := os.ReadFile("/proc/loadavg")
	fmt.Fprintf(r.out, "`make bench-vep`, %s, one core each, medians of %d rounds, SnpEff once; load average %.5s\n\n",
		harness.Processor(), r.rounds, load)
	fmt.Fprintf(r.out, "| %d variants | variants/s | start | ratio | goal |\n|---|---:|---:|---|---|\n", len(r.changes))

	engine := t.rate(inProcess)
	for _, name := range []string{inProcess, overHTTP, toVCF, bcftools, snpEff} {
		if t.starts[name] == nil {
			continue
		}

		ratio, goal := "", ""
		switch name {
		case overHTTP:
			ratio, goal = fmt.Sprintf("%.2f × the engine", t.rate(name)/engine), "≥ 0.7"
		case toVCF:
			if t.starts[bcftools] != nil {
				ratio, goal = fmt.Sprintf("%.2f × bcftools csq", t.rate(name)/t.rate(bcftools)), "≥ 1"
			}
		case bcftools:
			ratio, goal = fmt.Sprintf("engine = %.2f ×", engine/t.rate(name)), "≥ 1"
		case snpEff:
			ratio, goal = fmt.Sprintf("engine = %.1f ×", engine/t.rate(name)), "≥ 3"
		}

		start := fmt.Sprintf("%.2f s", harness.Median(t.starts[name]).Seconds())
		if name == overHTTP {
			start = ""
		}
		fmt.Fprintf(r.out, "| %s | %.0f | %s | %s | %s |\n", name, t.rate(name), start, ratio, goal)
	}

	if len(t.requests) > 0 {
		fmt.Fprintf(r.out, "| `GET /vep/human/hgvs/…`, requests/s | %.0f | | | ≥ 3000 |\n", harness.Median(t.requests))
	}
	if len(t.memory) == 2 {
		fmt.Fprintf(r.out, "| most memory in a batch of %d, of %d | %d MiB, %d MiB | | %.2f | flat |\n", r.long/100,
			r.long, t.memory[0], t.memory[1], float64(t.memory[1])/float64(t.memory[0]))
	}
}
