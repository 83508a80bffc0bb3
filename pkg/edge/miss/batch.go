package miss

import (
	"context"
	"fmt"
	"net/http"
	"sync/atomic"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/batch/gather"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/leader"
	"mirrornet/pkg/edge/miss/assemble"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/rfc9111"
)

// Batch is the state of a POST whose elements may be cached separately. Fetches on other goroutines use it too.
type Batch struct {
	catalogue *leader.Version
	request   apispec.Request
	mode      batchMode

	unsplit    atomic.Bool                  // it must not be split, or splitting has failed
	queried    atomic.Bool                  // the neighbours have been queried
	provenance atomic.Pointer[gather.Split] // counts the elements by source; nil unless the response consists of them
}

// batchMode is what another edge asks for in [header.Elements].
//
//	mode             the sender wants                   if this node cannot split the batch, the sender gets
//	(empty)          the ordinary response              that response
//	elements.None    the same, and has failed to split  that response; this node does not try to split
//	elements.Whole   the elements of a client's batch   the ordinary response
//	elements.Part    the elements that it lacks         [ErrDeclined]
//	elements.Stored  what this node's store has fresh   [ErrDeclined]
//
// "Whole" says that the request has all IDs of the client's batch. It is None that asks for an unsplit response.
type batchMode string

// NewBatch returns nil unless the catalogue allows splitting. It does not parse the body.
func NewBatch(current *leader.Version, req apispec.Request, client http.Header, fromEdge bool) *Batch {
	if !elements.Declared(req) {
		return nil
	}

	b := &Batch{catalogue: current, request: req}
	if fromEdge {
		b.mode = batchMode(client.Get(header.Elements))
	}

	// The other edge has failed to split the batch, so this node need not try.
	if b.mode == elements.None {
		b.unsplit.Store(true)
		return b
	}

	// Splitting stores each element, which the client may have forbidden.
	b.unsplit.Store(rfc9111.Request{Header: client}.NoStore())
	return b
}

// splits reports whether the elements are fetched separately. b may be nil.
func (b *Batch) splits() bool { return b != nil && !b.unsplit.Load() }

func (b *Batch) fingerprints() apispec.Fingerprints {
	return b.catalogue.Index.Catalogue().Fingerprints
}

// WantsElements reports whether another edge asks for separate results. b may be nil.
func (b *Batch) WantsElements() bool {
	if b == nil {
		return false
	}

	switch b.mode {
	case elements.Whole, elements.Part, elements.Stored:
		return true
	}
	return false
}

// noteProvenance records where the elements have come from, for Cache-Status and for the metrics.
func (m *miss) noteProvenance(s gather.Split) {
	m.Batch.provenance.Store(&s)
	m.Metrics.BatchElements(s.Store, s.Peer, s.Origin, s.Stale)
}

// describe returns resp, or a copy whose Cache-Status tells the sources of the elements. b and resp may be nil.
func (b *Batch) describe(resp *httpcache.Response) *httpcache.Response {
	if b == nil || resp == nil {
		return resp
	}

	// The client gets a stored copy of the whole batch, whatever an attempt has made of the elements.
	if resp.FromStore {
		return resp
	}

	// The batch was fetched unsplit, or another client's request has fetched it.
	counts := b.provenance.Load()
	if counts == nil {
		return resp
	}

	described := *resp // other clients share resp
	described.Detail = fmt.Sprintf("elements: %d store + %d peer + %d origin", counts.Store, counts.Peer, counts.Origin)

	switch {
	// One stale element makes the whole response stale.
	case counts.Stale > 0:
		described.Fwd = "stale"
		described.FwdStatus = 0
		described.Detail = fmt.Sprintf("%s + %d stale", described.Detail, counts.Stale)

	// This node's store had all elements. For the client, that is a hit.
	case counts.Peer+counts.Origin == 0:
		described.Hit = true
		described.Fwd = ""
		described.FwdStatus = 0
		described.Stored = false

	// The store had some elements, and the others were fetched.
	case counts.Store > 0:
		described.Fwd = "partial"
	}
	return &described
}

// readElements looks up the elements of the request. One that is only stored stale has its copy, but counts as missing.
// The result is nil if the body cannot be split. The caller closes it.
func (m *miss) readElements(ctx context.Context, req *httpcache.Request) *gather.Results {
	job := m.newJob(req)
	if job == nil {
		return nil
	}
	return job.Read(ctx)
}

// newJob splits the body of the request. It returns nil if that is not possible.
func (m *miss) newJob(req *httpcache.Request) *gather.Job {
	b := m.Batch
	if b == nil {
		return nil
	}

	list := elements.Split(b.catalogue.Index, b.request, elements.Fields(req.Body))
	if list == nil {
		return nil
	}
	return assemble.NewJob(&m.batches, b.catalogue, list, req, m.fromMirror)
}

// allStored returns the argument of [Caller.AwaitTurn]: a function that reports whether each element of a batch is
// stored, fresh or stale. Such a batch must not queue behind the client's requests to a slow server.
func (m *miss) allStored() func(context.Context) bool {
	// Only a mirror waits for a slow server.
	if !m.fromMirror {
		return nil
	}

	// A batch that is fetched unsplit needs a source in any case.
	if !m.Batch.splits() {
		return nil
	}

	return func(ctx context.Context) bool {
		stored := m.readElements(ctx, m.Request.Request)
		defer stored.Close()

		return stored != nil && stored.Freshness() != httpcache.Nothing
	}
}
