package main

import (
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/test/sim/standin"
)

// outages are the ways in which any site can fail a request. usual has the healthy response.
var outages = map[string]func(w http.ResponseWriter, usual *httptest.ResponseRecorder){
	"503": func(w http.ResponseWriter, _ *httptest.ResponseRecorder) {
		w.WriteHeader(http.StatusServiceUnavailable)
	},
	"429": func(w http.ResponseWriter, _ *httptest.ResponseRecorder) { w.WriteHeader(http.StatusTooManyRequests) },
	"cut body": func(w http.ResponseWriter, usual *httptest.ResponseRecorder) {
		maps.Copy(w.Header(), usual.Header())
		w.Header().Set("Content-Length", fmt.Sprint(usual.Body.Len()))
		w.WriteHeader(usual.Code)
		w.Write(usual.Body.Bytes()[:usual.Body.Len()/2])
	},
}

// checkOutages lets each request of each site fail in turn.
func checkOutages(t *testing.T, fresh func() *standIns) {
	for _, name := range []string{"genomes", "dumps", "plants", "grch37", "rest"} {
		healthy := fresh()
		healthy.check(t, name)

		for kind, fail := range outages {
			for failing := range len(healthy.log) {
				if testing.Short() && kind != "503" && failing%6 != 0 {
					continue
				}
				s := fresh()

				var arrived atomic.Int64
				s.replaced[name] = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					if arrived.Add(1) != int64(failing+1) {
						s.usual(name).ServeHTTP(w, r)
						return
					}

					usual := httptest.NewRecorder()
					s.usual(name).ServeHTTP(usual, r)
					fail(w, usual)
				})

				// The check can do without some responses, and without the bodies of others.
				status, output := s.check(t, name)
				isUnchecked := len(linesOf(output, "skip")) > 0
				if len(linesOf(output, "FAIL")) > 0 || isUnchecked != (status == 1) {
					t.Errorf("%s for %s: got status %d, want no FAIL, and 1 after a skip:\n%s", kind,
						healthy.log[failing].URL, status, output)
				}
			}
		}
	}
}

// checkFailingREST has the failures that the REST server reports in its own ways.
func checkFailingREST(t *testing.T, fresh func() *standIns) {
	for _, f := range []*standin.Fault{standin.InternalError, standin.MaintenancePage, standin.DatabaseError,
		standin.PerlError, standin.SpeciesError, standin.BrokenConnection, standin.TruncatedBody} {
		s := fresh()
		s.rest.FailNext(slices.Repeat([]*standin.Fault{f}, maxRequests)...)

		status, output := s.check(t, "rest")
		if status != 1 || len(linesOf(output, "FAIL")) > 0 || !strings.Contains(output, "not checked, because") {
			t.Errorf("%s: got status %d, want 1, and no FAIL:\n%s", f.Body, status, output)
		}
	}
}

func checkFaultBesideOutage(t *testing.T, s *standIns) {
	s.reply("GET /rest/info/ping", http.StatusServiceUnavailable, "")
	s.reply("GET /rest/lookup/id/no_such_id", http.StatusBadRequest, `{"error":"No."}`)

	status, output := s.check(t, "rest")
	if status != 1 || !strings.Contains(output, " ok, 1 failed, 1 not checked;") {
		t.Errorf("got status %d, want 1, with one failed and one unchecked assumption:\n%s", status, output)
	}
}

// The stand-in gets its requests without a connection.
func TestSlowSiteIsNotChecked(t *testing.T) {
	for name, delay := range map[string]time.Duration{"silent": time.Hour, "slow until the time limit": 44 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			slow := transportFunc(func(r *http.Request) (*http.Response, error) {
				select {
				case <-time.After(delay):
				case <-r.Context().Done():
					return nil, r.Context().Err()
				}

				w := httptest.NewRecorder()
				w.WriteHeader(http.StatusGatewayTimeout)
				resp := w.Result()
				resp.Request = r
				return resp, nil
			})

			var out strings.Builder
			status := run(t.Context(), []string{"-rest", "http://127.0.0.1/"}, newCourtesy(slow), &out, &out)
			if status != 1 || !strings.Contains(out.String(), "\n0 ok, 0 failed, 14 not checked;") {
				t.Errorf("%s: got status %d, want 1, and nothing checked:\n%s", name, status, &out)
			}
		})
	}
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
