package data_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// serveRelease responds with the current release in the body and in Ensembl-Release.
func serveRelease(release *atomic.Value) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Ensembl-Release", release.Load().(string))
		w.Write([]byte(release.Load().(string)))
	}
}

// A response of another release is delivered but not stored. After the catalogue changes, old responses are not
// used. A rollback does not expose the newer ones.
func TestAnotherRelease(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.StopBackground()
		var release atomic.Value
		release.Store("1")
		e.Origin.Handle(serveRelease(&release))
		ask := func(target, want string, hit bool) {
			t.Helper()
			w := e.Get(target)
			if got := w.CacheStatus(); w.Body != want || w.Header.Get("Ensembl-Release") != want ||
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
		edgetest.InstallRelease(n, e, "2")
		for _, target := range []string{"/thing/x", "/thing/y", "/no/endpoint"} {
			ask(target, "2", false)
		}
		ask("/thing/y", "2", true)
		release.Store("1") // roll back
		edgetest.InstallRelease(n, e, "1")
		ask("/thing/y", "1", false)
	})
}

// A sibling's response of another release is rejected.
func TestSiblingOfAnotherRelease(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", rig.Echo)
		n.Edges("europe-1", "europe-2")

		for _, e := range n.Nodes() {
			e.StopBackground()
		}
		var release atomic.Value
		release.Store("1")
		origin.Handle(serveRelease(&release))
		var targets []string
		for _, c := range "abcdefgh" { // the sibling owns about half of them
			target := "/thing/" + string(c)
			targets = append(targets, target)
			n.Node("europe-2").Get(target)
			if w := n.Node("europe-2").Get(target); !w.IsHit() {
				t.Fatalf("not stored: %v", w.Header)
			}
		}
		release.Store("2")
		edgetest.InstallRelease(n, n.Node("europe-1"), "2")
		for _, target := range targets {
			if w := n.Node("europe-1").Get(target); w.Body != "2" || w.Header.Get("Ensembl-Release") != "2" {
				t.Errorf("%s: %s, %v", target, w.Body, w.Header)
			}
			if w := n.Node("europe-1").Get(target); w.Body != "2" ||
				!strings.HasPrefix(w.CacheStatus(), "europe-1; hit") {
				t.Errorf("%s again: %s, %v", target, w.Body, w.Header)
			}
		}
	})
}

// A probe or a response that reveals another catalogue triggers a poll before the next interval.
func TestEarlyCataloguePoll(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var polls atomic.Int32
		n.Server("a.test").Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == apispec.WellKnown {
				polls.Add(1)
				rig.Abort(w, r)
			}
			w.Header().Set("Ensembl-Release", "2")
		})
		e := n.Edge("europe-1", rig.Origins("a.test"))

		probe := func(tag string, state health.State) {
			e.SeeStatus(e.Origin.Name, health.TargetStatus{State: state, LastOK: time.Now(),
				Catalogue: tag})
			e.Refresh()
		}
		for _, tt := range []struct {
			name string
			act  func()
			want bool
		}{
			{"probe without a tag", func() { probe("", health.Serving) }, false},
			{"response of another release", func() { e.Get("/thing/x") }, true},
			{"same tag", func() { probe(e.Status().Catalogue.Hash, health.Serving) }, false},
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
