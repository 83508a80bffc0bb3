package sources_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/cache/store/disk"
	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// After a private response, all waiters fetch in parallel, and collapsing pauses for the key.
func TestUnstorableReleasesAll(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		const clients = 50
		var inside atomic.Int32
		leader, all := make(chan struct{}), make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			switch count := inside.Add(1); count {
			case 1:
				<-leader
			case clients: // all other clients are here at once
				close(all)
			default:
				<-all
			}
			fmt.Fprint(w, r.Header.Get("X-Client"))
		})
		var wg sync.WaitGroup
		var good atomic.Int32
		for i := range clients {
			wg.Go(func() {
				if w := e.Get("/own", "X-Client", fmt.Sprint(i)); w.Status == 200 && w.Body == fmt.Sprint(i) {
					good.Add(1)
				}
			})
		}
		synctest.Wait()
		close(leader)
		wg.Wait()
		if good.Load() != clients || inside.Load() != clients {
			t.Errorf("%d of %d got a response of their own, origin got %d requests", good.Load(), clients, inside.Load())
		}

		both := make(chan struct{})
		var second atomic.Int32
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "no-store")
			if second.Add(1) == 2 {
				close(both)
			}
			<-both
		})
		for range 2 {
			wg.Go(func() { e.Get("/own") })
		}
		wg.Wait() // neither waited for the other
	})
}

// One client's uncacheable request does not disable collapsing for others.
func TestOneClientDoesNotDisableCollapsing(t *testing.T) {
	for _, field := range [][2]string{{"Cache-Control", "no-store"}, {"Authorization", "Basic x"}} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			var inside atomic.Int32
			release := make(chan struct{})
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				inside.Add(1)
				<-release
				w.Header().Set("Cache-Control", "max-age=60")
				io.WriteString(w, r.Header.Get("Authorization"))
			})
			var wg sync.WaitGroup
			wg.Go(func() { e.Get("/x", field[0], field[1]) })
			synctest.Wait()
			var good atomic.Int32
			for range 200 {
				wg.Go(func() {
					if w := e.Get("/x"); w.Status == 200 && w.Body == "" {
						good.Add(1)
					}
				})
			}
			synctest.Wait()
			close(release)
			wg.Wait()
			if good.Load() != 200 || inside.Load() != 2 {
				t.Errorf("%s: %d of 200 responses are correct, origin got %d requests, want 2",
					field[0], good.Load(), inside.Load())
			}
		})
	}
}

// Collapsed requests cause one fetch per variant.
func TestVariantsAreNotMixed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		var asked atomic.Int32
		release := make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if asked.Add(1) == 1 {
				<-release
			}
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Accept-Language")
			fmt.Fprint(w, r.Header.Get("Accept-Language"))
		})
		var wg sync.WaitGroup
		var good atomic.Int32
		for i := range 300 {
			wg.Go(func() {
				lang := [...]string{"en", "fr", "de"}[i%3]
				if w := e.Get("/x", "Accept-Language", lang); w.Body == lang {
					good.Add(1)
				}
			})
		}
		synctest.Wait()
		close(release)
		wg.Wait()
		// A request that misses just as a flight ends may fetch again.
		if good.Load() != 300 || asked.Load() < 3 || asked.Load() > 6 {
			t.Errorf("%d of 300 got their variant, origin got %d requests, want 3, or one more for each", good.Load(),
				asked.Load())
		}
	})
}

// Collapsed requests share one failure.
func TestFailureIsShared(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", edgetest.WithTimeout(time.Hour))
		release := make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			<-release
			panic(http.ErrAbortHandler)
		})
		var wg sync.WaitGroup
		var bad atomic.Int32
		for range 1000 {
			wg.Go(func() {
				if w := e.Get("/thing/x"); w.Status == 502 || w.Status == 503 {
					bad.Add(1)
				}
			})
		}
		synctest.Wait()
		close(release)
		wg.Wait()
		if count := e.Origin.Count(); bad.Load() != 1000 || count > 10 {
			t.Errorf("%d of 1000 were told, origin got %d requests", bad.Load(), count)
		}
	})
}

