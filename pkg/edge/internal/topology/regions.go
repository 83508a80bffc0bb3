package topology

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/words"
)

// observeRegions records the status and the nodes of each region.
func (tr *Tracker) observeRegions(w *Snapshot, now time.Time) {
	for _, r := range w.Map.Regions() {
		s := tr.observeRegion(w, r.Name, now)
		_, s.Spill, s.Overloaded = tr.Load(r.Name)
		s.Draining = w.drained["region "+string(r.Name)]
		w.Status[r.Name] = s

		if nodes := w.Nodes[r.Name]; len(nodes) > 0 {
			slices.SortStableFunc(nodes, byRTT)
			w.RTT[r.Name] = nodes[0].RTT
		}
	}
}

// observeRegion derives a region's status from its nodes.
func (tr *Tracker) observeRegion(w *Snapshot, name region.Name, now time.Time) (s route.Status) {
	for _, n := range w.members {
		if n.Region != name {
			continue
		}
		if !n.present() && !n.Self {
			if n.State == "left" {
				s.Why = cmp.Or(s.Why, n.Node+" has left")
			} else {
				s.Why = cmp.Or(s.Why, n.Node+" is "+n.State)
			}
			continue
		}

		lost, problem := tr.observeNode(w, n, now)
		if problem != "" {
			s.Why = problem
			continue
		}

		w.servingNodes[name] = append(w.servingNodes[name], n.Node)
		s.Nodes++
		if s.Nodes == 1 {
			s.Without = lost
		} else { // a region has lost a class only if all of its serving nodes have
			s.Without = slices.DeleteFunc(slices.Clone(s.Without), func(c string) bool { return !slices.Contains(lost, c) })
		}
	}

	if s.Nodes == 0 && w.Dataset != "" {
		s.Why = cmp.Or(s.Why, "none of its nodes serves "+string(w.Dataset))
	}
	if s.Nodes == 0 {
		s.Why = cmp.Or(s.Why, "no node of it is known")
		return s
	}

	s.Serving, s.Why = true, fmt.Sprintf("%d of its nodes serving", s.Nodes)
	if v := w.votes[name]; v.For < v.Of && name != w.Self {
		s.Why += ", " + describeVotes(v)
	}
	if len(s.Without) > 0 {
		s.Why += ", without " + strings.Join(s.Without, " and ")
	}
	return s
}

// observeNode records a live member in w. It returns the node's lost endpoint classes, or why it is not serving.
func (tr *Tracker) observeNode(w *Snapshot, n Member, now time.Time) (lost []string, problem string) {
	t, v := w.health.Status[NodeID(n.Node)], w.verdicts[n.Node]
	if old := w.votes[n.Region]; !n.Self && (v.For > old.For || old.Of == 0) {
		w.votes[n.Region] = v
	}

	switch until, drained := w.drained["node "+n.Node]; {
	case n.Self && tr.draining.Load():
		return nil, n.Node + " is draining"
	case drained:
		return nil, n.Node + " is draining " + until
	case n.Self:
		w.Local = append(w.Local, n.Node)
		return w.dampedLosses, ""
	}

	if t.Answers() && now.Sub(t.LastOK) <= MaxProbeAge {
		w.Nodes[n.Region] = append(w.Nodes[n.Region], n)
		if n.Region == w.Self {
			w.Local = append(w.Local, n.Node)
		}
	}

	switch own, probed := w.own[n.Node]; {
	case v.State == health.Serving && probed:
		return w.originsOf(n).Without, ""
	case v.State == health.Serving:
		return w.unprobedLosses(n), ""
	case v.State == health.Unreachable && t.State == health.Serving && own == health.Unreachable:
		return nil, fmt.Sprintf("%s has not answered for %s", n.Node,
			words.Duration(now.Sub(t.LastOK).Round(time.Second)))
	case v.Of > 1:
		return nil, fmt.Sprintf("%s is %s, %s", n.Node, stateName(v.State), describeVotes(v))
	}
	return nil, fmt.Sprintf("%s is %s", n.Node, stateName(v.State))
}
