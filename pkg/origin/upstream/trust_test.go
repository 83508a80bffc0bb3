package upstream

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

// pastExpiry is longer than a response is fresh, or is served while it is renewed.
const pastExpiry = 49 * time.Hour

// expire lets time pass without the checks of an idle mirror, which would take long to simulate.
func expire(c *Config) func() {
	var ahead atomic.Int64
	c.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }
	return func() { ahead.Add(int64(pastExpiry)) }
}

// forEachBatch runs a test on each endpoint whose batches are stored by element, with and without options that keep
// them apart from GETs.
func forEachBatch(t *testing.T, c standin.Config, test func(m *mirrored, e batchEndpoint, expire func())) {
	withOptions := []batchEndpoint{{"/lookup/id?phenotypes=1", "ids"}, {"/variation/human?pops=1", "ids"}}

	for _, e := range append(withOptions, batchEndpoints...) {
		t.Run(e.path, func(t *testing.T) {
			var later func()
			withMirror(t, c, func(c *Config) { later = expire(c) }, func(m *mirrored) { test(m, e, later) })
		})
	}
}

func TestFailingDatabaseErasesNothing(t *testing.T) {
	for _, state := range []standin.Database{standin.DatabaseStopped, standin.DatabaseFrozen} {
		forEachBatch(t, standin.Config{}, func(m *mirrored, e batchEndpoint, expire func()) {
			m.wantResults(m.post(e, "A B"), 2)
			m.SetDatabase(state)

			m.wantResults(m.post(e, "A B", "Cache-Control", "no-cache"), 2)
			expire()
			for range 3 {
				m.wantResults(m.post(e, "B A"), 2)
				m.wantResults(m.post(e, "A"), 1)
				time.Sleep(10 * time.Second)
			}
			if !strings.Contains(e.path, "?") {
				m.wantResults(m.get(e.path+"/A"), 1)
			}

			// What is not stored fails, and is right as soon as the database is back.
			for _, ids := range []string{"C", "A C"} {
				if w := m.post(e, ids); w.Code < http.StatusInternalServerError {
					m.Errorf("%s: %d %s", ids, w.Code, w.Body)
				}
			}
			m.SetDatabase(standin.DatabaseUp)
			m.wantResults(m.post(e, "A C"), 2)
		})
	}
}

func TestPingIsNoEvidence(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.SetDatabase(standin.DatabaseHalfStopped)
		m.wantStatus(m.post(batchEndpoints[0], "A U"), http.StatusServiceUnavailable)
		m.wantStatus(m.get("/lookup/id/A"), http.StatusServiceUnavailable)
		m.wantState("down", "database")

		m.wantResults(m.get("/lookup/symbol/human/A"), 1) // its database works
	})
}

func TestConfirmedAbsenceIsStored(t *testing.T) {
	forEachBatch(t, standin.Config{}, func(m *mirrored, e batchEndpoint, expire func()) {
		unknown := m.post(e, "U1 U2")
		if strings.HasPrefix(e.path, "/vep/") { // that was an error, which says nothing about each element
			m.post(e, "U1 U2 B")
		}

		m.ResetLog()
		m.wantResults(m.post(e, "A U1"), 1)
		if asked := m.Log().IDs(); len(asked) != 1 {
			m.Errorf("the server was asked for %v, want only A", asked)
		}

		expire()
		m.SetDatabase(standin.DatabaseStopped)
		m.wantResults(m.post(e, "U2 A"), 1)
		m.wantStatus(m.post(e, "U1 U2"), unknown.Code)
	})
}

// A variant without a result may be a synonym of another one in the batch. Its own GET rules that out.
func TestUnknownVariantBesideKnownOnesIsStored(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		variation := batchEndpoint{"/variation/human", "ids"}
		m.post(variation, "A U")

		m.SetDatabase(standin.DatabaseStopped)
		m.wantResults(m.post(variation, "U A"), 1)
	})
}

