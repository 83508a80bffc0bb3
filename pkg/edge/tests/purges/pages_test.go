package purges_test

import (
	"net/http"
	"testing"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// A browser sends these headers when a page asks for a response that the browser has stored.
func TestPageValidatesItsCopyAtTheEdge(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		body, asked := "old", 0
		n.Origin("a.test", edgetest.Tagged(func(*http.Request) (int, string) {
			asked++
			return 200, body
		}))
		e := n.Edge("europe-1")

		tag := e.Get("/thing/x").Header.Get("ETag")
		validate := func() int {
			return e.Get("/thing/x", header.Page, "1", "Cache-Control", "max-age=0", "Pragma", "no-cache",
				"If-None-Match", tag).Status
		}

		body = "new"
		if status := validate(); status != http.StatusNotModified || asked != 1 {
			t.Errorf("got status %d after %d requests to the origin, want 304 from the cache", status, asked)
		}

		edgetest.MustPurge(t, e, purge.Request{URLs: []string{"/thing/x"}})
		if status := validate(); status != http.StatusOK {
			t.Errorf("after the purge: got status %d, want the new response", status)
		}
	})
}
