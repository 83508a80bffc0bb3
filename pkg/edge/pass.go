package edge

import (
	"context"
	"net/http"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/respond"
	"mirrornet/pkg/rfc9111"
)

// pass forwards a request that the cache cannot serve and streams the response to the client.
func (srv *apiServer) pass(w http.ResponseWriter, r *http.Request, x *exchange, p *plan, interim *interim) {
	if p.OnlyIfCached(srv.now()) {
		srv.responder.fail(w, r, &failure{status: http.StatusGatewayTimeout,
			message: "the request has only-if-cached, but it is not cacheable"})
		return
	}
	if p.Overloaded {
		srv.responder.fail(w, r, httpcache.ErrOverloaded)
		return
	}

	ctx, fwd := r.Context(), passReason(r, p)
	turn, err := p.AwaitTurn(ctx)
	if err != nil {
		srv.responder.fail(w, r, err)
		return
	}

	p.BeforeFetch()
	p.Prepare()
	cached, a, err := srv.forward(ctx, x, p, srv.passRequest(r, p))
	turn.Leave(err == nil)
	interim.end()
	if cached == nil && ctx.Err() == nil && (err != nil || httpcache.Unusable(a.Response.StatusCode)) {
		if cached = p.Fallback(); cached != nil && err == nil {
			cached.FwdStatus, cached.Source = a.Response.StatusCode, a.Source.Name
			a.Response.Body.Close()
		}
	}
	switch {
	case cached != nil:
		srv.responder.write(w, r, x, p, httpcache.Result{Response: cached})
	case err != nil:
		srv.responder.fail(w, r, err)
	default:
		if !isRead(r) && !srv.planner.isSafePost(x.dataset, r) {
			srv.planner.invalidate(ctx, x.dataset, r, a.Response)
		}
		srv.responder.relay(w, r, x, a, fwd, srv.record(r, p, a))
	}
}

// passReason returns the fwd parameter of Cache-Status (RFC 9211 §2.2).
func passReason(r *http.Request, p *plan) string {
	switch {
	case !isRead(r):
		return "method"
	case p.HasParts():
		return "partial"
	case p.Strict && p.Key != "" && r.Method == http.MethodGet:
		return "uri-miss"
	}
	return "bypass"
}

func (srv *apiServer) passRequest(r *http.Request, p *plan) fetch.Request {
	req := fetch.Request{Method: p.Method, Target: p.Target, Header: withTrailers(r, p.PassHeader()),
		ContentLength: r.ContentLength, Repeatable: p.repeatable, Interim: p.Interim,
		Client: p.Client, Proto: exchangeOf(r).scheme}
	if !isRead(r) {
		req.Header = respond.SourceTags(req.Header)
	}
	if p.stream != nil && r.ContentLength != 0 {
		req.Body, req.Trailer = requestTrailer(r, p.stream)
	}
	if p.OriginsDown {
		req.Wait = downTimeout
	}
	return req
}

// forward sends req to the origins and, if they fail and req is repeatable, to other regions.
// If the source's response completes a stored partial response, forward returns the combination instead.
func (srv *apiServer) forward(ctx context.Context, x *exchange, p *plan,
	req fetch.Request) (combined *httpcache.Response, a *fetch.Answer, err error) {
	class := apispec.ClassOf(p.Target)
	stage := p.originStage(&p.Request, x.snapshot, x.hops)
	p.preferReplicas(&stage)
	origins := stage.Origins

	regions := x.snapshot.RegionSources(class, p.OwnerKey())
	useRegions := len(regions) > 0 && p.repeatable && x.hops == 0 && req.Body == nil &&
		fetch.KeepsAuthorization(req.Header, regions) && p.KeepsCredentials(regions...)
	if useRegions && !p.HasParts() && x.snapshot.RegionsFirst(class) {
		remote, remoteErr := p.screened(srv.fromRegions(ctx, x.dataset, regions, forRegions(req, regions), nil))
		if remoteErr == nil && (remote.Response.StatusCode < 500 || remote.TimedOut) {
			return nil, remote, nil
		}
		a, err = srv.fromOrigins(ctx, p, origins, req)
		a, err = better(a, err, remote, remoteErr)
		return nil, a, err
	}
	a, err = srv.fromOrigins(ctx, p, origins, req)
	if _, completing := p.MissingRange(); completing && (err != nil || a.Response.StatusCode != http.StatusOK) {
		if combined = srv.cache.Complete(ctx, &p.Request, a); combined != nil {
			return combined, nil, nil
		}
		p.IgnoreParts()
		if req.Header = p.PassHeader(); err == nil {
			a.Response.Body.Close()
			a, err = srv.fromOrigins(ctx, p, origins, req)
		}
	}
	failed := err != nil || httpcache.Unusable(a.Response.StatusCode) && !srv.cache.ClientLimited(a.Response.StatusCode)
	outOfTime := err == nil && a.TimedOut
	if failed && !outOfTime && useRegions && ctx.Err() == nil {
		remote, remoteErr := p.screened(srv.fromRegions(ctx, x.dataset, regions, forRegions(req, regions), nil))
		a, err = better(a, err, remote, remoteErr)
	}
	return nil, a, err
}

func (srv *apiServer) fromOrigins(ctx context.Context, p *plan, origins []fetch.Source,
	req fetch.Request) (*fetch.Answer, error) {
	a, err := p.send(ctx, origins, req)
	if err == nil {
		adaptHeader(a, srv.now())
	}
	return a, err
}

// forRegions adapts a request for other regions.
func forRegions(req fetch.Request, regions []fetch.Source) fetch.Request {
	req.Header = fetch.WithoutCredentials(req.Header, regions)
	req.Wait = 0 // the short timeout only applies to unreachable origins
	return req
}

// better returns the other region's response if it is usable or the only one, or else the origin's. It closes the
// unused response.
func better(a *fetch.Answer, err error, remote *fetch.Answer, remoteErr error) (*fetch.Answer, error) {
	switch {
	case remoteErr != nil:
		return a, err
	case err != nil:
		return remote, nil
	case remote.Response.StatusCode < 500:
		a.Response.Body.Close()
		return remote, nil
	}
	remote.Response.Body.Close()
	return a, nil
}

// record returns a Recorder if the response can be stored, or nil. A POST response that represents its target
// is stored as the response to GET.
func (srv *apiServer) record(r *http.Request, p *plan, a *fetch.Answer) *httpcache.Recorder {
	req := &p.Request
	if p.Strict && r.Method == http.MethodPost && a.Response.StatusCode == http.StatusOK {
		got := rfc9111.Response{Status: http.StatusOK, Header: a.Response.Header,
			RequestTime: a.RequestTime, ResponseTime: srv.now()}
		if rfc9111.AnswersGet(targetOf(r), got) {
			req = &httpcache.Request{Method: http.MethodGet, Header: p.Header, ClientHeader: p.ClientHeader,
				Policy: p.Policy, ByVary: true, Strict: true, Target: p.Target, Since: p.Since, Dataset: p.Dataset}
			srv.cache.SetKey(req, srv.planner.plainKey(r, p.exchange.query)) // after the POST's own invalidation
		}
	}
	return srv.cache.Record(r.Context(), req, a)
}