func TestBatchThatLosesItsDatabaseIsCompleted(t *testing.T) {
	forEachBatch(t, standin.Config{}, func(m *mirrored, e batchEndpoint, _ func()) {
		m.FailNext(standin.DatabaseLost)
		m.wantResults(m.post(e, "A B C D"), 4)
	})
}

// The GET says that the IDs exist, so the batch's nulls are known to be false.
func TestBatchThatNeverHasResultsFails(t *testing.T) {
	empty := func(r standin.Request) *standin.Fault {
		if r.Method == http.MethodPost {
			return &standin.Fault{Status: http.StatusOK, ContentType: "application/json", Body: `{"A":null}`}
		}
		return nil
	}

	withMirror(t, standin.Config{Hook: empty}, nil, func(m *mirrored) {
		m.wantStatus(m.post(batchEndpoints[0], "A"), http.StatusServiceUnavailable)
		m.wantResults(m.get("/lookup/id/A"), 1)
		m.wantResults(m.post(batchEndpoints[0], "A"), 1)
	})
}

// The server responds to some odd IDs with 500. Such an ID does not fail its batch, and proves nothing.
func TestUnprovenAbsenceIsNotStored(t *testing.T) {
	crash := func(r standin.Request) *standin.Fault {
		if r.Path == "/lookup/id/U" {
			return standin.InternalError
		}
		return nil
	}

	withMirror(t, standin.Config{Hook: crash}, nil, func(m *mirrored) {
		w := m.post(batchEndpoints[0], "A U")
		m.wantResults(w, 1)
		if w.Header().Get("Cache-Control") != "no-store" {
			m.Errorf("an edge may store it: %v", w.Header())
		}

		m.SetState(standin.Down)
		m.wantResults(m.post(batchEndpoints[0], "A"), 1)
		m.wantStatus(m.post(batchEndpoints[0], "A U"), http.StatusServiceUnavailable)
	})
}

func TestWholeBatchesOutlastAFailingDatabase(t *testing.T) {
	for _, c := range []struct{ target, body, accept string }{
		{"/lookup/id", `{"ids":["A","B"],"undeclared":1}`, "application/json"},
		{"/sequence/id", `{"ids":["A","B"]}`, "text/x-fasta"},
		{"/vep/human/region", `{"variants":["A","B"]}`, "application/json"},
	} {
		var later func()
		withMirror(t, standin.Config{}, func(c *Config) { later = expire(c) }, func(m *mirrored) {
			post := func(body string) (status, results int) {
				w := m.send(m.Context(), http.MethodPost, c.target, body, "Accept", c.accept)
				return w.Code, strings.Count(w.Body.String(), `"found"`)
			}

			post(c.body)
			later()
			m.transport.CheckRelease(m.Context())
			m.FailNext(standin.DatabaseLost)
			_, afterLoss := post(c.body)

			m.SetDatabase(standin.DatabaseStopped)
			_, inOutage := post(c.body)
			other, _ := post(strings.Replace(c.body, "B", "C", 1))
			if afterLoss != 2 || inOutage != 2 || other != http.StatusServiceUnavailable {
				m.Errorf("%s: %d and %d results, and %d for another batch", c.target, afterLoss, inOutage, other)
			}
		})
	}
}

func TestUnchangedBatchIsRenewed(t *testing.T) {
	var later func()
	withMirror(t, standin.Config{}, func(c *Config) { later = expire(c) }, func(m *mirrored) {
		post := func() string {
			w := m.send(m.Context(), http.MethodPost, "/vep/human/region", `{"variants":["A","B"]}`)
			return w.Header().Get("Cache-Status")
		}

		post()
		later()
		m.transport.CheckRelease(m.Context())

		if got := post(); got != "origin; fwd=stale; fwd-status=200; stored" {
			m.Errorf("Cache-Status: %s", got)
		}
	})
}

