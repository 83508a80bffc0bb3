package cachekeys

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/sim/rig"
)

// oracle is an origin with real databases, which remembers its responses.
type oracle struct {
	genome *genomedb.Registry
	origin *origin.Handler
	client rig.Caller
	keys   *cachekey.Keys
	index  *apispec.Index // of the catalogue as it is published

	said          memo[response]
	handlerResult memo[handlerResult]
	meant         meanings
	// bypassMemo makes every call run its handler.
	bypassMemo atomic.Bool
}

func newOracle(t testing.TB) *oracle {
	w := &oracle{genome: testDatabases(t)}

	cfg := goldentest.Config(t, w.memoized(all.Modules()), w.genome)
	cfg.Timeout = time.Hour
	w.origin = newOrigin(t, cfg)
	w.client = clientOf(t, w.origin)

	c, err := apispec.Decode(strings.NewReader(w.client.Get(apispec.WellKnown).Body))
	must(t, err)
	w.index, err = apispec.NewIndex(c)
	must(t, err)

	w.keys = cachekey.New(w.index)
	return w
}

// handlerResult is the result of a handler call.
type handlerResult struct {
	response ensembl.Answer
	err      error
	trace    *genomedb.Trace
}

// replay repeats what the handler has recorded, because the origin judges a response by that too.
func (h handlerResult) replay(to *genomedb.Trace) {
	found, missed, wanted := h.trace.Recorded()

	for id, species := range found {
		to.Find(id, species)
	}
	for _, name := range missed {
		to.Miss(name)
	}
	for _, kind := range wanted {
		to.Want(kind)
	}
	for _, kind := range h.trace.Needed() {
		to.Need(kind)
	}
}

// memoized caches the handlers' results, because database work would take 90% of the time. The key covers
// every input of a handler. TestOracle checks that handlers are deterministic.
func (w *oracle) memoized(modules []ensembl.Module) []ensembl.Module {
	for _, m := range modules {
		for i, e := range m.Endpoints {
			m.Endpoints[i].Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
				if w.bypassMemo.Load() || c.PerElement { // Answer.Elements may be called only once
					return e.Handle(ctx, c)
				}
				name := fmt.Sprintf("%s %q %q %s %v %s %q %q", c.Endpoint.ID, c.Path, c.Query, c.Format, c.Unsupported,
					c.ErrorFormat, c.Callback, c.Body)
				v := w.handlerResult.get(name, func() (handlerResult, int) {
					ctx, trace := genomedb.WithTrace(context.WithoutCancel(ctx))
					a, err := e.Handle(ctx, c)
					return handlerResult{a, err, trace}, 1<<14 + len(a.Text)
				})

				v.replay(genomedb.TraceOf(ctx))
				return v.response, v.err
			}
		}
	}
	return modules
}

// memo caches values by name.
type memo[T any] struct {
	mu     sync.Mutex
	values map[string]T
	size   int
}

// maxMemoBytes bounds a memo's estimated size.
const maxMemoBytes = 1 << 30

func (m *memo[T]) get(name string, fresh func() (v T, size int)) T {
	m.mu.Lock()
	v, ok := m.values[name]
	m.mu.Unlock()
	if ok {
		return v
	}
	v, size := fresh()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.size += size + len(name); m.values == nil || m.size > maxMemoBytes {
		m.values, m.size = map[string]T{}, 0
	}
	m.values[name] = v
	return v
}

// answer returns the origin's direct response to a. It assumes that no response depends on the time. An endpoint
// that breaks this assumption would have zero freshness in the catalogue, and would have to be skipped here.
func (w *oracle) answer(a rawRequest) response {
	return w.said.get(a.String(), func() (response, int) {
		r, _ := a.request()
		return responseOf(w.client.Send(r), a), 150
	})
}

// meanings records the origin's response for each key.
type meanings struct {
	mu sync.Mutex
	by map[string]meaning
}

type meaning struct {
	first rawRequest
	response
}

func (m *meanings) clear() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.by = map[string]meaning{}
}

// agrees reports whether v equals the first response recorded for the key. If not, it returns that record.
func (m *meanings) agrees(key string, a rawRequest, v response) (other meaning, ok bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	other, known := m.by[key]
	if !known {
		m.by[key] = meaning{a, v}
		return other, true
	}
	return other, v.status == other.status && v.kind == other.kind && v.data == other.data
}
