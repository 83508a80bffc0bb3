package edge

import (
	"bytes"
	"errors"
	"io"
	"net/http"

	"mirrornet/pkg/edge/internal/miss"
	"mirrornet/pkg/fetch"
	"mirrornet/pkg/route"
)

// proxy forwards the request to the chosen region, nearest node first. If that fails and the request can be sent
// again, this region serves it and names itself in Mirror-Region.
func (srv *apiServer) proxy(w http.ResponseWriter, r *http.Request, ex *exchange) {
	if block := srv.planner.blocker.of(ex); block != nil && block() != nil {
		ex.outcome.Reason = ""     // the other region is not at fault
		srv.serveLocally(w, r, ex) // a hit, or the refusal
		return
	}

	r = srv.planner.withoutIgnored(r, ex)
	sources := ex.snapshot.NodeSources(ex.decision.Region)
	header := srv.planner.forwardedHeader(r, ex)
	// Dropping credentials would change the request. Cookies count as credentials only without a catalogue.
	cookies := len(fetch.WithoutCredentials(header, sources)["Cookie"]) == len(header["Cookie"])
	if len(sources) == 0 || !fetch.KeepsAuthorization(header, sources) || (srv.mode() == None && !cookies) {
		srv.serveLocally(w, r, ex)
		return
	}
	interim := &interim{w: w}
	defer interim.end()

	resolved := srv.planner.resolve(ex.dataset, r)
	if resolved.Endpoint != nil {
		srv.planner.admission.beginCost(ex, resolved.Endpoint.ID)
	}

	req := fetch.Request{Method: r.Method, Target: srv.planner.target(r, ex.query),
		Header: withTrailers(r, fetch.WithoutCredentials(header, sources)), ContentLength: r.ContentLength,
		Client: ex.client, Proto: ex.scheme, Repeatable: isRead(r) || srv.planner.isSafePost(ex.dataset, r),
		Long: isLong(r, resolved)}
	if r.ProtoAtLeast(1, 1) {
		req.Interim = interim.send
	}
	buffered := ex.held.content() // the body, if it can be sent again
	switch {
	case buffered != nil:
		req.Body = bytes.NewReader(buffered)
	case r.ContentLength != 0:
		req.Repeatable = false
		req.Body, req.Trailer = requestTrailer(r, r.Body)
	}

	turn, err := srv.planner.admission.awaitTurn(r.Context(), ex)
	if err != nil {
		srv.responder.fail(w, r, err)
		return
	}

	a, err := ex.dataset.misses.Proxy(r.Context(), ex.dataset.namespace, sources, req, buffered)
	turn.Leave(err == nil)
	interim.end()

	if err == nil && ex.dataset.keeper.View().RefusesSample(a.Source, a.Response.Header) {
		a.Response.Body.Close()
		err = miss.ErrOtherData
	}

	clientWaits := r.Context().Err() == nil
	fetchErr, fetchFailed := errors.AsType[*fetch.Error](err)
	mayRetry := err != nil && (req.Repeatable || (fetchFailed && fetchErr.Unsent))
	turnedAway := err == nil && req.Repeatable && unavailable(a.Response.StatusCode) && !a.TimedOut

	if clientWaits && (mayRetry || turnedAway) {
		if turnedAway {
			a.Response.Body.Close()
		}
		if buffered != nil {
			r.Body = io.NopCloser(bytes.NewReader(buffered))
		}
		srv.serveLocally(w, r, ex)
		return
	}

	if err != nil {
		srv.responder.fail(w, r, err)
		return
	}
	if !srv.planner.isSafePost(ex.dataset, r) {
		srv.planner.invalidate(r.Context(), ex.dataset, r, a.Response) // does nothing for a safe method
	}
	adaptHeader(a, srv.now())
	srv.responder.relay(w, r, ex, a, "bypass", nil)
}

// unavailable reports whether status means that another edge could not get a response.
func unavailable(status int) bool {
	switch status {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout, http.StatusLoopDetected:
		return true
	}
	return false
}

// serveLocally serves a request that could not be proxied.
func (srv *apiServer) serveLocally(w http.ResponseWriter, r *http.Request, ex *exchange) {
	ex.decision.Region = srv.region()
	ex.outcome.Action, ex.outcome.Region = string(route.Serve), string(srv.region())
	if ex.outcome.Reason != "" {
		ex.outcome.Reason += ", which gives no answer"
	}
	srv.serve(w, r)
}
