package topology

import (
	"cmp"
	"math"
	"slices"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// endless is the round-trip time of a way that does not exist, or has not been measured.
const endless = time.Duration(math.MaxInt64)

// partial reports whether the origin lacks some databases of its published folder.
func (s originState) partial() bool { return s.published != nil && !s.published.Complete() }

// IsPartial reports whether an origin lacks some databases of its published folder.
func (snap *Snapshot) IsPartial(origin fetch.Source) bool {
	return slices.ContainsFunc(snap.origins, func(o originState) bool {
		return o.partial() && o.source.Name == origin.Name
	})
}

// mainOrigin returns the first reachable origin that is not partial. It gets the misses that no other source takes.
func (snap *Snapshot) mainOrigin() (fetch.Source, bool) {
	for _, origin := range snap.ReachableOrigins("") {
		if !snap.IsPartial(origin) {
			return origin, true
		}
	}
	return fetch.Source{}, false
}

// observeReplicas finds the replicas to ask first. The snapshot already has its origins and its shield.
// Such a replica is near and healthy, and serves a published folder. A request goes to it only if it also has the
// leading origin's data for the species.
func (v *View) observeReplicas(snap *Snapshot) {
	main, hasMain := snap.mainOrigin()
	snap.OnlyPartial = !hasMain && len(snap.ReachableOrigins("")) > 0

	toMain, throughEdge := v.shields.originRTT(main.Name), v.timeThroughEdge(snap)
	for i := range snap.origins {
		o := &snap.origins[i]
		o.rtt = v.shields.originRTT(o.source.Name)

		isMain := o.source.Name == main.Name
		o.unused = o.whyNotFirst(isNear(o.rtt, toMain, throughEdge, isMain))
		if o.unused == "" {
			snap.near = append(snap.near, o)
		}

		getsAllMisses := isMain && throughEdge == endless
		if getsAllMisses || o.state == health.Unknown {
			o.unused = ""
		}
	}
	slices.SortStableFunc(snap.near, func(a, b *originState) int { return cmp.Compare(a.rtt, b.rtt) })
}

// whyNotFirst returns the first condition for a replica that the origin fails, or "".
func (s originState) whyNotFirst(near bool) status.Disuse {
	switch {
	case s.state == health.Unreachable:
		return status.ReplicaUnreachable
	case s.slow:
		return status.ReplicaSlow
	case s.published == nil:
		return status.ReplicaUnpublished
	case !near:
		return status.ReplicaNotNearer
	}
	return ""
}

// isNear decides by round-trip times whether a replica is asked first. throughEdge is the way through the parent or the
// shield. A distant replica that saves no time is not, because it would only take misses away from the shield's cache.
func isNear(rtt, toMain, throughEdge time.Duration, isMain bool) bool {
	keepsMissesInRegion := rtt <= shieldTie && throughEdge != endless

	switch {
	case rtt == endless:
		return false
	case isMain: // the shield reduces the main origin's load, even at the cost of a detour
		return keepsMissesInRegion && rtt+shieldTie < throughEdge
	}
	return keepsMissesInRegion || rtt+shieldTie < min(toMain, throughEdge)
}

// timeThroughEdge returns the least time of a miss that goes to the parent, or else through the shield to its origin.
func (v *View) timeThroughEdge(snap *Snapshot) time.Duration {
	self, _ := snap.Map.Region(snap.Self)
	nodes, onward := snap.Nodes[self.Parent], time.Duration(0)
	if len(nodes) == 0 && len(snap.shield.sources) > 0 {
		nodes, onward = snap.Nodes[snap.shield.region], snap.shield.onward
	}

	way := endless
	for _, n := range nodes {
		way = min(way, v.shields.rtts[NodeID(n.Node)].value+onward)
	}
	return way
}

// originRTT returns the steady round-trip time to an origin, or endless.
func (s *shieldState) originRTT(name string) time.Duration {
	return cmp.Or(s.rtts["origin "+name].value, endless)
}

// NearReplicas returns a new list of the replicas that serve an endpoint class and are nearer than the usual way of a
// miss, the nearest first. It does not consider their data.
func (snap *Snapshot) NearReplicas(class string) (sources []fetch.Source) {
	for _, r := range snap.near {
		if !slices.Contains(r.lost, class) && !slices.Contains(r.slowClasses, class) {
			sources = append(sources, r.source)
		}
	}
	return sources
}

// IsNearReplica reports whether NearReplicas may return a source.
func (snap *Snapshot) IsNearReplica(s fetch.Source) bool {
	return slices.ContainsFunc(snap.near, func(r *originState) bool { return r.source.Name == s.Name })
}

// IsLocalOrigin reports whether an origin was last measured so near that it counts as a part of this node's region.
func (snap *Snapshot) IsLocalOrigin(name string) bool {
	return slices.ContainsFunc(snap.origins, func(o originState) bool {
		return o.source.Name == name && o.rtt <= shieldTie
	})
}
