package edge

import (
	"net"
	"net/netip"

	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
	"mirrornet/pkg/region"
	"mirrornet/pkg/route"
	"mirrornet/pkg/rtt"
	"mirrornet/pkg/status"
)

const (
	// HealthPath is the path that other nodes probe.
	HealthPath = topology.HealthPath
	// MaxAddresses is the maximum number of public addresses per node.
	MaxAddresses = topology.MaxAddresses
)

// PublicAddress is an address at which clients reach a region.
type PublicAddress = topology.PublicAddress

// Refresh takes a new snapshot of the network. Call it when the region map, the members or their health change.
func (e *Edge) Refresh() {
	e.observePeers()
	e.followMap()
	e.topology.Refresh()
}

// Warnings returns advice about origins that respond without an endpoint catalogue.
func (e *Edge) Warnings() (warnings []string) {
	for _, ds := range e.datasets.all() {
		warnings = append(warnings, ds.catalogue.View().Warnings()...)
	}
	return warnings
}

// Drain announces that this node is shutting down, so that other nodes route around it. It keeps serving.
func (e *Edge) Drain() { e.topology.Drain() }

// Targets returns the probe targets: the nodes that this one observes, their public addresses and the origins.
func (e *Edge) Targets() []health.Target { return e.topology.Targets() }

// Load returns a region's requests per second, the percentage of its clients that it sends to other regions,
// and whether it is above its hard limit.
func (e *Edge) Load(r region.Name) (perSecond float64, spill int, over bool) {
	return e.topology.Load(r)
}

// Networks returns the number of client networks with a known round-trip time.
func (e *Edge) Networks() int { return e.topology.Networks() }

// World returns the current routing input. The caller must not modify it.
func (e *Edge) World() route.World { return e.topology.Snapshot().World }

// Addresses returns the public addresses of each region's nodes, in member order. The caller must not modify
// the result.
func (e *Edge) Addresses() map[region.Name][]PublicAddress { return e.topology.Snapshot().Addresses }

// Closing records the round-trip time of a client connection that is about to close. It ignores proxies. It also
// ignores private addresses, which are not unique across regions, unless PrivateClients is set.
func (e *Edge) Closing(c *net.TCPConn) {
	peer, ok := c.RemoteAddr().(*net.TCPAddr)
	if !ok {
		return
	}
	client := normalizeAddr(peer.AddrPort().Addr())
	if e.clients.isProxy(client) || !e.PrivateClients && (client.IsPrivate() || !client.IsGlobalUnicast()) {
		return
	}
	e.topology.ClientRTTs.Observe(client, rtt.Of(c), e.Now())
}

// Status reports the current snapshot. The caller must not modify its Nearest map.
func (e *Edge) Status() status.Report {
	w := e.topology.Snapshot()
	s := status.Report{Node: e.Node, Region: e.Region, Version: e.Version, Time: e.Now().UTC(),
		Started: e.started.UTC(), State: "serving", Catalogue: e.datasets.standard.catalogue.Current().Summary()}
	if e.topology.Draining(w) || e.Warming() { // as /-/healthz tells the other nodes
		s.State = string(health.Draining)
	}
	var announced map[region.Name]bool
	if e.Announced != nil {
		announced = e.Announced()
	}
	w.Describe(&s, announced)
	e.datasets.standard.catalogue.View().Describe(s.Origins)
	return s
}

// fullStatus returns Status with the additions of Config.Complete.
func (e *Edge) fullStatus() status.Report {
	s := e.Status()
	if e.Complete != nil {
		s = e.Complete(s)
	}
	return s
}

// Visit returns the page data for a client that used this region's own hostname.
func (e *Edge) Visit(client netip.Addr) status.Visit {
	v := status.Visit{Report: e.fullStatus(), Decision: e.Explain(client, "", true), Uncatalogued: e.Catalogue == None}
	if c := first(v.Report.Canonical); c != "" {
		v.StayURL = c + "/?redirect=no"
	}
	if s := e.datasets.standard.catalogue.Current(); s != nil {
		v.Catalogue = s.Index.Catalogue()
	}
	return v
}
