package http_test

import (
	"fmt"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"mirrornet/pkg/edge"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/sim/edgetest"
	"mirrornet/pkg/test/sim/rig"
)

// trace is a traceparent without its flags.
const trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7"

// Each @ becomes the client's address, and each # a digit that differs in each request.
var balancerHeaders = map[string]string{
	"AWS": "X-Forwarded-For: @|X-Forwarded-Proto: https|X-Forwarded-Port: 443|X-Amzn-Trace-Id: Root=1-#",
	"CloudFront": "X-Forwarded-For: @|Via: 2.0 #.cloudfront.net (CloudFront)|X-Amz-Cf-Id: #|Connection: Keep-Alive|" +
		"CloudFront-Forwarded-Proto: https|CloudFront-Viewer-Address: @:#",
	"Google": "X-Forwarded-For: @,127.0.0.9|X-Forwarded-Proto: https|Via: 1.1 google|X-Cloud-Trace-Context: #/1|" +
		"Traceparent: 00-#bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00|Tracestate: a=#|CDN-Loop: google",
	"Azure": "X-Forwarded-For: @:5123#|X-Forwarded-Proto: https|X-Forwarded-Port: 443|X-Original-Host: a.test|" +
		"X-Original-URL: /thing/x|X-AppGW-Trace-Id: #|X-Azure-ClientIP: @|X-Azure-Ref: #|Via: HTTP/1.1 Azure",
	"Cloudflare": "X-Forwarded-For: @|X-Forwarded-Proto: https|CF-Connecting-IP: @|CF-Ray: #|CF-IPCountry: JP|" +
		`CF-Visitor: {"scheme":"https"}|CDN-Loop: cloudflare; loops=1|True-Client-IP: @`,
	"nginx": "X-Forwarded-For: 10.0.0.#, @|X-Real-IP: @|X-Forwarded-Host: a.test|X-Forwarded-Proto: http|" +
		"X-Forwarded-Scheme: http|Forwarded: for=@;proto=http|X-Request-Id: #",
	"HAProxy behind a proxy": "X-Forwarded-For: @|Via: 1.1 a|X-Forwarded-For: 127.0.0.#|Via: 1.1 b",
}

// Clients of two regions take turns on one connection.
func TestFastPathServesBalancers(t *testing.T) {
	for name, lines := range balancerHeaders {
		t.Run(name, func(t *testing.T) {
			n := rig.New(t)
			n.Peer("asia-1", nil)
			c := n.Edge("europe-1", rig.FastPath).DialFastPath("127.0.0.1")
			fields := func(client string, i int) []string {
				return strings.Split(strings.NewReplacer("@", client, "#", fmt.Sprint(i)).Replace(lines), "|")
			}
			c.Warm("GET", "/thing/x", fields(rig.Japan.String(), 0)...)
			c.Warm("GET", "/thing/x", fields("192.0.2.1", 0)...)

			for i := 1; i < 4; i++ {
				for client, nearest := range map[string]string{rig.Japan.String(): "asia", fmt.Sprint("192.0.2.", i): "europe"} {
					a := c.Do("GET", "/thing/x", fields(client, i)...)
					if got := a.Header.Get("Mirror-Nearest"); !a.ByFastPath || got != nearest {
						t.Errorf("%s: fast path %t, nearest region %q", client, a.ByFastPath, got)
					}
				}
			}
		})
	}
}

// Once a proxy is no longer trusted, its open connection names no client.
func TestFastPathFollowsTrustedProxies(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	e := n.Edge("europe-1", rig.FastPath)
	c, field := e.DialFastPath("127.0.0.1"), "X-Forwarded-For: "+rig.Japan.String()
	c.Warm("GET", "/thing/x", field)

	if err := e.Reconfigure(edge.Settings{Origins: e.Origins}); err != nil {
		t.Fatal(err)
	}
	if _, a := c.Warm("GET", "/thing/x", field); a.Header.Get("Mirror-Nearest") != "europe" {
		t.Errorf("the nearest region is %q", a.Header.Get("Mirror-Nearest"))
	}
}

