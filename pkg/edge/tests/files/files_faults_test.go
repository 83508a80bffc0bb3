package files_test

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// catchAlls holds what failing sites send with 200 for every name.
var catchAlls = map[string]http.HandlerFunc{
	"a page":         serveMaintenancePage,
	"an empty body":  rig.Respond(200, "", "Content-Type", "application/gzip"),
	"JSON":           rig.Respond(200, `{"status":"ok"}`, "Content-Type", "application/json"),
	"a file of JSON": serveOneFile("status.json", `{"status":"ok"}`),
	"an empty file":  serveOneFile("empty.gz", ""),
	"each name's type": func(w http.ResponseWriter, r *http.Request) {
		rig.Respond(200, "back soon", "Content-Type", "text/x-"+path.Base(r.URL.Path))(w, r)
	},
}

func serveOneFile(name, content string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("ETag", `"one"`)
		http.ServeContent(w, r, name, time.Unix(2e8, 0), strings.NewReader(content))
	}
}

func TestFilesOutlastWhatASiteSendsForEveryName(t *testing.T) {
	const whole, inParts = edgetest.SitePrefix + "/pub/a.gz", edgetest.SitePrefix + "/pub/b.gz"

	// Each of these may be the first request of the bad day.
	reads := map[string]func(*edgetest.FolderSite, *rig.Edge) (got *rig.Response, isRight bool){
		"a file": func(s *edgetest.FolderSite, e *rig.Edge) (*rig.Response, bool) {
			got := e.Get(whole)
			return got, got.Body == s.Content()
		},
		"HEAD": func(_ *edgetest.FolderSite, e *rig.Edge) (*rig.Response, bool) {
			got := e.Do("HEAD", whole, "")
			return got, got.Header.Get("Etag") == `"v0"`
		},
		"a listing": func(_ *edgetest.FolderSite, e *rig.Edge) (*rig.Response, bool) {
			got := e.Get(edgetest.SiteListing)
			return got, strings.Contains(got.Body, "a.gz")
		},
		"htslib's opening": func(s *edgetest.FolderSite, e *rig.Edge) (*rig.Response, bool) {
			got := e.Get(inParts, asHtslib...)
			return got, got.Body == s.Content()
		},
		"a range": func(s *edgetest.FolderSite, e *rig.Edge) (*rig.Response, bool) {
			got := e.Get(inParts, "Range", "bytes=140000-140099")
			return got, got.Body == s.Content()[140000:140100]
		},
	}

	for name, catchAll := range catchAlls {
		for first := range reads {
			rig.RunCase(t, name+", first "+first, func(t *testing.T, n *rig.Network) {
				s := edgetest.NewFolderSite(t, n, 150_000, "/pub/a.gz", "/pub/b.gz", "/pub/new.gz")
				s.Lists = true
				e := s.Edge("europe-1")

				read := func(step, what string) {
					if got, isRight := reads[what](s, e); !isRight {
						t.Errorf("%s, %s: got %v", step, what, got)
					}
				}
				readAll := func(step string) {
					for _, what := range []string{"a file", "HEAD", "a listing", "htslib's opening", "a range"} {
						read(step, what)
					}
				}
				readAll("before")
				time.Sleep(time.Second) // a part is stored after its client has got it

				n.Skip(time.Hour)
				s.Handle(catchAll)
				read("at first", first)
				readAll("on the bad day")
				if got := e.Get(edgetest.SitePrefix + "/pub/new.gz"); got.Status != 503 {
					t.Errorf("a new file: got %v, want 503", got)
				}

				s.Kill()
				readAll("in the outage that follows")
			})
		}
	}
}

func TestFilesOutlastACatchAllWithoutOtherEvidence(t *testing.T) {
	for name, catchAll := range catchAlls {
		for _, target := range []string{edgetest.MirroredFile, edgetest.SiteListing} {
			rig.RunCase(t, name+" for only "+target, func(t *testing.T, n *rig.Network) {
				s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz")
				s.Lists = true
				e := s.Edge("europe-1")
				want := e.Get(target).Body

				e = e.Restart()
				n.Skip(time.Hour)
				s.Handle(catchAll)
				if got := e.Get(target); got.Body != want {
					t.Errorf("got %v, want the copy", got)
				}
			})
		}
	}
}

func TestFilesOfARegionOutlastACatchAllAtAShieldWithoutThem(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz")
		europe, asia := s.TwoRegions()
		asia.Get(edgetest.MirroredFile)

		europe.Kill()
		s.Edge("europe-2")
		time.Sleep(30 * time.Second)

		n.Skip(time.Hour)
		s.Handle(catchAlls["JSON"])
		s.Want("on the bad day", asia.Get(edgetest.MirroredFile))
	})
}

