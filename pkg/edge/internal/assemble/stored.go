package assemble

import (
	"context"
	"net/http"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/rfc9111"
)

// readers is the number of concurrent lookups. The memcached tier combines concurrent reads into batches.
const readers = 32

// secondType distinguishes the second key of an element. No request has it as its canonical Accept.
const secondType = apispec.JSON + ";batch"

// readStore looks up the missing elements.
func (a *Assembly) readStore(ctx context.Context) error {
	missing := a.positions(false)
	var next atomic.Int64
	var tooLong atomic.Bool
	var wg sync.WaitGroup
	for range min(readers, len(missing)) {
		wg.Go(func() {
			for n := int(next.Add(1)); n <= len(missing) && !tooLong.Load(); n = int(next.Add(1)) {
				if size := a.lookUp(ctx, missing[n-1]); a.size.Add(size) > elements.MaxBytes || size > 0 && !a.reserve(size) {
					tooLong.Store(true)
				}
			}
		})
	}
	wg.Wait()
	if tooLong.Load() {
		return ErrWhole
	}
	a.Split.Store += len(missing) - len(a.positions(false))
	return nil
}

// lookUp fills slot i from the store and returns the length of the body.
func (a *Assembly) lookUp(ctx context.Context, i int) int64 {
	s, b, whole := &a.slots[i], a.job.Batch, a.job.Request
	s.get = httpcache.Request{Method: http.MethodGet, Target: b.Targets[i], Endpoint: b.Get, Release: whole.Release,
		ClientHeader: whole.ClientHeader, Policy: whole.Policy, Since: whole.Since, Fingerprints: whole.Fingerprints,
		InBatch: &purge.Subject{Target: whole.Target, Tags: []string{"id:" + b.IDs[i]}},
		Tags:    cachekey.Canonical{Request: b.GetRequest(i), Endpoint: b.Get}.Tags()}
	a.Cache.SetKey(&s.get, a.job.Keys.Get(b.Get, b.Targets[i], apispec.JSON))
	s.found = nil
	if s.offer(a.Cache.Peek(ctx, &s.get), false); !s.done {
		s.second = new(s.get)
		s.second.InBatch = new(*s.get.InBatch)
		s.second.InBatch.Body = []byte("{}") // a purge of any species applies, because it may have gained the element
		a.Cache.SetKey(s.second, a.job.Keys.Get(b.Get, b.Targets[i], secondType))
		s.offer(a.Cache.Peek(ctx, s.second), true)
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
	if s.done = f.Reuse.Verdict == rfc9111.Fresh; s.done || s.found == nil && f.Reuse.StaleIfError {
		s.found, s.batchOnly = f, batchOnly
	}
}

// useStale completes the batch with stale responses, if every missing element has one.
func (a *Assembly) useStale() bool {
	missing := a.positions(false)
	for _, i := range missing {
		if a.slots[i].found == nil {
			return false
		}
	}
	for _, i := range missing {
		a.slots[i].done = true
	}
	a.Split.Stale += len(missing)
	return true
}

// decode decompresses the bodies at the given positions.
func (a *Assembly) decode(positions []int) error {
	for _, i := range positions {
		if s := &a.slots[i]; s.body == nil {
			body, err := s.found.Entry.Body.Identity()
			if err != nil {
				return ErrWhole
			}
			s.body = body
		}
	}
	return nil
}
