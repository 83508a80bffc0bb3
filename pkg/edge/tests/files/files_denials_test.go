package files_test

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/httpcache"
	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

var asHtslib = []string{"User-Agent", "htslib/1.16 libcurl/7.88.1"}

func serveMaintenancePage(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("ETag", `"page"`)
	http.ServeContent(w, r, "down.html", time.Unix(2e8, 0), strings.NewReader("<p>We are back soon.</p>"))
}

func serveEmptiedFolder(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path != "/base/" && r.URL.Path != "/base/pub/" {
		http.NotFound(w, r)
	}
}

var siteOutages = map[string]http.HandlerFunc{
	"404": http.NotFound, "403": rig.Respond(403, ""), "500": rig.Respond(500, ""),
	"301": rig.Respond(301, "", "Location", "/down.html"), "302": rig.Respond(302, "", "Location", "/down.html"),
	"a maintenance page": serveMaintenancePage, "an emptied folder": serveEmptiedFolder, "stopped": nil,
}

func TestFilesOutlastEachOutage(t *testing.T) {
	const whole, inParts, index = edgetest.SitePrefix + "/pub/a.gz", edgetest.SitePrefix + "/pub/b.gz",
		edgetest.SitePrefix + "/pub/b.gz.tbi"
	seek := append([]string{"Range", "bytes=140000-140099"}, asHtslib...)

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFolderSite(t, n, 150_000, "/pub/a.gz", "/pub/b.gz", "/pub/b.gz.tbi", "/pub/new.gz")
		europe, asia, sibling, useast := s.ThreeRegions()

		read := func(step string, e *rig.Edge) {
			step += " at " + e.Name
			s.Want(step, e.Get(whole))
			s.Want(step+", htslib's opening", e.Get(inParts, asHtslib...))
			s.Want(step+", the index", e.Get(index, asHtslib...))

			if got := e.Get(inParts, seek...); got.Body != s.Content()[140000:140100] {
				t.Errorf("%s, a seek: got %v", step, got)
			}
			if got := e.Do("HEAD", whole, ""); got.Header.Get("Etag") != `"v0"` {
				t.Errorf("%s, HEAD: got %v with %v", step, got, got.Header)
			}
		}
		read("before", asia)
		sent := s.Sent.Load()
		n.Skip(time.Hour)

		for _, name := range slices.Sorted(maps.Keys(siteOutages)) {
			s.Handle(siteOutages[name])

			// At first, useast knows no file of the site.
			for _, e := range []*rig.Edge{useast, europe, sibling} {
				if got := e.Get(edgetest.SitePrefix + "/pub/new.gz"); got.Status != 503 && (name != "500" || got.Status != 500) {
					t.Errorf("%s, a file that %s lacks: got %v, want 503", name, e.Name, got)
				}
			}
			read(name, europe)
			read(name, asia)
			s.Want(name+" at useast-1", useast.Get(whole))
		}

		s.Handle(s.ServeFolders)
		time.Sleep(5 * time.Second)
		read("afterwards", asia)
		read("afterwards", europe)

		if again := s.Sent.Load() - sent; again > 0 {
			t.Errorf("the site has sent %d bytes again", again)
		}
		s.Want("the file that was lacking", useast.Get(edgetest.SitePrefix+"/pub/new.gz"))
	})
}

func TestFilesInPartsComeWholeFromTheShieldInAnOutage(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, 2<<20)
		europe, asia := s.TwoRegions()

		europe.Get(edgetest.MirroredFile)
		for _, target := range []string{edgetest.MirroredFile, edgetest.MirroredFile + "2"} {
			asia.Get(target, "Range", "bytes=0-99")
		}
		time.Sleep(time.Second)

		n.Skip(time.Hour)
		s.Handle(http.NotFound)
		s.Want("htslib's opening", asia.Get(edgetest.MirroredFile, asHtslib...))

		if got := asia.Get(edgetest.MirroredFile+"2", asHtslib...); got.Status != 503 {
			t.Errorf("a file that no node has whole: got %v, want 503", got)
		}
	})
}

func TestFilesThatAreWithdrawnGetTheSitesAnswer(t *testing.T) {
	for name, c := range map[string]struct {
		fetched       []string // the last one is withdrawn
		inParts       bool
		lists, starts bool
		movedTo       string
		want          int
	}{
		"the last delivered":            {fetched: []string{"/b.gz", "/pub/a.gz"}, want: 404},
		"after a start":                 {fetched: []string{"/b.gz", "/pub/a.gz"}, starts: true, want: 404},
		"after a start, with parts":     {fetched: []string{"/b.gz", "/pub/a.gz"}, starts: true, inParts: true, want: 404},
		"moved":                         {fetched: []string{"/b.gz", "/pub/a.gz"}, movedTo: "/b.gz", want: 301},
		"the only one, with a listing":  {fetched: []string{"/pub/a.gz"}, lists: true, want: 404},
		"the only one, moved":           {fetched: []string{"/pub/a.gz"}, movedTo: "/new/a.gz", want: 301},
		"the only one, with no listing": {fetched: []string{"/pub/a.gz"}, want: 200},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz", "/pub/README", "/b.gz", "/new/a.gz")
			s.Lists = c.lists
			europe, asia := s.TwoRegions()

			var fields []string
			if c.inParts {
				fields = asHtslib
			}
			for _, file := range c.fetched {
				s.Want(file, asia.Get(edgetest.SitePrefix+file, fields...))
			}

			s.Paths.Delete("/pub/a.gz")
			if c.movedTo != "" {
				s.Paths.Store("/pub/a.gz", c.movedTo)
			}
			if c.starts {
				europe, asia = europe.Restart(), asia.Restart()
				time.Sleep(10 * time.Second)
			}

			n.Skip(time.Hour)
			for _, e := range []*rig.Edge{asia, europe} {
				if got := e.Get(edgetest.MirroredFile, fields...); got.Status != c.want {
					t.Errorf("at %s: got %v, want %d", e.Name, got, c.want)
				}
			}

			sent := s.Sent.Load()
			s.Paths.Store("/pub/a.gz", "")
			if s.Want("after its return", asia.Get(edgetest.MirroredFile, fields...)); s.Sent.Load() != sent {
				t.Error("the file was fetched again after its return")
			}
		})
	}
}

