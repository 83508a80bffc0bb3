package upstream

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/standin"
)

func TestPinnedMirrorTreatsAnotherReleaseAsAway(t *testing.T) {
	for _, delay := range []time.Duration{0, 25 * time.Second} {
		withMirror(t, standin.Config{Delay: delay}, func(c *Config) { c.Mirror.Pinned = "115" }, func(m *mirrored) {
			m.wantResults(m.get("/lookup/id/A"), 1)
			time.Sleep(delay + activeInterval)

			m.SetRelease(116, nil)
			for range 20 {
				m.wantStatus(m.get("/lookup/id/B"), http.StatusServiceUnavailable)
				w := m.get("/lookup/id/A", "Cache-Control", "no-cache")
				if w.Code != http.StatusOK || w.Header().Get(header.Release) != "115" {
					m.Errorf("a stored answer got %d %v", w.Code, w.Header())
				}
				time.Sleep(10 * time.Second)
			}

			m.wantState("down", "release 116")
			if body := m.get(releasePath).Body.String(); body != `{"releases":[115]}` {
				m.Errorf("%s: %s", releasePath, body)
			}
			if n := m.dataRequests(); n > 2 { // the first for B may overtake the check of the release
				m.Errorf("%d requests, want A and at most one for B", n)
			}

			m.SetRelease(115, nil)
			time.Sleep(time.Minute + slowVotes*delay)
			m.wantResults(m.get("/lookup/id/B"), 1)
			m.SetState(standin.Down)
			m.wantResults(m.get("/lookup/id/A"), 1)
		})
	}
}

func TestPinnedMirrorInvitesARetryOnlyIfItsReleaseMayCome(t *testing.T) {
	for release, mayCome := range map[int]bool{114: true, 116: false} {
		withMirror(t, standin.Config{}, func(c *Config) { c.Mirror.Pinned = "115" }, func(m *mirrored) {
			m.wantResults(m.get("/lookup/id/A"), 1)
			m.SetRelease(release, nil)
			time.Sleep(2 * idleInterval)

			purged := m.get("/lookup/id/A", "Cache-Control", "no-cache, "+httpcache.NoFallbackDirective)
			for _, w := range []*httptest.ResponseRecorder{purged, m.get("/lookup/id/B"), m.post(batchEndpoints[0], "A B")} {
				m.wantStatus(w, http.StatusServiceUnavailable)

				invitesRetry := w.Header().Get("Retry-After") != ""
				if invitesRetry != mayCome || strings.Contains(w.Body.String(), "--offline") == mayCome {
					m.Errorf("with release %d: %v %s", release, w.Header(), w.Body)
				}
			}
		})
	}
}

func TestListOfReleasesIsJSON(t *testing.T) {
	for want, release := range map[string]Release{
		`{"releases":[115]}`:    {Name: "115"},
		`{"releases":[0]}`:      {Name: apispec.NoRelease},
		`{"releases":[62,115]}`: {Name: "115", Others: []string{apispec.NoRelease, "62"}},
	} {
		if got := release.list(); got != want {
			t.Errorf("%+v: %s, want %s", release, got, want)
		}
	}
}
