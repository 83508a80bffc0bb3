package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// TestUpstream runs the network in front of an existing API, then stops that API.
func TestUpstream(t *testing.T) {
	t.Parallel()

	var mu sync.Mutex // guards asked
	asked := map[string]int{}
	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		asked[r.URL.RequestURI()]++
		mu.Unlock()
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("X-RateLimit-Limit", "55000")
		w.Header().Set("X-RateLimit-Remaining", "54000")
		w.Header().Set("X-RateLimit-Reset", "1800")
		w.Header().Set("X-RateLimit-Period", "3600")
		fmt.Fprintf(w, `{"path":%q}`, r.URL.Path)
	}))
	defer api.Close()
	n := Start(t, "-upstream", api.URL)
	target := "/lookup/id/ENSG00000157764"
	for _, port := range []int{origin, europe, asia, useast, europe, asia, useast} {
		r := n.Get(port, target)
		if r.StatusCode != 200 || !strings.Contains(r.Text, target) || r.Header.Get("X-RateLimit-Limit") != "" {
			t.Errorf("%d: %d %v %s", port, r.StatusCode, r.Header, r.Text)
		}
	}
	mu.Lock()
	if asked[target] != 1 {
		t.Errorf("the API got %d requests, want 1: %v", asked[target], asked)
	}
	mu.Unlock()
	api.Close()
	for _, port := range []int{origin, europe, asia, useast} {
		if r := n.Get(port, target); r.StatusCode != 200 || !strings.Contains(r.Text, target) {
			t.Errorf("without the API: %d: %d %s", port, r.StatusCode, r.Text)
		}
	}
	if r := n.Get(origin, "/lookup/id/ENSG00000139618"); r.StatusCode != 503 || r.Header.Get("Retry-After") == "" {
		t.Errorf("uncached request: %d %s", r.StatusCode, r.Text)
	}
}

func TestDemoServesOwnDataBeforeAnUpstream(t *testing.T) {
	t.Parallel()

	api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.URL.Path == "/info/data" {
			fmt.Fprint(w, `{"releases":[115]}`)
			return
		}
		fmt.Fprint(w, `{"from":"the upstream"}`)
	}))
	defer api.Close()

	db := filepath.Join(t.TempDir(), "genome.sqlite")
	writeRelease(t, db, 115)
	n := Start(t, "-db", db, "-upstream", api.URL)

	for target, want := range map[string]string{
		"/lookup/id/ENSG00000157764":      "BRAF",
		"/lookup/symbol/danio_rerio/braf": "the upstream",
	} {
		if r := n.Get(asia, target+"?content-type=application/json"); !strings.Contains(r.Text, want) {
			t.Errorf("%s: got %s %s, want %q in it", target, r.Status, r.Text, want)
		}
	}
}
