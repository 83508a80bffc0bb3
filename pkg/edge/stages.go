package edge

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/httpcache"
)

const (
	// downTimeout limits the wait for origins that are all known to be down. Other regions get the same time,
	// so a client receives an error within two seconds.
	downTimeout = 900 * time.Millisecond
	// downForwardedTimeout replaces downTimeout for a request from another region, which tries several in turn.
	downForwardedTimeout = 200 * time.Millisecond
	// hungWait is the least time that a request has waited if its origins were lost because they hang.
	hungWait = 2 * time.Second
	// outagePoll is how often such a request checks whether other regions can still help.
	outagePoll = 50 * time.Millisecond
)

// Prepare builds the header for sources. A cache hit skips this work.
func (p *plan) Prepare() {
	if p.Header != nil {
		return
	}
	p.Header = p.planner.forwardedHeader(p.incoming, p.exchange)
	if !p.ByVary {
		return
	}
	for _, name := range httpcache.ConditionalHeaders {
		p.Header.Del(name) // evaluated here, against the complete response
	}
	p.Header.Del("X-Forwarded-For") // other clients share the response
	p.Header.Del("Accept-Encoding")
	if coding := p.planner.cache.AcceptEncoding(p.Target); coding != "" {
		p.Header.Set("Accept-Encoding", coding)
	}
}

// BeforeFetch tells a requesting edge that the response will take some time.
func (p *plan) BeforeFetch() { p.exchange.sendProcessing() }

// sendProcessing sends 102 (Processing) to a requesting edge. That edge can then tell a slow origin from a dead node.
func (x *exchange) sendProcessing() {
	if !x.waits {
		return
	}
	x.waits = false
	h := x.meter.Header()
	kept := h.Clone() // the interim response must not carry the final headers
	clear(h)
	x.meter.WriteHeader(http.StatusProcessing)
	for name, v := range kept {
		h[name] = v
	}
}

// Stages lists the sources for a miss: the sibling that owns the key, then near replicas, the parent or shield and the
// origins, then other regions. If the origins are known to fail, or are slower than another region's, other regions
// come first. A request from another edge never goes to a sibling or another region.
func (p *plan) Stages(shared bool) []httpcache.Stage {
	w, hops, class := p.exchange.snapshot, p.exchange.hops, apispec.ClassOf(p.Target)
	origins := p.originStage(&p.Request, w, hops)
	caches := shared && p.AcceptsCaches()

	list := make([]httpcache.Stage, 0, min(3, 1+len(w.Nodes)))
	if caches && hops == 0 && !slices.Contains(w.LostClasses, class) {
		if owner, ok := w.Owner(p.OwnerKey()); ok && p.KeepsCredentials(owner) {
			list = append(list, httpcache.Stage{Kind: httpcache.Sibling, Request: &p.Request,
				Nodes: []fetch.Source{owner}, Origins: origins.Origins})
		}
	}

	if caches {
		origins.Nodes = p.upstreamCaches(class, origins.Origins)
	}
	p.preferReplicas(&origins)

	if hops > 0 {
		return append(list, origins)
	}
	switch regions, ok := regionStage(&p.Request, w, class); {
	case !ok:
		return append(list, origins)
	case w.RegionsFirst(class):
		return append(list, regions, origins)
	default:
		return append(list, origins, regions)
	}
}

// OriginStage returns the origins according to the latest snapshot.
func (p *plan) OriginStage() httpcache.Stage {
	r, w := p.Request, p.dataset.topology.Snapshot()
	r.OriginsDown, r.OriginsSlow = w.Down, w.Slow
	return p.originStage(&r, w, 0)
}

func (p *plan) originStage(r *httpcache.Request, w *topology.Snapshot, hops int) httpcache.Stage {
	class := apispec.ClassOf(r.Target)
	origins, down := w.Origins(class)
	st := httpcache.Stage{Kind: httpcache.Origins, Request: r, Origins: origins, Reachable: w.ReachableOrigins(class)}
	p.allowForPartialReplicas(&st, w, hops)

	switch {
	case hops > 0 && (down || slices.Contains(w.LostClasses, class)):
		st.Timeout = downForwardedTimeout
	case down:
		st.Timeout = downTimeout
	case w.Busy:
		st.StaleTimeout = downTimeout
	}
	return st
}

