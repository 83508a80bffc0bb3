package edge

import (
	"errors"
	"net/http"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/transport/htslib"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
)

// apiServer gets the response to an API request: from the cache, from the origins or from another region.
type apiServer struct {
	node   string
	region region.Name
	mode   Mode
	purges *purge.Network
	now    func() time.Time

	planner   *planner
	responder *responder
	aliases   *aliases
	hosts     seenHosts
	seeks     htslib.Requests
}

// serve handles an API request in this region: plan it, look it up, fetch it if need be, and write it.
func (srv *apiServer) serve(w http.ResponseWriter, r *http.Request) {
	ex := exchangeOf(r)
	if ex.dataset.holdsFiles {
		r = ex.asFileRequest(r)
	}
	r = srv.planner.withoutIgnored(r, ex)
	srv.hosts.add(r.Host)

	srv.purges.Wait(r.Context())
	if srv.purges.Recovering(time.Now()) {
		ex.dataset.keeper.CompareWithSiblings(ex.sendProcessing)
	}

	p := srv.planner.plan(r, ex)
	reportPurges(w, ex, p.Since.History())
	if p.Endpoint != nil {
		ex.outcome.Endpoint = p.Endpoint.ID
	}
	if p.isCanonical() {
		ex.noteSubject(p.canonical.Request)
	} else {
		ex.noteSubject(srv.planner.resolve(ex.dataset, r))
	}
	if p.canonical.BodyNote != "" {
		w.Header().Set(header.Input, p.canonical.BodyNote)
	}

	interim := ex.forwardInterim(w, r, p)
	defer interim.end()

	if p.callback != "" && !apispec.ValidCallback(p.callback) {
		srv.responder.fail(w, r, &failure{status: http.StatusBadRequest, message: apispec.BadCallback})
		return
	}
	if p.Key == "" {
		srv.pass(w, r, ex, p, httpcache.Lookup{}, interim)
		return
	}

	if p.Kind.TracksVersions() && r.Method == http.MethodGet && htslib.IsAgent(first(r.Header["User-Agent"])) {
		request, end := srv.seeks.Begin(ex.client, p.Target)
		defer end()
		p.Htslib = request
		p.Long = htslib.IsText(p.Target) // each seek abandons a response, which would cost HTTP/1.1 its connection
	}
	srv.serveByKey(w, r, ex, p, interim)
}

// serveByKey handles a request that has a cache key.
func (srv *apiServer) serveByKey(w http.ResponseWriter, r *http.Request, ex *exchange, p *plan, interim *interim) {
	ex.reusable = true // until toSources hands the request to a fetch
	if p.batch.WantsElements() && srv.serveElements(w, r, ex, p, interim) {
		return
	}

	began := srv.now()
	ex.writeCount = srv.aliases.writes.of(p.Key).Load()

	reading := &budget.Scope{Context: r.Context(), Budget: srv.responder.bodies, Client: fairqueue.ClientOf(ex.client)}
	defer reading.End()

	stored := ex.dataset.cache.LookUp(reading, &p.Request)
	hit, ok := ex.dataset.cache.Hit(&p.Request, stored)
	ex.hit = hit
	defer func() { ex.hit = httpcache.Response{} }() // a slow client holds the exchange, and needs no body then

	ex.hasFile = p.hasFile(stored)
	if unchanged := srv.confirmCopy(r, ex, p, stored); unchanged != nil {
		srv.findSiteCORS(r, ex, p, relayedFile(unchanged))
		interim.end()
		srv.responder.relay(w, r, ex, unchanged, "uri-miss", nil)
		return
	}

	var err error
	res := httpcache.Result{Response: &ex.hit}
	if !ok && p.Range != "" { // it may wait for a running download
		ex.sendProcessing()
	}
	if !ok {
		res, err = ex.dataset.misses.Get(r.Context(), srv.planner.toSources(r, ex, p), stored)
	}
	ex.fetched = srv.now().Sub(began)

	if err == nil && !p.canUse(res.Entry) {
		res.Close()
		p.asItIs = true
		stored, err = httpcache.Lookup{}, httpcache.ErrPass
	}
	if errors.Is(err, httpcache.ErrPass) {
		srv.pass(w, r, ex, srv.planner.asSent(r, ex, p), stored, interim)
		return
	}

	if err != nil {
		interim.end()
		srv.responder.fail(w, r, err)
		return
	}
	defer res.Close()

	srv.findSiteCORS(r, ex, p, cachedFile(res.Response))
	interim.end()
	srv.responder.write(w, r, ex, p, res)
}
