package edge_test

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
)

// serveRelease responds with the current release in the body and in Ensembl-Release.
func serveRelease(release *atomic.Value) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Ensembl-Release", release.Load().(string))
		w.Write([]byte(release.Load().(string)))
	}
}

func installRelease(t *testing.T, o *testOrigin, e *edge.Edge, release string) {
	t.Helper()
	text := bytes.Replace(catalogueText(t), []byte(`"release":"1"`), []byte(`"release":"`+release+`"`), 1)
	o.catalogue.Store(text)
	awaitRelease(t, e, release)
}

// A response of another release is delivered but not stored. After the catalogue changes, old responses are not
// used. A rollback does not expose the newer ones.
func TestAnotherRelease(t *testing.T) {
	t.Parallel()

	s := newEdge(t)
	var release atomic.Value
	release.Store("1")
	s.origin.set(serveRelease(&release))
	ask := func(target, want string, hit bool) {
		t.Helper()
		w := s.request("GET", target, "")
		if got := w.Header().Get("Cache-Status"); w.Body.String() != want || w.Header().Get("Ensembl-Release") != want ||
			strings.HasPrefix(got, "europe-1; hit") != hit {
			t.Errorf("%s: %s, %s, want %s", target, w.Body, got, want)
		}
	}
	for _, target := range []string{"/thing/x", "/no/endpoint"} {
		ask(target, "1", false)
	}
	ask("/thing/x", "1", true)
	release.Store("2")
	ask("/thing/y", "2", false)
	ask("/thing/y", "2", false)
	ask("/thing/x", "1", true) // the catalogue has not changed yet
	installRelease(t, s.origin, s.edge, "2")
	for _, target := range []string{"/thing/x", "/thing/y", "/no/endpoint"} {
		ask(target, "2", false)
	}
	ask("/thing/y", "2", true)
	release.Store("1") // roll back
	installRelease(t, s.origin, s.edge, "1")
	ask("/thing/y", "1", false)
}

// A sibling's response of another release is rejected.
func TestSiblingOfAnotherRelease(t *testing.T) {
	names := []string{"europe-1", "europe-2"}
	f := newFleet(t, testMap(t), names)
	var release atomic.Value
	release.Store("1")
	f.origin.set(serveRelease(&release))
	var targets []string
	for _, c := range "abcdefgh" { // the sibling owns about half of them
		target := "/thing/" + string(c)
		targets = append(targets, target)
		f.request("europe-2", "GET", target, "")
		if w := f.request("europe-2", "GET", target, ""); !strings.Contains(w.Header().Get("Cache-Status"), "hit") {
			t.Fatalf("not stored: %v", w.Header())
		}
	}
	release.Store("2")
	installRelease(t, f.origin, f.nodes["europe-1"].edge, "2")
	for _, target := range targets {
		if w := f.request("europe-1", "GET", target, ""); w.Body.String() != "2" || w.Header().Get("Ensembl-Release") != "2" {
			t.Errorf("%s: %s, %v", target, w.Body, w.Header())
		}
		if w := f.request("europe-1", "GET", target, ""); w.Body.String() != "2" ||
			!strings.HasPrefix(w.Header().Get("Cache-Status"), "europe-1; hit") {
			t.Errorf("%s again: %s, %v", target, w.Body, w.Header())
		}
	}
}

// A probe or a response that reveals another catalogue triggers a poll before the next interval.
func TestEarlyCataloguePoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var polls atomic.Int32
		s := newSyncEdge(t, origins{"a.test": nil}, func(c *edge.Config) {
			c.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
				if r.URL.Path == apispec.WellKnown {
					polls.Add(1)
					return nil, io.EOF
				}
				return &http.Response{StatusCode: 200, Header: http.Header{"Ensembl-Release": {"2"}}, Body: http.NoBody}, nil
			})
		})
		probe := func(tag string, state health.State) {
			s.setHealth(topology.OriginID(s.edge.Origins[0]), health.TargetStatus{State: state, LastOK: time.Now(),
				Catalogue: tag})
			s.edge.Refresh()
		}
		for _, tt := range []struct {
			name string
			act  func()
			want bool
		}{
			{"probe without a tag", func() { probe("", health.Serving) }, false},
			{"response of another release", func() { s.request("GET", "/thing/x", "") }, true},
			{"same tag", func() { probe(s.edge.Status().Catalogue.Hash, health.Serving) }, false},
			{"unreachable origin", func() { probe("another", health.Unreachable) }, false},
			{"another tag", func() { probe("another", health.Serving) }, true},
		} {
			polls.Store(0)
			tt.act()
			time.Sleep(200 * time.Millisecond)
			if got := polls.Load() > 0; got != tt.want {
				t.Errorf("%s: polled = %v, want %v", tt.name, got, tt.want)
			}
		}
	})
}
