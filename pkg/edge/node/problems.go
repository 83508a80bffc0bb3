package node

import (
	"cmp"
	"slices"

	"mirrornet/pkg/edge/problems"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/util/observe"
)

// allProblems returns the list that edge regions prints.
func (r *reporter) allProblems() problems.List {
	return problems.ForOperators(r.node.hub.Complete(r.status()), r.ownProblems())
}

// registerProblemMetrics gives each code a series from the start, so that a query can tell no problem from no data.
func registerProblemMetrics(m *observe.Metrics, list func() problems.List) {
	const help = "Entries in this node's list of problems, which edge regions prints. The severity is failing if " +
		"clients are affected, degraded if the network works around the problem, and else note."

	m.Levels("mirrornet_problems", help, []string{"code", "severity"}, func() (levels []observe.Level) {
		counts := map[problem.Code]float64{}
		for _, p := range list() {
			counts[p.Code]++
		}

		for _, code := range problem.Codes() {
			levels = append(levels, observe.Level{Labels: []string{string(code), string(code.Severity())}, Value: counts[code]})
		}
		return levels
	})
}

// ownProblems returns what this node's parts report. Only operators may read it.
func (r *reporter) ownProblems() []problem.Problem {
	n := r.node
	report := n.edge.Status()

	list := slices.Concat(n.geo.problems(), n.reloader.problems(), n.cert.problems(), n.edge.Problems(),
		n.revisions.Problems(), n.cache.problems(), r.fileProblems(report), n.cluster.problems(report),
		n.keys.problems(), n.rotation.problems(), r.datasetProblems(), originProblems(report), r.unlocatedProblems(),
		report.EntranceProblems(), n.config.CityProblems(n.geo.locator, n.maps.Map(), settings.Keys), r.tokenProblems(),
		unpublishedProblems(report))

	for i := range list {
		list[i].Subject = cmp.Or(list[i].Subject, report.Node)
	}
	slices.SortStableFunc(list, problem.Compare)
	return list
}

// warnings returns the sentences of the node's own problems.
func (r *reporter) warnings() []string { return problem.Sentences(r.ownProblems()) }

// tokenProblems tells why the admin listener refuses every change.
func (r *reporter) tokenProblems() []problem.Problem {
	keeper := r.token.Load()
	if keeper == nil {
		return nil
	}

	if _, err := keeper.Current(); err != nil {
		return []problem.Problem{problem.New(problem.AdminTokenMissing, "",
			"admin: this node refuses purges, drains and other changes, because it has no token: %v", err)}
	}
	return nil
}

// unlocatedProblems names the likely cause if nearly no client has a location.
func (r *reporter) unlocatedProblems() []problem.Problem {
	share, cause := r.node.edge.Unlocated()
	if share == 0 {
		return nil
	}

	if r.node.geo.locator.Info().Path == "" {
		cause.Text = "the node has no GeoIP database"
		cause.Advice, cause.Command = "write geo.update: dbip, or name a file as geo.database", ""
	}
	return []problem.Problem{problem.New(problem.ClientsUnlocated, "",
		"routing: %.0f%% of recent requests are unlocated, because %s", 100*share, cause.Text).
		Advise("%s", cause.Advice).Naming(cause.Command)}
}
