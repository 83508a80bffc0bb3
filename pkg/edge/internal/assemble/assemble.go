// Package assemble is an edge's side of package gather. It gets the missing elements of a batch in these steps:
//
//	neighbours.go  queries the stores of near nodes
//	fetch.go       asks the sources for the remaining elements
//	adopt.go       stores each result, and decides whether the batch may use it
//	response.go    gives the joined response the header that an origin would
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

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/cache/gather"
	"mirrornet/pkg/internal/cache/httpcache"
)

// fromUpstream is the value of [gather.SourceField] in a mirror's responses. It also marks those of an offline mirror,
// whose catalogue names no upstream server.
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
		Doubts: func(h http.Header) bool { return fromMirror || h.Get(gather.SourceField) == fromUpstream }}
}

// Source is one attempt to get the missing elements of a batch.
type Source struct {
	Outgoing fetch.Request // the request that would fetch the whole batch
	Deadline time.Time

	Network       *fetch.Client
	Neighbours    []fetch.Source // only their stores are queried
	NeighbourWait time.Duration

	// Send returns the first response of the sources that supply the remaining elements.
	Send httpcache.Sender
	// Judge is [leader.Keeper.Judge] for an element.
	Judge func(source fetch.Source, h http.Header, absence bool) leader.Verdict
	// Strict reports whether a source must not add elements with other data. The batch is then forwarded whole.
	Strict func(fetch.Source) bool
	// Refuse returns the error for a response that lacks elements.
	Refuse func(_ *fetch.Answer, otherData bool) error

	Whole      bool // a source may send the ordinary response if no element is known
	FromMirror bool
	InOutage   bool // stale elements come before Send, if they complete the batch
}

// WithMode returns a copy of h in which [elements.Field] is mode.
func WithMode(h http.Header, mode string) http.Header {
	h = h.Clone()
	h.Set(elements.Field, mode)
	return h
}
