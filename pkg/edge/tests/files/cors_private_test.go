package files_test

import (
	"context"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

const labViewer, stranger = "https://viewer.test", "https://elsewhere.test"

// newPrivateSite returns a mirrored site at a private address. admit gives its CORS header for a request's Origin.
func newPrivateSite(t *testing.T, n *rig.Network, size int, admit func(website string) string) *edgetest.MirroredSite {
	s := edgetest.NewMirroredSite(t, n, size)
	s.Server = n.Server("10.1.2.3")
	s.Handle(func(w http.ResponseWriter, r *http.Request) {
		if admitted := admit(r.Header.Get("Origin")); admitted != "" {
			w.Header().Set("Access-Control-Allow-Origin", admitted)
			w.Header().Set("Access-Control-Expose-Headers", "Content-Range")
		}
		s.ServeFile(w, r)
	})

	n.ChangeNetwork(func(network *region.Network) { network.Datasets[0].Origins[0].URL = rig.URL("10.1.2.3/base") })
	return s
}

func TestPrivateSiteKeepsItsOwnCORS(t *testing.T) {
	for name, admit := range map[string]func(string) string{
		"no website":    func(string) string { return "" },
		"all websites":  func(string) string { return "*" },
		"one website":   func(string) string { return labViewer },
		"a list":        func(website string) string { return map[string]string{labViewer: labViewer}[website] },
		"all, if asked": func(website string) string { return map[string]string{labViewer: "*", stranger: "*"}[website] },
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newPrivateSite(t, n, edgetest.MediumFile, admit)
			europe, asia := s.TwoRegions()
			far := europe.From(rig.Japan.String())

			for _, c := range []struct {
				step           string
				caller         rig.Caller
				method, target string
				fields         []string
				status         int
			}{
				{"a file", asia.Caller, "GET", edgetest.MirroredFile, nil, 200},
				{"a stored range", asia.Caller, "GET", edgetest.MirroredFile, []string{"Range", "bytes=1-2"}, 206},
				{"a new range", asia.Caller, "GET", edgetest.MirroredFile + "2", []string{"Range", "bytes=1-2"}, 206},
				{"unchanged", asia.Caller, "GET", edgetest.MirroredFile, []string{"If-None-Match", `"v0"`}, 304},
				{"not stored", asia.Caller, "GET", edgetest.MirroredFile + "3", []string{"If-None-Match", `"v0"`}, 304},
				{"HEAD", asia.Caller, "HEAD", edgetest.MirroredFile + "4", nil, 200},
				{"at the shield", europe.Caller, "GET", edgetest.MirroredFile, nil, 200},
				{"proxied", far, "GET", edgetest.MirroredFile, []string{"Host", "ftp.test"}, 200},
			} {
				for _, website := range []string{labViewer, stranger, labViewer} {
					got := c.caller.Do(c.method, c.target, "", append(c.fields, "Origin", website)...)

					allowed, want := got.Header.Get("Access-Control-Allow-Origin"), admit(website)
					if got.Status != c.status || allowed != want {
						t.Errorf("%s for %s: got %d for %q, want %d for %q", c.step, website, got.Status, allowed, c.status, want)
					}
					if exposed := got.Header.Get("Access-Control-Expose-Headers"); want != "" && exposed != "Content-Range" {
						t.Errorf("%s for %s: %q is exposed, want the site's own list", c.step, website, exposed)
					}
					if want != "*" && !slices.Contains(got.Header["Vary"], "Origin") {
						t.Errorf("%s for %s: Vary is %q, want Origin", c.step, website, got.Header["Vary"])
					}
				}
			}

			if sent := s.Sent.Load(); sent > 2*edgetest.MediumFile {
				t.Errorf("the site has sent %d bytes, want one copy for all websites", sent)
			}
		})
	}
}

