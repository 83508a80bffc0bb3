package livecheck

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/protocol/status"
)

// checkProblems prints the list of problems. It leaves out those that another check prints with more details.
func (c *checker) checkProblems(context.Context) (results []Result) {
	const check = "warnings"

	for _, problem := range network.Problems(c.freshReport(), c.Node.Warnings) {
		switch {
		case problem.OfOwnOrigin, isGeoWarning(problem.Text), isDiskWarning(problem.Text):
			continue
		case problem.Advice == "":
			results = append(results, nodeWarning(problem.Text).of(check, ""))
		default:
			results = append(results, warning("%s", problem.Text).advise("%s", problem.Advice).of(check, ""))
		}
	}

	for _, text := range c.Node.Problems {
		results = append(results, warning("a region file is rejected: %s", text).
			advise("Correct the file before the next restart.").of(check, ""))
	}

	if len(results) == 0 {
		return []Result{ok("the network has no other problem").of(check, "")}
	}
	return results
}

// freshReport returns the node's report with the figures that its peers have just sent. The node's own copies may be a
// minute old.
func (c *checker) freshReport() status.Report {
	report := c.Node.Report
	report.Nodes = slices.Clone(report.Nodes)

	for _, p := range c.peers() {
		own, responded := member(p.report, p.Name)
		i := slices.IndexFunc(report.Nodes, func(n status.Node) bool { return n.Name == p.Name })
		if responded && i >= 0 {
			report.Nodes[i].Figures = own.Figures
		}
	}
	return report
}

// nodeWarning splits a node's warning, whose advice follows its last semicolon.
func nodeWarning(text string) Result {
	const separator = "; "

	cause, remedy, hasRemedy := strings.CutLast(text, separator)
	if !hasRemedy {
		return warning("%s", text).advise("The node's log tells more.")
	}
	return warning("%s", cause).advise("%s", remedy)
}
