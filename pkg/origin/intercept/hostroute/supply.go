package hostroute

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

// maxRepeatable is the length up to which a body is held while its data is loaded. The mart has the same limit.
const maxRepeatable = 4 << 20

// A Supply returns when a server has all that can be loaded of a demand.
type Supply func(context.Context, Demand) error

// A Demand is what one request waits for.
type Demand struct {
	Promise    apispec.Promise
	Needs      []advice.Need
	IsOptional bool     // the request can be answered without the data
	Used       []string // the species of the server's earlier answers, some by an alias
	// IsAnswered, if not nil, reports whether this request, or a client's repetition of it, has been answered since.
	IsAnswered func() bool
}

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
	// OnlyMart gives the names of the REST API no cache. They get a download only after their upstream server has failed.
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
	if s.cache != nil {
		return s.cache.Supply
	}
	return rt.downloads.Supplies[s.client.named.Host]
}

var errTestQuery = errors.New("the query only tests the site")

// A loadError is the failure of a [Supply].
type loadError struct {
	error
	refusal *advice.Refusal // the server's; may be nil
}

// askAndSupply returns a server's answer, after the downloads that it needs.
func (rt *Router) askAndSupply(ex *exchange, supply Supply) (*answer, error) {
	if supply == nil {
		return rt.askRegions(ex)
	}
	if !rt.downloads.cover(ex.promise) {
		return rt.askUpstreamFirst(ex, supply)
	}
	if c := ex.server.cache; c != nil {
		if err := c.Open(); err != nil {
			return nil, fmt.Errorf("cannot be opened: %w", err)
		}
	}

	if ex.upload.rest == nil {
		return rt.askUntilSupplied(ex, supply)
	}

	// A long stream can be sent only once. Its start has the same needs, because a stream needs all of its species.
	if err := ex.upload.holdStart(); err != nil {
		return nil, fmt.Errorf("got only a part of the request: %w", err)
	}

	start := *ex
	start.upload = &upload{start: ex.upload.start, length: int64(len(ex.upload.start))}

	a, err := rt.askUntilSupplied(&start, supply)
	if err != nil {
		return nil, err
	}
	a.close()

	return rt.askRegions(ex)
}

// askAcrossSwitch is askRegions for a server whose data the load for another request may replace meanwhile.
func (rt *Router) askAcrossSwitch(ex *exchange) (*answer, error) {
	a, err := rt.askRegions(ex)
	if errors.Is(err, errSwitching) {
		return rt.askRegions(ex)
	}
	return a, err
}

// askUntilSupplied repeats a request until its answer names no new need, because loaded data can reveal a further gap.
func (rt *Router) askUntilSupplied(ex *exchange, supply Supply) (*answer, error) {
	ctx := ex.request.Context()

	tried := map[string]bool{}
	isTried := func(n advice.Need) bool { return tried[fmt.Sprint(n)] }

	for {
		a, err := rt.askAcrossSwitch(ex)
		if err != nil {
			return nil, err
		}

		// Optional data comes last, because the needed data may make it needless.
		v := ex.judge(a)
		demand := Demand{Promise: ex.promise, Needs: slices.DeleteFunc(v.needs(), isTried)}
		if len(demand.Needs) == 0 {
			demand.Needs = slices.DeleteFunc(v.optional, isTried)
			demand.IsOptional = true
		}

		if len(demand.Needs) == 0 {
			ex.noteUsedSpecies(a)
			return a, nil
		}
		a.close()

		if ex.isTestQuery() {
			return nil, errTestQuery
		}

		for species := range ex.server.usedSpecies.Range {
			demand.Used = append(demand.Used, species.(string))
		}

		// After the failure of an optional load, the next round gets the answer without that data.
		err = supply(ctx, demand)
		goesOn := demand.IsOptional && ctx.Err() == nil
		if err != nil && !goesOn {
			return nil, loadError{err, v.refusal}
		}

		for _, n := range demand.Needs {
			tried[fmt.Sprint(n)] = true
		}
	}
}

// noteUsedSpecies remembers the species that an answer is about.
func (ex *exchange) noteUsedSpecies(a *answer) {
	// biomaRt tests a site with human, whatever species the script uses.
	if a.StatusCode != http.StatusOK || ex.isTestQuery() {
		return
	}

	for tag := range strings.SplitSeq(a.Header.Get("Cache-Tag"), ",") {
		if species, isSpecies := strings.CutPrefix(strings.TrimSpace(tag), speciesLabel); isSpecies {
			ex.server.usedSpecies.Store(species, true)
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
	case r.Context().Err() != nil: // no download starts, because the user may have stopped the command
		rt.tally.add(hostname(r.URL.Host), givenUp, ex.adviseOnWait())
		abort(w, r)
	case isOfLoad: // scripts repeat a request after 5xx, and take 400 and 404 for an unknown ID
		rt.tally.add(hostname(r.URL.Host), refused, "the data was not downloaded")
		if failure.refusal != nil {
			w.Header().Set(header.Refusal, failure.refusal.Field())
		}
		writeRefusal(w, r, http.StatusForbidden, err.Error())
	default:
		rt.refuse(w, r, failed, http.StatusBadGateway, fmt.Sprintf("the server %s %s", ex.server.name, err))
	}
}