// Whatever other clients have left in the fast path, it gives a client the response and the log line of the normal
// path.
func FuzzFastPathAgreesOnClient(f *testing.F) {
	for _, list := range []string{"", "192.0.2.1", rig.Japan.String(), "192.0.2.2", "[2001:200::1]:443", "127.0.0.2",
		"192.0.2.1, 133.39.1.1:5, 127.0.0.2", "133.39.1.1, unknown", `"::ffff:133.39.1.1"`, "fe80::1%eth0", ", ,"} {
		for peer := range edgetest.Peers {
			f.Add(uint8(peer), list, "127.0.0.3", true)
			f.Add(uint8(peer), rig.Japan.String(), list, false)
		}
	}

	b := edgetest.NewBothPaths(f, rig.New(f))
	f.Fuzz(func(t *testing.T, which uint8, first, second string, page bool) {
		if strings.ContainsFunc(first+second, func(r rune) bool { return r < ' ' || r == 0x7f }) {
			return
		}
		peer, accept := edgetest.Peers[int(which)%len(edgetest.Peers)], "application/json"
		if page {
			accept = "text/html"
		}
		head := fmt.Sprintf("GET /thing/x HTTP/1.1\r\nHost: rest.test\r\nAccept: %s, */*\r\n"+
			"X-Forwarded-For: %s\r\nX-Forwarded-For: %s\r\n\r\n", accept, first, second)

		early, shared := b.Fast(t, peer, head)
		var want edgetest.Result
		for range 3 {
			want, _ = b.Normal(t, peer, head)
		}
		if shared && !early.Equal(want) {
			t.Errorf("from another request's alias:\n%v\nwant\n%v", early, want)
		}
		if got, ok := b.Fast(t, peer, head); !ok || !got.Equal(want) {
			t.Errorf("fast path %t:\n%v\nwant\n%v", ok, got, want)
		}
	})
}

// bothSchemes gives each region an HTTPS URL beside its cleartext one.
func bothSchemes(n *rig.Network) {
	for _, name := range []region.Name{"asia", "europe"} {
		n.ChangeRegion(name, func(r *region.Region) { r.URL, r.HTTPURL = "https://"+r.Host, r.URL })
	}
}

// On shared HTTP/1.1 connections, each client gets its own route and scheme. Only 127.0.0.1 is trusted.
func TestFastPathRoutesEachClientOfAConnection(t *testing.T) {
	n := rig.New(t)
	n.Peer("asia-1", nil)
	bothSchemes(n)
	e := n.Edge("europe-1", rig.FastPath, func(c *rig.Config) {
		c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
	})
	n.Place("127.0.0.2", rig.Tokyo)
	connections := map[string]*rig.FastPathConn{}
	for _, peer := range []string{"127.0.0.1", "127.0.0.2", "127.0.0.3"} {
		connections[peer] = e.DialFastPath(peer)
	}

	compare := func(t rapid.TB, peer, accept, client, scheme, trace string) {
		fields := []string{"Host: rest.test", "Accept: " + accept, "X-Forwarded-For: " + client,
			"X-Forwarded-Proto: " + scheme, "X-Amzn-Trace-Id: " + trace}

		r := httptest.NewRequest("GET", "/thing/x", nil)
		r.Host, r.RemoteAddr = "rest.test", peer+":5"
		for _, field := range fields[1:] {
			name, value, _ := strings.Cut(field, ": ")
			r.Header.Set(name, value)
		}
		want := e.Send(r)

		got := connections[peer].Do("GET", "/thing/x", fields...)
		for _, name := range []string{"Location", "Link", "Mirror-Nearest", "Mirror-Region"} {
			if got.Status != want.Status || got.Header.Get(name) != want.Header.Get(name) {
				t.Fatalf("%d %v, want %d %v", got.Status, got.Header, want.Status, want.Header)
			}
		}
	}

	for _, accept := range []string{"text/html", "application/json"} { // the draws may never repeat a request
		for range 4 {
			compare(t, "127.0.0.1", accept, rig.Japan.String(), "https", "1")
		}
	}

	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string, values ...string) string { return rapid.SampledFrom(values).Draw(t, name) }
		compare(t, draw("peer", "127.0.0.1", "127.0.0.2", "127.0.0.3"), draw("accept", "text/html", "application/json"),
			draw("client", rig.Japan.String(), rig.Japan6.String(), "192.0.2.1", "unknown"), draw("scheme", "http", "https"),
			draw("trace", "1", "2"))
	})

	for _, action := range []string{"redirect", "serve"} {
		if _, byFastPath := edgetest.CountedRequests(e, action); byFastPath == 0 {
			t.Errorf("the fast path counted no %s", action)
		}
	}
}

func TestForwardedHitAllocations(t *testing.T) {
	b := edgetest.NewBothPaths(t, rig.New(t))
	for _, client := range []string{"133.39.1.1", "133.39.1.1:5, 127.0.0.2", "2001:200::1"} {
		head := "GET /thing/x HTTP/1.1\r\nHost: europe.test\r\nX-Forwarded-For: " + client + "\r\n\r\n"
		for range 3 {
			b.Normal(t, edgetest.Peers[0], head)
		}

		request, found := []byte(head), false
		count := testing.AllocsPerRun(100, func() { _, found = b.Connections[edgetest.Peers[0]].Find(request, time.Now()) })
		if !found || (count > 0 && !race.Enabled) {
			t.Errorf("%s: found %t with %v allocations", client, found, count)
		}
	}
}
