package data_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/badday"
	"mirrornet/pkg/test/sim/rig"
)

var realHTML = question{"/thing/h", apispec.HTML, "", "<html><title>EnsEMBL::REST</title>h</html>"}

func withoutMarks(next http.HandlerFunc) http.HandlerFunc {
	return throughProxy(next, func(_ *http.Request, got *httptest.ResponseRecorder) {
		for _, name := range []string{header.Release, "X-Runtime", "Mirror-Region"} {
			got.Header().Del(name)
		}
	})
}

// otherServerFor leaves the things to a server that sends no mark.
func otherServerFor(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/thing") {
			things(w, r)
			return
		}
		next(w, r)
	}
}

// A rule that is too strict fails here. Each change happens after the source has sent its marks.
func TestUnusualSourcesAreBelieved(t *testing.T) {
	race.SkipCostly(t)

	changes := map[string]func(s *dayScene, old http.HandlerFunc) http.HandlerFunc{
		"nothing": func(_ *dayScene, old http.HandlerFunc) http.HandlerFunc { return old },
		"a proxy strips headers": func(_ *dayScene, old http.HandlerFunc) http.HandlerFunc {
			return withoutMarks(old)
		},
		"another server has some paths": func(_ *dayScene, old http.HandlerFunc) http.HandlerFunc {
			return otherServerFor(old)
		},
		"Ensembl's server takes the address": func(s *dayScene, _ http.HandlerFunc) http.HandlerFunc {
			return s.coded(likeEnsembl)
		},
		"the proof needs a login": func(_ *dayScene, old http.HandlerFunc) http.HandlerFunc {
			return func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == apispec.WellKnown {
					http.Redirect(w, r, "http://login.test/", http.StatusFound)
					return
				}
				withoutMarks(old)(w, r)
			}
		},
	}

	for _, variant := range dayVariants {
		for _, path := range sourcePaths {
			for name, change := range changes {
				// A node's address and paths belong to no other server.
				isNode := slices.Contains([]string{"shield", "sibling", "proxy to a region"}, path.name)
				if isNode && name != "nothing" && name != "a proxy strips headers" {
					continue
				}

				rig.RunCase(t, variant.name+"/"+path.name+"/"+name, func(t *testing.T, n *rig.Network) {
					s := newDayScene(t, n, variant)
					path.start(s)
					s.wantAnswers("at first", slices.Concat(questionsAbout("x"), questionsAbout("y")))

					// The other sources must not hide a refusal.
					if path.name == "origin with standby" {
						s.sources[1].Kill()
					}

					s.bad.Handle(change(s, s.bad.Handler()))
					for round := range 3 {
						s.wantUsualAnswers(fmt.Sprint("r", round))
						time.Sleep(2 * time.Second)
					}
				})
			}
		}
	}
}

func (s *dayScene) wantUsualAnswers(name string) {
	s.t.Helper()
	s.wantAnswers("after the change", append(questionsAbout(name), realHTML,
		question{"/thing/none", apispec.JSON, "", "[]"},
		question{"/documentation", apispec.JSON, "", "<html>the manual</html>"}))

	for target, want := range map[string]int{"/thing/unknown": 400, "/nothing/" + name: 404} {
		if got := s.ask(question{target: target, accept: apispec.JSON}); got.Status != want {
			s.t.Errorf("%s: got %v, want %d", target, got, want)
		}
	}
	if got := s.client.Do(http.MethodHead, s.prefix+"/thing/head"+name, "", s.fields...); got.Status != 200 {
		s.t.Errorf("HEAD: got %v, want 200", got)
	}

	if s.node != nil && strings.Contains(s.node.Log.String(), "another server") {
		s.t.Errorf("a response was refused:\n%s", s.node.Log.String())
	}
}

