package livecheck

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/protocol/status"
)

// checkProblems prints the list of problems. It leaves out those that another check prints with more details.
func (c *checker) checkProblems(context.Context) (results []Result) {
	const check = "warnings"

	for _, problem := range network.Problems(c.freshReport(), c.Node.Warnings) {
		switch {
		case problem.OfOwnOrigin, isGeoWarning(problem.Text), isDiskWarning(problem.Text),
			c.isOfOwnOrigin(problem.Text):
			continue
		case problem.Advice == "":
			results = append(results, nodeWarning(problem.Text).of(check, ""))
		default:
			result := warning("%s", problem.Text).advise("%s", problem.Advice).of(check, "")
			result.HitsClients = problem.HitsClients
			results = append(results, result)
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

// cutOrigin returns what a node's warning says of the origin at base, if it is about that origin.
func cutOrigin(warning, base string) (says string, found bool) {
	return strings.CutPrefix(warning, "origins: "+base+" ")
}

// isOfOwnOrigin reports whether checkOrigins prints a node's warning.
func (c *checker) isOfOwnOrigin(warning string) bool {
	origins := c.setup.Origins
	for _, d := range c.setup.Datasets {
		origins = slices.Concat(origins, d.Origins)
	}

	return slices.ContainsFunc(origins, func(o adminapi.Origin) bool {
		_, found := cutOrigin(warning, o.URL)
		return found
	})
}

// originWarnings returns the node's warnings about the origin at base. Such an origin may pass its probes, and yet have
// no data.
func (c *checker) originWarnings(base string) (results []Result) {
	for _, text := range c.Node.Warnings {
		if says, found := cutOrigin(text, base); found {
			results = append(results, nodeWarning("it "+says))
		}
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
