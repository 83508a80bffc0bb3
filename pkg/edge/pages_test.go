package edge_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
)

// Pages are always available under /-/. Without a catalogue, / and /network show pages only if the API returns
// 404.
func TestWhereThePagesAre(t *testing.T) {
	const home, network = "home of europe", "2 regions"
	for name, tc := range map[string]struct {
		change func(*edge.Config)
		has    bool // the API serves every path
		want   map[string]string
	}{
		"catalogue": {func(*edge.Config) {}, true, map[string]string{"/": home, "/network": network}},
		"no catalogue": {plainMode, true, map[string]string{"/": "api /", "/network": "api /network",
			"/.well-known/catalogue.json": "api /.well-known/catalogue.json"}},
		"no catalogue, no API": {plainMode, false, map[string]string{"/": home, "/network": network, "/other": "nothing"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newEdge(t, tc.change)
			s.origin.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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
				w := s.request("GET", path, "")
				if page := want == home || want == network; w.Body.String() != want ||
					page && (w.Code != 200 || w.Header().Get("X-Api") != "") {
					t.Errorf("%s: %d %q %v, want %q", path, w.Code, w.Body, w.Header(), want)
				}
				if head := s.request("HEAD", path, ""); head.Code != w.Code {
					t.Errorf("HEAD %s: %d, want %d", path, head.Code, w.Code)
				}
			}
		})
	}
}

// The canonical host redirects pages, but no other path under /-/.
func TestPagesAreRedirected(t *testing.T) {
	for _, change := range []func(*edge.Config){func(*edge.Config) {}, plainMode} {
		s := newEdge(t, change)
		for path, want := range map[string]int{"/": 307, "/network": 307, "/-/": 307, "/-/network": 307,
			"/-/healthz": 200, "/.well-known/mirrors.json": 200} {
			w := s.request("GET", path, "", "Host", "rest.test", "X-Forwarded-For", japan.String(), "Accept", "text/html",
				"Sec-Fetch-Mode", "navigate")
			if w.Code != want || want == 307 && w.Header().Get("Location") != "http://asia.test"+path {
				t.Errorf("%s: %d to %q, want %d", path, w.Code, w.Header().Get("Location"), want)
			}
		}
	}
}

// The page and the API's document share a URL, so neither may be stored or served in place of the other.
func TestDocumentationIsAPageOnlyWhereSelected(t *testing.T) {
	const page, document = "home of europe", "the API's document"

	s := newEdge(t, func(c *edge.Config) {
		c.Documents = func(r *http.Request, c *apispec.Catalogue) bool {
			return c != nil && r.Header.Get("Accept") == apispec.HTML
		}
	})
	s.origin.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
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
		w := s.request(step.method, "/documentation", "", "Accept", step.accept)
		if w.Body.String() != step.want {
			t.Errorf("step %d, %+v: the body is %q", i, step, w.Body)
		}

		varies := strings.Contains(strings.Join(w.Header().Values("Vary"), ",")+",", "Accept,")
		isPrivate := strings.Contains(w.Header().Get("Cache-Control"), "private")
		if step.method == "GET" && (!varies || isPrivate != (step.want == page)) {
			t.Errorf("step %d, %+v: %v, want Vary: Accept, and only the page private", i, step, w.Header())
		}
	}
}