func TestFilesSurviveACatchAllDuringADownload(t *testing.T) {
	for _, name := range []string{"JSON", "a file of JSON"} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.MediumFile)
			e := s.Edge("europe-1", siteConnections(3))

			done := beginDownload(e, edgetest.MirroredFile)
			s.Handle(catchAlls[name])
			time.Sleep(15 * time.Second)
			s.Handle(s.ServeFile)

			s.Want("after 15 s", <-done)
		})
	}
}

func TestFilesOfAHealthySiteChangeWithoutFurtherRequests(t *testing.T) {
	type version struct{ body, kind, etag string }
	const text, page = "text/plain", "text/html"

	for name, c := range map[string]struct {
		target    string
		old, next version
		further   int
	}{
		"a file":                {"/a", version{"old", text, `"1"`}, version{"new", text, `"2"`}, 0},
		"without validators":    {"/a", version{"old", text, ""}, version{"new", text, ""}, 0},
		"a file that was empty": {"/a", version{"", text, ""}, version{"", text, ""}, 0},
		"a listing":             {"/", version{"old", page, ""}, version{"newer", page, ""}, 1},
		"an emptied file":       {"/a", version{"old", text, `"1"`}, version{"", text, `"2"`}, 2},
		"another type":          {"/a", version{"old", text, `"1"`}, version{"[]", "application/json", `"2"`}, 1},
		"a lost validator":      {"/a", version{"old", text, `"1"`}, version{"new", text, ""}, 1},
	} {
		for _, absent := range []int{404, 200} {
			rig.RunCase(t, fmt.Sprint(name, ", absent names get ", absent), func(t *testing.T, n *rig.Network) {
				s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
				e := s.Edge("europe-1")

				offer := func(v version) {
					s.Handle(func(w http.ResponseWriter, r *http.Request) {
						switch r.URL.Path {
						case "/base/README":
							rig.Respond(200, "read me", "Content-Type", text, "ETag", `"0"`)(w, r)
						case "/base" + c.target:
							if v.etag != "" {
								w.Header().Set("ETag", v.etag)
							}
							rig.Respond(200, v.body, "Content-Type", v.kind)(w, r)
						default:
							rig.Respond(absent, "<p>No such file", "Content-Type", page)(w, r)
						}
					})
				}
				offer(c.old)
				e.Get(edgetest.SitePrefix + "/README")
				e.Get(edgetest.SitePrefix + c.target)
				if got := len(s.Requests()); got != 2 {
					t.Errorf("two new files took %d requests", got)
				}

				n.Skip(time.Hour)
				offer(c.next)
				if got := e.Get(edgetest.SitePrefix + c.target); got.Status != 200 || got.Body != c.next.body {
					t.Errorf("got %v, want %q", got, c.next.body)
				}

				time.Sleep(time.Minute)
				if got := len(s.Requests()) - 1; got != c.further {
					t.Errorf("the site got %d further requests, want %d", got, c.further)
				}
			})
		}
	}
}

func wantDenials(t *testing.T, step string, e *rig.Edge, want ...status.Denial) {
	t.Helper()
	if got := e.Status().Denials; !slices.Equal(got, want) {
		t.Errorf("%s: the report has %+v, want %+v", step, got, want)
	}
}

func TestSiteThatDeniesEveryFileIsReportedAndStillAsked(t *testing.T) {
	for name, c := range map[string]struct {
		handler http.HandlerFunc
		status  int
		kind    string
	}{
		"404":    {http.NotFound, 404, "text/plain"},
		"302":    {rig.Respond(302, "", "Location", "/down.html", "Content-Type", "text/html"), 302, "text/html"},
		"301":    {rig.Respond(301, "", "Location", "/down.html", "Content-Type", "text/html"), 301, "text/html"},
		"a page": {serveMaintenancePage, 200, "text/html"},
		"JSON":   {catchAlls["JSON"], 200, "application/json"},
	} {
		for _, hasClients := range []bool{true, false} {
			rig.RunCase(t, fmt.Sprint(name, ", clients afterwards: ", hasClients), func(t *testing.T, n *rig.Network) {
				s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/b.gz", "/pub/new.gz")
				e := s.Edge("europe-1")
				e.Get(edgetest.MirroredFile)
				e.Get(edgetest.SitePrefix + "/pub/b.gz")

				e.Get(edgetest.SitePrefix + "/pub/absent.gz")
				wantDenials(t, "after one 404", e)

				s.Handle(func(w http.ResponseWriter, r *http.Request) {
					w.WriteHeader(map[string]int{"GET": 404, "HEAD": 500}[r.Method])
				})
				e.Get(edgetest.SitePrefix + "/pub/absent.gz")
				wantDenials(t, "after one 404 and some errors", e)

				n.Skip(time.Hour)
				s.Handle(c.handler)
				for range 3 {
					s.Want("on the bad day", e.Get(edgetest.MirroredFile))
					time.Sleep(time.Minute)
				}
				wantDenials(t, "on the bad day", e, status.Denial{Dataset: "ftp", Origin: 1, Status: c.status, Type: c.kind})

				logged := fmt.Sprintf("status=%d type=%s", c.status, c.kind)
				if got := e.Log.String(); strings.Count(got, logged) != 1 {
					t.Errorf("want %q once in the log, got %q", logged, got)
				}

				s.Handle(s.ServeFolders)
				if hasClients {
					s.Want("at once afterwards", e.Get(edgetest.SitePrefix+"/pub/new.gz"))
				} else {
					time.Sleep(15 * time.Second)
				}
				wantDenials(t, "afterwards", e)
			})
		}
	}
}

