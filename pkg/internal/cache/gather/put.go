package gather

import (
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/store"
)

// Put gives element i a result. batchOnly says that it belongs to the second key. If from is Missing, the result is a
// stale copy: the element is still fetched, and the copy serves only if no source has a better result.
func (r *Results) Put(i int, result *httpcache.Response, batchOnly bool, from Provenance) {
	e := &r.Elements[i]
	*e = Element{Response: result, From: from, BatchOnly: batchOnly || r.BatchOnly, Length: result.Entry.Body.Len(),
		Get: e.Get, Second: e.Second}

	// The memory tier holds this body anyway, so the batch needs no memory for it.
	if result.Tier == store.TierMemory {
		return
	}

	// One long batch must not use up the budget that all clients share.
	if r.reserved.Load() > elements.MaxBytes/2 {
		r.holdLess(i)
		return
	}

	granted := r.reserve(e.Length)
	if !granted {
		r.holdLess(i)
	}
}

// reserve takes n more bytes from the budget, if it has them. [Results.Close] returns them.
func (r *Results) reserve(n int) (granted bool) {
	granted = r.Budget.Reserve(int64(n), r.reserved.Load()+int64(n))
	if granted {
		r.reserved.Add(int64(n))
	}
	return granted
}
