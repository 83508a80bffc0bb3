package http_test

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirrornet/pkg/cache/store/tiered"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/kit/storetest"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/util/geo"
)

func TestFastPathMatchesNormalPath(t *testing.T) {
	e := rig.New(t).Edge("europe-1", rig.FastPath)
	c := e.DialFastPath("127.0.0.1")
	tag := c.Do("GET", "/thing/x").Header.Get("ETag")
	for _, q := range []struct {
		method, target string
		fields         []string
	}{
		{"GET", "/thing/x", nil},
		{"GET", "/thing/x", []string{"Accept-Encoding: gzip, br", "User-Agent: a", "Accept: application/json"}},
		{"GET", "/thing/x", []string{"Accept: text/plain"}},
		{"HEAD", "/thing/x", nil},
		{"GET", "/thing/x", []string{"Range: bytes=0-1"}},
		{"GET", "/thing/x", []string{"Range: bytes=1-2", "If-Range: " + tag}},
		{"GET", "/thing/x", []string{"Range: bytes=1-2", `If-Range: "other"`}},
		{"GET", "/thing/x", []string{"If-Modified-Since: Mon, 02 Jan 2006 15:04:05 GMT"}},
		{"GET", "/thing/x", []string{"If-None-Match: " + tag}},
		{"GET", "/thing/x?callback=f;content-type=text/javascript", []string{"Origin: http://a.test"}},
	} {
		ordinary, repeated := c.Warm(q.method, q.target, q.fields...)
		if ordinary.Status != repeated.Status || ordinary.Body != repeated.Body {
			t.Errorf("%s %s %q: %d %q, by the fast path %d %q", q.method, q.target, q.fields, ordinary.Status, ordinary.Body,
				repeated.Status, repeated.Body)
		}
		for name := range ordinary.Header {
			if name != "Server-Timing" && name != "Age" && name != "Cache-Status" &&
				fmt.Sprint(ordinary.Header[name]) != fmt.Sprint(repeated.Header[name]) {
				t.Errorf("%s %s %q: %s: %q, by the fast path %q", q.method, q.target, q.fields, name, ordinary.Header[name],
					repeated.Header[name])
			}
		}
		if timing := repeated.Header.Get("Server-Timing"); timing != `route;dur=0.00, cache;desc="hit";dur=0.00, lane` {
			t.Errorf("%s %s %q: Server-Timing %q by the fast path", q.method, q.target, q.fields, timing)
		}
		if len(ordinary.Header) != len(repeated.Header) {
			t.Errorf("%v, by the fast path %v", ordinary.Header, repeated.Header)
		}
		if cs := repeated.CacheStatus(); !strings.HasPrefix(cs, "europe-1; hit; ttl=") {
			t.Errorf("Cache-Status %q", cs)
		}
	}
}

func TestFastPathUpdatesAge(t *testing.T) {
	n := rig.New(t)
	e := n.Edge("europe-1", rig.FastPath)
	c := e.DialFastPath("127.0.0.1")
	c.Warm("GET", "/thing/x")
	n.Skip(20 * time.Second)
	a := c.Do("GET", "/thing/x")
	var age, ttl int
	fmt.Sscan(a.Header.Get("Age"), &age)
	fmt.Sscanf(a.CacheStatus(), "europe-1; hit; ttl=%d", &ttl)
	if !a.ByFastPath || age < 20 || age > 21 || ttl < 38 || ttl > 40 {
		t.Errorf("fast path %t, Age %d, ttl %d, after 20 of 60 seconds", a.ByFastPath, age, ttl)
	}
	n.Skip(45 * time.Second) // stale; revalidated in the background
	if a := c.Do("GET", "/thing/x"); a.ByFastPath ||
		!strings.Contains(a.CacheStatus(), "detail=stale-while-revalidate") {
		t.Errorf("past its freshness: fast path %t, %v", a.ByFastPath, a.Header)
	}
}

// Without Run, nothing renews the response.
func TestFastPathRepeatsAStaleHitForASecond(t *testing.T) {
	n := rig.New(t)
	e := n.Edge("europe-1", rig.FastPath)
	e.Origin.Handle(rig.Respond(200, "x", "Cache-Control", "max-age=60, stale-while-revalidate=600"))

	c := e.DialFastPath("127.0.0.1")
	c.Do("GET", "/thing/x")
	n.Skip(100 * time.Second)

	_, a := c.Warm("GET", "/thing/x")

	var ttl int
	var detail string
	fmt.Sscanf(a.CacheStatus(), "europe-1; hit; ttl=%d; detail=%s", &ttl, &detail)
	if ttl > -40 || ttl < -60 || detail != "stale-while-revalidate" || a.Body != "x" {
		t.Errorf("after 100 of 60 seconds: %v %q", a.Header, a.Body)
	}

	n.Skip(time.Second)
	if c.Do("GET", "/thing/x").ByFastPath {
		t.Error("the alias has outlasted its second")
	}

	n.Skip(600 * time.Second)
	if a := c.Do("GET", "/thing/x"); !strings.Contains(a.CacheStatus(), "fwd=stale") {
		t.Errorf("after stale-while-revalidate: %v", a.Header)
	}
}

