// Package hostroute decides who answers a request for one of Ensembl's hostnames under "origin run", and forwards it.
//
// A name gets only the data that it promises ([apispec.PromiseOf]). The first server that fits a name at the start
// answers it for the whole run. If that server fails or its data changes, the request fails: Ensembl never takes its
// place. A name that no server fits gets a cache if downloads are allowed, and otherwise goes to Ensembl.
//
// The download site goes to the servers that mirror it, and to Ensembl if none of them answers.
package hostroute

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/protocol/apispec"
)

const (
	domain   = "ensembl.org"
	martPath = "/biomart/martservice"
)

// Config configures a [Router].
type Config struct {
	// Servers are the base URLs of origins, networks or datasets, the preferred one first.
	Servers []*url.URL
	// Names has the servers of the run's own data, by the host of their URL, with their names in messages.
	Names map[string]string
	// Upstreams has the upstream servers of those that have one.
	Upstreams map[string]*Upstream
	// Absent has the species that a partial replica of the run's own lists, but does not hold.
	Absent map[string][]string
	// Strict refuses the requests that would go to Ensembl.
	Strict bool
	// RewordFor returns what adapts the summary's advice to a data folder. It may be nil.
	RewordFor func(folder string) func(remedy string) string
	// Transport reaches the servers, and Ensembl reaches Ensembl. Each defaults to [http.DefaultTransport].
	Transport, Ensembl http.RoundTripper
}

// A Router answers the requests for Ensembl's hostnames. It is safe for concurrent use.
type Router struct {
	servers []*server
	strict  bool
	ensembl http.RoundTripper
	tally   tally

	rewordFor func(folder string) func(remedy string) string

	mirrors   mirrors
	described []mirrorSpec // the same mirrors, for loaders

	downloads Downloads
	caches    sync.Map // the *server of each *Cache

	// servesMart is set if a server answers a name of the main website or of an archive.
	servesMart bool
	// siteRelease is the release that the list of archives has given for www, or nil. biomaRt then sends the queries
	// for that release to www.
	siteRelease atomic.Pointer[string]
	// diverted is the data of www that has answered for biomaRt's default host, or nil.
	diverted atomic.Pointer[identity]
}

// New asks all servers what they hold. It fails if one of them does not answer.
func New(ctx context.Context, cfg Config) (*Router, error) {
	servers, described, err := discover(ctx, cfg)
	if err != nil {
		return nil, err
	}

	hasMart := func(s *server) bool {
		return slices.ContainsFunc(s.promises(), func(p apispec.Promise) bool { return !p.REST && p.Division == "" })
	}

	return &Router{
		servers:    servers,
		mirrors:    openMirrors(described, cmp.Or(cfg.Transport, http.DefaultTransport)),
		described:  described,
		strict:     cfg.Strict,
		rewordFor:  cfg.RewordFor,
		ensembl:    cmp.Or(cfg.Ensembl, http.DefaultTransport),
		servesMart: slices.ContainsFunc(servers, hasMart),
	}, nil
}

// Intercepts reports whether the requests for a host belong to ServeHTTP. The host may have a port.
func (rt *Router) Intercepts(host string) bool {
	promise, isKnown := apispec.PromiseOf(host)
	if isKnown && (rt.serverFor(promise) != nil || rt.hasPages(promise)) {
		return true
	}

	// Ensembl redirects some archives to its main name, where one of our servers would answer with other data.
	if isPinned(promise) && rt.serverFor(apispec.Promise{REST: promise.REST, Division: promise.Division}) != nil {
		return true
	}
	return rt.mirrorsHost(host) || (rt.strict && isEnsembl(hostname(host)))
}

func isPinned(p apispec.Promise) bool { return p.Release != 0 || p.GRCh37 }

// Tunnelled counts a connection or request that the proxy has passed on unread.
func (rt *Router) Tunnelled(host string) { rt.tally.add(hostname(host), tunnelled, "") }

// ServeHTTP answers a request whose URL has the scheme and host that the client used. It panics with
// [http.ErrAbortHandler] if a response breaks off after it has begun.
func (rt *Router) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if rt.mirrorsHost(r.URL.Host) {
		rt.serveFile(w, r)
		return
	}

	promise, isKnown := rt.promiseTo(r, r.URL.Host)
	if !isKnown {
		rt.passOn(w, r, "mirrornet does not answer this name")
		return
	}

	s := rt.serverFor(promise)
	cleanPath := path.Clean("/" + r.URL.Path)

	switch {
	case isPage(r) && rt.hasPages(promise):
		rt.servePage(w, r)
	case s == nil:
		rt.passOn(w, r, "no server has "+describePromise(promise))
	case !promise.REST && cleanPath != martPath:
		rt.passOn(w, r, "mirrornet answers only "+martPath+" of the website")
	case leavesDataset(r.URL.Path, cleanPath):
		rt.refuse(w, r, refused, http.StatusNotFound, "a path with .. or /datasets could lead to other data")
	default:
		rt.forward(w, r, s, promise)
	}
}

