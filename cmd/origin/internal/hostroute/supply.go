package hostroute

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"mirrornet/pkg/advice"
	"mirrornet/pkg/apispec"
)

// maxRepeatable is the length up to which a body is held while its data is loaded. The mart has the same limit.
const maxRepeatable = 4 << 20

// A Supply returns when a server has all that can be loaded of some needs. The zero Need stands for the groups of
// tables that its species lack.
type Supply func(context.Context, apispec.Promise, []advice.Need) error

// A Cache is a server that is filled on demand with the data of one release.
type Cache struct {
	Name      string
	Release   int
	Human     string // the assembly
	Transport http.RoundTripper
	Supply    Supply
	// Open precedes each request. It fails unless the data has that release and assembly.
	Open func() error
}

// Downloads lets requests wait for the data that a server lacks. The zero value downloads nothing.
type Downloads struct {
	// Supplies add to some of the servers, by the host of their URL.
	Supplies map[string]Supply
	// CacheFor returns the cache for names that no server fits, or nil. Each folder has one Cache.
	CacheFor func(apispec.Promise) *Cache
	// OnlyMart leaves the names of the REST API as they are without downloads.
	OnlyMart bool
}

// Allow turns downloads on. It must precede the first request.
func (rt *Router) Allow(d Downloads) { rt.downloads = d }

// IgnoreMarts leaves only the names of the REST API to one of [Config.Servers]. It must precede the first request.
func (rt *Router) IgnoreMarts(index int) { rt.servers[index].marts = nil }

func (d Downloads) cover(p apispec.Promise) bool { return d.CacheFor != nil && !(d.OnlyMart && p.REST) }

// cacheFor returns the server of a promise's cache, or nil.
func (rt *Router) cacheFor(p apispec.Promise) *server {
	if !rt.downloads.cover(p) {
		return nil
	}
	c := rt.downloads.CacheFor(p)
	if c == nil {
		return nil
	}
	if known, isKnown := rt.caches.Load(c); isKnown {
		return known.(*server)
	}

	base := &url.URL{Scheme: "http", Host: "cache.invalid"}
	s := &server{name: c.Name, cache: c, client: client{transport: c.Transport, named: base},
		regions: newRegions(base, nil, "")}
	s.identity = identity{release: strconv.Itoa(c.Release), human: c.Human}
	s.latest.Store(&s.identity)

	known, _ := rt.caches.LoadOrStore(c, s)
	return known.(*server)
}

// supplyOf returns what adds to a server for the names of a promise, or nil.
func (rt *Router) supplyOf(s *server, p apispec.Promise) Supply {
	switch {
	case !rt.downloads.cover(p):
		return nil
	case s.cache != nil:
		return s.cache.Supply
	}
	return rt.downloads.Supplies[s.client.named.Host]
}

var (
	errTestQuery = errors.New("the query only tests the site")
	errTooLong   = errors.New("lacked data for a request that is too long to repeat; run the command again")
)

// A loadError is the failure of a [Supply].
type loadError struct {
	error
	refusal *advice.Refusal // the server's; may be nil
}

// askAndSupply repeats a request until its answer names no new need, because loaded data can reveal a further gap.
func (rt *Router) askAndSupply(ex *exchange, supply Supply) (*answer, error) {
	if supply == nil {
		return rt.askRegions(ex)
	}
	if c := ex.server.cache; c != nil {
		if err := c.Open(); err != nil {
			return nil, fmt.Errorf("cannot be opened: %w", err)
		}
	}

	ctx := ex.request.Context()
	if ex.upload.rest != nil { // the request cannot be repeated
		_ = supply(ctx, ex.promise, []advice.Need{{}}) // the server refuses it if the failure matters
	}

	tried := map[string]bool{}
	for {
		a, err := rt.askRegions(ex)
		if errors.Is(err, errSwitching) { // by the load for another request
			a, err = rt.askRegions(ex)
		}
		if err != nil {
			return nil, err
		}

		v := ex.judge(a)
		needs := slices.DeleteFunc(v.needs(), func(n advice.Need) bool { return tried[fmt.Sprint(n)] })
		if len(needs) == 0 {
			return a, nil
		}
		a.close()

		if ex.isTestQuery() {
			return nil, errTestQuery
		}

		// A batch of /vep warns of the RefSeq names that it cannot find, and answers the others.
		isOptional := !v.isError && len(needs) == 1 && needs[0].Kinds[0] == "otherfeatures"
		if err := supply(ctx, ex.promise, needs); err != nil && (!isOptional || ctx.Err() != nil) {
			return nil, loadError{err, v.refusal}
		}
		if ex.upload.rest != nil {
			return nil, errTooLong
		}

		for _, n := range needs {
			tried[fmt.Sprint(n)] = true
		}
	}
}

// answerInstead answers a request for which askAndSupply has returned an error.
func (rt *Router) answerInstead(w http.ResponseWriter, ex *exchange, err error) {
	r := ex.request
	failure, isOfLoad := errors.AsType[loadError](err)

	switch {
	case errors.Is(err, errTestQuery): // biomaRt reads only the status, and may never ask for human
		rt.tally.add(hostname(r.URL.Host), paged, "")
		w.Header().Set("Cache-Control", "no-store")
	case isOfLoad && r.Context().Err() != nil:
		rt.tally.add(hostname(r.URL.Host), failed, "the client left while it waited for missing data")
		abort(w, r)
	case isOfLoad: // scripts repeat a request after 5xx, and take 400 and 404 for an unknown ID
		rt.tally.add(hostname(r.URL.Host), refused, "the data was not downloaded")
		if failure.refusal != nil {
			w.Header().Set(advice.RefusalField, failure.refusal.Field())
		}
		writeRefusal(w, r, http.StatusForbidden, err.Error())
	default:
		rt.refuse(w, r, failed, http.StatusBadGateway, fmt.Sprintf("the server %s %s", ex.server.name, err))
	}
}
