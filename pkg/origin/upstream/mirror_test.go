package upstream

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store/memory"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/protocol/apispec"
)

// lab is a mirror and its server. Each result names the release of the machine that gave it.
type lab struct {
	*testing.T
	front
	transport *Transport
	entries   *memory.Store
	release   atomic.Int32
	lagging   atomic.Bool  // every second request goes to a machine with the previous release
	delay     atomic.Int64 // of lookups
	outage    atomic.Value // "", "down" or "hung"
	header    http.Header  // further fields of the server's responses

	mu       sync.Mutex
	requests int
	checks   int
	asked    []string
}

func inLab(t *testing.T, test func(*lab)) {
	synctest.Test(t, func(t *testing.T) {
		l := &lab{T: t, entries: memory.New(memory.Config{})}
		l.release.Store(115)
		l.outage.Store("")
		l.start(MirrorConfig{})

		test(l)

		l.transport.Close()
		time.Sleep(time.Hour) // abandoned fetches end
	})
}

// start replaces the mirror, and keeps its store.
func (l *lab) start(c MirrorConfig) {
	if l.transport != nil {
		l.transport.Close()
	}

	fresh := apispec.Freshness{MaxAge: 86400, StaleIfError: 86400, Negative: 300}
	formats := []string{apispec.JSON}
	catalogue, err := apispec.NewIndex(&apispec.Catalogue{Title: "t", Endpoints: []apispec.Endpoint{
		{ID: "data", Method: "GET", Path: releasePath, Freshness: fresh, Formats: formats},
		{ID: "one", Method: "GET", Path: "/lookup/id/{id}", Freshness: fresh, Formats: formats,
			Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String}}},
		{ID: "many", Method: "POST", Path: "/lookup/id", Freshness: fresh, Formats: formats,
			Body: &apispec.Body{ListOf: "ids", Safe: true,
				Fields:   []apispec.Param{{Name: "ids", In: apispec.InQuery, Type: apispec.String, Repeated: true}},
				Elements: &apispec.Elements{Get: "one", Param: "id", Join: apispec.JoinObject, Null: true, Limit: 20}}},
	}})
	if err != nil {
		l.Fatal(err)
	}

	c.URL = &url.URL{Scheme: "http", Host: "server.invalid"}
	l.transport = New(Config{Base: l, Catalogue: catalogue, Tiers: tiered.Tiers{Memory: l.entries}, Mirror: c})
	l.Handler = NewHandler(HandlerConfig{URL: c.URL, Transport: l.transport})
	l.transport.CheckRelease(l.Context())
}

func (l *lab) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", apispec.JSON)
	maps.Copy(w.Header(), l.header)

	switch l.outage.Load() {
	case "down":
		w.WriteHeader(http.StatusServiceUnavailable)
		return w.Result(), nil
	case "hung":
		<-r.Context().Done()
		return nil, r.Context().Err()
	}

	var batch struct{ IDs []string }
	if r.Method == http.MethodPost {
		json.NewDecoder(r.Body).Decode(&batch)
	} else if r.URL.Path != releasePath {
		batch.IDs = []string{path.Base(r.URL.Path)}
	}
	if len(batch.IDs) > 0 {
		time.Sleep(time.Duration(l.delay.Load()))
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	release := int(l.release.Load())
	l.requests++
	if l.lagging.Load() && l.requests%2 == 0 {
		release--
	}

	l.asked = append(l.asked, batch.IDs...)
	results := map[string]any{}
	for _, id := range batch.IDs {
		results[id] = map[string]any{"id": id, "release": release}
		if id == "unknown" {
			results[id] = nil
		}
	}

	switch {
	case r.URL.Path == releasePath:
		l.checks++
		fmt.Fprintf(w, `{"releases":[%d]}`, release)
	case r.Method == http.MethodPost:
		json.NewEncoder(w).Encode(results)
	case batch.IDs[0] == "unknown":
		w.WriteHeader(http.StatusBadRequest)
		w.WriteString(`{"error":"ID 'unknown' not found"}`)
	default:
		json.NewEncoder(w).Encode(results[batch.IDs[0]])
	}
	return w.Result(), nil
}

