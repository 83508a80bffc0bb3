// Package admin serves a node's admin listener: metrics, liveness, readiness, the private status, the network page,
// drains, purges and profiles. It is separate from the public listener. One guard protects every route.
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

	"mirrornet/pkg/transport/reqguard"
	"mirrornet/pkg/util/redact"
)

// Routes is the admin listener's handler. Add all routes before it serves.
type Routes struct {
	router chi.Router
}

// New returns the routes that need nothing of a node: /livez and the profiles.
func New(guard reqguard.Guard) *Routes {
	rs := &Routes{router: chi.NewRouter()}
	rs.router.Use(guard.Wrap)

	rs.Get("/livez", func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("ok\n")) })
	rs.Get("/debug/pprof/cmdline", serveCommandLine)
	rs.Get("/debug/pprof/profile", pprof.Profile)
	rs.Get("/debug/pprof/symbol", pprof.Symbol)
	rs.Get("/debug/pprof/trace", pprof.Trace)
	rs.Get("/debug/pprof/*", pprof.Index)
	return rs
}

func (rs *Routes) ServeHTTP(w http.ResponseWriter, r *http.Request) { rs.router.ServeHTTP(w, r) }

// Get adds a route for GET and HEAD. A final "*" in the path matches any rest.
func (rs *Routes) Get(path string, h http.HandlerFunc) {
	rs.router.Get(path, h)
	rs.router.Head(path, h)
}

// Action adds a route for POST. It responds with the result of act, or with its error and status 422.
func (rs *Routes) Action(path string, act func() (any, error)) {
	rs.router.Post(path, func(w http.ResponseWriter, _ *http.Request) {
		result, err := act()
		writeResult(w, result, err)
	})
}

// Done is the result of an action that has nothing to report.
var Done = map[string]bool{"ok": true}

// JSON returns a handler that responds with the present result of value.
func JSON(value func() any) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, value()) }
}

// Readiness adds /readyz, which shows the warnings if it is asked with ?verbose.
func (rs *Routes) Readiness(ready func() error, warnings func() []string) {
	rs.Get("/readyz", func(w http.ResponseWriter, r *http.Request) {
		if err := ready(); err != nil {
			http.Error(w, err.Error(), http.StatusServiceUnavailable)
			return
		}

		w.Write([]byte("ok\n"))
		if r.URL.Query().Has("verbose") {
			for _, text := range warnings() {
				fmt.Fprintln(w, "warning:", text)
			}
		}
	})
}

// Status adds /status.json. If it is asked with ?fresh, refresh first asks the other nodes.
func (rs *Routes) Status(status func() any, refresh func(context.Context)) {
	show := func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("fresh") {
			refresh(r.Context())
		}
		writeJSON(w, http.StatusOK, status())
	}

	rs.Get("/status.json", show)
	rs.Get("/-/status.json", show) // the path that the pages use
}

// Home adds a page, and makes / redirect to it.
func (rs *Routes) Home(path string, page http.HandlerFunc) {
	rs.Get(path, page)
	rs.Get("/", http.RedirectHandler(path, http.StatusSeeOther).ServeHTTP)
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

func writeResult(w http.ResponseWriter, result any, err error) {
	if err != nil {
		writeError(w, http.StatusUnprocessableEntity, err)
		return
	}
	writeJSON(w, http.StatusOK, result)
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
