package edge_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/edge"
	"mirrornet/pkg/internal/martquery"
	"mirrornet/pkg/lane"
	"mirrornet/pkg/purge"
)

// cacheRig is an edge in a synctest bubble. Its origin a.test responds with a handler.
type cacheRig struct {
	*setup
	t       *testing.T
	handler http.HandlerFunc
	asked   []string
}

// withCacheRig adds endpoints to the test catalogue: an unsafe POST, a parameter named redirect, and BioMart.
func withCacheRig(t *testing.T, test func(*cacheRig), change ...func(*edge.Config)) {
	spec := testCatalogue()
	get, post := spec.Endpoints[0], spec.Endpoints[1]
	get.Canaries, get.Examples, post.Formats = nil, nil, []string{apispec.JSON}

	save, mart, steered := post, post, get
	save.ID, save.Path, save.Params = "save", get.Path, get.Params
	save.Body = &apispec.Body{ListOf: "ids", Fields: post.Body.Fields}
	mart.ID, mart.Path, mart.Formats = "mart", martquery.QueryPath, []string{apispec.Plain}
	steered.ID, steered.Path = "steered", "/steered"
	steered.Params = []apispec.Param{{Name: "redirect", In: apispec.InQuery, Type: apispec.String}}

	spec.Endpoints = append(spec.Endpoints, save, mart, steered)
	text, _ := json.Marshal(spec)

	synctest.Test(t, func(t *testing.T) {
		r := &cacheRig{t: t}
		r.respond(200, "body", "Cache-Control", "max-age=60")

		own := func(c *edge.Config) { c.Transport, c.Copies = r, savedCatalogue(text) }
		r.setup = newSyncEdge(t, origins{"a.test": nil}, append([]func(*edge.Config){own}, change...)...)
		test(r)
	})
}

func (r *cacheRig) RoundTrip(out *http.Request) (*http.Response, error) {
	if out.URL.Path == apispec.WellKnown {
		return nil, io.EOF
	}
	r.asked = append(r.asked, strings.TrimSpace(out.Method+" "+out.URL.RequestURI()+" "+out.Header.Get("Range")))

	w := httptest.NewRecorder()
	r.handler(w, out)
	return w.Result(), nil
}

// respond sets the origin's response. fields are alternating names and values.
func (r *cacheRig) respond(status int, body string, fields ...string) {
	r.handler = func(w http.ResponseWriter, _ *http.Request) {
		for i := 0; i < len(fields); i += 2 {
			w.Header().Add(fields[i], fields[i+1])
		}
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

// originGot checks the requests since the last call.
func (r *cacheRig) originGot(want ...string) {
	r.t.Helper()
	synctest.Wait()

	if fmt.Sprintf("%q", r.asked) != fmt.Sprintf("%q", want) {
		r.t.Errorf("the origin got %q, want %q", r.asked, want)
	}
	r.asked = nil
}

func TestRequestsThatBypassTheCatalogueCache(t *testing.T) {
	const batch = `{"ids":["x"]}`

	withCacheRig(t, func(r *cacheRig) {
		r.request("GET", "/thing/x", "")
		r.originGot("GET /thing/x")

		for range 2 {
			r.request("POST", "/thing", batch, "Content-Type", apispec.JSON, "Ensembl-Forward", "no")
			r.request("GET", "/thing/x", "")
			r.originGot("POST /thing")

			r.request("POST", "/thing/x", batch, "Content-Type", apispec.JSON)
			r.request("GET", "/thing/x", "")
			r.originGot("POST /thing/x", "GET /thing/x")
		}

		r.request("OPTIONS", "/thing/x", "", "Origin", "http://site.test")
		r.request("OPTIONS", "/thing/x", "", "Access-Control-Request-Method", "GET")
		r.request("PURGE", "/thing/x", "")
		r.originGot("OPTIONS /thing/x", "OPTIONS /thing/x", "PURGE /thing/x")

		r.request("GET", "/steered?redirect=no", "", "Authorization", "Bearer x")
		r.originGot("GET /steered?redirect=no")
	}, purgeFromLoopback)
}

func purgeFromLoopback(c *edge.Config) {
	c.PurgeFrom = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
}

func TestPublicResponseAllowsNoCredentials(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		r.respond(200, "body", "Cache-Control", "private", "Access-Control-Allow-Credentials", "true")

		h := r.request("GET", "/thing/x", "").Header()
		if h.Get("Access-Control-Allow-Origin") != "*" || h.Get("Access-Control-Allow-Credentials") != "" {
			r.t.Errorf("got %v", h)
		}
	})
}

