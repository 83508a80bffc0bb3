package edgetest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"strings"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/origin/upstream"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/test/sim/standin"
)

// MirrorLimit is the time that a fakeMirror usually states in its catalogue.
const MirrorLimit = 10 * time.Minute

// MirrorState says how a fakeMirror responds.
type MirrorState struct {
	Delay   time.Duration // of its server; after the mirror's limit, the response is 504
	Version int           // the value of each thing
	Nulls   string        // if not empty, a batch has only nulls, with this Cache-Control
	Whole   bool          // it does not split batches
	Gone    bool          // a GET gets 404
	Partial bool          // its server is down, and it answers from its local data
}

// FakeMirror responds to probes at once, and to other requests as slowly as its server.
type FakeMirror struct {
	Catalogue *apispec.Catalogue
	source    string // its Ensembl-Source

	mu    sync.Mutex
	state MirrorState
}

func (m *FakeMirror) Set(state MirrorState) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = state
}

func (m *FakeMirror) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	state := m.state
	m.mu.Unlock()

	limit := MirrorLimit
	if u := m.Catalogue.Upstream; u != nil && u.TimeoutSeconds > 0 {
		limit = time.Duration(u.TimeoutSeconds) * time.Second
	}

	forwards := !rig.IsRoutine(r)
	if forwards {
		rig.Pause(r, min(state.Delay, limit))
	}

	h := w.Header()
	h.Set("Content-Type", apispec.JSON)
	h.Set("Cache-Control", "max-age=60, stale-if-error=3600")
	if forwards && state.Partial {
		h.Set("Cache-Control", "no-store")
		h.Set("Ensembl-Missing", "variation")
	}

	switch {
	case r.URL.Path == apispec.WellKnown:
		json.NewEncoder(w).Encode(m.Catalogue)
	case forwards && state.Delay >= limit:
		h.Set("Cache-Control", "no-store")
		w.WriteHeader(http.StatusGatewayTimeout)
		fmt.Fprint(w, "the mirror's own")
	case r.Method == http.MethodPost && r.URL.Path == "/thing":
		m.serveBatch(w, r, state)
	case forwards && state.Gone:
		w.WriteHeader(http.StatusNotFound)
	default:
		fmt.Fprintf(w, `"%s%d"`, path.Base(r.URL.Path), state.Version)
	}
}

func (m *FakeMirror) serveBatch(w http.ResponseWriter, r *http.Request, state MirrorState) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	var separate elements.Encoder
	joined := map[string]any{}

	for _, id := range batch.IDs {
		result := elements.Result{ID: id, Header: w.Header().Clone(), BatchOnly: true}
		joined[id] = nil

		if state.Nulls == "" {
			joined[id] = fmt.Sprint(id, state.Version)
			result.Body, result.BatchOnly = fmt.Appendf(nil, "%q", joined[id]), id == "batchonly"
		} else {
			result.Header.Set("Cache-Control", state.Nulls)
		}
		separate.Add(result)
	}

	w.Header().Set("Ensembl-Source", m.source)
	switch mode := r.Header.Get(header.Elements); {
	case state.Whole && mode == elements.Part:
		elements.Decline(w)
	case !state.Whole && (mode == elements.Part || mode == elements.Whole):
		separate.Respond(w)
	default:
		body, _ := json.Marshal(joined)
		w.Write(body)
	}
}

// MirrorKind is what an origin says about itself.
type MirrorKind struct {
	Upstream *apispec.Upstream
	Source   string
}

var (
	CurrentMirror = MirrorKind{&apispec.Upstream{Host: "server", TimeoutSeconds: int(MirrorLimit.Seconds())}, "upstream"}
	OlderMirror   = MirrorKind{Upstream: &apispec.Upstream{Host: "server"}}
	OfflineMirror = MirrorKind{Source: "upstream"}
	LocalData     = MirrorKind{}
)

func NewFakeMirror(kind MirrorKind) *FakeMirror {
	spec := TwoClassCatalogue()
	spec.Upstream, spec.Endpoints[1].Body.Elements.Null = kind.Upstream, true

	return &FakeMirror{Catalogue: spec, source: cmp.Or(kind.Source, "local")}
}

// BeforeMirror starts an edge before a mirror. If combines is set, the mirror takes /thing for /lookup/id.
func BeforeMirror(t *testing.T, n *rig.Network, server standin.Config, combines bool) *rig.Edge {
	catalogue, thing := rig.Catalogue(), "/thing"
	if combines {
		thing = "/lookup/id"
		catalogue.Endpoints[0].Path = thing + "/{id}"
	}

	ix, err := apispec.NewIndex(catalogue)
	if err != nil {
		t.Fatal(err)
	}

	server.Delay = 100 * time.Millisecond
	server.Origin = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var batch struct{ IDs []string }
		json.NewDecoder(r.Body).Decode(&batch)

		body := map[string]any{"releases": []int{1}}
		for _, id := range batch.IDs {
			body[id] = map[string]string{"id": id}
		}

		w.Header().Set("Content-Type", apispec.JSON)
		json.NewEncoder(w).Encode(body)
	})

	n.Server("server").Handle(standin.New(server).ServeHTTP)
	n.Mirror("mirror", "server", upstream.Config{Catalogue: ix}).CheckRelease(t.Context())

	mirror := n.Server("mirror").Handler()
	n.Origin("mirror", func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = strings.Replace(r.URL.Path, "/thing", thing, 1)
		mirror(w, r)
	})
	return n.Edge("europe-1")
}
