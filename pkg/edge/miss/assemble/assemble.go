// Package assemble is an edge's side of package gather. It gets the missing elements of a batch in these steps:
//
//	neighbours.go  queries the stores of near nodes
//	fetch.go       asks the sources for the remaining elements
//	adopt.go       stores each result, and decides whether the batch may use it
//	response.go    gives the joined response the header that an origin would
//
// # Words
//
// A neighbour is a sibling or a node of a near region; only its store is queried. The sources are the origins or edges
// that [Source.Send] asks afterwards. The type [Source] is neither: it is named after the [gather.Source] for which it
// fetches. A responder is the neighbour or source that has sent a list. An answer is its HTTP response.
//
// A list holds one result for each element. A null is the result for an unknown ID; its body is empty. A list is cut if
// its responder has ended it on purpose at [elements.MaxBytes], and says so. A list that breaks off is a failure.
//
// An element is missing until it has the result that the client will get. Meanwhile it may have a fallback: a stale
// result, which serves if no source has a better one.
//
// The ordinary response is what an origin sends to a client for the whole batch. [Other] brings one, or an error
// response in its place. [gather.ErrWhole] brings none, and tells the caller to send the batch again, unsplit.
//
// Other data is data that differs from the catalogue's, such as another release. [leader.Verdict] tells the cases.
//
// # Decisions
//
// Assembly replaces the fetch of a batch, not its lookup. The cache therefore stores and collapses whole batches as it
// does other requests, and a repeated batch costs one lookup.
//
// A null that has passed a mirror is doubted. A batch with such a null is not stored whole.
package assemble

import (
	"net/http"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// fromUpstream is the value of [header.Source] in a mirror's responses. It marks one response, whereas
// [Source.FromMirror] comes from the catalogue. An offline mirror sets it too, although its catalogue names no server.
const fromUpstream = "upstream"

// Other is the error for a source's response that applies to the whole batch. The caller closes it.
type Other struct{ Answer *fetch.Answer }

func (o *Other) Error() string { return "assemble: no elements from " + o.Answer.Source.Name }
func (o *Other) Close() error  { return o.Answer.Response.Body.Close() }

// NewJob describes a batch for the engine. fromMirror means that an origin may wait for another server.
func NewJob(engine *gather.Engine, catalogue *leader.Version, batch *elements.Batch, whole *httpcache.Request,
	fromMirror bool) *gather.Job {
	return &gather.Job{Engine: engine, Batch: batch, Request: whole, Release: catalogue.Index.Catalogue().Release,
		Key:    func(target, accept string) string { return catalogue.Keys.Get(batch.Get, target, accept) },
		Doubts: func(h http.Header) bool { return fromMirror || h.Get(header.Source) == fromUpstream }}
}

// Source is one attempt to get the missing elements of a batch.
type Source struct {
	Outgoing fetch.Request // the request that would fetch the whole batch
	Deadline time.Time

	Network       *fetch.Client
	Neighbours    []fetch.Source // only their stores are queried
	NeighbourWait time.Duration  // for all of them together, including their bodies, in each call of Fetch

	// Send returns the first response of the sources that supply the remaining elements.
	Send httpcache.Sender
	// Judge is [leader.Keeper.Judge] for an element.
	Judge func(source fetch.Source, h http.Header, absence bool) leader.Verdict
	// Strict is [leader.Keeper.MustNotMix]. It reports whether a responder's results with other data must stay out of
	// the batch.
	Strict func(fetch.Source) bool
	// Refuse builds the error for an answer that lacks usable elements. otherData says that an origin has sent results
	// with other data.
	Refuse func(_ *fetch.Answer, otherData bool) error
	// StaysOffDisk reports whether a responder's results are stored only in the tiers above the disk.
	StaysOffDisk func(responder fetch.Source) bool

	Whole      bool // the batch is for a client, who can use the ordinary response; false if it is for another edge
	FromMirror bool // an origin is a mirror, and may wait for another server
	InOutage   bool // stale elements come before Send, if they complete the batch
}

// WithMode returns a copy of h in which [header.Elements] is mode.
func WithMode(h http.Header, mode string) http.Header {
	h = h.Clone()
	h.Set(header.Elements, mode)
	return h
}
