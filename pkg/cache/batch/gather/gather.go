// Package gather builds the response to a POST batch from its elements, for edges and for mirrors. They pass in how to
// fetch elements, and which absences they doubt.
//
//	keys.go    gives each element its two cache keys
//	stored.go  reads the store
//	gather.go  applies [httpcache.Decide] to the elements
//	fetch.go   fetches the missing ones, once for all batches that want them
//	put.go     gives an element its result, and counts the memory; long.go copes with long results
//	join.go    joins the results, or encodes them for another edge
//	header.go  builds the header of the joined response
//
// An element's result is an answer or an absence. An answer is a 200 response with a body. An absence is a 200 response
// without one, and means that the server does not know the ID. An element is missing until it has the result that the
// client gets. Meanwhile it may hold a stale copy, which is a result that serves only if the fetch fails.
//
// This package only reads the store. [Source.Fetch] stores what it fetches, and chooses the key and the lifetime.
// The cache applies purges when an element is read. After a hard purge it finds nothing, and after a soft one an
// expired result. In both cases only that element is fetched again.
//
// # Decisions
//
// An error response to a GET is never a result, because it does not tell whether a batch omits the element or fails.
// Results that only a batch has, such as "unknown", are stored under a second key.
//
// A server whose database fails answers batches with nulls. A doubted absence therefore yields to a stored answer of
// any age, unless that is purged: a stored one in [Job.Read], and a fetched one in [Results.UseStoredAnswer].
//
// The length of the results has no limit. They are fetched in parts, and a long response is joined while it is sent.
// A stored result for which there is no memory is read a second time. Fetched results must fit into the budget in
// compressed form, or the batch is forwarded whole.
package gather

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/transport/fetch"
	"mirrornet/pkg/transport/trail"
	"mirrornet/pkg/util/limit/budget"
)

// ErrWhole means that the caller must forward the batch as a whole.
var ErrWhole = errors.New("gather: the batch cannot be built from its elements")

// Engine holds the state that all batches share. It is safe for concurrent use.
type Engine struct {
	Cache  *httpcache.Cache
	Budget *budget.Budget

	claims claims
}

// Job describes a batch. It does not change once it is read.
type Job struct {
	*Engine
	Batch   *elements.Batch
	Request *httpcache.Request // of the whole batch
	Release string             // the data release that labels a response whose elements are of several

	// Key returns the cache key of a GET.
	Key func(target, accept string) string
	// BatchOnly means that no result is the response to a GET. An element then has only its second key.
	BatchOnly bool
	// SkipsDisk makes [Job.Read] look only in the tiers above the disk.
	SkipsDisk bool
	// Doubts reports whether an absence with this header may be false.
	Doubts func(http.Header) bool
}

// Source supplies the elements that are not stored.
type Source struct {
	httpcache.Sources
	// Name is equal for sources whose fetches may stand for each other. Two nodes must differ in it, so that they never
	// wait for each other.
	Name string
	// Deadline ends the wait for other batches' fetches.
	Deadline time.Time
	// Merges means that Fetch itself shares the work of identical batches.
	Merges bool
	// Fetch gets the wanted elements, and passes each to [Results.Put]. It is called again for those that
	// it leaves out. An error that is an [io.Closer] is closed if the caller does not get it.
	Fetch func(ctx context.Context, r *Results, wanted []int) error
}

// Provenance says where a result has come from.
type Provenance uint8

const (
	Missing Provenance = iota // the element has no result yet, or only a stale copy
	FromStore
	FromPeer
	FromOrigin
	FromStaleCopy // the client gets the stale copy
)

// Element holds the result for one ID. The body of an absent element is empty.
type Element struct {
	*httpcache.Response // a stale copy or nil, while the element is Missing
	From                Provenance
	BatchOnly           bool // the result belongs to the second key
	Length              int  // of its body; [Results.Put] sets it

	// Get and Second are the requests for the GET's key and the second key. A fetched result is stored under one of them.
	// Both are nil if the GET's key had a fresh answer.
	Get, Second *httpcache.Request

	dropped bool // the result lacks its body, which is read again when it is needed
}

// Results holds the elements of one batch.
type Results struct {
	*Job
	Began        time.Time
	InBackground bool // this is a background revalidation, so no client waits
	state

	reserved atomic.Int64
}

