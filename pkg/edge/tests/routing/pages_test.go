package routing_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/rig"
)

// Pages are always available under /-/. Without a catalogue, / and /network show pages only if the API returns
// 404.
func TestWhereThePagesAre(t *testing.T) {
	const home, network = "home of europe", "2 regions"
	for name, tc := range map[string]struct {
		change rig.Option
		has    bool // the API serves every path
		want   map[string]string
	}{
		"catalogue": {nil, true, map[string]string{"/": home, "/network": network}},
		"no catalogue": {rig.NoCatalogue, true, map[string]string{"/": "api /", "/network": "api /network",
			"/.well-known/catalogue.json": "api /.well-known/catalogue.json"}},
		"no catalogue, no API": {rig.NoCatalogue, false, map[string]string{"/": home, "/network": network,
			"/other": "nothing"}},
	} {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", tc.change)
			n.Publish(nil)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("X-Api", "1")
				if !tc.has {
					w.WriteHeader(http.StatusNotFound)
					io.WriteString(w, "nothing")
					return
				}
				io.WriteString(w, "api "+r.URL.Path)
			})
			tc.want["/-/"], tc.want["/-/network"] = home, network
			for path, want := range tc.want {
				w := e.Get(path)
				if page := want == home || want == network; w.Body != want ||
					page && (w.Status != 200 || w.Header.Get("X-Api") != "") {
					t.Errorf("%s: %d %q %v, want %q", path, w.Status, w.Body, w.Header, want)
				}
				if head := e.Do("HEAD", path, ""); head.Status != w.Status {
					t.Errorf("HEAD %s: %d, want %d", path, head.Status, w.Status)
				}
			}
		})
	}
}

// The canonical host redirects pages, but no other path under /-/.
func TestPagesAreRedirected(t *testing.T) {
	for _, change := range []rig.Option{nil, rig.NoCatalogue} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Peer("asia-1", nil)
			e := n.Edge("europe-1", change)
			for path, want := range map[string]int{"/": 307, "/network": 307, "/-/": 307, "/-/network": 307,
				"/-/healthz": 200, "/.well-known/mirrors.json": 200} {
				w := e.Get(path, "Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Accept", "text/html",
					"Sec-Fetch-Mode", "navigate")
				if w.Status != want || want == 307 && w.Header.Get("Location") != "http://asia.test"+path {
					t.Errorf("%s: %d to %q, want %d", path, w.Status, w.Header.Get("Location"), want)
				}
			}
		})
	}
}

// The page and the API's document share a URL, so neither may be stored or served in place of the other.
func TestDocumentationIsAPageOnlyWhereSelected(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		const page, document = "home of europe", "the API's document"

		e := n.Edge("europe-1", func(c *rig.Config) {
			c.Documents = func(r *http.Request, c *apispec.Catalogue) bool {
				return c != nil && r.Header.Get("Accept") == apispec.HTML
			}
		})
		e.Origin.Handle(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Cache-Control", "public, max-age=600")
			w.Header().Set("Vary", "Accept")
			io.WriteString(w, document)
		})

		for i, step := range []struct{ method, accept, want string }{
			{"GET", apispec.HTML, page},
			{"GET", apispec.JSON, document},
			{"GET", apispec.HTML, page},
			{"GET", apispec.JSON, document},
			{"POST", apispec.HTML, document},
		} {
			w := e.Do(step.method, "/documentation", "", "Accept", step.accept)
			if w.Body != step.want {
				t.Errorf("step %d, %+v: the body is %q", i, step, w.Body)
			}

			varies := strings.Contains(strings.Join(w.Header.Values("Vary"), ",")+",", "Accept,")
			isPrivate := strings.Contains(w.Header.Get("Cache-Control"), "private")
			if step.method == "GET" && (!varies || isPrivate != (step.want == page)) {
				t.Errorf("step %d, %+v: %v, want Vary: Accept, and only the page private", i, step, w.Header)
			}
		}
	})
}