func TestFilesOfAMovedSiteAreRedirected(t *testing.T) {
	for name, c := range map[string]struct {
		status     int
		to, origin string
		stored     []string
	}{
		"another host":       {301, "https://new.test/base", "https://new.test/base", []string{"/pub/b.gz", "/pub/a.gz"}},
		"its top":            {308, "https://new.test", "https://new.test", []string{"/pub/b.gz", "/pub/a.gz"}},
		"another folder":     {301, "/archive", "https://site/archive", []string{"/pub/b.gz", "/pub/a.gz"}},
		"with a single file": {301, "https://new.test/base", "https://new.test/base", []string{"/pub/a.gz"}},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/b.gz")
			s.Lists = true
			newHost := n.Server("new.test")
			europe, asia := s.TwoRegions()

			targets := append([]string{"/", "/pub/"}, c.stored...)
			for _, target := range targets {
				asia.Get(edgetest.SitePrefix + target)
			}

			n.Skip(time.Hour)
			s.Handle(func(w http.ResponseWriter, r *http.Request) {
				if !rig.IsRoutine(r) {
					http.Redirect(w, r, c.to+strings.TrimPrefix(r.URL.Path, "/base"), c.status)
				}
			})
			for _, target := range targets {
				for _, e := range []*rig.Edge{asia, europe} {
					got := e.Get(edgetest.SitePrefix + target)
					if got.Status != c.status || got.Header.Get("Location") != c.origin+target {
						t.Errorf("%s at %s: got %v to %q", target, e.Name, got, got.Header.Get("Location"))
					}
				}
			}

			denials := europe.Status().Denials
			if len(denials) != 1 || denials[0].MovedTo != c.origin || !strings.Contains(europe.Log.String(), c.origin) {
				t.Errorf("want %s in the report and the log, got %+v and %q", c.origin, denials, europe.Log.String())
			}
			if newHost.Count() > 0 {
				t.Error("an edge has asked the new host")
			}

			s.Kill()
			s.Want("in an outage", asia.Get(edgetest.MirroredFile))
		})
	}
}

func TestFilesOutlastRedirectsThatAreNoMove(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		to     func(path string) string
	}{
		"for a while":     {302, func(path string) string { return "https://new.test" + path }},
		"to a page":       {301, func(path string) string { return "https://new.test/down.html?from=" + path }},
		"to another top":  {308, func(string) string { return "https://status.test/" }},
		"to the same URL": {301, func(path string) string { return path + "?cookie=1" }},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/b.gz")
			s.Lists = true
			e := s.Edge("europe-1")

			targets := []string{"/", "/pub/b.gz", "/pub/a.gz"}
			for _, target := range targets {
				e.Get(edgetest.SitePrefix + target)
			}

			n.Skip(time.Hour)
			s.Handle(func(w http.ResponseWriter, r *http.Request) { http.Redirect(w, r, c.to(r.URL.Path), c.status) })
			for _, target := range targets {
				if got := e.Get(edgetest.SitePrefix + target); got.Status != 200 {
					t.Errorf("%s: got %v, want the copy", target, got)
				}
			}
		})
	}
}

func TestFolderThatLeavesAWorkingSiteIsNotReported(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/b.gz")
		e := s.Edge("europe-1")
		e.Get(edgetest.SitePrefix + "/b.gz")
		e.Get(edgetest.MirroredFile)

		n.Skip(time.Hour)
		s.Paths.Store("/pub/a.gz", "/../archive/pub/a.gz")
		if got := e.Get(edgetest.MirroredFile); got.Status != 301 {
			t.Errorf("got %v, want the redirect", got)
		}
		wantDenials(t, "while other files are delivered", e)
	})
}
