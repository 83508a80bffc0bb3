package edge_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"path"
	"sync"
	"testing"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/cache/elements"
)

// mirrorLimit is the time that a fakeMirror states in its catalogue.
const mirrorLimit = 10 * time.Minute

// mirrorState says how a fakeMirror responds.
type mirrorState struct {
	delay   time.Duration // of its server; after mirrorLimit, the response is 504
	hangs   bool          // it responds to nothing, not even to probes
	version int           // the value of each thing
	nulls   string        // if not empty, a batch has only nulls, with this Cache-Control
	whole   bool          // it does not split batches
	gone    bool          // a GET gets 404
	partial bool          // its server is down, and it answers from its local data
}

// fakeMirror responds to probes at once, and to other requests as slowly as its server.
type fakeMirror struct {
	catalogue []byte
	source    string // its Ensembl-Source

	mu      sync.Mutex
	state   mirrorState
	fetches int
}

func (m *fakeMirror) set(state mirrorState) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.state = state
}

// fetched returns the number of API requests since the last call.
func (m *fakeMirror) fetched() int {
	m.mu.Lock()
	defer m.mu.Unlock()

	n := m.fetches
	m.fetches = 0
	return n
}

func (m *fakeMirror) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	forwards := r.UserAgent() != "mirrornet-health" && r.URL.Path != apispec.WellKnown

	m.mu.Lock()
	state := m.state
	if forwards {
		m.fetches++
	}
	m.mu.Unlock()

	var wait time.Duration
	switch {
	case state.hangs:
		wait = forever
	case forwards:
		wait = min(state.delay, mirrorLimit)
	}

	select {
	case <-time.After(wait):
	case <-r.Context().Done():
		return
	}

	h := w.Header()
	h.Set("Content-Type", apispec.JSON)
	h.Set("Cache-Control", "max-age=60, stale-if-error=3600")
	h.Set("Date", time.Now().UTC().Format(http.TimeFormat))
	if forwards && state.partial {
		h.Set("Cache-Control", "no-store")
		h.Set("Ensembl-Missing", "variation")
	}

	switch {
	case r.URL.Path == apispec.WellKnown:
		w.Write(m.catalogue)
	case wait == mirrorLimit:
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
	var spec apispec.Catalogue
	json.Unmarshal(twoClassCatalogue(), &spec)
	spec.Upstream, spec.Endpoints[1].Body.Elements.Null = kind.upstream, true

	text, _ := json.Marshal(spec)
	return &fakeMirror{catalogue: text, source: cmp.Or(kind.source, "local")}
}

// mirrorNetwork has real health checks and the mirrors a and b.
type mirrorNetwork struct {
	probedNetwork
	a, b *fakeMirror
}

// newMirrorNetwork starts nodes, which are written as for newProbedNetwork.
func newMirrorNetwork(t *testing.T, kind mirrorKind, change func(*edge.Config), nodes ...string) *mirrorNetwork {
	n := &mirrorNetwork{a: newFakeMirror(kind), b: newFakeMirror(kind)}
	n.lineNetwork = newLineNetwork(t, nil)
	n.handlers.Store("a", http.HandlerFunc(n.a.ServeHTTP))
	n.handlers.Store("b", http.HandlerFunc(n.b.ServeHTTP))
	n.addProbed(n.a.catalogue, change, nodes...)

	time.Sleep(noticeTime)
	return n
}
