package miss

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/assemble"
	"mirrornet/pkg/edge/internal/leader"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
)

// minNeighbourWait is the shortest timeout for a query to other nodes' stores.
const minNeighbourWait = 100 * time.Millisecond

// Batch is the state of a POST whose elements may be cached separately. Fetches on other goroutines use it too.
type Batch struct {
	catalogue *leader.Version
	request   apispec.Request
	mode      string      // another edge's [elements.Field], or ""
	whole     atomic.Bool // it must not be split, or splitting has failed
	queried   atomic.Bool // the neighbours have been queried
	split     atomic.Pointer[assemble.Split]
}

// NewBatch returns nil unless the catalogue allows splitting. It does not parse the body.
func NewBatch(current *leader.Version, req apispec.Request, client http.Header, fromEdge bool) *Batch {
	if !elements.Declared(req) {
		return nil
	}

	b := &Batch{catalogue: current, request: req}
	if fromEdge {
		b.mode = client.Get(elements.Field)
	}
	b.whole.Store(b.mode == elements.None || rfc9111.Request{Header: client}.NoStore())
	return b
}

// splits reports whether the elements are fetched separately. b may be nil.
func (b *Batch) splits() bool { return b != nil && !b.whole.Load() }

// WantsElements reports whether another edge asks for separate results. b may be nil.
func (b *Batch) WantsElements() bool {
	return b != nil && (b.mode == elements.Stored || b.mode == elements.Whole || b.mode == elements.Part)
}

// describe returns f, or a copy whose Cache-Status tells the sources of the elements. b may be nil.
func (b *Batch) describe(f *httpcache.Response) *httpcache.Response {
	if b == nil || f.FromStore {
		return f
	}
	s := b.split.Load()
	if s == nil {
		return f
	}

	g := *f
	g.Detail = fmt.Sprintf("elements: %d store + %d peer + %d origin", s.Store, s.Peer, s.Origin)

	switch {
	case s.Stale > 0:
		g.Fwd, g.FwdStatus, g.Detail = "stale", 0, fmt.Sprintf("%s + %d stale", g.Detail, s.Stale)
	case s.Peer+s.Origin == 0:
		g.Hit, g.Fwd, g.FwdStatus, g.Stored = true, "", 0, false
	case s.Store > 0:
		g.Fwd = "partial"
	}
	return &g
}

// storeJob returns a job without sources, which can only read the store. ok is false if the request has no elements.
func (m *miss) storeJob(p *httpcache.Request, out fetch.Request) (job assemble.Job, ok bool) {
	b := m.Batch
	if b == nil {
		return job, false
	}

	job = assemble.Job{Batch: elements.Split(b.catalogue.Index, b.request, elements.Fields(p.Body)),
		Catalogue: b.catalogue, Request: p, Outgoing: out, FromMirror: m.fromMirror}
	return job, job.Batch != nil
}

// allStored returns the argument of [Caller.AwaitTurn]. A batch of stored elements must not queue behind the client's
// requests to a slow server.
func (m *miss) allStored() func(context.Context) bool {
	if !m.fromMirror || !m.Batch.splits() {
		return nil
	}

	return func(ctx context.Context) bool {
		job, ok := m.storeJob(m.Request.Request, fetch.Request{})
		return ok && m.assembler.HasAll(ctx, job)
	}
}

// gather gets the elements from the store and from the sources of an attempt. The error is [assemble.ErrWhole] if the
// batch cannot be split. See [assemble.Job.Whole] for allowWhole.
func (m *miss) gather(ctx context.Context, at attempt, p *httpcache.Request, out fetch.Request,
	allowWhole bool) (*assemble.Assembly, error) {
	if !m.Batch.splits() && at.kind != staleElements { // they also replace a batch that has failed as a whole
		return nil, assemble.ErrWhole
	}
	job, ok := m.storeJob(p, out)
	if !ok {
		return nil, assemble.ErrWhole
	}

	job.Sources, job.Whole = at.sources, allowWhole
	job.Judge, job.Strict = m.judge, m.Catalogue.MustNotMix
	job.Slow, job.Patient = m.Snapshot.Slow, m.patience > 0
	job.UseStale = m.Snapshot.Down || at.kind == staleElements
	job.Send = func(ctx context.Context, out fetch.Request) (*fetch.Answer, error) {
		return m.send(ctx, at, out)
	}

	// A sibling that owns the batch queries the neighbours itself.
	mayQuery := len(at.sources) > 0 && at.kind != sibling && m.Hops < fetch.MaxHops && m.AcceptsCaches()
	if mayQuery && !m.Batch.queried.Swap(true) {
		nodes, originRTT := m.Snapshot.Neighbours(m.class, at.sources[0])
		job.NeighbourWait = min(max(minNeighbourWait, originRTT/2), out.Total/4)
		job.Neighbours = slices.DeleteFunc(nodes, func(n fetch.Source) bool {
			return n.Name == m.Sender || n.Name == at.sources[0].Name
		})
	}

	a, err := m.assembler.Gather(ctx, job)

	var lacking *assemble.Incomplete
	switch {
	case !errors.As(err, &lacking):
		return a, err
	case lacking.OtherData:
		return nil, refuse(lacking.Answer, ErrOtherData)
	}
	return nil, refuse(lacking.Answer, errInvalid)
}

