package assemble

import "context"

// useStaleIfSlow completes the batch with stale responses if the origins are slow and every missing element has one.
// It then fetches those elements in the background.
func (a *Assembly) useStaleIfSlow() bool {
	if !a.job.Request.OriginsSlow || a.job.refresh || !a.useStale() {
		return false
	}

	assembler, job := a.Assembler, a.job
	job.refresh, job.Whole, job.Outgoing.Interim = true, false, nil
	job.Outgoing.Header = job.Outgoing.Header.Clone()

	a.Cache.Background(func(ctx context.Context) {
		refreshed, err := assembler.Gather(ctx, job)
		if err != nil {
			return // the next batch tries again
		}

		if refreshed.Other != nil {
			refreshed.Other.Response.Body.Close()
		}
		refreshed.Close()
	})
	return true
}
