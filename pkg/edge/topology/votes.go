package topology

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/util/words"
)

// HealthTopic is the statement topic for a node's probe results. The value is a health.Said.
const HealthTopic = "health"

// nearRegions is the number of nearest regions that a node always probes, because it proxies to them.
const nearRegions = 4

// voteState caches the nodes that this one probes and its last published votes.
type voteState struct {
	mu       sync.Mutex // guards the fields below
	nodes    []health.Node
	m        *region.Map
	observed []string

	publishing sync.Mutex // guards published
	published  []byte
}

// observed returns the sorted names of the nodes that this one probes.
func (tr *Tracker) observed(m *region.Map, members []Member) []string {
	var nodes []health.Node
	for _, n := range members {
		if n.Self || (n.State != "left" && n.Advertise != "") {
			nodes = append(nodes, health.Node{Name: n.Node, Region: n.Region})
		}
	}
	v := &tr.voteState
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.m != m || !slices.Equal(v.nodes, nodes) {
		v.m, v.nodes = m, nodes
		v.observed = health.Observed(health.Node{Name: tr.Node, Region: tr.Region}, nodes, likelySources(m, tr.Region))
	}
	return v.observed
}

// likelySources returns the nearest regions and the parent. It uses distance rather than round-trip time, so
// that the probe
// targets are stable.
func likelySources(m *region.Map, own region.Name) []region.Name {
	self, ok := m.Region(own)
	if !ok {
		return nil
	}
	var list []region.Name
	others := slices.DeleteFunc(slices.Clone(m.Regions()), func(r region.Region) bool { return r.Name == own })
	slices.SortStableFunc(others, func(a, b region.Region) int {
		if a.Location.DistanceKm(self.Location) < b.Location.DistanceKm(self.Location) {
			return -1
		}
		return 1
	})
	for _, r := range others[:min(nearRegions, len(others))] {
		list = append(list, r.Name)
	}
	if self.Parent != "" {
		list = append(list, self.Parent)
	}
	return list
}

// ownVerdict returns a node's state according to this node's probes.
func ownVerdict(t health.TargetStatus, now time.Time) health.State {
	switch {
	case t.State == "":
		return health.Unknown
	case t.State == health.Serving && now.Sub(t.LastOK) > MaxProbeAge:
		return health.Unreachable
	}
	return t.State
}

// countVotes returns this node's probe results, and those of all nodes combined. snap belongs to the default dataset.
func (tr *Tracker) countVotes(snap *Snapshot, now time.Time) (map[string]health.State, map[string]health.Verdict) {
	v := health.Electorate{Self: tr.Node, Isolated: snap.Isolated, Own: map[string]health.State{},
		OwnHeld: map[string]int64{}, Said: tr.readVotes()}

	for _, n := range snap.members {
		if n.present() || n.Self {
			v.Nodes = append(v.Nodes, health.Node{Name: n.Node, Region: n.Region})
		}
	}
	for _, n := range tr.observed(snap.Map, snap.members) {
		probes := snap.health.Status[NodeID(n)]
		v.Own[n] = ownVerdict(probes, now)
		if !probes.HeldUntil.IsZero() {
			v.OwnHeld[n] = probes.HeldUntil.Unix()
		}
	}

	verdicts := health.Verdicts(v)
	verdicts[tr.Node] = health.Verdict{HeldUntil: v.SelfHeldUntil(tr.Region)}
	return v.Own, verdicts
}

// endHolds gives clients back to the nodes that only seemed to fail, because this one was cut off.
func (tr *Tracker) endHolds(snap *Snapshot) {
	for node, verdict := range snap.verdicts {
		if verdict.Vouched {
			tr.Health.EndHold(NodeID(node))
		}
	}
}

// heldUntil returns when a node that answers again will get clients. It is zero unless the node only waits for that.
func (snap *Snapshot) heldUntil(n Member) time.Time {
	_, isDrained := snap.drained["node "+n.Node]
	isRunning := n.present() || n.Self
	until := snap.verdicts[n.Node].HeldUntil

	if until == 0 || isDrained || !isRunning {
		return time.Time{}
	}
	return time.Unix(until, 0).UTC()
}

// describeHold tells the operator why a node that works gets no clients.
func describeHold(node string, until time.Time) string {
	return node + " answers again, and is held back until " + until.Format("15:04:05 UTC") + " in case it fails again"
}

// readVotes returns the probe results that each node has published.
func (tr *Tracker) readVotes() map[string]health.Said {
	if tr.Statements == nil {
		return nil
	}

	statements := tr.Statements.Statements(HealthTopic)
	byNode := map[string]health.Said{}
	for i, said := range tr.parsedVotes.read(statements, parseVotes) {
		s := statements[i]
		if said != nil && s.Subject == s.Writer {
			byNode[s.Writer] = *said
		}
	}
	return byNode
}

// parseVotes returns nil for a malformed statement.
func parseVotes(value []byte) *health.Said {
	said, valid := health.ReadSaid(value)
	if !valid {
		return nil
	}
	return &said
}

// publishVotes publishes this node's probe results if they have changed.
func (tr *Tracker) publishVotes(snap *Snapshot) {
	if tr.Statements == nil {
		return
	}
	said := health.Said{Isolated: snap.Isolated, Not: map[string]health.State{}, Without: map[string][]string{},
		Held: map[string]int64{}}
	var seen []string
	for n, state := range snap.own { // includes dead members, which other nodes may still think alive
		seen = append(seen, n)
		if state != health.Serving {
			said.Not[n] = state
		}

		t := snap.health.Status[NodeID(n)]
		if len(t.Without) > 0 {
			said.Without[n] = t.Without
		}
		if !t.HeldUntil.IsZero() {
			said.Held[n] = t.HeldUntil.Unix()
		}
	}
	// List every probed node, so that an omitted node does not count as a positive vote.
	slices.Sort(seen)
	said.Seen = append([]string{}, seen...)
	text := said.Encode(seen)
	v := &tr.voteState
	if !v.publishing.TryLock() {
		return // a concurrent or later call publishes
	}
	defer v.publishing.Unlock()

	tr.publishFindings(tr.Snapshot())
	tr.publishHostnameReports(tr.Snapshot())
	if !bytes.Equal(text, v.published) && tr.Statements.Share(HealthTopic, tr.Node, text) == nil {
		v.published = text
	}
}

// describeVotes formats how many nodes can reach a target.
func describeVotes(v health.Verdict) string {
	switch {
	case v.Of == 0, v.HeldUntil != 0: // the votes against a node that is held back come from nodes that see it
		return ""
	case v.Of == 1 && v.For == 1:
		return "1 node sees it"
	case v.Of == 1:
		return "the only node that looks does not see it"
	}
	return fmt.Sprintf("%d of %s %s it", v.For, words.Count(v.Of, "node"), words.Noun(v.For, "sees", "see"))
}
