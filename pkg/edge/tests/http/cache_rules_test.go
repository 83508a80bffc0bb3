package http_test

import (
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/cache/purge"
	"mirrornet/pkg/edge/topology"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/martquery"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
)

// wideCatalogue adds endpoints to the test catalogue: an unsafe POST, a parameter named redirect, and BioMart.
func wideCatalogue() *apispec.Catalogue {
	spec := rig.Catalogue()
	get, post := spec.Endpoints[0], spec.Endpoints[1]
	get.Canaries, get.Examples, post.Formats = nil, nil, []string{apispec.JSON}

	save, mart, steered := post, post, get
	save.ID, save.Path, save.Params = "save", get.Path, get.Params
	save.Body = &apispec.Body{ListOf: "ids", Fields: post.Body.Fields}
	mart.ID, mart.Path, mart.Formats = "mart", martquery.QueryPath, []string{apispec.Plain}
	steered.ID, steered.Path = "steered", "/steered"
	steered.Params = []apispec.Param{{Name: "redirect", In: apispec.InQuery, Type: apispec.String}}

	spec.Endpoints = append(spec.Endpoints, save, mart, steered)
	return spec
}

func TestRequestsThatBypassTheCatalogueCache(t *testing.T) {
	const batch = `{"ids":["x"]}`

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(wideCatalogue())
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", purgeFromLoopback)

		e.Get("/thing/x")
		wantRequests(t, e.Origin, "GET /thing/x")

		for range 2 {
			e.Post("/thing", batch, "Ensembl-Forward", "no")
			e.Get("/thing/x")
			wantRequests(t, e.Origin, "POST /thing")

			e.Post("/thing/x", batch)
			e.Get("/thing/x")
			wantRequests(t, e.Origin, "POST /thing/x", "GET /thing/x")
		}

		e.Do("OPTIONS", "/thing/x", "", "Origin", "http://site.test")
		e.Do("OPTIONS", "/thing/x", "", "Access-Control-Request-Method", "GET")
		e.Do("PURGE", "/thing/x", "")
		wantRequests(t, e.Origin, "OPTIONS /thing/x", "OPTIONS /thing/x", "PURGE /thing/x")

		e.Get("/steered?redirect=no", "Authorization", "Bearer x")
		wantRequests(t, e.Origin, "GET /steered?redirect=no")
	})
}

func purgeFromLoopback(c *rig.Config) {
	c.PurgeFrom = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
}

func TestPublicResponseAllowsNoCredentials(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(wideCatalogue())
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1")

		e.Origin.Handle(rig.Respond(200, "body", "Cache-Control", "private", "Access-Control-Allow-Credentials", "true"))

		h := e.Get("/thing/x").Header
		if h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Access-Control-Allow-Credentials") != "" {
			t.Errorf("got %v", h)
		}
	})
}

func TestBioMartQueryIsCachedAsItsTranslation(t *testing.T) {
	const query = `<Query><Dataset name="d"><Attribute name="a"/></Dataset></Query>`

	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(wideCatalogue())
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", rig.FastPath)

		e.Origin.Handle(rig.Respond(200, "row\n", "Cache-Control", "max-age=60", "Content-Type", apispec.Plain))
		form := "query=" + url.QueryEscape(query)

		for range 3 {
			byGet := e.Get(martquery.ServicePath + "?" + form)
			byPost := e.Do("POST", martquery.ServicePath, form, "Content-Type", "application/x-www-form-urlencoded")
			if byGet.Body != "row\n" || byPost.Body != "row\n" {
				t.Errorf("got %q and %q", byGet.Body, byPost.Body)
			}
		}
		wantRequests(t, e.Origin, "POST "+martquery.QueryPath)

		if count := e.Aliases.Len(); count != 0 {
			t.Errorf("the fast path has %d aliases", count)
		}
	})
}

func TestWhichHitsBecomeAliases(t *testing.T) {
	for _, c := range []struct {
		name     string
		heads    bool
		wait     time.Duration
		body     string
		response []string
		request  []string
		want     int
	}{
		{name: "plain", want: 1},
		{name: "too long", body: strings.Repeat("a", 9<<10), want: 0},
		{name: "too long, but only its head", body: strings.Repeat("a", 9<<10), heads: true, want: 1},
		{name: "a page without its cookie", response: []string{"Set-Cookie", "a=1"}, want: 1},
		{name: "a control character", response: []string{"X-A", "a\x01"}, want: 0},
		{name: "the last second", wait: 59 * time.Second, want: 1},
		{name: "less than a second", wait: 59*time.Second + 1, want: 0},
		{name: "a range", body: "body", request: []string{"Range", "bytes=0-1"}, want: 1},
		{name: "the head of a range", body: "body", request: []string{"Range", "bytes=0-3"}, heads: true, want: 0},
		{name: "the head of a coding", body: strings.Repeat("a", 2000), request: []string{"Accept-Encoding", "gzip"},
			heads: true, want: 0},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Origin("a.test", edgetest.Cacheable)
			e := n.Edge("europe-1", rig.NoCatalogue, func(config *rig.Config) {
				config.Aliases,
					config.AliasHeads = fastpath.NewTable(64<<10), c.heads
			})

			e.Origin.Handle(rig.Respond(200, c.body, append(c.response, "Cache-Control", "max-age=60", "Content-Type",
				"text/plain")...))
			e.Get("/a")
			time.Sleep(c.wait)

			for range 3 {
				e.Get("/a", c.request...)
			}
			if got := e.Aliases.Len(); got != c.want {
				t.Errorf("%s: %d aliases, want %d", c.name, got, c.want)
			}
		})
	}
}

