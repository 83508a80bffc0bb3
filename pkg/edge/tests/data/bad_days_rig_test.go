package data_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/badday"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A dayVariant is a setting in which all paths and cases run.
type dayVariant struct {
	name    string
	gzip    bool
	dataset region.DatasetName // empty for the default one
}

var dayVariants = []dayVariant{{name: "plain"}, {name: "gzip", gzip: true}, {name: "dataset", dataset: "old"}}

// dayScene is a network in which one server has bad days.
type dayScene struct {
	dayVariant
	t *testing.T
	n *rig.Network

	client  rig.Caller
	node    *rig.Edge   // the client's; nil if it asks a mirror
	bad     *rig.Server // has the days
	sources []*rig.Server
	prefix  string
	fields  []string // of each request
}

func newDayScene(t *testing.T, n *rig.Network, variant dayVariant) *dayScene {
	n.Publish(nil)
	n.Configure(rig.Probing)

	s := &dayScene{dayVariant: variant, t: t, n: n}
	if variant.dataset != "" {
		s.prefix = variant.dataset.Prefix()
	}
	return s
}

func thingsCatalogue() *apispec.Catalogue {
	spec := rig.Catalogue()
	spec.Endpoints[0].Formats = append(spec.Endpoints[0].Formats, apispec.HTML)
	spec.Endpoints[0].Canaries = []string{"/thing/a?content-type=application/json"}
	spec.Endpoints[1].Body.Elements = &apispec.Elements{Get: "thing", Param: "id", Join: apispec.JoinList, Limit: 10}
	return spec
}