func TestSiteClosesAStoredFileToWebsites(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		isOpen, closeSite := context.WithCancel(t.Context())
		s := newPrivateSite(t, n, edgetest.ShortFile, func(string) string {
			if isOpen.Err() != nil {
				return ""
			}
			return "*"
		})
		_, asia := s.TwoRegions()
		s.Want("while it is open", asia.Get(edgetest.MirroredFile, "Origin", stranger))

		closeSite()
		time.Sleep(2 * time.Minute)

		got := s.Want("after a 304", asia.Get(edgetest.MirroredFile, "Origin", stranger))
		if allowed := got.Header["Access-Control-Allow-Origin"]; allowed != nil {
			t.Errorf("the file is still open to %q", allowed)
		}
	})
}

func onlyLabViewer(website string) string { return map[string]string{labViewer: labViewer}[website] }

func TestKnownAnswerForAWebsiteNeedsNoSite(t *testing.T) {
	for name, outage := range map[string]http.HandlerFunc{
		"hung":        rig.Hang,
		"down":        nil,
		"failing":     rig.Respond(503, ""),
		"maintenance": rig.Respond(200, "<html>", "Content-Type", "text/html"),
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			s := newPrivateSite(t, n, edgetest.MediumFile, onlyLabViewer)
			e := s.Edge("europe-1")

			read := func(step string) (took time.Duration) {
				began := time.Now()
				for _, website := range []string{labViewer, stranger} {
					got := s.Want(step, e.Get(edgetest.MirroredFile, "Origin", website))
					if allowed := got.Header.Get("Access-Control-Allow-Origin"); allowed != onlyLabViewer(website) {
						t.Errorf("%s: %s gets a file for %q", step, website, allowed)
					}
				}
				return time.Since(began)
			}

			read("at first")
			asked := s.Count()
			read("a hit")
			if s.Count() != asked {
				t.Errorf("hits have sent the site %d requests", s.Count()-asked)
			}

			// Another client keeps the file fresh, while the answers expire.
			time.Sleep(2 * time.Minute)
			e.Get(edgetest.MirroredFile)
			time.Sleep(time.Second)

			s.Handle(outage)
			if took := read("a hit in the outage"); took > time.Second {
				t.Errorf("hits have waited for %v", took)
			}

			for range 2 {
				n.Skip(time.Hour)
				time.Sleep(2 * time.Minute) // the answers expire again
				read("a stale file")
			}

			e = e.Restart()
			read("after a restart")
		})
	}
}

func TestSiteShutsOutAKnownWebsite(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var isClosed atomic.Bool
		s := newPrivateSite(t, n, edgetest.ShortFile, func(website string) string {
			if isClosed.Load() {
				return ""
			}
			return onlyLabViewer(website)
		})
		e := s.Edge("europe-1")
		e.Get(edgetest.MirroredFile, "Origin", labViewer)

		isClosed.Store(true)
		time.Sleep(2 * time.Minute)
		e.Get(edgetest.MirroredFile)
		e.Get(edgetest.MirroredFile, "Origin", labViewer)
		time.Sleep(time.Second)

		got := s.Want("after the renewal", e.Get(edgetest.MirroredFile, "Origin", labViewer))
		if allowed := got.Header["Access-Control-Allow-Origin"]; allowed != nil {
			t.Errorf("the file is still open to %q", allowed)
		}
	})
}

func TestShieldsIgnoranceIsNoRefusal(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		s := newPrivateSite(t, n, edgetest.ShortFile, onlyLabViewer)
		_, asia := s.TwoRegions()
		asia.Get(edgetest.MirroredFile)

		site := s.Handler()
		s.Handle(rig.Respond(503, ""))
		asia.Get(edgetest.MirroredFile, "Origin", labViewer)
		s.Handle(site)
		time.Sleep(30 * time.Second)

		got := s.Want("after the outage", asia.Get(edgetest.MirroredFile, "Origin", labViewer))
		if allowed := got.Header.Get("Access-Control-Allow-Origin"); allowed != labViewer {
			t.Errorf("the file is open to %q", allowed)
		}
	})
}
