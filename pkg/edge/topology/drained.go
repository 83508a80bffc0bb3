package topology

import (
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
)

// A drained node is not ready and gets no clients, but it serves whatever reaches it. This file keeps it in use for
// what would otherwise fail: the misses that need its origin, and the hostnames that only it can serve.
//
// The rules follow the probes and the votes, and not only the drain's statement. A probe may learn of a drain before
// gossip does, and goes on counting the node as draining for up to two minutes after "edge resume".

// addLastResorts adds a region's drained nodes to snap.Nodes, after the others, if those cannot do their work.
func (snap *Snapshot) addLastResorts(name region.Name, now time.Time) {
	inService := snap.Nodes[name]

	// The region answers misses without its drained nodes.
	if len(snap.withOrigin(inService, "")) > 0 {
		return
	}
	if name == snap.Self && !snap.Down {
		return
	}

	drained := snap.reachableDrainedNodes(name, now)

	// A node without an origin has only its store to offer. That is worth a request if this node has no other way into
	// the region. Siblings ask each other's stores in any case; see Stores.
	if len(inService) > 0 || name == snap.Self {
		drained = snap.withOrigin(drained, "")
	}

	if len(drained) > 0 {
		snap.Nodes[name] = append(inService, drained...)
	}
}

// reachableDrainedNodes returns the other drained nodes of a region that respond to this node, the nearest first.
func (snap *Snapshot) reachableDrainedNodes(name region.Name, now time.Time) (nodes []Member) {
	for _, n := range snap.members {
		if n.Region != name || n.Self || !n.present() {
			continue
		}

		_, hasStatement := snap.drained["node "+n.Node]
		saysSo := snap.health.Status[NodeID(n.Node)].Drained
		if saysSo || (hasStatement && snap.passesProbes(n, now)) {
			nodes = append(nodes, n)
		}
	}

	slices.SortStableFunc(nodes, byRTT)
	return nodes
}

// drainedNodeAnswersAt reports whether an entrance is an open address of a node that runs, but takes no clients.
func (snap *Snapshot) drainedNodeAnswersAt(e entrance) bool {
	if e.isURL() || e.combined.closes() || snap.hasServingNodeBehind(e) {
		return false
	}

	// The node does not serve the snapshot's dataset.
	i := slices.IndexFunc(snap.members, e.leadsTo)
	if i < 0 {
		return false
	}

	// This node takes no vote on itself.
	if snap.members[i].Self {
		return true
	}

	// The votes say Serving until the probes have learnt of the drain.
	verdict := snap.verdicts[e.node].State
	return verdict == health.Draining || verdict == health.Serving
}
