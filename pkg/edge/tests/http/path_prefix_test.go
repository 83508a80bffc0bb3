package http_test

import (
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestPathStaysBelowTheOriginsPrefix(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.Origins("origin/api"), edgetest.WithMode(mode))

			for target, want := range map[string]int{
				"/../private": 400, "/%2e%2e/private": 400, "/x/../../private": 400, "/thing/..%2f..%2fprivate": 400,
				"/%252e%252e/private": 400, "/..;/private": 400, "/..%5cprivate": 400, "/.well-known/../../private": 400,
				"http://europe.test/../private": 400, "/thing/1..100": 200, "/other?path=../..": 200,
			} {
				for _, method := range []string{"GET", "POST"} {
					if w := e.Do(method, target, ""); w.Status != want {
						t.Errorf("%s, %s %s: %d %s", mode, method, target, w.Status, w.Body)
					}
				}
			}
		})
	}
}
