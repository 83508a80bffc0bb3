package origin

import (
	"cmp"
	"net/http"
	"net/http/pprof"
	"runtime/debug"
	"time"

	"github.com/go-chi/chi/v5"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/transport/notaproxy"
	"mirrornet/pkg/transport/reqguard"
	"mirrornet/pkg/transport/urlpath"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/redact"
)

func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h = h.forHost(r.Host)
	h.cfg.Budget.activity.arrivals.Add(1)
	h.state.Load().markData(w.Header()) // also on errors and the origin's own routes
	if notaproxy.Applies(r) && h.refusesAsProxy(w, r) {
		return
	}

	isServed := h.servesArchive(w, r)
	if !isServed {
		h.serveNamedData(w, r)
	}
}

func (h *Handler) routes() http.Handler {
	r := chi.NewRouter()
	r.Use(h.recoverPanics)
	// The Perl server serves these pages for any method.
	r.HandleFunc("/", h.serveHome)
	r.HandleFunc("/documentation", h.serveHome)
	r.HandleFunc("/documentation/", h.serveHome)
	r.HandleFunc("/documentation/info/{name}", h.serveEndpointPage)
	r.HandleFunc("/documentation/info/{name}/", h.serveEndpointPage)
	for path, f := range map[string]http.HandlerFunc{
		"/favicon.ico":    serveIcon,
		"/openapi.json":   h.serveOpenAPI,
		apispec.WellKnown: h.serveCatalogue,
		"/-/status.json":  h.serveStatus,
		"/-/healthz":      h.serveReady,
	} {
		r.Get(path, f)
		r.Head(path, f)
	}
	if h.cfg.Genome != nil && (h.cfg.Offer || h.cfg.Genome.IsReplica()) {
		r.Get(offerPrefix+"*", h.servePublishedFile)
		r.Head(offerPrefix+"*", h.servePublishedFile)
	}
	r.MethodNotAllowed(func(w http.ResponseWriter, r *http.Request) {
		methodNotAllowed(w, r, h.state.Load(), []string{"GET"})
	})
	r.NotFound(h.serveAPI)
	return r
}

// Admin returns the handler for /livez, /readyz, /metrics, /status.json and /debug/pprof. It accepts only loopback and
// the given hosts as Host, and rejects cross-site requests.
func (h *Handler) Admin(hosts ...string) http.Handler {
	r := chi.NewRouter()
	r.Use(reqguard.Guard{Hosts: hosts}.Wrap)
	r.Get("/livez", serveAlive)
	r.Get("/readyz", h.serveReady)
	r.Get("/status.json", h.serveAdminStatus)
	r.HandleFunc("/debug/pprof/profile", pprof.Profile)
	r.HandleFunc("/debug/pprof/*", pprof.Index)
	if h.cfg.Metrics != nil {
		r.Method(http.MethodGet, "/metrics", h.cfg.Metrics.Handler())
	}
	return r
}

func serveAlive(w http.ResponseWriter, r *http.Request) {
	writeJSON(w, r, http.StatusOK, map[string]string{"state": "alive"})
}

// serveAPI counts an API request, applies the limits, and passes it to the modules or the upstream.
func (h *Handler) serveAPI(w http.ResponseWriter, r *http.Request) {
	start := time.Now()
	s := h.use()
	defer s.leave()
	m := matchOf(s, r)
	rec := &recorder{ResponseWriter: w}
	if h.forwards() {
		rec.pauseWriteTimeout()
	}

	r, span := h.startSpan(r)
	id := m.id()
	if m.ok {
		span.SetRoute(m.Endpoint.Path)
	}
	if r.UserAgent() == probeAgent {
		rec.Header().Set(header.Catalogue, s.documented().hash)
	} else {
		h.counts.add(id)
	}
	returned := false
	defer func() {
		if rec.status == 0 && returned {
			rec.status = statusClientLeft
		} else if rec.status == 0 { // a panic is unwinding
			rec.status = http.StatusInternalServerError
		}
		h.observe(rec, r, id, start)
		endSpan(span, rec)
	}()

	if m.untranslated {
		out := martquery.NewWriter(rec, r)
		h.serveWithinLimits(out, r, s, m)
		out.Finish()
	} else {
		h.serveWithinLimits(rec, r, s, m)
	}
	returned = true
}

// serveWithinLimits applies the client's rate limit, and serves the request.
func (h *Handler) serveWithinLimits(w http.ResponseWriter, r *http.Request, s *state, m match) {
	address, edge := h.limiter.client(r)
	if !h.limiter.admit(w, r, address, edge) {
		return
	}

	r = r.WithContext(fairqueue.WithClient(r.Context(), fairqueue.ClientOf(address)))
	h.serveWithinBudget(w, r, s, m)
}

// match holds the results of [apispec.Index.Resolve].
type match struct {
	apispec.Request
	methods []string
	ok      bool

	untranslated bool // see matchMartService
}

