package upstream

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
)

const (
	speciesPath  = "/info/species"
	speciesParam = "species"
	// underAlias is the detail in Cache-Status of a response that was stored under another name of its species.
	underAlias = "stored under another name of the species"
)

// speciesQueries select the lists of species that a mirror may have stored. The second one has all divisions.
var speciesQueries = []string{"", "division=", "division=EnsemblPlants", "division=EnsemblMetazoa",
	"division=EnsemblFungi", "division=EnsemblProtists", "division=EnsemblBacteria"}

// StoreSpecies makes a mirror fetch the server's list of species, unless it is stored. In an outage, the list tells
// which names mean the same species.
func (t *Transport) StoreSpecies(ctx context.Context) {
	if t.Down() {
		return
	}

	c, r := t.mirror.listCall(ctx, speciesQueries[0])
	if resp, err := c.answer(r); err == nil { // without the list, only the aliases go unanswered
		resp.Body.Close()
	}
}

// listCall returns the call for a list of species.
func (m *mirror) listCall(ctx context.Context, query string) (*call, *http.Request) {
	address := *m.URL
	address.Path = speciesPath
	address.RawPath = ""
	address.RawQuery = query

	r := &http.Request{Method: http.MethodGet, URL: &address, Header: http.Header{"Accept": {apispec.JSON}}}
	r = r.WithContext(ctx)

	c, _ := m.transport.newCall(r) // only a body can fail
	return c.under(m.transport.Release()), r
}

// answerUnderAnyName is like answer. If the server fails or is slow, a response that is stored under another name of
// the request's species will do.
func (c *call) answerUnderAnyName(r *http.Request) (*http.Response, error) {
	if c.endpoint == nil || c.NoFallback || c.canonical.Request.Value(speciesParam) == "" {
		return c.answer(r)
	}

	troubled := c.sources.State == httpcache.Down || c.sources.State == httpcache.Slow
	mayWaitLong := troubled && !c.mirror.sendsNothing()
	if mayWaitLong && !c.isStored(r) {
		if stored := c.storedUnderAlias(r); stored != nil {
			return stored, nil
		}
	}

	resp, err := c.answer(r)
	answered := err == nil && !httpcache.Unusable(resp.StatusCode)
	if answered || errors.Is(err, errOtherRelease) {
		return resp, err
	}

	stored := c.storedUnderAlias(r)
	if stored == nil {
		return resp, err
	}

	if err == nil {
		resp.Body.Close()
	}
	return stored, nil
}

func (c *call) isStored(r *http.Request) bool {
	stored := c.stored(r)
	if stored != nil {
		stored.Body.Close()
	}
	return stored != nil
}

// storedUnderAlias returns the stored response to c with another name of its species, or nil.
func (c *call) storedUnderAlias(r *http.Request) *http.Response {
	written := c.canonical.Request.Value(speciesParam)

	for _, name := range c.mirror.namesOf(r.Context(), written) {
		if name == written {
			continue
		}
		if stored := c.withSpecies(name).stored(r); stored != nil {
			return stored
		}
	}
	return nil
}

// withSpecies returns a copy of c that names its species otherwise. It suits only a look into the store.
func (c *call) withSpecies(name string) *call {
	req := c.canonical.Request

	if req.Path[speciesParam] != "" {
		req.Path = maps.Clone(req.Path)
		req.Path[speciesParam] = name
	} else {
		i := slices.IndexFunc(req.Query, func(v apispec.Value) bool { return v.Name == speciesParam })
		if i >= 0 {
			req.Query = slices.Clone(req.Query)
			req.Query[i].Value = name
		}
	}

	other := c.withoutKey()
	other.canonical.Request, other.canonical.Target = req, req.Target()
	other.name = canonicalName(other.canonical)
	return other.under(c.release)
}

// stored returns the stored response to c, however old it is, or nil.
func (c *call) stored(r *http.Request) *http.Response {
	ctx, mode := r.Context(), r.Header.Get(header.Elements)

	if b := c.newBatch(); b != nil && !b.isStoredWhole(ctx) {
		results := b.Read(ctx)
		if !results.UseStale() {
			results.Close()
			return nil
		}

		resp, _ := b.respond(r, results, mode) // nil after an error
		return resp
	}

	found := c.transport.cache.LookUp(ctx, &c.Request)
	switch {
	case !found.Fresh() && !found.StaleIfError():
		return nil
	case mode == elements.Part && c.Method == http.MethodPost:
		return declined(r)
	}
	return c.transport.reply(r, c, httpcache.Result{Response: found.Hit(underAlias)})
}

// namesOf returns all names of a species, according to the first stored list that has it.
func (m *mirror) namesOf(ctx context.Context, species string) []string {
	for _, query := range speciesQueries {
		c, _ := m.listCall(ctx, query)

		found := m.transport.cache.LookUp(ctx, &c.Request)
		if found.Status() != http.StatusOK {
			continue
		}

		names := m.species.read(query, found.Hit("").Entry)[strings.ToLower(species)]
		if names != nil {
			return names
		}
	}
	return nil
}

// speciesLists keeps the stored lists of species in parsed form, by their query.
type speciesLists struct {
	mu     sync.Mutex
	parsed map[string]speciesList
}

type speciesList struct {
	received time.Time
	names    map[string][]string
}

// read returns [parseSpecies] of a stored list.
func (l *speciesLists) read(query string, stored *store.Response) map[string][]string {
	l.mu.Lock()
	defer l.mu.Unlock()

	list, known := l.parsed[query]
	if known && list.received.Equal(stored.ResponseTime) {
		return list.names
	}

	text, err := stored.Body.Identity()
	if err != nil {
		return nil
	}

	if l.parsed == nil {
		l.parsed = map[string]speciesList{}
	}
	l.parsed[query] = speciesList{stored.ResponseTime, parseSpecies(text)}
	return l.parsed[query].names
}

// parseSpecies returns the spellings of each species of a list, by each of its names in lower case. A production name
// wins over an alias. An alias that several species share belongs to none.
func parseSpecies(text []byte) map[string][]string {
	var list struct {
		Species []struct {
			Name    string
			Aliases []string
		}
	}
	_ = json.Unmarshal(text, &list) // any other body lists no species

	const ambiguous = ""
	owners := map[string]string{} // production names, by name in lower case

	for _, s := range list.Species {
		for _, alias := range s.Aliases {
			alias = strings.ToLower(alias)

			owner, taken := owners[alias]
			owners[alias] = s.Name
			if taken && owner != s.Name {
				owners[alias] = ambiguous
			}
		}
	}
	for _, s := range list.Species {
		owners[strings.ToLower(s.Name)] = s.Name
	}

	byName := map[string][]string{}
	for _, s := range list.Species {
		var spellings []string
		for _, name := range append([]string{s.Name}, s.Aliases...) {
			lower := strings.ToLower(name)
			if name != "" && s.Name != "" && owners[lower] == s.Name {
				spellings = append(spellings, lower, name, strings.ToUpper(lower[:1])+lower[1:])
			}
		}

		slices.Sort(spellings)
		spellings = slices.Compact(spellings)
		for _, spelling := range spellings {
			byName[strings.ToLower(spelling)] = spellings
		}
	}
	return byName
}
