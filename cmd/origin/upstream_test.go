package main

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirrornet/cmd/origin/internal/replica"
	"mirrornet/pkg/apispec"
	"mirrornet/pkg/genomedb/load"
	"mirrornet/pkg/observe"
	"mirrornet/pkg/origin"
)

func openTestMirror(t *testing.T, flags upstreamFlags) (*source, error) {
	s := &source{config: origin.Config{Logger: slog.New(slog.DiscardHandler), Metrics: observe.NewMetrics("origin", "")}}
	return s, s.open(t.Context(), sourceFlags{upstream: flags})
}

func askMirror(s *source, target, agent string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest(http.MethodGet, target, nil), httptest.NewRecorder()
	r.Header = http.Header{"Accept": {apispec.JSON}, "User-Agent": {agent}}
	s.handler.ServeHTTP(w, r)
	return w
}

func TestCacheFolder(t *testing.T) {
	if testing.Short() {
		t.Skip("long: starts several origins")
	}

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
		flags upstreamFlags
	}{
		{"first start", upstreamFlags{url: server.URL, cacheDir: dir}},
		{"restart in an outage", upstreamFlags{url: server.URL + "/", cacheDir: dir}},
		{"offline", upstreamFlags{offline: true, cacheDir: dir}},
	} {
		s, err := openTestMirror(t, step.flags)
		if err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}

		w := askMirror(s, "/lookup/id/A", "")
		if w.Code != http.StatusOK || w.Header().Get(apispec.ReleaseField) != "115" {
			t.Errorf("%s: %d %v %s", step.name, w.Code, w.Header(), w.Body)
		}
		s.close()
		down.Store(true)
	}

	if info, err := os.Stat(dir); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the folder is not private: %v, %v", info, err)
	}

	for want, flags := range map[string]upstreamFlags{
		"its own folder":     {url: server.URL + "/grch37", cacheDir: dir},
		"has no mirror.json": {offline: true, cacheDir: t.TempDir()},
	} {
		if _, err := openTestMirror(t, flags); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}

	s, err := openTestMirror(t, upstreamFlags{url: server.URL})
	if err != nil {
		t.Fatal(err)
	}
	defer s.close()

	if w := askMirror(s, apispec.WellKnown, "mirrornet"); w.Code != http.StatusServiceUnavailable {
		t.Errorf("an edge got a catalogue without a release: %d", w.Code)
	}
}

// The flags with a syntax of their own read back what they have accepted.
func FuzzFlagValues(f *testing.F) {
	for _, text := range []string{"500MiB", "999999999999999 TB", "MT = 2", "a=b=11", "human, mouse", "file:///data"} {
		f.Add(text)
	}

	f.Fuzz(func(t *testing.T, text string) {
		var size, again byteSize
		if size.Set(text) == nil && (size <= 0 || size > maxSize) {
			t.Errorf("accepted the size %d", size)
		}
		if size > 0 && size < 1e15 && (again.Set(size.String()) != nil || again != size) {
			t.Errorf("the size %d reads back as %d", size, again)
		}

		var names []string
		if splitInto(&names)(text) == nil && (len(names) != strings.Count(text, ",")+1 || slices.Contains(names, "")) {
			t.Errorf("the names are %q", names)
		}

		config, err := (&genomeFlags{geneticCodes: []string{text}}).complete(load.Config{})
		if err == nil && config.GeneticCode < 1 && len(config.GeneticCodes) != 1 {
			t.Error("the genetic code is ignored")
		}

		source, err := replica.ParseSource(text)
		if (source == nil) == (err == nil) {
			t.Errorf("the source is %v, %v", source, err)
		}
	})
}
