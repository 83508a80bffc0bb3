package http_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/test/sim/rig"
)

// balancedPage is a page behind a balancer, which sets a new cookie in each response. It names the request's X-Visitor.
func balancedPage(fields ...string) http.HandlerFunc {
	return rig.After(50*time.Millisecond, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Set-Cookie", "session="+r.Header.Get("X-Visitor"))
		w.Header().Set("Cache-Control", "max-age=60")
		w.Header().Set("ETag", `"a"`)
		for i := 0; i < len(fields); i += 2 {
			w.Header().Set(fields[i], fields[i+1])
		}
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader("a page for all"))
	})
}

func TestCookieGoesOnlyToTheClientThatFetchedIt(t *testing.T) {
	for _, nodes := range [][]string{{"europe-1"}, {"europe-1", "europe-2"}, {"europe-2", "europe-1"}} {
		rig.RunCase(t, fmt.Sprint(nodes), func(t *testing.T, n *rig.Network) {
			origin := n.Origin("origin", balancedPage())
			n.Configure(rig.NoCatalogue)
			n.Edges(nodes...)
			e := n.Node(nodes[0])

			for i, step := range []struct {
				name, method, target string
				wait                 time.Duration
				fields               []string
				fetches              bool
			}{
				{"a miss", "GET", "/page", 0, nil, true},
				{"a hit", "GET", "/page", 0, nil, false},
				{"HEAD of a hit", "HEAD", "/page", 0, nil, false},
				{"a 304 from the site", "GET", "/page", 2 * time.Minute, nil, true},
				{"a hit after that", "GET", "/page", 0, nil, false},
				{"a 304 for the client", "GET", "/page", 2 * time.Minute, []string{"If-None-Match", `"a"`}, true},
				{"HEAD at the site", "HEAD", "/page", 2 * time.Minute, nil, true},
				{"a range", "GET", "/other", 0, []string{"Range", "bytes=0-3"}, true},
				{"a stored range", "GET", "/other", 0, []string{"Range", "bytes=0-3"}, false},
				{"the rest", "GET", "/other", 0, nil, true},
				{"the joined ranges", "GET", "/other", 0, nil, false},
			} {
				time.Sleep(step.wait)
				visitor, before := fmt.Sprint("v", i), origin.Count()
				got := e.Do(step.method, step.target, "", append(step.fields, "X-Visitor", visitor)...)

				want := ""
				if step.fetches {
					want = "session=" + visitor
				}
				cookies, fetched := strings.Join(got.Header["Set-Cookie"], ", "), origin.Count() > before
				if cookies != want || fetched != step.fetches {
					t.Errorf("%s: got the cookie %q with %s, want %q", step.name, cookies, got.CacheStatus(), want)
				}
			}
		})
	}
}

func TestCollapsedRequestsShareNoCookie(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		origin := n.Origin("origin", balancedPage())
		n.Configure(rig.NoCatalogue)
		n.Edges("europe-1", "europe-2")

		var responses []<-chan *rig.Response
		for i := range 10 {
			e := n.Nodes()[i%2]
			responses = append(responses, e.Start(e.NewRequest("GET", "/page", nil, "X-Visitor", fmt.Sprint(i))))
		}

		cookies := 0
		for i, response := range responses {
			got := <-response
			cookie := got.Header.Get("Set-Cookie")
			if got.Status != 200 || (cookie != "" && cookie != fmt.Sprint("session=", i)) {
				t.Errorf("visitor %d got %d with the cookie %q", i, got.Status, cookie)
			}
			cookies += len(got.Header["Set-Cookie"])
		}
		if cookies != 1 || origin.Count() != 1 {
			t.Errorf("%d cookies after %d fetches, want one of each", cookies, origin.Count())
		}
	})
}

func TestFastPathReplaysNoCookie(t *testing.T) {
	n := rig.New(t)
	n.Origin("origin", rig.Respond(200, "page", "Cache-Control", "max-age=60", "Set-Cookie", "session=ann"))
	c := n.Edge("europe-1", rig.NoCatalogue, rig.FastPath).DialFastPath("127.0.0.1")

	normal, fast := c.Warm("GET", "/page")
	if normal.Header["Set-Cookie"] != nil || fast.Header["Set-Cookie"] != nil {
		t.Errorf("hits have the headers %v and %v, want no cookie", normal.Header, fast.Header)
	}
}

