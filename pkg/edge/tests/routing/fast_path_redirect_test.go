package routing_test

import (
	"bufio"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/route/health"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
)

// homeInAsia routes clients with an unknown location to asia.
func homeInAsia(n *rig.Network) {
	n.ChangeNetwork(func(network *region.Network) { network.Home = "asia" })
}

// loadPage sends the request of a browser.
func loadPage(c *rig.FastPathConn, target string, lines ...string) *rig.Response {
	return c.Do("GET", target, append([]string{"Host: rest.test", "Accept: text/html", "Sec-Fetch-Mode: navigate"},
		lines...)...)
}

// The fast path's redirects equal the normal path's, for each target.
func TestFastPathRedirects(t *testing.T) {
	n := rig.New(t)
	log := n.NewAccessLog()
	n.Peer("asia-1", nil)
	homeInAsia(n)
	e := n.Edge("europe-1", rig.FastPath, log.Attach)
	c := e.DialFastPath("127.0.0.1")
	warm := func() { n.Await(func() bool { return loadPage(c, "/thing/warm").ByFastPath }) }
	for _, target := range []string{"/", "/network", "/thing/x", "/thing/y?a=1;b=2", "/a/b:c@1.5~x?q=%3b&r=1"} {
		want := e.Get(target, "Host", "rest.test", "Accept", "text/html", "Sec-Fetch-Mode", "navigate")
		warm()
		all, byFastPath := edgetest.CountedRequests(e, "")
		got := loadPage(c, target)
		if now, nowByFastPath := edgetest.CountedRequests(e, ""); now != all+1 || nowByFastPath != byFastPath+1 {
			t.Errorf("%s counts as %d requests, and %d of the fast path; want one", target, now-all, nowByFastPath-byFastPath)
		}
		got.Header.Del("Date")
		got.Header.Del("Content-Length")
		if !got.ByFastPath || got.Status != 307 || got.Body != want.Body ||
			!maps.EqualFunc(got.Header, want.Header, slices.Equal[[]string]) {
			t.Errorf("%s: %+v, not %d %v %q", target, got, want.Status, want.Header, want.Body)
		}
		lines := log.Take()
		if last := lines[len(lines)-1]; last["target"] != target || last["action"] != "redirect" ||
			last["bytes"] != float64(len(got.Body)) || last["region"] != "asia" {
			t.Errorf("%s is logged as %v", target, last)
		}
	}
	warm()
	for name, fields := range map[string][]string{
		"/thing/x?redirect=no": nil, "/thing/x?a=1&Redirect=no": nil, "/thing/x?mirror-avoid=asia": nil,
		"/-/healthz": nil, "/.well-known/mirrors.json": nil, "/robots.txt": nil, "/robots.txt?a=1": nil,
		"/thing/cookie": {"Cookie: redirect_mirror=no"}, "/thing/wish": {"Mirror-Avoid: asia"},
		"/thing/json": {"Cdn-Loop: mirrornet"},
		"//thing/x":   nil, "/thing/x?": nil, "/thing/x?a=1&": nil,
	} {
		if a := loadPage(c, name, fields...); a.ByFastPath {
			t.Errorf("%s %v: the fast path answers %v", name, fields, a.Header)
		}
	}
	if a := loadPage(c, "/thing/x", "Cookie: a=b; c=d"); !a.ByFastPath || a.Status != 307 {
		t.Errorf("with cookies of others: %+v", a)
	}
	if a := c.Do("HEAD", "/thing/x", "Host: rest.test", "Accept: text/html",
		"Sec-Fetch-Mode: navigate"); a.Status != 307 || a.Body != "" {
		t.Errorf("HEAD: %d %q", a.Status, a.Body)
	}
	warm()
	e.See("asia-1", health.Unreachable)
	if a := loadPage(c, "/thing/x"); a.Status == 307 {
		t.Errorf("sent to a region that went away: %v", a.Header)
	}
	e.See("asia-1", health.Serving)
	warm()
	n.Skip(2 * time.Second)
	if a := loadPage(c, "/thing/x"); a.Status != 307 || a.ByFastPath {
		t.Errorf("its Date is too old: %d %v", a.Status, a.Header)
	}
}

// The normal path redirects every target that a redirect alias accepts to the same Location.
func TestSharesRedirect(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	homeInAsia(n)
	e := n.Edge("europe-1", rig.FastPath)
	sharesRedirect := redirectAlias(e, "/thing/x").Alike
	rapid.Check(t, func(t *rapid.T) {
		pieces := rapid.SliceOfN(rapid.SampledFrom([]string{"a", "Z", "0", "/", "/", "-", ".", "..", "well-known", "~",
			"?", "?", "&", ";", "=", "%41", "%2f", "%",
			"redirect", "Redirect=no", "mirror-avoid=asia", "mirror-prefer=europe", "+", ",", "@", ":", "#", "\"", "*",
			"!", "network", "é", "\\", "|"}), 0, 8).Draw(t, "pieces")
		target := "/" + strings.Join(pieces, "")
		if !sharesRedirect([]byte(target), nil) {
			return
		}
		r, err := http.ReadRequest(bufio.NewReader(strings.NewReader("GET " + target +
			" HTTP/1.1\r\nHost: rest.test\r\nAccept: text/html\r\n\r\n")))
		if err != nil {
			t.Fatalf("%s is not a valid request: %v", target, err)
		}
		r.RemoteAddr = "127.0.0.1:5"
		w := e.Send(r)
		if got := w.Header.Get("Location"); w.Status != 307 || got != "http://asia.test"+target {
			t.Fatalf("%s is sent to %q, %d", target, got, w.Status)
		}
	})
	for target, want := range map[string]bool{"/": true, "/a?b=c;d=%20": true, "/a?redirected=1": false,
		"/a?xredirect=1": true, "a": false, "/a b": false, "/%41": false, "/a?b=\"": false} {
		if got := sharesRedirect([]byte(target), nil); got != want {
			t.Errorf("%s: %v", target, got)
		}
	}
	if count := testing.AllocsPerRun(100, func() { sharesRedirect(longTarget, nil) }); count != 0 {
		t.Errorf("%v allocations", count)
	}
}

var longTarget = []byte("/overlap/region/human/7:140424943-140624564?" +
	"feature=gene;feature=transcript;content-type=application/json")

// redirectAlias repeats a page load and returns the alias that the edge records for the fast path.
func redirectAlias(e *rig.Edge, target string) *fastpath.Alias {
	r := e.NewRequest("GET", target, nil, "Host", "rest.test", "Accept", "text/html")
	key, _ := fastpath.AppendForwardedAnyKey(nil, r, false)
	return edgetest.AliasOf(e, r, key)
}