func TestBioMartQueryIsCachedAsItsTranslation(t *testing.T) {
	const query = `<Query><Dataset name="d"><Attribute name="a"/></Dataset></Query>`

	withCacheRig(t, func(r *cacheRig) {
		r.respond(200, "row\n", "Cache-Control", "max-age=60", "Content-Type", apispec.Plain)
		form := "query=" + url.QueryEscape(query)

		for range 3 {
			byGet := r.request("GET", martquery.ServicePath+"?"+form, "")
			byPost := r.request("POST", martquery.ServicePath, form, "Content-Type", "application/x-www-form-urlencoded")
			if byGet.Body.String() != "row\n" || byPost.Body.String() != "row\n" {
				r.t.Errorf("got %q and %q", byGet.Body, byPost.Body)
			}
		}
		r.originGot("POST " + martquery.QueryPath)

		if n := r.edge.Aliases.Len(); n != 0 {
			r.t.Errorf("the lane has %d aliases", n)
		}
	}, func(c *edge.Config) { c.Aliases = lane.NewTable(1 << 20) })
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
		{name: "a cookie", response: []string{"Set-Cookie", "a=1"}, want: 0},
		{name: "a control character", response: []string{"X-A", "a\x01"}, want: 0},
		{name: "the last second", wait: 59 * time.Second, want: 1},
		{name: "less than a second", wait: 59*time.Second + 1, want: 0},
		{name: "a range", body: "body", request: []string{"Range", "bytes=0-1"}, want: 1},
		{name: "the head of a range", body: "body", request: []string{"Range", "bytes=0-3"}, heads: true, want: 0},
		{name: "the head of a coding", body: strings.Repeat("a", 2000), request: []string{"Accept-Encoding", "gzip"},
			heads: true, want: 0},
	} {
		withCacheRig(t, func(r *cacheRig) {
			r.respond(200, c.body, append(c.response, "Cache-Control", "max-age=60", "Content-Type", "text/plain")...)
			r.request("GET", "/a", "")
			time.Sleep(c.wait)

			for range 3 {
				r.request("GET", "/a", "", c.request...)
			}
			if got := r.edge.Aliases.Len(); got != c.want {
				r.t.Errorf("%s: %d aliases, want %d", c.name, got, c.want)
			}
		}, plainMode, func(config *edge.Config) { config.Aliases, config.AliasHeads = lane.NewTable(64<<10), c.heads })
	}
}

func TestPartOfAnOldVersionIsNotCompleted(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		r.respond(206, "ol", "Cache-Control", "max-age=60", "Etag", `"1"`, "Content-Range", "bytes 0-1/3")
		r.request("GET", "/a?utm=1", "", "Range", "bytes=0-1")

		r.handler = func(w http.ResponseWriter, out *http.Request) {
			out = out.Clone(out.Context())
			out.Header.Del("If-Range")
			w.Header().Set("Etag", `"2"`)
			http.ServeContent(w, out, "", time.Time{}, strings.NewReader("new"))
		}
		if w := r.request("GET", "/a", ""); w.Code != 200 || w.Body.String() != "new" {
			r.t.Errorf("got %d %s", w.Code, w.Body)
		}
		r.originGot("GET /a bytes=0-1", "GET /a bytes=2-", "GET /a")
	}, plainMode, func(c *edge.Config) { c.IgnoreQuery = []string{"utm"} })
}

func TestOnlyTheOriginsCookieDomainIsRemoved(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		for domain, kept := range map[string]bool{"a.test": false, "test": true, "other.test": true, "": true} {
			r.respond(200, "", "Set-Cookie", "a=1; Domain="+domain)

			if got := r.request("GET", "/a", "").Header().Get("Set-Cookie"); (got != "a=1") != kept {
				r.t.Errorf("the domain %q: got %s", domain, got)
			}
		}
	}, plainMode)
}