func TestDoubtfulResponseDoesNotReplaceAnAnswer(t *testing.T) {
	for _, fault := range []*standin.Fault{standin.SpeciesError, standin.PerlError, standin.MaintenancePage,
		{Status: http.StatusOK, ContentType: "application/json", Body: "null"}} {
		withMirror(t, standin.Config{}, nil, func(m *mirrored) {
			m.get("/phenotype/accession/human/A")
			m.FailNext(fault)
			m.wantResults(m.get("/phenotype/accession/human/A", "Cache-Control", "no-cache"), 1)
			m.wantResults(m.get("/phenotype/accession/human/A"), 1)
		})
	}
}

func TestCombinedGETsOutlastAFailingDatabase(t *testing.T) {
	var later func()
	withMirror(t, standin.Config{}, func(c *Config) { later = expire(c) }, func(m *mirrored) {
		askAll := func(prefix string, status int) {
			var clients sync.WaitGroup
			for _, id := range "ABCDEFGH" {
				clients.Go(func() { m.wantStatus(m.get("/lookup/id/"+prefix+string(id)), status) })
			}
			clients.Wait()
		}

		askAll("G", http.StatusOK)
		later()
		m.SetDatabase(standin.DatabaseHalfStopped)
		askAll("G", http.StatusOK)
		askAll("N", http.StatusServiceUnavailable)
		askAll("G", http.StatusOK)
	})
}

func TestWhatEndsAStoredAnswer(t *testing.T) {
	for name, end := range map[string]func(*mirrored){
		"its own GET": func(m *mirrored) { m.get("/lookup/id/A", "Cache-Control", "no-cache") },
		"a purge": func(m *mirrored) {
			m.post(batchEndpoints[0], "A B", "Cache-Control", "no-cache, "+httpcache.NoFallbackDirective)
		},
	} {
		t.Run(name, func(t *testing.T) {
			var removed atomic.Bool
			hook := func(r standin.Request) *standin.Fault {
				switch {
				case !removed.Load() || len(r.IDs) == 0:
					return nil
				case r.Method == http.MethodGet:
					return &standin.Fault{Status: 400, ContentType: "application/json", Body: `{"error":"not found"}`}
				}
				return &standin.Fault{Status: 200, ContentType: "application/json",
					Body: `{"` + strings.Join(r.IDs, `":null,"`) + `":null}`}
			}

			withMirror(t, standin.Config{Hook: hook}, nil, func(m *mirrored) {
				m.post(batchEndpoints[0], "A B")
				removed.Store(true)
				m.wantResults(m.post(batchEndpoints[0], "A B", "Cache-Control", "no-cache"), 2)

				end(m)
				m.wantResults(m.post(batchEndpoints[0], "A"), 0)
				m.wantStatus(m.get("/lookup/id/A"), http.StatusBadRequest)
			})
		})
	}
}

func TestStoredErrorOfABatchHidesNoResult(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		vep := batchEndpoint{"/vep/human/id", "ids"}
		m.FailNext(&standin.Fault{Status: 400, ContentType: "application/json", Body: `{"error":"No variant found"}`})
		m.wantStatus(m.post(vep, "rs1"), http.StatusBadRequest)
		m.wantStatus(m.post(vep, "rs1"), http.StatusBadRequest)

		m.wantResults(m.get("/vep/human/id/rs1"), 1)
		m.wantResults(m.post(vep, "rs1"), 1)
	})
}

func TestBatchOfAnUnknownSpeciesGetsTheServersAnswer(t *testing.T) {
	unknownSpecies := func(r standin.Request) *standin.Fault {
		if r.Method == http.MethodGet && len(r.IDs) > 0 {
			return standin.SpeciesError
		}
		return nil
	}

	withMirror(t, standin.Config{Hook: unknownSpecies}, nil, func(m *mirrored) {
		w := m.post(batchEndpoint{"/lookup/symbol/wibble", "symbols"}, "U")
		if w.Body.String() != "{}" || w.Header().Get("Cache-Control") != "no-store" {
			m.Errorf("%d %v %s", w.Code, w.Header(), w.Body)
		}
	})
}

