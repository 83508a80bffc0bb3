// Package assemble builds the response to a POST batch from its elements. It reads the store (stored.go), fetches
// the missing elements (claims.go, fetch.go) and joins the results (response.go).
//
// # Decisions
//
// Assembly replaces the fetch of a batch, not its lookup. The cache therefore stores and collapses whole batches as it
// does other requests, and a repeated batch costs one lookup.
//
// An error response to a GET is never used, because it does not tell whether a batch omits the element or fails.
// Results that only a batch has, such as "unknown", are stored under a second key.
//
// A server whose database fails answers batches with nulls. A null that has passed a mirror therefore yields to any
// stored answer (nulls.go), and a batch with such a null is not stored whole.
package assemble

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
)

// ErrWhole means that the caller must forward the batch as a whole.
var ErrWhole = errors.New("assemble: the batch cannot be built from its elements")

// Incomplete is the error after a source's response has lacked some elements.
type Incomplete struct {
	Answer    *fetch.Answer // its body is closed
	OtherData bool          // the source is a standby with other data
}

func (e *Incomplete) Error() string {
	return "assemble: elements are missing from " + e.Answer.Source.Name
}

// Assembler holds the state that all batches share. It is safe for concurrent use.
type Assembler struct {
	Cache   *httpcache.Cache
	Fetcher *fetch.Client

	claims claims
}

// Job describes one attempt to get a batch's elements.
type Job struct {
	Batch     *elements.Batch
	Catalogue *leader.Version
	Request   *httpcache.Request // of the whole batch
	Outgoing  fetch.Request      // the request that would fetch the whole batch

	Neighbours    []fetch.Source // only their stores are queried
	NeighbourWait time.Duration
	Sources       []fetch.Source // they supply the remaining elements
	// Send returns the first response of Sources.
	Send httpcache.Sender
	// Judge is [leader.Keeper.Judge] for an element.
	Judge func(source fetch.Source, h http.Header, absence bool) leader.Verdict
	// Strict reports whether a source must not add elements with other data. The batch is then forwarded whole.
	Strict func(fetch.Source) bool
	// Whole lets a source send the ordinary response if no element is known.
	Whole bool
	// StoredOnly accepts an incomplete result and contacts no other server.
	StoredOnly bool

	// UseStale prefers stale elements to Sources, if they complete the batch.
	UseStale bool

	FromMirror bool // an origin may wait for another server
	Patient    bool // such an origin has a longer timeout
	Slow       bool // the origins are known to be slow

	refresh bool // no client waits for the result
}

// Split counts a batch's distinct elements by their source.
type Split struct{ Store, Peer, Origin, Stale int }

// Assembly holds the elements of one batch.
type Assembly struct {
	Split Split
	// Other, if not nil, is a source's response that applies to the whole batch. The caller closes its body.
	Other *fetch.Answer

	*Assembler
	job      Job
	slots    []slot        // one for each of Batch.IDs
	answer   *fetch.Answer // from Job.Sources, or nil; its body is closed
	summary  summary       // of the slots that are prepared
	standby  bool          // a standby has sent elements with other data, so the batch must not be stored
	unstored bool          // an element is marked no-store, so the batch is too
	began    time.Time
	deadline time.Time
	size     atomic.Int64 // of the bodies in slots
	reserved atomic.Int64 // from the cache's budget
}

// slot holds one element.
type slot struct {
	// get and second are the requests under which a fetched result is stored. Both are nil after a hit.
	// second is for a result that only a batch has.
	get, second *httpcache.Request
	found       *httpcache.Response // a stale response, unless the state is done
	batchOnly   bool                // found belongs to second
	state       state
	prepared    bool
	body        []byte // of found, once the slot is prepared
}

type state uint8

const (
	missing state = iota
	awaited       // another batch is fetching the element
	done
)

// Gather collects the elements. Unless it fails, the caller closes the Assembly.
func (as *Assembler) Gather(ctx context.Context, job Job) (*Assembly, error) {
	a := as.newAssembly(job)
	err := a.readStore(ctx, a.positions(missing))

	if err == nil && a.mayServeStale() {
		a, err = a.refreshOrUseStale(ctx)
	}
	if err == nil {
		err = a.finish(ctx)
	}

	if err != nil {
		a.Close()
		return nil, err
	}
	return a, nil
}

func (as *Assembler) newAssembly(job Job) *Assembly {
	return &Assembly{Assembler: as, job: job, slots: make([]slot, len(job.Batch.IDs)), began: as.Cache.Settings().Now(),
		deadline: time.Now().Add(job.Outgoing.Total)}
}

// finish fetches the missing elements, and prepares all.
func (a *Assembly) finish(ctx context.Context) error {
	if !a.job.StoredOnly && !a.complete() {
		var preparing sync.WaitGroup
		known := a.positions(done)
		preparing.Go(func() { // while the sources work
			_ = a.prepare(known) // the second call finds an error again
			a.job.Batch.PrepareJoin()
		})
		err := a.fetchOnce(ctx)
		preparing.Wait()
		if err != nil || a.Other != nil {
			return err
		}
	}
	return a.prepare(a.positions(done))
}

// Close releases the reserved memory.
func (a *Assembly) Close() { a.Cache.Budget.Release(a.reserved.Swap(0)) }

// reserve accounts for n bytes of results and for their copy in the response.
func (a *Assembly) reserve(n int64) bool {
	if !a.Cache.Budget.Reserve(2*n, a.reserved.Load()/2+n) {
		return false
	}
	a.reserved.Add(2 * n)
	return true
}

func (a *Assembly) complete() bool { return len(a.positions(missing)) == 0 }

// positions lists the elements that are in a state.
func (a *Assembly) positions(s state) (list []int) {
	for i := range a.slots {
		if a.slots[i].state == s {
			list = append(list, i)
		}
	}
	return list
}

// WithMode returns a copy of h in which [elements.Field] is mode.
func WithMode(h http.Header, mode string) http.Header {
	h = h.Clone()
	h.Set(elements.Field, mode)
	return h
}