// serverFor returns the server that answers the names of a promise, or nil.
func (rt *Router) serverFor(p apispec.Promise) *server {
	if s := rt.givenServerFor(p); s != nil {
		return s
	}
	return rt.cacheFor(p)
}

// givenServerFor is like serverFor, without the caches.
func (rt *Router) givenServerFor(p apispec.Promise) *server {
	for _, s := range rt.servers {
		if s.silence == nil && s.fits(p) {
			return s
		}
	}

	// A dataset that has not answered may have the data, so Ensembl does not get its names.
	for _, s := range rt.servers {
		if s.silence != nil && (s.release == "" || hasRelease(p, s.release)) {
			return s
		}
	}
	return nil
}

// passOn sends a request to Ensembl, or refuses it if the run is strict. why tells why no server answers it.
func (rt *Router) passOn(w http.ResponseWriter, r *http.Request, why string) {
	name := hostname(r.URL.Host)
	if rt.strict && isEnsembl(name) {
		rt.refuse(w, r, refused, http.StatusForbidden, why+", and --strict passes nothing on to Ensembl")
		return
	}

	out := r.Clone(r.Context())
	out.RequestURI = ""
	out.Close = false
	out.Header = forwardedHeader(r.Header)
	if name == PinnedHost && rt.divertsDefault() { // Ensembl would redirect the client there, and so to our data
		out.URL.Host, out.Host = DefaultHost, DefaultHost
	}

	resp, err := rt.ensembl.RoundTrip(out)
	if err != nil {
		rt.refuse(w, r, unreachable, http.StatusBadGateway, why+", and Ensembl does not answer: "+plainError(err))
		if name == fileHost && r.URL.Scheme == "https" { // fail as a tunnel does, or curl -O exits with 0
			http.NewResponseController(w).Flush()
			abort(w, r)
		}
		return
	}
	defer resp.Body.Close()

	if target := rt.redirectToOtherData(r, resp); target != "" {
		reason := fmt.Sprintf("%s, and Ensembl redirects it to %s, which has other data here", why, target)
		rt.refuse(w, r, failed, http.StatusBadGateway, reason)
		return
	}

	rt.tally.add(name, passedOn, "")
	if err := relay(w, r, &answer{Response: resp}); err != nil {
		abort(w, r)
	}
}

// redirectToOtherData returns the host to which Ensembl redirects a pinned name, if one of our servers answers that
// host and lacks the name's data. Otherwise it returns "".
func (rt *Router) redirectToOtherData(r *http.Request, resp *http.Response) string {
	pinned, _ := rt.promiseTo(r, hostname(r.URL.Host))
	location, err := resp.Location()
	if err != nil || !isPinned(pinned) {
		return ""
	}

	promise, isKnown := rt.promiseTo(r, location.Host)
	if s := rt.serverFor(promise); !isKnown || s == nil || s.keeps(pinned) {
		return ""
	}
	return hostname(location.Host)
}

// refuse counts a request, and answers it with the reason.
func (rt *Router) refuse(w http.ResponseWriter, r *http.Request, result outcome, status int, reason string) {
	if r.Context().Err() != nil { // the client has left, or only closed its sending side
		rt.tally.add(hostname(r.URL.Host), givenUp, "")
		abort(w, r)
	}

	rt.tally.add(hostname(r.URL.Host), result, reason)
	writeRefusal(w, r, status, reason)
}

func writeRefusal(w http.ResponseWriter, r *http.Request, status int, reason string) {
	name := hostname(r.URL.Host)
	message := fmt.Sprintf("origin run cannot answer this request for %s: %s", name, reason)
	w.Header().Set("Cache-Control", "no-store")

	if !strings.HasSuffix(name, "rest."+domain) {
		http.Error(w, message, status)
		return
	}

	addRateLimits(w.Header())
	w.Header().Set("Content-Type", apispec.JSON)
	w.WriteHeader(status)
	json.NewEncoder(w).Encode(map[string]string{"error": message})
}

// leavesDataset reports whether a path could reach other data than that of the server's base URL.
func leavesDataset(decoded, clean string) bool {
	return strings.Contains(decoded+"/", "/../") || strings.HasPrefix(clean+"/", "/datasets/")
}

// hostname returns a host in lower case, without its port and final dot.
func hostname(host string) string {
	u := url.URL{Host: host}
	return strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
}

func isEnsembl(name string) bool { return name == domain || strings.HasSuffix(name, "."+domain) }
