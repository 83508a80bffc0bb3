package topology

import (
	"slices"

	"mirrornet/pkg/route/health"
)

// observeSpeed records whether an origin is slow, given the status of its probes. One fast canary makes the origin
// fast, because then only some of its endpoint classes are slow.
func (s *originState) observeSpeed(probes []health.TargetStatus) {
	for _, t := range probes {
		if t.Slow {
			s.slow = true
			s.source.Latency = max(s.source.Latency, t.Latency)
		}
	}

	fast := slices.IndexFunc(probes, func(t health.TargetStatus) bool { return t.Answers() && !t.Slow })
	if fast >= 0 {
		s.slow, s.source.Latency = false, probes[fast].Latency
	}
}

// allSlow reports whether some origins are slow and all others are unreachable.
func allSlow(origins []originState) bool {
	slow := func(o originState) bool { return o.slow }
	fast := func(o originState) bool { return !o.slow && o.state != health.Unreachable }
	return slices.ContainsFunc(origins, slow) && !slices.ContainsFunc(origins, fast)
}

// slowOrigin reports whether a node has announced that its origins are slow.
func (snap *Snapshot) slowOrigin(n Member) bool { return snap.originsOf(n).Slow }

// hasFastOrigin reports whether this node has an origin that is neither slow nor unreachable.
func (snap *Snapshot) hasFastOrigin() bool { return !snap.Down && !snap.Busy && !snap.Slow }

// slowerThanSelf reports whether a node's origins are slow while this node has a fast one.
func (snap *Snapshot) slowerThanSelf(n Member) bool {
	return snap.hasFastOrigin() && snap.slowOrigin(n)
}

// originRank orders nodes by their origins: fast, then slow, then unreachable.
func (snap *Snapshot) originRank(n Member) int {
	switch {
	case snap.noOrigin(n):
		return 2
	case snap.slowOrigin(n):
		return 1
	}
	return 0
}

// otherRegionHasFastOrigin reports whether a node of another region claims a fast origin for the class.
func (snap *Snapshot) otherRegionHasFastOrigin(class string) bool {
	return snap.otherRegionHas(class, func(n Member) bool { return snap.originRank(n) == 0 })
}
