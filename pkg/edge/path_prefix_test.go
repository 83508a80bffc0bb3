package edge_test

import (
	"net/http"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/edge"
)

func TestPathStaysBelowTheOriginsPrefix(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		synctest.Test(t, func(t *testing.T) {
			origin := origins{"a.test": func(r *http.Request) (int, string) { return 200, r.URL.Path }}
			s := newSyncEdge(t, origin, withOrigins(t, "http://a.test/api"), func(c *edge.Config) { c.Catalogue = mode })

			for target, want := range map[string]int{
				"/../private": 400, "/%2e%2e/private": 400, "/x/../../private": 400, "/thing/..%2f..%2fprivate": 400,
				"/%252e%252e/private": 400, "/..;/private": 400, "/..%5cprivate": 400, "/.well-known/../../private": 400,
				"http://europe.test/../private": 400, "/thing/1..100": 200, "/other?path=../..": 200,
			} {
				for _, method := range []string{"GET", "POST"} {
					if w := s.request(method, target, ""); w.Code != want {
						t.Errorf("%s, %s %s: %d %s", mode, method, target, w.Code, w.Body)
					}
				}
			}
		})
	}
}
