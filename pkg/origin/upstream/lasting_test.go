package upstream

import (
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/standin"
)

// failing returns a server that answers each request for the ID A with a fault, while on is set.
func failing(fault *standin.Fault, on *atomic.Bool) standin.Config {
	return standin.Config{Hook: func(r standin.Request) *standin.Fault {
		if on.Load() && slices.Contains(r.IDs, "A") {
			return fault
		}
		return nil
	}}
}

func TestLasting400IsPassedOn(t *testing.T) {
	for _, fault := range []*standin.Fault{standin.PerlError, standin.VEPCacheError} {
		var on atomic.Bool
		on.Store(true)

		withMirror(t, failing(fault, &on), nil, func(m *mirrored) {
			for range 5 {
				for _, w := range []*httptest.ResponseRecorder{m.get("/lookup/id/A"), m.post(batchEndpoints[0], "A B")} {
					if w.Code != http.StatusBadRequest || w.Body.String() != fault.Body {
						m.Errorf("the server always says %s: got %d %s, want that with 400", fault.Body, w.Code, w.Body)
					}
				}
			}
			m.wantState(apispec.UpstreamUp, "")

			on.Store(false)
			m.wantResults(m.get("/lookup/id/A"), 1) // the error was not stored
		})
	}
}

func TestLasting400DoesNotReplaceAnAnswer(t *testing.T) {
	var on atomic.Bool
	var later func()

	withMirror(t, failing(standin.PerlError, &on), func(c *Config) { later = expire(c) }, func(m *mirrored) {
		m.get("/lookup/id/A")
		later()
		on.Store(true)

		m.wantResults(m.get("/lookup/id/A"), 1)
		m.wantResults(m.post(batchEndpoints[0], "A"), 1)
	})
}

func TestLasting400OfAFailingServerIsAnOutage(t *testing.T) {
	var on atomic.Bool
	on.Store(true)

	failsPings := standin.Config{Hook: func(r standin.Request) *standin.Fault {
		if r.Path == releasePath {
			return nil
		}
		return standin.PerlError
	}}

	for _, server := range []standin.Config{failing(standin.DatabaseError, &on), failsPings} {
		withMirror(t, server, nil, func(m *mirrored) {
			m.wantStatus(m.get("/lookup/id/A"), http.StatusServiceUnavailable)
			m.wantStatus(m.get("/lookup/id/A"), http.StatusServiceUnavailable)
			m.wantState(apispec.UpstreamDown, "its database fails")
		})
	}
}

func TestBatchWithoutLengthUsesTheStore(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		post := func() *httptest.ResponseRecorder {
			r := httptest.NewRequest("POST", "/lookup/id", io.MultiReader(strings.NewReader(`{"ids":["A","B"]}`)))
			r.Header.Set("Content-Type", apispec.JSON)

			w := httptest.NewRecorder()
			m.handler.ServeHTTP(w, r)
			return w
		}

		m.wantResults(post(), 2)
		m.SetState(standin.Down)
		m.wantResults(post(), 2)
	})
}
