package dashboard

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/status"
)

// If the API has no catalogue, it owns every path outside /-/. Links and forms must then stay under /-/.
func TestPagesOfAnUncataloguedAPI(t *testing.T) {
	p := pages(t)
	v := full()
	v.Catalogue, v.Uncatalogued = nil, true
	own := regexp.MustCompile(`(?:href|src|action)="(/[^"]*)"`)
	elsewhere := regexp.MustCompile(`href="http://[^"/]+(/[^"]*)"`)
	for path, write := range map[string]func(http.ResponseWriter, *http.Request, status.Visit){"/-/": p.Explorer,
		"/-/network": p.Network} {
		w := httptest.NewRecorder()
		write(w, httptest.NewRequest(http.MethodGet, path, nil), v)
		body := w.Body.String()
		links := append(own.FindAllStringSubmatch(body, -1), elsewhere.FindAllStringSubmatch(body, -1)...)
		for _, l := range links {
			if !strings.HasPrefix(l[1], "/-/") && l[1] != "/" {
				t.Errorf("%s: %s", path, l[0])
			}
		}
		if w.Code != 200 || len(links) < 4 || strings.Contains(body, `href="/"`) ||
			strings.Contains(body, "has not loaded the endpoint") {
			t.Errorf("%s: %d with %d links: %s", path, w.Code, len(links), body)
		}
	}
}
