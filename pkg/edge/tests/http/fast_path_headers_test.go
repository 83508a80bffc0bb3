package http_test

import (
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/test/sim/rig"
	"mirrornet/pkg/transport/fastpath"
)

// Each # becomes a number that differs in each request.
var clientHeaders = map[string]string{
	"curl": "User-Agent: curl/7.88.1|Accept: */*|Content-type:application/json",
	"requests": "User-Agent: python-requests/2.32.3|Accept-Encoding: gzip, deflate, br|Accept: */*|" +
		"Connection: keep-alive|Content-Type: application/json|X-Request-Id: #",
	"httr": "User-Agent: libcurl/7.88.1 r-curl/5.0.0 httr/1.4.7|Accept-Encoding: deflate, gzip, br, zstd|" +
		"Accept: application/json, text/xml, application/xml, */*|Content-Type: application/json",
	"Chromium": `Connection: keep-alive|sec-ch-ua-platform: "Linux"|User-Agent: Mozilla/5.0 Chrome/140.0.0.0|` +
		`sec-ch-ua: "Chromium";v="140"|sec-ch-ua-mobile: ?0|Accept: */*|Origin: https://a.test|` +
		"Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: cors|Sec-Fetch-Dest: empty|Sec-Fetch-Storage-Access: active|" +
		"Referer: https://a.test/#|Accept-Encoding: gzip, deflate, br, zstd|Accept-Language: en-US,en;q=0.9|Cookie: _ga=#",
	"Firefox": "User-Agent: Mozilla/5.0 Firefox/140.0|Accept: */*|Accept-Language: en-US,en;q=0.5|" +
		"Accept-Encoding: gzip, deflate, br, zstd|Alt-Used: europe.test|Connection: keep-alive|Cookie: theme=dark; id=#|" +
		"Sec-Fetch-Dest: empty|Sec-Fetch-Mode: cors|Sec-Fetch-Site: same-origin|Priority: u=4|TE: trailers",
}

func TestFastPathServesRealClients(t *testing.T) {
	e := rig.New(t).Edge("europe-1", rig.FastPath)
	for name, lines := range clientHeaders {
		a := new(rig.Response)
		for i := 0; i < 50 && !a.ByFastPath; i++ {
			a = e.DialFastPath("127.0.0.1").Do("GET", "/thing/x", strings.Split(strings.ReplaceAll(lines, "#", fmt.Sprint(i)),
				"|")...)
		}
		if !a.ByFastPath || a.Status != http.StatusOK {
			t.Errorf("%s: status %d, fast path %t", name, a.Status, a.ByFastPath)
		}
	}
}

