package assemble

import (
	"context"
	"iter"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
)

// readers is the number of concurrent lookups. The memcached tier combines concurrent reads into batches.
const readers = 32

// secondType distinguishes the second key of an element. No request has it as its canonical Accept.
const secondType = apispec.JSON + ";batch"

// readStore looks up the elements at the given positions.
func (a *Assembly) readStore(ctx context.Context, positions []int) error {
	var next atomic.Int64
	var wg sync.WaitGroup
	before := a.size.Load()
	ctx = a.Cache.ReadAhead(ctx, a.job.Request.Dataset, a.keysAt(positions))
	for range min(readers, len(positions)) {
		wg.Go(func() {
			p := a.newRequest() // reused, so that a hit allocates no request
			for n := int(next.Add(1)); n <= len(positions); n = int(next.Add(1)) {
				if a.size.Add(a.lookUp(ctx, p, positions[n-1])) > elements.MaxBytes {
					return
				}
			}
		})
	}
	wg.Wait()
	if size := a.size.Load(); size > elements.MaxBytes || (size > before && !a.reserve(size-before)) {
		return ErrWhole
	}
	for _, i := range positions {
		switch s := &a.slots[i]; {
		case s.state != done:
		case s.found.Reuse.Verdict == rfc9111.Fresh:
			a.Split.Store++
		default:
			a.Split.Stale++
		}
	}
	return nil
}

// keysAt yields both keys of each element at the given positions.
func (a *Assembly) keysAt(positions []int) iter.Seq[string] {
	keys, b := a.job.Catalogue.Keys, a.job.Batch

	return func(yield func(string) bool) {
		for _, i := range positions {
			if !yield(keys.Get(b.Get, b.Targets[i], apispec.JSON)) || !yield(keys.Get(b.Get, b.Targets[i], secondType)) {
				return
			}
		}
	}
}

// newRequest returns the part of a GET request that all elements share.
func (a *Assembly) newRequest() *httpcache.Request {
	whole := a.job.Request
	return &httpcache.Request{Method: http.MethodGet, Endpoint: a.job.Batch.Get, Data: whole.Data,
		ClientHeader: whole.ClientHeader, Policy: whole.Policy, Since: whole.Since, Dataset: whole.Dataset,
		InBatch: httpcache.InBatch{Target: whole.Target}}
}

// lookUp fills slot i from the store and returns the length of the body. It overwrites the element's part of p.
func (a *Assembly) lookUp(ctx context.Context, p *httpcache.Request, i int) int64 {
	s, b := &a.slots[i], a.job.Batch
	s.found, p.Target, p.InBatch.ID = nil, b.Targets[i], b.IDs[i]
	a.Cache.SetKey(p, a.job.Catalogue.Keys.Get(b.Get, p.Target, apispec.JSON))
	s.offer(a.Cache.Peek(ctx, p), false)
	if s.state != done {
		s.get = new(*p)
		s.get.Tags = cachekey.Canonical{Request: b.GetRequest(i), Endpoint: b.Get}.Tags()
		s.second = new(*s.get)
		s.second.InBatch.AnySpecies = true // any species may have gained the element
		a.Cache.SetKey(s.second, a.job.Catalogue.Keys.Get(b.Get, p.Target, secondType))
		s.offer(a.Cache.Peek(ctx, s.second), true)

		if s.found != nil && a.isDoubtful(s.found.Entry.Header, s.found.Entry.Body.Len()) {
			a.useStoredAnswer(ctx, s)
		}
	}
	if s.found == nil {
		return 0
	}
	return int64(s.found.Entry.Body.Len())
}

// offer uses a stored response if it is fresh, and keeps the first stale one as a fallback. f may be nil.
func (s *slot) offer(f *httpcache.Response, batchOnly bool) {
	if f == nil || f.Entry.Status != http.StatusOK {
		return
	}
	if f.Reuse.Verdict == rfc9111.Fresh {
		s.state = done
	}
	if s.state == done || (s.found == nil && f.Reuse.StaleIfError) {
		s.found, s.batchOnly = f, batchOnly
	}
}

// hasAll reports whether every missing element has a stale response.
func (a *Assembly) hasAll() bool {
	return !slices.ContainsFunc(a.positions(missing), func(i int) bool { return a.slots[i].found == nil })
}

// useStale completes the batch with stale responses, if every missing element has one.
func (a *Assembly) useStale() bool {
	if !a.hasAll() {
		return false
	}

	wanted := a.positions(missing)
	for _, i := range wanted {
		a.slots[i].state = done
	}
	a.Split.Stale += len(wanted)
	return true
}
