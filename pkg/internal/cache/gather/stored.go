package gather

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/cachekey"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/rfc9111"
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
// it has got as its stale copy.

// workers is the number of concurrent uses of the store. The memcached tier combines them into batches.
const workers = 32

// Read looks up the elements. The caller closes the Results.
func (j *Job) Read(ctx context.Context) *Results {
	r := &Results{Job: j, Began: j.Cache.Settings().Now()}
	r.Elements = make([]Element, len(j.Batch.IDs))

	all := r.Missing()
	withGetKeys := j.readAhead(ctx, all, getKey)
	withSecondKeys := j.readAhead(ctx, all, secondKey)
	hasGet := make([]bool, len(all))

	// The first pass reads each GET's key.
	InParallel(all, func(i int) {
		get := r.lookUpGet(withGetKeys, i)
		if get == nil {
			return
		}
		hasGet[i] = true

		// A response that does not complete its element is not yet counted in the memory budget. It must not pile up with
		// others until the second pass, so its second key is read at once.
		if r.Elements[i].From == Missing {
			r.lookUpSecond(withSecondKeys, i, get)
		}
	})

	// The second pass reads ahead only the second keys that are still needed. A batch that is mostly stored thus asks
	// memcached for few of them.
	rest := slices.DeleteFunc(slices.Clone(all), func(i int) bool { return hasGet[i] })
	withOtherSecondKeys := j.readAhead(ctx, rest, secondKey)
	InParallel(rest, func(i int) { r.lookUpSecond(withOtherSecondKeys, i, nil) })

	return r
}

// readAhead returns a context in which the store reads one key of several elements together. It costs nothing until the
// first of these keys is read.
func (j *Job) readAhead(ctx context.Context, positions []int, batchOnly bool) context.Context {
	return j.Cache.ReadAhead(ctx, j.Request.Dataset, func(yield func(string) bool) {
		for _, i := range positions {
			wantsMore := yield(j.keyOf(i, batchOnly))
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
	get := r.lookUpGet(ctx, i)
	if r.Elements[i].From == Missing {
		r.lookUpSecond(ctx, i, get)
	}
}

// lookUpGet returns the stored response to the GET of element i, or nil. A fresh answer completes the element.
func (r *Results) lookUpGet(ctx context.Context, i int) *httpcache.Response {
	request := r.NewRequest(i, getKey)

	get := r.Cache.Peek(ctx, request)
	if isAnswer(get) && isFresh(get) {
		r.Put(i, get, getKey, FromStore)
		return get
	}

	// The element may have to be fetched. Its result is then stored under one of these requests, with the tags by which
	// a purge finds the GET's response.
	e := &r.Elements[i]
	*e = Element{Get: request, Second: r.NewRequest(i, secondKey)}
	if request.Endpoint != nil {
		e.Get.Tags = cachekey.Canonical{Request: r.Batch.GetRequest(i), Endpoint: request.Endpoint}.Tags()
		e.Second.Tags = e.Get.Tags
	}
	return get
}

// lookUpSecond reads the second key of element i, and gives the element the better of that response and get. get is the
// response under the GET's key. It may be nil, and it is not a fresh answer.
func (r *Results) lookUpSecond(ctx context.Context, i int, get *httpcache.Response) {
	second := r.Cache.Peek(ctx, r.Elements[i].Second)
	isGetUsable := isAnswer(get) && get.Reuse.StaleIfError

	if !isUsableResult(second) {
		if isGetUsable {
			r.Put(i, get, getKey, Missing)
		}
		return
	}

	// The keys contradict each other. A server whose database fails reports every element as absent, so a doubted
	// absence must not hide an answer, however old that is.
	if isAnswer(get) && !isAnswer(second) {
		if r.Doubts(second.Entry.Header) {
			r.Put(i, get, getKey, Missing)
			return
		}
	}

	if isFresh(second) {
		r.Put(i, second, secondKey, FromStore)
		return
	}

	// Neither is fresh. If the fetch fails, the client gets the younger one.
	if isGetUsable && get.Reuse.Age <= second.Reuse.Age {
		r.Put(i, get, getKey, Missing)
		return
	}
	r.Put(i, second, secondKey, Missing)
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
// there is none. batchOnly says that the answer is from the second key.
func (j *Job) StoredAnswer(ctx context.Context, i int) (_ *httpcache.Response, batchOnly bool) {
	get := j.peek(ctx, i, getKey)
	if isAnswer(get) {
		return get, getKey
	}

	second := j.peek(ctx, i, secondKey)
	if !isAnswer(second) {
		return nil, false
	}

	// A GET has since got an error for the element, such as 404. The element is really gone, and the old answer would
	// hide that from the client.
	if get != nil && get.Entry.ResponseTime.After(second.Entry.ResponseTime) {
		return nil, false
	}
	return second, secondKey
}

// peek returns the response under one key of element i, or nil. It ignores the client's cache directives.
func (j *Job) peek(ctx context.Context, i int, batchOnly bool) *httpcache.Response {
	req := j.NewRequest(i, batchOnly)
	req.ClientHeader = nil
	return j.Cache.Peek(ctx, req)
}

// UseStoredAnswer completes element i with [Job.StoredAnswer], in place of a doubted absence. It reports whether there
// is such an answer. It reads the store again, because an answer may have arrived during the fetch.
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
