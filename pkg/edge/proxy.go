package edge

import (
	"bytes"
	"net/http"
	"slices"

	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/protocol/provenance"
	"mirrornet/pkg/route"
	"mirrornet/pkg/transport/fetch"
)

// proxy forwards the request to the region that routing has chosen, nearest node first. If that region fails, this one
// serves the request instead, and names itself in Mirror-Region:
//
//	the other region                         a repeatable request  any other request
//	reports that it has no origin            is sent there         is served here
//	has received no byte of the request      is served here        is served here
//	has received it, but does not respond    is served here        gets 502 or 504, without Retry-After
//	responds with what this node has purged  is served here        gets that response
//	responds with the sample as real data    is served here        gets 502, or 503 if it is read-only
//	is a substitute with another assembly    is served here        is served here, if that is known beforehand
//	responds with 504 after a long wait      gets that response    gets that response
//	responds with 502, 503, 504 or 508       is served here        gets that response
//	responds with any other status           gets that response    gets that response
//
// The first row that fits decides. [miss.Fetcher.Proxy] checks the purges, and returns an error for a purged response.
// The sample is the made-up data of an origin that has started without real data.
//
// A request is repeatable if it is safe to send twice: it changes nothing, and its body, if any, is in memory. A client
// that has left gets no second try.
func (srv *apiServer) proxy(w http.ResponseWriter, r *http.Request, ex *exchange) {
	// Only the first node applies an operator's block, so the other region would serve a blocked client's misses. This
	// region serves the request instead, because a block still allows hits. countMiss counts only once and remembers its
	// result. If the request is a miss here, package miss calls it again and returns the refusal.
	if countMiss := srv.planner.blocker.of(ex); countMiss != nil {
		refusal := countMiss()
		if refusal != nil {
			ex.outcome.Reason = "" // the log must not blame the other region
			srv.serveLocally(w, r, ex)
			return
		}
	}

	r = srv.planner.withoutIgnored(r, ex)
	nodes := srv.nodesToAsk(r, ex)

	// The region counts as serving, but this node reaches no node of it that could answer.
	if len(nodes) == 0 {
		srv.serveLocally(w, r, ex)
		return
	}

	srv.askRegion(w, r, ex, nodes)
}

// nodesToAsk returns the nodes of the chosen region that may get the request, nearest first.
func (srv *apiServer) nodesToAsk(r *http.Request, ex *exchange) []fetch.Source {
	nodes := ex.snapshot.NodeSources(ex.decision.Region)

	// If the other region fails, this one gets a second try.
	if srv.isRepeatable(r, ex) {
		return nodes
	}

	if srv.mustKeepAssembly(r, ex) {
		nodes = ex.dataset.keeper.SkipOtherAssemblies(nodes, r.Method, r.URL.EscapedPath())
	}

	// This node could do no better, and the other region's origins may be merely busy.
	if ex.snapshot.Down && !ex.snapshot.OtherRegionHasOrigin("") {
		return nodes
	}

	// A node without an origin would waste the only try, because it passes on no request of another edge.
	return slices.DeleteFunc(nodes, ex.snapshot.LacksOrigin)
}

// mustKeepAssembly reports whether the client expects this region's assembly, and not that of the chosen region. A drain
// or a failure is no reason to change it.
func (srv *apiServer) mustKeepAssembly(r *http.Request, ex *exchange) bool {
	return ex.decision.IsSubstitute() && srv.isReadOnly(r, ex)
}

// isReadOnly reports whether the request changes nothing at its source.
func (srv *apiServer) isReadOnly(r *http.Request, ex *exchange) bool {
	return isRead(r) || srv.planner.isSafePost(ex.dataset, r)
}

// isRepeatable reports whether the request is safe to send twice.
func (srv *apiServer) isRepeatable(r *http.Request, ex *exchange) bool {
	// This body is forwarded while it arrives, so it can be sent only once.
	if r.ContentLength != 0 && ex.held.content() == nil {
		return false
	}
	return srv.isReadOnly(r, ex)
}

// askRegion sends the request to the nodes of another region, and responds to the client.
func (srv *apiServer) askRegion(w http.ResponseWriter, r *http.Request, ex *exchange, nodes []fetch.Source) {
	interim := &interim{w: w}
	defer interim.end()

	resolved := srv.planner.resolve(ex.dataset, r)
	ex.noteSubject(resolved)
	if resolved.Endpoint != nil {
		srv.planner.admission.beginCost(ex, resolved.Endpoint.ID)
	}

	header := srv.planner.forwardedHeader(r, ex)
	req := srv.proxiedRequest(r, ex, header)
	req.Long = isLong(r, resolved)
	req.ForData = provenance.AsksForData(resolved, r.URL, header)

	// A client of HTTP/1.0 does not understand 1xx responses (RFC 9110 §15.2).
	if r.ProtoAtLeast(1, 1) {
		req.Interim = interim.send
	}

	// A client may have only some requests under way at other servers. Further ones wait here for their turn.
	turn, err := srv.planner.admission.awaitTurn(r.Context(), ex)
	if err != nil {
		srv.responder.fail(w, r, err)
		return
	}

	answer, err := ex.dataset.misses.Proxy(r.Context(), ex.dataset.namespace, nodes, req, ex.held.content())
	turn.Leave(err == nil)
	interim.end()

	if err != nil {
		srv.handleProxyError(w, r, ex, &req, err)
		return
	}
	srv.handleProxyAnswer(w, r, ex, &req, answer)
}

