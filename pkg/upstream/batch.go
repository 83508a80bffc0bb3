package upstream

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
	"mirrornet/pkg/store"
)

const (
	// batchOnlyType takes the place of Accept in the key of a result that is not the response to a GET.
	batchOnlyType = apispec.JSON + ";batch"
	// storeWorkers is the number of elements that a batch reads or writes at a time.
	storeWorkers = 16
)

// errWhole means that a batch must be forwarded and stored as a whole.
var errWhole = errors.New("upstream: the batch cannot be built from its elements")

// batch builds the response to a POST from stored elements, and asks the server only for the others.
type batch struct {
	*elements.Batch
	whole   *call
	rule    splitRule
	sharing bool // see splitRule.sharesWithGet

	slots   []slot // one for each of IDs
	fetched int
}

// slot holds one element.
type slot struct {
	portion
	header  http.Header // nil if there is no result yet
	age     time.Duration
	current bool // fresh or just fetched
}

// newBatch returns nil if q cannot be split.
func (t *Transport) newBatch(q *call) *batch {
	if t.mirror == nil || q.endpoint == nil || !t.mirror.belief.Load().known {
		return nil
	}

	rule, ok := splitRules[q.endpoint.Path]
	if !ok || !elements.Declared(q.canonical.Request) {
		return nil
	}

	split := elements.Split(t.index, q.canonical.Request, elements.Fields(q.Body))
	if split == nil {
		return nil
	}
	return &batch{Batch: split, whole: q, rule: rule, sharing: rule.sharesWithGet(split),
		slots: make([]slot, len(split.IDs))}
}

// serveBatch returns errWhole if the ordinary response is due.
func (t *Transport) serveBatch(r *http.Request, q *call) (*http.Response, error) {
	mode := r.Header.Get(elements.Field)
	resp, err := (*http.Response)(nil), errWhole

	b := t.newBatch(q)
	if b != nil && t.cache.Peek(r.Context(), &q.Request) == nil { // a batch is stored only if its elements are not
		resp, err = b.serve(r, mode)
	}

	if errors.Is(err, errWhole) && mode == elements.Part {
		return newResponse(r, http.StatusNoContent, http.Header{"Cache-Control": {"no-store"}}, store.Body{}), nil
	}
	return resp, err
}

func (b *batch) serve(r *http.Request, mode string) (*http.Response, error) {
	t, ctx := b.whole.transport, r.Context()
	if !b.readStore(ctx) {
		return nil, errWhole
	}

	other, err := b.fetchMissing(ctx)
	switch {
	case err != nil:
		return nil, err
	case other.Response != nil && mode == elements.Part && !httpcache.Unusable(other.Entry.Status):
		discard(other)
		return nil, errWhole
	case other.Response != nil:
		return t.reply(r, b.whole, other), nil
	}

	joined, ok := b.join()
	if !ok && mode != elements.Part {
		return nil, errWhole
	}

	guessed := slices.ContainsFunc(b.slots, func(s slot) bool { return s.guessed })
	if guessed && ok {
		b.keepWhole(ctx, joined)
	}

	var resp *http.Response
	switch {
	case guessed && mode == elements.Part:
		return nil, errWhole
	case !guessed && (mode == elements.Part || mode == elements.Whole):
		resp = b.separately(r)
	default:
		resp = t.reply(r, b.whole, httpcache.Result{Response: &httpcache.Response{Entry: joined, Stored: true}})
	}

	resp.Header.Set("Cache-Status", b.cacheStatus().String())
	return resp, nil
}

// request returns the cache's request for element i. accept is JSON or batchOnlyType.
func (b *batch) request(i int, accept string) *httpcache.Request {
	q := b.whole
	p := &httpcache.Request{Method: http.MethodGet, ClientHeader: q.ClientHeader, Policy: q.Policy, Lasting: true,
		NoFallback: q.NoFallback}
	q.transport.cache.SetKey(p, q.keyOf(getName(b.Targets[i], accept)))
	return p
}

// readStore fills the slots. It returns false if the results are too long.
func (b *batch) readStore(ctx context.Context) bool {
	var size atomic.Int64

	inParallel(len(b.slots), func(i int) {
		if size.Load() > elements.MaxBytes {
			return
		}

		s, cache := &b.slots[i], b.whole.transport.cache
		if b.sharing {
			s.offer(cache.Peek(ctx, b.request(i, apispec.JSON)), false)
		}
		if !s.current {
			s.offer(cache.Peek(ctx, b.request(i, batchOnlyType)), true)
		}
		size.Add(int64(len(s.body)))
	})

	return size.Load() <= elements.MaxBytes
}

// offer takes a stored response if it is better than the slot's. f may be nil. An error response to a GET is never
// used, because it does not tell whether a batch omits the element or fails.
func (s *slot) offer(f *httpcache.Response, batchOnly bool) {
	if f == nil || f.Entry.Status != http.StatusOK {
		return
	}

	fresh := f.Reuse.Verdict == rfc9111.Fresh
	newest := s.header == nil || f.Reuse.Age < s.age
	if !fresh && !(f.Reuse.StaleIfError && newest) {
		return
	}

	body, err := f.Entry.Body.Identity()
	if err == nil {
		*s = slot{portion: portion{body: body, batchOnly: batchOnly}, header: f.Entry.Header, age: f.Reuse.Age, current: fresh}
	}
}

