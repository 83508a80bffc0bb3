package network

import (
	"slices"
	"time"

	"mirrornet/pkg/edge/originfault"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

const checkThere = "Run edge check --live there."

// nodesThat returns the names of the network's nodes that pass a test.
func nodesThat(r *status.Report, passes func(status.Node) bool) (names []string) {
	for _, n := range r.Nodes {
		if isMember(&n) && passes(n) {
			names = append(names, n.Name)
		}
	}
	return names
}

// checkNodes adds the nodes that take no clients, or that disagree with the others.
func (p *problems) checkNodes(r *status.Report) {
	if r.Alone {
		const text = "%s is alone: it has no contact with the other nodes. It keeps serving, but may miss purges."
		p.add(ofNodes, 6, text, r.Node).advise(checkThere).warning = "this node is alone: "
	}

	var silent, draining []string
	for _, n := range r.Nodes {
		switch state := nodeState(n); {
		case !isMember(&n): // it has left for good
		case n.Instead != nil:
			p.add(ofNodes, 5, "%s does not respond: %s.", n.Name, n.Instead).
				advise(originfault.ForeignAdvice).warning = originfault.ForeignNode(n)
		case !responds(&n):
			silent = append(silent, n.Name)
		case state == "draining":
			draining = append(draining, n.Name)
		case state == status.Held:
			p.add(ofNodes, 2, "%s is held back until %s.", n.Name, n.HeldUntil.Format("15:04:05 UTC")).
				advise("It answers again, and then gets clients by itself.")
		}
	}

	if len(silent) > 0 {
		p.addState(ofNodes, down, silent).advise("Start the edge there. If it runs, run edge check --live there.")
	}
	if len(draining) > 0 {
		p.addState(ofNodes, paused, draining).advise("A node pauses while it starts or stops, or if edge drain lists it.")
	}

	refusing := nodesThat(r, func(n status.Node) bool { return n.Figures != nil && n.Figures.Refused > 0 })
	if len(refusing) > 0 {
		p.add(ofNodes, 2, "%s rejected invalid region files. The previous configuration stays in use.", listed(refusing)).
			advise("Run edge check there.")
	}

	if slices.ContainsFunc(r.Nodes, func(n status.Node) bool { return r.Differs(&n) }) {
		p.add(ofNodes, 1, "Not all nodes run the same revision of the region map.").
			advise("If that lasts, run edge regions apply.").warning = "the region map differs "
	}
}

// checkCaches adds the nodes that have lost a tier.
func (p *problems) checkCaches(r *status.Report) {
	noMemcached := nodesThat(r, func(n status.Node) bool {
		return nodeState(n) == "serving" && n.Figures != nil && n.Figures.Memcached != nil && n.Figures.Memcached.Down
	})
	if len(noMemcached) > 0 {
		p.add(ofCaches, 2, "memcached is unreachable from %s.", listed(noMemcached)).
			advise("Start it, or correct cache.memcached there.")
	}

	noDisk := nodesThat(r, func(n status.Node) bool {
		return n.Figures != nil && n.Figures.Disk != nil && n.Figures.Disk.Down
	})
	if len(noDisk) > 0 {
		p.add(ofCaches, 2, "The disk cache of %s fails.", listed(noDisk)).advise(checkThere)
	}
}

// notableFailures is the share of failed requests from which a node is listed. The alert has the same threshold.
const notableFailures = 0.05

// checkFailures adds the nodes whose requests fail, unless a fault behind them explains it.
func (p *problems) checkFailures(r *status.Report) {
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

	const advice = "The log there names the sources that were tried."
	if len(ongoing) > 0 {
		failing := p.add(ofNodes, 4, "Most of the latest requests to %s have failed.", listed(ongoing)).advise(advice)
		failing.heading, failing.HitsClients = "Partly working", true
	}
	if len(recent) > 0 {
		p.add(ofNodes, 2, "In the last minute, %s of %s requests to %s failed.", thousands(failed), thousands(of),
			listed(recent)).advise(advice)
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
func (p *problems) checkUnlocated(r *status.Report) {
	nodes := nodesThat(r, func(n status.Node) bool { return n.Figures != nil && n.Figures.Unlocated > 0 })
	if len(nodes) == 0 {
		return
	}

	const text = "Over 90%% of recent requests to %s are unlocated, so their clients may not get the nearest region."
	unlocated := p.add(ofRouting, 3, text, listed(nodes)).advise(checkThere)
	unlocated.heading = "Working, but not always from the nearest region"

	// The node's own warning says nothing of the other nodes.
	if slices.Equal(nodes, []string{r.Node}) {
		unlocated.warning = "routing: "
	}
}
