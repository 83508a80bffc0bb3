package files_test

import (
	"context"
	"net/http"
	"slices"
	"testing"
	"time"

	"mirrornet/pkg/internal/testkit/edgetest"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/region"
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