// Each request gets its own stale variant when the origin is down.
func TestStaleVariantsAreNotMixed(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		var broken atomic.Bool
		release := make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			if broken.Load() {
				<-release
				panic(http.ErrAbortHandler)
			}
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Accept-Language")
			fmt.Fprint(w, r.Header.Get("Accept-Language"))
		})
		for _, lang := range []string{"en", "fr"} {
			e.Get("/x", "Accept-Language", lang)
		}
		n.Skip(10 * time.Minute)
		broken.Store(true)
		var wg sync.WaitGroup
		var good atomic.Int32
		for i := range 100 {
			wg.Go(func() {
				lang := [...]string{"en", "fr"}[i%2]
				if w := e.Get("/x", "Accept-Language", lang); w.Status == 200 && w.Body == lang {
					good.Add(1)
				}
			})
		}
		synctest.Wait()
		close(release)
		wg.Wait()
		if good.Load() != 100 {
			t.Errorf("%d of 100 got their variant", good.Load())
		}
	})
}

// A header named in Connection does not select a variant. Otherwise one client could poison that variant.
func TestConnectionOptionSelectsNothing(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", "Accept")
			io.WriteString(w, "for "+r.Header.Get("Accept"))
		})
		e.Get("/x", "Accept", "application/json", "Connection", "accept")
		if w := e.Get("/x", "Accept", "application/json"); w.Body != "for application/json" {
			t.Errorf("%q %s", w.Body, w.CacheStatus())
		}
	})
}

// A shared error has no Set-Cookie.
func TestSharedErrorHasNoCookie(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		var asked atomic.Int32
		release := make(chan struct{})
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			count := asked.Add(1)
			<-release
			w.Header().Set("Set-Cookie", fmt.Sprint("session=", count))
			w.WriteHeader(http.StatusNotFound)
		})
		var wg sync.WaitGroup
		var mu sync.Mutex
		cookies := map[string]int{}
		for range 5 {
			wg.Go(func() {
				w := e.Get("/thing/x")
				mu.Lock()
				defer mu.Unlock()
				cookies[w.Header.Get("Set-Cookie")]++
			})
		}
		synctest.Wait()
		close(release)
		wg.Wait()
		for cookie, count := range cookies {
			if cookie != "" && count > 1 {
				t.Errorf("%d clients got Set-Cookie: %s", count, cookie)
			}
		}
	})
}

// An error of one variant does not replace the others.
func TestErrorOfAVariant(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			if r.Header.Get("Accept") == "b" {
				w.WriteHeader(http.StatusServiceUnavailable)
				return
			}
			w.Header().Set("Vary", "Accept")
		})
		e.Get("/x", "Accept", "a")
		e.Get("/x", "Accept", "b")
		if w := e.Get("/x", "Accept", "a"); w.Status != 200 {
			t.Errorf("%d %s", w.Status, w.CacheStatus())
		}
	})
}

// Earlier versions stored per-user responses without an explicit lifetime. Those entries are ignored, and others
// are used.
func TestStoredByAnEarlierVersion(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		diskTier := edgetest.OpenDisk(t, disk.Config{Dir: t.TempDir(), Synchronous: true})
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.Tiers = tiered.Tiers{Disk: diskTier} })
		e.Origin.Handle(rig.Respond(200, "new"))
		const old = "Mon, 02 Jan 1995 15:04:05 GMT"
		for target, tt := range map[string]struct {
			header http.Header
			want   string
		}{
			"/guessed":  {http.Header{"Last-Modified": {old}}, "new"},
			"/cookie":   {http.Header{"Last-Modified": {old}, "Set-Cookie": {"s=carol"}}, "new"},
			"/explicit": {http.Header{"Cache-Control": {"max-age=60"}}, "stored"},
		} {
			now := e.Now()
			tt.header.Set("Date", now.UTC().Format(http.TimeFormat))
			diskTier.Put(t.Context(), &store.Response{Key: "http p1 europe.test" + target, Status: 200, Header: tt.header,
				Body: store.NewBody([]byte("stored")), RequestTime: now, ResponseTime: now}, time.Hour)
			if w := e.Get(target); w.Body != tt.want || w.Header.Get("Set-Cookie") != "" {
				t.Errorf("%s: %s, Set-Cookie %q, %s", target, w.Body, w.Header.Get("Set-Cookie"), w.CacheStatus())
			}
		}
	})
}

