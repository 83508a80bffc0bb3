package network

import (
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/region"
	"mirrornet/pkg/status"
)

// summary counts the serving regions and nodes and lists the problems, worst first.
type summary struct {
	Counts string
	Worst  string // CSS class of the worst problem
	List   []string
	More   int
}

// maxProblems is the most problems that a summary lists.
const maxProblems = 6

func summarise(r *status.Report) (s summary) {
	var list problems
	serving, regions := list.checkRegions(r)
	healthy, nodes := list.checkNodes(r)
	list.checkUpstreams(r)
	list.checkFailures(r)
	list.checkUnlocated(r)
	list.checkAbsent(r)
	list.checkOrigins(r)
	list.checkDatasets(r)
	slices.SortStableFunc(list, func(a, b problem) int { return b.weight - a.weight })
	s.Counts = fmt.Sprintf("%d of %s serving, %d of %s.", serving, counted(regions, "region", "regions"), healthy,
		counted(nodes, "node", "nodes"))
	if len(r.Regions) == 1 {
		s.Counts = fmt.Sprintf("%d of %s serving.", healthy, counted(nodes, "node", "nodes"))
	}
	for i, w := range list {
		if i == 0 {
			s.Worst = map[bool]string{true: "bad", false: "warn"}[w.weight >= 4]
		}
		if i == maxProblems {
			s.More = len(list) - i
			break
		}
		s.List = append(s.List, w.text)
	}
	return s
}

type problem struct {
	weight int // higher is worse
	text   string
}

type problems []problem

func (p *problems) add(weight int, format string, args ...any) {
	*p = append(*p, problem{weight, fmt.Sprintf(format, args...)})
}

// checkRegions adds the problems of regions. It counts the regions that are neither retired nor canaries.
func (p *problems) checkRegions(r *status.Report) (serving, regions int) {
	for _, g := range r.Regions {
		switch g.State {
		case "serving":
			serving++
		case "retired", "canary":
			continue
		case "draining":
			if g.Drained != "" {
				p.add(3, "%s is drained %s.", g.Name, g.Drained)
			} else {
				p.add(3, "%s is draining%s.", g.Name, suffix(": ", g.Why))
			}
		case "unreachable":
			p.add(5, "%s is unreachable%s.", g.Name, suffix(": ", g.Why))
		default:
			p.add(4, "%s is %s%s.", g.Name, g.State, suffix(": ", g.Why))
		}
		regions++
		if g.State == "serving" && len(g.Without) > 0 {
			p.add(3, "%s cannot serve %s from its origins.", g.Name, strings.Join(g.Without, ", "))
		}
	}
	return serving, regions
}

// notableFailures is the share of failed requests from which a node is listed. The alert has the same threshold.
const notableFailures = 0.05

// checkFailures adds the nodes whose requests fail, whatever the cause.
func (p *problems) checkFailures(r *status.Report) {
	var ongoing, recent []string
	var failed, of uint64

	for _, n := range r.Nodes {
		if n.Figures == nil || n.Figures.Failures == nil {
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
		p.add(4, "Most of the latest requests to %s have failed.", listed(ongoing))
	}
	if len(recent) > 0 {
		p.add(2, "In the last minute, %s of %s requests to %s failed.", thousands(failed), thousands(of), listed(recent))
	}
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
		p.add(3, "Over 90%% of recent requests to %s are unlocated, so their clients may not get the nearest region.",
			listed(nodes))
	}
}

// checkAbsent adds the nodes that are missing from the network.
func (p *problems) checkAbsent(r *status.Report) {
	if r.Alone {
		p.add(6, "%s is alone: it has no contact with the other nodes. It keeps serving, but may miss purges.", r.Node)
	}

	var absent []string
	for _, n := range r.Nodes {
		if n.Absent {
			absent = append(absent, n.Name)
		}
	}
	if len(absent) == 1 {
		p.add(2, "%s is absent.", absent[0])
	} else if len(absent) > 1 {
		p.add(2, "%s are absent.", listed(absent))
	}
}

// checkNodes adds the problems of nodes. It counts the nodes that belong to the network.
func (p *problems) checkNodes(r *status.Report) (healthy, nodes int) {
	states := make(map[region.Name]string, len(r.Regions))
	for _, g := range r.Regions {
		states[g.Name] = g.State
	}

	var refusing, noOrigin, noMemcached []string
	for _, n := range r.Nodes {
		if !isMember(&n) {
			continue
		}

		nodes++
		state := nodeState(n)
		if state == "serving" {
			healthy++
		} else if states[n.Region] == "serving" && !n.Absent {
			p.add(2, "%s, a node of %s, is %s.", n.Name, n.Region, state)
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

	switch len(noOrigin) {
	case 0:
	case 1:
		p.add(3, "%s cannot reach an origin.", noOrigin[0])
	case healthy:
		p.add(3, "No node can reach an origin.")
	default:
		p.add(3, "%s cannot reach an origin.", listed(noOrigin))
	}

	if len(noMemcached) > 0 {
		p.add(2, "memcached is unreachable from %s.", listed(noMemcached))
	}
	if len(refusing) > 0 {
		p.add(2, "%s rejected invalid region files. The previous configuration stays in use.", listed(refusing))
	}
	if slices.ContainsFunc(r.Nodes, func(n status.Node) bool { return r.Differs(&n) }) {
		p.add(1, "Not all nodes run the same revision of the region map.")
	}

	return healthy, nodes
}