// regionStage returns the stage for other regions, if any of them may receive the request.
func regionStage(r *httpcache.Request, w *topology.Snapshot, class string) (st httpcache.Stage, ok bool) {
	nodes := w.RegionSources(class, r.OwnerKey())
	if len(nodes) == 0 || !fetch.KeepsAuthorization(r.Header, nodes) {
		return st, false
	}
	remote := *r
	remote.Header = fetch.WithoutCredentials(r.Header, nodes)
	st = httpcache.Stage{Kind: httpcache.Regions, Request: &remote, Nodes: nodes, StaleTimeout: downTimeout}
	if st.WithoutCookie = len(remote.Header["Cookie"]) != len(r.Header["Cookie"]); st.WithoutCookie {
		remote.ClientHeader = r.ClientHeader.Clone() // the response must not be stored as the cookie's variant
		delete(remote.ClientHeader, "Cookie")
	}
	if (w.Down || w.OnlyPartial) && !w.OtherRegionHasOrigin(class) {
		st.Timeout = downTimeout
	}
	return st, true
}

// Do sends a request for the cache.
func (p *plan) Do(ctx context.Context, sources []fetch.Source, r fetch.Request) (*fetch.Answer, error) {
	if slices.ContainsFunc(sources, func(s fetch.Source) bool { return s.Shield }) {
		p.exchange.triedShield.Store(true)
	}
	if p.isPointless(sources) {
		return nil, &fetch.Error{Unsent: true}
	}

	if len(sources) == 0 || sources[0].Kind != fetch.Region {
		return p.do(ctx, sources, r)
	}

	leave, ok := p.dataset.searches.enter(ctx, p.latestOutlook)
	if !ok {
		return nil, cmp.Or[error](context.Cause(ctx), &fetch.Error{Unsent: true})
	}
	defer leave()

	if p.isLateOutage() {
		return p.doWhileUseful(ctx, sources, r)
	}
	return p.do(ctx, sources, r)
}

// doWhileUseful ends the wait for other regions once all of them have reported that they have no origin either.
func (p *plan) doWhileUseful(ctx context.Context, sources []fetch.Source, r fetch.Request) (*fetch.Answer, error) {
	useful, cancel := context.WithCancel(ctx)
	returned, watched := make(chan struct{}), make(chan struct{})

	go func() {
		defer close(watched)
		for !p.isPointless(sources) {
			select {
			case <-returned:
				return
			case <-time.After(outagePoll):
			}
		}
		cancel()
	}()

	answer, err := p.do(useful, sources, r)
	close(returned)
	<-watched

	gaveUp := useful.Err() != nil && ctx.Err() == nil
	if !gaveUp {
		context.AfterFunc(ctx, cancel) // the body is still read under useful
		return answer, err
	}

	if err == nil {
		answer.Response.Body.Close()
	}
	return nil, &fetch.Error{}
}

func (p *plan) do(ctx context.Context, sources []fetch.Source, r fetch.Request) (a *fetch.Answer, err error) {
	r.RegionFailed = p.exchange.triedShield.Load() // other regions follow the shield only if it has failed
	if p.batch != nil {
		a, err = p.fetchBatch(ctx, sources, r)
	} else {
		a, err = p.send(ctx, sources, r)
	}

	if err != nil || p.Method != http.MethodPost {
		return a, err
	}
	return p.keepStoredResults(ctx, a, r)
}

// isLateOutage reports whether a client's origins were lost during its request. Its stages then come from an earlier
// snapshot, so they lack the short timeouts.
func (p *plan) isLateOutage() bool {
	x := p.exchange
	if x.snapshot.Down || x.hops > 0 {
		return false
	}

	latest := p.dataset.topology.Snapshot()
	return latest.Down && !latest.Busy
}

// isPointless reports whether a stage would only prolong the wait of a client whose origins hung during its request.
func (p *plan) isPointless(sources []fetch.Source) bool {
	x := p.exchange
	hung := p.isLateOutage() && p.planner.now().Sub(x.start) >= hungWait
	if !hung || len(sources) == 0 {
		return false
	}

	class := apispec.ClassOf(p.Target)
	if sources[0].Kind == fetch.Region {
		return !p.dataset.topology.Snapshot().OtherRegionHasOrigin(class)
	}

	_, regionsFollow := regionStage(&p.Request, x.snapshot, class) // they include the shield
	return regionsFollow
}
