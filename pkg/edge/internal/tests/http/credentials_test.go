package http_test

import (
	"fmt"
	"io"
	"net/http"
	"sync/atomic"
	"testing"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/testkit/edgetest"
	"mirrornet/pkg/internal/testkit/rig"
	"mirrornet/pkg/region"
)

// Cookies are not sent to another region without encryption.
func TestPlainCookieToRegion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var seen atomic.Value
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
			seen.Store(r.Header.Get("Cookie"))
			io.WriteString(w, "x")
		})
		e.Get("/a", "Cookie", "session=secret")
		if c, _ := seen.Load().(string); c != "" {
			t.Errorf("asia-1 was sent Cookie %q; want no cookie", c)
		}
	})
}

// A request with credentials never gets another region's anonymous response.
func TestAuthorizedRequestSkipsRegions(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("Authorization") == "" {
				w.WriteHeader(401)
			}
		})
		if w := e.Get("/a", "Authorization", "Basic x"); w.Status == 401 {
			t.Errorf("401 to a client with credentials that no origin saw; want 503")
		}
	})
}

// Another region's anonymous response is not stored as a cookie's variant.
func TestAnonymousResponseIsNotCookieVariant(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Cookie")
			io.WriteString(w, "for "+r.Header.Get("Cookie"))
		})
		e.Get("/a", "Cookie", "user=a")
		if w := e.Get("/a", "Cookie", "user=a"); w.IsHit() {
			t.Errorf("%s %s", w.Body, w.CacheStatus())
		}
		if w := e.Get("/a"); !w.IsHit() {
			t.Errorf("without: %s %s", w.Body, w.CacheStatus())
		}
	})
}

// A request is served locally if proxying would drop its credentials.
func TestProxyNeverDropsCredentials(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		var asked atomic.Int32
		e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) { asked.Add(1); w.WriteHeader(401) })
		w := e.Get("/a", "Host", "asia.test", "Authorization", "Basic x")
		if w.Status == 401 || asked.Load() != 0 {
			t.Errorf("%d %s; the region got %d requests", w.Status, w.Body, asked.Load())
		}
	})
}

// Without a catalogue, a request with cookies is served locally if the other region may not receive them.
func TestCookiesAreNotLeftOut(t *testing.T) {
	for scheme, want := range map[string]string{"http": "origin", "https": "asia-1"} {
		answerAs := func(name string) http.HandlerFunc {
			return func(w http.ResponseWriter, r *http.Request) {
				fmt.Fprintf(w, "%s for %s", name, r.Header.Get("Cookie"))
			}
		}
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Origin("origin", answerAs("origin"))
			n.Peer("asia-1", answerAs("asia-1"))
			edgetest.ReachBy(n.Edge("europe-1", rig.NoCatalogue), scheme, "asia-1")

			if w := n.Node("europe-1").Get("/account", "Host", "asia.test", "Cookie", "s=carol"); w.Body != want+" for s=carol" {
				t.Errorf("%s: the response is %q, want that of %s for carol", scheme, w.Body, want)
			}
		})
	}
}

// Unencrypted credentials go to origins and to edges on loopback, but never to other edges.
func TestSecretsInClearText(t *testing.T) {
	for _, scheme := range []string{"http", "https"} {
		for _, tt := range []struct{ name, host, method, target string }{
			{"proxied", "asia.test", "GET", "/other"},
			{"proxied, unsafe", "asia.test", "PUT", "/other"},
			{"sibling and parent", "europe.test", "GET", "/other"},
			{"another region, for what is passed on", "europe.test", "GET", "/thing/a"},
		} {
			for _, mode := range []edge.Mode{edge.Auto, edge.None} {
				rig.Run(t, func(t *testing.T, n *rig.Network) {
					n.ChangeRegion("asia", func(r *region.Region) { r.Parent = "europe" })
					origin := n.Origin("origin", rig.Abort)
					sibling, asia := n.Peer("europe-2", rig.Respond(200, "")), n.Peer("asia-1", rig.Respond(200, ""))
					edgetest.ReachBy(n.Edge("europe-1", edgetest.WithMode(mode)), scheme, "europe-2", "asia-1")

					n.Node("europe-1").Do(tt.method, tt.target, "", "Host", tt.host, "Authorization", "Basic x", "Cookie", "a=b")
					n.Node("europe-1").Do(tt.method, tt.target, "", "Host", tt.host, "Cookie", "a=b")

					for _, r := range append(sibling.Requests(), asia.Requests()...) {
						if scheme == "http" && r.Header.Get("Authorization")+r.Header.Get("Cookie") != "" {
							t.Errorf("%s, %s: another node got %v", tt.name, mode, r.Header)
						}
					}
					if origin.Count()+sibling.Count()+asia.Count() == 0 {
						t.Errorf("%s, %s, %s: no source got a request", tt.name, mode, scheme)
					}
				})
			}
		}
	}
}

// An unencrypted request to another region has no cookies. Its response is only used if it states a lifetime.
func TestOtherRegionAskedWithoutCookie(t *testing.T) {
	for cacheControl, want := range map[string]int{"": 503, "max-age=60": 200} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := edgetest.WithOnlyAPeer(n, func(w http.ResponseWriter, r *http.Request) {
				if cacheControl != "" {
					w.Header().Set("Cache-Control", cacheControl)
				}
				io.WriteString(w, "page of "+r.Header.Get("Cookie"))
			})
			if w := e.Get("/a", "Cookie", "s=carol"); w.Status != want {
				t.Errorf("Cache-Control %q: %d %s", cacheControl, w.Status, w.Body)
			}
			// its response cannot be checked in advance
			if w := e.Get("/b", "Cookie", "s=carol", "Range", "bytes=0-1"); w.Status != 503 {
				t.Errorf("a part, Cache-Control %q: %d %s", cacheControl, w.Status, w.Body)
			}
		})
	}
}