func TestElementOfABatchNeverBecomesAnotherPath(t *testing.T) {
	for _, element := range []string{"..", ".", "../../private", `..\\private`, "%2e%2e", "..;x"} {
		withMirror(t, standin.Config{}, nil, func(m *mirrored) {
			m.FailNext(&standin.Fault{Status: http.StatusOK, ContentType: "application/json", Body: "{}"})
			m.post(batchEndpoint{"/lookup/symbol/human", "symbols"}, element)

			for _, r := range m.Log().Under("/lookup/") {
				if strings.ContainsAny(r.Path, ".%") {
					m.Errorf("%q led to %s", element, r.Target)
				}
			}
		})
	}
}

func TestOnlyNotFoundReplacesAnAnswer(t *testing.T) {
	for _, fault := range []*standin.Fault{
		{Status: 404, ContentType: "text/plain", Body: "404 page not found"},
		{Status: 404, ContentType: "application/json", Body: `{"error":"page not found. Please check your uri"}`},
		{Status: 400, ContentType: "application/json", Body: `{"error":"Can't call method on an undefined value"}`},
	} {
		withMirror(t, standin.Config{}, nil, func(m *mirrored) {
			m.get("/xrefs/id/A")
			m.FailNext(fault)
			m.wantResults(m.get("/xrefs/id/A", "Cache-Control", "no-cache"), 1)
			m.wantResults(m.get("/xrefs/id/A"), 1)
		})
	}
}

// The unknown ID's "not found" comes after the restart, so it says nothing about the batch.
func TestBriefRestartOfTheDatabaseLeavesNoNulls(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.SetDatabase(standin.DatabaseHalfStopped)
		time.AfterFunc(500*time.Millisecond, func() { m.SetDatabase(standin.DatabaseUp) })

		m.wantResults(m.post(batchEndpoints[0], "A B U"), 2)
	})
}

func TestPurgedBatchErasesNoAnswerThatExists(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.post(batchEndpoints[0], "A B U")
		m.FailNext(standin.DatabaseLost)
		m.wantResults(m.post(batchEndpoints[0], "A B U", "Cache-Control", "no-cache, "+httpcache.NoFallbackDirective), 2)
	})
}

func TestUnusualBatchesAreCheckedToo(t *testing.T) {
	withMirror(t, standin.Config{}, nil, func(m *mirrored) {
		m.post(batchEndpoints[0], "A")
		m.SetDatabase(standin.DatabaseStopped)

		m.FailNext(&standin.Fault{Status: 200, ContentType: "application/json", Body: `{"B":null,"7":null}`})
		m.wantStatus(m.send(m.Context(), http.MethodPost, "/lookup/id", `{"ids":["B",7]}`), http.StatusServiceUnavailable)

		chunked := httptest.NewRequest(http.MethodPost, "/lookup/id", io.MultiReader(strings.NewReader(`{"ids":["A"]}`)))
		chunked.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		m.handler.ServeHTTP(w, chunked)
		m.wantResults(w, 1)
	})
}

func TestLongBatchIsJoinedInAnOutage(t *testing.T) {
	long := func(r standin.Request) *standin.Fault {
		if len(r.IDs) == 0 {
			return nil
		}
		return &standin.Fault{Status: 200, ContentType: "application/json",
			Body: `{"found":"` + strings.Repeat("x", elements.MaxBytes/2) + `"}`}
	}

	withMirror(t, standin.Config{Hook: long}, nil, func(m *mirrored) {
		m.get("/lookup/id/A")
		m.get("/lookup/id/B")
		m.SetState(standin.Down)
		m.get("/lookup/id/C")
		time.Sleep(10 * time.Second)

		for _, mode := range []string{"", elements.Whole, elements.None} {
			w := m.post(batchEndpoints[0], "A B", header.Elements, mode)
			if w.Code != http.StatusOK || w.Header().Get("Content-Type") != "application/json" {
				m.Errorf("mode %q: %d %v", mode, w.Code, w.Header())
			}
		}
	})
}
