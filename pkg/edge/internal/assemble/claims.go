package assemble

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/fetch"
)

// claims records which elements are being fetched, so that overlapping batches fetch each element once.
type claims struct {
	mu      sync.Mutex
	running map[claim]chan struct{} // closed when the fetch has stored its results
}

// claim names an element at a source. Sources stay apart, so that two nodes never wait for each other.
type claim struct{ source, key string }

// fetchOnce gets the missing elements. It first fetches those that no other batch is fetching, and then waits for the
// others. A waiting batch therefore holds no claims. It fetches what the others have failed to store.
func (a *Assembly) fetchOnce(ctx context.Context) error {
	if len(a.job.Sources) == 0 || !a.job.Request.AcceptsCaches() {
		return a.fetchMissing(ctx)
	}
	others, err := a.fetchUnclaimed(ctx)
	if err != nil || a.Other != nil || len(others) == 0 {
		return err
	}

	wait := time.Until(a.deadline)
	mayBeSlow := a.job.Slow || a.job.Patient
	if !mayBeSlow { // a slow origin could not serve a second fetch in half of the time
		wait /= 2
	}

	limited, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	for _, finished := range others {
		select {
		case <-finished:
		case <-limited.Done():
		}
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	for _, i := range a.positions(awaited) {
		a.slots[i].state = missing
	}
	return a.fetchUnlessStored(ctx)
}

// fetchUnclaimed returns the fetches that supply the elements which it has left out.
func (a *Assembly) fetchUnclaimed(ctx context.Context) (others []chan struct{}, err error) {
	c, finished := &a.claims, make(chan struct{})
	var own []claim

	// A replica may precede the node that the batch waits for.
	firstNode := slices.IndexFunc(a.job.Sources, func(s fetch.Source) bool { return s.Kind.Edge() })
	source := a.job.Sources[max(firstNode, 0)].Name

	c.mu.Lock()
	if c.running == nil {
		c.running = map[claim]chan struct{}{}
	}
	for _, i := range a.positions(missing) {
		element := claim{source, a.slots[i].get.Key}
		if other, taken := c.running[element]; taken {
			a.slots[i].state, others = awaited, append(others, other)
		} else {
			c.running[element], own = finished, append(own, element)
		}
	}
	c.mu.Unlock()
	defer c.release(own, finished)
	return others, a.fetchUnlessStored(ctx)
}

func (c *claims) release(own []claim, finished chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, element := range own {
		delete(c.running, element)
	}
	close(finished)
}

// fetchUnlessStored fetches the missing elements, except those that were stored after their lookup.
func (a *Assembly) fetchUnlessStored(ctx context.Context) error {
	stored := slices.DeleteFunc(a.positions(missing), func(i int) bool {
		return !a.Cache.StoredSincePeek(a.slots[i].get) && !a.Cache.StoredSincePeek(a.slots[i].second)
	})
	if err := a.readStore(ctx, stored); err != nil || a.complete() {
		return err
	}
	return a.fetchMissing(ctx)
}
