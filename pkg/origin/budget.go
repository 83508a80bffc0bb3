package origin

import (
	"context"
	"errors"
	"io"
	"net/http"
	"time"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/budget"
	"mirrornet/pkg/util/limit/fairqueue"
	"mirrornet/pkg/util/limit/spill"
)

const (
	// bodyCopies counts a body as it was sent, its fields, their strings, and its copy for an upstream server.
	bodyCopies = 4
	// valueBytes is the memory of one parsed value of a body besides its text.
	valueBytes = 128
	// streamBuffers is the memory in which a streamed batch arrives.
	streamBuffers = 512 << 10
)

// Budget is the memory that an origin holds for its clients: request bodies, and responses that they have yet to read.
type Budget struct {
	memory budget.Budget
	disk   spill.Disk // for bodies that are arriving, and responses for slow clients

	activity activity // the handlers of a process share their Budget, as they share the cores
}

// NewBudget returns a Budget of that many bytes.
func NewBudget(bytes int64) *Budget {
	return &Budget{memory: budget.Budget{Limit: bytes}, disk: spill.Disk{Limit: spoolBytes}}
}

// bodyReceiver returns the receiver of request bodies.
func (cfg *Config) bodyReceiver() budget.Intake {
	in := budget.Intake{Budget: &cfg.Budget.memory, Disk: &cfg.Budget.disk, Max: MaxBody, Copies: bodyCopies}
	if !cfg.onlyMirrors() { // a mirror parses only short lists
		in.PerValue = valueBytes
	}
	return in
}

// serveWithinBudget claims the memory of a request's header and body, and serves the request. The body arrives first,
// so that a slow upload occupies no slot. r is the caller's own copy.
func (h *Handler) serveWithinBudget(w http.ResponseWriter, r *http.Request, s *state, m match) {
	client := fairqueue.ClientFrom(r.Context())
	streams := m.ok && m.Streams()
	hasBody := r.ContentLength != 0 && !streams && (h.forwards() || (m.ok && r.Method == http.MethodPost))

	cost := budget.HeaderBytes(r)
	switch {
	case streams:
		cost += streamBuffers
	case hasBody:
		cost += budget.BufferBytes(r.ContentLength)
	}

	if cost > budget.Light { // the slots limit the other requests
		claim := h.cfg.Budget.memory.Try(client, budget.Upload, budget.RequestBytes+cost)
		if claim == nil {
			h.refuseForMemory(w, r, s)
			return
		}
		defer claim.Release()
	}

	if streams { // it paces itself
		h.serveMatch(w, r, s, m)
		return
	}

	out := &sender{ResponseWriter: w, budget: h.cfg.Budget, client: client, forwards: h.forwards()}
	defer out.finish()

	if h.forwards() {
		scope := &budget.Scope{Context: r.Context(), Budget: &h.cfg.Budget.memory, Client: client,
			Disk: &h.cfg.Budget.disk}
		defer scope.End()
		r = r.WithContext(scope)
	}

	if hasBody {
		body, err := h.cfg.bodyReceiver().Receive(r.Context(), client, r.Body, r.ContentLength)
		switch {
		case errors.Is(err, budget.ErrFull):
			h.refuseForMemory(w, r, s)
			return
		case err != nil:
			r.Body = io.NopCloser(failedReader{err})
		case len(body.Bytes) > MaxBody:
			defer body.Close()
			r.Body = io.NopCloser(io.MultiReader(body, r.Body))
		default:
			defer body.Close()
			r.Body = io.NopCloser(body)
		}

		if !h.forwards() { // the upload and its wait must not use up the time for the response
			_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(writeTimeout)) // not every writer has one
		}
	}

	h.serveMatch(out, r, s, m)
}

const noMemoryMessage = "The server has no memory for further requests of this size. Send fewer at a time."

func (h *Handler) refuseForMemory(w http.ResponseWriter, r *http.Request, s *state) {
	w.Header().Set("Retry-After", "5")
	writeError(w, r, s, apispec.JSON, &ensembl.Error{Status: h.cfg.fullStatus(), Message: noMemoryMessage})
}

// failedReader stands for a body that could not be read.
type failedReader struct{ err error }

func (f failedReader) Read([]byte) (int, error) { return 0, f.err }

// reserve waits until there is memory for a response of n bytes. A short one needs no claim; see [sender].
func (a *admission) reserve(ctx context.Context, kind budget.Kind, n int) (*budget.Claim, error) {
	if n <= budget.Short {
		return nil, nil
	}

	client, size := fairqueue.ClientFrom(ctx), int64(n)
	if claim := a.memory.Try(client, kind, size); claim != nil {
		return claim, nil
	}

	if kind == budget.Response { // it holds its data while it waits
		a.waitingBytes.Add(size)
		defer a.waitingBytes.Add(-size)
	}
	return a.memory.Acquire(ctx, client, kind, size)
}
