package origin

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
)

func TestSingleFilePublishesNothing(t *testing.T) {
	h := newHandler(t, func(cfg *Config) { cfg.Offer = true })

	if w := request(h, http.MethodGet, offerPrefix+manifest.SignatureName, ""); w.Code != http.StatusNotFound {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

// offering returns a handler with a small budget that publishes files of the given lengths.
func offering(t *testing.T, lengths map[string]int) *Handler {
	dir := t.TempDir()
	if _, err := load.Run(t.Context(), load.Config{From: "testdata/dump", DB: dir}); err != nil {
		t.Fatal(err)
	}

	if err := os.MkdirAll(filepath.Join(dir, "published"), 0o755); err != nil {
		t.Fatal(err)
	}
	for name, length := range lengths {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, make([]byte, length), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })

	return newHandler(t, func(cfg *Config) { cfg.Offer, cfg.Genome, cfg.MaxBodies = true, genome, 8<<20 })
}

func TestPublishedFilesAreFreshForSeconds(t *testing.T) {
	const file, signature = "published/0123456789abcdef.zst", "published/manifest.0123456789abcdef.json.minisig"
	h := offering(t, map[string]int{file: 100, signature: 100, manifest.SignatureName: 100})

	for path, isStored := range map[string]bool{
		file: true, signature: false, manifest.SignatureName: false, "published/ffffffffffffffff.zst": true,
		"published/manifest.ffffffffffffffff.json.minisig": false,
	} {
		got := request(h, http.MethodGet, offerPrefix+path, "").Header().Get("Cache-Control")
		if strings.Contains(got, "max-age=5,") != isStored || strings.Contains(got, "no-store") == isStored {
			t.Errorf("%s: Cache-Control %q", path, got)
		}
	}
}

func TestPausedDownloadsLeaveRoom(t *testing.T) {
	const file = "published/0123456789abcdef.zst"
	h := offering(t, map[string]int{file: 100 << 10, manifest.SignatureName: 300})

	synctest.Test(t, func(t *testing.T) {
		take := make(chan bool)
		var downloads sync.WaitGroup
		defer downloads.Wait()
		defer close(take)

		for range 120 {
			downloads.Go(func() {
				h.ServeHTTP(slowClient{httptest.NewRecorder(), take}, httptest.NewRequest("GET", offerPrefix+file, nil))
			})
		}
		synctest.Wait()

		for _, tc := range []struct {
			from, target string
			status       int
		}{
			{"192.0.2.1", offerPrefix + file, http.StatusServiceUnavailable},
			{"192.0.2.1", offerPrefix + manifest.SignatureName, http.StatusOK},
			{"192.0.2.1", "/thing/a", http.StatusOK},
			{"192.0.2.2", offerPrefix + file, http.StatusOK},
		} {
			w, r := httptest.NewRecorder(), httptest.NewRequest("GET", tc.target, nil)
			r.RemoteAddr = tc.from + ":1"
			h.ServeHTTP(w, r)

			if w.Code != tc.status || (w.Code != http.StatusOK && w.Header().Get("Retry-After") == "") {
				t.Errorf("%s from %s: %d %v, want %d", tc.target, tc.from, w.Code, w.Header(), tc.status)
			}
		}
	})
}

func TestPullsAreFreeOfTheRateLimit(t *testing.T) {
	const file = "published/0123456789abcdef.zst"
	h := offering(t, map[string]int{file: 100})
	h.limiter.Limiter = hourlyLimit(t, 1)

	for i, tc := range []struct {
		target string
		status int
	}{
		{offerPrefix + file, http.StatusOK},
		{"/thing/a", http.StatusOK},
		{"/thing/a", http.StatusTooManyRequests},
		{offerPrefix + file, http.StatusOK},
	} {
		if w := request(h, http.MethodGet, tc.target, ""); w.Code != tc.status {
			t.Errorf("request %d, %s: %d, want %d", i+1, tc.target, w.Code, tc.status)
		}
	}
}

func TestReplicaLetsAnEdgeFindAnotherSource(t *testing.T) {
	source := t.TempDir()
	if _, err := load.Run(t.Context(), load.Config{From: "testdata/dump", DB: source}); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(source, manifest.SignatureName), nil, 0o644); err != nil {
		t.Fatal(err)
	}
	genome := replicaWithout(t, source)

	for _, c := range []struct {
		offers, isOwnPull, viaEdge bool
		want                       int
	}{
		{want: http.StatusNotFound},
		{viaEdge: true, want: http.StatusMisdirectedRequest},
		{offers: true, viaEdge: true, want: http.StatusOK},
		{offers: true, isOwnPull: true, viaEdge: true, want: http.StatusMisdirectedRequest},
	} {
		h := newHandler(t, func(cfg *Config) {
			cfg.Offer, cfg.Genome = c.offers, genome
			cfg.IsOwnPull = func(*http.Request) bool { return c.isOwnPull }
		})

		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, offerPrefix+manifest.SignatureName, nil)
		if c.viaEdge {
			r.Header.Set("Cdn-Loop", "mirrornet")
		}

		h.ServeHTTP(w, r)
		if w.Code != c.want {
			t.Errorf("%+v: got %d %s", c, w.Code, w.Body)
		}
	}
}
