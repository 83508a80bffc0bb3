package gather

import (
	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
)

// Put gives element i a result. It does not write to the store. isSecondKey says that the result belongs to the second
// key. If from is Missing, the element only keeps it as its stale copy.
func (r *Results) Put(i int, result *httpcache.Response, isSecondKey bool, from Provenance) {
	// In a BatchOnly job, each result belongs to the second key.
	if r.BatchOnly {
		isSecondKey = true
	}

	e := &r.Elements[i]
	*e = Element{Response: result, From: from, BatchOnly: isSecondKey, Length: result.Entry.Body.Len(),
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

// keepStaleCopy gives element i a stale copy. The element stays missing, so it is still fetched.
func (r *Results) keepStaleCopy(i int, result *httpcache.Response, isSecondKey bool) {
	r.Put(i, result, isSecondKey, Missing)
}

// reserve takes n more bytes from the budget, if it has them. [Results.Close] returns them.
func (r *Results) reserve(n int) (granted bool) {
	// The budget keeps its last quarter for short bodies. The results of a batch count as one body.
	total := r.reserved.Load() + int64(n)

	granted = r.Budget.Reserve(int64(n), total)
	if granted {
		r.reserved.Add(int64(n))
	}
	return granted
}