func TestFilesGetDenialsOfAHealthySite(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewFolderSite(t, n, edgetest.ShortFile, "/pub/a.gz")
		e := s.Edge("europe-1")

		wantDenial := func(target string, status int, judged httpcache.Denial, wantHit bool) {
			t.Helper()
			e.Get(target)

			got := e.Get(target)
			if got.Status != status || got.Header.Get(header.Denial) != string(judged) || got.IsHit() != wantHit {
				t.Errorf("%s: got %v with %v, want %d, %s", target, got, got.Header, status, judged)
			}
		}
		wantDenial(edgetest.MirroredFile+".csi", 404, httpcache.Doubtful, false)

		e.Get(edgetest.MirroredFile)
		wantDenial(edgetest.MirroredFile+".csi", 404, httpcache.Confirmed, true)
		wantDenial(edgetest.MirroredFile+".absent", 404, httpcache.Confirmed, false)

		s.Handle(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case strings.HasSuffix(r.URL.Path, ".private"), r.Method == "GET":
				w.WriteHeader(403)
			default:
				s.ServeFolders(w, r)
			}
		})
		wantDenial(edgetest.MirroredFile+".private", 403, httpcache.Confirmed, false)

		n.Skip(time.Hour)
		s.Want("while only downloads get 403", e.Get(edgetest.MirroredFile))
	})
}

func TestFilesFollowASiteThatCannotBeJudged(t *testing.T) {
	for want, handler := range map[int]http.HandlerFunc{
		301: func(w http.ResponseWriter, r *http.Request) {
			http.Redirect(w, r, "https://new.test"+r.URL.Path, http.StatusMovedPermanently)
		},
		404: func(w http.ResponseWriter, r *http.Request) {
			if r.Method == "HEAD" {
				w.WriteHeader(405)
				return
			}
			http.NotFound(w, r)
		},
	} {
		rig.RunCase(t, fmt.Sprint(want), func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
			e := s.Edge("europe-1")
			e.Get(edgetest.MirroredFile)

			s.Handle(handler)
			if got := e.Get(edgetest.MirroredFile + "2"); got.Status != want {
				t.Errorf("got %v, want the site's %d", got, want)
			}
		})
	}
}

func TestFilesSpareAFailingSite(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		e := s.Edge("europe-1")
		for i := range 20 {
			e.Get(fmt.Sprint(edgetest.MirroredFile, i))
		}

		n.Skip(time.Hour)
		s.Handle(rig.Respond(403, ""))
		s.Requests()
		for i := range 20 {
			s.Want("in the outage", e.Get(fmt.Sprint(edgetest.MirroredFile, i)))
		}

		if got := len(s.Requests()); got > 50 {
			t.Errorf("the site got %d requests for 20 files, want about two for each", got)
		}
	})
}

func TestFilesSurviveDenialsDuringADownload(t *testing.T) {
	for _, name := range []string{"403", "404", "a maintenance page"} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := edgetest.NewMirroredSite(t, n, 6<<20)
			e := s.Edge("europe-1", func(c *rig.Config) { c.Files.Connections = 2 })

			done := beginDownload(e, edgetest.MirroredFile)
			s.Handle(siteOutages[name])
			time.Sleep(15 * time.Second)
			s.Handle(s.ServeFile)

			s.Want("after 15 s", <-done)
		})
	}
}

// A node of 0.7.0 has stored denials, and passes them on with a lifetime.
func TestFilesIgnoreDenialsOfRelease7(t *testing.T) {
	rig.RunCase(t, "in the store", func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Synchronous: true})
		diskTier.Put(t.Context(), &store.Response{Key: httpcache.KeyIn("ftp", "file /pub/a.gz"), Status: 404,
			Header: http.Header{"Cache-Control": {"max-age=60"}}, RequestTime: n.Now(), ResponseTime: n.Now()}, time.Hour)
		e := n.Edge("europe-1", func(c *rig.Config) { c.Files.Open = func() *disk.Store { return diskTier } })

		s.Kill()
		if got := e.Get(edgetest.MirroredFile); got.Status != 503 {
			t.Errorf("got %v, want 503", got)
		}
	})

	rig.RunCase(t, "from the shield", func(t *testing.T, n *rig.Network) {
		s := edgetest.NewMirroredSite(t, n, edgetest.ShortFile)
		europe, asia := s.TwoRegions()
		asia.Get(edgetest.MirroredFile)

		shield := europe.Handler()
		europe.Handle(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != edgetest.MirroredFile {
				shield(w, r)
				return
			}
			rig.Respond(404, "", "Cache-Control", "max-age=60", "Mirror-Dataset", "ftp")(w, r)
		})

		n.Skip(time.Hour)
		s.Handle(http.NotFound)
		s.Want("in the outage", asia.Get(edgetest.MirroredFile))
	})
}
