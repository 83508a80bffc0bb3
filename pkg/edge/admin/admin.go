// Package admin serves a node's admin listener: metrics, liveness, readiness, the private status, the network page,
// drains, purges and profiles. It is separate from the public listener. [Config.Guard] protects every route.
package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/pprof"
	"os"
	"strings"

	"github.com/go-chi/chi/v5"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/rollout"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/route/drain"
	"mirrornet/pkg/transport/reqguard"
	"mirrornet/pkg/util/redact"
)

// Config configures [New]. A route whose field is nil is not served, unless noted otherwise.
type Config struct {
	Guard   reqguard.Guard
	Metrics http.Handler // at /metrics
	Ready   func() error // at /readyz; nil means always ready
	// Warnings, if not nil, returns the warnings shown at /readyz?verbose.
	Warnings func() []string
	Status   func() any                           // at /status.json
	Refresh  func(context.Context)                // asks the other nodes, before /status.json?fresh
	Explain  http.HandlerFunc                     // at /route
	Network  http.HandlerFunc                     // at /network; / redirects there
	Assets   http.Handler                         // under /-/assets/
	Events   http.Handler                         // at /-/events
	History  http.Handler                         // at /-/history.json
	Reload   func() error                         // at POST /reload: re-reads the region files
	Map      func() any                           // at /map
	Drains   *drain.Drains                        // at /drains
	Extra    map[string]func(*http.Request) error // further POST actions, by path
	// ReloadReport, if not nil, replaces Reload. Its result is the body of a successful response.
	ReloadReport func() (any, error)
	// DrainsFrozen, if not nil, is called before a drain is changed. An error refuses the change with status 503.
	DrainsFrozen func() error
	// Reopen, if not nil, resumes a region that has no drain. It reports whether the region had closed entrances.
	Reopen func(region string) (bool, error)
	// Purge executes a valid request to POST /purge.
	Purge func(*http.Request, purge.Request) (rollout.Receipt, error)
	// Promote executes a valid request to POST /promote.
	Promote func(r *http.Request, origin int) (status.Promotion, error)
	// PromoteDataset replaces Promote for a request that names a dataset. If it is nil, such a request is refused.
	PromoteDataset func(r *http.Request, dataset string, origin int) (status.Promotion, error)
}

// New returns the admin listener's handler.
func New(c Config) http.Handler {
	r := chi.NewRouter()
	r.Use(c.Guard.Wrap)

	get := func(path string, h http.HandlerFunc) {
		r.Get(path, h)
		r.Head(path, h)
	}

	get("/livez", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("ok\n")) })
	get("/readyz", func(w http.ResponseWriter, r *http.Request) {
		if c.Ready != nil {
			if err := c.Ready(); err != nil {
				http.Error(w, err.Error(), http.StatusServiceUnavailable)
				return
			}
		}
		w.Write([]byte("ok\n"))
		if c.Warnings != nil && r.URL.Query().Has("verbose") {
			for _, text := range c.Warnings() {
				fmt.Fprintln(w, "warning:", text)
			}
		}
	})

	if c.Metrics != nil {
		get("/metrics", c.Metrics.ServeHTTP)
	}
	if c.Status != nil {
		show := func(w http.ResponseWriter, q *http.Request) {
			if c.Refresh != nil && q.URL.Query().Has("fresh") {
				c.Refresh(q.Context())
			}
			writeJSON(w, http.StatusOK, c.Status())
		}
		get("/status.json", show)
		get("/-/status.json", show) // the path that the pages use
	}
	if c.Map != nil {
		get("/map", func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, c.Map()) })
	}
	if c.Explain != nil {
		get("/route", c.Explain)
		get("/-/route", c.Explain)
	}

	if c.Network != nil {
		get("/network", c.Network)
		get("/", func(w http.ResponseWriter, q *http.Request) { http.Redirect(w, q, "/network", http.StatusSeeOther) })
	}
	if c.Assets != nil {
		get("/-/assets/*", c.Assets.ServeHTTP)
	}
	if c.History != nil {
		get("/-/history.json", c.History.ServeHTTP)
	}
	if c.Events != nil {
		get("/-/events", c.Events.ServeHTTP)
	}

	c.addActions(r)
	get("/debug/pprof/cmdline", serveCommandLine)
	get("/debug/pprof/profile", pprof.Profile)
	get("/debug/pprof/symbol", pprof.Symbol)
	get("/debug/pprof/trace", pprof.Trace)
	get("/debug/pprof/*", pprof.Index)
	return r
}

// serveCommandLine is pprof.Cmdline without the secrets that a URL in a flag may hold.
func serveCommandLine(w http.ResponseWriter, _ *http.Request) {
	var args []string
	for _, arg := range os.Args {
		if strings.Contains(arg, "://") {
			arg = redact.URL(arg)
		}
		args = append(args, arg)
	}

	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	fmt.Fprint(w, strings.Join(args, "\x00"))
}

// addActions adds the routes that change something.
func (c Config) addActions(r chi.Router) {
	if c.ReloadReport != nil {
		r.Post("/reload", c.reloadAndReport)
	} else if c.Reload != nil {
		r.Post("/reload", func(w http.ResponseWriter, _ *http.Request) { writeResult(w, c.Reload()) })
	}
	if c.Purge != nil {
		r.Post("/purge", c.servePurge)
	}
	if c.Promote != nil {
		r.Post("/promote", c.servePromote)
	}
	if c.Drains != nil {
		addDrainRoutes(r.With(c.refuseFrozenDrains), c.Drains, c.Reopen)
	}
	for path, act := range c.Extra {
		r.Post(path, func(w http.ResponseWriter, q *http.Request) { writeResult(w, act(q)) })
	}
}

func (c Config) refuseFrozenDrains(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.DrainsFrozen != nil && r.Method != http.MethodGet && r.Method != http.MethodHead {
			if err := c.DrainsFrozen(); err != nil {
				writeError(w, http.StatusServiceUnavailable, err)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

func (c Config) reloadAndReport(w http.ResponseWriter, _ *http.Request) {
	report, err := c.ReloadReport()
	if err != nil {
		writeResult(w, err)
		return
	}
	writeJSON(w, http.StatusOK, report)
}

func writeResult(w http.ResponseWriter, err error) {
	if err != nil {
		writeError(w, http.StatusUnprocessableEntity, err)
		return
	}
	writeJSON(w, http.StatusOK, map[string]bool{"ok": true})
}

func writeJSON(w http.ResponseWriter, status int, v any) {
	body, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	w.Write(append(body, '\n'))
}
