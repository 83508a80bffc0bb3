package status

import "time"

// settling is the time that a new node needs to receive all region announcements, which are part of its region
// map.
const settling = 10 * time.Second

// Settled reports whether n has been a member long enough for its revision to be meaningful.
func (r *Report) Settled(n *Node) bool {
	there := n.Membership == "alive" || n.Membership == "suspect"
	return there && n.Revision != "" && (n.Since.IsZero() || r.Time.Sub(n.Since) >= settling)
}

// Differs reports whether n runs a different revision of the region map than the reporting node. It is false if
// n is gone, has just joined or has an unknown revision.
func (r *Report) Differs(n *Node) bool {
	return !n.Self && r.Revision != "" && r.Settled(n) && n.Revision != r.Revision
}
