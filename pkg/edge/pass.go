package edge

import (
	"bytes"
	"errors"
	"net/http"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/respond"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/protocol/rfc9111"
	"mirrornet/pkg/transport/fetch"
)

// pass serves a request for which the cache has and fetches no whole response. That is a range, or a request that is
// forwarded as it is.
func (srv *apiServer) pass(w http.ResponseWriter, r *http.Request, ex *exchange, p *plan, stored httpcache.Lookup,
	interim *interim) {
	fwd := passReason(r, p)

	got, err := miss.Reply{}, httpcache.ErrPass
	if !p.asItIs && ex.dataset.cache.UsesParts(r.Context(), &p.Request, stored) {
		got, err = srv.readParts(r, ex, p, stored)
	}
	if errors.Is(err, httpcache.ErrPass) {
		got, err = srv.forward(r, ex, p, stored)
	}

	if err == nil && got.Answer == nil {
		srv.findSiteCORS(r, ex, p, cachedFile(got.Response))
	} else if err == nil {
		srv.findSiteCORS(r, ex, p, relayedFile(got.Answer))
	}
	interim.end()
	p.Htslib.Answered()

	switch {
	case err != nil:
		srv.responder.fail(w, r, err)
	case got.Answer == nil:
		defer got.Close()
		srv.responder.write(w, r, ex, p, got.Result)
	default:
		if !isRead(r) && !srv.planner.isSafePost(ex.dataset, r) {
			srv.planner.invalidateStored(r.Context(), ex.dataset, r, got.Answer.Response)
		}
		srv.responder.relay(w, r, ex, got.Answer, fwd, srv.record(r, ex, p, got.Answer))
	}
}

// readParts serves a request from the parts of a file.
func (srv *apiServer) readParts(r *http.Request, ex *exchange, p *plan, stored httpcache.Lookup) (miss.Reply, error) {
	if err := srv.planner.admission.claimPart(r, ex); err != nil {
		return miss.Reply{}, err
	}

	got, err := ex.dataset.misses.ReadParts(r.Context(), srv.planner.toSources(r, ex, p), stored)
	if got.Response == nil {
		ex.held.part.Release()
	}
	if got.Answer != nil {
		adaptHeader(got.Answer, srv.now())
	}
	return got, err
}

// passReason returns the fwd parameter of Cache-Status (RFC 9211 §2.2).
func passReason(r *http.Request, p *plan) string {
	switch {
	case !isRead(r):
		return "method"
	case p.HasParts():
		return "partial"
	case p.Kind.IsStrict() && p.Key != "" && r.Method == http.MethodGet:
		return "uri-miss"
	}
	return "bypass"
}

func (srv *apiServer) passRequest(r *http.Request, p *plan) fetch.Request {
	ex := exchangeOf(r)
	req := fetch.Request{Method: p.Method, Target: p.Target, Header: withTrailers(r, p.PassHeader()),
		ContentLength: r.ContentLength, Repeatable: p.repeatable, Interim: p.Interim,
		Client: p.Client, Proto: ex.scheme, Long: p.Long, ForAPI: p.Data != nil, ForData: p.ForData}
	if !isRead(r) {
		req.Header = respond.SourceTags(req.Header)
	}
	if p.stream == nil || r.ContentLength == 0 {
		return req
	}

	// Package fetch reads a short body before it connects. If it cannot connect, the next step must read the body again.
	if buffered := ex.held.content(); buffered != nil {
		req.Body = bytes.NewReader(buffered)
		return req
	}

	req.Body, req.Trailer = requestTrailer(r, p.stream)
	return req
}

// forward gets the response to a request that bypasses the cache. If a part of it is stored, forward asks for the rest
// and returns the combination.
func (srv *apiServer) forward(r *http.Request, ex *exchange, p *plan, stored httpcache.Lookup) (miss.Reply, error) {
	if p.OnlyIfCached(srv.now()) {
		return miss.Reply{}, &failure{status: http.StatusGatewayTimeout,
			message: "the request has only-if-cached, but it is not cacheable"}
	}

	request := srv.planner.toSources(r, ex, p)
	out := srv.passRequest(r, p)

	// The result of a POST to the API travels the long way compressed, even for a client that accepts no coding.
	unpacks := p.Endpoint != nil && r.Method == http.MethodPost && !respond.AcceptsGzip(r.Header)
	if unpacks {
		out.Header = out.Header.Clone()
		out.Header.Set("Accept-Encoding", "gzip")
	}

	got, err := ex.dataset.misses.Pass(p.Replacing(r.Context(), stored), request, stored, out)
	if err != nil || got.Answer == nil {
		return got, err
	}

	adaptHeader(got.Answer, srv.now())
	if unpacks {
		httpcache.Unpack(got.Answer)
	}

	_, completing := p.MissingRange()
	if !completing || got.Answer.Response.StatusCode == http.StatusOK {
		return got, nil
	}

	if combined := ex.dataset.cache.Complete(r.Context(), &p.Request, got.Answer); combined != nil {
		return miss.Reply{Response: combined}, nil
	}

	got.Answer.Response.Body.Close()
	p.IgnoreParts()
	return srv.forward(r, ex, p, stored)
}

// record returns a Recorder if the response can be stored, or nil. A POST response that represents its target
// is stored as the response to GET.
func (srv *apiServer) record(r *http.Request, ex *exchange, p *plan, a *fetch.Answer) *httpcache.Recorder {
	req := &p.Request
	if p.Kind == httpcache.Site && r.Method == http.MethodPost && a.Response.StatusCode == http.StatusOK {
		got := rfc9111.Response{Status: http.StatusOK, Header: a.Response.Header,
			RequestTime: a.RequestTime, ResponseTime: srv.now()}
		if rfc9111.AnswersGet(targetOf(r), got) {
			req = &httpcache.Request{Kind: httpcache.Site, Policy: p.Policy, Method: http.MethodGet, Target: p.Target,
				Header: p.Header, ClientHeader: p.ClientHeader, Since: p.Since, Dataset: p.Dataset, Origins: p.Origins}
			ex.dataset.cache.SetKey(req, srv.planner.plainKey(r, ex.query)) // after the POST's own invalidation
		}
	}
	return ex.dataset.cache.Record(r.Context(), req, a)
}
