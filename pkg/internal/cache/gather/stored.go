package gather

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

// workers is the number of concurrent uses of the store. The memcached tier combines them into batches.
const workers = 32

// secondType distinguishes the second key of an element. No request has it as its canonical Accept.
const secondType = apispec.JSON + ";batch"

// Read looks up the elements. The caller closes the Results.
func (j *Job) Read(ctx context.Context) *Results {
	r := &Results{Job: j, Began: j.Cache.Settings().Now()}
	r.Elements = make([]Element, len(j.Batch.IDs))

	all := r.Missing()
	firstKeys, secondKeys := j.readAhead(ctx, all, false), j.readAhead(ctx, all, true)
	found := make([]bool, len(all))

	// An unusable response is judged at once, because it is not yet counted in the budget.
	InParallel(all, func(i int) {
		get := r.lookUpGet(firstKeys, i)
		found[i] = get != nil

		if found[i] && r.Elements[i].From == Missing {
			r.lookUpSecond(secondKeys, i, get)
		}
	})

	// A batch that is mostly stored needs only a few second keys.
	rest := slices.DeleteFunc(slices.Clone(all), func(i int) bool { return found[i] })
	secondKeys = j.readAhead(ctx, rest, true)
	InParallel(rest, func(i int) { r.lookUpSecond(secondKeys, i, nil) })

	return r
}

// readAhead returns a context for reading one key of some elements. It costs nothing until a key is read.
func (j *Job) readAhead(ctx context.Context, positions []int, batchOnly bool) context.Context {
	return j.Cache.ReadAhead(ctx, j.Request.Dataset, func(yield func(string) bool) {
		for _, i := range positions {
			if !yield(j.keyOf(i, batchOnly)) {
				return
			}
		}
	})
}

func (j *Job) keyOf(i int, batchOnly bool) string {
	if batchOnly || j.BatchOnly {
		return j.Key(j.Batch.Targets[i], secondType)
	}
	return j.Key(j.Batch.Targets[i], apispec.JSON)
}

// InParallel calls f for each position, as many at a time as the store likes.
func InParallel(positions []int, f func(i int)) {
	var next atomic.Int64
	var running sync.WaitGroup

	for range min(workers, len(positions)) {
		running.Go(func() {
			for n := int(next.Add(1)); n <= len(positions); n = int(next.Add(1)) {
				f(positions[n-1])
			}
		})
	}
	running.Wait()
}

// NewRequest returns the request that finds a result of element i.
func (j *Job) NewRequest(i int, batchOnly bool) *httpcache.Request {
	whole := j.Request
	req := &httpcache.Request{Method: http.MethodGet, Target: j.Batch.Targets[i], ClientHeader: whole.ClientHeader,
		Data: whole.Data, Policy: whole.Policy, Since: whole.Since, Dataset: whole.Dataset, Lasting: whole.Lasting,
		NoFallback: whole.NoFallback}

	// Any species may have gained an element that was absent.
	req.InBatch = httpcache.InBatch{Target: whole.Target, ID: j.Batch.IDs[i], AnySpecies: batchOnly}
	if whole.Endpoint != nil {
		req.Endpoint = j.Batch.Get
	}

	j.Cache.SetKey(req, j.keyOf(i, batchOnly))
	return req
}

// lookUp gives element i the better of its two stored responses.
func (r *Results) lookUp(ctx context.Context, i int) {
	get := r.lookUpGet(ctx, i)
	if r.Elements[i].From == Missing {
		r.lookUpSecond(ctx, i, get)
	}
}

// lookUpGet returns the stored response to the GET of element i, or nil. A fresh answer completes the element.
func (r *Results) lookUpGet(ctx context.Context, i int) *httpcache.Response {
	request := r.NewRequest(i, false)

	get := r.Cache.Peek(ctx, request)
	if isAnswer(get) && isFresh(get) {
		r.Put(i, get, false, FromStore)
		return get
	}

	e := &r.Elements[i]
	*e = Element{Get: request, Second: r.NewRequest(i, true)}
	if request.Endpoint != nil {
		e.Get.Tags = cachekey.Canonical{Request: r.Batch.GetRequest(i), Endpoint: request.Endpoint}.Tags()
		e.Second.Tags = e.Get.Tags
	}
	return get
}

// lookUpSecond gives element i the better of get, which may be nil, and the response under its second key.
func (r *Results) lookUpSecond(ctx context.Context, i int, get *httpcache.Response) {
	second := r.Cache.Peek(ctx, r.Elements[i].Second)
	secondWillDo := second != nil && second.Entry.Status == http.StatusOK && (isFresh(second) || second.Reuse.StaleIfError)
	getWillDo := isAnswer(get) && get.Reuse.StaleIfError

	switch {
	case secondWillDo && isAnswer(get) && !isAnswer(second) && r.Doubts(second.Entry.Header):
		r.Put(i, get, false, Missing)
	case secondWillDo && isFresh(second):
		r.Put(i, second, true, FromStore)
	case secondWillDo && (!getWillDo || second.Reuse.Age < get.Reuse.Age):
		r.Put(i, second, true, Missing)
	case getWillDo:
		r.Put(i, get, false, Missing)
	}
}

func isFresh(resp *httpcache.Response) bool { return resp.Reuse.Verdict == rfc9111.Fresh }

func isAnswer(resp *httpcache.Response) bool {
	return resp != nil && resp.Entry.Status == http.StatusOK && resp.Entry.Body.Len() > 0
}

// StoredAnswer returns the stored answer of element i, whatever its age and the client's directives. It returns nil if
// there is none, or if a GET has since got an error for the element.
func (j *Job) StoredAnswer(ctx context.Context, i int) (_ *httpcache.Response, batchOnly bool) {
	get := j.peek(ctx, i, false)
	if isAnswer(get) {
		return get, false
	}

	second := j.peek(ctx, i, true)
	if !isAnswer(second) || (get != nil && get.Entry.ResponseTime.After(second.Entry.ResponseTime)) {
		return nil, false
	}
	return second, true
}

func (j *Job) peek(ctx context.Context, i int, batchOnly bool) *httpcache.Response {
	req := j.NewRequest(i, batchOnly)
	req.ClientHeader = nil
	return j.Cache.Peek(ctx, req)
}

// UseStoredAnswer completes element i with [Job.StoredAnswer], in place of a doubted absence. It reads the store again,
// because an answer may have arrived during the fetch.
func (r *Results) UseStoredAnswer(ctx context.Context, i int) bool {
	answer, batchOnly := r.StoredAnswer(ctx, i)

	switch {
	case answer == nil:
		return false
	case isFresh(answer):
		r.Put(i, answer, batchOnly, FromStore)
	default:
		r.Put(i, answer, batchOnly, FromStaleCopy)
	}
	return true
}

// Put gives element i a result. With Missing, that only serves if no source has a better one.
func (r *Results) Put(i int, result *httpcache.Response, batchOnly bool, from Provenance) {
	e := &r.Elements[i]
	*e = Element{Response: result, From: from, BatchOnly: batchOnly || r.BatchOnly, Length: result.Entry.Body.Len(),
		Get: e.Get, Second: e.Second}

	isShared := result.Tier == store.TierMemory
	isLong := r.reserved.Load() > elements.MaxBytes/2
	if !isShared && (isLong || !r.reserve(e.Length)) {
		r.holdLess(i)
	}
}

// reserve accounts for n more bytes, if the budget has them.
func (r *Results) reserve(n int) bool {
	granted := r.Budget.Reserve(int64(n), r.reserved.Load()+int64(n))
	if granted {
		r.reserved.Add(int64(n))
	}
	return granted
}
