package node

import (
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/history"
)

// openHistory creates the store behind the graphs of the network page.
func (n *node) openHistory() error {
	n.history = history.New(history.Config{
		Node: n.config.Node, Region: n.config.Region, State: n.config.State,
		Totals: n.metrics.Totals, Peers: n.report.peerURLs, Transport: n.transport, Logger: n.logger,
	})
	n.pages.ShowHistory(n.history)
	return nil
}

// peerURLs returns the advertised URLs of the other running nodes.
func (n *reporter) peerURLs() (urls []string) {
	for _, m := range n.Members() {
		present := m.State == string(gossip.Alive) || m.State == string(gossip.Suspect)
		if present && !m.Self && m.Advertise != "" {
			urls = append(urls, m.Advertise)
		}
	}
	return urls
}