func TestRefusedPurgeRequests(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		got := fmt.Sprint(r.request("PURGE", "/a", "").Code, r.request("PURGE", "/a", "tag").Code,
			r.request("PURGE", "/a", "", "Mirror-Hop", "v=1").Code)
		if got != "200 400 403" {
			r.t.Errorf("plain, with a body, and through an edge: got %s", got)
		}

		r.world.mu.Lock()
		r.world.members = append(r.world.members, edge.Member{Node: "asia-1", Advertise: "http://Node.test:81"})
		r.world.mu.Unlock()

		for host, valid := range map[string]bool{"node.test": true, "other.test": false} {
			_, err := r.edge.Purge(r.t.Context(), purge.Request{URLs: []string{"http://" + host + "/a"}})
			if (err == nil) != valid {
				r.t.Errorf("a URL of %s: %v", host, err)
			}
		}
	}, plainMode, purgeFromLoopback)
}

func TestPurgesBeforeTheFirstCatalogue(t *testing.T) {
	withCacheRig(t, func(r *cacheRig) {
		for _, request := range []purge.Request{{URLs: []string{"/thing/x"}}, {Prefixes: []string{"/thing/"}}} {
			if _, err := r.edge.Purge(r.t.Context(), request); err == nil || purge.Status(err) != 503 {
				r.t.Errorf("%+v: got %v", request, err)
			}
		}

		receipt, err := r.edge.Purge(r.t.Context(), purge.Request{Tags: []string{"id:x"}})
		if err != nil || len(receipt.Warnings) != 1 {
			r.t.Errorf("a tag: got %+v, %v", receipt, err)
		}

		r.request("POST", "/thing", "{}")
		r.originGot("POST /thing")
	}, func(c *edge.Config) { c.Copies = nil })
}

func TestMirrorsBatchMustNotLoseResults(t *testing.T) {
	const stored = `{"x":1}`

	for _, c := range []struct {
		status     int
		body, want string
	}{{200, `{"x":null}`, stored}, {404, `{"error":"none"}`, stored}, {200, `{"x":2}`, `{"x":2}`}, {200, "text", "text"}} {
		withCacheRig(t, func(r *cacheRig) {
			post := func() string {
				return r.request("POST", "/thing", `{"ids":["x"]}`, "Content-Type", apispec.JSON).Body.String()
			}

			r.respond(200, stored, "Cache-Control", "max-age=1")
			post()
			r.respond(c.status, c.body, "Cache-Control", "max-age=60", "Ensembl-Source", "upstream")

			for range 2 { // a 404 would otherwise be confirmed
				time.Sleep(2 * time.Second)
				if got := post(); got != c.want {
					r.t.Errorf("%+v: got %s", c, got)
				}
			}
		})
	}
}

func TestRelayedEventStreamEndsAtShutdown(t *testing.T) {
	events := roundTripper(func(out *http.Request) (*http.Response, error) {
		body, source := io.Pipe()
		context.AfterFunc(out.Context(), func() { source.CloseWithError(io.ErrUnexpectedEOF) })

		return &http.Response{StatusCode: 200, Header: http.Header{"Content-Type": {"text/event-stream"}},
			ContentLength: -1, Body: io.NopCloser(io.MultiReader(strings.NewReader("data: 1\n\n"), body))}, nil
	})

	withCacheRig(t, func(r *cacheRig) {
		began := time.Now()
		time.AfterFunc(time.Second, r.edge.EndStreams)

		w := r.request("POST", "/events", "")
		if took := time.Since(began).Round(time.Second); w.Body.String() != "data: 1\n\n" || took != time.Second {
			r.t.Errorf("got %q after %s", w.Body, took)
		}
	}, plainMode, func(c *edge.Config) { c.Transport = events })
}

// The endpoint's stale-if-error is an hour, but the response has none.
func TestStaleResponseReplacesAnErrorForADay(t *testing.T) {
	for age, want := range map[time.Duration]int{24*time.Hour + time.Minute: 200, 25 * time.Hour: 500} {
		var ahead atomic.Int64
		clock := func() time.Time { return time.Now().Add(time.Duration(ahead.Load())) }

		withCacheRig(t, func(r *cacheRig) {
			r.request("GET", "/thing/x", "")
			ahead.Store(int64(age))

			r.respond(500, "")
			if got := r.request("GET", "/thing/x", "").Code; got != want {
				r.t.Errorf("after %s: got %d, want %d", age, got, want)
			}
		}, func(c *edge.Config) { c.Now = clock })
	}
}
