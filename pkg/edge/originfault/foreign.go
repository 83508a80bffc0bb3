package originfault

import (
	"fmt"

	"mirrornet/pkg/protocol/status"
)

// ForeignAdvice is the advice for an origin or a node in whose place another program answers.
const ForeignAdvice = "Check its address, and the proxy in front of it. " +
	"It gets its requests back when it answers again."

// ForeignNodes returns a warning for each node in whose place another program answers.
func ForeignNodes(report status.Report) (warnings []string) {
	for _, n := range report.Nodes {
		if n.Instead != nil {
			warnings = append(warnings, ForeignNode(n))
		}
	}
	return warnings
}

// ForeignNode returns the warning for one such node.
func ForeignNode(n status.Node) string {
	return fmt.Sprintf("node %s: %s; %s", n.Name, n.Instead, ForeignAdvice)
}
