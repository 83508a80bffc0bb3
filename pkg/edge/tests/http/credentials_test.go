package http_test

import (
	"fmt"
	"io"
	"net/http"
	"testing"

	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

func TestOtherRegionsResponseIsStoredForItsCookie(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Cookie")
			io.WriteString(w, "for "+r.Header.Get("Cookie"))
		})

		e.Get("/a", "Cookie", "user=a")
		if w := e.Get("/a", "Cookie", "user=a"); !w.IsHit() || w.Body != "for user=a" {
			t.Errorf("with the cookie: %q, %s", w.Body, w.CacheStatus())
		}
		if w := e.Get("/a"); w.Body != "for " {
			t.Errorf("without it: %q, %s", w.Body, w.CacheStatus())
		}
	})
}

func TestProxiedRequestKeepsItsLogin(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", rig.Abort)
		n.Peer("asia-1", func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, "asia-1 for %s, %s", r.Header.Get("Cookie"), r.Header.Get("Authorization"))
		})

		e := n.Edge("europe-1", rig.NoCatalogue)
		w := e.Get("/account", "Host", "asia.test", "Cookie", "s=carol", "Authorization", "Basic x")
		if w.Body != "asia-1 for s=carol, Basic x" {
			t.Errorf("the response is %q, want that of asia-1 for carol", w.Body)
		}
	})
}

// A user who is logged in gets their own page from another region, and not that of a stranger.
func TestOtherRegionGetsTheLogin(t *testing.T) {
	for _, login := range []string{"Cookie", "Authorization"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
				io.WriteString(w, "page of "+r.Header.Get(login))
			})

			for _, more := range [][]string{nil, {"Range", "bytes=0-"}} {
				for _, user := range []string{"s=carol", "s=dave"} {
					if w := e.Get("/a", append(more, login, user)...); w.Body != "page of "+user {
						t.Errorf("%s of %s, %q: got %d %s", login, user, more, w.Status, w.Body)
					}
				}
			}
		})
	}
}
