package upstream

import (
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
	"mirrornet/pkg/upstream/internal/batches"
)

const (
	// batchOnlyType takes the place of Accept in the key of a result that is not the response to a GET.
	batchOnlyType = apispec.JSON + ";batch"
	// storeWorkers is the number of elements that a batch reads or writes at a time.
	storeWorkers = 16
	// maxRounds limits how often a batch is sent if the server omits results that it may have.
	maxRounds = 3
	// outageBytes replaces [elements.MaxBytes] while the server cannot be asked for the whole batch instead.
	outageBytes = 128 << 20
)

// errWhole means that a batch must be forwarded and stored as a whole.
var errWhole = errors.New("upstream: the batch cannot be built from its elements")

// batch builds the response to a POST from stored elements, and asks the server only for the others.
type batch struct {
	*elements.Batch
	whole   *call
	rule    *batches.Rule
	sharing bool // see [batches.Rule.SharesWithGet]

	slots   []slot // one for each of IDs
	fetched int
	limit   int // of the total length of the results
}

// slot holds one element.
type slot struct {
	batches.Portion
	header  http.Header // nil if there is no result yet
	age     time.Duration
	current bool // fresh or just fetched
}

// newBatch returns nil if q cannot be split.
func (t *Transport) newBatch(q *call) *batch {
	if t.mirror == nil || q.endpoint == nil || !t.mirror.knownRelease.Load().known {
		return nil
	}

	rule := batches.RuleOf(q.endpoint.Path)
	if rule == nil || !elements.Declared(q.canonical.Request) {
		return nil
	}

	split := elements.Split(t.index, q.canonical.Request, elements.Fields(q.Body))
	if split == nil {
		return nil
	}
	return &batch{Batch: split, whole: q, rule: rule, sharing: rule.SharesWithGet(split.Request.Query),
		slots: make([]slot, len(split.IDs))}
}

// serveBatch returns errWhole if the ordinary response is due.
func (t *Transport) serveBatch(r *http.Request, q *call) (*http.Response, error) {
	mode := r.Header.Get(elements.Field)
	resp, err := (*http.Response)(nil), errWhole

	b := t.newBatch(q)
	if b != nil && !b.isStoredWhole(r.Context()) {
		resp, err = b.serve(r, mode)
	}

	if errors.Is(err, errWhole) && mode == elements.Part {
		return newResponse(r, http.StatusNoContent, http.Header{"Cache-Control": {"no-store"}}, store.Body{}), nil
	}
	return resp, err
}

// isStoredWhole reports whether a stored response to the whole batch applies. A batch is stored only if its elements
// cannot be. An error such as "no variant found" gives way to a result that has been stored since.
func (b *batch) isStoredWhole(ctx context.Context) bool {
	stored := b.whole.transport.cache.Peek(ctx, &b.whole.Request)
	if stored == nil || stored.Entry.Status == http.StatusOK {
		return stored != nil
	}

	return !b.hasAnyAnswer(ctx)
}

// hasAnyAnswer reports whether a result is stored for one of the elements.
func (b *batch) hasAnyAnswer(ctx context.Context) bool {
	for i := range b.IDs {
		if b.storedAnswer(ctx, i).header != nil {
			return true
		}
	}
	return false
}

