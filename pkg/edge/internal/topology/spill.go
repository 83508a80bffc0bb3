package topology

import (
	"math"
	"slices"
	"time"

	"mirrornet/pkg/region"
)

// This file decides what a region does about too much load. Above its soft limit, it spills: a share of its clients
// goes to their next region. Above its hard limit, it is overloaded, and comes last for all clients.

const (
	// spillWindow is the time constant of spill. It is four times the delay until a change shows in the load, which
	// prevents overshoot.
	spillWindow = 30 * time.Second
	maxSpill    = 0.9 // the remaining clients show when the load drops
	spillStep   = 5   // percent
	relief      = 0.9 // overload ends below this fraction of the hard limit
)

// decidesSpill reports whether a node of this region decides the region's spill and overload. It does unless a serving
// node comes before it by name.
func (snap *Snapshot) decidesSpill(node string) bool {
	comesBefore := func(other string) bool { return other < node }
	return !slices.ContainsFunc(snap.servingNodes[snap.Self], comesBefore)
}

// nextSpill returns the share of clients that a region spills after the elapsed time. The share approaches the value at
// which the load equals the soft limit. load, soft and room are in requests per second, and room is the other regions'
// spare capacity.
func nextSpill(share, load, soft, room float64, elapsed time.Duration) float64 {
	// A region without a soft limit keeps all its clients.
	if soft <= 0 {
		return 0
	}

	load = max(load, soft/1e6) // it is a divisor below
	weight := smoothingWeight(elapsed, spillWindow)
	staying := 1 - share // the share of clients that cause the load
	loadAfterOneStepLess := load * (staying + spillStep/100.) / staying

	switch {
	case load > soft:
		// Send the excess away, but no more than the other regions have room for.
		excess := staying * (1 - soft/load)
		share += weight * min(excess, max(0, room)/load)

	case loadAfterOneStepLess < soft:
		// Take clients back only if a whole step fits, or the same clients would move to and fro. Aim at no more than
		// twice the clients that stay.
		growth := min(1, soft/load-1)
		share -= weight * staying * growth
	}
	return min(max(share, 0), maxSpill)
}

// roundToStep rounds a share to a percentage in steps of spillStep. Each change moves clients, so the percentage stays
// as it was until the share has gone most of the way to another step.
func roundToStep(share float64, was int) int {
	percent := 100 * share
	if math.Abs(percent-float64(was)) < spillStep*0.8 {
		return was
	}
	return spillStep * int(math.Round(percent/spillStep))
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

		// Spilled clients cannot go to a region that has failed or is closed.
		if !snap.Status[other.Name].IsOpen() {
			continue
		}

		// A canary takes only its share of them, and a draining or retired region takes none.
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