// state is what a fetch changes.
type state struct {
	Elements []Element // one for each of Batch.IDs
	// Answer is the last response of a source, or nil. It is for many elements, and is no result. Its body is closed.
	Answer *fetch.Answer
	// Irregular means that a result does not stand for its element elsewhere, as one of a standby's data.
	Irregular bool
}

// Close returns the memory of the results to the budget. r may be nil.
func (r *Results) Close() {
	if r != nil {
		r.Budget.Release(r.reserved.Swap(0))
	}
}

// Complete gets the missing elements, or uses their stale copies if [httpcache.Decide] says so.
func (r *Results) Complete(ctx context.Context, src Source) error {
	plan := httpcache.Decide(r.Freshness(), src.Sources)
	if r.InBackground || plan.Action == httpcache.Fetch {
		return r.fetchOnce(ctx, src)
	}

	work := httpcache.Work{Outlasts: true}
	work.Fetch = func(ctx context.Context) error { return r.fetchBeside(ctx, src) }
	work.Revalidate = func() {
		detached := r.clone()
		r.Cache.Revalidate(r.Request.Key+"\nelements of "+src.Name, func(ctx context.Context) {
			defer detached.Close()
			Drop(detached.fetchOnce(ctx, src))
		})
	}

	useStored, err := plan.Follow(ctx, work)
	if !useStored {
		return err
	}

	Drop(err)
	r.UseStale()
	return nil
}

// clone returns the results for a background revalidation.
func (r *Results) clone() *Results {
	return &Results{Job: r.Job, InBackground: true, Elements: slices.Clone(r.Elements)}
}

// fetchBeside fetches in the background, and takes the results over unless ctx ends first. A quick failure is a result
// too, so the caller can try its next source.
func (r *Results) fetchBeside(ctx context.Context, src Source) error {
	detached, result := r.clone(), make(chan error)

	started := r.Cache.Background(func(background context.Context) {
		err := detached.fetchOnce(trail.With(background, trail.Of(ctx)), src)

		select {
		case result <- err:
		case <-ctx.Done():
			Drop(err)
			detached.Close()
		}
	})
	if !started {
		return r.fetchOnce(ctx, src)
	}

	select {
	case err := <-result:
		r.state = detached.state
		r.reserved.Add(detached.reserved.Load())
		return err
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Drop closes the error of a fetch, if it holds a response.
func Drop(err error) {
	if response, ok := err.(io.Closer); ok {
		response.Close()
	}
}

// Freshness returns the lowest freshness of the elements. An expired element is never Revalidatable, because an edge
// stores the joined batch, and applies stale-while-revalidate to that.
func (r *Results) Freshness() httpcache.Freshness {
	freshness := httpcache.Fresh
	for _, e := range r.Elements {
		if e.From != Missing {
			continue
		}
		if e.Response == nil {
			return httpcache.Nothing
		}
		freshness = httpcache.Stale
	}
	return freshness
}

// Missing lists the elements that have no result yet.
func (r *Results) Missing() (positions []int) {
	for i, e := range r.Elements {
		if e.From == Missing {
			positions = append(positions, i)
		}
	}
	return positions
}

// StillMissing returns a new list of the wanted elements that have no result yet.
func (r *Results) StillMissing(wanted []int) []int {
	return slices.DeleteFunc(slices.Clone(wanted), func(i int) bool { return r.Elements[i].From != Missing })
}

// UseStale completes the batch with stale copies, if each missing element has one.
func (r *Results) UseStale() bool {
	if r.Freshness() == httpcache.Nothing {
		return false
	}

	for _, i := range r.Missing() {
		r.UseStaleAt(i)
	}
	return true
}

// UseStaleAt completes element i with its stale copy, if it has one.
func (r *Results) UseStaleAt(i int) bool {
	e := &r.Elements[i]
	if e.Response != nil {
		e.From = FromStaleCopy
	}
	return e.Response != nil
}

// Split counts a batch's distinct elements by their provenance.
type Split struct{ Store, Peer, Origin, Stale int }

// Split counts the elements that have a result.
func (r *Results) Split() Split {
	var count [FromStaleCopy + 1]int
	for _, e := range r.Elements {
		count[e.From]++
	}
	return Split{count[FromStore], count[FromPeer], count[FromOrigin], count[FromStaleCopy]}
}