func TestPageThatBeginsASessionIsNotShared(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", balancedPage("Vary", "Cookie"))
		e := n.Edge("europe-1", rig.NoCatalogue)

		for _, visitor := range []string{"ann", "bob"} {
			if got := e.Get("/form", "X-Visitor", visitor); got.Header.Get("Set-Cookie") != "session="+visitor {
				t.Errorf("%s got %v, want a session of their own", visitor, got)
			}
		}
	})
}

// cookieKeeper stores each page with a cookie, as 0.10.0 has done.
type cookieKeeper struct{ store.Store }

func (s cookieKeeper) Put(ctx context.Context, r *store.Response, retention time.Duration) {
	page := *r
	if !r.Variants() {
		page.Header = r.Header.Clone()
		page.Header.Set("Set-Cookie", "session=ann")
	}
	s.Store.Put(ctx, &page, retention)
}

func TestStoredCookieIsNotServed(t *testing.T) {
	for vary, wantHit := range map[string]bool{"Accept": true, "Cookie": false} {
		rig.RunCase(t, vary, func(t *testing.T, n *rig.Network) {
			n.Origin("origin", rig.Respond(200, "page", "Cache-Control", "max-age=60", "Vary", vary))
			e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.SetStore(cookieKeeper{c.Tiers.Memory}) })
			e.Get("/page")

			if got := e.Get("/page"); got.Header["Set-Cookie"] != nil || got.IsHit() != wantHit {
				t.Errorf("got %v, want no cookie, and a hit: %t", got, wantHit)
			}
		})
	}
}

func TestResponseToAKeyIsSharedOnlyIfTheSiteSaysSo(t *testing.T) {
	for _, c := range []struct {
		field, cacheControl, vary string
		forSameKey, forOthers     bool
	}{
		{"X-Api-Key", "max-age=60", "", false, false},
		{"X-Api-Key", "max-age=60, must-revalidate", "", false, false},
		{"X-Api-Key", "max-age=60", "Accept", false, false},
		{"Private-Token", "max-age=60", "X-Api-Key", false, false},
		{"X-Api-Key", "max-age=60", "x-api-key", true, false},
		{"X-Api-Key", "public, max-age=60", "", true, true},
		{"X-Api-Key", "s-maxage=60", "", true, true},
		{"Cookie", "max-age=60", "", true, true},
		{"X-Forwarded-Client-Cert", "max-age=60", "", true, true},
	} {
		rig.RunCase(t, fmt.Sprint(c), func(t *testing.T, n *rig.Network) {
			var fetches atomic.Int32
			n.Origin("origin", rig.After(time.Second, func(w http.ResponseWriter, r *http.Request) {
				rig.Respond(200, fmt.Sprint(fetches.Add(1)), "Cache-Control", c.cacheControl, "Vary", c.vary)(w, r)
			}))
			n.Configure(rig.NoCatalogue)
			n.Edges("europe-1", "europe-2")

			// Each node owns some of the targets, and fetches the others through its sibling.
			e, sibling := n.Node("europe-1"), n.Node("europe-2")
			for i := range 8 {
				target := fmt.Sprint("/results/", i)

				first := e.Start(e.NewRequest("GET", target, nil, c.field, "ann"))
				time.Sleep(time.Second / 2)
				meanwhile := e.Get(target, c.field, "bob")
				anns := (<-first).Body

				if isShared := e.Get(target, c.field, "ann").Body == anns; isShared != c.forSameKey {
					t.Errorf("the same key gets the stored response: %t, want %t", isShared, c.forSameKey)
				}
				for _, other := range []*rig.Response{meanwhile, e.Get(target)} {
					if isShared := other.Body == anns; isShared != c.forOthers {
						t.Errorf("another client gets ann's response: %t, want %t (%s)", isShared, c.forOthers, other.CacheStatus())
					}
				}
				if !c.forOthers && sibling.Get(target).Body == anns {
					t.Error("a client of the sibling gets ann's response")
				}
			}
		})
	}
}

func TestAccessLogOmitsSuccessfulProbes(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		log := n.NewAccessLog()
		n.Origin("origin", rig.Echo)
		e := n.Edge("europe-1", rig.Probing, log.Attach)
		n.Edge("asia-1", rig.Probing)

		time.Sleep(time.Minute)
		e.Get(edge.HealthPath)
		e.Get("/thing/a", "User-Agent", "mirrornet-health")

		text := fmt.Sprint(log.Take())
		if strings.Contains(text, edge.HealthPath) || !strings.Contains(text, "/thing/a") {
			t.Errorf("the log has\n%s\nwant no probe, but the client that poses as one", text)
		}
	})
}
