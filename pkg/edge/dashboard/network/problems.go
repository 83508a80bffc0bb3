package network

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// A problem is a fault that a fold's line names.
type problem struct {
	Text    string
	topic   topic
	weight  int    // higher is worse
	heading string // set if visitors notice it; then the page's top names it too
}

func (p problem) isBad() bool { return p.weight >= 4 }

// Sign returns the CSS class that gives the problem its colour and shape.
func (p problem) Sign() string {
	if p.isBad() {
		return "unreachable"
	}
	return "draining"
}

type problems []problem

// add returns the new problem, which is valid until the next call.
func (p *problems) add(of topic, weight int, format string, args ...any) *problem {
	*p = append(*p, problem{Text: fmt.Sprintf(format, args...), topic: of, weight: weight})
	return &(*p)[len(*p)-1]
}

// addStates adds one problem for all that are in a state.
func (p *problems) addStates(of topic, state string, count int, names string) {
	if count > 0 {
		p.add(of, map[string]int{down: 5, paused: 3, held: 3}[state], "%s %s %s.", names, noun(count, "is", "are"), state)
	}
}

// findProblems returns all problems, the worst first.
func (v *View) findProblems() (list problems) {
	r := &v.visit.Report

	for _, state := range outStates {
		names := v.regionsThatAre(state)
		list.addStates(ofRegions, state, len(names), v.titles(names))
	}
	for _, g := range r.Regions {
		if g.State == "serving" && len(g.Without) > 0 {
			list.add(ofRegions, 3, "%s cannot serve %s from its origins.", v.Label(g.Name).Name, strings.Join(g.Without, ", "))
		}
		for _, f := range g.EntranceFaults {
			switch {
			case f.NoEdge:
				// Visitors are still sent there, and get that page.
				list.add(ofRegions, 3, "In %s, %s.", v.Label(g.Name).Name, f).heading = "Perhaps only partly working"
			case f.Closed && !g.Closed:
				// The region's other entrances have its visitors. A closed region is listed above.
				list.add(ofRegions, 3, "In %s, %s.", v.Label(g.Name).Name, f)
			}
		}
	}

	list.checkNodes(r)
	list.checkUpstreams(v)
	list.checkFailures(r)
	list.checkUnlocated(r)
	list.checkOrigins(r)
	list.checkForeign(r)
	list.checkDatasets(r)
	slices.SortStableFunc(list, func(a, b problem) int { return b.weight - a.weight })
	return list
}

func (v *View) regionsThatAre(state string) (names []region.Name) {
	for _, g := range v.visit.Report.Regions {
		if stateWord(g.Condition()) == state {
			names = append(names, g.Name)
		}
	}
	return names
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

	if len(ongoing) > 0 {
		p.add(ofNodes, 4, "Most of the latest requests to %s have failed.", listed(ongoing)).heading = "Partly working"
	}
	if len(recent) > 0 {
		p.add(ofNodes, 2, "In the last minute, %s of %s requests to %s failed.", thousands(failed), thousands(of),
			listed(recent))
	}
}

// lacksSource reports whether a node has no origin, or had a mirrored server fail it within the time of its figures.
func lacksSource(r *status.Report, n status.Node) bool {
	origins := n.Figures.Origins
	if n.Self {
		origins = r.Origins
	}
	began := r.Time.Add(-time.Duration(n.Figures.Window) * time.Second)

	return n.NoOrigin || slices.ContainsFunc(origins, func(o status.Origin) bool {
		u := o.Upstream
		return u != nil && (u.State != apispec.UpstreamUp || (u.Outage != nil && u.Outage.Ended.After(began)))
	})
}

// checkUnlocated adds the nodes that cannot route by location. Only the operators' warnings name the cause.
func (p *problems) checkUnlocated(r *status.Report) {
	var nodes []string
	for _, n := range r.Nodes {
		if isMember(&n) && n.Figures != nil && n.Figures.Unlocated > 0 {
			nodes = append(nodes, n.Name)
		}
	}

	if len(nodes) > 0 {
		const text = "Over 90%% of recent requests to %s are unlocated, so their clients may not get the nearest region."
		p.add(ofRouting, 3, text, listed(nodes)).heading = "Working, but not always from the nearest region"
	}
}

// checkNodes adds the problems of nodes.
func (p *problems) checkNodes(r *status.Report) {
	if r.Alone {
		p.add(ofNodes, 6, "%s is alone: it has no contact with the other nodes. It keeps serving, but may miss purges.",
			r.Node)
	}

	var silent, draining, refusing, noOrigin, noMemcached, noDisk []string
	healthy := 0

	for _, n := range r.Nodes {
		state := nodeState(n)
		switch {
		case !isMember(&n):
			continue
		case !responds(&n):
			silent = append(silent, n.Name)
		case state == "draining":
			draining = append(draining, n.Name)
		case state == status.Held:
			p.add(ofNodes, 2, "%s is held back until %s.", n.Name, n.HeldUntil.Format("15:04:05 UTC"))
		case state == "serving":
			healthy++
		default:
			p.add(ofNodes, 2, "%s is %s.", n.Name, state)
		}

		if n.Figures != nil && n.Figures.Disk != nil && n.Figures.Disk.Down {
			noDisk = append(noDisk, n.Name)
		}
		if n.Figures != nil && n.Figures.Refused > 0 {
			refusing = append(refusing, n.Name)
		}
		if n.Figures != nil && n.Figures.Memcached != nil && n.Figures.Memcached.Down && state == "serving" {
			noMemcached = append(noMemcached, n.Name)
		}
		if n.NoOrigin && state == "serving" {
			noOrigin = append(noOrigin, n.Name)
		}
	}

	p.addStates(ofNodes, down, len(silent), listed(silent))
	p.addStates(ofNodes, paused, len(draining), listed(draining))

	if len(noOrigin) > 1 && len(noOrigin) == healthy {
		p.add(ofOrigins, 3, "No node can reach an origin.")
	} else if len(noOrigin) > 0 {
		p.add(ofOrigins, 3, "%s cannot reach an origin.", listed(noOrigin))
	}

	if len(noMemcached) > 0 {
		p.add(ofCaches, 2, "memcached is unreachable from %s.", listed(noMemcached))
	}
	if len(noDisk) > 0 {
		p.add(ofCaches, 2, "The disk cache of %s fails.", listed(noDisk))
	}
	if len(refusing) > 0 {
		p.add(ofNodes, 2, "%s rejected invalid region files. The previous configuration stays in use.", listed(refusing))
	}
	if slices.ContainsFunc(r.Nodes, func(n status.Node) bool { return r.Differs(&n) }) {
		p.add(ofNodes, 1, "Not all nodes run the same revision of the region map.")
	}
}
