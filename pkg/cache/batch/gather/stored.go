package gather

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/rfc9111"
)

// This file finds the elements of a batch in the store. The first row that fits decides:
//
//	under the GET's key  under the second key       the element gets  and is fetched
//	a fresh answer       (not read)                 the GET's answer  no
//	any answer           a usable, doubted absence  the GET's answer  yes
//	anything             a fresh result             that result       no
//	a usable answer      a usable result            the younger one   yes
//	a usable answer      anything                   the GET's answer  yes
//	anything             a usable result            that result       yes
//	anything             anything                   nothing           yes
//
// A response is usable if it is fresh or may replace an error (stale-if-error). An element that is fetched keeps what
// it has got as its stale copy. An absence that is newer than a purge of the answer is not doubted.

// workers is the number of concurrent uses of the store. The memcached tier combines them into batches.
const workers = 32

// Read looks up the elements. The caller closes the Results.
func (j *Job) Read(ctx context.Context) *Results {
	from := j.Cache.Store
	if j.SkipsDisk {
		from = store.AboveDisk(from)
	}

	r := &Results{Job: j, Began: j.Cache.Now()}
	r.Elements = make([]Element, len(j.Batch.IDs))

	positions := r.Missing()
	getKeys := j.readAhead(from, positions, underGetKey)
	allSecondKeys := j.readAhead(from, positions, underSecondKey)
	isSettled := make([]bool, len(positions)) // the element needs no further read

	// Read each GET's key, and settle the elements that have a response there.
	InParallel(positions, func(i int) {
		get := r.lookUpGet(ctx, getKeys, i)
		if get == nil {
			return
		}

		// The response is expired or an error, and the memory budget does not count it yet. lookUpSecond either counts
		// it or lets it go. It runs at once, so that such responses do not pile up. The price is that memcached is also
		// asked for the second keys of other elements, which may not need them.
		if r.Elements[i].From == Missing {
			r.lookUpSecond(ctx, allSecondKeys, i, get)
		}
		isSettled[i] = true
	})

	// The remaining elements are known by now, so only their second keys are read ahead.
	remaining := slices.DeleteFunc(slices.Clone(positions), func(i int) bool { return isSettled[i] })
	remainingSecondKeys := j.readAhead(from, remaining, underSecondKey)
	InParallel(remaining, func(i int) { r.lookUpSecond(ctx, remainingSecondKeys, i, nil) })

	return r
}

// readAhead returns a store for one pass over one key of several elements, so that memcached gets a few requests for
// all of them. The keys are computed only if the memory tier lacks one.
func (j *Job) readAhead(from store.Store, positions []int, isSecondKey bool) store.Store {
	return store.ReadAhead(from, func(yield func(string) bool) {
		for _, i := range positions {
			wantsMore := yield(httpcache.KeyIn(j.Request.Dataset, j.keyOf(i, isSecondKey)))
			if !wantsMore {
				return
			}
		}
	})
}

// InParallel calls f for each position, on up to 32 goroutines. It returns when all calls have ended.
func InParallel(positions []int, f func(i int)) {
	var taken atomic.Int64
	var running sync.WaitGroup

	for range min(workers, len(positions)) {
		running.Go(func() {
			for {
				next := int(taken.Add(1)) - 1
				if next >= len(positions) {
					return
				}
				f(positions[next])
			}
		})
	}
	running.Wait()
}

// lookUp gives element i the better of its two stored responses.
func (r *Results) lookUp(ctx context.Context, i int) {
	from := r.Cache.Store

	get := r.lookUpGet(ctx, from, i)
	if r.Elements[i].From == Missing {
		r.lookUpSecond(ctx, from, i, get)
	}
}

// lookUpGet returns the stored response to the GET of element i, or nil. A fresh answer completes the element.
// The client's cache directives apply.
func (r *Results) lookUpGet(ctx context.Context, from store.Store, i int) *httpcache.Response {
	request := r.NewRequest(i, underGetKey)

	get := r.Cache.PeekIn(ctx, from, request)
	if isAnswer(get) && isFresh(get) {
		r.Put(i, get, underGetKey, FromStore)
		return get
	}

	r.makeMissing(i, request)
	return get
}

// ForgetStored makes each element missing whose answer no origin has just sent, and keeps no stale copy of it.
func (r *Results) ForgetStored(ctx context.Context) {
	for i := range r.Elements {
		e := &r.Elements[i]
		if e.From == FromOrigin || e.Length == 0 {
			continue
		}

		// After these reads, a fetch takes from the store only what arrives there from now on.
		r.makeMissing(i, r.NewRequest(i, underGetKey))
		r.Cache.Peek(ctx, e.Get)
		r.Cache.Peek(ctx, e.Second)
	}
}

