package edge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/assemble"
	"mirrornet/pkg/edge/internal/catalogue"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/elements"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/rfc9111"
)

// minNeighbourWait is the shortest timeout for a query to other nodes' stores.
const minNeighbourWait = 100 * time.Millisecond

// batchPlan is the part of a plan for a POST whose elements may be cached separately. Fetches on other goroutines
// use it too.
type batchPlan struct {
	catalogue *catalogue.Version
	request   apispec.Request
	mode      string      // another edge's [elements.Field], or ""
	whole     atomic.Bool // splitting has failed
	queried   atomic.Bool // the neighbours have been queried
	split     atomic.Pointer[assemble.Split]
}

// planBatch sets p.batch if the catalogue allows splitting. The body is not parsed before a miss.
func (p *plan) planBatch(current *catalogue.Version, req apispec.Request) {
	if !elements.Declared(req) {
		return
	}
	p.batch = &batchPlan{catalogue: current, request: req}
	if p.exchange.hops > 0 {
		p.batch.mode = p.incoming.Header.Get(elements.Field)
	}
	p.batch.whole.Store(p.batch.mode == elements.None || rfc9111.Request{Header: p.ClientHeader}.NoStore())
}

// elementsJob returns a job without sources, which can only read the store. ok is false if p has no elements.
func (p *plan) elementsJob(out fetch.Request) (job assemble.Job, ok bool) {
	b := p.batch
	if b == nil {
		return job, false
	}

	job = assemble.Job{Batch: elements.Split(b.catalogue.Index, b.request, elements.Fields(p.Body)),
		Keys: b.catalogue.Keys, Request: &p.Request, Outgoing: out}
	return job, job.Batch != nil
}

// hasAllElements reports whether the store has each element of a batch that may be split.
func (p *plan) hasAllElements(ctx context.Context) bool {
	if p.batch == nil || p.batch.whole.Load() {
		return false
	}

	job, ok := p.elementsJob(fetch.Request{})
	return ok && p.planner.assembler.HasAll(ctx, job)
}

// batchJob returns the job that gets the elements from sources. ok is false if the batch cannot be split.
func (p *plan) batchJob(sources []fetch.Source, out fetch.Request) (job assemble.Job, ok bool) {
	b, x := p.batch, p.exchange
	if b.whole.Load() {
		return job, false
	}

	job, ok = p.elementsJob(out)
	job.Sources, job.Send = sources, p.send
	job.Admits, job.Strict = p.dataset.catalogue.View().Admits, p.dataset.catalogue.MustNotMix

	// A sibling that owns the batch queries the neighbours itself.
	if len(sources) > 0 && sources[0].Kind != fetch.Sibling && x.hops < fetch.MaxHops && p.AcceptsCaches() &&
		!b.queried.Swap(true) {
		nodes, originRTT := x.snapshot.Neighbours(apispec.ClassOf(p.Target), sources[0])
		job.NeighbourWait = min(max(minNeighbourWait, originRTT/2), out.Total/4)
		job.Neighbours = slices.DeleteFunc(nodes, func(n fetch.Source) bool {
			return n.Name == x.hop.Node || n.Name == sources[0].Name
		})
	}
	return job, ok
}

// fetchBatch is like [fetch.Client.Do], but sends only the elements that no store has.
func (p *plan) fetchBatch(ctx context.Context, sources []fetch.Source, r fetch.Request) (*fetch.Answer, error) {
	began := time.Now()
	p.batch.split.Store(nil)
	if job, ok := p.batchJob(sources, r); ok {
		job.Whole = true
		if answer, err := p.joinBatch(ctx, job); !errors.Is(err, assemble.ErrWhole) {
			return answer, err
		}
	}
	p.batch.whole.Store(true)
	r.Header, r.Total = assemble.WithMode(r.Header, elements.None), max(1, r.Total-time.Since(began))
	return p.send(ctx, sources, r)
}

func (p *plan) joinBatch(ctx context.Context, job assemble.Job) (*fetch.Answer, error) {
	a, err := p.planner.assembler.Gather(ctx, job)
	if err != nil {
		return nil, err
	}
	defer a.Close()
	if a.Other != nil {
		return a.Other, nil
	}
	answer, err := a.Join()
	if err == nil {
		p.noteSplit(a.Split)
	}
	return answer, err
}

func (p *plan) noteSplit(s assemble.Split) {
	p.batch.split.Store(&s)
	p.planner.metrics().BatchElements(s.Store, s.Peer, s.Origin, s.Stale)
}

// describe returns f, or a copy whose Cache-Status tells the sources of the elements. b may be nil.
func (b *batchPlan) describe(f *httpcache.Response) *httpcache.Response {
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

// serveElements handles another edge's request for separate results. It reports whether it has responded.
func (srv *apiServer) serveElements(w http.ResponseWriter, r *http.Request, x *exchange, p *plan, early *interim) bool {
	mode := p.batch.mode
	if mode != elements.Stored && (p.Overloaded || mode != elements.Whole && mode != elements.Part) {
		return false
	}
	p.BeforeFetch()
	stages := p.Stages(true)
	st := stages[len(stages)-1] // the parent and the origins
	job, ok := p.batchJob(slices.Concat(st.Nodes, st.Origins), fetch.Request{Method: p.Method, Header: p.Header,
		Repeatable: true, Client: p.Client, Total: cmp.Or(st.Timeout, p.Patience, srv.timeout())})
	var a *assemble.Assembly
	err := assemble.ErrWhole
	if job.StoredOnly = mode == elements.Stored; ok {
		if a, err = srv.planner.assembler.Gather(r.Context(), job); err == nil {
			defer a.Close()
		}
	}
	if errors.Is(err, assemble.ErrWhole) && mode == elements.Whole {
		p.batch.whole.Store(true)
		return false
	}
	early.end()
	switch {
	case errors.Is(err, assemble.ErrWhole):
		elements.Decline(w)
	case err != nil:
		srv.responder.fail(w, r, err)
	case a.Other != nil:
		srv.responder.relay(w, r, x, a.Other, "uri-miss", nil)
	default:
		p.noteSplit(a.Split)
		f := p.batch.describe(&httpcache.Response{Fwd: "uri-miss"})
		x.outcome.Cache = cmp.Or(f.Fwd, "hit")
		w.Header().Set("Cache-Status", rfc9111.CacheStatus{Cache: srv.node(), Hit: f.Hit, Fwd: f.Fwd,
			Detail: f.Detail}.String())
		w.Header()["Via"] = srv.responder.via(r)
		a.Respond(w)
	}
	return true
}