func TestLoginKeepsItsAnswers(t *testing.T) {
	for _, variant := range dayVariants {
		rig.RunCase(t, variant.name, func(t *testing.T, n *rig.Network) {
			s := newDayScene(t, n, variant)
			s.source("origin", func(w http.ResponseWriter, r *http.Request) {
				switch r.Header.Get("Authorization") {
				case "Bearer expired":
					http.Redirect(w, r, "http://login.test/", http.StatusFound)
				case "Bearer wrong":
					rig.Respond(401, "<html>log in</html>", "Content-Type", apispec.HTML)(w, r)
				case "Bearer guest":
					rig.Respond(403, "<html>not for you</html>", "Content-Type", apispec.HTML)(w, r)
				case "Bearer right":
					withoutMarks(likeOrigin)(w, r)
				default:
					likeOrigin(w, r)
				}
			})
			s.useOrigins("", "origin")
			s.startNodes("europe-1")

			for token, want := range map[string]int{"expired": 302, "wrong": 401, "guest": 403, "right": 200} {
				for _, q := range questionsAbout(token) {
					if got := s.ask(q, "Authorization", "Bearer "+token); got.Status != want {
						t.Errorf("%s with the token %q: got %v, want %d", q.target, token, got, want)
					}
				}
			}
		})
	}
}

func TestSiteWithoutCatalogueIsBelieved(t *testing.T) {
	for _, day := range badday.All {
		if day.Kind != badday.Foreign {
			continue
		}

		rig.RunCase(t, day.Name, func(t *testing.T, n *rig.Network) {
			n.Configure(rig.NoCatalogue)
			s := newDayScene(t, n, dayVariant{})
			s.source("origin", likeOrigin)
			s.useOrigins("/info/ping", "origin")
			s.startNodes("europe-1")
			s.wantAnswers("at first", questionsAbout("x"))

			s.setDay(day)
			if got := s.ask(questionsAbout("y")[0]); got.Status != day.Status {
				t.Errorf("got %v, want the site's status %d", got, day.Status)
			}
		})
	}
}

// Only probes and polls of the catalogue come beside the clients' requests.
func TestHealthySourcesAreAskedForNoProof(t *testing.T) {
	for _, path := range sourcePaths {
		rig.RunCase(t, path.name, func(t *testing.T, n *rig.Network) {
			s := newDayScene(t, n, dayVariant{})
			path.start(s)

			for _, source := range s.sources {
				next := source.Handler()
				source.Handle(func(w http.ResponseWriter, r *http.Request) {
					if r.UserAgent() == "mirrornet-health" && r.Header.Get("Accept") != "" {
						t.Errorf("%s was asked for %s", source.Name, r.URL)
					}
					next(w, r)
				})
			}

			for round := range 3 {
				s.wantUsualAnswers(fmt.Sprint("r", round))
				time.Sleep(2 * time.Second)
			}
		})
	}
}

// A single-page application shows its front page for every unknown path, and so for the catalogue's.
func TestApplicationWithAFrontPageIsBelieved(t *testing.T) {
	routes := []struct {
		method, path string
		status       int
		body         string
	}{
		{"GET", "/api/genes", 308, "Redirecting"},
		{"GET", "/api/gene/unknown", 404, "<h1>Not Found</h1>"},
		{"POST", "/api/jobs", 303, "Redirecting"},
		{"POST", "/api/save", 200, "OK"},
		{"DELETE", "/api/jobs/1", 204, ""},
	}

	application := http.NewServeMux()
	application.Handle("/", rig.Respond(200, "<div id=app></div>", "Content-Type", apispec.HTML))
	for _, route := range routes {
		application.Handle(route.path, rig.Respond(route.status, route.body, "Content-Type", apispec.HTML))
	}

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newDayScene(t, n, dayVariant{})
		s.source("origin", application.ServeHTTP)
		s.useOrigins("", "origin")
		s.startNodes("europe-1")

		for _, route := range routes {
			got := s.client.Do(route.method, route.path, "", "Accept", "application/json, text/plain, */*")
			if got.Status != route.status || got.Body != route.body {
				t.Errorf("%s %s: got %v, want %d with %q", route.method, route.path, got, route.status, route.body)
			}
		}
	})
}