// things answers like Ensembl's API, but without any header that marks a server.
func things(w http.ResponseWriter, r *http.Request) {
	id, accept := path.Base(r.URL.Path), r.Header.Get("Accept")
	w.Header().Set("Content-Type", apispec.JSON)

	switch {
	case r.URL.Path == "/info/ping":
		fmt.Fprint(w, `{"ping":1}`)
	case r.URL.Path == "/info/data":
		fmt.Fprint(w, `{"releases":[1]}`)
	case r.URL.Path == "/documentation":
		w.Header().Set("Content-Type", apispec.HTML)
		fmt.Fprint(w, "<html>the manual</html>")
	case r.URL.Path == "/thing":
		var batch struct{ IDs []string }
		json.NewDecoder(r.Body).Decode(&batch)
		fmt.Fprintf(w, `[{"id":"%s"}]`, strings.Join(batch.IDs, `"},{"id":"`))
	case path.Dir(r.URL.Path) != "/thing":
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"error":"page not found"}`)
	case id == "unknown":
		w.WriteHeader(http.StatusBadRequest)
		fmt.Fprint(w, `{"error":"ID 'unknown' not found"}`)
	case id == "none":
		fmt.Fprint(w, "[]")
	case strings.HasPrefix(accept, apispec.HTML):
		w.Header().Set("Content-Type", apispec.HTML)
		fmt.Fprintf(w, "<html><title>EnsEMBL::REST</title>%s</html>", id)
	case strings.HasPrefix(accept, apispec.Plain):
		w.Header().Set("Content-Type", apispec.Plain)
		fmt.Fprintf(w, "the sequence of %s\n", id)
	default:
		fmt.Fprintf(w, `{"id":%q}`, id)
	}
}

func likeOrigin(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/-/healthz" {
		rig.Respond(200, `{"state":"serving"}`, "Content-Type", apispec.JSON)(w, r)
		return
	}

	w.Header().Set(header.Release, "1")
	if r.URL.Path == apispec.WellKnown {
		json.NewEncoder(w).Encode(thingsCatalogue())
		return
	}
	things(w, r)
}

func likeEnsembl(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Runtime", "0.003")
	things(w, r)
}

// throughProxy passes a handler's whole response to change, and sends the result.
func throughProxy(next http.HandlerFunc, change func(*http.Request, *httptest.ResponseRecorder)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		got := httptest.NewRecorder()
		next(withoutInterim{got}, r)
		change(r, got)

		maps.Copy(w.Header(), got.Header())
		w.WriteHeader(got.Code)
		w.Write(got.Body.Bytes())
	}
}

type withoutInterim struct{ http.ResponseWriter }

func (w withoutInterim) WriteHeader(status int) {
	if status >= 200 {
		w.ResponseWriter.WriteHeader(status)
	}
}

// coded compresses a handler's responses in the variant with gzip.
func (s *dayScene) coded(next http.HandlerFunc) http.HandlerFunc {
	if !s.gzip {
		return next
	}

	return throughProxy(next, func(r *http.Request, got *httptest.ResponseRecorder) {
		if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") && !rig.IsRoutine(r) {
			packed := badday.Compress(got.Body.Bytes())
			got.Header().Set("Content-Encoding", "gzip")
			got.Body.Reset()
			got.Body.Write(packed)
		}
	})
}

// source starts a server. The first one has the bad days, unless the path chooses another.
func (s *dayScene) source(name string, handler http.HandlerFunc) {
	server := s.n.Server(name)
	server.Handle(s.coded(handler))

	s.sources = append(s.sources, server)
	if s.bad == nil {
		s.bad = server
	}
}

// useOrigins makes these servers the origins of the variant's dataset.
func (s *dayScene) useOrigins(healthPath string, names ...string) {
	var origins []region.Origin
	for _, name := range names {
		origins = append(origins, region.Origin{URL: rig.URL(name), HealthPath: healthPath})
	}

	s.n.Origin("default", likeOrigin)
	if s.dataset != "" {
		s.n.ChangeNetwork(func(network *region.Network) {
			network.Datasets = []region.Dataset{{Name: s.dataset, Origins: origins}}
		})
		return
	}

	s.n.Configure(rig.Origins(names...), func(c *rig.Config) {
		c.OriginOptions = slices.Repeat([]topology.OriginOptions{{HealthPath: healthPath}}, len(names))
	})
}

// startNodes lets the nodes get to know each other. The client asks the last one.
func (s *dayScene) startNodes(names ...string) {
	s.n.Edges(names...)
	s.node = s.n.Node(names[len(names)-1])
	s.client = s.node.From(edgetest.Outsider)
	time.Sleep(8 * time.Second)
}

func (s *dayScene) startMirror() {
	s.source("ensembl", likeEnsembl)

	index, err := apispec.NewIndex(thingsCatalogue())
	if err != nil {
		s.t.Fatal(err)
	}
	s.n.Mirror("mirror", "ensembl", upstream.Config{Catalogue: index, Now: s.n.Now})

	// An origin that is a mirror answers the catalogue and the probes itself.
	mirror := s.n.Server("mirror")
	forward := mirror.Handler()
	mirror.Handle(func(w http.ResponseWriter, r *http.Request) {
		if rig.IsRoutine(r) {
			likeOrigin(w, r)
			return
		}
		forward(w, r)
	})
}

// startShield makes europe-1 the shield of the client's node, and gives it the bad days.
func (s *dayScene) startShield() {
	s.n.Configure(func(c *rig.Config) { c.ShieldDetour = 400 * time.Millisecond })
	s.n.RoundTrip = func(a, b string) time.Duration {
		if a == "asia-1" || b == "asia-1" {
			return 100 * time.Millisecond
		}
		return 4 * time.Millisecond
	}

	s.source("origin", likeOrigin)
	s.useOrigins("", "origin")
	s.startNodes("europe-1", "asia-1")
	s.blameNode("europe-1")
}

func (s *dayScene) blameNode(name string) {
	s.bad = s.n.Server(name)
	s.sources = append(s.sources, s.bad)
}

func (s *dayScene) setDay(day badday.Day) {
	day.Gzip = s.gzip
	s.bad.SetDay(day)
}

// reported returns what the client's node says about the server with the bad days.
func (s *dayScene) reported() *status.Foreign {
	report := s.node.Status()

	for _, n := range report.Nodes {
		if n.Name == s.bad.Name {
			return n.Instead
		}
	}
	for _, d := range report.Datasets {
		if d.Name == s.dataset {
			return d.Origins[0].Instead
		}
	}
	return report.Origins[0].Instead
}

// A question is a request and its right answer.
type question struct{ target, accept, body, answer string }

// questionsAbout returns requests for an object, a text and a batch, which share no key with those of another name.
func questionsAbout(name string) []question {
	return []question{
		{"/thing/" + name + "1", apispec.JSON, "", `{"id":"` + name + `1"}`},
		{"/thing/" + name + "2", apispec.Plain, "", "the sequence of " + name + "2\n"},
		{"/thing", apispec.JSON, `{"ids":["` + name + `3","` + name + `4"]}`,
			`[{"id":"` + name + `3"},{"id":"` + name + `4"}]`},
	}
}

func (s *dayScene) ask(q question, fields ...string) *rig.Response {
	fields = slices.Concat(fields, s.fields, []string{"Accept", q.accept})
	if q.body != "" {
		return s.client.Post(s.prefix+q.target, q.body, fields...)
	}
	return s.client.Get(s.prefix+q.target, fields...)
}

func (q question) isAnsweredBy(got *rig.Response) bool {
	return got.Status == 200 && got.Err == nil && got.Body == q.answer
}

func (s *dayScene) wantAnswers(when string, questions []question) {
	s.t.Helper()

	for _, q := range questions {
		if got := s.ask(q); !q.isAnsweredBy(got) {
			s.t.Errorf("%s, %s %s: got %v, want %q", when, q.target, q.body, got, q.answer)
		}
	}
}

func (s *dayScene) wantNoWrongAnswer(when string, questions []question) {
	s.t.Helper()

	for _, q := range questions {
		got := s.ask(q)
		isHonestError := got.Status >= 500 || got.Err != nil

		if !q.isAnsweredBy(got) && !isHonestError {
			s.t.Errorf("%s, %s %s: got %v, want %q or an error", when, q.target, q.body, got, q.answer)
		}
	}
}
