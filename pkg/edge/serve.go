package edge

import (
	"errors"
	"net/http"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/budget"
	"mirrornet/pkg/internal/httpcache"
	"mirrornet/pkg/internal/turns"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/region"
)

// apiServer gets the response to an API request: from the cache, from the origins or from another region.
type apiServer struct {
	node   func() string
	region func() region.Name
	mode   func() Mode
	purges func() *purge.Network
	now    func() time.Time

	planner   *planner
	cache     *httpcache.Cache
	responder *responder
	aliases   *aliases
	hosts     seenHosts
}

// serve handles an API request in this region: plan it, look it up, fetch it if need be, and write it.
func (srv *apiServer) serve(w http.ResponseWriter, r *http.Request) {
	x := exchangeOf(r)
	r = srv.planner.withoutIgnored(r, x)
	srv.hosts.add(r.Host)

	srv.purges().Wait(r.Context())
	if srv.purges().Recovering(time.Now()) {
		x.dataset.keeper.CompareWithSiblings(x.sendProcessing)
	}

	p := srv.planner.plan(r, x)
	reportPurges(w, x, p.Since.History())
	if p.Endpoint != nil {
		x.outcome.Endpoint = p.Endpoint.ID
	}
	if p.canonical.BodyNote != "" {
		w.Header().Set(apispec.InputField, p.canonical.BodyNote)
	}

	interim := x.forwardInterim(w, r, p)
	defer interim.end()

	if p.callback != "" && !apispec.ValidCallback(p.callback) {
		srv.responder.fail(w, r, &failure{status: http.StatusBadRequest, message: apispec.BadCallback})
		return
	}
	if p.Key == "" {
		srv.pass(w, r, x, p, httpcache.Lookup{}, interim)
		return
	}

	x.reusable = true // until toSources hands the request to a fetch
	if p.batch.WantsElements() && srv.serveElements(w, r, x, p, interim) {
		return
	}

	began := srv.now()
	x.version = srv.aliases.writes.of(p.Key).Load()

	reading := &budget.Scope{Context: r.Context(), Budget: srv.responder.bodies, Client: turns.ClientOf(x.client)}
	defer reading.End()

	stored := srv.cache.LookUp(reading, &p.Request)
	hit, ok := srv.cache.Hit(&p.Request, stored)
	x.hit = hit

	var err error
	res := httpcache.Result{Response: &x.hit}
	if !ok && p.Range != "" { // it may wait for a running download
		x.sendProcessing()
	}
	if !ok {
		res, err = x.dataset.misses.Get(r.Context(), srv.planner.toSources(r, x, p), stored)
	}
	x.fetched = srv.now().Sub(began)

	if err == nil && p.callback != "" && res.Entry.Body.Len() > httpcache.MaxBody { // JSONP is wrapped in memory
		res.Close()
		stored, err = httpcache.Lookup{}, httpcache.ErrPass
	}
	if errors.Is(err, httpcache.ErrPass) {
		srv.pass(w, r, x, srv.planner.asSent(r, x, p), stored, interim)
		return
	}

	interim.end()
	if err != nil {
		srv.responder.fail(w, r, err)
		return
	}

	defer res.Close()
	srv.responder.write(w, r, x, p, res)
}
