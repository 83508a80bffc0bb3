package upstream

import (
	"io"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

const someSpecies = `{"species":[{"name":"homo_sapiens","aliases":["human","homo sapiens","9606","both"]},
	{"name":"mus_musculus","aliases":["mouse","both","homo_sapiens"]}]}`

func serveSpeciesAndData(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != speciesPath {
		serveData(w, r)
		return
	}

	w.Header().Set("Content-Type", apispec.JSON)
	io.WriteString(w, someSpecies)
}

func TestAliasFindsStoredAnswerInAnOutage(t *testing.T) {
	withMirror(t, standin.Config{Origin: http.HandlerFunc(serveSpeciesAndData)}, nil, func(m *mirrored) {
		symbols := func(species string) batchEndpoint { return batchEndpoint{"/lookup/symbol/" + species, "symbols"} }
		variants := func(species string) batchEndpoint { return batchEndpoint{"/vep/" + species + "/region", "variants"} }

		m.transport.StoreSpecies(m.Context())
		m.get("/lookup/symbol/homo_sapiens/A")
		m.get("/xrefs/id/B?species=human")
		m.post(symbols("homo_sapiens"), "C D")
		m.post(variants("human"), "E F")

		time.Sleep(time.Minute)
		m.SetState(standin.Down)

		for target, want := range map[string]int{
			"/lookup/symbol/human/A":           200,
			"/lookup/symbol/Human/A":           200,
			"/lookup/symbol/Homo%20sapiens/A":  200,
			"/lookup/symbol/9606/C":            200,
			"/xrefs/id/B?species=homo_sapiens": 200,
			"/lookup/symbol/human/A?expand=1":  503,
			"/lookup/symbol/human/B":           503,
			"/lookup/symbol/mouse/A":           503,
			"/lookup/symbol/both/A":            503,
			"/xrefs/id/B":                      503,
		} {
			if w := m.get(target); w.Code != want {
				m.Errorf("%s: got %d %s, want %d", target, w.Code, w.Body, want)
			}
		}

		m.wantResults(m.post(symbols("human"), "D A"), 2)
		m.wantResults(m.post(variants("homo_sapiens"), "E F"), 2)
		m.wantStatus(m.post(symbols("human"), "D G"), 503)
		m.wantStatus(m.get("/lookup/symbol/human/A", "Cache-Control", "no-cache, "+httpcache.NoFallbackDirective), 503)
	})
}

// partialServer is an origin that answers from its local data while its own upstream server is down.
type partialServer struct {
	http.RoundTripper
	partial atomic.Bool
}

func (s *partialServer) RoundTrip(r *http.Request) (*http.Response, error) {
	resp, err := s.RoundTripper.RoundTrip(r)
	if err == nil && s.partial.Load() {
		resp.Header.Set(header.Missing, "variation")
		resp.Header.Set("Cache-Control", "no-store")
	}
	return resp, err
}

func TestPartialAnswerReplacesNoStoredOne(t *testing.T) {
	server := &partialServer{}
	wrap := func(c *Config) { server.RoundTripper, c.Base = c.Base, server }

	withMirror(t, standin.Config{}, wrap, func(m *mirrored) {
		wantMissing := func(id, want string) {
			m.Helper()

			w := m.get("/xrefs/id/"+id, "Cache-Control", "no-cache")
			if got := w.Header().Get(header.Missing); w.Code != http.StatusOK || got != want {
				m.Errorf("%s: got %d, missing %q; want 200, missing %q", id, w.Code, got, want)
			}
		}

		wantMissing("A", "")
		server.partial.Store(true)
		wantMissing("A", "")
		wantMissing("B", "variation")

		m.SetState(standin.Down)
		m.wantStatus(m.get("/xrefs/id/B"), 503)
	})
}

// Whatever the list holds, each name is a spelling of the species that it finds.
func FuzzParseSpecies(f *testing.F) {
	f.Add(someSpecies)
	f.Add(`{"species":[{"name":"","aliases":["a"]},{"name":"É","aliases":["","é"]},{"name":"É"}]}`)

	f.Fuzz(func(t *testing.T, text string) {
		byName := parseSpecies([]byte(text))

		for name, spellings := range byName {
			hasName := slices.ContainsFunc(spellings, func(s string) bool { return strings.ToLower(s) == name })
			if !hasName || name == "" {
				t.Errorf("%q: the name %q has the spellings %q, want itself among them", text, name, spellings)
			}
		}
	})
}
