package node

import (
	"errors"
	"syscall"
	"time"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/settings"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/route/dns"
)

// dnsSettle is enough time to join the network and probe every node.
const dnsSettle = 5 * time.Second

// openDNS opens the DNS listener. The server responds once its Run method is called.
func openDNS(n *node) (*dns.Server, error) {
	c, settle := n.config.DNS, time.Duration(0)
	if n.cluster.gossip != nil && n.restarts.inherited == nil { // after a handover, warmUp has waited already
		settle = dnsSettle
	}
	s, err := dns.New(dns.Config{Listen: c.Listen, Node: n.config.Node, Names: c.Names, TTL: c.TTL, Limit: c.Limit,
		Settle: settle, Sockets: n.sockets, Network: dnsNetwork{n.edge}, Locator: n.geo.locator, Logger: n.logger,
		Challenges: n.orders.challenges.Pending,
		Dataset:    func(name region.DatasetName) dns.Network { return dnsDataset(n.edge, name) }})
	switch {
	case errors.Is(err, syscall.EACCES):
		return nil, settings.Errorf("listen.dns.listen",
			"%v; ports below 1024 require root or the capability CAP_NET_BIND_SERVICE", err)
	case errors.Is(err, syscall.EADDRINUSE):
		return nil, settings.Errorf("listen.dns.listen", "%v; if a local resolver uses the port, "+
			"write this node's address instead of 0.0.0.0", err)
	case err != nil:
		return nil, settings.Errorf("listen.dns.listen", "%v", err)
	}
	s.Publish(n.metrics)
	n.nameServer.Store(s)
	return s, nil
}

// dnsDataset returns the nodes that serve a dataset, or nil if this node does not know it yet.
func dnsDataset(e *edge.Edge, name region.DatasetName) dns.Network {
	dataset, err := e.Dataset(name)
	if err != nil {
		return nil
	}
	return dnsNetwork{dataset}
}

// A networkView is an edge's view of all nodes, or of those that serve a dataset.
type networkView interface {
	World() route.World
	Addresses() map[region.Name][]edge.PublicAddress
}

// dnsNetwork adapts a networkView for the DNS server.
type dnsNetwork struct{ networkView }

func (d dnsNetwork) Addresses() map[region.Name][]dns.Address {
	all := map[region.Name][]dns.Address{}
	for name, list := range d.networkView.Addresses() {
		for _, a := range list {
			all[name] = append(all[name], dns.Address{Addr: a.Addr, Serving: a.Serving})
		}
	}
	return all
}
