package upstream

import (
	"context"
	"errors"
	"net/http"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// maxRounds limits how often a batch is sent if the server omits results that it may have.
const maxRounds = 3

// batch builds the response to a POST from stored elements, and asks the server only for the others.
type batch struct {
	*gather.Job
	whole *call
	rule  *batches.Rule
}

// unsplit is the error for a response of the server that holds no separate results.
type unsplit struct {
	result      httpcache.Result
	sameRequest bool // the server has got the client's batch
}

func (*unsplit) Error() string { return "upstream: the response cannot be split" }

func (u *unsplit) Close() error {
	u.result.Close()
	return nil
}

// newBatch returns nil if c cannot be split.
func (c *call) newBatch() *batch {
	if c.endpoint == nil || c.Method != http.MethodPost || !c.mirror.knownRelease.Load().known {
		return nil
	}

	rule := batches.RuleOf(c.endpoint.Path)
	split := elements.Split(c.transport.index, c.canonical.Request, elements.Fields(c.Body))
	if rule == nil || split == nil {
		return nil
	}

	job := &gather.Job{Engine: &c.mirror.batches, Batch: split, Request: &c.Request, Release: c.release.Name,
		BatchOnly: !rule.SharesWithGet(split.Request.Query),
		Key:       func(target, accept string) string { return c.keyOf(getName(target, accept)) },
		Doubts:    func(http.Header) bool { return true }}
	return &batch{Job: job, whole: c, rule: rule}
}

// answer makes one attempt to answer r, from its elements if it can.
func (c *call) answer(r *http.Request) (*http.Response, error) {
	mode := r.Header.Get(header.Elements)

	if b := c.newBatch(); b != nil && !b.isStoredWhole(r.Context()) {
		resp, err := b.serve(r, mode)
		if !errors.Is(err, gather.ErrWhole) {
			return resp, err
		}
	}

	if mode == elements.Part && c.Method == http.MethodPost && c.Key != "" {
		return declined(r), nil
	}
	return c.transport.serve(r, c)
}

// declined returns the response that makes an edge ask for the whole batch.
func declined(r *http.Request) *http.Response {
	return newResponse(r, http.StatusNoContent, http.Header{"Cache-Control": {"no-store"}}, store.Body{})
}

// isStoredWhole reports whether a stored response to the whole batch applies. A batch is stored only if its elements
// cannot be. An empty answer, or an error such as "no variant found", gives way to a result that has been stored since.
func (b *batch) isStoredWhole(ctx context.Context) bool {
	stored := b.Cache.Peek(ctx, b.Request)
	if stored == nil {
		return false
	}

	hasResults := stored.Entry.Status == http.StatusOK && !isEmpty(stored.Entry.Body)
	return hasResults || !b.hasAnyAnswer(ctx)
}

// hasAnyAnswer reports whether a result is stored for one of the elements.
func (b *batch) hasAnyAnswer(ctx context.Context) bool {
	for i := range b.Batch.IDs {
		if answer, _ := b.StoredAnswer(ctx, i); answer != nil {
			return true
		}
	}
	return false
}

// serve reads the store, and asks the server for the elements that are not fresh. If that fails, stale ones will do.
func (b *batch) serve(r *http.Request, mode string) (*http.Response, error) {
	ctx, sender := r.Context(), b.whole.transport.sender

	from := gather.Source{Sources: b.whole.sources, Fetch: b.fetch, Merges: true,
		Deadline: time.Now().Add(b.whole.timeLeft())}

	for round := 1; ; round++ {
		results := b.Read(ctx)
		err := results.Complete(ctx, from)

		if err == nil || (!errors.Is(err, errOtherRelease) && results.UseStale()) {
			gather.Drop(err)
			return b.respond(r, results, mode)
		}
		results.Close()

		if other, ok := errors.AsType[*unsplit](err); ok {
			return b.passOn(r, other, mode)
		}

		mayPass := errors.Is(err, errFalseAbsence) || errors.Is(err, errUnprovenAbsence)
		if !mayPass || round == maxRounds || !sender.monitor.WorthRetrying("") {
			return nil, err
		}
		_ = sender.waitBeforeRetry(ctx, firstBackOff<<round) // the next round notices the end of ctx
	}
}

// fetch is [gather.Source.Fetch].
func (b *batch) fetch(ctx context.Context, results *gather.Results, wanted []int) error {
	if b.whole.mirror.Offline {
		return missingElements(results)
	}
	if b.whole.OnlyIfCached(b.whole.transport.now()) {
		return errNotStored
	}

	p := &part{batch: b, wanted: wanted}
	c, err := p.newCall()
	if err != nil {
		return err
	}

	res, err := c.get(ctx)
	if err != nil || (res.Stream == nil && p.fill(ctx, results, res.Entry)) {
		return err
	}
	return &unsplit{result: res, sameRequest: len(wanted) == len(b.Batch.IDs) && c.name == partName(b.whole.name)}
}

// passOn returns a response of the server if it applies to the whole batch.
func (b *batch) passOn(r *http.Request, other *unsplit, mode string) (*http.Response, error) {
	t, res := b.whole.transport, other.result
	if httpcache.Unusable(res.Entry.Status) {
		return t.reply(r, b.whole, res), nil
	}

	if other.sameRequest && res.Stream == nil {
		b.keepWhole(r.Context(), res.Entry)
	}

	wouldBeStoredWhole := res.Stream != nil && b.Cache.Disk != nil // a part's long body is not stored
	if !other.sameRequest || wouldBeStoredWhole || mode == elements.Part {
		res.Close()
		return nil, gather.ErrWhole
	}
	return t.reply(r, b.whole, res), nil
}

// keepWhole stores a response under the key of the whole batch.
func (b *batch) keepWhole(ctx context.Context, response *store.Response) {
	if text, err := response.Body.Identity(); err == nil {
		b.store(ctx, b.Cache.Store, b.Request, b.whole.transport.now(), response.Status, response.Header.Clone(), text)
	}
}

func (b *batch) store(ctx context.Context, to store.Store, req *httpcache.Request, asked time.Time, status int,
	h http.Header, body []byte) {
	outer := &fetch.Answer{Response: &http.Response{}, Source: apiSource, RequestTime: asked}

	adopter := b.Cache.NewAdopter(outer, status)
	adopter.StoreIn(to)
	adopter.Adopt(ctx, req, h, body)
}
