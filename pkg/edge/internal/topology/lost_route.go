package topology

import (
	"net/netip"
	"slices"
	"strings"

	"mirrornet/pkg/health"
)

// Findings count only while their nodes run. So if this node has lost its IPv6 route and its only witness then dies,
// its dead address would open again, and get the clients of every hostname. This file keeps it closed until the route
// is back.

// A lostRoute is what this node remembers of the loss of its IPv6 route. The zero value means that there is none.
type lostRoute struct {
	// probe goes to another node's address. It sends nothing while there is no route, and tells when there is one.
	probe health.Target
	// closed holds this node's addresses that were closed while the other node ran. A proxy's is not among them.
	closed []netip.Addr
}

// followLostRoute sets snap.lostRoute, and closes its addresses in list. previous is nil at the start.
func (snap *Snapshot) followLostRoute(list []entrance, findings map[string]finding, self string, previous *Snapshot) {
	// The findings still tell of the loss.
	i := slices.IndexFunc(list, func(e entrance) bool { return e.probed && e.own.state == unrouted })
	if i >= 0 {
		for _, e := range list {
			if e.node == self && e.addr.Is6() && e.combined.closes() {
				snap.lostRoute = lostRoute{list[i].Target, append(snap.lostRoute.closed, e.addr)}
			}
		}
		return
	}

	// The route is back, or was never lost.
	if previous == nil || !snap.health.Status[previous.lostRoute.probe.ID].NoRoute {
		return
	}

	snap.lostRoute = previous.lostRoute
	for i, e := range list {
		if e.node == self && slices.Contains(snap.lostRoute.closed, e.addr) && !wasResumed(e, findings) {
			list[i].closeAsUnrouted()
		}
	}
}

// wasResumed reports whether an operator has opened an entrance. Unlike entrance.resumed, it also reads the findings of
// nodes that are gone.
func wasResumed(e entrance, findings map[string]finding) bool {
	key := e.key()
	for subject, f := range findings {
		if f.state == resumed && strings.HasPrefix(subject, key) {
			return true
		}
	}
	return false
}

// lostRouteTargets returns the probe of the lost route, unless it runs as that of an entrance.
func (snap *Snapshot) lostRouteTargets() []health.Target {
	probe := snap.lostRoute.probe
	runs := slices.ContainsFunc(snap.entrances, func(e entrance) bool { return e.probed && e.ID == probe.ID })
	if probe.ID == "" || runs {
		return nil
	}
	return []health.Target{probe}
}
