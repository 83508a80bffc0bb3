package node

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/roster"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/observe"
)

// alone reports whether this node should have peers and has none.
func (cl *cluster) alone() bool { return cl.aloneAmong(cl.remembered()) }

func (cl *cluster) aloneAmong(members []roster.Member) bool {
	if cl.gossip == nil || slices.ContainsFunc(members, func(m roster.Member) bool { return !m.Absent }) {
		return false
	}
	return len(members) > 0 || cl.gossip.JoinFails() || cl.roster.Lost()
}

// withAbsent adds the absent nodes to a report. The edge does not know those that gossip has dropped.
func (cl *cluster) withAbsent(r status.Report) status.Report {
	members := cl.remembered()
	r.Alone = cl.aloneAmong(members)

	for _, m := range members {
		if !m.Absent {
			continue
		}

		i := slices.IndexFunc(r.Nodes, func(listed status.Node) bool { return listed.Name == m.Name })
		if i >= 0 {
			r.Nodes[i].Absent = true
			continue
		}

		explainRegion(&r, m)

		membership := gossip.Dead
		if m.Stopped {
			membership = gossip.Left
		}
		r.Nodes = append(r.Nodes, status.Node{Name: m.Name, Region: region.Name(m.Region), Absent: true,
			Membership: string(membership), State: string(health.Unreachable), Since: m.Since.UTC()})
	}

	slices.SortFunc(r.Nodes, func(a, b status.Node) int { return cmp.Compare(a.Name, b.Name) })
	return r
}

// explainRegion names an absent node as the reason why its region is unreachable, unless the report has another node.
func explainRegion(r *status.Report, absent roster.Member) {
	name := region.Name(absent.Region)
	if slices.ContainsFunc(r.Nodes, func(n status.Node) bool { return n.Region == name }) {
		return
	}

	for i := range r.Regions {
		if g := &r.Regions[i]; g.Name == name && g.State == string(health.Unreachable) {
			g.Why = absent.Name + " is absent"
		}
	}
}

// forgotten reports whether gossip still lists a node that an operator has forgotten.
func (cl *cluster) forgotten(g gossip.Node) bool {
	away := g.State == gossip.Dead || (g.State == gossip.Left && g.Returning)
	return away && cl.roster.Removed(g.Name)
}

// onOtherRevision returns the nodes that run another revision of the region map.
func onOtherRevision(r status.Report) (names []string) {
	for i := range r.Nodes {
		if r.Differs(&r.Nodes[i]) {
			names = append(names, r.Nodes[i].Name)
		}
	}
	return names
}

// problems returns what is wrong with this node's place in the network.
func (cl *cluster) problems(r status.Report) (list []problem.Problem) {
	if cl.roster == nil {
		return nil
	}

	if members := cl.remembered(); cl.aloneAmong(members) {
		list = append(list, cl.aloneProblem(members))
	}
	if names := onOtherRevision(r); len(names) > 0 {
		list = append(list, problem.New(problem.RegionMapDiffers, "", "the region map differs between this node and %s, "+
			"so clients may be routed differently", abridgedList(names)).
			Advise("%s shows the revisions", problem.Command("edge regions")))
	}
	if err := cl.roster.SaveError(); err != nil {
		list = append(list, problem.New(problem.StateUnsaved, "nodes",
			"state: cannot save the list of nodes, so a restart may lose some: %v", err))
	}
	return list
}

// joinError returns why the node's last try to join has failed. It is the zero value if none has.
func (cl *cluster) joinError() gossip.JoinError {
	if cl.gossip == nil {
		return gossip.JoinError{}
	}
	return *cmp.Or(cl.gossip.JoinError(), &gossip.JoinError{})
}

// aloneProblem returns the problem of a node that has no contact with the members that it remembers.
func (cl *cluster) aloneProblem(members []roster.Member) problem.Problem {
	const text = "this node is alone: %s, so it may miss purges and revisions%s"

	failure, lastTry := cl.joinError(), ""
	if failure.Cause != "" {
		lastTry = ". Its last try to join failed: " + failure.Cause
	}
	remedy := cmp.Or(failure.Remedy, "check the other nodes and the gossip port")

	switch {
	case len(members) > 0:
		return problem.New(problem.NodeAlone, "", text, "it cannot reach "+abridgedList(roster.AbsentNames(members)),
			lastTry).Advise("%s. For a node that is gone, run %s",
			remedy, problem.Forget)
	case cl.gossip.JoinFails():
		return problem.New(problem.NodeAlone, "", text, "it cannot join through gossip.join", lastTry).
			Advise("%s. If no other node is left, remove gossip.join", remedy)
	}
	return problem.New(problem.NodeAlone, "", text, "it could not read its list of nodes", "").
		Advise("start another node or name one in gossip.join, or restart this node if it is the only one")
}

// unlisted tells why the network may have members that knownPeers lacks, or returns "". It waits for a list of nodes
// that is on its way.
func (cl *cluster) unlisted() string {
	ctx, cancel := context.WithTimeout(context.Background(), spreadTimeout)
	defer cancel()
	if !cl.roster.Learn(ctx) {
		return "this node has not yet got its network's list of nodes"
	}

	members := cl.remembered()
	if len(members) == 0 && cl.aloneAmong(members) {
		return "this node has not joined its network, so it knows no other node"
	}
	return ""
}

// abridgedList lists the first names and counts the rest.
func abridgedList(names []string) string {
	const most = 5
	if len(names) <= most {
		return strings.Join(names, ", ")
	}
	return fmt.Sprintf("%s and %d others", strings.Join(names[:most-1], ", "), len(names)-most+1)
}

func (cl *cluster) registerMetrics(m *observe.Metrics, report func() status.Report) {
	m.Gauge("mirrornet_alone", "1 while this node should have peers and has none.", nil, func() float64 {
		return oneIf(cl.alone())
	})
	m.Gauge("mirrornet_nodes_absent", "Nodes that belong to the network but are stopped or unreachable.", nil,
		func() float64 { return float64(len(roster.AbsentNames(cl.remembered()))) })
	m.Gauge("mirrornet_nodes_drifting", "Live nodes that run another revision of the region map than this one.", nil,
		func() float64 { return float64(len(onOtherRevision(report()))) })
}
