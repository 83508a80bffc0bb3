package http_test

import (
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// HTTP allows targets that do not begin with a slash. None of them may become a part of the origin's hostname.
func TestTargetStaysOnTheOrigin(t *testing.T) {
	targets := []string{"*", "x:@other.test/a", "x:.other.test/a", "x::81/a", "http://other.test", "http://other.test/a"}

	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Origin("origin", rig.Respond(200, "")) // a request to any other host or port fails
			n.Peer("asia-1", nil)
			e := n.Edge("europe-1", edgetest.WithMode(mode))

			for _, target := range targets {
				for _, method := range []string{http.MethodGet, http.MethodPut} {
					w := e.Do(method, target, "", "X-Forwarded-For", rig.Japan.String())

					if w.Status >= http.StatusInternalServerError {
						t.Errorf("mode %v: %s %s: %d %s", mode, method, target, w.Status, w.Body)
					}

					link := w.Header.Get("Link")
					if link != "" && !strings.HasPrefix(link, "<http://asia.test/") {
						t.Errorf("mode %v: %s %s: Link %s", mode, method, target, link)
					}
				}
			}
		})
	}
}
