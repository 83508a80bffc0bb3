package upstream

import (
	"cmp"
	"compress/gzip"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/standin"
)

// A canned response is one that a fickle server gives to every request for data.
type canned struct {
	status int
	body   string
}

func answerOf(body string) canned { return canned{http.StatusOK, body} }

var idNotFound = canned{http.StatusBadRequest, `{"error":"ID 'A' not found"}`}

// fickle is a server that changes its mind. Until it says something, it answers like serveData.
type fickle struct {
	isOrigin, compresses bool

	release atomic.Int32
	current atomic.Pointer[canned]
}

func (f *fickle) say(c canned) { f.current.Store(&c) }

func (f *fickle) RoundTrip(r *http.Request) (*http.Response, error) {
	w, current := httptest.NewRecorder(), f.current.Load()
	release := strconv.Itoa(int(cmp.Or(f.release.Load(), 115)))

	w.Header().Set("Content-Type", r.Header.Get("Accept"))
	if f.isOrigin {
		w.Header().Set(header.Release, release)
	}

	switch {
	case r.URL.Path == releasePath:
		io.WriteString(w, `{"releases":[`+release+`]}`)
	case r.URL.Path == pingPath:
		io.WriteString(w, `{"ping":1}`)
	case current == nil:
		serveData(w, r)
	case f.compresses:
		w.Header().Set("Content-Encoding", "gzip")
		w.WriteHeader(current.status)
		packer, _ := gzip.NewWriterLevel(w, gzip.BestSpeed)
		io.WriteString(packer, current.body)
		packer.Close()
	default:
		w.Header().Set("Content-Length", strconv.Itoa(len(current.body)))
		w.WriteHeader(current.status)
		io.WriteString(w, current.body)
	}
	return w.Result(), nil
}

// before runs a test on a mirror of the server.
func (f *fickle) before(t *testing.T, test func(m *mirrored, expire func())) {
	var later func()
	adjust := func(c *Config) { later, c.Base = expire(c), f }
	withMirror(t, standin.Config{}, adjust, func(m *mirrored) { test(m, later) })
}

func (m *mirrored) wantReply(w *httptest.ResponseRecorder, want canned) {
	m.Helper()

	if w.Code != want.status || w.Body.String() != want.body {
		m.Errorf("got %d %.60q (%d bytes), want %d %.60q", w.Code, w.Body, w.Body.Len(), want.status, want.body)
	}
}

const (
	overlapOfA  = "/overlap/id/A?feature=gene"
	sequenceOfA = "/sequence/id/A"
	twoGenes    = `[{"id":"A"},{"id":"B"}]`
	gffHeader   = "##gff-version 3\n"
)

// losses are the ways in which a server can take an answer back.
var losses = []struct {
	name, target, format, answer string
	loss                         canned
}{
	{"empty list", overlapOfA, apispec.JSON, twoGenes, answerOf("[]")},
	{"empty object", "/lookup/id/A", apispec.JSON, `{"id":"A"}`, answerOf("{}\n")},
	{"empty member", "/map/cdna/A/1..9", apispec.JSON, `{"mappings":[{"start":1}]}`, answerOf(`{"mappings":[]}`)},
	{"not found", "/lookup/id/A", apispec.JSON, `{"id":"A"}`, idNotFound},
	{"not found for a text", sequenceOfA, apispec.FASTA, ">A\nACGT\n", canned{404, "ID 'A' not found"}},
	{"no text", sequenceOfA, apispec.FASTA, ">A\nACGT\n", answerOf("")},
	{"a list for a text", sequenceOfA, apispec.FASTA, ">A\nACGT\n", answerOf("[]")},
	{"half a text", sequenceOfA, apispec.FASTA, ">A\nACGT\n", answerOf(">A\nAC")},
	{"half a compressed text", sequenceOfA, "text/plain", strings.Repeat("ACGT", 900), answerOf("ACGTAC")},
	{"empty XML", overlapOfA, "text/xml", `<opt><data id="A"/></opt>`, answerOf("<opt>\n</opt>\n")},
	{"empty GFF3", overlapOfA, "text/x-gff3", gffHeader + "1\tlab\tgene\n", answerOf(gffHeader + "###\n")},
}

func TestStoredAnswerOutlastsItsLoss(t *testing.T) {
	for _, tt := range losses {
		for _, compresses := range []bool{false, true} {
			t.Run(tt.name, func(t *testing.T) {
				server := &fickle{compresses: compresses}
				server.before(t, func(m *mirrored, expire func()) {
					server.say(answerOf(tt.answer))
					m.get(tt.target, "Accept", tt.format, "Content-Type", tt.format)

					expire()
					for _, now := range []canned{tt.loss, tt.loss, {status: http.StatusServiceUnavailable}} {
						server.say(now)
						m.wantReply(m.get(tt.target, "Accept", tt.format, "Content-Type", tt.format), answerOf(tt.answer))
						time.Sleep(time.Second)
					}
				})
			})
		}
	}
}

