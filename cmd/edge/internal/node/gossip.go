package node

import (
	"context"
	"slices"

	"mirrornet/cmd/edge/internal/gossipkeys"
	"mirrornet/cmd/edge/internal/roster"
	"mirrornet/pkg/drain"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/gossip"
)

// statements adapts gossip to the interface through which the edge reads and shares statements.
type statements struct{ *gossip.Gossip }

func (s statements) Share(topic, subject string, value []byte) error {
	return s.Gossip.Share(topic, subject, value, 0)
}

func (s statements) Statements(topic string) []edge.Statement {
	list := s.Gossip.Statements(topic)
	out := make([]edge.Statement, len(list))
	for i, st := range list {
		out[i] = edge.Statement{Topic: st.Topic, Subject: st.Subject, Writer: st.Writer, Value: st.Value, Left: st.Left}
	}
	return out
}

// onStatement reacts to a statement from another node. Load and round-trip times change constantly, so the edge polls
// them instead. The roster polls too.
func (n *node) onStatement(topic string) {
	switch topic {
	case "load", "rtt", roster.Topic:
	case drain.Topic:
		n.drains.Changed()
	case topicRevisions:
		n.revisions.Notice()
		n.maps.Notice()
	case topicRegion:
		n.maps.Notice()
	default:
		n.changes.notice()
	}
}

// onMembers reacts to a change in gossip's list of nodes.
func (n *node) onMembers() {
	n.roster.Notice()
	n.maps.Notice()
	n.refresh()
}

// onExchange responds to a request from another node.
func (n *node) onExchange(from, topic string, request []byte) []byte {
	if topic == roster.Topic {
		return n.roster.Respond(from, request)
	}
	if topic == gossipkeys.Topic && n.keys.rotation != nil {
		return n.keys.rotation.Respond(request)
	}
	return n.handleExchange(from, topic, request)
}

// Members returns the nodes known by gossip, or only this node if gossip is disabled.
func (n *node) Members() []edge.Member {
	if n.gossip == nil {
		return []edge.Member{{Node: n.config.Node, Region: n.config.Region, Advertise: n.config.Advertise,
			Revision: n.maps.Map().Revision(), State: string(gossip.Alive), Self: true}}
	}

	nodes := slices.DeleteFunc(n.gossip.Nodes(), n.forgotten)
	members := make([]edge.Member, len(nodes))
	for i, g := range nodes {
		members[i] = edge.Member{Node: g.Name, Region: g.Region, Advertise: g.Advertise, Revision: g.Revision,
			State: string(g.State),
			Since: g.Since, RTT: g.RTT, Self: g.Self}
	}
	return members
}

// claimName returns an error if a live node already has this node's name.
func (n *node) claimName(ctx context.Context) error {
	if n.gossip == nil {
		return nil
	}
	err := n.gossip.Claim(ctx)
	if err != nil {
		ended, end := context.WithCancel(ctx)
		end()
		_ = n.gossip.Run(ended) // releases the gossip listeners
	}
	return err
}
