package topology

import (
	"context"

	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// NodeUp returns a context that ends when a node becomes unreachable. It returns nil if the node is so already.
func (v *View) NodeUp(node string) context.Context {
	v.nodes.mu.Lock()
	defer v.nodes.mu.Unlock()

	return v.nodes.up[node].Context
}

// IsDown reports whether health checks find a source unreachable. A node that has left the network is down too.
func (tr *Tracker) IsDown(s fetch.Source) bool {
	if s.Kind.Edge() {
		return tr.Default().NodeUp(s.Name) == nil
	}
	return tr.Health.View().Status["origin "+s.Name].State == health.Unreachable
}

// markNodes tracks the other nodes of a new snapshot. A draining node keeps its requests, because it finishes them.
func (c *sourceContexts) markNodes(snap *Snapshot) {
	c.mu.Lock()
	defer c.mu.Unlock()

	responds := make(map[string]bool, len(snap.members))
	for _, n := range snap.members {
		probe := snap.health.Status[NodeID(n.Node)]
		if !n.Self && (probe.Answers() || probe.State == health.Draining) {
			responds[n.Node] = true
			c.track(n.Node, true)
		}
	}

	for node := range c.up {
		c.track(node, responds[node])
	}
}
