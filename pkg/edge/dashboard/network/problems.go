package network

import (
	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/protocol/problem"
)

// A listedProblem is an entry of the list of problems on the page.
type listedProblem struct {
	problem.Problem
	Sign string // the CSS class that gives it its colour and shape
}

func withSigns(list problems.List) (shown []listedProblem) {
	for _, p := range list {
		sign := "draining"
		if isBad(p) {
			sign = "unreachable"
		}
		shown = append(shown, listedProblem{p.Problem, sign})
	}
	return shown
}

// isBad reports whether a problem has the colour of something that is down, as its subject has in the tables.
func isBad(p problems.Entry) bool {
	switch p.Code {
	case problem.NodeAlone, problem.RegionDown, problem.NodeDown, problem.NodeForeign, problem.LinkFails,
		problem.OriginDown, problem.OriginForeign, problem.OriginRateLimited, problem.OriginWithoutData,
		problem.OriginWithoutCatalogue, problem.UpstreamDown:
		return true
	}
	return p.Severity == problem.Failing
}

// headingOf returns the page's heading for a problem that visitors notice, or "". [View.Headline] has its own words for
// regions that are out of service, and for this node's lack of a source.
func headingOf(p problems.Entry) string {
	switch {
	case p.Code == problem.RequestsFail, p.Code == problem.LeaderAway:
		return "Partly working"
	case p.Code == problem.EntranceForeign:
		return "Perhaps only partly working"
	case p.Code == problem.ClientsUnlocated:
		return "Working, but not always from the nearest region"
	case p.Code == problem.UpstreamSlow && p.Topic == problems.OfUpstream: // and not that of another dataset
		return "Working, but new answers are slow"
	}
	return ""
}
