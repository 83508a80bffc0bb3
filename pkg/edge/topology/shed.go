package topology

import (
	"math"
	"slices"
	"time"

	"mirrornet/pkg/protocol/region"
)

// This file decides what a region does about too much load. Above its soft limit, it sheds a fraction of its clients:
// they go to their next region, and package route picks them. Above its hard limit, it is overloaded, and comes last
// for all clients.

const (
	// shedWindow is the time constant of shedding. It is several times as long as a redirected client takes to vanish
	// from the load (see loadWindow), which prevents overshoot.
	shedWindow = 30 * time.Second
	maxShed    = 0.9 // the remaining clients show when the load drops
	shedStep   = 5   // percent
	relief     = 0.9 // overload ends below this fraction of the hard limit
)

// decidesShedding reports whether a node of this region computes the region's shedding and overload. It does unless a
// serving node comes before it by name. It need not serve itself: a drained node that comes first follows its own
// result, while all other nodes follow the first serving one.
func (snap *Snapshot) decidesShedding(node string) bool {
	comesBefore := func(other string) bool { return other < node }
	return !slices.ContainsFunc(snap.servingNodes[snap.Self], comesBefore)
}

// nextShed returns the fraction of clients that a region sheds after the elapsed time. It approaches the value at
// which the load equals the soft limit. load, soft and room are in requests per second, and room is the other regions'
// spare capacity.
func nextShed(shed, load, soft, room float64, elapsed time.Duration) float64 {
	// A region without a soft limit keeps all its clients.
	if soft <= 0 {
		return 0
	}

	load = max(load, soft/1e6) // it is a divisor below
	weight := smoothingWeight(elapsed, shedWindow)
	staying := 1 - shed // the fraction of all clients that causes the load

	const oneStep = float64(shedStep) / 100
	loadIfOneStepReturns := load * (staying + oneStep) / staying

	switch {
	case load > soft:
		// Send the excess away. Little room elsewhere slows that down, and no room stops it. This limit is loose:
		// excess is a fraction of all clients, while roomPerLoad is a fraction of only those that stay.
		excess := staying * (1 - soft/load)
		roomPerLoad := max(0, room) / load
		shed += weight * min(excess, roomPerLoad)

	case loadIfOneStepReturns < soft:
		// Take back the clients that fit below the soft limit, but aim at no more than have stayed.
		const doubling = 1
		returningPerStaying := min(soft/load-1, doubling)
		shed -= weight * staying * returningPerStaying

	default:
		// Less than a whole step would fit. The fraction holds, or the same clients would move to and fro.
	}
	return min(max(shed, 0), maxShed)
}

// roundToStep rounds a fraction to a percentage in steps of shedStep. Each change moves clients, so the percentage
// stays as it was until the fraction has gone most of the way to another step.
func roundToStep(fraction float64, was int) int {
	percent := 100 * fraction
	if math.Abs(percent-float64(was)) < shedStep*0.8 {
		return was
	}
	return shedStep * int(math.Round(percent/shedStep))
}

// exceedsHardLimit reports whether a region is overloaded.
func exceedsHardLimit(load, hard float64, wasOver bool) bool {
	// The region has no hard limit.
	if hard <= 0 {
		return false
	}

	// An overloaded region stays so until its load is well below the limit, or its clients would move to and fro.
	if wasOver {
		return load > hard*relief
	}
	return load > hard
}

// spareCapacity returns how many more requests per second the regions besides own can take, up to their soft limits.
func (l loads) spareCapacity(snap *Snapshot, own region.Name) (sum float64) {
	for _, other := range snap.Map.Regions() {
		if other.Name == own {
			continue
		}

		// Shed clients cannot go to a region that has failed or is closed.
		if !snap.Status[other.Name].IsOpen() {
			continue
		}

		// A draining or retired region takes none of them. A canary region takes so few that its room is not counted.
		if other.State != region.Serving {
			continue
		}

		// A region without a soft limit takes any number.
		if other.SoftRPS <= 0 {
			return math.Inf(1)
		}
		sum += max(0, other.SoftRPS-l[other.Name].RPS)
	}
	return sum
}
