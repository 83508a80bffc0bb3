package topology

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/words"
)

// This file derives each region's status from its nodes. A node is judged twice, for two uses:
//
//	list               holds a node if                   decides
//	snap.servingNodes  the votes find it serving         where redirects and DNS send clients
//	snap.Nodes         this node's own probes reach it   where this node proxies and sends its misses
//
// A node that is gone from gossip is in neither list. Nor is a drained one, unless it is a last resort (drained.go).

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
		snap.addLastResorts(r.Name, now)
	}
}

// observeRegion records a region's nodes, and returns its status. The region serves while one of its nodes does.
func (tr *Tracker) observeRegion(snap *Snapshot, name region.Name, now time.Time) route.Status {
	var serving []Member
	why := "" // what the operator reads if no node serves

	for _, n := range snap.members {
		if n.Region != name {
			continue
		}

		// A node that is gone supplies the reason only if no running node has one.
		if !n.present() && !n.Self {
			why = cmp.Or(why, describeAbsence(n))
			continue
		}
		snap.recordBestVerdict(n)

		if drain := tr.describeDrain(snap, n); drain != "" {
			why = drain
			continue
		}
		snap.recordIfReachable(n, now)

		// This node takes no vote on itself. For any other, the votes decide, because clients must reach it.
		if !n.Self && snap.verdicts[n.Node].State != health.Serving {
			why = snap.describeFailure(n, now)
			continue
		}
		serving = append(serving, n)
		snap.servingNodes[name] = append(snap.servingNodes[name], n.Node)
	}

	if len(serving) == 0 {
		return route.Status{Why: cmp.Or(why, snap.describeEmptyRegion())}
	}
	return snap.servingStatus(name, serving)
}

// recordBestVerdict keeps the verdict on a region's best-seen node, which the status shows for the whole region.
func (snap *Snapshot) recordBestVerdict(n Member) {
	verdict, best := snap.verdicts[n.Node], snap.bestVerdicts[n.Region]
	if best.Of == 0 || verdict.For > best.For {
		snap.bestVerdicts[n.Region] = verdict
	}
}

// recordIfReachable lists a node as one that may get this node's requests. The votes play no part, because only the
// path between the two nodes matters.
func (snap *Snapshot) recordIfReachable(n Member, now time.Time) {
	// This node owns some of its region's keys, but sends no requests to itself.
	if n.Self {
		snap.Local = append(snap.Local, n.Node)
		return
	}

	if !snap.passesProbes(n, now) {
		return
	}

	snap.Nodes[n.Region] = append(snap.Nodes[n.Region], n)
	if n.Region == snap.Self {
		snap.Local = append(snap.Local, n.Node)
	}
}

// passesProbes reports whether another node tells this node's probes that it serves.
func (snap *Snapshot) passesProbes(n Member, now time.Time) bool {
	probes := snap.health.Status[NodeID(n.Node)]

	// This node's prober is stuck, so its last result proves nothing.
	if now.Sub(probes.LastOK) > MaxProbeAge {
		return false
	}
	return probes.Answers()
}

// servingStatus returns the status of a region that has serving nodes.
func (snap *Snapshot) servingStatus(name region.Name, serving []Member) route.Status {
	s := route.Status{Serving: true, Nodes: len(serving)}

	// A region has lost an endpoint class only if all of its serving nodes have.
	s.Without = snap.lostClassesOf(serving[0])
	for _, n := range serving[1:] {
		lost := snap.lostClassesOf(n)
		isServed := func(class string) bool { return !slices.Contains(lost, class) }
		s.Without = slices.DeleteFunc(slices.Clone(s.Without), isServed)
	}

	s.Why = fmt.Sprintf("%d of its nodes serving", s.Nodes)

	// The operator learns that some nodes cannot reach the region. This node's own region is left out, because there
	// the votes concern only its siblings.
	if votes := snap.bestVerdicts[name]; votes.For < votes.Of && name != snap.Self {
		s.Why += ", " + describeVotes(votes)
	}
	if len(s.Without) > 0 {
		s.Why += ", failing or too slow " + status.Below(s.Without)
	}
	return s
}

// lostClassesOf returns the endpoint classes whose clients a serving node should not get.
func (snap *Snapshot) lostClassesOf(n Member) []string {
	if n.Self {
		return snap.dampedLosses
	}

	// A node lists them in its response to a probe. In a large network, this node probes only some nodes, and gossip
	// tells it about the rest.
	if _, probed := snap.own[n.Node]; probed {
		return snap.originsOf(n).Without
	}
	return snap.unprobedLosses(n)
}

// describeAbsence describes a node that is gone from gossip.
func describeAbsence(n Member) string {
	if n.State == "left" {
		return n.Node + " has left"
	}
	return n.Node + " is " + n.State
}

// describeDrain returns "" unless an operator has drained a node, or it is this node and is shutting down.
func (tr *Tracker) describeDrain(snap *Snapshot, n Member) string {
	if n.Self && tr.draining.Load() {
		return n.Node + " is draining"
	}
	if until, drained := snap.drained["node "+n.Node]; drained {
		return n.Node + " is draining " + until
	}
	return ""
}

// describeFailure tells the operator why the votes do not find a running node serving.
func (snap *Snapshot) describeFailure(n Member, now time.Time) string {
	probes, verdict := snap.health.Status[NodeID(n.Node)], snap.verdicts[n.Node]

	// No probe has failed, but the last success is so old that this node votes against it; see ownVerdict.
	isOverdue := probes.State == health.Serving && snap.own[n.Node] == health.Unreachable

	switch {
	case verdict.State == health.Unreachable && isOverdue:
		age := now.Sub(probes.LastOK).Round(time.Second)
		return fmt.Sprintf("%s has not answered for %s", n.Node, words.Duration(age))
	case verdict.Isolated:
		return n.Node + " reaches no origin and no other region"
	case verdict.Of > 1:
		return fmt.Sprintf("%s is %s, %s", n.Node, stateName(verdict.State), describeVotes(verdict))
	}
	return fmt.Sprintf("%s is %s", n.Node, stateName(verdict.State))
}

// describeEmptyRegion describes a region that has no node in the snapshot.
func (snap *Snapshot) describeEmptyRegion() string {
	if snap.Dataset != "" {
		return "none of its nodes serves " + string(snap.Dataset)
	}
	return "no node of it is known"
}
