// Package admin serves a node's admin listener: metrics, liveness, readiness, the private status, the network page,
// drains, purges and profiles. It is separate from the public listener. [Config.Guard] protects every route.
package admin

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/pprof"
	"net/netip"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"mirrornet/pkg/drain"
	"mirrornet/pkg/purge"
	"mirrornet/pkg/redact"
	"mirrornet/pkg/status"
)

// Config configures [New]. A route whose field is nil is not served, unless noted otherwise.
type Config struct {
	// Hosts lists extra names and addresses, without port, that are allowed in the Host header. localhost, loopback
	// addresses and the connection's local address are always allowed. This check prevents DNS rebinding.
	Hosts []string
	// Token is required as "Authorization: Bearer …" for all methods except GET and HEAD. If it is empty, only loopback
	// clients may use those methods.
	Token string
	// CurrentToken, if not nil, replaces Token. It is called for each request that may need the token.
	CurrentToken func() string
	// GuardReads requires Token for GET and HEAD too, except on /livez and /readyz. For reads only, browsers may send
	// it as a Basic password.
	GuardReads bool
	Metrics    http.Handler // at /metrics
	Ready      func() error // at /readyz; nil means always ready
	// Warnings, if not nil, returns the warnings shown at /readyz?verbose.
	Warnings func() []string
	Status   func() any                           // at /status.json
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
	Purge func(*http.Request, purge.Request) (purge.Receipt, error)
	// Promote executes a valid request to POST /promote.
	Promote func(r *http.Request, origin int) (status.Promotion, error)
	// PromoteDataset replaces Promote for a request that names a dataset. If it is nil, such a request is refused.
	PromoteDataset func(r *http.Request, dataset string, origin int) (status.Promotion, error)
}

// New returns the admin listener's handler.
func New(c Config) http.Handler {
	r := chi.NewRouter()
	r.Use(c.Guard)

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
		show := func(w http.ResponseWriter, _ *http.Request) { writeJSON(w, http.StatusOK, c.Status()) }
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

// Guard rejects DNS rebinding, cross-site requests, and requests that lack a required token.
func (c Config) Guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch err := c.check(r); {
		case errors.Is(err, errRead):
			w.Header().Set("WWW-Authenticate", `Basic realm="mirrornet: any name, and the admin token as password"`)
			writeError(w, http.StatusUnauthorized, err)
			return
		case err != nil:
			writeError(w, http.StatusForbidden, err)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		next.ServeHTTP(w, r)
	})
}

var (
	errHost = errors.New("the admin listener accepts only its own address as Host; " +
		"use localhost or the configured address")
	errSite  = errors.New("the admin listener rejects requests from another site")
	errToken = errors.New("this action requires the header Authorization: Bearer TOKEN, " +
		"with the token of admin.token_file")
	errWrongToken = errors.New("the token is not this node's; send the header Authorization: Bearer TOKEN, " +
		"with the token of admin.token_file")
	errRead = errors.New("this node requires the header Authorization: Bearer TOKEN, " +
		"with the token of admin.token_file (admin.guard_reads)")
	errRemote = errors.New("this action is allowed only from loopback unless admin.token_file is set")
)

func (c Config) check(r *http.Request) error {
	if host := hostname(r.Host); !c.allowedHost(host) && !arrivedAt(r, host) {
		return errHost
	}
	if site := r.Header.Get("Sec-Fetch-Site"); site != "" && site != "same-origin" && site != "none" {
		return errSite
	}
	if origin := r.Header.Get("Origin"); origin != "" {
		u, err := url.Parse(origin)
		if err != nil || u.Host != r.Host {
			return errSite
		}
	}

	reads := r.Method == http.MethodGet || r.Method == http.MethodHead
	if reads && (!c.GuardReads || isProbe(r)) {
		return nil
	}

	if c.CurrentToken != nil {
		c.Token = c.CurrentToken()
	}
	if reads {
		if !c.hasBearer(r) && !c.hasPassword(r) {
			return errRead
		}
		return nil
	}
	if c.Token == "" {
		if peer, err := netip.ParseAddrPort(r.RemoteAddr); err != nil || !peer.Addr().Unmap().IsLoopback() {
			return errRemote
		}
		return nil
	}
	if !strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		return errToken
	}
	if !c.hasBearer(r) {
		return errWrongToken
	}
	return nil
}

// isProbe reports whether r is a liveness or readiness probe. Those responses reveal only the node's health.
func isProbe(r *http.Request) bool {
	return r.URL.Path == "/livez" || (r.URL.Path == "/readyz" && !r.URL.Query().Has("verbose"))
}

// hasBearer reports whether r carries the token as a bearer token.
func (c Config) hasBearer(r *http.Request) bool {
	given, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
	return ok && c.isToken(given)
}

// hasPassword reports whether r carries the token as a Basic password.
func (c Config) hasPassword(r *http.Request) bool {
	_, given, ok := r.BasicAuth()
	return ok && c.isToken(given)
}

func (c Config) isToken(given string) bool {
	a, b := sha256.Sum256([]byte(given)), sha256.Sum256([]byte(c.Token))
	return c.Token != "" && subtle.ConstantTimeCompare(a[:], b[:]) == 1
}

func hostname(hostport string) string {
	if h, _, err := net.SplitHostPort(hostport); err == nil {
		hostport = h
	}
	return strings.ToLower(strings.Trim(hostport, "[]"))
}

// arrivedAt reports whether host is the connection's local address. This lets clients reach a listener on 0.0.0.0, as
// in a container. It is safe against DNS rebinding, where the Host header holds the other site's name.
func arrivedAt(r *http.Request, host string) bool {
	local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	ip, err := netip.ParseAddr(host)
	return ok && err == nil && ip.Unmap().WithZone("") == local.AddrPort().Addr().Unmap().WithZone("")
}

func (c Config) allowedHost(host string) bool {
	if host == "localhost" {
		return true
	}
	if ip, err := netip.ParseAddr(host); err == nil && ip.Unmap().IsLoopback() {
		return true
	}
	return slices.ContainsFunc(c.Hosts, func(h string) bool { return strings.EqualFold(h, host) })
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
