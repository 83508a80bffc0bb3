package edge

import (
	"fmt"
	"hash/maphash"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/region"
)

// hostProblem returns the reason to refuse a purge URL with this host, or "". A node without region files has no
// list of hostnames, so it accepts those that clients have used.
func (e *Edge) hostProblem(host string) string {
	m := e.deps.Maps.Map()
	kind, _ := m.ByHost(host)
	address, _ := netip.ParseAddr(host)
	advertises := func(n topology.Member) bool {
		u, err := url.Parse(n.Advertise)
		return err == nil && strings.EqualFold(u.Hostname(), host)
	}

	isLocal := host == "" || host == "localhost" || address.IsLoopback() || slices.Contains(e.id.Addresses, address)
	if isLocal || kind != region.Unknown || slices.ContainsFunc(e.deps.Members.Members(), advertises) {
		return ""
	}

	switch {
	case slices.ContainsFunc(m.Regions(), func(r region.Region) bool { return r.Host != "" }):
		return fmt.Sprintf("%.80q is not a host of this network; write one of its hostnames, or only the path", host)
	case !e.api.hosts.slot(host).Load():
		return fmt.Sprintf("%.80q is not a host that this node has served since its start; write only the path", host)
	}
	return ""
}

// seenHosts is a set of hostnames with a fixed size. A collision only lets a purge of a foreign URL pass.
type seenHosts [1 << 14]atomic.Bool

var hostSeed = maphash.MakeSeed()

func (s *seenHosts) slot(host string) *atomic.Bool {
	return &s[maphash.String(hostSeed, strings.ToLower(strings.TrimSuffix(host, ".")))%uint64(len(s))]
}

// add records the value of a Host header.
func (s *seenHosts) add(authority string) {
	if seen := s.slot((&url.URL{Host: authority}).Hostname()); !seen.Load() {
		seen.Store(true)
	}
}
