package routing_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/rig"
)

func TestIgnoredParameters(t *testing.T) {
	for _, mode := range []edge.Mode{edge.Auto, edge.None} {
		for _, path := range []string{"/thing/x", "/unlisted"} {
			rig.Run(t, func(t *testing.T, n *rig.Network) {
				e := n.Edge("europe-1", func(c *rig.Config) { c.Catalogue, c.IgnoreQuery = mode, []string{"utm_*"} })
				e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
					w.Header().Set("Cache-Control", "max-age=60")
					fmt.Fprint(w, r.URL.RawQuery)
				})
				check := func(method, query, received string, fetches int) {
					t.Helper()
					if got := e.Do(method, path+"?"+query, "").Body; got != received || e.Origin.Count() != fetches {
						t.Errorf("%s: %s %s?%s: %q after %d fetches", mode, method, path, query, got, e.Origin.Count())
					}
				}
				check("GET", "utm_a=1&a=1", "a=1", 1)
				check("GET", "a=1&utm_b=2", "a=1", 1)
				check("GET", "a=1", "a=1", 1)
				check("PUT", "a=1&utm_c=3", "a=1", 2) // invalidates the shared entry
				check("GET", "a=1", "a=1", 3)
				if err := e.Reconfigure(edge.Settings{Origins: e.Origins}); err != nil {
					t.Fatal(err)
				}
				check("GET", "a=1&utm_b=2", "a=1&utm_b=2", 4)
				check("GET", "a=1", "a=1", 4)
			})
		}
	}
}

// A JSONP response needs the whole body. Above the limit, the origin adds the callback.
func TestCallbackAboveMaxObject(t *testing.T) {
	for _, size := range []int{2 << 10, 1 << 20} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", func(c *rig.Config) { c.MaxObject = 1 << 10 })
			body := strings.Repeat("1", size)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				if name := r.FormValue("callback"); name != "" {
					fmt.Fprintf(w, "%s(%s)", name, body)
					return
				}
				fmt.Fprint(w, body)
			})
			for range 2 {
				w := e.Get("/thing/x?callback=f&content-type=text/javascript")
				if status := w.CacheStatus(); !strings.Contains(w.Body, "f("+body+")") ||
					strings.Contains(status, "hit") || strings.Contains(status, "stored") {
					t.Errorf("%d bytes: %s, %.40q", size, status, w.Body)
				}
			}
		})
	}
}
