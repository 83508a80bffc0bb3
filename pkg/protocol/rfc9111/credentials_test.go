package rfc9111

import (
	"net/http"
	"testing"
	"time"
)

func TestCredentialField(t *testing.T) {
	for name, want := range map[string]bool{
		"Cookie": true, "Authorization": true, "Proxy-Authorization": true, "X-Api-Key": true, "Apikey": true,
		"X-Auth-Token": true, "Private-Token": true,
		"Ocp-Apim-Subscription-Key": true, "X-Amz-Security-Token": true, "X-Sessionid": true, "Client-Cert": true,
		"Remote-User": true, "X-User-Id": true,
		"Accept": false, "Accept-Language": false, "User-Agent": false, "X-Operamini-Phone-User-Agent": false,
		"Sec-Fetch-User": false, "Sec-Websocket-Key": false,
		"Referer": false, "Traceparent": false, "X-Requested-With": false, "X-Request-Id": false, "Origin": false,
		"Range": false, "If-None-Match": false,
	} {
		if got := CredentialField(http.Header{name: {"x"}, "Accept": {"*/*"}}); (got == name) != want {
			t.Errorf("%s: %q", name, got)
		}
	}
}

// Heuristic freshness does not hold for requests with credentials, nor for responses that set a cookie.
func TestNoHeuristicFreshnessWithCredentials(t *testing.T) {
	now := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	get := func(fields ...string) Request { return Request{Method: "GET", Header: hdr(fields...)} }
	resp := func(status int, fields ...string) Response {
		return Response{Status: status, Header: hdr(fields...), ResponseTime: now}
	}
	const modified = "Last-Modified: Sat, 01 Jan 2000 00:00:00 GMT"
	for _, tt := range []struct {
		name   string
		req    Request
		resp   Response
		shared bool
	}{
		{"heuristic", get(), resp(200, modified), true},
		{"heuristic, cookie", get("Cookie: a=b"), resp(200, modified), false},
		{"heuristic, public, cookie", get("Cookie: a=b"), resp(200, modified, "Cache-Control: public"), false},
		{"heuristic, Set-Cookie", get(), resp(200, modified, "Set-Cookie: a=b"), false},
		{"heuristic, hidden Set-Cookie", get(),
			resp(200, modified, "Set-Cookie: a=b", `Cache-Control: no-cache="Set-Cookie"`), true},
		{"validation alone, cookie", get("Cookie: a=b"), resp(200, `ETag: "a"`, "Cache-Control: max-age=60, no-cache"),
			false},
		{"explicit, cookie", get("Cookie: a=b"), resp(200, "Cache-Control: max-age=60"), true},
		{"explicit, Set-Cookie", get(), resp(200, "Cache-Control: max-age=60", "Set-Cookie: a=b"), true},
	} {
		p := Policy{AllowSetCookie: true, StaleIfError: time.Hour}
		if ok, why := Storable(tt.req, tt.resp, p); ok != tt.shared {
			t.Errorf("%s: Storable %t %s", tt.name, ok, why)
		}
		if got := AnswersOthers(tt.req, tt.resp, p); got != tt.shared {
			t.Errorf("%s: AnswersOthers %t", tt.name, got)
		}
		if r := Evaluate(tt.req, tt.resp, p, now); (r.Verdict != Miss) != tt.shared {
			t.Errorf("%s: Evaluate %+v", tt.name, r)
		}
		p.Anonymous = true
		if ok, _ := Storable(tt.req, tt.resp, p); ok != (tt.shared || tt.req.Header.Get("Cookie") != "") {
			t.Errorf("%s, without the credentials: Storable %t", tt.name, ok)
		}
	}
}
