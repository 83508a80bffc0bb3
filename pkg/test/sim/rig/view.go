package rig

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
)

// view is what one process knows of the others. It plays gossip and the health checks.
type view struct {
	owner *Edge

	mu         sync.Mutex // guards the fields below; they are replaced, because readers keep them
	members    []topology.Member
	health     *health.View
	statements map[string][]topology.Statement // by topic
	failures   []string
}

// join tells all edges of a new node.
func (n *Network) join(name string) {
	if slices.Contains(n.members, name) {
		return
	}
	n.members = append(n.members, name)

	if _, ok := n.Map().Region(RegionOf(name)); !ok {
		n.ChangeRegion(RegionOf(name), func(*region.Region) {})
	}
	for _, e := range n.Nodes() {
		e.view.add(name)
		e.Refresh()
	}
}

func (n *Network) newView(e *Edge) *view {
	v := &view{owner: e, health: &health.View{Status: map[string]health.TargetStatus{}},
		statements: map[string][]topology.Statement{}}

	for _, name := range n.members {
		v.add(name)
	}
	return v
}

// add adds a healthy member that serves the present datasets.
func (v *view) add(name string) {
	n, self := v.owner.network, v.owner.Name
	distance := n.RoundTrip(self, name)

	datasets := map[region.DatasetName]health.OriginReport{}
	for _, d := range n.Map().Network().Datasets {
		datasets[d.Name] = health.OriginReport{}
	}

	v.mu.Lock()
	v.members = append(v.members, topology.Member{Node: name, Region: RegionOf(name), State: "alive",
		Advertise: "http://" + name, RTT: distance, Self: name == self})
	v.mu.Unlock()

	if name != self {
		v.set(name, health.TargetStatus{State: health.Serving, RTT: distance, Datasets: datasets})
	}
}

// See sets the verdict of the edge's health checks on a node or an origin.
func (e *Edge) See(name string, state health.State) {
	e.SeeStatus(name, health.TargetStatus{State: state})
}

// SeeStatus is See with details. It also takes the ID of a [health.Target], such as one endpoint class of an origin.
// A node's status without LastOK never grows old.
func (e *Edge) SeeStatus(name string, status health.TargetStatus) {
	e.view.set(name, status)
	e.Refresh()
}

func (v *view) set(name string, status health.TargetStatus) {
	v.mu.Lock()
	defer v.mu.Unlock()

	id, lastOK := "origin http://"+name, v.owner.network.Now()
	switch {
	case strings.Contains(name, " "):
		id, lastOK = name, status.LastOK
	case v.index(name) >= 0:
		id, lastOK = "node "+name, lastOK.AddDate(10, 0, 0)
	}

	if status.LastOK.IsZero() {
		status.LastOK = lastOK
	}

	v.health = &health.View{Status: maps.Clone(v.health.Status)}
	v.health.Status[id] = status
}

func (v *view) index(node string) int {
	return slices.IndexFunc(v.members, func(m topology.Member) bool { return m.Node == node })
}

// ChangeMember changes what gossip has told the edge about a node.
func (e *Edge) ChangeMember(name string, change func(*topology.Member)) {
	e.view.mu.Lock()
	e.view.members = slices.Clone(e.view.members)
	change(&e.view.members[e.view.index(name)])
	e.view.mu.Unlock()

	e.Refresh()
}

// Failures returns the ID of the target of each failure that the edge has reported to its health checks.
func (e *Edge) Failures() []string {
	e.view.mu.Lock()
	defer e.view.mu.Unlock()
	return e.view.failures
}

// Hear gives the edge a node's statement about itself.
func (e *Edge) Hear(node, topic, value string) {
	e.HearStatement(topology.Statement{Topic: topic, Subject: node, Writer: node, Value: []byte(value)})
}

// HearStatement gives the edge any statement.
func (e *Edge) HearStatement(s topology.Statement) {
	e.view.note(s)
	e.Refresh()
}

// Forget drops all statements on a topic, as a restart does if no other node runs.
func (e *Edge) Forget(topic string) {
	e.view.mu.Lock()
	delete(e.view.statements, topic)
	e.view.mu.Unlock()

	e.Refresh()
}

// Says returns the edge's statement about itself.
func (e *Edge) Says(topic string) string {
	for _, s := range e.view.Statements(topic) {
		if s.Subject == e.Name {
			return string(s.Value)
		}
	}
	return ""
}

func (v *view) note(s topology.Statement) {
	v.mu.Lock()
	defer v.mu.Unlock()

	isReplaced := func(old topology.Statement) bool { return old.Subject == s.Subject }
	v.statements[s.Topic] = append(slices.DeleteFunc(slices.Clone(v.statements[s.Topic]), isReplaced), s)
}

// tell passes on the owner's latest statements.
func (v *view) tell(other *view) {
	v.owner.network.mu.Lock() // an earlier call must not overtake a later one
	defer v.owner.network.mu.Unlock()

	v.mu.Lock()
	known := slices.Concat(slices.Collect(maps.Values(v.statements))...)
	v.mu.Unlock()

	for _, s := range known {
		if s.Writer == v.owner.Name {
			other.note(s)
		}
	}
}

func (v *view) Share(topic, subject string, value []byte) error {
	v.note(topology.Statement{Topic: topic, Subject: subject, Writer: v.owner.Name, Value: value})

	for _, other := range v.owner.network.Nodes() {
		if other.Name != v.owner.Name {
			go v.gossipTo(other)
		}
	}
	return nil
}

// gossipTo takes a round trip, and waits while the link is cut. A connection to a closed port does just that.
func (v *view) gossipTo(other *Edge) {
	_, err := v.owner.Dial(v.owner.alive, "tcp", other.Name+":1")

	if errors.Is(err, syscall.ECONNREFUSED) {
		v.tell(other.view)
		other.Refresh()
	}
}

func (v *view) Statements(topic string) []topology.Statement {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.statements[topic]
}

func (v *view) Members() []topology.Member {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.members
}

func (v *view) View() *health.View {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.health
}

func (v *view) ReportSuccess(string) {}
func (v *view) EndHold(string)       {}

func (v *view) ReportFailure(id string, _ error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	v.failures = append(v.failures, id)
}

// shiftedProbes are real health checks whose results do not age by [Network.Skip].
type shiftedProbes struct {
	*health.Health
	network *Network
}

func (p shiftedProbes) View() *health.View {
	skipped := time.Duration(p.network.skipped.Load())
	if skipped == 0 {
		return p.Health.View()
	}

	shifted := *p.Health.View()
	shifted.Status = maps.Clone(shifted.Status)

	for id, status := range shifted.Status {
		for _, at := range []*time.Time{&status.Since, &status.LastOK, &status.Failed} {
			if !at.IsZero() {
				*at = at.Add(skipped)
			}
		}
		shifted.Status[id] = status
	}
	return &shifted
}
