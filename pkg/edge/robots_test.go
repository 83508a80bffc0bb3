package edge_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/edge/internal/topology"
	"mirrornet/pkg/health"
)

func TestEdgeAnswersRobotsItself(t *testing.T) {
	const rules = "User-agent: *\nAllow: /$\nAllow: /?page=api$\nAllow: /network$\nAllow: /-/assets/\nDisallow: /\n"

	drained := func(c *edge.Config) {
		c.Drains = func() map[string]string { return map[string]string{"region europe": "repairs"} }
	}
	withoutOrigin, isolated := newEdge(t), newEdge(t)
	withoutOrigin.origin.Close()
	isolated.origin.Close()
	isolated.world.set(topology.NodeID("asia-1"), health.Unreachable, isolated.edge)

	for name, s := range map[string]*setup{
		"serving": newEdge(t), "drained": newEdge(t, drained), "with datasets": newEdge(t, threeDatasets(t, nil)),
		"origin down": withoutOrigin, "all down": isolated,
	} {
		for _, host := range []string{"rest.test", "europe.test", "asia.test", "grch37.rest.test", "no.rest.test", "[::1]"} {
			for _, target := range []string{"/robots.txt", "/robots.txt?redirect=force"} {
				fields := []string{"Host", host, "X-Forwarded-For", japan.String(), "Sec-Fetch-Mode", "navigate"}

				w := s.request("GET", target, "", fields...)
				isText := w.Header().Get("Content-Type") == "text/plain; charset=utf-8"
				if w.Code != http.StatusOK || !isText || !strings.HasSuffix(w.Body.String(), rules) {
					t.Errorf("%s, %s%s: %d %v %q, want 200 with the rules", name, host, target, w.Code, w.Header(), w.Body)
				}

				if head := s.request("HEAD", target, "", fields...); head.Code != http.StatusOK || head.Body.Len() > 0 {
					t.Errorf("%s, HEAD %s%s: %d %q, want 200 and no body", name, host, target, head.Code, head.Body)
				}
			}
		}
	}
}

func TestRobotsBelongsToAnAPIWithoutCatalogue(t *testing.T) {
	s := newEdge(t, plainMode)
	s.origin.set(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "the site's rules") })

	if got := s.request("GET", "/robots.txt", "").Body.String(); got != "the site's rules" {
		t.Errorf("/robots.txt is %q, want the origin's", got)
	}

	w := s.request("GET", "/robots.txt", "", "Host", "rest.test", "X-Forwarded-For", japan.String(), "Accept", "text/html")
	if got := w.Header().Get("Location"); got != "http://asia.test/robots.txt" {
		t.Errorf("a browser in Japan is sent to %q, want asia, as for any other path", got)
	}
}
