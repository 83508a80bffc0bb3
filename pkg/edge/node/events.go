package node

import (
	"mirrornet/pkg/gossip/keyrotation"
	"mirrornet/pkg/gossip/roster"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/health"
)

// The methods in this file lead from a part to one that newNode creates later. A constructor may keep them, but must
// not call them, unless their comment allows it.

// laterCluster gives the cluster to the parts that gossip itself needs: the region files and the certificates.
func (n *node) laterCluster() *cluster { return n.cluster }

// refresh notifies the edge and the dashboard of a change in the network. A constructor may call it.
func (n *node) refresh() {
	if n.edge != nil {
		n.edge.Refresh()
		n.hub.Notice()
	}
}

// endAliases makes the fast path forget what it has recorded about clients. A constructor may call it.
func (n *node) endAliases() {
	if n.edge != nil {
		n.edge.Relocated()
	}
}

// setGossipKeys gives new keys to gossip. A constructor may call it.
func (n *node) setGossipKeys(keys [][]byte) error {
	if n.cluster == nil || n.cluster.gossip == nil {
		return nil
	}
	return n.cluster.gossip.SetKeys(keys)
}

// targets returns what the health checks probe.
func (n *node) targets() []health.Target { return n.edge.Targets() }

// acceptFolder returns an error if the node would have to start with these defaults of its regions folder, and could
// not.
func (n *node) acceptFolder(defaults region.Defaults) error {
	if n.revisions.Applied() != "" {
		return nil
	}
	return n.reloader.accept(defaults)
}

// folderChanged reacts to a change in the regions folder.
func (n *node) folderChanged() { n.revisions.Refresh() }

// filesChanged applies changed region files and announces this node's region again.
func (n *node) filesChanged() {
	n.reloader.followNetwork()
	n.maps.Refresh()
	n.cluster.announce(n.revisions)
	n.inviter.endRemoved()
}

// mapChanged reacts to a new revision of the region map.
func (n *node) mapChanged() {
	if n.cluster.gossip != nil {
		n.cluster.gossip.Update()
	}
	n.refresh()
}

// onMembers reacts to a change in gossip's list of nodes.
func (n *node) onMembers() {
	n.cluster.roster.Notice()
	n.maps.Notice()
	n.refresh()
}

// onStatement reacts to a statement from another node. Load and round-trip times change constantly, so the edge polls
// them instead. The roster polls too.
func (n *node) onStatement(topic string) {
	switch topic {
	case "load", "rtt", roster.Topic:
	case drain.Topic:
		n.drains.Changed()
	case drain.BlockTopic:
		n.blocks.Changed()
	case topicRevisions:
		n.revisions.Notice()
		n.maps.Notice()
	case topicRegion:
		n.maps.Notice()
	default:
		n.changes.notice()
	}
}

// onQuery responds to a gossip query from another node.
func (n *node) onQuery(topic string) []byte {
	if text := n.maps.Text(); topic == topicRegion && text != "" {
		return []byte(text)
	}
	if response := n.orders.challenges.Respond(topic); response != nil {
		return response
	}
	if n.cert == nil || n.cert.managed == nil {
		return nil
	}
	return n.cert.managed.Respond(topic)
}

// onExchange responds to a request from another node.
func (n *node) onExchange(from, topic string, request []byte) []byte {
	switch topic {
	case topicCosts:
		return n.respondWithCosts(request)
	case roster.Topic:
		return n.cluster.roster.Respond(from, request)
	case drain.BlockTopic:
		return n.enforcedBlock(string(request))
	case keyrotation.Topic:
		return n.rotation.respond(request)
	case topicRevisions:
		return n.revisions.Respond(from, request)
	}
	return nil
}