func (b *batch) serve(r *http.Request, mode string) (*http.Response, error) {
	t, ctx := b.whole.transport, r.Context()

	b.limit = elements.MaxBytes
	if b.whole.serverSlow && mode != elements.Part {
		b.limit = outageBytes
	}

	other, err := b.fill(ctx)
	for round := 1; round < maxRounds && t.sender.monitor.WorthRetrying(""); round++ {
		if !errors.Is(err, errFalseAbsence) && !errors.Is(err, errUnprovenAbsence) {
			break
		}

		_ = t.sender.waitBeforeRetry(ctx, firstBackOff<<round) // fill notices the end of ctx
		other, err = b.fill(ctx)
	}

	switch {
	case err != nil:
		return nil, err
	case other.Response != nil && mode == elements.Part && !httpcache.Unusable(other.Entry.Status):
		other.Close()
		return nil, errWhole
	case other.Response != nil:
		return t.reply(r, b.whole, other), nil
	}

	joined, ok := b.join()
	if !ok && mode != elements.Part {
		return nil, errWhole
	}

	guessed := slices.ContainsFunc(b.slots, func(s slot) bool { return s.Guessed })
	if guessed && ok {
		b.keepWhole(ctx, joined)
	}

	var resp *http.Response
	switch {
	case guessed && mode == elements.Part:
		return nil, errWhole
	case !guessed && (mode == elements.Part || (mode == elements.Whole && joined.Body.Len() <= elements.MaxBytes)):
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

// keys returns the types under which an element may be stored.
func (b *batch) keys() []string {
	if b.sharing {
		return []string{apispec.JSON, batchOnlyType}
	}
	return []string{batchOnlyType}
}

// readStore fills the slots. It returns false if the results are too long.
func (b *batch) readStore(ctx context.Context) bool {
	var size atomic.Int64

	inParallel(len(b.slots), func(i int) {
		s := &b.slots[i]
		for _, accept := range b.keys() {
			if !s.current && size.Load() <= int64(b.limit) {
				s.offer(b.whole.transport.cache.Peek(ctx, b.request(i, accept)), accept)
			}
		}
		size.Add(int64(len(s.Body)))
	})

	return size.Load() <= int64(b.limit)
}

// offer takes a stored response if it is better than the slot's. f may be nil. A result of any age is better than an
// absence. An error response to a GET is never used, because it does not tell whether a batch omits the element or
// fails.
func (s *slot) offer(f *httpcache.Response, accept string) {
	if f == nil || f.Entry.Status != http.StatusOK || (len(s.Body) > 0 && f.Entry.Body.Len() == 0) {
		return
	}

	fresh := f.Reuse.Verdict == rfc9111.Fresh
	better := len(s.Body) == 0 || f.Reuse.Age < s.age
	if fresh || (f.Reuse.StaleIfError && better) {
		s.take(f, accept)
		s.current = fresh && s.header != nil
	}
}

func (s *slot) take(f *httpcache.Response, accept string) {
	body, err := f.Entry.Body.Identity()
	if err == nil {
		*s = slot{Portion: batches.Portion{Body: body, BatchOnly: accept == batchOnlyType}, header: f.Entry.Header,
			age: f.Reuse.Age}
	}
}

// storedAnswer returns the stored result of element i. Its header is nil if there is none.
func (b *batch) storedAnswer(ctx context.Context, i int) (s slot) {
	for _, accept := range b.keys() {
		f := b.whole.storedAnswer(ctx, http.MethodGet, getName(b.Targets[i], accept))
		if f != nil {
			s.take(f, accept)
			break
		}
	}

	return s
}

// fill reads the store, and asks the server for the elements that are not fresh. If that fails, stale elements will do.
// The result is empty, or a response of the server that applies to the whole batch.
func (b *batch) fill(ctx context.Context) (httpcache.Result, error) {
	var none httpcache.Result
	if !b.readStore(ctx) {
		return none, errWhole
	}

	var wanted []int
	var lacking []string
	for i, s := range b.slots {
		if !s.current {
			wanted = append(wanted, i)
		}
		if s.header == nil {
			lacking = append(lacking, b.IDs[i])
		}
	}

	q, canFallBack := b.whole, len(lacking) == 0
	switch {
	case len(wanted) == 0, canFallBack && q.transport.mirror.sendsNothing():
		return none, nil
	case q.transport.mirror.Offline:
		return none, missingElements(lacking, len(b.IDs))
	}

	p := &part{batch: b, wanted: wanted, renewal: canFallBack}
	call, err := p.newCall(ctx)
	if err != nil {
		return none, err
	}

	// A renewal goes on after the wait for it has ended.
	ask := func(ctx context.Context) (httpcache.Result, error) {
		if canFallBack {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, q.patience())
			defer cancel()
		}
		return call.get(ctx)
	}

	if canFallBack && q.serverSlow {
		go func() {
			res, _ := ask(context.WithoutCancel(ctx))
			res.Close()
		}()
		return none, nil
	}

	res, err := ask(ctx)
	if err == nil && res.Stream == nil {
		split := p.fillSlots(ctx, res.Entry)
		if split {
			return none, nil
		}
	}

	sameRequest := len(wanted) == len(b.IDs) && call.name == partName(q.name)
	switch {
	case canFallBack && !errors.Is(err, errOtherRelease):
		res.Close()
		return none, nil
	case err != nil || httpcache.Unusable(res.Entry.Status):
		return res, err
	case !sameRequest, res.Stream != nil && q.transport.cache.Disk != nil: // a part's long body is not stored
		res.Close()
		return none, errWhole
	case res.Stream == nil:
		b.keepWhole(ctx, res.Entry)
	}
	return res, nil
}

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
	return &fetch.Answer{Response: &http.Response{}, Source: apiSource, RequestTime: requested}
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