func TestPartOfAnOldVersionIsNotCompleted(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", rig.NoCatalogue, func(c *rig.Config) { c.IgnoreQuery = []string{"utm"} })

		e.Origin.Handle(rig.Respond(206, "ol", "Cache-Control", "max-age=60", "Etag", `"1"`, "Content-Range", "bytes 0-1/3"))
		e.Get("/a?utm=1", "Range", "bytes=0-1")

		e.Origin.Handle(func(w http.ResponseWriter, out *http.Request) {
			out.Header.Del("If-Range")
			w.Header().Set("Etag", `"2"`)
			http.ServeContent(w, out, "", time.Time{}, strings.NewReader("new"))
		})
		if w := e.Get("/a"); w.Status != 200 || w.Body != "new" {
			t.Errorf("got %d %s", w.Status, w.Body)
		}
		wantRequests(t, e.Origin, "GET /a bytes=0-1", "GET /a bytes=2-", "GET /a")
	})
}

func TestOnlyTheOriginsCookieDomainIsRemoved(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", rig.NoCatalogue)

		for domain, kept := range map[string]bool{"a.test": false, "test": true, "other.test": true, "": true} {
			e.Origin.Handle(rig.Respond(200, "", "Set-Cookie", "a=1; Domain="+domain))

			if got := e.Get("/a").Header.Get("Set-Cookie"); (got != "a=1") != kept {
				t.Errorf("the domain %q: got %s", domain, got)
			}
		}
	})
}

func TestRefusedPurgeRequests(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("a.test", edgetest.Cacheable)
		e := n.Edge("europe-1", rig.NoCatalogue, purgeFromLoopback)

		got := fmt.Sprint(e.Do("PURGE", "/a", "").Status, e.Do("PURGE", "/a", "tag").Status,
			e.Do("PURGE", "/a", "", "Mirror-Hop", "v=1").Status)
		if got != "200 400 403" {
			t.Errorf("plain, with a body, and through an edge: got %s", got)
		}

		n.Peer("asia-1", nil)
		e.ChangeMember("asia-1", func(m *topology.Member) { m.Advertise = "http://Node.test:81" })

		for host, valid := range map[string]bool{"node.test": true, "other.test": false} {
			_, err := e.Purge(t.Context(), purge.Request{URLs: []string{"http://" + host + "/a"}})
			if (err == nil) != valid {
				t.Errorf("a URL of %s: %v", host, err)
			}
		}
	})
}

func TestPurgesBeforeTheFirstCatalogue(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Publish(nil)
		n.Origin("origin", edgetest.Cacheable)
		e := n.Edge("europe-1")

		for _, request := range []purge.Request{{URLs: []string{"/thing/x"}}, {Prefixes: []string{"/thing/"}},
			{Tags: []string{"id:x"}}} {
			if _, err := e.Purge(t.Context(), request); err == nil || purge.Status(err) != 503 {
				t.Errorf("%+v: got %v", request, err)
			}
		}

		edgetest.MustPurge(t, e, purge.Request{All: true})

		e.Do("POST", "/thing", "{}")
		wantRequests(t, e.Origin, "POST /thing")
	})
}

func TestMirrorsBatchMustNotLoseResults(t *testing.T) {
	const stored = `{"x":1}`

	for _, c := range []struct {
		status     int
		body, want string
	}{{200, `{"x":null}`, stored}, {404, `{"error":"none"}`, stored}, {200, `{"x":2}`, `{"x":2}`}, {200, "text", "text"}} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Publish(wideCatalogue())
			n.Origin("a.test", edgetest.Cacheable)
			e := n.Edge("europe-1")

			post := func() string {
				return e.Post("/thing", `{"ids":["x"]}`).Body
			}

			e.Origin.Handle(rig.Respond(200, stored, "Cache-Control", "max-age=1"))
			post()
			e.Origin.Handle(rig.Respond(c.status, c.body, "Cache-Control", "max-age=60", "Ensembl-Source", "upstream"))

			for range 2 { // a 404 would otherwise be confirmed
				time.Sleep(2 * time.Second)
				if got := post(); got != c.want {
					t.Errorf("%+v: got %s", c, got)
				}
			}
		})
	}
}

func TestRelayedEventStreamEndsAtShutdown(t *testing.T) {
	rig.Run(t, func(t *testing.T, n *rig.Network) {
		n.Origin("origin", func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "text/event-stream")
			io.WriteString(edgetest.Flushing{ResponseWriter: w}, "data: 1\n\n")
			rig.Hang(w, r)
		})
		e := n.Edge("europe-1", rig.NoCatalogue)
		time.AfterFunc(time.Second, e.EndStreams)

		w := e.Do("POST", "/events", "")
		if w.Body != "data: 1\n\n" || w.Err != nil || w.Took.Round(time.Second) != time.Second {
			t.Errorf("got %v, want one event and a clean end after a second", w)
		}
	})
}

// The endpoint's stale-if-error is an hour, but the response has none.
func TestStaleResponseReplacesAnErrorForADay(t *testing.T) {
	for age, want := range map[time.Duration]int{24*time.Hour + time.Minute: 200, 25 * time.Hour: 500} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			n.Publish(wideCatalogue())
			n.Origin("a.test", edgetest.Cacheable)
			e := n.Edge("europe-1")

			e.Get("/thing/x")
			n.Skip(age)

			e.Origin.Handle(rig.Respond(500, ""))
			if got := e.Get("/thing/x").Status; got != want {
				t.Errorf("after %s: got %d, want %d", age, got, want)
			}
		})
	}
}