// A cookie in a 304 or HEAD response goes only to the requesting client, unless that response states a lifetime.
func TestCookieOfAValidation(t *testing.T) {
	for _, method := range []string{"GET", "HEAD"} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			e := n.Edge("europe-1", rig.NoCatalogue)
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("ETag", `"v1"`)
				if user := r.Header.Get("Cookie"); user != "" {
					w.Header().Set("Set-Cookie", user)
				} else {
					w.Header().Set("Cache-Control", "max-age=60")
				}
				if r.Header.Get("If-None-Match") != "" {
					w.WriteHeader(http.StatusNotModified)
					return
				}
				io.WriteString(w, "page")
			})
			e.Get("/a")
			if method == "GET" {
				n.Skip(2 * time.Minute)
			}
			if w := e.Do(method, "/a", "", "Cookie", "s=carol"); method == "GET" &&
				w.Header.Get("Set-Cookie") != "s=carol" {
				t.Errorf("%s: Carol got Set-Cookie %q", method, w.Header.Get("Set-Cookie"))
			}
			if w := e.Get("/a"); w.Header.Get("Set-Cookie") != "" || w.Body != "page" {
				t.Errorf("%s: another client got %s, Set-Cookie %q, %s", method, w.Body, w.Header.Get("Set-Cookie"),
					w.CacheStatus())
			}
		})
	}
}

// Without a catalogue, the API gets the exact target, and each target has its own key.
func TestTargetAsWritten(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			io.WriteString(w, r.RequestURI)
		})
		for _, target := range []string{
			"/a", "/a?", "/a?&", "/a?b=1&", "/a?redirect=/alice", "/a?redirect=/bob", "/a?redirect=no",
			"/a?x=1;Redirect=force;y=2", "/a?redirect=no&redirect=",
			"/a?mirror-prefer=asia", "/a?mirror-avoid=asia&b=1", "//a", "/a/../b", "/%7Eb", "/~b", "/%2f", `/{a}|"b"?c={d}`,
			"/%7Ba%7D%7C%22b%22?c={d}", "/é",
		} {
			for _, want := range []string{"fwd=uri-miss", "hit"} {
				if w := e.Get(target); w.Body != target || !strings.Contains(w.CacheStatus(), want) {
					t.Errorf("%s: the API received %s, %s, want %s", target, w.Body, w.CacheStatus(), want)
				}
			}
			e.Do("PUT", target, "new")
			if w := e.Get(target); !strings.Contains(w.CacheStatus(), "fwd=uri-miss") {
				t.Errorf("%s after PUT: %s", target, w.CacheStatus())
			}
		}
	})
}

// With a catalogue, a steering name with another value is passed to the API.
func TestSteeringNamesOfTheAPI(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		e := n.Edge("europe-1")
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.RequestURI) })
		for target, want := range map[string]string{
			"/other?redirect=/alice": "/other?redirect=/alice", "/other?a=1&redirect=no": "/other?a=1",
			"/other?redirect=force&redirect=/b": "/other?redirect=/b",
		} {
			if w := e.Get(target); w.Body != want {
				t.Errorf("%s: the API received %s, want %s", target, w.Body, want)
			}
		}
	})
}
