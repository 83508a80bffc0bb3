package genomedb

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
)

// Trace records what one request has looked for. A server with partial data uses it to tell whether its response is
// complete. It is safe for concurrent use. A nil Trace records nothing.
type Trace struct {
	request *Trace                // the outermost Trace, which may be this one
	absence atomic.Pointer[error] // of the outermost Trace; see [AbsenceIn]
	ended   atomic.Bool

	mu     sync.Mutex
	found  map[string]string
	missed []string
	wanted []string
	needed []string
	own    []string
}

type traceKey struct{}

// WithTrace returns a context whose lookups are recorded in a new Trace. Within a request that has a Trace
// already, absent data still counts for the whole request.
func WithTrace(ctx context.Context) (context.Context, *Trace) {
	t := &Trace{}
	t.request = cmp.Or(traceOfRequest(ctx), t)
	return context.WithValue(ctx, traceKey{}, t), t
}

// TraceOf returns the Trace that records the lookups of a context, or nil.
func TraceOf(ctx context.Context) *Trace {
	t, _ := ctx.Value(traceKey{}).(*Trace)
	if t == nil || t.ended.Load() {
		return nil
	}
	return t
}

// traceOfRequest returns the outermost Trace of a context, or nil.
func traceOfRequest(ctx context.Context) *Trace {
	t, _ := ctx.Value(traceKey{}).(*Trace)
	if t == nil {
		return nil
	}
	return t.request
}

// EndLookups keeps the Trace of a stream from growing with each line. It still remembers absent data.
func (t *Trace) EndLookups() {
	if t != nil {
		t.ended.Store(true)
	}
}

// Find records the species of a stable ID.
func (t *Trace) Find(id, species string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.found == nil {
		t.found = map[string]string{}
	}
	t.found[id] = species
}

// Miss records that an ID, symbol or other name has no result.
func (t *Trace) Miss(name string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	t.missed = append(t.missed, name)
}

// Want records that the result depends on a kind of database that the request's parameters do not reveal.
func (t *Trace) Want(kind string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	if !slices.Contains(t.wanted, kind) {
		t.wanted = append(t.wanted, kind)
	}
}

// Recorded returns the arguments of the calls to Find, Miss and Want so far.
func (t *Trace) Recorded() (speciesByID map[string]string, missed, wanted []string) {
	if t == nil {
		return nil, nil, nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	return maps.Clone(t.found), slices.Clone(t.missed), slices.Clone(t.wanted)
}

// Need records that the request asks for a kind of data which its parameters do not reveal.
func (t *Trace) Need(kind string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	if !slices.Contains(t.needed, kind) {
		t.needed = append(t.needed, kind)
	}
}

// Needed returns the arguments of the calls to Need so far.
func (t *Trace) Needed() []string {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	return slices.Clone(t.needed)
}

// FindOwn records that a name was found in a file which a lab has added to the species.
func (t *Trace) FindOwn(name string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	t.own = append(t.own, name)
}

// OwnNames returns the arguments of the calls to FindOwn so far.
func (t *Trace) OwnNames() []string {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()

	return slices.Clone(t.own)
}