// The fast path does not serve requests whose response depends on the client.
func TestFastPathSkipsClientSpecificRequests(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	e := n.Edge("europe-1", rig.FastPath)
	c := e.DialFastPath("127.0.0.1")
	c.Warm("GET", "/thing/x")
	for _, fields := range [][]string{
		{"Cookie: redirect_mirror=no"}, {"Authorization: Basic eA=="}, {"X-Api-Key: k"}, {"Cache-Control: max-age=0"},
		{"Pragma: no-cache"},
		{"X-Forwarded-User: ann"}, {"Mirror-Avoid: europe"}, {"Mirror-Hop: x"},
		{"CDN-Loop: mirrornet"}, {"CDN-Loop: cloudflare, mirrornet"}, {"CDN-Loop: cloudflare", "CDN-Loop: mirrornet"},
		{"Traceparent: 00-1-1-00"}, {"Traceparent: " + trace + "-01"}, {"Traceparent: " + trace + "-03"},
		{"If-Unmodified-Since: Mon, 02 Jan 2006 15:04:05 GMT"}, {"Accept: application/json", "Accept: text/plain"},
	} {
		for range 4 {
			if a := c.Do("GET", "/thing/x", fields...); a.ByFastPath {
				t.Errorf("%q: served by the fast path", fields)
			}
		}
	}
	for _, target := range []string{"/thing/x?redirect=no", "/thing/x?mirror-prefer=asia", "/", "/network",
		"/-/status.json", "/.well-known/mirrors.json"} {
		for range 4 {
			if a := c.Do("GET", target); a.ByFastPath {
				t.Errorf("%s: served by the fast path", target)
			}
		}
	}
}

// Each change must affect the next request on a connection that the fast path serves.
func TestFastPathIsInvalidated(t *testing.T) {
	for name, change := range map[string]func(n *rig.Network, e *rig.Edge) (want string){
		"a region lost": func(n *rig.Network, e *rig.Edge) string {
			e.See("asia-1", health.Unreachable)
			return "1"
		},
		"another GeoIP database": func(n *rig.Network, e *rig.Edge) string {
			e.Relocated()
			return "1"
		},
		"a new map": func(n *rig.Network, e *rig.Edge) string {
			n.SetMap(n.Map().Network(), n.Map().Regions()...)
			return "1"
		},
		"another release": func(n *rig.Network, e *rig.Edge) string {
			edgetest.InstallRelease(n, e, "2")
			return "2"
		},
		"stored anew": func(n *rig.Network, e *rig.Edge) string {
			e.Get("/thing/x", "Cache-Control", "no-cache")
			return "2"
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := rig.New(t)
			n.Peer("asia-1", nil)
			e := n.Edge("europe-1", rig.FastPath)
			var version atomic.Int32
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprint(w, 1+version.Load())
			})
			c := e.DialFastPath("127.0.0.1")
			c.Warm("GET", "/thing/x")
			version.Store(1)
			want := change(n, e)
			if a := c.Do("GET", "/thing/x"); a.ByFastPath || a.Body != want {
				t.Errorf("fast path %t, body %q, want %q by the ordinary path", a.ByFastPath, a.Body, want)
			}
			c.Warm("GET", "/thing/x")
		})
	}
}

func TestUnsafeRequestInvalidatesFastPath(t *testing.T) {
	e := rig.New(t).Edge("europe-1", rig.FastPath, rig.NoCatalogue)
	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "max-age=60")
		fmt.Fprintf(w, "%d", e.Origin.Count())
	})
	c := e.DialFastPath("127.0.0.1")
	_, a := c.Warm("GET", "/x")
	c.Do("PUT", "/x", "Content-Length: 0")
	if b := c.Do("GET", "/x"); b.ByFastPath || b.Body == a.Body {
		t.Errorf("after PUT: fast path %t, body %q, before %q", b.ByFastPath, b.Body, a.Body)
	}
}

