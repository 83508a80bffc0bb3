package edge

import (
	"crypto/rand"
	"net/http"
	"strings"

	"github.com/go-chi/chi/v5"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/cache/warm"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// ServeHTTP handles a request on the public listener.
func (e *Edge) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if purge.IsMessage(r) {
		e.deps.Purges.ServeHTTP(w, r)
		return
	}

	// A page makes the browser validate its copies, because no purge or new release reaches those. The browser then adds
	// max-age=0, which would lead each such request past this node's cache to the origin.
	if r.Header[header.Page] != nil {
		for _, name := range [...]string{header.Page, "Cache-Control", "Pragma"} {
			delete(r.Header, name)
		}
	}

	e.handler.ServeHTTP(w, r)
}

func (e *Edge) routes() http.Handler {
	api := e.dispatcher.decide(http.HandlerFunc(e.api.serve))
	own := &site{
		node: e.id.Node, homePage: e.deps.Home, networkPage: e.deps.Network, samples: e.deps.History,
		edge: e, api: e.api, responder: e.responder, process: rand.Text()[:12],
	}

	r := chi.NewRouter()
	r.HandleFunc("/-/healthz", own.healthz)
	r.HandleFunc("/-/status.json", own.status)
	r.HandleFunc("/-/route", e.explain)
	if e.deps.WarmStart.Time > 0 && e.deps.Statements != nil {
		r.Handle(warm.Path, &e.warmer.server)
	}
	if e.deps.Events != nil {
		r.Handle("/-/events", e.deps.Events)
	}
	if e.deps.History != nil {
		r.HandleFunc("/-/history.json", own.history)
	}
	if e.deps.Assets != nil {
		r.Handle("/-/assets/*", e.deps.Assets)
	}
	r.HandleFunc("/.well-known/mirrors.json", own.directory)
	home, network := e.dispatcher.decide(http.HandlerFunc(own.home)), e.dispatcher.decide(http.HandlerFunc(own.network))
	r.Handle("/-/", home)
	r.Handle("/-/network", network)
	if e.id.Catalogue == None { // the API may use these paths itself
		home, network = own.apiFirst(api, own.home), own.apiFirst(api, own.network)
	} else {
		r.HandleFunc(apispec.WellKnown, own.catalogue)
	}
	r.Handle("/", home)
	r.Handle("/network", network)
	r.Handle("/*", api)
	r.MethodNotAllowed(api.ServeHTTP) // the origin decides about methods that chi does not know
	documentation := e.dispatcher.decide(http.HandlerFunc(own.documentation))
	files := e.responder.endingDelivery(api)
	all := http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		ex := exchangeOf(q)
		if e.handlesPurge(q) {
			e.servePurgeMethod(w, q)
			return
		}
		if e.dispatcher.answersRobots(q, ex) {
			e.dispatcher.serveRobots(w, q, ex)
			return
		}
		if ex.lacksTopSlash() {
			e.responder.allowWebsites(w.Header(), ex)
			http.Redirect(w, q, ex.prefix+"/", http.StatusMovedPermanently)
			return
		}
		if ex.wantsFile(q) {
			files.ServeHTTP(w, q)
			return
		}
		if ownPath(q.URL.Path) {
			r.ServeHTTP(w, q)
			return
		}
		if strings.HasPrefix(q.URL.Path, "/documentation") {
			documentation.ServeHTTP(w, q)
			return
		}
		api.ServeHTTP(w, q) // the common case skips the router
	})
	return e.dispatcher.uploads(e.dispatcher.begin(all))
}

// ownPath reports whether path may belong to the node rather than the API.
func ownPath(path string) bool { return isPage(path) || isNodePath(path) }

// isNodePath reports whether this node serves the path itself, without a routing decision. Pages are routed like API
// requests.
func isNodePath(path string) bool {
	return (strings.HasPrefix(path, "/-/") || strings.HasPrefix(path, "/.well-known/")) && !isPage(path)
}

// isPage reports whether path belongs to an HTML page.
func isPage(path string) bool {
	switch path {
	case "/", "/network", "/-/", "/-/network":
		return true
	}
	return false
}
