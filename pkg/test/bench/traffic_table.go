//go:build linux

package main

import (
	"fmt"
	"slices"
	"strings"
)

// labels are the peers' names in documents.
var labels = map[string]string{"nginx": "nginx", "haproxy": "HAProxy", "varnish": "Varnish"}

// judgeTraffic compares the edge with the row's peer.
func (r *Result) judgeTraffic() {
	r.Measure = "CPU time, edge/peer"
	if ratio, ok := r.ratioTo(r.peer); ok {
		r.Best, r.Ratio = r.peer, ratio
		r.verdict(ratio <= r.Goal)
	}
}

// ratioTo returns the median over the rounds of the edge's CPU time, divided by another server's.
func (r *Result) ratioTo(name string) (ratio float64, ok bool) {
	change := compareVersions(r.server(edgeName), r.server(name), r.kind)
	if change == nil {
		return 0, false
	}
	return change.Ratio.Mid, true
}

// trafficTable returns the rows of real traffic as Markdown. docs/performance.md quotes some of them.
func (r Report) trafficTable(rows []Result) string {
	names := []string{edgeName}
	head := []string{"Request", edgeName}
	for _, name := range []string{"nginx", "haproxy", "varnish", baselineName} {
		if slices.ContainsFunc(rows, func(row Result) bool { return row.server(name) != nil }) {
			names = append(names, name)
			head = append(head, r.label(name))
		}
	}

	var b strings.Builder
	fmt.Fprintf(&b, "Server CPU time for a request, in µs. The origin serves %s.\n\n", r.Data)
	fmt.Fprintf(&b, "| %s | The edge costs |\n|---|%s---|\n", strings.Join(head, " | "),
		strings.Repeat("---:|", len(names)))

	for _, row := range rows {
		line := func(title string, value func(sample) float64, markBetter bool, last string) {
			cells := []string{title}
			for _, name := range names {
				cell := row.cell(name, value)
				if ratio, _ := row.ratioTo(name); markBetter && ratio > 1 && !isEdge(name) {
					cell = "**" + cell + "**"
				}
				cells = append(cells, cell)
			}
			fmt.Fprintf(&b, "| %s | %s |\n", strings.Join(cells, " | "), last)
		}

		var ratios []string
		for _, name := range names[1:] {
			if ratio, ok := row.ratioTo(name); ok {
				ratios = append(ratios, fmt.Sprintf("%.2f × %s", ratio, strings.Fields(r.label(name))[0]))
			}
		}
		line(row.Title, cpu, true, strings.Join(ratios, ", "))

		if edge := row.server(edgeName); edge != nil && edge.median(originCPU).Mid > 0 {
			line("the origin's part of that", originCPU, false, "")
			line("its hits, in percent", func(s sample) float64 { return 100 * s.Hits }, false, "")
		}
	}
	return b.String()
}

func originCPU(s sample) float64 { return s.OriginCPU }

// label returns a server's name, with its version if it is a peer.
func (r Report) label(name string) string {
	if isEdge(name) {
		return name
	}
	return labels[name] + " " + r.Versions[name]
}
