package data_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/sim/rig"
)

// This file has the origins of TestWhatCanBeAnsweredIsAnswered.

type species string

const (
	human species = "human" // has the main release
	maize species = "maize" // counts its releases apart, as Ensembl's plants do
)

// genomes is the data of an origin. For each species, an even generation is a new release, and an odd one corrects it.
type genomes struct {
	human, maize generation
	rebuilt      species // has its second assembly; may be empty
}

// genomeHistory lists all data in the order of its publication.
var genomeHistory = []genomes{
	{0, 0, ""}, {0, 2, ""}, {0, 2, human}, {2, 0, ""}, {2, 2, maize}, {2, 2, ""}, {3, 2, ""}, {2, 2, human}, {2, 3, ""},
	{2, 4, ""}, {4, 2, ""}, {4, 2, human}, {4, 4, ""},
}

func (g genomes) of(s species) generation {
	if s == human {
		return g.human
	}
	return g.maize
}

// assembly returns the name of a species' assembly, without its patch level.
func (g genomes) assembly(s species) string {
	if g.rebuilt == s {
		return "second"
	}
	return "first"
}

func (g genomes) release(s species) string {
	if s == human {
		return strconv.Itoa(100 + int(g.human)/2)
	}
	return strconv.Itoa(60 + int(g.maize)/2)
}

func (g genomes) fingerprints() apispec.Fingerprints {
	return apispec.Fingerprints{
		apispec.AllData: strconv.Itoa(slices.Index(genomeHistory, g)),
		string(human):   fmt.Sprint(g.human, g.assembly(human)),
		string(maize):   fmt.Sprint(g.maize, g.assembly(maize)),
	}
}

// result is the answer for any ID of a species.
func (g genomes) result(s species) string {
	return fmt.Sprintf(`"%s has data %d of the %s assembly"`, s, g.of(s), g.assembly(s))
}

var resultPattern = regexp.MustCompile(`"(\w+) has data (\d) of the (\w+) assembly"`)

// gives reports whether a body has only results of g.
func (g genomes) gives(body string) bool {
	isForeign := func(result string) bool { return result != g.result(human) && result != g.result(maize) }
	return !slices.ContainsFunc(resultPattern.FindAllString(body, -1), isForeign)
}

// label returns the header of a response about some species, as pkg/origin sets it. A POST depends on all data.
func (g genomes) label(method string, about ...species) http.Header {
	release, scope := g.release(human), apispec.AllData
	if len(about) == 1 {
		release = g.release(about[0])
	}
	if len(about) == 1 && method == http.MethodGet {
		scope = string(about[0])
	}

	h := http.Header{"Content-Type": {apispec.JSON}}
	h.Set(header.Release, release)
	h.Set(header.Fingerprint, g.fingerprints().Field(scope))

	var tags []string
	for _, s := range about {
		tags = append(tags, "species:"+string(s))
	}
	h.Set("Cache-Tag", strings.Join(tags, ", "))
	return h
}

// A clientID names a species, and the one request that asks for it: human_asia-1_3.
var clientID = regexp.MustCompile(`(human|maize)_([a-z]+-\d_\d)`)

// faultyOrigin labels its responses as a real origin does. Like that, it offers no test request for BioMart.
type faultyOrigin struct {
	network     *rig.Network
	name        string
	data        genomes
	isPublished bool
	work        time.Duration // for each request of a client

	mu         sync.Mutex // guards the fields below against the handler
	delay      time.Duration
	probeDelay time.Duration
	lostClass  string
	visits     map[string][]visit // by the client's request
}

// A visit is the time for which an origin has held a client's request.
type visit struct {
	origin, sender string
	from, to       time.Time
}

func (v visit) length() time.Duration { return v.to.Sub(v.from) }

func (o *faultyOrigin) change(change func()) {
	o.mu.Lock()
	defer o.mu.Unlock()
	change()
}

// takes returns the time that the origin needs for a client's request.
func (o *faultyOrigin) takes() time.Duration { return o.work + o.delay }

// answers reports whether the origin would answer a client that asked it directly.
func (o *faultyOrigin) answers(kind requestKind) bool {
	return o.lostClass != kind.class && o.takes() < answerTimeout
}

// visitsOf returns the visits of a request so far.
func (o *faultyOrigin) visitsOf(request string) []visit {
	o.mu.Lock()
	defer o.mu.Unlock()

	visits := slices.Clone(o.visits[request])
	for i, v := range visits {
		if v.to.IsZero() {
			visits[i].to = time.Now()
		}
	}
	return visits
}

