package node

import (
	"errors"
	"maps"
	"net/netip"
	"slices"
	"sync/atomic"

	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memcached"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/edge/admin/adminapi"
	"mirrornet/pkg/edge/admin/admintoken"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/gossip/revision"
	"mirrornet/pkg/protocol/problem"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/route/geoip"
	"mirrornet/pkg/route/geoip/geoupdate"
	"mirrornet/pkg/route/health"
)

// A reporter describes a node for the admin listener, the dashboard and the metrics. It never changes the node.
type reporter struct {
	node          *node
	memcachedSize memcachedUsage                    // used only by figures
	token         atomic.Pointer[admintoken.Keeper] // holds nil unless the admin listener is open
}

// adminStatus is the admin listener's /status.json: the public report plus private details.
type adminStatus struct {
	status.Report
	Regions  string                `json:"regions_folder"`
	Applied  revision.ID           `json:"applied_revision,omitempty"`
	Problems []string              `json:"region_problems,omitempty"`
	Geo      geoip.Info            `json:"geo"`
	ASNs     geoip.Info            `json:"geo_asn"`
	Health   []health.TargetStatus `json:"health"`
	Gossip   []gossip.Node         `json:"gossip"`
	Warnings []string              `json:"warnings,omitempty"` // the sentences of NodeProblems
	// NodeProblems holds what the node's own parts report.
	NodeProblems []problem.Problem `json:"node_problems,omitempty"`
	// PlainOrigins has the URLs of the origins that get plain HTTP from this node.
	PlainOrigins []string `json:"plain_origins,omitempty"`
	// JoinError tells why a node that is alone has failed to join, and JoinAdvice what to do.
	JoinError  string `json:"join_error,omitempty"`
	JoinAdvice string `json:"join_advice,omitempty"`
	gossipStatus
	FastPath  fastPathStats    `json:"lane"`
	Memory    *memory.Stats    `json:"memory,omitempty"`
	Memcached *memcached.Stats `json:"memcached,omitempty"`
	Disk      *disk.Stats      `json:"disk,omitempty"`
	Files     disk.Stats       `json:"files,omitzero"`

	Setup     adminapi.Setup   `json:"setup"`
	GeoUpdate geoupdate.Status `json:"geo_update,omitzero"`
}

// status returns the edge's report, with the absent nodes.
func (r *reporter) status() status.Report { return r.node.cluster.withAbsent(r.node.edge.Status()) }

func (r *reporter) adminStatus() any {
	n := r.node
	report := r.status()
	d := adminStatus{Report: n.hub.Operators(report), Regions: n.config.Regions, Problems: r.regionErrors(),
		Geo: n.geo.locator.Info(), ASNs: n.geo.locator.ASNInfo(), Applied: n.revisions.Applied()}

	d.NodeProblems = r.ownProblems()
	d.Warnings = problem.Sentences(d.NodeProblems)

	d.Health = slices.AppendSeq(d.Health, maps.Values(n.health.View().Status))
	if n.cluster.gossip != nil {
		d.Gossip = n.cluster.gossip.Nodes()
	}
	if report.Alone {
		failure := n.cluster.joinError()
		d.JoinError, d.JoinAdvice = failure.Cause, failure.Remedy
	}

	d.PlainOrigins = n.edge.PlainOrigins()
	d.GeoUpdate = n.geo.updateStatus()
	d.gossipStatus = r.gossipStatus()
	d.Setup = r.setup()

	d.FastPath = fastPathStats{
		Aliases: n.cache.aliases.Len(), Bytes: n.cache.aliases.Bytes(), Evictions: n.cache.aliases.Evictions(),
	}
	if n.cache.memory != nil {
		s := n.cache.memory.Stats()
		d.Memory = &s
	}
	if n.cache.memcached != nil {
		s := n.cache.memcached.Stats()
		d.Memcached = &s
	}
	if n.cache.disk != nil {
		s := n.cache.disk.Stats()
		d.Disk = &s
		d.Files = n.cache.files.stats()
	}
	return d
}

func (r *reporter) ready() error {
	if r.node.edge.Warming() {
		return errors.New("warming the cache")
	}
	if s := r.node.edge.Status(); s.State != "serving" {
		return errors.New(s.State)
	}
	return nil
}

// fastPathStats describes the fast path for cache hits.
type fastPathStats struct {
	Aliases   int
	Bytes     int64
	Evictions int64
}

// gossipStatus is the part of the admin status that nodes share by gossip.
type gossipStatus struct {
	Announcements []region.Outcome     `json:"announcements,omitempty"`
	Drains        []drain.Drain        `json:"drains,omitempty"`
	Keys          []adminapi.KeyHolder `json:"keys,omitempty"` // fingerprints
}

func (r *reporter) gossipStatus() gossipStatus {
	n := r.node
	return gossipStatus{Announcements: n.maps.Outcomes(), Drains: n.drains.List(), Keys: n.cluster.keyHolders()}
}

// shareMap returns the node's regions, including announced ones, and the network's measured round-trip times.
func (r *reporter) shareMap() any {
	n := r.node
	m := n.maps.Map()
	s := adminapi.Map{Revision: m.Revision(), Network: m.Network().Text(), Regions: map[region.Name]string{}}
	for _, r := range m.Regions() {
		s.Regions[r.Name] = r.Text()
	}

	s.Addresses = map[region.Name][]netip.Addr{}
	for name, list := range n.edge.Addresses() {
		for _, a := range list {
			s.Addresses[name] = append(s.Addresses[name], a.Addr)
		}
	}

	if n.cluster.gossip == nil {
		return s
	}
	regions := map[string]region.Name{}
	for _, g := range n.cluster.gossip.Nodes() {
		regions[g.Name] = g.Region
	}
	s.NameServers = nameServers(n.cluster.gossip.Statements("node"), regions)
	for _, st := range n.cluster.gossip.Statements("rtt") {
		s.RoundTrips = append(s.RoundTrips, adminapi.RoundTrips{Region: regions[st.Writer], Digest: st.Value})
	}
	return s
}
