package upstream

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/upstreamtest"
	"mirrornet/pkg/test/sim/standin"
)

// batchEndpoint is a POST of Ensembl's server.
type batchEndpoint struct{ path, list string }

var batchEndpoints = []batchEndpoint{{"/lookup/id", "ids"}, {"/lookup/symbol/human", "symbols"},
	{"/variation/human", "ids"}, {"/archive/id", "id"}, {"/sequence/id", "ids"}, {"/sequence/region/human", "regions"},
	{"/vep/human/id", "ids"}}

// serveData answers in the forms of Ensembl's server. It knows every ID that does not start with "U".
func serveData(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", apispec.JSON)

	result := func(id string) string {
		return fmt.Sprintf(`{"id":%[1]q,"name":%[1]q,"query":%[1]q,"input":%[1]q,"found":1}`, id)
	}

	if r.Method == http.MethodGet {
		id := path.Base(r.URL.Path)
		switch {
		case r.URL.Path == releasePath:
			io.WriteString(w, `{"releases":[115]}`)
		case strings.HasPrefix(id, "U"):
			http.Error(w, `{"error":"not found"}`, http.StatusBadRequest)
		case strings.HasPrefix(r.URL.Path, "/vep/"):
			io.WriteString(w, "["+result(id)+"]")
		default:
			io.WriteString(w, result(id))
		}
		return
	}

	var body struct{ IDs, ID, Symbols, Regions, Variants []string }
	json.NewDecoder(r.Body).Decode(&body)
	isObject := strings.HasPrefix(r.URL.Path, "/lookup/") || strings.HasPrefix(r.URL.Path, "/variation/")

	var results []string
	for _, list := range [][]string{body.IDs, body.ID, body.Symbols, body.Regions, body.Variants} {
		for _, id := range list {
			known := !strings.HasPrefix(id, "U")
			switch {
			case known && isObject:
				results = append(results, fmt.Sprintf("%q:%s", id, result(id)))
			case known:
				results = append(results, result(id))
			case r.URL.Path == "/lookup/id":
				results = append(results, fmt.Sprintf("%q:null", id))
			}
		}
	}

	switch {
	case isObject:
		io.WriteString(w, "{"+strings.Join(results, ",")+"}")
	case len(results) == 0 && strings.HasPrefix(r.URL.Path, "/sequence/"):
		http.Error(w, `{"error":"No results found"}`, http.StatusNotFound)
	case len(results) == 0 && strings.HasPrefix(r.URL.Path, "/vep/"):
		http.Error(w, `{"error":"No variant found"}`, http.StatusBadRequest)
	default:
		io.WriteString(w, "["+strings.Join(results, ",")+"]")
	}
}

// mirrored is a mirror with Ensembl's catalogue, in front of a stand-in.
type mirrored struct {
	*testing.T
	*standin.Server
	transport *Transport
	handler   http.Handler
}

// withMirror runs a test in simulated time. adjust may be nil.
func withMirror(t *testing.T, c standin.Config, adjust func(*Config), test func(*mirrored)) {
	synctest.Test(t, func(t *testing.T) {
		if c.Origin == nil {
			c.Origin = http.HandlerFunc(serveData)
		}

		server, address := standin.New(c), &url.URL{Scheme: "http", Host: "api.test"}
		config := Config{Base: server, Catalogue: upstreamtest.Index(t), Mirror: MirrorConfig{URL: address}}
		if adjust != nil {
			adjust(&config)
		}

		transport := New(config)
		transport.CheckRelease(t.Context())
		go transport.FollowRelease(t.Context())

		test(&mirrored{t, server, transport, NewHandler(HandlerConfig{URL: address, Transport: transport})})

		transport.Close()
		time.Sleep(time.Minute) // checks end
	})
}

func (m *mirrored) send(ctx context.Context, method, target, body string, fields ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequestWithContext(ctx, method, target, strings.NewReader(body))
	r.Header.Set("Accept", apispec.JSON)
	r.Header.Set("Content-Type", apispec.JSON)
	for i := 0; i < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}

	w := httptest.NewRecorder()
	m.handler.ServeHTTP(w, r)
	return w
}

func (m *mirrored) get(target string, fields ...string) *httptest.ResponseRecorder {
	return m.send(m.Context(), http.MethodGet, target, "", fields...)
}

func (m *mirrored) post(e batchEndpoint, ids string, fields ...string) *httptest.ResponseRecorder {
	body, _ := json.Marshal(map[string][]string{e.list: strings.Fields(ids)})
	return m.send(m.Context(), http.MethodPost, e.path, string(body), fields...)
}

// wantResults checks that a response is a 200 with n results.
func (m *mirrored) wantResults(w *httptest.ResponseRecorder, n int) {
	m.Helper()

	if w.Code != http.StatusOK || strings.Count(w.Body.String(), `"found"`) != n {
		m.Errorf("want %d results, got %d %s", n, w.Code, w.Body)
	}
}

func (m *mirrored) wantStatus(w *httptest.ResponseRecorder, status int) {
	m.Helper()

	if w.Code != status {
		m.Errorf("want %d, got %d %s", status, w.Code, w.Body)
	}
}

func (m *mirrored) wantState(state apispec.UpstreamState, reason string) {
	m.Helper()

	status := m.transport.Status()
	if status.State != state || !strings.Contains(status.Reason, reason) {
		m.Errorf("the server is %s (%s), want %s (%s)", status.State, status.Reason, state, reason)
	}
}

// dataRequests returns the number of requests to the server, without the mirror's checks.
func (m *mirrored) dataRequests() int {
	log := m.Log() // read once, because a check can arrive at any moment
	return len(log) - len(log.Under("/info/"))
}
