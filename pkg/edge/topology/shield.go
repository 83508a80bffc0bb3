package topology

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

const (
	// shieldTie is the difference within which two regions count as equally near to the origin.
	shieldTie = 10 * time.Millisecond
	// shieldLife and four round trips are the timeout for a shield's first sign of life. TCP and TLS take two of them.
	shieldLife = 500 * time.Millisecond
	// probedShields is the number of likely shields that every node probes, however large the network is.
	probedShields = 3
)

// shield is a snapshot's view of the region that fetches from the origins for the others.
type shield struct {
	region    region.Name             // empty if there is no shield
	sources   map[string]fetch.Source // its nodes that have an origin, by name
	originRTT time.Duration           // this node's measurement; 0 if it has no origin or shielding is off
	onward    time.Duration           // from another region that is the shield to its origin
	likely    []region.Name           // the regions nearest to an origin, reachable or not
}

// shieldState is what the choice of a shield keeps between snapshots.
type shieldState struct {
	rtts map[string]steadyRTT   // by probe target ID
	up   map[string]cancellable // by probe target ID; ends the requests to a node that becomes unreachable
}

// observeShield chooses the shield. All nodes apply the same rule to the same published values, so they agree.
func (v *View) observeShield(snap *Snapshot) {
	detour, state := v.tracker.ShieldDetour, &v.shields
	if detour <= 0 {
		return
	}

	// A partial replica must not attract the misses of other regions.
	main, ok := snap.mainOrigin()
	own := state.originRTT(main.Name)
	if !ok || own == endless {
		return
	}
	snap.shield.originRTT = own

	candidates := snap.shieldCandidates()
	for rest := maps.Clone(candidates); len(rest) > 0 && len(snap.shield.likely) < probedShields; {
		next := nearestToOrigin(rest, snap.Map.Network().Home)
		snap.shield.likely = append(snap.shield.likely, next)
		delete(rest, next)
	}

	maps.DeleteFunc(candidates, func(name region.Name, onward time.Duration) bool {
		return name != snap.Self && !slices.ContainsFunc(snap.Nodes[name], func(n Member) bool {
			return state.rtts[NodeID(n.Node)].value+onward-own <= max(detour, own/4)
		})
	})

	snap.shield.region = nearestToOrigin(candidates, snap.Map.Network().Home)
	if snap.shield.region != snap.Self {
		snap.shield.sources, snap.shield.onward = state.sources(snap), candidates[snap.shield.region]
	}
}

// shieldCandidates returns the round-trip time to the origin of each region that may be the shield. This node's
// region always competes, so that its misses never move to a region that is farther from the origin.
func (snap *Snapshot) shieldCandidates() map[region.Name]time.Duration {
	candidates := map[region.Name]time.Duration{snap.Self: snap.shield.originRTT}
	for _, n := range snap.members {
		rtt := snap.originRTT(n.Node)
		measured := rtt > 0 && rtt <= time.Minute
		if n.Self || !measured || snap.noOrigin(n) || snap.slowerThanSelf(n) || !snap.acceptsMisses(n) {
			continue
		}
		candidates[n.Region] = min(rtt, cmp.Or(candidates[n.Region], rtt))
	}
	return candidates
}

// acceptsMisses reports whether a node and its region can take the misses of other regions.
func (snap *Snapshot) acceptsMisses(n Member) bool {
	r, known := snap.Map.Region(n.Region)
	s := snap.Status[n.Region]
	return known && r.State == region.Serving && r.Parent == "" && s.Draining == "" && !s.Overloaded && s.Spill == 0 &&
		(slices.Contains(snap.servingNodes[n.Region], n.Node) || snap.health.Status[NodeID(n.Node)].Back)
}

// nearestToOrigin picks from a map that is not empty. A tie goes to the home region, then to the first name.
func nearestToOrigin(rtts map[region.Name]time.Duration, home region.Name) region.Name {
	best := slices.Min(slices.Collect(maps.Values(rtts)))
	tied := slices.DeleteFunc(slices.Collect(maps.Keys(rtts)), func(r region.Name) bool {
		return rtts[r] > best+shieldTie
	})
	if slices.Contains(tied, home) {
		return home
	}
	return slices.Min(tied)
}

// update takes in the latest probe results.
func (s *shieldState) update(view *health.View, now time.Time) {
	rtts := make(map[string]steadyRTT, len(view.Status))
	for id, t := range view.Status {
		// One late probe, such as the first of a cold origin, keeps the smoothed time high. The last probe corrects that.
		sample := min(t.RTT, cmp.Or(t.LastRTT, t.RTT))
		if sample > 0 {
			rtts[id] = s.rtts[id].next(sample, now)
		}
	}
	s.rtts = rtts

	maps.DeleteFunc(s.up, func(id string, up cancellable) bool {
		t, probed := view.Status[id]
		lost := t.State == health.Unreachable && !t.Back
		if lost {
			up.end()
		}
		return lost || !probed // a node that has left finishes its requests
	})
}

// sources returns the usable nodes of the snapshot's shield.
func (s *shieldState) sources(snap *Snapshot) map[string]fetch.Source {
	if s.up == nil {
		s.up = map[string]cancellable{}
	}
	sources := map[string]fetch.Source{}
	for _, n := range snap.Nodes[snap.shield.region] {
		source, ok := snap.nodeSource(n, fetch.Parent)
		if !ok || snap.noOrigin(n) || snap.slowerThanSelf(n) {
			continue
		}
		id := NodeID(n.Node)
		up, known := s.up[id]
		if !known {
			up.Context, up.end = context.WithCancel(context.Background())
			s.up[id] = up
		}
		source.Shield, source.Up = true, up.Context
		source.Life = min(RemoteLife, shieldLife+4*snap.health.Status[id].RTT)
		sources[n.Node] = source
	}
	return sources
}

// Shield returns the key's owner in the shield region. ok is false if this node should fetch from the origins itself.
func (snap *Snapshot) Shield(class, key string) (s fetch.Source, ok bool) {
	if len(snap.shield.sources) == 0 || slices.Contains(snap.Status[snap.shield.region].Without, class) {
		return s, false
	}
	nodes := snap.Nodes[snap.shield.region]
	owner := nodes[ownerAmong(nodes, key)].Node
	s, ok = snap.shield.sources[owner]
	return s, ok
}

// mayShield reports whether another node belongs to a likely shield. snap may be nil.
func (snap *Snapshot) mayShield(n Member) bool {
	return snap != nil && !n.Self && n.present() && n.Advertise != "" && slices.Contains(snap.shield.likely, n.Region)
}
