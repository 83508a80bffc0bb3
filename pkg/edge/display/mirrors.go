package display

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// A Mirror is an origin with an upstream server, as all nodes that use it see it. EdgeHits is their sum.
type Mirror struct {
	status.Upstream
	Server string // names the upstream server, at the start of a sentence

	order   int // among the origins of the first node that uses it
	regions []region.Name
}

// severity orders the states, the worst last.
var severity = []apispec.UpstreamState{apispec.UpstreamOffline, apispec.UpstreamUp, apispec.UpstreamSlow,
	apispec.UpstreamDown}

// Mirrors returns the mirrors of the visit's dataset, the worst first.
func Mirrors(v *status.Visit) (mirrors []*Mirror) {
	r := &v.Report
	byStart := map[time.Time]*Mirror{}

	add := func(at region.Name, origins []status.Origin) {
		for _, o := range origins {
			if o.Upstream == nil {
				continue
			}

			m := byStart[o.Upstream.Started]
			switch {
			case m == nil:
				m = &Mirror{Upstream: *o.Upstream, order: o.Order}
				mirrors, byStart[m.Started] = append(mirrors, m), m
			case m.Outage != nil && o.Upstream.Outage != nil && m.Outage.Began.Equal(o.Upstream.Outage.Began):
				m.EdgeHits += o.Upstream.EdgeHits
			}

			if !slices.Contains(m.regions, at) {
				m.regions = append(m.regions, at)
			}
		}
	}

	add(r.Region, r.Origins) // first, because this node's view is the most recent
	for _, n := range r.Nodes {
		if !n.Self && n.Figures != nil && n.Responds() {
			add(n.Region, n.Figures.Origins)
		}
	}

	slices.SortStableFunc(mirrors, func(a, b *Mirror) int {
		return slices.Index(severity, b.State) - slices.Index(severity, a.State)
	})

	nameServers(v, mirrors)
	return mirrors
}

// nameServers tells several servers apart by their mirrors, because the catalogue names only one.
func nameServers(v *status.Visit, mirrors []*Mirror) {
	if len(mirrors) == 1 {
		mirrors[0].Server = MirroredServer(v)
		return
	}

	for _, m := range mirrors {
		var titles []string
		for _, name := range m.regions {
			titles = append(titles, RegionLabel(v.Report.Regions, name).Name)
		}
		m.Server = fmt.Sprintf("The mirrored server behind origin %d of %s", m.order, Listed(titles))
	}
}

// MirroredServer returns the hostname that the catalogue gives for the mirrored server, unless it is an address.
func MirroredServer(v *status.Visit) string {
	const nameless = "The mirrored server"

	c := v.Catalogue
	if c == nil || c.Upstream == nil {
		return nameless
	}

	if _, err := netip.ParseAddr(c.Upstream.Host); err == nil {
		return nameless
	}
	return cmp.Or(Truncate(c.Upstream.Host), nameless)
}