// sendBatch is like send, but sends only the elements that no store has, if it can.
func (m *miss) sendBatch(ctx context.Context, at attempt, p *httpcache.Request, out fetch.Request) (*fetch.Answer,
	error) {
	if m.Batch != nil {
		began := time.Now()
		answer, err := m.join(ctx, at, p, out)
		if !errors.Is(err, assemble.ErrWhole) {
			return m.keepStoredResults(ctx, out, answer, err)
		}

		m.Batch.whole.Store(true)
		out.Header, out.Total = assemble.WithMode(out.Header, elements.None), max(1, out.Total-time.Since(began))
	}

	answer, err := m.send(ctx, at, out)
	return m.keepStoredResults(ctx, out, answer, err)
}

// join returns the response that an origin would give to the whole batch.
func (m *miss) join(ctx context.Context, at attempt, p *httpcache.Request, out fetch.Request) (*fetch.Answer, error) {
	m.Batch.split.Store(nil)

	a, err := m.gather(ctx, at, p, out, true)
	if err != nil {
		return nil, err
	}
	defer a.Close()

	if a.Other != nil {
		return a.Other, nil
	}

	answer, err := a.Join()
	if err == nil {
		m.noteSplit(a.Split)
	}
	return answer, err
}

func (m *miss) noteSplit(s assemble.Split) {
	m.Batch.split.Store(&s)
	m.Metrics().BatchElements(s.Store, s.Peer, s.Origin, s.Stale)
}

// ErrDeclined means that a batch cannot be split for another edge.
var ErrDeclined = errors.New("miss: the batch has no separate results")

// Elements serves a request for which [Batch.WantsElements] holds. The reply has Elements, which the caller closes, and
// a Response that only describes their sources. Or it has an Answer that applies to the whole batch. After
// [assemble.ErrWhole], the caller serves the batch like any other.
func (f *Fetcher) Elements(ctx context.Context, r Request) (Reply, error) {
	m := f.newMiss(ctx, r)
	storedOnly := m.Batch.mode == elements.Stored
	if m.overloaded() && !storedOnly {
		return Reply{}, assemble.ErrWhole
	}

	m.Caller.Processing()

	var got Reply
	var err error
	if storedOnly {
		got.Elements, err = m.storedElements(ctx)
	} else {
		got, err = m.walk(ctx, m.sources(true), httpcache.Lookup{}, m.tryElements)
	}

	switch {
	case errors.Is(err, assemble.ErrWhole) && m.Batch.mode == elements.Whole:
		m.Batch.whole.Store(true)
	case errors.Is(err, assemble.ErrWhole):
		err = ErrDeclined
	case got.Elements != nil:
		m.noteSplit(got.Elements.Split)
		got.Response = m.Batch.describe(&httpcache.Response{Fwd: "uri-miss"})
	}
	return got, err
}

func (m *miss) storedElements(ctx context.Context) (*assemble.Assembly, error) {
	job, ok := m.storeJob(m.Request.Request, fetch.Request{})
	if !ok || !m.Batch.splits() {
		return nil, assemble.ErrWhole
	}

	job.StoredOnly = true
	return m.assembler.Gather(ctx, job)
}

// tryElements makes an attempt for another edge. Such requests share the fetches of single elements.
func (m *miss) tryElements(ctx context.Context, at attempt) (Reply, error) {
	out := fetch.Request{Method: m.Method, Header: m.Header, Repeatable: true, Client: m.Client,
		Total: max(1, time.Until(at.deadline))}

	// Elements have their own compression, and an error goes to the other edge as it comes.
	out.Header = out.Header.Clone()
	out.Header.Del("Accept-Encoding")

	a, err := m.gather(ctx, at, m.Request.Request, out, false)
	if err != nil {
		return Reply{}, err
	}

	if a.Other != nil {
		defer a.Close()
		return m.acceptUnread(at, a.Other)
	}
	return Reply{Elements: a}, nil
}