func (l *lab) lookUp(id string, fields ...string) *httptest.ResponseRecorder {
	return l.request("GET", "/lookup/id/"+id, "", append(fields, "Accept", apispec.JSON)...)
}

func (l *lab) post(ids string, fields ...string) *httptest.ResponseRecorder {
	body, _ := json.Marshal(map[string][]string{"ids": strings.Fields(ids)})
	return l.request("POST", "/lookup/id", string(body), append(fields, "Content-Type", apispec.JSON)...)
}

// want checks that the body, the header and the tag all name the release.
func (l *lab) want(w *httptest.ResponseRecorder, release string) {
	l.Helper()

	labelled := w.Header().Get("Ensembl-Release") == release && w.Header().Get("Cache-Tag") == "release:"+release
	if w.Code != http.StatusOK || !labelled || !strings.Contains(w.Body.String(), `"release":`+release) {
		l.Errorf("want release %s, got %d %v %s", release, w.Code, w.Header(), w.Body)
	}
}

func (l *lab) wantAsked(ids string) {
	l.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()

	if !slices.Equal(l.asked, strings.Fields(ids)) {
		l.Errorf("the server was asked for %v, want %s", l.asked, ids)
	}
}

func TestMirrorSwitchesRelease(t *testing.T) {
	for name, notice := range map[string]func(*lab){
		"by a miss": func(l *lab) {
			time.Sleep(activeInterval)
			l.want(l.lookUp("B"), "116")
		},
		"by a hit": func(l *lab) {
			time.Sleep(activeInterval)
			l.lookUp("A")
			time.Sleep(time.Second)
		},
		"by a client": func(l *lab) { l.request("GET", releasePath, "", "Cache-Control", "no-cache") },
		"during a fetch": func(l *lab) {
			l.delay.Store(int64(2 * activeInterval))
			l.want(l.post("B C"), "116")
		},
	} {
		t.Run(name, func(t *testing.T) {
			inLab(t, func(l *lab) {
				l.want(l.lookUp("A"), "115")
				l.release.Store(116)
				notice(l)
				l.want(l.lookUp("A"), "116")
			})
		})
	}
}

func TestMirrorWhileMachinesDisagree(t *testing.T) {
	inLab(t, func(l *lab) {
		l.want(l.lookUp("A"), "115")
		l.release.Store(116)
		l.lagging.Store(true)

		for range 5 {
			time.Sleep(activeInterval)
			l.transport.CheckRelease(l.Context())
			l.transport.CheckRelease(l.Context())

			l.want(l.lookUp("A"), "115")
			if w := l.lookUp("B"); w.Code != http.StatusTooManyRequests || w.Header().Get("Retry-After") == "" {
				l.Errorf("a miss got %d %s", w.Code, w.Body)
			}
		}

		l.lagging.Store(false)
		l.lookUp("B")
		l.want(l.lookUp("B"), "116")
		l.want(l.lookUp("A"), "116")
	})
}

func TestMirrorChecksSeldom(t *testing.T) {
	inLab(t, func(l *lab) {
		for range 600 {
			l.lookUp("A")
			time.Sleep(100 * time.Millisecond)
		}

		l.transport.Close()
		if l.checks > 13 {
			l.Errorf("%d checks in a minute", l.checks)
		}
	})
}