func matchOf(s *state, r *http.Request) (m match) {
	if service, ok := matchMartService(s, r); ok {
		return service
	}

	m.Request, m.methods, m.ok = s.index.Resolve(r.Method, r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	return m
}

// id returns the endpoint's ID, or "" if none matches.
func (m match) id() string {
	if !m.ok {
		return ""
	}
	return m.Endpoint.ID
}

// serveMatch passes a request to the modules or the upstream.
func (h *Handler) serveMatch(w http.ResponseWriter, r *http.Request, s *state, m match) {
	if h.forwards() && urlpath.HasParentSegment(r.URL.Path) {
		writeError(w, r, s, apispec.JSON, errParentSegment)
		return
	}

	if h.forwards() {
		if refusal := h.whyUpstreamMayIgnore(m); refusal != nil {
			writeError(w, r, s, m.ErrorFormat, refusal)
			return
		}
	}

	if m.untranslated {
		h.serveMartService(w, r, s, m)
		return
	}

	mayForward := !h.dispatcher.neverForwards(m.id())
	if h.fallback != nil && mayForward {
		h.serveWithFallback(w, r, s, m)
		return
	}

	leave, ok := h.enter(w, r, s, m)
	if !ok {
		return
	}
	defer leave()

	if h.cfg.onlyMirrors() && mayForward {
		h.serveMirror(w, r, s, m)
		return
	}
	if h.forwards() {
		w.Header().Set(header.Source, fromLocal)
	}
	h.dispatcher.serve(w, r, s, m, nil, h.cfg.Loadable)
}

// enter takes a slot for a request, which leave gives back. If none is free, enter responds.
func (h *Handler) enter(w http.ResponseWriter, r *http.Request, s *state, m match) (leave func(), ok bool) {
	id := m.id()
	canary := s.canaries[r.RequestURI]
	client := fairqueue.ClientFrom(r.Context())
	if h.cfg.onlyMirrors() { // clients that wait for a slow server must not take the probes' slots
		canary = canary && r.UserAgent() == probeAgent
	}

	if !h.dispatcher.admission.enter(id, canary, client) {
		w.Header().Set("Retry-After", "1")
		writeError(w, r, s, apispec.JSON, &ensembl.Error{Status: h.cfg.fullStatus(),
			Message: "The server is at its limit of concurrent requests. Try again in a second."})
		return nil, false
	}
	return func() { h.dispatcher.admission.leave(id, canary, client) }, true
}

// statusClientLeft appears in logs and metrics if the client disconnected before the response. It is never sent.
const statusClientLeft = 499

// probeAgent is the User-Agent of package health's probes.
const probeAgent = "mirrornet-health"

// recorder records a response's status and size for logs and metrics.
type recorder struct {
	http.ResponseWriter
	status int
	bytes  int64
	paused bool // the write timeout begins with the response

	instance []string // if not nil, the response gets it as [header.Origin]
}

// nameOrigin runs just before the header is sent. A mirror copies its server's header, which may name that server.
func (r *recorder) nameOrigin() {
	if r.instance != nil && r.status < http.StatusOK {
		r.Header()[header.Origin] = r.instance
	}
}

// pauseWriteTimeout keeps the wait for an upstream server from using up the time for sending the response.
func (r *recorder) pauseWriteTimeout() {
	r.paused = true
	_ = http.NewResponseController(r.ResponseWriter).SetWriteDeadline(time.Time{}) // not every writer has deadlines
}

func (r *recorder) resumeWriteTimeout() {
	if r.paused {
		r.paused = false
		_ = http.NewResponseController(r.ResponseWriter).SetWriteDeadline(time.Now().Add(writeTimeout))
	}
}

func (r *recorder) WriteHeader(status int) {
	if status >= 200 {
		r.resumeWriteTimeout()
		r.nameOrigin()
	}
	if r.status == 0 || r.status < 200 {
		r.status = status
	}
	r.ResponseWriter.WriteHeader(status)
}

func (r *recorder) Write(b []byte) (int, error) {
	r.resumeWriteTimeout()
	r.nameOrigin()
	r.status = cmp.Or(r.status, http.StatusOK)
	n, err := r.ResponseWriter.Write(b)
	r.bytes += int64(n)
	return n, err
}

// Unwrap lets http.ResponseController reach the connection.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// recoverPanics logs a panic and responds with 500. Each response to an edge names this origin.
func (h *Handler) recoverPanics(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		rec := &recorder{ResponseWriter: w}
		if isFromEdge := len(r.Header["Cdn-Loop"]) > 0; isFromEdge {
			rec.instance = h.instance
		}

		defer func() {
			v := recover()
			if v == nil {
				return
			}
			if v == http.ErrAbortHandler { // a deliberate abort
				panic(v)
			}
			h.cfg.Logger.Error("panic while serving a request", "method", r.Method, "panic", redact.Panic(v),
				"stack", string(debug.Stack()))
			if rec.status != 0 { // the header has been sent, so abort the response
				panic(http.ErrAbortHandler)
			}
			w.Header().Set("Cache-Control", "no-store")
			writeJSON(rec, r, http.StatusInternalServerError, render.ErrorBody{Error: internalMessage})
		}()
		next.ServeHTTP(rec, r)
	})
}

const internalMessage = "An internal server error occurred and has been logged. " +
	"It was not caused by a mistake in your request."