func TestWhenALossIsBelieved(t *testing.T) {
	for _, reason := range []struct {
		name, field, value   string
		isOrigin, newRelease bool
	}{
		{name: "purge", field: "Cache-Control", value: "no-cache, " + httpcache.NoFallbackDirective},
		{name: "no-cache", field: "Cache-Control", value: "No-Cache"},
		{name: "Pragma", field: "Pragma", value: "no-cache"},
		{name: "origin", isOrigin: true},
		{name: "new release", newRelease: true},
	} {
		for _, tt := range losses {
			t.Run(reason.name+"/"+tt.name, func(t *testing.T) {
				server := &fickle{isOrigin: reason.isOrigin}
				server.before(t, func(m *mirrored, expire func()) {
					plain := []string{"Accept", tt.format, "Content-Type", tt.format}
					server.say(answerOf(tt.answer))
					m.get(tt.target, plain...)

					expire()
					server.say(tt.loss)
					if reason.newRelease {
						server.release.Store(116)
						time.Sleep(2 * idleInterval)
					}
					if reason.field != "" {
						m.wantReply(m.get(tt.target, append(plain, reason.field, reason.value)...), tt.loss)
					}
					m.wantReply(m.get(tt.target, plain...), tt.loss)
				})
			})
		}
	}
}

func TestCorrectionsArrive(t *testing.T) {
	for _, tt := range []struct {
		name, target, format string
		first, then          canned
	}{
		{"shorter list", overlapOfA, apispec.JSON, answerOf(twoGenes), answerOf(`[{"id":"A"}]`)},
		{"shorter text", sequenceOfA, apispec.FASTA, answerOf(">A\nACGT\n"), answerOf(">A\nACG\n")},
		{"the rest of a text", sequenceOfA, apispec.FASTA, answerOf(">A\nAC"), answerOf(">A\nACGT\n")},
		{"after an empty answer", overlapOfA, apispec.JSON, answerOf("[]"), answerOf(twoGenes)},
		{"an empty answer was false", overlapOfA, apispec.JSON, answerOf("[]"), idNotFound},
		{"after not found", overlapOfA, apispec.JSON, idNotFound, answerOf("[]")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			server := new(fickle)
			server.before(t, func(m *mirrored, expire func()) {
				for _, now := range []canned{tt.first, tt.then} {
					server.say(now)
					m.wantReply(m.get(tt.target, "Accept", tt.format, "Content-Type", tt.format), now)
					expire()
				}
			})
		})
	}
}

// Just after a switch, a machine that lags may still know an ID that the new release has retired.
func TestAnswerFromASwitchIsNotKept(t *testing.T) {
	server := new(fickle)
	server.before(t, func(m *mirrored, expire func()) {
		server.release.Store(116)
		for m.transport.Release().Name != "116" {
			time.Sleep(time.Second)
		}
		m.wantResults(m.get("/lookup/id/A"), 1)

		expire()
		server.say(idNotFound)
		m.wantReply(m.get("/lookup/id/A"), idNotFound)
	})
}

func TestEmptyAnswerIsFreshAsLongAsNotFound(t *testing.T) {
	for _, first := range []canned{idNotFound, answerOf("[]"), answerOf("{}")} {
		server := new(fickle)
		server.before(t, func(m *mirrored, expire func()) {
			server.say(first)
			m.get(overlapOfA)

			server.say(answerOf(twoGenes))
			time.Sleep(4 * time.Minute)
			m.wantReply(m.get(overlapOfA), first)
			time.Sleep(2 * time.Minute)
			m.wantReply(m.get(overlapOfA), answerOf(twoGenes))
		})
	}
}

func TestNullInABatchIsFreshAsLongAsNotFound(t *testing.T) {
	const withNull = `{"A":{"id":"A"},"B":null}`

	// An undeclared option makes the mirror store the batch as one response.
	for _, body := range []string{`{"ids":["A","B"]}`, `{"ids":["A","B"],"undeclared":1}`} {
		var isFailing atomic.Bool
		isFailing.Store(true)

		hook := func(r standin.Request) *standin.Fault {
			switch {
			case isFailing.Load() && r.Method == http.MethodPost:
				return &standin.Fault{Status: 200, ContentType: apispec.JSON, Body: withNull}
			case isFailing.Load() && strings.Contains(r.Target, "/lookup/id/"):
				return &standin.Fault{Status: 400, ContentType: apispec.JSON, Body: idNotFound.body}
			}
			return nil
		}

		withMirror(t, standin.Config{Hook: hook}, nil, func(m *mirrored) {
			expect := func(hasNull bool, lifetime string) {
				m.Helper()
				w := m.send(m.Context(), http.MethodPost, "/lookup/id", body, "Accept", apispec.JSON)
				stated := w.Header().Get("Cache-Control")
				if strings.Contains(w.Body.String(), "null") != hasNull || !strings.Contains(stated, lifetime) {
					m.Errorf("%s: got %s with %q, want a null: %t, with %q", body, w.Body, stated, hasNull, lifetime)
				}
			}

			expect(true, "max-age=300, stale-if-error")
			isFailing.Store(false)
			time.Sleep(4 * time.Minute)
			expect(true, "max-age=300, stale-if-error")
			time.Sleep(2 * time.Minute)
			expect(false, "max-age=86400")
		})
	}
}

