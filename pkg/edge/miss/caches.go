package miss

import (
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
)

// This file chooses the other edges that a miss asks before the origins: a sibling, and the parent or the shield.

// cachesMayHelp reports whether a request goes through the caches of other edges.
func (m *miss) cachesMayHelp(responseIs sharing) bool {
	// The client has sent Authorization or cache directives, or this node has invalidated the key.
	if !m.AcceptsCaches() {
		return false
	}

	// A file of a mirrored site is the same for all clients.
	if m.Kind == httpcache.File {
		return true
	}

	// The request validates a file at its site. The caches on the way must learn the result too, because the client's
	// later ranges come from them.
	if m.NeedsSite() {
		return true
	}

	// Another cache cannot hold a response that is for one client only, so the detour would only cost time.
	return responseIs == shareable
}

// siblingToAsk returns the node of this region that fetches the key for this node. ok is false if there is none.
func (m *miss) siblingToAsk(responseIs sharing) (node fetch.Source, ok bool) {
	// Only the client's own edge asks a sibling. Two nodes could otherwise wait for each other.
	if m.Hops > 0 {
		return fetch.Source{}, false
	}

	// This node's origins are down or busy, but a sibling has one that works. It helps even if its cache cannot.
	deputy, hasDeputy := m.Snapshot.Deputy(m.class, m.OwnerKey())
	if hasDeputy {
		return deputy, true
	}

	if !m.cachesMayHelp(responseIs) {
		return fetch.Source{}, false
	}

	// The origins have lost the endpoint class, so the request goes straight to the other regions.
	if m.classIsLost() {
		return fetch.Source{}, false
	}

	// One node of the region owns each key, so that the region fetches it only once.
	return m.Snapshot.Owner(m.OwnerKey())
}

// parentsOrShield returns the nodes to try before the origins: those of the parent region, or else one of the shield.
func (m *miss) parentsOrShield(responseIs sharing) []fetch.Source {
	// The sender uses this node as its shield. Two regions that briefly choose each other must not wait for each other.
	if m.LastHop {
		return nil
	}

	if !m.cachesMayHelp(responseIs) {
		return nil
	}

	// A parent would reject a request that has passed too many edges, as a loop. The hop to a shield is allowed in
	// addition, because it is the last.
	parents := m.Snapshot.Parents(m.OwnerKey())
	if len(parents) > 0 && m.Hops < fetch.MaxHops {
		// A parent gets all the time, so health checks must end the wait for one that is frozen or cut off.
		for i := range parents {
			parents[i].Up = m.Topology.NodeUp(parents[i].Name)
		}
		return parents
	}

	shield, ok := m.Snapshot.Shield(m.class, m.OwnerKey())
	if !ok {
		return nil
	}
	return []fetch.Source{shield}
}
