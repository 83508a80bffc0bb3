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
func (tr *Tracker) observeRegions(snap *Snapshot, now time.Time) {
	for _, r := range snap.Map.Regions() {
		s := tr.observeRegion(snap, r.Name, now)
		_, s.Spill, s.Overloaded = tr.Load(r.Name)
		s.Draining = snap.drained["region "+string(r.Name)]
		snap.Status[r.Name] = s
		snap.observeEntrances(r.Name)

		if nodes := snap.Nodes[r.Name]; len(nodes) > 0 {
			slices.SortStableFunc(nodes, byRTT)
			snap.RTT[r.Name] = nodes[0].RTT
		}
	}
}

// observeRegion derives a region's status from its nodes.
func (tr *Tracker) observeRegion(snap *Snapshot, name region.Name, now time.Time) (s route.Status) {
	for _, n := range snap.members {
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

		lost, problem := tr.observeNode(snap, n, now)
		if problem != "" {
			s.Why = problem
			continue
		}

		snap.servingNodes[name] = append(snap.servingNodes[name], n.Node)
		s.Nodes++
		if s.Nodes == 1 {
			s.Without = lost
		} else { // a region has lost a class only if all of its serving nodes have
			s.Without = slices.DeleteFunc(slices.Clone(s.Without), func(c string) bool { return !slices.Contains(lost, c) })
		}
	}

	if s.Nodes == 0 && snap.Dataset != "" {
		s.Why = cmp.Or(s.Why, "none of its nodes serves "+string(snap.Dataset))
	}
	if s.Nodes == 0 {
		s.Why = cmp.Or(s.Why, "no node of it is known")
		return s
	}

	s.Serving, s.Why = true, fmt.Sprintf("%d of its nodes serving", s.Nodes)
	if v := snap.votes[name]; v.For < v.Of && name != snap.Self {
		s.Why += ", " + describeVotes(v)
	}
	if len(s.Without) > 0 {
		s.Why += ", without " + strings.Join(s.Without, " and ")
	}
	return s
}

// observeNode records a live member in snap. It returns the node's lost endpoint classes, or why it is not serving.
func (tr *Tracker) observeNode(snap *Snapshot, n Member, now time.Time) (lost []string, problem string) {
	t, v := snap.health.Status[NodeID(n.Node)], snap.verdicts[n.Node]
	if old := snap.votes[n.Region]; !n.Self && (v.For > old.For || old.Of == 0) {
		snap.votes[n.Region] = v
	}

	switch until, drained := snap.drained["node "+n.Node]; {
	case n.Self && tr.draining.Load():
		return nil, n.Node + " is draining"
	case drained:
		return nil, n.Node + " is draining " + until
	case n.Self:
		snap.Local = append(snap.Local, n.Node)
		return snap.dampedLosses, ""
	}

	if t.Answers() && now.Sub(t.LastOK) <= MaxProbeAge {
		snap.Nodes[n.Region] = append(snap.Nodes[n.Region], n)
		if n.Region == snap.Self {
			snap.Local = append(snap.Local, n.Node)
		}
	}

	switch own, probed := snap.own[n.Node]; {
	case v.State == health.Serving && probed:
		return snap.originsOf(n).Without, ""
	case v.State == health.Serving:
		return snap.unprobedLosses(n), ""
	case v.State == health.Unreachable && t.State == health.Serving && own == health.Unreachable:
		return nil, fmt.Sprintf("%s has not answered for %s", n.Node,
			words.Duration(now.Sub(t.LastOK).Round(time.Second)))
	case v.Isolated:
		return nil, n.Node + " reaches no origin and no other region"
	case v.Of > 1:
		return nil, fmt.Sprintf("%s is %s, %s", n.Node, stateName(v.State), describeVotes(v))
	}
	return nil, fmt.Sprintf("%s is %s", n.Node, stateName(v.State))
}
