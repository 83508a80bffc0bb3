package miss

import (
	"context"
	"time"

	"mirrornet/pkg/edge/topology"
)

// A search asks other regions for a response that the origins have failed to give. It costs a request to each region,
// and only their caches can help if they use the same origins. The limit keeps an outage from multiplying the load.
const (
	// maxSearches limits the concurrent searches of one dataset.
	maxSearches = 32
	// searchWait is the longest wait for a free slot. Health checks notice an outage within it.
	searchWait = 2 * time.Second
)

// searchSlots is a semaphore for searches.
type searchSlots chan struct{}

func newSearchSlots() searchSlots { return make(searchSlots, maxSearches) }

// outlook says what other regions can offer a request that this node's origins have failed.
type outlook int

const (
	uncertain   outlook = iota // this node's origins still count as working
	otherOrigin                // another region has an origin that is better than this node's
	onlyCaches                 // no region has an origin
)

func outlookOf(snapshot *topology.Snapshot, class string) outlook {
	switch {
	case snapshot.RegionsFirst(class), snapshot.OnlyPartial && snapshot.OtherRegionHasOrigin(class):
		return otherOrigin
	case snapshot.Down:
		return onlyCaches
	}
	return uncertain
}

// enter waits until a request may go to other regions. ok is false if all slots are taken and only caches are left, or
// if ctx ends. Otherwise the caller must call leave.
func (s searchSlots) enter(ctx context.Context, latest func() outlook) (leave func(), ok bool) {
	withSlot, withoutSlot := func() { <-s }, func() {}

	for begin := time.Now(); time.Since(begin) < searchWait; {
		now := latest()
		if now == otherOrigin {
			break
		}

		if now == onlyCaches {
			select {
			case s <- struct{}{}:
				return withSlot, true
			default:
				return nil, false
			}
		}

		select {
		case s <- struct{}{}:
			return withSlot, true
		case <-ctx.Done():
			return nil, false
		case <-time.After(outagePoll):
		}
	}
	return withoutSlot, true
}
