package problems

import (
	"math"
	"slices"
	"time"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/status"
)

const checkThere = "Run edge check --live there."

// nodesThat returns the names of the network's nodes that pass a test.
func nodesThat(r *status.Report, passes func(status.Node) bool) (names []string) {
	for _, n := range r.Nodes {
		if n.IsMember() && passes(n) {
			names = append(names, n.Name)
		}
	}
	return names
}

// checkNodes adds the nodes that take no clients, or that disagree with the others.
func (l *List) checkNodes(r *status.Report) {
	if r.Alone {
		const text = "%s is alone: it has no contact with the other nodes. It keeps serving, but may miss purges."
		l.add(OfNodes, problem.NodeAlone, one(r.Node), text, r.Node).advise(checkThere)
	}

	var silent, draining []string
	for _, n := range r.Nodes {
		switch state := n.Standing(); {
		case !n.IsMember(): // it has left for good
		case n.Instead != nil:
			l.add(OfNodes, problem.NodeForeign, one(n.Name), "%s does not respond: %s.", n.Name, n.Instead).
				advise(originfault.ForeignAdvice)
		case !n.Responds():
			silent = append(silent, n.Name)
		case state == "draining":
			draining = append(draining, n.Name)
		case state == status.Held:
			l.add(OfNodes, problem.NodeHeld, one(n.Name), "%s is held back until %s.", n.Name,
				n.HeldUntil.Format("15:04:05 UTC")).advise("It answers again, and then gets clients by itself.")
		}
	}

	if len(silent) > 0 {
		l.add(OfNodes, problem.NodeDown, silent, "%s", areIn(silent, "down")).
			advise("Start the edge there. If it runs, run edge check --live there. "+
				"If it is gone for good, run %s.", problem.Forget)
	}
	if len(draining) > 0 {
		l.add(OfNodes, problem.NodePaused, draining, "%s", areIn(draining, "paused")).
			advise("A node pauses while it starts or stops, or if %s lists it.", "edge drain")
	}

	refusing := nodesThat(r, func(n status.Node) bool { return n.Figures != nil && n.Figures.Refused > 0 })
	if len(refusing) > 0 {
		const text = "%s rejected invalid region files. The previous configuration stays in use."
		l.add(OfNodes, problem.RegionFilesRejected, refusing, text, display.Listed(refusing)).advise("Run edge check there.")
	}

	if slices.ContainsFunc(r.Nodes, func(n status.Node) bool { return r.Differs(&n) }) {
		l.add(OfNodes, problem.RegionMapDiffers, one(r.Node), "Not all nodes run the same revision of the region map.").
			advise("If that lasts, run %s.", "edge regions apply")
	}
}

// checkCaches adds the nodes that have lost a tier.
func (l *List) checkCaches(r *status.Report) {
	noMemcached := nodesThat(r, func(n status.Node) bool {
		return n.Standing() == "serving" && n.Figures != nil && n.Figures.Memcached != nil && n.Figures.Memcached.Down
	})
	if len(noMemcached) > 0 {
		l.add(OfCaches, problem.MemcachedDown, noMemcached, "memcached is unreachable from %s.",
			display.Listed(noMemcached)).advise("Start it, or correct cache.memcached there.")
	}

	noDisk := nodesThat(r, func(n status.Node) bool {
		return n.Figures != nil && n.Figures.Disk != nil && n.Figures.Disk.Down
	})
	if len(noDisk) > 0 {
		l.add(OfCaches, problem.DiskFails, noDisk, "The disk cache of %s fails.", display.Listed(noDisk)).
			advise(checkThere)
	}
}

// notableFailures is the share of failed requests from which a node is listed. The alert has the same threshold.
const notableFailures = 0.05

// checkFailures adds the nodes whose requests fail, unless a fault behind them explains it.
func (l *List) checkFailures(r *status.Report) {
	var ongoing, recent []string
	var failed, of uint64

	for _, n := range r.Nodes {
		if n.Figures == nil || n.Figures.Failures == nil || lacksSource(r, n) {
			continue
		}

		switch f := n.Figures.Failures; {
		case f.Ongoing:
			ongoing = append(ongoing, n.Name)
		case float64(f.Failed) > notableFailures*float64(f.Of):
			recent = append(recent, n.Name)
			failed, of = failed+f.Failed, of+f.Of
		}
	}

	const advice = "The log there names the sources that were tried. " +
		"If clients get status 429, check the setting limits, and run edge top there."
	if len(ongoing) > 0 {
		l.add(OfNodes, problem.RequestsFail, ongoing, "Most of the latest requests to %s have failed.",
			display.Listed(ongoing)).advise(advice)
	}
	if len(recent) > 0 {
		l.add(OfNodes, problem.RequestsFailed, recent, "In the last minute, %s of %s requests to %s failed.",
			thousands(failed), thousands(of), display.Listed(recent)).advise(advice)
	}
}

// lacksSource reports whether a node has no origin, or had a mirrored server fail it within the time of its figures.
func lacksSource(r *status.Report, n status.Node) bool {
	began := r.Time.Add(-time.Duration(n.Figures.Window) * time.Second)

	return n.NoOrigin || slices.ContainsFunc(originsAt(r, n), func(o status.Origin) bool {
		u := o.Upstream
		return u != nil && (u.State != apispec.UpstreamUp || (u.Outage != nil && u.Outage.Ended.After(began)))
	})
}

// checkUnlocated adds the nodes that cannot route by location. Only the operators' warnings name the cause.
func (l *List) checkUnlocated(r *status.Report) {
	nodes := nodesThat(r, func(n status.Node) bool { return n.Figures != nil && n.Figures.Unlocated > 0 })
	if len(nodes) == 0 {
		return
	}

	const text = "Over 90%% of recent requests to %s are unlocated, so their clients may not get the nearest region."
	l.add(OfRouting, problem.ClientsUnlocated, nodes, text, display.Listed(nodes)).advise(checkThere)
}

func thousands(n uint64) string { return display.Thousands(int(min(n, math.MaxInt64))) }
