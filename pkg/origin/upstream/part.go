package upstream

import (
	"bytes"
	"context"
	"net/http"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/origin/upstream/batches"
	"mirrornet/pkg/protocol/apispec"
)

// A part is the request for those elements of a batch that are not fresh. Its methods number them from 0.
type part struct {
	batch  *batch
	wanted []int // positions in the batch
}

func partName(name string) string { return "part " + name }

func (p *part) newCall() (*call, error) {
	whole := p.batch.whole
	address, err := whole.request.URL.Parse(p.batch.Batch.Request.Target())
	if err != nil {
		return nil, err
	}

	body := bytes.NewReader(p.batch.Batch.Body(p.wanted))
	r, err := http.NewRequestWithContext(whole.request.Context(), http.MethodPost, address.String(), body)
	if err != nil {
		return nil, err
	}
	r.Header = http.Header{"Accept": {apispec.JSON}, "Content-Type": {apispec.JSON}}
	if whole.NoFallback {
		r.Header.Set("Cache-Control", httpcache.NoFallbackDirective)
	}

	c, err := whole.transport.newCall(r)
	if err != nil {
		return nil, err
	}
	if c.endpoint == nil {
		return nil, gather.ErrWhole
	}

	c.name = partName(c.name)
	c.arrival = whole.arrival
	c.transient = true
	c.part = p
	return c.under(whole.release), nil
}

// hasAnswer reports whether a result of element n is stored.
func (p *part) hasAnswer(ctx context.Context, n int) bool {
	answer, _ := p.batch.StoredAnswer(ctx, p.wanted[n])
	return answer != nil
}

// hasAnyAnswer reports whether a result of one of the part's elements is stored.
func (p *part) hasAnyAnswer(ctx context.Context) bool {
	for n := range p.wanted {
		if p.hasAnswer(ctx, n) {
			return true
		}
	}
	return false
}

// keep stores some of the portions of the server's response. It runs even if the client has left.
func (p *part) keep(ctx context.Context, chosen []int, portions []batches.Portion, h http.Header, began time.Time) {
	b := p.batch

	to, finish := store.Group(b.Cache.Store)
	defer finish()

	gather.InParallel(chosen, func(n int) {
		portion := portions[n]

		// A result may have been stored while the absence was checked.
		absent := len(portion.Body) == 0
		if portion.Guessed || (absent && p.hasAnswer(ctx, n)) {
			return
		}

		request := b.NewRequest(p.wanted[n], !portion.AnswersGet())
		b.store(ctx, to, request, began, http.StatusOK, b.headerOf(portion, h), bytes.Clone(portion.Body))
	})
}

// forget deletes the stored result of element n.
func (p *part) forget(ctx context.Context, n int) {
	for _, batchOnly := range [...]bool{false, true} {
		p.batch.Cache.Store.Delete(ctx, p.batch.NewRequest(p.wanted[n], batchOnly).Key)
	}
}

// headerOf returns the header for a portion of a response.
func (b *batch) headerOf(portion batches.Portion, response http.Header) http.Header {
	h := response.Clone()
	h.Del("Content-Length")
	h.Del("Cache-Status")
	h.Set("ETag", elements.MirrorTag(h.Get("Content-Type"), portion.Body))

	absent := len(portion.Body) == 0
	if absent && h.Get("Cache-Control") != "no-store" {
		h.Set("Cache-Control", b.Batch.Get.Freshness.CacheControl(http.StatusNotFound))
	}
	return h
}

// fill passes the server's response to the results. It returns false if the response cannot be split.
func (p *part) fill(ctx context.Context, results *gather.Results, response *store.Response) bool {
	b := p.batch
	text, err := response.Body.Identity()
	if err != nil {
		return false
	}

	ids := make([]string, len(p.wanted))
	for n, i := range p.wanted {
		ids[n] = b.Batch.IDs[i]
	}

	portions, exact := b.rule.Split(ids, response.Status, text)
	if !exact {
		return false
	}

	for n, i := range p.wanted {
		portion := portions[n]

		isDoubted := len(portion.Body) == 0 && !b.whole.NoFallback
		if isDoubted && results.UseStoredAnswer(ctx, i) {
			continue
		}

		entry := &store.Response{Header: b.headerOf(portion, response.Header), Body: store.NewBody(portion.Body)}
		fetched := &httpcache.Response{Entry: entry}
		if b.whole.predates(response) { // the fetch may have begun before an edge's purge
			fetched.Reuse.Age = b.whole.transport.now().Sub(response.RequestTime)
		}

		results.Put(i, fetched, !portion.AnswersGet(), gather.FromOrigin)
		results.Irregular = results.Irregular || portion.Guessed
	}
	return true
}
