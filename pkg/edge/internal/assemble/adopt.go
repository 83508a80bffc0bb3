package assemble

import (
	"bytes"
	"context"
	"net/http"
	"strings"

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
	"mirrornet/pkg/store"
)

// This file decides what becomes of each result in a list of elements. The element of a result that is ignored stays
// missing. A null is the result for an ID that the source does not know; its body is empty.

// candidate is a fetched result for a missing element.
type candidate struct {
	elements.Result
	position int                 // of the element in the batch
	response *httpcache.Response // the result as the cache sees it; nil if it is purged or not storable
}

// putInto gives the element the result. With [gather.Missing], that only serves if no source has a better one.
func (c candidate) putInto(batch *gather.Results, from gather.Provenance) {
	batch.Put(c.position, c.response, c.BatchOnly, from)
}

// adopt stores the results for missing elements, and fills them in. Its only error is [gather.ErrWhole].
func (s *Source) adopt(ctx context.Context, batch *gather.Results, answer *fetch.Answer,
	results []elements.Result) error {
	adopter := batch.Cache.NewAdopter(answer, http.StatusOK)

	for _, r := range results {
		// A source must not put an ID into the store that nobody has asked for.
		i, inBatch := batch.Batch.Index(r.ID)
		if !inBatch {
			continue
		}

		// The store or a quicker neighbour has supplied the element.
		element := &batch.Elements[i]
		if element.From != gather.Missing {
			continue
		}

		// A result without a date of its own is as old as the list.
		if date := answer.Response.Header["Date"]; r.Header["Date"] == nil && date != nil {
			r.Header["Date"] = date
		}

		if len(r.Body) == 0 {
			isSettled := s.settleDoubtedNull(ctx, batch, i, answer, r.Header)
			if isSettled {
				continue
			}
		}

		// A result that only a batch gives has its own key, so that it never answers the GET request for the same ID.
		request := element.Get
		if r.BatchOnly {
			request = element.Second
		}

		// The body is copied, or the store would keep the whole list in memory.
		response := adopter.Adopt(ctx, request, r.Header, bytes.Clone(r.Body))
		if err := s.use(batch, answer.Source, candidate{Result: r, position: i, response: response}); err != nil {
			return err
		}
	}
	return nil
}

// use fills in an element with a result, unless the client must not get it. Its only error is [gather.ErrWhole].
func (s *Source) use(batch *gather.Results, source fetch.Source, c candidate) error {
	switch {
	case c.response == nil:
		return reject(source)
	case c.response.OtherData:
		return s.useOtherData(batch, source, c)
	case source.Kind.Edge():
		s.useCopy(batch, c)
	default:
		c.putInto(batch, gather.FromOrigin)
	}
	return nil
}

// reject returns the error, if any, for a result that cannot be a part of the batch.
func reject(source fetch.Source) error {
	// The other edge may be behind or ahead of this one in its purges or its data. A later source can supply the element.
	if source.Kind.Edge() {
		return nil
	}

	// No source knows better than an origin, so the client gets its response to the whole batch.
	return gather.ErrWhole
}

// useOtherData handles a result whose data is not that of the catalogue. The cache has not stored it.
func (s *Source) useOtherData(batch *gather.Results, source fetch.Source, c candidate) error {
	isNull := len(c.Body) == 0
	verdict := s.Judge(source, c.response.Entry.Header, isNull)

	// The leading origin's data may have changed. A client must not get old and new elements in one response.
	fromStandby := verdict == leader.Standby || verdict == leader.Refused
	if !fromStandby {
		return reject(source)
	}

	// This source's other data must not be mixed into a batch, and no stale result can take its place.
	hasStaleResult := batch.Elements[c.position].Response != nil
	if !hasStaleResult && s.Strict(source) {
		return gather.ErrWhole
	}

	// The other edge is behind or ahead of this one. A later source can supply the element.
	if source.Kind.Edge() {
		return nil
	}

	// The joined response is not stored, so that clients get the right data again once the leading origin is back.
	batch.Irregular = true

	// The right data is better than a standby's, even if it is stale.
	if hasStaleResult {
		batch.UseStaleAt(c.position)
		return nil
	}

	// No client may get this result: it is of an older release, for example, or it is a null.
	if verdict == leader.Refused {
		return nil
	}

	c.putInto(batch, gather.FromOrigin)
	return nil
}

// useCopy handles another edge's result, which may be stale. It ignores one that must not be served stale.
func (s *Source) useCopy(batch *gather.Results, c candidate) {
	switch {
	case c.response.Reuse.TTL > 0:
		c.putInto(batch, gather.FromPeer)

	// A mirror can take longer than the result's lifetime, and a second fetch would be as slow. Only a soft purge
	// demands one.
	case s.FromMirror && !c.response.Purged():
		c.putInto(batch, gather.FromStaleCopy)

	// The origins may have a fresh result. This one serves if they fail.
	case c.response.Reuse.StaleIfError:
		c.putInto(batch, gather.Missing)
	}
}

// settleDoubtedNull fills in element i if its null may be false and must not be stored. h is the null's header. It
// reports false if the caller is to treat the null like any other result.
//
// A server whose database fails answers batches with nulls, and a mirror passes them on.
func (s *Source) settleDoubtedNull(ctx context.Context, batch *gather.Results, i int, answer *fetch.Answer,
	h http.Header) bool {
	// If the list comes from a mirror, so does each null in it.
	if answer.Response.Header.Get(gather.SourceField) == fromUpstream {
		h.Set(gather.SourceField, fromUpstream)
	}
	if !batch.Doubts(h) {
		return false
	}

	// A result that this node has stored is better than the null, however old it is.
	hadAnswer := batch.UseStoredAnswer(ctx, i)
	if hadAnswer {
		return true
	}

	// The mirror lets caches store this null, so it needs no special treatment.
	if !strings.Contains(h.Get("Cache-Control"), "no-store") {
		return false
	}

	// A standby with other data cannot tell what does not exist.
	verdict := s.Judge(answer.Source, h, true)
	if verdict == leader.Refused {
		return false
	}

	// The cache would reject the null, and the whole batch would be fetched again. The client gets it without the cache.
	null := &httpcache.Response{Entry: &store.Response{Status: http.StatusOK, Header: h}}
	batch.Put(i, null, true, gather.FromOrigin)
	return true
}