// watch notes each visit of a client's request to a handler.
func (o *faultyOrigin) watch(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))

		if id := clientID.FindStringSubmatch(r.URL.Path + string(body)); id != nil {
			request, place := id[2], 0
			o.change(func() {
				place = len(o.visits[request])
				o.visits[request] = append(o.visits[request], visit{origin: o.name, sender: o.network.Sender(r), from: time.Now()})
			})
			defer o.change(func() { o.visits[request][place].to = time.Now() })
		}
		next(w, r)
	}
}

func (o *faultyOrigin) catalogue() *apispec.Catalogue {
	c := o.data.human.catalogue()
	c.Fingerprints = o.data.fingerprints()
	c.OtherReleases = []string{o.data.release(maize)}
	c.SpeciesReleases = map[string]string{string(maize): o.data.release(maize)}

	for _, s := range []species{human, maize} {
		withPatch := fmt.Sprintf("%s.p%d", o.data.assembly(s), o.data.of(s))
		c.Species = append(c.Species, apispec.Species{Name: string(s), Assembly: withPatch})
	}

	c.Published.Serial = int64(slices.Index(genomeHistory, o.data)) + 1
	if !o.isPublished {
		c.Published = nil
	}

	// As at a real origin, a response is fresh for far longer than its work takes.
	fresh := apispec.Freshness{MaxAge: 86400, StaleIfError: 86400, Negative: 60}
	c.Endpoints[0].Freshness, c.Endpoints[1].Freshness = fresh, fresh

	query := apispec.Param{Name: "query", Type: apispec.String, Required: true}

	c.Endpoints = append(c.Endpoints,
		apispec.Endpoint{ID: "ping", Method: "GET", Path: "/info/ping", Formats: []string{apispec.JSON},
			Canaries: []string{"/info/ping"}},
		apispec.Endpoint{ID: "mart", Method: "POST", Path: martquery.QueryPath, Formats: []string{apispec.Plain},
			Freshness: fresh, Body: &apispec.Body{Safe: true, Fields: []apispec.Param{query}}})
	return c
}

func (o *faultyOrigin) handler() http.HandlerFunc {
	catalogue, _ := json.Marshal(o.catalogue())

	return o.watch(func(w http.ResponseWriter, r *http.Request) {
		o.mu.Lock()
		delay, isLost := o.takes(), o.lostClass == apispec.ClassOf(r.URL.Path)
		if rig.IsRoutine(r) {
			delay = o.probeDelay
		}
		o.mu.Unlock()

		maps.Copy(w.Header(), o.data.label(r.Method))
		w.Header().Set(header.Origin, o.name)
		if isLost {
			rig.Respond(http.StatusServiceUnavailable, `{"error":"no database"}`)(w, r)
			return
		}

		body, _ := io.ReadAll(r.Body)
		rig.Pause(r, delay)

		switch {
		case r.URL.Path == apispec.WellKnown:
			w.Write(catalogue)

		// A mart's answer names no species.
		case r.URL.Path == martquery.QueryPath:
			w.Header().Set("Content-Type", apispec.Plain)
			fmt.Fprintln(w, o.data.result(speciesOf(string(body))))

		case r.Method == http.MethodGet:
			maps.Copy(w.Header(), o.data.label(r.Method, speciesOf(r.URL.Path)))
			fmt.Fprint(w, o.data.result(speciesOf(r.URL.Path)))

		default:
			o.serveBatch(w, r.Header.Get(header.Elements), body)
		}
	})
}

func (o *faultyOrigin) serveBatch(w http.ResponseWriter, mode string, body []byte) {
	var batch struct{ IDs []string }
	json.Unmarshal(body, &batch)

	var (
		about   []species
		results []string
		list    elements.Encoder
	)
	for _, id := range batch.IDs {
		s := speciesOf(id)
		about = append(about, s)
		results = append(results, o.data.result(s))
		list.Add(elements.Result{ID: id, Header: o.data.label(http.MethodGet, s), Body: []byte(o.data.result(s))})
	}

	maps.Copy(w.Header(), o.data.label(http.MethodPost, slices.Compact(about)...))
	if mode == "" || mode == elements.None {
		fmt.Fprintf(w, "[%s]", strings.Join(results, ","))
		return
	}
	list.Respond(w)
}

// speciesOf returns the species of the ID in a text. A probe's ID is human.
func speciesOf(text string) species {
	if strings.Contains(text, string(maize)) {
		return maize
	}
	return human
}
