package edge_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"sync"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/internal/cache/elements"
	"mirrornet/pkg/internal/testkit/rig"
)

// mirrorLimit is the time that a fakeMirror usually states in its catalogue.
const mirrorLimit = 10 * time.Minute

// mirrorState says how a fakeMirror responds.
type mirrorState struct {
	delay   time.Duration // of its server; after the mirror's limit, the response is 504
	version int           // the value of each thing
	nulls   string        // if not empty, a batch has only nulls, with this Cache-Control
	whole   bool          // it does not split batches
	gone    bool          // a GET gets 404
	partial bool          // its server is down, and it answers from its local data
}

// fakeMirror responds to probes at once, and to other requests as slowly as its server.
type fakeMirror struct {
	catalogue *apispec.Catalogue
	source    string // its Ensembl-Source

	mu    sync.Mutex
	state mirrorState
}

func (m *fakeMirror) set(state mirrorState) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = state
}

func (m *fakeMirror) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	state := m.state
	m.mu.Unlock()

	limit := mirrorLimit
	if u := m.catalogue.Upstream; u != nil && u.TimeoutSeconds > 0 {
		limit = time.Duration(u.TimeoutSeconds) * time.Second
	}

	forwards := !rig.IsRoutine(r)
	if forwards {
		rig.Pause(r, min(state.delay, limit))
	}

	h := w.Header()
	h.Set("Content-Type", apispec.JSON)
	h.Set("Cache-Control", "max-age=60, stale-if-error=3600")
	if forwards && state.partial {
		h.Set("Cache-Control", "no-store")
		h.Set("Ensembl-Missing", "variation")
	}

	switch {
	case r.URL.Path == apispec.WellKnown:
		json.NewEncoder(w).Encode(m.catalogue)
	case forwards && state.delay >= limit:
		h.Set("Cache-Control", "no-store")
		w.WriteHeader(http.StatusGatewayTimeout)
		fmt.Fprint(w, "the mirror's own")
	case r.Method == http.MethodPost && r.URL.Path == "/thing":
		m.serveBatch(w, r, state)
	case forwards && state.gone:
		w.WriteHeader(http.StatusNotFound)
	default:
		fmt.Fprintf(w, `"%s%d"`, path.Base(r.URL.Path), state.version)
	}
}

func (m *fakeMirror) serveBatch(w http.ResponseWriter, r *http.Request, state mirrorState) {
	var batch struct{ IDs []string }
	json.NewDecoder(r.Body).Decode(&batch)

	var separate elements.Encoder
	joined := map[string]any{}

	for _, id := range batch.IDs {
		result := elements.Result{ID: id, Header: w.Header().Clone(), BatchOnly: true}
		joined[id] = nil

		if state.nulls == "" {
			joined[id] = fmt.Sprint(id, state.version)
			result.Body, result.BatchOnly = fmt.Appendf(nil, "%q", joined[id]), id == "batchonly"
		} else {
			result.Header.Set("Cache-Control", state.nulls)
		}
		separate.Add(result)
	}

	w.Header().Set("Ensembl-Source", m.source)
	switch mode := r.Header.Get(elements.Field); {
	case state.whole && mode == elements.Part:
		elements.Decline(w)
	case !state.whole && (mode == elements.Part || mode == elements.Whole):
		separate.Respond(w)
	default:
		body, _ := json.Marshal(joined)
		w.Write(body)
	}
}

// mirrorKind is what an origin says about itself.
type mirrorKind struct {
	upstream *apispec.Upstream
	source   string
}

var (
	currentMirror = mirrorKind{&apispec.Upstream{Host: "server", TimeoutSeconds: int(mirrorLimit.Seconds())}, "upstream"}
	olderMirror   = mirrorKind{upstream: &apispec.Upstream{Host: "server"}}
	offlineMirror = mirrorKind{source: "upstream"}
	localData     = mirrorKind{}
)

func newFakeMirror(kind mirrorKind) *fakeMirror {
	spec := twoClassCatalogue()
	spec.Upstream, spec.Endpoints[1].Body.Elements.Null = kind.upstream, true

	return &fakeMirror{catalogue: spec, source: cmp.Or(kind.source, "local")}
}

// startMirrors starts the mirrors a and b, and nodes with real health checks.
func startMirrors(n *rig.Network, kind mirrorKind, option rig.Option, nodes ...node) (a, b *fakeMirror) {
	a, b = newFakeMirror(kind), newFakeMirror(kind)
	n.Publish(a.catalogue)
	n.Server("a").Handle(a.ServeHTTP)
	n.Server("b").Handle(b.ServeHTTP)

	startProbing(n, option, nodes...)
	return a, b
}