func TestEmptyAnswerServesInAnOutage(t *testing.T) {
	server := new(fickle)
	server.before(t, func(m *mirrored, expire func()) {
		server.say(answerOf("[]"))
		m.get(overlapOfA)

		expire()
		server.say(canned{status: http.StatusServiceUnavailable})
		m.wantReply(m.get(overlapOfA), answerOf("[]"))
	})
}

func TestLongAnswerOutlastsItsLoss(t *testing.T) {
	race.SkipCostly(t)
	text := ">A\n" + strings.Repeat("ACGT", store.MaxBody/4+1000)

	var later func()
	var diskTier *disk.Store
	server := new(fickle)
	adjust := func(c *Config) {
		var err error
		diskTier, err = disk.Open(disk.Config{Dir: t.TempDir(), Synchronous: true, Timeout: time.Minute})
		if err != nil {
			t.Error(err)
		}
		later, c.Base = expire(c), server
		c.Tiers = tiered.Tiers{Memory: memory.New(memory.Config{}), Disk: diskTier}
	}

	withMirror(t, standin.Config{}, adjust, func(m *mirrored) {
		defer diskTier.Close()
		ask := func(now canned) *httptest.ResponseRecorder {
			time.Sleep(time.Second) // the last body is stored
			later()
			server.say(now)
			return m.get(sequenceOfA, "Accept", apispec.FASTA, "Content-Type", apispec.FASTA)
		}

		ask(answerOf(text))
		for _, loss := range []canned{idNotFound, answerOf(""), answerOf(text[:200_000]), answerOf(text[:len(text)-9])} {
			m.wantReply(ask(loss), answerOf(text))
		}
		m.wantReply(ask(answerOf(">A\nTT\n")), answerOf(">A\nTT\n"))
	})
}

func TestElementsOutlastAnEmptyBatch(t *testing.T) {
	for _, e := range batchEndpoints {
		for _, loss := range []canned{answerOf("[]"), answerOf("{}"), idNotFound} {
			t.Run(e.path+" "+loss.body, func(t *testing.T) {
				server := new(fickle)
				server.before(t, func(m *mirrored, expire func()) {
					// Beside an ID that is new, the stored one comes, or the batch fails.
					askBeside := func(id string) {
						if w := m.post(e, "A "+id); w.Code < http.StatusInternalServerError {
							m.wantResults(w, 1)
						}
					}

					m.post(e, "A B")
					server.say(loss)
					askBeside("C")

					expire()
					askBeside("D")
					m.wantResults(m.post(e, "A B"), 2)

					var clients sync.WaitGroup // their GETs are combined
					for _, id := range []string{"A", "B", "A", "B"} {
						clients.Go(func() { m.wantResults(m.get(e.path+"/"+id), 1) })
					}
					clients.Wait()
					m.wantResults(m.post(e, "B A"), 2)
				})
			})
		}
	}
}

func TestEmptyBatchHidesNoLaterResult(t *testing.T) {
	server := new(fickle)
	server.before(t, func(m *mirrored, _ func()) {
		server.say(answerOf("[]"))
		m.post(batchEndpoints[0], "A")

		server.current.Store(nil)
		m.wantResults(m.get("/lookup/id/A"), 1)
		m.wantResults(m.post(batchEndpoints[0], "A"), 1)
	})
}

func TestOriginMayDeleteAnElement(t *testing.T) {
	for _, body := range []string{`{"ids":["U1","B"]}`, `{"ids":["U1","B"],"undeclared":1}`} {
		server := &fickle{isOrigin: true}
		server.before(t, func(m *mirrored, expire func()) {
			server.say(answerOf(`{"U1":{"found":"` + strings.Repeat("x", 99) + `"},"B":{"found":1}}`))
			m.wantResults(m.send(m.Context(), http.MethodPost, "/lookup/id", body), 2)

			expire()
			server.current.Store(nil)
			m.wantResults(m.send(m.Context(), http.MethodPost, "/lookup/id", body), 1)
		})
	}
}