// The fast path serves a variant only if it compares the headers in Vary.
func TestFastPathAndVary(t *testing.T) {
	for vary, want := range map[string]bool{"Accept, Accept-Language": true, "User-Agent": false,
		"Accept-Language, Save-Data": true, "Accept-Language, Referer": false} {
		e := rig.New(t).Edge("europe-1", rig.FastPath, rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Cache-Control", "max-age=60")
			w.Header().Set("Vary", vary)
			for name := range strings.SplitSeq(vary, ", ") {
				io.WriteString(w, r.Header.Get(name)+";")
			}
		})
		c := e.DialFastPath("127.0.0.1")
		ask := func(v string) *rig.Response {
			return c.Do("GET", "/x", "Accept: "+v, "User-Agent: "+v, "Accept-Language: "+v)
		}
		a := ask("de")
		for range 50 {
			if a = ask("de"); a.ByFastPath {
				break
			}
		}
		if a.ByFastPath != want || !strings.Contains(a.Body, "de;") {
			t.Errorf("Vary: %s: fast path %t, want %t; %q", vary, a.ByFastPath, want, a.Body)
		}
		if a := ask("fr"); a.ByFastPath || !strings.Contains(a.Body, "fr;") {
			t.Errorf("Vary: %s: another variant: fast path %t, %q", vary, a.ByFastPath, a.Body)
		}
	}
}

// Without a memory tier, the fast path reads each body from the store.
func TestFastPathReadsBodies(t *testing.T) {
	daemon := storetest.Memcached(t)
	m := newPatientMemcached(t, daemon.Socket)
	e := rig.New(t).Edge("europe-1", rig.FastPath,
		func(c *rig.Config) { c.Tiers, c.AliasHeads = tiered.Tiers{Memcached: m}, true })
	e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
		body := fmt.Sprintf(`{"n":%d,"long":%q}`, e.Origin.Count(), strings.Repeat("abc", 3000))
		rig.Respond(200, body, "Content-Type", "application/json")(w, r)
	})
	c := e.DialFastPath("127.0.0.1")
	ordinary, repeated := c.Warm("GET", "/thing/x")
	if ordinary.Body != repeated.Body || !strings.HasPrefix(repeated.Body, `{"n":1,`) {
		t.Errorf("%.20q, by the fast path %.20q", ordinary.Body, repeated.Body)
	}
	before := m.Stats().Hits
	if a := c.Do("GET", "/thing/x"); !a.ByFastPath || m.Stats().Hits != before+1 {
		t.Errorf("fast path %t, %d reads of memcached", a.ByFastPath, m.Stats().Hits-before)
	}
	daemon.Kill()
	daemon.Start() // empty
	if a := c.Do("GET", "/thing/x"); a.ByFastPath || !strings.HasPrefix(a.Body, `{"n":2,`) {
		t.Errorf("from an empty memcached: fast path %t, %.20q", a.ByFastPath, a.Body)
	}
	m.hangs.Store(true)
	daemon.Pause()
	if a := c.Do("GET", "/thing/x"); a.Status != 200 {
		t.Errorf("from a stopped memcached: %d", a.Status)
	}
	daemon.Resume()
	m.hangs.Store(false)
	if _, a := c.Warm("GET", "/thing/x", "Accept-Encoding: identity"); !strings.HasPrefix(a.Body, `{"n":`) {
		t.Errorf("%.20q", a.Body)
	}
}

// Each connection gets the nearest region of its own client.
func TestFastPathKnowsItsClients(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	e := n.Edge("europe-1", rig.FastPath, edgetest.TrustingNoProxy)
	n.Place("127.0.0.2", rig.Tokyo)
	n.Place("127.0.0.3", geo.Place{Country: "FR", Continent: "EU"})
	tokyo, paris := e.DialFastPath("127.0.0.2"), e.DialFastPath("127.0.0.3")
	for range 2 {
		if _, a := tokyo.Warm("GET", "/thing/x", "Host: rest.test"); a.Header.Get("Mirror-Nearest") != "asia" {
			t.Errorf("Japan: %v", a.Header)
		}
		if _, a := paris.Warm("GET", "/thing/x", "Host: rest.test"); a.Header.Get("Mirror-Nearest") != "europe" {
			t.Errorf("France: %v", a.Header)
		}
	}
	for range 4 { // a page load gets a private redirect
		if a := tokyo.Do("GET", "/thing/x", "Host: rest.test", "Sec-Fetch-Mode: navigate"); a.Status != 307 {
			t.Errorf("a page load: %d", a.Status)
		}
	}
}

func TestFastPathLogs(t *testing.T) {
	n := rig.New(t)
	log := n.NewAccessLog()
	e := n.Edge("europe-1", rig.FastPath, log.Attach)
	c := e.DialFastPath("127.0.0.1")
	c.Warm("GET", "/thing/x?expand=1")
	if _, byFastPath := edgetest.CountedRequests(e, "serve"); byFastPath != 1 {
		t.Errorf("the fast path has counted %d requests, want 1", byFastPath)
	}

	lines := log.Take()
	for field, want := range (rig.LogLine{"tier": "lane", "cache": "hit", "endpoint": "thing",
		"target": "/thing/x?expand=1", "host": "europe.test", "status": 200.0, "region": "europe"}) {
		if last := lines[len(lines)-1]; last[field] != want {
			t.Errorf("%s is not %v in %v", field, want, last)
		}
	}
}
