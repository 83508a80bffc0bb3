package origin

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/coverage"
	"mirrornet/pkg/origin/describe"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// state is one release: its data, its catalogue and the documents derived from them. Each request uses a single state.
type state struct {
	genome    *genomedb.Registry // nil with an upstream
	users     atomic.Int64       // requests that use the state, plus one while it is current
	unused    chan struct{}      // closed when users reaches 0
	catalogue *apispec.Catalogue
	index     *apispec.Index
	canaries  map[string]bool // by request target
	hash      string
	json      []byte        // the encoded catalogue
	openapi   func() []byte // writes the document on first use, which keeps the start quick

	withExamples func() *state // the same state with tried examples; nil without [Config.DeferExamples]

	// With a fallback, a state extends the state of the local data alone.
	local    *state
	coverage *coverage.Coverage
}

// newState returns a state that publishes c and routes the endpoints of all.
func newState(c, all *apispec.Catalogue, modules []ensembl.Module, genome *genomedb.Registry) (*state, error) {
	index, err := apispec.NewIndex(all)
	if err != nil {
		return nil, err
	}
	s := &state{catalogue: c, index: index, hash: c.Hash(), genome: genome, unused: make(chan struct{}),
		canaries: map[string]bool{}}
	s.users.Store(1)
	for _, c := range c.Canaries() {
		s.canaries[c.Target] = true
	}
	if s.json, err = json.Marshal(c); err != nil {
		return nil, err
	}

	s.document(modules, func(apispec.Endpoint) bool { return false })
	return s, nil
}

// document sets the state's OpenAPI document: the catalogue without the endpoints that omit selects.
func (s *state) document(modules []ensembl.Module, omit func(apispec.Endpoint) bool) {
	s.openapi = sync.OnceValue(func() []byte {
		c := *s.catalogue
		c.Endpoints = slices.DeleteFunc(slices.Clone(c.Endpoints), omit)
		return describe.OpenAPI(&c, modules)
	})
}

// documented returns the state whose catalogue, hash and documents are published. The caller must be a user of s.
func (s *state) documented() *state {
	if s.withExamples == nil {
		return s
	}
	return s.withExamples()
}

// documented is [state.documented] for the current state.
func (h *Handler) documented() *state {
	s := h.use()
	defer s.leave()
	return s.documented()
}

// markData sets the header that marks sample data, or removes it for real data.
func (s *state) markData(h http.Header) {
	label{data: s.catalogue.Data}.set(h)
}

// use returns the current state. The caller must call leave on it.
func (h *Handler) use() *state {
	for {
		s := h.state.Load()
		for n := s.users.Load(); n > 0; n = s.users.Load() { // 0 means that s was replaced and may be closed
			if s.users.CompareAndSwap(n, n+1) {
				return s
			}
		}
	}
}

func (s *state) leave() {
	if s.users.Add(-1) != 0 {
		return
	}

	close(s.unused)
	if s.local != nil {
		s.local.leave()
	}
}

// publish makes s the current state. It returns the state that all users of the previous data hold.
func (h *Handler) publish(s *state) (old *state) {
	if h.fallback != nil {
		s = h.stateWithFallback(s)
	}

	old = h.state.Swap(s)
	if old == nil {
		return nil
	}
	old.leave()

	if old.local != nil {
		old = old.local
		old.leave()
	}
	return old
}
