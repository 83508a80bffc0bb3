package topology

import (
	"slices"

	"mirrornet/pkg/route/health"
	"mirrornet/pkg/transport/fetch"
)

// originTier is an origin's place in the order in which a miss tries the origins. Within a tier, they keep their
// configured order. An unreachable origin comes last but stays in the list, because it may have come back.
type originTier int

const (
	tierServing     originTier = iota // it serves the endpoint class in time
	tierSlow                          // the client gets a response, but late
	tierLostClass                     // it responds, but its probe of the class fails
	tierUnreachable                   // all its probes fail, or it is excluded because of its data
	originTiers                       // the number of tiers
)

// tier returns the origin's tier for an endpoint class.
func (s originState) tier(class string) originTier {
	switch {
	case !s.isReachable():
		return tierUnreachable
	case slices.Contains(s.lost, class):
		return tierLostClass
	case s.slow || slices.Contains(s.slowClasses, class):
		return tierSlow
	}
	return tierServing
}

// Origins returns the origins for an endpoint class, or for any class if it is empty. Origins that serve the class
// come first, then slow ones, then those that lost it, then unreachable ones. The caller must not modify the slice.
//
// The unreachable ones include those that are excluded because of their data ([Config.Excluded]). The caller must leave
// these out, as a miss does with leader.View.Order. If down is true, a miss gives the others only a brief try.
func (snap *Snapshot) Origins(class string) (sources []fetch.Source, down bool) {
	if ordered, ok := snap.sources[class]; ok {
		return ordered, snap.Down
	}
	return snap.sources[""], snap.Down
}

// ReachableOrigins is like Origins but omits unreachable origins.
func (snap *Snapshot) ReachableOrigins(class string) []fetch.Source {
	sources, _ := snap.Origins(class)
	for _, o := range snap.origins {
		if o.state == health.Unreachable {
			sources = sources[:len(sources)-1] // they are sorted last
		}
	}
	return sources
}

// ServingOrigins returns the origins that pass the probe of an endpoint class, even if late.
func (snap *Snapshot) ServingOrigins(class string) (sources []fetch.Source) {
	for _, o := range snap.origins {
		if o.tier(class) <= tierSlow {
			sources = append(sources, o.source)
		}
	}
	return sources
}

// orderOrigins precomputes the results of Origins, so that a miss sorts nothing. A class needs an order of its own only
// if some origin has lost it or is slow at it.
func (snap *Snapshot) orderOrigins() {
	snap.sources = map[string][]fetch.Source{"": snap.originsByTier("")}
	for _, o := range snap.origins {
		for _, class := range slices.Concat(o.lost, o.slowClasses) {
			snap.sources[class] = snap.originsByTier(class)
		}
	}
}

func (snap *Snapshot) originsByTier(class string) []fetch.Source {
	var tiers [originTiers][]fetch.Source
	for _, o := range snap.origins {
		tier := o.tier(class)
		tiers[tier] = append(tiers[tier], o.source)
	}
	return slices.Concat(tiers[:]...)
}
