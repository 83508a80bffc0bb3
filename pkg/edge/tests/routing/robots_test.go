package routing_test

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestEdgeAnswersRobotsItself(t *testing.T) {
	const rules = "User-agent: *\nAllow: /$\nAllow: /?page=api$\nAllow: /network$\nAllow: /-/assets/\nDisallow: /\n"

	drained := func(c *rig.Config) {
		c.Drains = func() map[string]string { return map[string]string{"region europe": "repairs"} }
	}

	for name, c := range map[string]struct {
		option                         rig.Option
		datasets, originDown, isolated bool
	}{
		"serving": {}, "drained": {option: drained}, "with datasets": {datasets: true},
		"origin down": {originDown: true}, "all down": {originDown: true, isolated: true},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Peer("asia-1", nil)
			if c.datasets {
				edgetest.DeclareDatasets(n, nil)
			}

			e := n.Edge("europe-1", c.option)
			if c.originDown {
				e.Origin.Kill()
			}
			if c.isolated {
				e.See("asia-1", health.Unreachable)
			}

			for _, host := range []string{"rest.test", "europe.test", "asia.test", "grch37.rest.test", "no.rest.test", "[::1]"} {
				for _, target := range []string{"/robots.txt", "/robots.txt?redirect=force"} {
					fields := []string{"Host", host, "X-Forwarded-For", rig.Japan.String(), "Sec-Fetch-Mode", "navigate"}

					w := e.Get(target, fields...)
					isText := w.Header.Get("Content-Type") == "text/plain; charset=utf-8"
					if w.Status != http.StatusOK || !isText || !strings.HasSuffix(w.Body, rules) {
						t.Errorf("%s, %s%s: %d %v %q, want 200 with the rules", name, host, target, w.Status, w.Header, w.Body)
					}

					if head := e.Do("HEAD", target, "", fields...); head.Status != http.StatusOK || len(head.Body) > 0 {
						t.Errorf("%s, HEAD %s%s: %d %q, want 200 and no body", name, host, target, head.Status, head.Body)
					}
				}
			}
		})
	}
}

func TestRobotsBelongsToAnAPIWithoutCatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(rig.Respond(200, "the site's rules"))

		if got := e.Get("/robots.txt").Body; got != "the site's rules" {
			t.Errorf("/robots.txt is %q, want the origin's", got)
		}

		w := e.Get("/robots.txt", "Host", "rest.test", "X-Forwarded-For", rig.Japan.String(), "Accept", "text/html")
		if got := w.Header.Get("Location"); got != "http://asia.test/robots.txt" {
			t.Errorf("a browser in Japan is sent to %q, want asia, as for any other path", got)
		}
	})
}
