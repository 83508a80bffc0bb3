package upstream

import (
	"bytes"
	"context"
	"net/http"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/store"
	"mirrornet/pkg/upstream/internal/batches"
)

// A part is the request for those elements of a batch that are not fresh. Its methods number them from 0.
type part struct {
	batch   *batch
	wanted  []int // positions in the batch
	renewal bool  // all of them are stored
}

func partName(name string) string { return "part " + name }

func (p *part) newCall(ctx context.Context) (*call, error) {
	whole := p.batch.whole
	address, err := whole.request.URL.Parse(p.batch.Request.Target())
	if err != nil {
		return nil, err
	}

	r, err := http.NewRequestWithContext(ctx, http.MethodPost, address.String(), bytes.NewReader(p.batch.Body(p.wanted)))
	if err != nil {
		return nil, err
	}
	r.Header = http.Header{"Accept": {apispec.JSON}, "Content-Type": {apispec.JSON}}
	if whole.NoFallback {
		r.Header.Set("Cache-Control", httpcache.NoFallbackDirective)
	}

	q, err := whole.transport.newCall(r)
	if err != nil {
		return nil, err
	}
	if q.endpoint == nil {
		return nil, errWhole
	}

	q.release, q.arrival, q.part = whole.release, whole.arrival, p
	q.setKey(partName(q.name))
	return q, nil
}

// hasAnswer reports whether a result of element n is stored.
func (p *part) hasAnswer(ctx context.Context, n int) bool {
	return p.batch.storedAnswer(ctx, p.wanted[n]).header != nil
}

// keep stores some of the portions of the server's response. It runs even if the client has left.
func (p *part) keep(ctx context.Context, chosen []int, portions []batches.Portion, h http.Header, began time.Time) {
	b, cache := p.batch, p.batch.whole.transport.cache

	inParallel(len(chosen), func(k int) {
		n := chosen[k]
		s, i := p.slot(portions[n], h), p.wanted[n]

		// A result may have been stored while the absence was checked.
		absent := len(s.Body) == 0
		if s.Guessed || (absent && p.hasAnswer(ctx, n)) {
			return
		}

		accept := apispec.JSON
		if s.BatchOnly {
			accept = batchOnlyType
		}
		cache.Adopt(ctx, b.request(i, accept), answerAt(began), s.header, bytes.Clone(s.Body))
	})
}

// forget deletes the stored result of element n.
func (p *part) forget(ctx context.Context, n int) {
	for _, accept := range p.batch.keys() {
		p.batch.whole.transport.cache.Settings().Store.Delete(ctx, p.batch.request(p.wanted[n], accept).Key)
	}
}

// slot returns the slot for a portion of a response.
func (p *part) slot(portion batches.Portion, header http.Header) slot {
	h := header.Clone()
	h.Del("Content-Length")
	h.Del("Cache-Status")
	h.Set("ETag", elements.MirrorTag(h.Get("Content-Type"), portion.Body))

	absent := len(portion.Body) == 0
	if absent && h.Get("Cache-Control") != "no-store" {
		h.Set("Cache-Control", p.batch.Get.Freshness.CacheControl(http.StatusNotFound))
	}

	portion.BatchOnly = portion.BatchOnly || !p.batch.sharing || absent
	return slot{Portion: portion, header: h, current: true}
}

// fillSlots puts the server's response into the batch's slots. It returns false if the response cannot be split.
func (p *part) fillSlots(ctx context.Context, response *store.Response) bool {
	b := p.batch
	text, err := response.Body.Identity()
	if err != nil {
		return false
	}

	ids := make([]string, len(p.wanted))
	for n, i := range p.wanted {
		ids[n] = b.IDs[i]
	}

	portions, exact := b.rule.Split(ids, response.Status, text)
	if !exact {
		return false
	}

	for n, i := range p.wanted {
		if len(portions[n].Body) == 0 && !b.whole.NoFallback {
			b.slots[i] = b.storedAnswer(ctx, i)
			if b.slots[i].header != nil {
				continue
			}
		}

		b.slots[i] = p.slot(portions[n], response.Header)
		if b.whole.predates(response) { // the fetch may have begun before an edge's purge
			b.slots[i].age = b.whole.transport.now().Sub(response.RequestTime)
		}
		b.fetched++
	}
	return true
}
