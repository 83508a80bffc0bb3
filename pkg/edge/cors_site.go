package edge

import (
	"context"
	"net/http"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/edge/filesite"
	"mirrornet/pkg/edge/miss"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/transport/fetch"
)

// Many private sites send CORS headers only when a request has an Origin that they know. A file is fetched without
// Origin, so that one copy serves all clients. The site therefore gets a HEAD request with the website's Origin, and
// the cache keeps its answer.

// fileResponse is the response that a website wants to read.
type fileResponse struct {
	status     int
	header     http.Header
	fromSource bool // a source has just sent or confirmed it
}

func cachedFile(resp *httpcache.Response) fileResponse {
	hasAnswered := resp.FwdStatus != 0 && !httpcache.Unusable(resp.FwdStatus)
	return fileResponse{resp.Entry.Status, resp.Entry.Header, hasAnswered && resp.Err == nil}
}

func relayedFile(a *fetch.Answer) fileResponse {
	return fileResponse{a.Response.StatusCode, a.Response.Header, true}
}

// findSiteCORS sets ex.siteCORS if a website wants a mirrored file whose header does not admit it.
func (srv *apiServer) findSiteCORS(r *http.Request, ex *exchange, p *plan, file fileResponse) {
	if p.Kind != httpcache.File || ex.website() == "" {
		return
	}

	admitted := file.header.Get("Access-Control-Allow-Origin")
	if admitted == "*" || admitted == ex.website() {
		return
	}

	// The site is failing, and would fail again.
	if httpcache.Unusable(file.status) {
		return
	}

	known, isKnown := ex.dataset.cache.SiteCORS(r.Context(), &p.Request, ex.website())
	ex.siteCORS = known.Header
	if isKnown && !known.IsStale {
		return
	}

	question := srv.newCORSQuestion(r, ex, p, file)

	// The site may hang, and a stored file must not wait for it.
	if isKnown && !file.fromSource {
		question.request = question.request.Admitted()
		ex.dataset.cache.RenewSiteCORS(&p.Request, ex.website(), func(ctx context.Context) { question.ask(ctx) })
		return
	}

	answer, hasAnswered := question.ask(r.Context())
	if hasAnswered {
		ex.siteCORS = answer
		return
	}

	// The edge that asks would else replace the answer that it knows by a refusal.
	if !isKnown && ex.hops > 0 && r.Method == http.MethodHead {
		ex.siteCORS = http.Header{header.CORS: {"unknown"}}
	}
}

// corsQuestion asks a site whether a website may read a file. It may outlive the client's request.
type corsQuestion struct {
	dataset *dataset
	website string
	file    fileResponse
	request miss.Request
	head    fetch.Request
}

func (srv *apiServer) newCORSQuestion(r *http.Request, ex *exchange, p *plan, file fileResponse) corsQuestion {
	request := srv.planner.toSources(r, ex, p)
	request.Request = new(p.Request)
	request.Interim, request.Htslib = nil, nil

	head := srv.passRequest(r, p)
	head.Method, head.Interim = http.MethodHead, nil
	head.Header = head.Header.Clone()
	head.Header.Set("Origin", ex.website())
	for _, name := range httpcache.ConditionalHeaders {
		head.Header.Del(name)
	}
	return corsQuestion{ex.dataset, ex.website(), file, request, head}
}

// ask returns the site's CORS headers, and stores them.
func (q corsQuestion) ask(ctx context.Context) (cors http.Header, hasAnswered bool) {
	got, err := q.dataset.misses.Pass(ctx, q.request, httpcache.Lookup{}, q.head)
	if err != nil || got.Answer == nil {
		return nil, false
	}

	resp := got.Answer.Response
	resp.Body.Close()
	if q.isOutage(resp) {
		return nil, false
	}

	// Another error than the file's own refuses the website. It may be an edge's, and those are open to all websites.
	if resp.StatusCode < http.StatusBadRequest || resp.StatusCode == q.file.status {
		cors = filesite.CORS(resp.Header)
	}

	// Clients can ask for any number of files that do not exist.
	isMissing := q.file.status >= http.StatusBadRequest && q.file.fromSource
	if !isMissing {
		q.dataset.cache.KeepSiteCORS(ctx, q.request.Request, q.website, cors)
	}
	return cors, true
}

// isOutage reports whether the response to the question says nothing about the website.
func (q corsQuestion) isOutage(resp *http.Response) bool {
	if httpcache.Unusable(resp.StatusCode) || resp.Header[header.CORS] != nil {
		return true
	}

	// Some sites refuse a website in this way.
	if resp.StatusCode == http.StatusForbidden {
		return false
	}

	// A maintenance page or a 404 has taken the place of a file that the node still serves.
	isFileDenied := httpcache.IsDenial(q.request.Target, q.file.status, q.file.header)
	return !isFileDenied && q.request.Doubts(resp.StatusCode, resp.Header)
}
