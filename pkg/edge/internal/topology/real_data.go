package topology

import "mirrornet/pkg/fetch"

// realDataReports returns what this node tells the others about its origins' data, or nil.
func (v *View) realDataReports() []byte {
	if v.config.RealDataReports == nil {
		return nil
	}
	return v.config.RealDataReports()
}

// realDataReportsOf returns what a node says about its origins' data for the snapshot's dataset, or nil.
func (snap *Snapshot) realDataReportsOf(node string) []byte {
	if snap.Dataset == "" {
		return snap.facts[node].RealDataReports
	}
	return snap.announced[node].RealDataReports
}

// RealDataReportsByNode returns the result of [Config.RealDataReports] at each other node that is present and has one.
func (snap *Snapshot) RealDataReportsByNode() map[string][]byte {
	byNode := map[string][]byte{}
	for _, n := range snap.members {
		if text := snap.realDataReportsOf(n.Node); text != nil && !n.Self && n.present() {
			byNode[n.Node] = text
		}
	}
	return byNode
}

// Unheard returns the other nodes that are present and send no reports of real data. It is nil in a network
// without statements.
func (snap *Snapshot) Unheard() (sources []fetch.Source) {
	if snap.facts == nil {
		return nil
	}

	for _, n := range snap.members {
		if n.Self || !n.present() || snap.realDataReportsOf(n.Node) != nil {
			continue
		}

		if source, ok := snap.nodeSource(n, fetch.Region); ok {
			sources = append(sources, source)
		}
	}
	return sources
}
