package status

import "slices"

// IsMember reports whether the node is part of the network. A node that has left is, if it is expected to return.
func (n Node) IsMember() bool { return n.Membership != "left" || n.Absent }

// Standing returns the node's [Node.Condition], or its membership if it is dead or has left.
func (n Node) Standing() string {
	if n.Membership == "dead" || n.Membership == "left" {
		return n.Membership
	}
	return n.Condition()
}

// Responds reports whether the node still answers.
func (n Node) Responds() bool {
	state := n.Standing()
	return n.Self || (state != "dead" && state != "left" && state != "unreachable")
}

// WithoutStaleFigures returns a copy of r that lacks the last measurements of nodes that no longer answer.
func (r Report) WithoutStaleFigures() Report {
	r.Nodes = slices.Clone(r.Nodes)

	for i := range r.Nodes {
		if n := &r.Nodes[i]; !n.Responds() {
			n.Figures, n.RTT = nil, 0
		}
	}
	return r
}
