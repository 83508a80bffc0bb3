package livecheck

import (
	"cmp"
	"context"
	"slices"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
)

// checkProblems prints the list of problems. It leaves out those that another check prints with more details.
func (c *checker) checkProblems(context.Context) (results []Result) {
	const check = "warnings"

	fresh := c.Node.Status
	fresh.Report = c.freshReport()

	elsewhere := slices.DeleteFunc(slices.Clone(c.Node.NodeProblems), func(p problem.Problem) bool {
		return p.Code.Part() == problem.NoPart
	})
	for _, p := range fresh.List() {
		if !p.OfOwnOrigin && !slices.ContainsFunc(elsewhere, p.Is) {
			results = append(results, warningOf(p.Problem).of(check, ""))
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

// ownProblems returns the node's own problems of one part.
func (c *checker) ownProblems(part problem.Part) []problem.Problem {
	ofOtherPart := func(p problem.Problem) bool { return p.Code.Part() != part }
	return slices.DeleteFunc(slices.Clone(c.Node.NodeProblems), ofOtherPart)
}

// asTheNodeTells returns the node's own problem for an origin's fault. Its advice may quote an error that the
// report lacks.
func (c *checker) asTheNodeTells(fault originfault.Fault) problem.Problem {
	if i := slices.IndexFunc(c.Node.NodeProblems, fault.Problem(c.Node.Node).Is); i >= 0 {
		return c.Node.NodeProblems[i]
	}
	return fault.Problem(c.Node.Node)
}

// readTheLog is the advice for a problem that has none.
const readTheLog = "The node's log tells more."

// warningOf returns the line of a problem.
func warningOf(p problem.Problem) Result {
	p.Advice = cmp.Or(p.Advice, readTheLog)
	r := warning("%s", p.Text).adviseAs(p)
	r.HitsClients = p.Severity == problem.Failing
	return r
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
