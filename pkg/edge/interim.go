package edge

import (
	"maps"
	"net/http"
	"sync"

	"mirrornet/pkg/protocol/rfc9111"
)

// interim forwards 1xx responses to the client that caused the fetch (RFC 9110 §15.2). Collapsed requests do not get
// them. The fetch may outlive the request, so send does nothing after end.
type interim struct {
	mu    sync.Mutex // guards the fields below
	w     http.ResponseWriter
	ended bool
}

// forwardInterim enables 1xx forwarding for a request without a catalogue entry.
func (ex *exchange) forwardInterim(w http.ResponseWriter, r *http.Request, p *plan) *interim {
	i := &ex.interim
	i.w = w

	if p.Endpoint == nil && r.ProtoAtLeast(1, 1) {
		p.Interim = i.send
	}
	return i
}

func (i *interim) send(status int, h http.Header) {
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.ended {
		return
	}
	out := i.w.Header()
	final := maps.Clone(out) // the interim response must not carry the final headers
	clear(out)
	maps.Copy(out, h)
	rfc9111.RemoveHopByHop(out)
	out.Del("Alt-Svc") // it describes the source
	i.w.WriteHeader(status)
	clear(out)
	maps.Copy(out, final)
}

// sendProcessing sends 102 (Processing) to a requesting edge. That edge can then tell a slow origin from a dead node.
func (ex *exchange) sendProcessing() {
	if !ex.waits {
		return
	}
	ex.waits = false

	h := ex.meter.Header()
	kept := h.Clone() // the interim response must not carry the final headers
	clear(h)
	ex.meter.WriteHeader(http.StatusProcessing)
	maps.Copy(h, kept)
}

// end stops forwarding, so that the final response can be written.
func (i *interim) end() {
	i.mu.Lock()
	i.ended = true
	i.mu.Unlock()
}
