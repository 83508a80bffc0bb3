package originfault

import (
	"fmt"

	"mirrornet/pkg/protocol/status"
)

const foreignAdvice = "Check its address, and the proxy in front of it. It gets its requests back when it answers again."

// ForeignNodes returns a warning for each node in whose place another program answers.
func ForeignNodes(report status.Report) (warnings []string) {
	for _, n := range report.Nodes {
		if n.Instead != nil {
			warnings = append(warnings, fmt.Sprintf("node %s: %s; %s", n.Name, n.Instead, foreignAdvice))
		}
	}
	return warnings
}

// ForeignOrigins returns the same for the origins of all nodes.
func ForeignOrigins(report status.Report) (warnings []string) {
	add := func(node string, seen status.Report) {
		for _, fault := range InReport(seen) {
			if fault.Kind == Foreign {
				warnings = append(warnings, fmt.Sprintf("node %s: %s", node, fault.Warning()))
			}
		}
	}

	add(report.Node, report)
	for _, n := range report.Nodes {
		if !n.Self && n.Figures != nil {
			add(n.Name, status.Report{Origins: n.Figures.Origins, Datasets: n.Figures.Datasets})
		}
	}
	return warnings
}