// proxiedRequest returns the request for the other region.
func (srv *apiServer) proxiedRequest(r *http.Request, ex *exchange, header http.Header) fetch.Request {
	req := fetch.Request{
		Method:        r.Method,
		Target:        srv.planner.target(r, ex.query),
		Header:        withTrailers(r, header),
		ContentLength: r.ContentLength,
		Client:        ex.client,
		Proto:         ex.scheme,
		Repeatable:    srv.isRepeatable(r, ex),
	}

	// A body in memory gets a reader of its own. r.Body thus stays unread, in case this region has to serve the request.
	if buffered := ex.held.content(); buffered != nil {
		req.Body = bytes.NewReader(buffered)
		return req
	}

	if r.ContentLength != 0 {
		req.Body, req.Trailer = requestTrailer(r, r.Body)
	}
	return req
}

// handleProxyError responds to a client for whom the other region has no usable response.
func (srv *apiServer) handleProxyError(w http.ResponseWriter, r *http.Request, ex *exchange, req *fetch.Request,
	err error) {
	// Nobody would read the result of a second try.
	if hasClientLeft(r) {
		srv.responder.fail(w, r, err)
		return
	}

	// The other region may have carried out the request or used up its body, so a second try could do harm.
	if !req.Repeatable && !miss.WasNeverSent(err) {
		srv.responder.fail(w, r, err)
		return
	}

	srv.serveLocally(w, r, ex)
}

// handleProxyAnswer passes the other region's response to the client, unless this region can do better.
func (srv *apiServer) handleProxyAnswer(w http.ResponseWriter, r *http.Request, ex *exchange, req *fetch.Request,
	answer *fetch.Answer) {
	// The other region's origin has started without its data. No client may get made-up data in place of real data.
	if ex.dataset.keeper.View().RefusesSample(answer.Source, answer.Response.Header) {
		answer.Response.Body.Close()

		refusal := miss.ErrSampleActed
		if srv.isReadOnly(r, ex) {
			refusal = miss.ErrOtherData
		}
		srv.handleProxyError(w, r, ex, req, refusal)
		return
	}

	if deservesLocalRetry(r, req, answer) {
		answer.Response.Body.Close()
		srv.serveLocally(w, r, ex)
		return
	}

	if srv.mustKeepAssembly(r, ex) {
		if ex.dataset.keeper.HasOtherAssembly(answer.Source, r.Method, r.URL.EscapedPath(), answer.Response.Header) {
			answer.Response.Body.Close()
			srv.handleProxyError(w, r, ex, req, miss.ErrOtherData)
			return
		}
	}

	// A request that changes data also outdates this node's stored responses. A read-only POST changes none, and
	// invalidateStored itself ignores GET and the other safe methods.
	if !srv.planner.isSafePost(ex.dataset, r) {
		srv.planner.invalidateStored(r.Context(), ex.dataset, r, answer.Response)
	}

	adaptHeader(answer, srv.now())
	srv.responder.relay(w, r, ex, answer, "bypass", nil)
}

// deservesLocalRetry reports whether this region should serve a request in spite of the other region's response.
func deservesLocalRetry(r *http.Request, req *fetch.Request, answer *fetch.Answer) bool {
	// Any other status, even 500, is the API's own response. This region would get the same.
	if !isGatewayFailure(answer.Response.StatusCode) {
		return false
	}

	// The other region may have carried out the request or used up its body.
	if !req.Repeatable {
		return false
	}

	// TimedOut marks only a 504 that has taken long, because a slow server is at work behind the other region. A retry
	// would start that work again, and the client would wait twice.
	if answer.TimedOut {
		return false
	}

	return !hasClientLeft(r)
}

// isGatewayFailure reports whether status means that another edge could not get a response.
func isGatewayFailure(status int) bool {
	switch status {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout, http.StatusLoopDetected:
		return true
	}
	return false
}

func hasClientLeft(r *http.Request) bool { return r.Context().Err() != nil }

// serveLocally serves a request in this region, although routing has chosen another.
func (srv *apiServer) serveLocally(w http.ResponseWriter, r *http.Request, ex *exchange) {
	// decision.Action stays Proxy. That keeps the response out of the fast path, so the next request tries the other
	// region again; see isOrdinaryRequest.
	ex.decision.Region = srv.region
	ex.outcome.Action = string(route.Serve)
	ex.outcome.Region = string(srv.region)

	// The reason is the access log's text on why routing has chosen the other region. It is empty without a log.
	// The addition is the same if that region has sent a failure status, or was not asked at all.
	if ex.outcome.Reason != "" {
		ex.outcome.Reason += ", which gives no answer"
	}
	srv.serve(w, r)
}
