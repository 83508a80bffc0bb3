package node

import (
	"log/slog"
	"net/http"

	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/edge/traffichistory"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/util/observe"
)

// newHistory creates the store behind the graphs of the network page.
func newHistory(c settings.Config, logger *slog.Logger, metrics *observe.Metrics, transport http.RoundTripper,
	cl *cluster) *traffichistory.Store {
	return traffichistory.New(traffichistory.Config{
		Node: c.Node, Region: c.Region, State: c.State,
		Totals: metrics.Totals, Peers: cl.peerURLs, Transport: transport, Logger: logger,
	})
}

// peerURLs returns the advertised URLs of the other running nodes.
func (cl *cluster) peerURLs() (urls []string) {
	for _, m := range cl.Members() {
		present := m.State == string(gossip.Alive) || m.State == string(gossip.Suspect)
		if present && !m.Self && m.Advertise != "" {
			urls = append(urls, m.Advertise)
		}
	}
	return urls
}
