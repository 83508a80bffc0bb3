package topology

import "mirrornet/pkg/fetch"

// Siblings returns the other nodes of this region that gossip knows as present. It includes those that drain or have
// not been probed yet, because they may serve clients too. Some may not serve the view's dataset.
func (v *View) Siblings() (sources []fetch.Source) {
	w := v.Snapshot()

	for _, n := range v.tracker.Settings().Members.Members() {
		if n.Self || n.Region != w.Self || !n.present() {
			continue
		}

		source, ok := w.nodeSource(n, fetch.Sibling)
		if ok {
			sources = append(sources, source)
		}
	}
	return sources
}