// After requests with the first header, one with the second must not use an alias.
func TestFastPathKeepsClientsApart(t *testing.T) {
	const fresh, heuristic = "Cache-Control: max-age=60", "Last-Modified: Mon, 02 Jan 2006 15:04:05 GMT"
	for _, k := range []struct{ lifetime, vary, first, second string }{
		{fresh, "Cookie", "Cookie: id=1", "Cookie: id=2"},
		{fresh, "Cookie", "Cookie: redirect_mirror=no", "Cookie: id=2"},
		{fresh, "Cookie", "X-Id: 1", "X-Id: 1\r\nCookie: id=2"},
		{fresh + `, private="Vary"`, "Cookie", "Cookie: id=1", "Cookie: id=2"},
		{fresh + `, no-cache="X-A, vary"`, "X-Variant", "X-Variant: 1", "X-Variant: 2"},
		{fresh, "X_Variant", "X-Id: 1", "X_Variant: 2"},
		{fresh, "Accept", "Range: bytes=9-", "Range: bytes=9-"}, // a 416
		{fresh, "x-variant", "X-Variant: 1", "X-Variant: 2"},
		{fresh, "X-Variant", "X-Id: 1", "X-Variant: 2"},
		{fresh, "Accept", "Cookie: id=1", "Cookie: id=1; redirect_mirror=to-asia"},
		{fresh, "Accept", "X-Id: 1", "X-Forwarded-For: 133.39.1.1"},
		{fresh, "X-Forwarded-For", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 192.0.2.2"},
		{fresh, "X-Forwarded-Host", "X-Forwarded-Host: a", "X-Forwarded-Host: b"},
		{fresh, "Via", "Via: 1.1 a", "Via: 1.1 b"},
		{fresh, "Via", "X-Forwarded-For: 192.0.2.1", "Via: 1.1 b"},
		{fresh, "Accept", "X-Forwarded-Proto: http", "X-Forwarded-Proto: https"},
		{fresh, "Accept", "CDN-Loop: cloudflare", "CDN-Loop: mirrornet"},
		{fresh, "Accept", "X-Id: 1", "Traceparent: 00-1-1-00"},
		{fresh, "Accept", "X-Id: 1", "Mirror-Prefer: europe"},
		{fresh, "Accept", "Range: bytes=0-1", "Range: bytes=0-2"},
		{heuristic, "Accept", "X-Id: 1", "X-Session-Id: 2"},
		{heuristic, "Accept", "DNT: 1", "Cookie: id=2"},
		{heuristic, "Accept", "Cookie: redirect_mirror=no", "Cookie: id=2"},
	} {
		n := rig.New(t)
		n.Peer("asia-1", nil)
		e := n.Edge("europe-1", rig.FastPath, rig.NoCatalogue)
		e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
			name, value, _ := strings.Cut(k.lifetime, ": ")
			w.Header().Set(name, value)
			w.Header().Set("Vary", k.vary)
			fmt.Fprint(w, "text")
		})
		c := e.DialFastPath("127.0.0.1")
		c.Do("GET", "/x")
		for range 4 {
			c.Do("GET", "/x", k.first)
		}
		if e.DialFastPath("127.0.0.1").Do("GET", "/x", k.second).ByFastPath {
			t.Errorf("%+v: served by the fast path", k)
		}
	}
}

func TestHTTP2KeepsNoUnusableBodies(t *testing.T) {
	if !fastpath.Available() {
		t.Skip("the fast path is off with this Go; see pkg/transport/fastpath/README.md")
	}

	for _, k := range []struct {
		headsOnly        bool
		method, encoding string
		aliases          int
		usable           bool
	}{
		{false, "GET", "identity", 1, false},
		{false, "GET", "gzip", 1, true},
		{true, "GET", "identity", 0, false},
		{true, "HEAD", "identity", 1, true},
	} {
		rig.Run(t, func(t *testing.T, n *rig.Network) {
			table := fastpath.NewTable(2 << 20)
			e := n.Edge("europe-1", func(c *rig.Config) { c.Aliases, c.AliasHeads = table, k.headsOnly })
			e.Origin.Handle(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				fmt.Fprintf(w, `"%s"`, strings.Repeat("a", fastpath.MaxHTTP2Body))
			})
			for _, method := range []string{"GET", k.method, k.method, k.method, k.method} {
				r := httptest.NewRequest(method, "/thing/x", nil)
				r.Host, r.TLS, r.ProtoMajor, r.ProtoMinor = "europe.test", new(tls.ConnectionState), 2, 0
				r.Header.Set("Accept-Encoding", k.encoding)
				e.Send(r)
			}
			l, _ := fastpath.Wrap(nil, new(http.Server), e.FastPath())
			_, usable := l.Client(&net.TCPAddr{IP: net.IPv4(192, 0, 2, 1)}).Find(fmt.Appendf(nil, // httptest's client address
				"%s /thing/x HTTP/1.1\r\nHost: europe.test\r\nAccept-Encoding: %s\r\n\r\n", k.method, k.encoding), time.Now())
			if table.Len() != k.aliases || table.Bytes() > fastpath.MaxHTTP2Body || usable != k.usable {
				t.Errorf("%+v: %d aliases in %d bytes, usable %t", k, table.Len(), table.Bytes(), usable)
			}
		})
	}
}
