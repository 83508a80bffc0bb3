package origin

import (
	"net/http"
	"testing"
)

type knownMirror struct{ http.HandlerFunc }

func (knownMirror) ReleasePending() bool { return false }

// Scripts for Ensembl retry only after 429.
func TestMirrorWithoutFreeSlots(t *testing.T) {
	var h *Handler
	h = newHandler(t, func(c *Config) {
		c.MaxConcurrent = 1
		c.Genome = nil
		c.Upstream = knownMirror{func(w http.ResponseWriter, _ *http.Request) {
			second := request(h, "GET", "/thing/b", "")
			if second.Code != 429 || second.Header().Get("Retry-After") == "" {
				t.Errorf("beyond the limit: %d %v", second.Code, second.Header())
			}
			w.WriteHeader(http.StatusNoContent)
		}}
	})

	if first := request(h, "GET", "/thing/a", ""); first.Code != 204 {
		t.Errorf("within the limit: %d", first.Code)
	}
}

// Clients that wait for a slow server must not make the mirror fail its probes.
func TestMirrorKeepsSlotsForProbes(t *testing.T) {
	const canary = "/thing/a"

	var h *Handler
	waiting := 0

	h = newHandler(t, func(c *Config) {
		c.Genome = nil
		c.Upstream = knownMirror{func(w http.ResponseWriter, r *http.Request) {
			waiting++
			switch {
			case r.UserAgent() == probeAgent:
			case waiting < 2*canarySlots:
				w.WriteHeader(request(h, "GET", canary, "").Code)
			default:
				w.WriteHeader(request(h, "GET", canary, "", "User-Agent", probeAgent).Code)
			}
			w.Write(nil)
		}}
	})
	h.state.Load().canaries[canary] = true

	if w := request(h, "GET", canary, ""); w.Code != 200 || waiting <= 2*canarySlots {
		t.Errorf("%d with %d requests", w.Code, waiting)
	}
}
