package miss

import (
	"context"
	"errors"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/transport/fetch"
)

// This file serves another edge's request for the separate elements of a batch. [batchMode] lists what it can ask for.

// ErrDeclined means that a batch cannot be split for another edge.
var ErrDeclined = errors.New("miss: the batch has no separate results")

// Elements serves a request for which [Batch.WantsElements] holds. It returns one of these:
//
//	a reply with Elements   the caller sends and closes them; the reply's Response only describes their sources
//	a reply with an Answer  a source's response that applies to the whole batch
//	[gather.ErrWhole]       the caller serves the batch like any other
//	[ErrDeclined]           the caller says that it has no separate results
//	another error           the sources have failed
func (f *Fetcher) Elements(ctx context.Context, r Request) (Reply, error) {
	m := f.newMiss(ctx, r)

	// A query to the store reaches no source, so neither overload nor a block forbids it.
	if m.Batch.mode == elements.Stored {
		m.Caller.Processing()
		return m.storedElements(ctx)
	}

	// The ordinary way of a miss rejects the request in an overloaded region, and applies an operator's block. A blocked
	// client must not get round that by asking as an edge does.
	if m.overloaded() || m.Block != nil {
		return Reply{}, gather.ErrWhole
	}

	m.Caller.Processing()
	return m.fetchElements(ctx)
}

// storedElements returns the elements that this node has stored. They may be only some, or none. Stale ones count as
// missing, so [assemble.Respond] leaves them out.
func (m *miss) storedElements(ctx context.Context) (Reply, error) {
	if !m.Batch.splits() {
		return Reply{}, ErrDeclined
	}

	stored := m.readElements(ctx, m.Request.Request)
	if stored == nil {
		return Reply{}, ErrDeclined
	}
	return m.replyWith(stored), nil
}

// fetchElements returns all elements, from the store and from the sources.
func (m *miss) fetchElements(ctx context.Context) (Reply, error) {
	got, err := m.walk(ctx, m.sources(shareable), httpcache.Lookup{}, m.tryElements)

	// The ordinary response is of use to the other edge only if it has sent its client's whole batch.
	takesOrdinary := m.Batch.mode == elements.Whole

	if errors.Is(err, gather.ErrWhole) {
		if !takesOrdinary {
			return Reply{}, ErrDeclined
		}

		m.Batch.unsplit.Store(true) // the caller's fetch must not try to split it again
		return Reply{}, err
	}

	// The sources have failed, or one has sent a response for the whole batch.
	if got.Elements == nil {
		return got, err
	}

	// The elements are too long for one list, so the other edge can only get the ordinary response. ErrWhole tells the
	// caller to serve that. Batch.unsplit is not set, so that the response is assembled from these elements.
	if !got.Elements.CanList(m.ClientHeader) {
		got.Elements.Close()
		if !takesOrdinary {
			return Reply{}, ErrDeclined
		}
		return Reply{}, gather.ErrWhole
	}
	return m.replyWith(got.Elements), nil
}

// replyWith returns a reply with the elements, and counts them in the metrics.
func (m *miss) replyWith(results *gather.Results) Reply {
	m.noteProvenance(results.Split())

	reply := Reply{Elements: results}
	reply.Response = m.Batch.describe(&httpcache.Response{Fwd: "uri-miss"})
	return reply
}

// tryElements makes an attempt for another edge. Such requests share the fetches of single elements, and no flight.
func (m *miss) tryElements(ctx context.Context, at attempt) (Reply, error) {
	out := fetch.Request{Method: m.Method, Header: m.Header.Clone(), Repeatable: true, Client: m.Client,
		Total: max(1, time.Until(at.deadline)), ForAPI: true, ForData: true}

	// Elements have their own compression, and an error goes to the other edge as it comes.
	out.Header.Del("Accept-Encoding")

	results, err := m.collect(ctx, at, m.Request.Request, out, forEdge)
	other, isWhole := errors.AsType[*assemble.Other](err)
	if !isWhole {
		return Reply{Elements: results}, err
	}

	// The response is a mirror's copy from before a purge. Only the ordinary way of a miss gets past that.
	if m.Cache.BypassFor(m.Request.Request, out.Header, other.Answer) != nil {
		other.Close()
		return Reply{}, gather.ErrWhole
	}
	return m.acceptUnread(at, other.Answer)
}
