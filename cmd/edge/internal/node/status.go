package node

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"mirrornet/pkg/drain"
	"mirrornet/pkg/region"

	"mirrornet/cmd/edge/internal/adminapi"
	"mirrornet/cmd/edge/internal/geoupdate"
	"mirrornet/cmd/edge/internal/revision"
	"mirrornet/pkg/geoip"
	"mirrornet/pkg/gossip"
	"mirrornet/pkg/health"
	"mirrornet/pkg/status"
	"mirrornet/pkg/store"
)

// A reporter describes a node for the admin listener, the dashboard and the metrics. It never changes the node.
type reporter struct {
	*node
	memcachedSize memcachedUsage // used only by figures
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
	Warnings []string              `json:"warnings,omitempty"`
	gossipStatus
	Lane      laneStats             `json:"lane"`
	Memory    *store.MemoryStats    `json:"memory,omitempty"`
	Memcached *store.MemcachedStats `json:"memcached,omitempty"`
	Disk      *store.DiskStats      `json:"disk,omitempty"`

	Setup     adminapi.Setup   `json:"setup"`
	GeoUpdate geoupdate.Status `json:"geo_update,omitzero"`
}

func (n *reporter) adminStatus() any {
	report := n.withAbsent(n.edge.Status())
	d := adminStatus{Report: n.live.Operators(report), Regions: n.config.Regions, Problems: n.problems(),
		Geo: n.geo.Info(), ASNs: n.geo.ASNInfo(), Warnings: n.warnings(), Applied: n.revisions.Applied()}
	d.Health = slices.AppendSeq(d.Health, maps.Values(n.health.View().Status))
	if n.gossip != nil {
		d.Gossip = n.gossip.Nodes()
	}
	d.GeoUpdate = n.geoUpdateStatus()
	d.gossipStatus = n.gossipStatus()
	d.Setup = n.setup()
	d.Lane = laneStats{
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
	}
	return d
}

// warnings returns the conditions that need an operator's attention.
func (n *reporter) warnings() []string {
	return slices.Concat(n.geoWarnings(), n.reloader.warnings(), n.certificateWarnings(), n.edge.Warnings(),
		n.revisions.Warnings(), n.cache.warnings(), n.memberWarnings(), n.gossipKeyWarnings(), n.datasetWarnings(),
		n.originWarnings())
}

func (n *reporter) ready() error {
	if n.edge.Warming() {
		return errors.New("warming the cache")
	}
	if s := n.edge.Status(); s.State != "serving" {
		return errors.New(s.State)
	}
	return nil
}

// laneStats describes the lane, the fast path for cache hits.
type laneStats struct {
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

func (n *reporter) gossipStatus() gossipStatus {
	v := gossipStatus{Announcements: n.maps.Outcomes(), Drains: n.drains.List()}
	if n.gossip == nil {
		return v
	}
	for _, s := range n.gossip.Statements("node") {
		h := adminapi.KeyHolder{Node: s.Subject}
		if json.Unmarshal(s.Value, &h.NodeInfo) == nil && s.Writer == s.Subject {
			v.Keys = append(v.Keys, h)
		}
	}
	return v
}

// shareMap returns the node's regions, including announced ones, and the network's measured round-trip times.
func (n *reporter) shareMap() any {
	m := n.maps.Map()
	s := adminapi.Map{Revision: m.Revision(), Network: m.Network().Text(), Regions: map[region.Name]string{}}
	for _, r := range m.Regions() {
		s.Regions[r.Name] = r.Text()
	}
	if n.gossip == nil {
		return s
	}
	regions := map[string]region.Name{}
	for _, g := range n.gossip.Nodes() {
		regions[g.Name] = g.Region
	}
	for _, st := range n.gossip.Statements("rtt") {
		s.RoundTrips = append(s.RoundTrips, adminapi.RoundTrips{Region: regions[st.Writer], Digest: st.Value})
	}
	return s
}