// makeMissing prepares element i for a fetch. Its result is then stored under the GET's request or the second one, with
// the tags by which a purge finds the GET's response.
func (r *Results) makeMissing(i int, request *httpcache.Request) {
	e := &r.Elements[i]
	*e = Element{Get: request, Second: r.NewRequest(i, underSecondKey)}
	if request.Endpoint != nil {
		e.Get.Tags = cachekey.Canonical{Request: r.Batch.GetRequest(i), Endpoint: request.Endpoint}.Tags()
		e.Second.Tags = e.Get.Tags
	}
}

// lookUpSecond reads the second key of element i, and gives the element the better of that response and get. get is the
// response under the GET's key. It may be nil, and it is not a fresh answer.
func (r *Results) lookUpSecond(ctx context.Context, from store.Store, i int, get *httpcache.Response) {
	second := r.Cache.PeekIn(ctx, from, r.Elements[i].Second)
	hasUsableGetAnswer := isAnswer(get) && isUsableResult(get)

	if !isUsableResult(second) {
		if hasUsableGetAnswer {
			r.keepStaleCopy(i, get, underGetKey)
		}
		return
	}

	// The keys contradict each other. A server whose database fails reports every element as absent, so a doubted
	// absence is not believed. The element is fetched again, and the answer is its stale copy, however old it is.
	// But an absence from after a purge of the answer is believed.
	if isAnswer(get) && !isAnswer(second) {
		followsPurge := get.Purged() && !second.Purged()
		if r.Doubts(second.Entry.Header) && !followsPurge {
			r.keepStaleCopy(i, get, underGetKey)
			return
		}
	}

	if isFresh(second) {
		r.Put(i, second, underSecondKey, FromStore)
		return
	}

	// Neither is fresh. If the fetch fails, the client gets the younger one.
	if hasUsableGetAnswer && get.Reuse.Age <= second.Reuse.Age {
		r.keepStaleCopy(i, get, underGetKey)
		return
	}
	r.keepStaleCopy(i, second, underSecondKey)
}

func isFresh(resp *httpcache.Response) bool { return resp.Reuse.Verdict == rfc9111.Fresh }

// isResult reports whether resp is an answer or an absence. An error response is neither, because it does not tell
// whether a batch omits the element or fails. resp may be nil.
func isResult(resp *httpcache.Response) bool {
	return resp != nil && resp.Entry.Status == http.StatusOK
}

// isAnswer reports whether resp is a result with a body. resp may be nil.
func isAnswer(resp *httpcache.Response) bool { return isResult(resp) && resp.Entry.Body.Len() > 0 }

// isUsableResult reports whether resp is a result that is fresh or may replace an error. resp may be nil.
func isUsableResult(resp *httpcache.Response) bool {
	if !isResult(resp) {
		return false
	}
	return isFresh(resp) || resp.Reuse.StaleIfError
}

// StoredAnswer returns the stored answer of element i, whatever its age and the client's directives. It returns nil if
// there is none, or if a later response to a GET contradicts it. isSecondKey says that it is from the second key.
func (j *Job) StoredAnswer(ctx context.Context, i int) (_ *httpcache.Response, isSecondKey bool) {
	get := j.peekIgnoringDirectives(ctx, i, underGetKey)
	if isAnswer(get) {
		return get, underGetKey
	}

	second := j.peekIgnoringDirectives(ctx, i, underSecondKey)
	if !isAnswer(second) {
		return nil, false
	}

	// A GET has since got a response that is no answer. Its status is not checked, but typically it is a 404: the
	// element is gone, and the old answer would hide that from the client.
	if get != nil && get.Entry.ResponseTime.After(second.Entry.ResponseTime) {
		return nil, false
	}
	return second, underSecondKey
}

// peekIgnoringDirectives returns the response under one key of element i, or nil. The client's cache directives
// do not apply.
func (j *Job) peekIgnoringDirectives(ctx context.Context, i int, isSecondKey bool) *httpcache.Response {
	req := j.NewRequest(i, isSecondKey)
	req.ClientHeader = nil
	return j.Cache.Peek(ctx, req)
}

// UseStoredAnswer completes element i with [Job.StoredAnswer], in place of a doubted absence. It reports whether there
// is such an answer. It reads the store again, because an answer may have arrived during the fetch. A softly purged
// answer does not count: it serves only in outages, and the absence may be the reason for the purge.
func (r *Results) UseStoredAnswer(ctx context.Context, i int) bool {
	answer, isSecondKey := r.StoredAnswer(ctx, i)

	switch {
	case answer == nil, answer.Purged():
		return false
	case isFresh(answer):
		r.Put(i, answer, isSecondKey, FromStore)
	default:
		r.Put(i, answer, isSecondKey, FromStaleCopy)
	}
	return true
}
