package datasource

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/observe"
)

func openTestMirror(t *testing.T, flags UpstreamFlags) (*Source, error) {
	logger := slog.New(slog.DiscardHandler)
	s := &Source{Config: origin.Config{Logger: logger, Metrics: observe.NewMetrics("origin", "")}}
	return s, s.open(t.Context(), Flags{Upstream: flags})
}

func askMirror(s *Source, target, agent string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, target, nil), httptest.NewRecorder()
	r.Header = http.Header{"Accept": {apispec.JSON}, "User-Agent": {agent}}
	s.Handler.ServeHTTP(w, r)
	return w
}

func TestCacheFolder(t *testing.T) {
	var down atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if down.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", apispec.JSON)
		fmt.Fprint(w, `{"releases":[115]}`)
	}))
	defer server.Close()

	dir := filepath.Join(t.TempDir(), "mirror")
	for _, step := range []struct {
		name  string
		flags UpstreamFlags
	}{
		{"first start", UpstreamFlags{URL: server.URL, CacheDir: dir}},
		{"restart in an outage", UpstreamFlags{URL: server.URL + "/", CacheDir: dir}},
		{"offline", UpstreamFlags{Offline: true, CacheDir: dir}},
	} {
		s, err := openTestMirror(t, step.flags)
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}

		w := askMirror(s, "/lookup/id/A", "")
		if w.Code != http.StatusOK || w.Header().Get(header.Release) != "115" {
			t.Errorf("%s: %d %v %s", step.name, w.Code, w.Header(), w.Body)
		}
		s.Close()
		down.Store(true)
	}

	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the folder is not private: %v, %v", info, err)
	}

	for want, flags := range map[string]UpstreamFlags{
		"its own folder":     {URL: server.URL + "/grch37", CacheDir: dir},
		"has no mirror.json": {Offline: true, CacheDir: t.TempDir()},
	} {
		if _, err := openTestMirror(t, flags); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	s, err := openTestMirror(t, UpstreamFlags{URL: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()

	if w := askMirror(s, apispec.WellKnown, "mirrornet"); w.Code != http.StatusServiceUnavailable {
		t.Errorf("an edge got a catalogue without a release: %d", w.Code)
	}
}
