package gather

import (
	"context"
	"slices"
	"sync"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/singleflight"
)

// claims records which elements are being fetched, so that overlapping batches fetch each element once.
type claims struct {
	mu      sync.Mutex
	running map[claimKey]*claim
}

type claimKey struct{ source, key string }

// claim is one batch's fetch of some elements.
type claim struct {
	batch    string // its key
	began    time.Time
	trail    *trail.Trail  // of that batch; may be nil
	finished chan struct{} // closed when the fetch has stored its results
}

// waitsUntil returns when a batch stops waiting for a claim, and fetches the elements itself.
func (src Source) waitsUntil(other *claim) time.Time {
	overdue := other.began.Add(singleflight.Overdue)
	if src.State == httpcache.Slow || src.Deadline.Before(overdue) { // a slow source would be no faster a second time
		return src.Deadline
	}
	return overdue
}

// fetchOnce gets the missing elements. It first fetches those that no other batch is fetching, and then waits for the
// others. A waiting batch therefore holds no claims. It fetches what the others have failed to store in time.
func (r *Results) fetchOnce(ctx context.Context, src Source) error {
	if !r.Request.AcceptsCaches() {
		return r.fetchParts(ctx, src, r.Missing())
	}

	began := time.Now()
	others, err := r.fetchUnclaimed(ctx, src)
	if err != nil {
		return err
	}

	for _, other := range others {
		limit := src.waitsUntil(other)
		if r.InBackground {
			limit = src.Deadline
		}

		select {
		case <-other.finished:
		case <-time.After(time.Until(limit)):
		case <-ctx.Done():
		}

		trail.Of(ctx).Adopt(other.trail, began)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	return r.fetchParts(ctx, src, r.Missing())
}

// fetchUnclaimed returns the fetches that supply the elements which it has left out.
func (r *Results) fetchUnclaimed(ctx context.Context, src Source) (others []*claim, err error) {
	c, now := &r.claims, time.Now()

	own := &claim{batch: r.Request.Key, began: now, trail: trail.Of(ctx), finished: make(chan struct{})}
	keyOf := func(i int) claimKey { return claimKey{src.Name, r.Elements[i].Second.Key} }

	var wanted []int
	var held []claimKey

	c.mu.Lock()
	if c.running == nil {
		c.running = map[claimKey]*claim{}
	}
	for _, i := range r.Missing() {
		other := c.running[keyOf(i)]

		switch {
		case other == nil, !now.Before(src.waitsUntil(other)), src.Merges && other.batch == own.batch:
			c.running[keyOf(i)] = own
			wanted, held = append(wanted, i), append(held, keyOf(i))
		case !slices.Contains(others, other):
			others = append(others, other)
		}
	}
	c.mu.Unlock()

	defer c.finish(own, held)
	return others, r.fetchParts(ctx, src, wanted)
}

func (c *claims) finish(own *claim, held []claimKey) {
	c.mu.Lock()
	defer c.mu.Unlock()

	for _, key := range held {
		if c.running[key] == own {
			delete(c.running, key)
		}
	}
	close(own.finished)
}

// fetchParts fetches the wanted elements, except those that were stored after their lookup. It makes several requests
// if the results so far suggest that one would be too long.
func (r *Results) fetchParts(ctx context.Context, src Source, wanted []int) error {
	var storedSince []int
	for _, i := range wanted {
		e := &r.Elements[i]
		if r.Cache.StoredSincePeek(e.Second) || r.Cache.StoredSincePeek(e.Get) {
			storedSince = append(storedSince, i)
		}
	}
	InParallel(storedSince, func(i int) { r.lookUp(ctx, i) })

	for wanted = r.StillMissing(wanted); len(wanted) > 0; {
		if err := src.Fetch(ctx, r, wanted[:min(len(wanted), r.partSize())]); err != nil {
			return err
		}

		rest := r.StillMissing(wanted)
		if len(rest) == len(wanted) || (len(rest) > 0 && !r.Budget.Has(0)) {
			return ErrWhole
		}
		wanted = rest
	}
	return nil
}
