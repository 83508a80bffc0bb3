package edge_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
)

// An origin whose upstream server is down answers from its local data. An edge's complete copy is better, and the
// partial answer is never stored.
func TestPartialAnswerIsOnlyALastResort(t *testing.T) {
	if testing.Short() {
		t.Skip("long: simulates many seconds of a network")
	}

	kinds := map[string]mirrorKind{"online": {upstream: currentMirror.upstream, source: "local"}, "offline": localData}

	for name, kind := range kinds {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newMirrorNetwork(t, kind, nil, "europe-1:a", "europe-2:a")

				expect := func(method, target, body, want string) {
					t.Helper()

					for _, node := range []string{"europe-1", "europe-2"} {
						w := n.request(node, method, target, body, "Content-Type", apispec.JSON)
						got := fmt.Sprint(w.Body, w.Header()["Ensembl-Missing"])
						if got != want {
							t.Errorf("%s %s %s at %s: got %s, want %s", method, target, body, node, got, want)
						}
					}
				}

				expect("GET", "/thing/old", "", `"old0" []`)
				expect("POST", "/thing", `{"ids":["x","y"]}`, `{"x":"x0","y":"y0"} []`)
				time.Sleep(2 * time.Minute)

				n.a.set(mirrorState{version: 1, partial: true, whole: true})
				expect("GET", "/thing/old", "", `"old0" []`)
				expect("GET", "/thing/new", "", `"new1" [variation]`)
				expect("POST", "/thing", `{"ids":["x"]}`, `{"x":"x0"} []`)
				expect("POST", "/thing", `{"ids":["x","z"]}`, `{"x":"x1","z":"z1"} [variation]`)

				n.a.set(mirrorState{version: 2})
				expect("GET", "/thing/new", "", `"new2" []`)
				expect("POST", "/thing", `{"ids":["x","z"]}`, `{"x":"x2","z":"z2"} []`)
			})
		})
	}
}
