package assemble

import (
	"context"
	"time"
)

// BriefWait is how long a client waits for origins that may be slow, if stale responses would do.
const BriefWait = 900 * time.Millisecond

// mayServeStale reports whether the origins may be slow, and stale responses would complete the batch.
func (a *Assembly) mayServeStale() bool {
	mayBeSlow := (a.job.Slow || a.job.FromMirror) && len(a.job.Sources) > 0
	return mayBeSlow && !a.job.StoredOnly && !a.job.refresh && !a.complete() && a.hasAll()
}

// refreshOrUseStale fetches the stale elements in the background. It returns that result if it is ready soon, or else
// a with its stale responses. A quick failure is a result too, so the caller can try its next source. It does not wait
// for origins that are known to be slow.
func (a *Assembly) refreshOrUseStale(ctx context.Context) (*Assembly, error) {
	type result struct {
		refreshed *Assembly
		err       error
	}
	results, left := make(chan result), make(chan struct{})
	defer close(left)

	assembler, job := a.Assembler, a.job
	job.refresh, job.Whole, job.Outgoing.Interim = true, false, nil
	job.Outgoing.Header = job.Outgoing.Header.Clone()

	started := a.Cache.Background(func(ctx context.Context) {
		refreshed, err := assembler.Gather(ctx, job)

		select {
		case results <- result{refreshed, err}:
		case <-left:
			if err != nil {
				return
			}
			if refreshed.Other != nil {
				refreshed.Other.Response.Body.Close()
			}
			refreshed.Close()
		}
	})

	switch {
	case a.job.Slow:
	case !started:
		return a, nil
	default:
		select {
		case r := <-results:
			if r.err != nil {
				return a, r.err
			}
			a.Close()
			return r.refreshed, nil
		case <-time.After(BriefWait):
		case <-ctx.Done():
			return a, context.Cause(ctx)
		}
	}

	a.useStale()
	return a, nil
}

// HasAll reports whether the store has a fresh or stale response for each element of a job.
func (as *Assembler) HasAll(ctx context.Context, job Job) bool {
	a := as.newAssembly(job)
	defer a.Close()

	return a.readStore(ctx, a.positions(missing)) == nil && a.hasAll()
}
