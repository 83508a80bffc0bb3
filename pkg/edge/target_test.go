package edge_test

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/edge"
)

// HTTP allows targets that do not begin with a slash. None of them may become a part of the origin's hostname.
func TestTargetStaysOnTheOrigin(t *testing.T) {
	targets := []string{"*", "x:@other.test/a", "x:.other.test/a", "x::81/a", "http://other.test", "http://other.test/a"}

	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		var asked sync.Map
		s := newEdge(t, func(c *edge.Config) {
			c.Catalogue, c.Origins = mode, []*url.URL{{Scheme: "http", Host: "origin.test"}}
			c.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
				asked.Store(r.URL.Host, true)
				return httptest.NewRecorder().Result(), nil
			})
		})

		for _, target := range targets {
			for _, method := range []string{http.MethodGet, http.MethodPut} {
				asked.Clear()
				w := s.request(method, target, "", "X-Forwarded-For", japan.String())

				for host := range asked.Range {
					if host != "origin.test" {
						t.Errorf("mode %v: %s %s went to %s", mode, method, target, host)
					}
				}
				if w.Code >= http.StatusInternalServerError {
					t.Errorf("mode %v: %s %s: %d %s", mode, method, target, w.Code, w.Body)
				}

				link := w.Header().Get("Link")
				if link != "" && !strings.HasPrefix(link, "<http://asia.test/") {
					t.Errorf("mode %v: %s %s: Link %s", mode, method, target, link)
				}
			}
		}
	}
}
