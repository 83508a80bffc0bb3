package topology

import "mirrornet/pkg/transport/fetch"

// Siblings returns the other nodes of this region that gossip knows as present. It includes those that drain or have
// not been probed yet, because they may serve clients too. Some may not serve the view's dataset.
func (v *View) Siblings() (sources []fetch.Source) {
	snap := v.Snapshot()

	for _, n := range v.tracker.Members.Members() {
		if n.Self || n.Region != snap.Self || !n.present() {
			continue
		}

		source, ok := snap.nodeSource(n, fetch.Sibling)
		if ok {
			sources = append(sources, source)
		}
	}
	return sources
}
