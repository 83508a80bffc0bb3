package assemble

import (
	"bytes"
	"context"
	"net/http"
	"strings"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// This file decides what becomes of each result in a list. The element of a result that is ignored stays missing.

// candidate is a fetched result for a missing element.
type candidate struct {
	elements.Result
	position int                 // of the element in the batch
	response *httpcache.Response // the result as the cache sees it; nil after a hard purge, or if it is not storable
}

// putInto gives the element the result.
func (c candidate) putInto(gathered *gather.Results, from gather.Provenance) {
	gathered.Put(c.position, c.response, c.BatchOnly, from)
}

// keepAsFallback gives the element the result as its fallback. The element stays missing.
func (c candidate) keepAsFallback(gathered *gather.Results) { c.putInto(gathered, gather.Missing) }

// adopt stores the results for missing elements, and fills them in. Its only error is [gather.ErrWhole].
func (s *Source) adopt(ctx context.Context, gathered *gather.Results, answer *fetch.Answer,
	results []elements.Result) error {
	to := gathered.Cache.Store
	if s.StaysOffDisk(answer.Source) {
		to = store.AboveDisk(to)
	}
	to, finish := store.Group(to)
	defer finish()

	adopter := gathered.Cache.NewAdopter(answer, http.StatusOK)
	adopter.StoreIn(to)

	for _, r := range results {
		// A source must not put an ID into the store that nobody has asked for.
		i, inBatch := gathered.Batch.Index(r.ID)
		if !inBatch {
			continue
		}

		// The store or a quicker neighbour has supplied the element.
		element := &gathered.Elements[i]
		if element.From != gather.Missing {
			continue
		}

		// A result without a date of its own is as old as the list.
		if date := answer.Response.Header["Date"]; r.Header["Date"] == nil && date != nil {
			r.Header["Date"] = date
		}

		if len(r.Body) == 0 {
			isSettled := s.settleDoubtedNull(ctx, gathered, i, answer, r.Header)
			if isSettled {
				continue
			}
		}

		// A result that only a batch gives has its own key, so that it never answers the GET request for the same ID.
		request := element.Get
		if r.BatchOnly {
			request = element.Second // has the element's second key, which only batches read
		}

		// The body is copied, or the store would keep the whole list in memory.
		response := adopter.Adopt(ctx, request, r.Header, bytes.Clone(r.Body))
		if err := s.use(gathered, answer.Source, candidate{Result: r, position: i, response: response}); err != nil {
			return err
		}
	}
	return nil
}

// use fills in an element with a result, unless the client must not get it. Its only error is [gather.ErrWhole].
func (s *Source) use(gathered *gather.Results, responder fetch.Source, c candidate) error {
	switch {
	case c.response == nil:
		return reject(responder)
	case c.response.OtherData:
		return s.useOtherData(gathered, responder, c)
	case responder.Kind.Edge():
		s.useCopy(gathered, c)
	default:
		c.putInto(gathered, gather.FromOrigin)
	}
	return nil
}

// reject returns the error, if any, for a result that is purged or not storable, or has the leading origin's new data.
func reject(responder fetch.Source) error {
	// The other edge may be behind or ahead of this one in its purges or its data. A later source can supply the element.
	if responder.Kind.Edge() {
		return nil
	}

	// No source knows better than an origin, so the client gets its response to the whole batch.
	return gather.ErrWhole
}

// useOtherData handles a result whose data is not that of the catalogue. The cache has not stored it. The batch gets
// such a result only from a standby origin, and only if the element has no fallback and [Source.Strict] allows it.
func (s *Source) useOtherData(gathered *gather.Results, responder fetch.Source, c candidate) error {
	isNull := len(c.Body) == 0
	verdict := s.Judge(responder, c.response.Entry.Header, isNull)

	// The leading origin's data may have changed. Its new elements must not join the stored old ones.
	isLeadersData := verdict == leader.Expected || verdict == leader.Changed
	if isLeadersData {
		return reject(responder)
	}

	// From here on, the result has a standby's data, or is refused. Without a fallback, the element needs the responder's
	// data. If that must not be mixed with the other elements, the batch is sent unsplit. This holds for an edge too.
	hasFallback := gathered.Elements[c.position].Response != nil
	if !hasFallback && s.Strict(responder) {
		return gather.ErrWhole
	}

	// The other edge is behind or ahead of this one. A later source can supply the element.
	if responder.Kind.Edge() {
		return nil
	}

	// The joined response is not stored, so that clients get the right data again once the leading origin is back.
	gathered.Irregular = true

	// The right data is better than a standby's, even if it is stale.
	if hasFallback {
		gathered.UseStaleAt(c.position)
		return nil
	}

	// No client may get this result: it is of an older release, for example, or a standby's null. The element stays
	// missing, so [Source.takeResults] refuses the answer.
	if verdict == leader.Refused {
		return nil
	}

	c.putInto(gathered, gather.FromOrigin)
	return nil
}

// useCopy handles another edge's result, which may be stale. It ignores one that must not be served stale.
func (s *Source) useCopy(gathered *gather.Results, c candidate) {
	isSoftPurged := c.response.Purged()

	switch {
	case c.response.Reuse.TTL > 0:
		c.putInto(gathered, gather.FromPeer)

	// A mirror's server can be so slow that a result is stale when it arrives. A second fetch would be as slow, so the
	// result serves, unless an operator has purged it softly.
	case s.FromMirror && !isSoftPurged:
		c.putInto(gathered, gather.FromStaleCopy)

	// The origins may have a fresh result. This one serves if they fail.
	case c.response.Reuse.StaleIfError:
		c.keepAsFallback(gathered)
	}
}

// settleDoubtedNull handles a null for element i, with the header h. A null that has passed a mirror is doubted,
// because a server whose database fails answers batches with nulls. Unless the null is settled, the caller adopts it
// like any other result.
//
//	the null is                                 the element gets    settled
//	not doubted                                 nothing yet         no
//	doubted, and a real result is stored        that stored result  yes
//	doubted, and storable or refused by Judge   nothing yet         no
//	doubted, with no-store                      the null            yes
func (s *Source) settleDoubtedNull(ctx context.Context, gathered *gather.Results, i int, answer *fetch.Answer,
	h http.Header) (isSettled bool) {
	// If the list comes from a mirror, so does each null in it.
	if answer.Response.Header.Get(header.Source) == fromUpstream {
		h.Set(header.Source, fromUpstream)
	}
	if !gathered.Doubts(h) {
		return false
	}

	// A result that this node has stored is better than the null, however old it is.
	hasStoredResult := gathered.UseStoredAnswer(ctx, i)
	if hasStoredResult {
		return true
	}

	// The mirror lets caches store this null, so it needs no special treatment.
	if !strings.Contains(h.Get("Cache-Control"), "no-store") {
		return false
	}

	// A standby with other data cannot tell what does not exist, so the client must not get its null. [Source.use] sees
	// to that: in useOtherData if the cache finds other data in the null, and otherwise in reject, for its no-store.
	verdict := s.Judge(answer.Source, h, true)
	if verdict == leader.Refused {
		return false
	}

	// The cache would reject the null for its no-store, and the client would wait for a further fetch. So the null
	// bypasses the cache and its check for purges. It counts as an origin's result, even if an edge has passed it on.
	null := &httpcache.Response{Entry: &store.Response{Status: http.StatusOK, Header: h}}
	const batchOnly = true
	gathered.Put(i, null, batchOnly, gather.FromOrigin)
	return true
}
