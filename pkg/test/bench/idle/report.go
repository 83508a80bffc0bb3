package main

import (
	"fmt"
	"io"
	"slices"

	"mirrornet/pkg/test/bench/internal/harness"
)

const calculatedSize = 100

// report prints the table of docs/performance.md. results has the order of plan.
func report(w io.Writer, results []result) {
	fmt.Fprintln(w, "| Nodes | kB/s per node | GB a month, in all | CPU per node, % of a core | MB of memory per node |"+
		" A killed region leaves routing after |\n|---|---:|---:|---:|---:|---:|")

	var own []result
	for _, r := range results {
		name, avoided := fmt.Sprint(r.nodes), "–"
		if r.release == "" {
			own = append(own, r)
		} else {
			name += ", version " + r.release
		}
		if len(r.avoided) > 0 {
			avoided = fmt.Sprintf("%.1f s", harness.Median(r.avoided).Seconds())
		}
		fmt.Fprintf(w, "| %s | %s | %.1f | %.0f | %s |\n", name, traffic(r.nodes, r.bytes), 100*r.cores, r.memory/1e6, avoided)
	}

	if len(own) >= 2 {
		small, large := own[len(own)-2], own[len(own)-1]
		perPeer := (large.bytes - small.bytes) / float64(large.nodes-small.nodes)
		bytes := large.bytes + perPeer*float64(calculatedSize-large.nodes)
		fmt.Fprintf(w, "| %d, calculated | %s | – | – | – |\n", calculatedSize, traffic(calculatedSize, bytes))
	}

	old := results[len(results)-1]
	same := slices.IndexFunc(own, func(r result) bool { return r.nodes == old.nodes })
	if old.release != "" && same >= 0 {
		fmt.Fprintf(w, "\n%d nodes move %.2f × the bytes of version %s.\n", old.nodes, own[same].bytes/old.bytes, old.release)
	}
}

// traffic returns the two cells for a network in which each node moves that many bytes a second.
func traffic(nodes int, bytes float64) string {
	const secondsPerMonth = 30 * 24 * 3600
	return fmt.Sprintf("%.1f | %s", bytes/1e3, harness.Thousands(bytes*float64(nodes)*secondsPerMonth/1e9))
}
