package sources_test

import (
	"fmt"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// An origin whose upstream server is down answers from its local data. An edge's complete copy is better, and the
// partial answer is never stored.
func TestPartialAnswerIsOnlyALastResort(t *testing.T) {
	kinds := map[string]edgetest.MirrorKind{"online": {Upstream: edgetest.CurrentMirror.Upstream, Source: "local"},
		"offline": edgetest.LocalData}

	for name, kind := range kinds {
		rig.RunCase(t, name, func(t *testing.T, n *rig.Network) {
			a, _ := startMirrors(n, kind, nil, nodeOf("europe-1", "a"), nodeOf("europe-2", "a"))

			expect := func(method, target, body, want string) {
				t.Helper()

				for _, node := range []string{"europe-1", "europe-2"} {
					w := n.Node(node).Do(method, target, body, "Content-Type", apispec.JSON)
					got := fmt.Sprint(w.Body, " ", w.Header["Ensembl-Missing"])
					if got != want {
						t.Errorf("%s %s %s at %s: got %s, want %s", method, target, body, node, got, want)
					}
				}
			}

			expect("GET", "/thing/old", "", `"old0" []`)
			expect("POST", "/thing", `{"ids":["x","y"]}`, `{"x":"x0","y":"y0"} []`)
			n.Skip(2 * time.Minute)

			a.Set(edgetest.MirrorState{Version: 1, Partial: true, Whole: true})
			expect("GET", "/thing/old", "", `"old0" []`)
			expect("GET", "/thing/new", "", `"new1" [variation]`)
			expect("POST", "/thing", `{"ids":["x"]}`, `{"x":"x0"} []`)
			expect("POST", "/thing", `{"ids":["x","z"]}`, `{"x":"x1","z":"z1"} [variation]`)

			a.Set(edgetest.MirrorState{Version: 2})
			expect("GET", "/thing/new", "", `"new2" []`)
			expect("POST", "/thing", `{"ids":["x","z"]}`, `{"x":"x2","z":"z2"} []`)
		})
	}
}
