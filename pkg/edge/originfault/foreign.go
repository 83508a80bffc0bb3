package originfault

import (
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
)

// ForeignAdvice is the advice for an origin or a node in whose place another program answers.
const ForeignAdvice = "Check its address, and the proxy in front of it. " +
	"It gets its requests back when it answers again."

// ForeignNodes returns the nodes in whose place another program answers.
func ForeignNodes(report status.Report) (list []problem.Problem) {
	for _, n := range report.Nodes {
		if n.Instead != nil {
			list = append(list, problem.New(problem.NodeForeign, n.Name, "node %s: %s", n.Name, n.Instead).
				Advise(ForeignAdvice))
		}
	}
	return list
}
