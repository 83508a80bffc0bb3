package topology

import "mirrornet/pkg/fetch"

// testimony returns what this node tells the others about its origins' data, or nil.
func (v *View) testimony() []byte {
	if v.config.Testimony == nil {
		return nil
	}
	return v.config.Testimony()
}

// testimonyOf returns what a node says about its origins' data for the snapshot's dataset, or nil.
func (snap *Snapshot) testimonyOf(node string) []byte {
	if snap.Dataset == "" {
		return snap.facts[node].Testimony
	}
	return snap.announced[node].Testimony
}

// Testimonies returns the result of [Config.Testimony] at each other node that is present and has one.
func (snap *Snapshot) Testimonies() map[string][]byte {
	byNode := map[string][]byte{}
	for _, n := range snap.members {
		if text := snap.testimonyOf(n.Node); text != nil && !n.Self && n.present() {
			byNode[n.Node] = text
		}
	}
	return byNode
}

// Unheard returns the other nodes that are present and give no testimony. It is nil in a network without statements.
func (snap *Snapshot) Unheard() (sources []fetch.Source) {
	if snap.facts == nil {
		return nil
	}

	for _, n := range snap.members {
		if n.Self || !n.present() || snap.testimonyOf(n.Node) != nil {
			continue
		}

		if source, ok := snap.nodeSource(n, fetch.Region); ok {
			sources = append(sources, source)
		}
	}
	return sources
}
