package admin

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/transport/reqguard"
)

func fixed(token string) func() (string, error) {
	return func() (string, error) { return token, nil }
}

func TestGuard(t *testing.T) {
	reloads := 0
	h := func(token string) http.Handler {
		routes := New(reqguard.Guard{Hosts: []string{"198.51.100.7"}, Token: fixed(token)})
		routes.Action("/reload", func() (any, error) { reloads++; return Done, nil })
		routes.Readiness(func() error { return errors.New("draining") }, nil)
		routes.Status(func() any { return map[string]int{"nodes": 3} }, nil)
		return routes
	}
	tests := []struct {
		name, token, method, path, host, remote string
		header                                  map[string]string
		status                                  int
		body                                    string
	}{
		{name: "loopback name", method: "GET", path: "/livez", host: "localhost:9080", status: 200, body: "ok"},
		{name: "loopback v6", method: "GET", path: "/livez", host: "[::1]:9080", status: 200, body: "ok"},
		{name: "own address", method: "GET", path: "/status.json", host: "198.51.100.7:9080", status: 200,
			body: `"nodes": 3`},
		{name: "rebound name", method: "GET", path: "/status.json", host: "evil.example:9080", status: 403,
			body: "own address"},
		{name: "not ready", method: "GET", path: "/readyz", host: "localhost", status: 503, body: "draining"},
		{name: "cross-site", method: "GET", path: "/livez", host: "localhost", header: map[string]string{
			"Sec-Fetch-Site": "cross-site",
		}, status: 403, body: "another site"},
		{name: "foreign Origin", method: "POST", path: "/reload", host: "localhost", header: map[string]string{
			"Origin": "https://evil.example",
		}, status: 403, body: "another site"},
		{name: "an empty token admits nobody", method: "POST", path: "/reload", host: "localhost", remote: "127.0.0.1:4",
			header: map[string]string{"Authorization": "Bearer "}, status: 403, body: "Bearer TOKEN"},
		{name: "any other method", token: "s3cret", method: "OPTIONS", path: "/livez", host: "localhost", status: 403,
			body: "Bearer TOKEN"},
		{name: "POST without the token", token: "s3cret", method: "POST", path: "/reload", host: "localhost",
			remote: "127.0.0.1:4", status: 403, body: "Bearer TOKEN"},
		{name: "POST with a wrong token", token: "s3cret", method: "POST", path: "/reload", host: "localhost",
			header: map[string]string{"Authorization": "Bearer s3cre"}, status: 403, body: "Bearer TOKEN"},
		{name: "POST with the token", token: "s3cret", method: "POST", path: "/reload", host: "localhost",
			header: map[string]string{"Authorization": "Bearer s3cret"}, status: 200, body: "true"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := httptest.NewRequest(tt.method, tt.path, nil)
			r.Host = tt.host
			if tt.remote != "" {
				r.RemoteAddr = tt.remote
			}
			for k, v := range tt.header {
				r.Header.Set(k, v)
			}
			w := httptest.NewRecorder()
			h(tt.token).ServeHTTP(w, r)
			if w.Code != tt.status || !strings.Contains(w.Body.String(), tt.body) {
				t.Errorf("%d %q, want %d with %q", w.Code, w.Body, tt.status, tt.body)
			}
		})
	}
	if reloads != 1 {
		t.Errorf("reloaded %d times, want 1", reloads)
	}
}

// A listener on 0.0.0.0 accepts the connection's local address as Host, but no other address.
func TestOwnAddress(t *testing.T) {
	h := New(reqguard.Guard{Hosts: []string{"0.0.0.0"}})
	h.Status(func() any { return "fine" }, nil)
	for _, c := range []struct {
		local  net.Addr
		host   string
		status int
	}{
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "172.31.84.10:9080", 200},
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "172.31.84.10", 200},
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "[::ffff:172.31.84.10]:9080", 200},
		{&net.TCPAddr{IP: net.ParseIP("2001:db8::7"), Port: 9080}, "[2001:db8:0::7]:9080", 200},
		{&net.TCPAddr{IP: net.ParseIP("fe80::7"), Port: 9080, Zone: "eth0"}, "[fe80::7]:9080", 200},
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "172.31.84.11:9080", 403},
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "172.31.84.10.evil.example:9080", 403},
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "evil.example:9080", 403},
		{&net.TCPAddr{IP: net.IPv4(172, 31, 84, 10), Port: 9080}, "", 403},
		{&net.TCPAddr{}, "", 403},
		{nil, "172.31.84.10:9080", 403},
		{&net.UnixAddr{Name: "172.31.84.10"}, "172.31.84.10:9080", 403},
	} {
		r := httptest.NewRequest("GET", "/status.json", nil)
		r.Host = c.host
		if c.local != nil {
			r = r.WithContext(context.WithValue(r.Context(), http.LocalAddrContextKey, c.local))
		}
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != c.status {
			t.Errorf("%q at %v: %d %s", c.host, c.local, w.Code, w.Body)
		}
	}
}

// The guard also protects the pages and their resources.
func TestPages(t *testing.T) {
	respondWith := func(what string) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, what) }
	}
	h := New(reqguard.Guard{Token: fixed("a long random text")})
	h.Status(func() any { return "the status" }, nil)
	h.Home("/network", respondWith("the page"))
	h.Get("/route", respondWith("an explanation"))
	h.Get("/-/route", respondWith("an explanation"))
	h.Get("/-/assets/*", respondWith("an asset"))
	h.Get("/-/events", respondWith("events"))

	for path, want := range map[string]string{
		"/network": "the page", "/network?region=asia": "the page", "/-/assets/abc/base.css": "an asset",
		"/-/events":      "events",
		"/-/status.json": "the status", "/status.json": "the status", "/-/route?addr=::1": "an explanation",
		"/route": "an explanation", "/": "",
	} {
		request := func(method, host, site string) *httptest.ResponseRecorder {
			r := httptest.NewRequest(method, path, nil)
			r.Host = host
			r.Header.Set("Sec-Fetch-Site", site)
			w := httptest.NewRecorder()
			h.ServeHTTP(w, r)
			return w
		}
		w := request("GET", "localhost:9080", "same-origin")
		if path == "/" {
			if w.Code != http.StatusSeeOther || w.Header().Get("Location") != "/network" {
				t.Errorf("%d %v", w.Code, w.Header())
			}
		} else if w.Code != 200 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s", path, w.Code, w.Body)
		}
		if w := request("HEAD", "127.0.0.1:9080", "none"); w.Code >= 400 {
			t.Errorf("HEAD %s: %d", path, w.Code)
		}
		for _, w := range []*httptest.ResponseRecorder{request("GET", "evil.example", "none"),
			request("GET", "localhost:9080", "cross-site"), request("POST", "localhost:9080", "same-origin")} {
			if w.Code != 403 || strings.Contains(w.Body.String(), want) && want != "" {
				t.Errorf("%s: %d %s", path, w.Code, w.Body)
			}
		}
	}
}

func TestRefusalNamesTheFile(t *testing.T) {
	for name, guard := range map[string]reqguard.Guard{
		"a missing token": {Token: fixed("s3cret"), TokenFile: "/state/admin.token"},
		"a deleted file":  {Token: func() (string, error) { return "", errors.New("/state/admin.token is gone") }},
	} {
		w := httptest.NewRecorder()
		New(guard).ServeHTTP(w, httptest.NewRequest("POST", "http://localhost/reload", nil))
		if w.Code != http.StatusForbidden || !strings.Contains(w.Body.String(), "/state/admin.token") {
			t.Errorf("%s: %d %s", name, w.Code, w.Body)
		}
	}
}