func TestMirrorOutlastsAnOutage(t *testing.T) {
	for _, outage := range []string{"down", "hung", "offline"} {
		t.Run(outage, func(t *testing.T) {
			inLab(t, func(l *lab) {
				l.lookUp("A")
				l.lookUp("unknown")
				l.post("B unknown")

				time.Sleep(400 * 24 * time.Hour)
				l.outage.Store(outage)
				l.start(MirrorConfig{Release: l.transport.Release(), Offline: outage == "offline"})

				began := time.Now()
				l.want(l.lookUp("B"), "115")
				l.want(l.post("A B unknown"), "115")
				if w := l.lookUp("unknown"); w.Code != http.StatusBadRequest {
					l.Errorf("an unknown ID got %d", w.Code)
				}
				if took := time.Since(began); took > 0 {
					l.Errorf("took %v", took)
				}

				// An edge that has purged it gets no stored response, and nobody else loses it.
				if w := l.lookUp("A", "Cache-Control", "no-cache, "+httpcache.NoFallbackDirective); w.Code < 429 {
					l.Errorf("a purged response got %d", w.Code)
				}
				l.want(l.lookUp("A", "Cache-Control", "no-cache"), "115")
				l.wantAsked("A unknown B unknown unknown")
			})
		})
	}
}

func TestOfflineMissNamesRequestAndFormat(t *testing.T) {
	inLab(t, func(l *lab) {
		l.lookUp("A")
		l.start(MirrorConfig{Release: l.transport.Release(), Offline: true})

		for _, target := range []string{"/lookup/id/a", "/lookup/id/A?expand=1"} {
			want := `"message":"The response to GET '` + target +
				`' in the format application/json is not in the mirror, which is offline."`
			if w := l.request("GET", target, "", "Accept", apispec.JSON); !strings.Contains(w.Body.String(), want) {
				l.Errorf("%s: got %s, want %s", target, w.Body, want)
			}
		}
	})
}

func TestOfflineMiss(t *testing.T) {
	inLab(t, func(l *lab) {
		l.lookUp("A")
		l.start(MirrorConfig{Release: l.transport.Release(), Offline: true})

		for _, w := range []*httptest.ResponseRecorder{l.lookUp("B"), l.post("A B"), l.request("PUT", "/other", "x")} {
			if w.Code != http.StatusGatewayTimeout || w.Header().Get("Cache-Control") != "no-store" ||
				!strings.Contains(w.Body.String(), "not in the mirror") {
				l.Errorf("%d %v %s", w.Code, w.Header(), w.Body)
			}
		}
		if w := l.request("GET", releasePath, "", "Accept", apispec.JSON); w.Body.String() != `{"releases":[115]}` {
			l.Errorf("%s: %d %s", releasePath, w.Code, w.Body)
		}
		if l.requests != 2 {
			l.Errorf("%d requests, want the first check and A", l.requests)
		}
	})
}

func TestMirrorSplitsBatches(t *testing.T) {
	inLab(t, func(l *lab) {
		l.lookUp("A")
		l.post("B A unknown")

		const want = `{"A":{"id":"A","release":115}` + "\n" + `,"B":{"id":"B","release":115},"unknown":null}`
		if w := l.post("unknown A B"); w.Body.String() != want || !strings.Contains(w.Header().Get("Cache-Status"), "hit") {
			l.Errorf("%v %s", w.Header(), w.Body)
		}
		l.want(l.lookUp("B"), "115")

		results, err := elements.Decode(l.post("C unknown", "Mirror-Elements", elements.Part).Body.Bytes(), 2)
		if err != nil || len(results) != 2 || results[0].BatchOnly || !results[1].BatchOnly {
			l.Errorf("an edge got %+v, %v", results, err)
		}
		l.wantAsked("A B unknown unknown C")
	})
}

func FuzzParseRelease(f *testing.F) {
	for _, seed := range []string{`{"releases":[115]}`, `{"releases":[0,"x"]}`, `{"error":"x"}`} {
		f.Add([]byte(seed))
	}

	f.Fuzz(func(t *testing.T, text []byte) {
		if r, err := ParseRelease(http.StatusOK, http.Header{}, text); err == nil && r.Name == "" {
			t.Error("a release without a name")
		}
	})
}