// fetchMissing asks the server for the elements that are not fresh. If it fails, stale elements will do. The result is
// empty, or a response of the server that applies to the whole batch.
func (b *batch) fetchMissing(ctx context.Context) (httpcache.Result, error) {
	var none httpcache.Result
	var wanted []int
	var absent []string
	for i, s := range b.slots {
		if !s.current {
			wanted = append(wanted, i)
		}
		if s.header == nil {
			absent = append(absent, b.IDs[i])
		}
	}

	q, canFallBack := b.whole, len(absent) == 0
	switch {
	case len(wanted) == 0, canFallBack && q.OriginsDown:
		return none, nil
	case q.transport.mirror.Offline:
		return none, &missingElements{absent, len(b.IDs)}
	case canFallBack:
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, q.patience())
		defer cancel()
	}

	part, err := b.newPart(ctx, wanted)
	if err != nil {
		return none, err
	}

	res, err := q.transport.cache.Get(ctx, &part.Request)
	failed := err != nil || httpcache.Unusable(res.Entry.Status)
	switch {
	case failed && canFallBack && !errors.Is(err, errOtherRelease):
		discard(res)
		return none, nil
	case failed:
		return res, err
	}

	if slots, ok := b.slotsOf(wanted, res.Entry, res.Rest == nil); ok {
		for n, i := range wanted {
			b.slots[i] = slots[n]
			if res.Collapsed { // the shared fetch may have begun before an edge's purge
				b.slots[i].age = q.transport.now().Sub(res.Entry.RequestTime)
			}
		}
		b.fetched = len(wanted)
		return none, nil
	}

	sameRequest := len(wanted) == len(b.IDs) && part.name == partName(q.name)
	if !sameRequest {
		discard(res)
		return none, errWhole
	}
	if res.Rest == nil {
		b.keepWhole(ctx, res.Entry)
	}
	return res, nil
}

func partName(name string) string { return "part " + name }

// newPart returns the call for some elements. Its response is not stored, but its elements are.
func (b *batch) newPart(ctx context.Context, wanted []int) (*call, error) {
	address, err := b.whole.request.URL.Parse(b.Request.Target())
	if err != nil {
		return nil, err
	}

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, address.String(), bytes.NewReader(b.Body(wanted)))
	if err != nil {
		return nil, err
	}
	r.Header = http.Header{"Accept": {apispec.JSON}, "Content-Type": {apispec.JSON}}

	part, err := b.whole.transport.newCall(r)
	if err != nil {
		return nil, err
	}
	if part.endpoint == nil {
		return nil, errWhole
	}

	part.release, part.deadline = b.whole.release, b.whole.deadline
	part.setKey(partName(part.name))
	part.keep = func(response *store.Response) { b.keepElements(context.WithoutCancel(ctx), wanted, response) }
	return part, nil
}

// slotsOf splits the server's response for the wanted elements.
func (b *batch) slotsOf(wanted []int, response *store.Response, complete bool) (slots []slot, ok bool) {
	text, err := response.Body.Identity()
	if err != nil || !complete || response.Status != http.StatusOK {
		return nil, false
	}

	ids := make([]string, len(wanted))
	for n, i := range wanted {
		ids[n] = b.IDs[i]
	}

	portions, ok := b.rule.split(b.Request.Endpoint.Body.Elements, ids, text)
	if !ok {
		return nil, false
	}

	for _, s := range portions {
		h := response.Header.Clone()
		h.Del("Content-Length")
		h.Del("Cache-Status")
		h.Set("ETag", tag(h.Get("Content-Type"), s.body))
		if len(s.body) == 0 && h.Get("Cache-Control") != "no-store" {
			h.Set("Cache-Control", b.Get.Freshness.CacheControl(http.StatusNotFound))
		}

		s.batchOnly = s.batchOnly || !b.sharing || len(s.body) == 0
		slots = append(slots, slot{portion: s, header: h, current: true})
	}
	return slots, true
}

// keepElements stores the elements of the server's response. It runs even if the client has left.
func (b *batch) keepElements(ctx context.Context, wanted []int, response *store.Response) {
	slots, _ := b.slotsOf(wanted, response, true)
	cache := b.whole.transport.cache

	inParallel(len(slots), func(n int) {
		s, i := slots[n], wanted[n]
		if s.guessed {
			return
		}

		accept, outdated := apispec.JSON, batchOnlyType
		if s.batchOnly {
			accept, outdated = outdated, accept
		}
		cache.Adopt(ctx, b.request(i, accept), answerAt(response.RequestTime), s.header, bytes.Clone(s.body))

		old := b.request(i, outdated)
		if b.sharing && isSuccess(cache.Peek(ctx, old)) {
			cache.Invalidate(ctx, old.Key)
		}
	})
}

func isSuccess(f *httpcache.Response) bool { return f != nil && f.Entry.Status == http.StatusOK }

// keepWhole stores a response under the key of the whole batch.
func (b *batch) keepWhole(ctx context.Context, response *store.Response) {
	text, err := response.Body.Identity()
	if err != nil {
		return
	}

	t := b.whole.transport
	t.cache.AdoptStatus(ctx, &b.whole.Request, answerAt(t.now()), response.Status, response.Header.Clone(), text)
}

func answerAt(requested time.Time) *fetch.Answer {
	return &fetch.Answer{Response: &http.Response{}, Source: apiSource[0], RequestTime: requested}
}

// discard closes the body of an unused result.
func discard(res httpcache.Result) {
	if res.Response != nil && res.Rest != nil {
		res.Rest.Close()
	}
}

// inParallel calls f for each number below n.
func inParallel(n int, f func(i int)) {
	var next atomic.Int64
	var workers sync.WaitGroup

	for range min(storeWorkers, n) {
		workers.Go(func() {
			for i := int(next.Add(1)); i <= n; i = int(next.Add(1)) {
				f(i - 1)
			}
		})
	}
	workers.Wait()
}
