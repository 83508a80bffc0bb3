package rfc9111

import (
	"net/http"
	"strings"
	"testing"
	"time"
)

func TestEachForwardReasonIsKept_RFC9211_2_2(t *testing.T) {
	for reason := range strings.FieldsSeq("bypass method uri-miss vary-miss miss request stale partial") {
		if got := (CacheStatus{Cache: "a", Fwd: reason}).String(); got != "a; fwd="+reason {
			t.Errorf("%s: got %s", reason, got)
		}
	}
}

func TestEachWordForACredential(t *testing.T) {
	for word := range strings.FieldsSeq(`Auth Cookie Token Key Session Secret Password Credential Signature Cert Jwt
		User Login Identity Account Tenant Customer Client-Id`) {
		if !IsCredential("X-" + word + "-1") {
			t.Errorf("%s names no credential", word)
		}
	}
}

func TestEachSafeMethodInvalidatesNothing_RFC9111_4_4(t *testing.T) {
	for method := range strings.FieldsSeq("GET HEAD OPTIONS TRACE PROPFIND QUERY REPORT SEARCH") {
		if Invalidates(method, 200) {
			t.Errorf("%s invalidates", method)
		}
	}
}

func TestConnectionCannotHideAnEndToEndField_RFC9110_7_6_1(t *testing.T) {
	for name := range strings.FieldsSeq(`Age Authorization Cache-Control Cdn-Cache-Control Content-Encoding
		Content-Type Date Etag Expires Host Last-Modified Pragma Set-Cookie Vary`) {
		h := hdr("Connection: x-own, "+name, name+": 1", "X-Own: 1")

		RemoveHopByHop(h)
		if len(h) != 1 || h.Get(name) != "1" {
			t.Errorf("%s: %v is left", name, h)
		}
	}
}

func TestHeuristicallyCacheableStatuses_RFC9110_15_1(t *testing.T) {
	cacheable := map[int]bool{200: true, 203: true, 204: true, 206: true, 300: true, 301: true, 308: true, 404: true,
		405: true, 410: true, 414: true, 501: true}

	for status := 200; status < 600; status++ {
		r := Response{Status: status, Header: hdr("Last-Modified: " + at(-100)), ResponseTime: t0}
		if lifetime, _ := FreshnessLifetime(r); (lifetime == 10*time.Second) != cacheable[status] {
			t.Errorf("status %d: the lifetime is %s", status, lifetime)
		}
	}
}

func TestShorterOfRepeatedDurationsCounts_RFC9111_4_2_1(t *testing.T) {
	const want = 10 * time.Second

	for _, lines := range [][]string{
		{"Cache-Control: NAME=10, NAME=20"}, {"Cache-Control: NAME=20", "Cache-Control: NAME=10"},
		{"Cache-Control: NAME=20", "Cdn-Cache-Control: NAME=10"},
	} {
		parse := func(name string) responseDirectives {
			return parseResponse(hdr(strings.Split(strings.ReplaceAll(strings.Join(lines, "|"), "NAME", name), "|")...))
		}

		got := [...]time.Duration{parse("max-age").maxAge.d, parse("s-maxage").sMaxAge.d,
			parse("stale-while-revalidate").staleWhileRevalidate.d, parse("stale-if-error").staleIfError.d}
		if got != [...]time.Duration{want, want, want, want} {
			t.Errorf("%q: got %v", lines, got)
		}
	}
}

func TestClockAdjustmentDoesNotCountAsAge(t *testing.T) {
	for _, set := range []time.Duration{time.Hour, -time.Hour} {
		if got := CurrentAge(Response{ResponseTime: t0, ClockSet: set}, t0.Add(set+time.Minute)); got != time.Minute {
			t.Errorf("set by %s: the age is %s", set, got)
		}
	}
}

func TestWhatWaitingRequestsMayShare_RFC9111_4(t *testing.T) {
	const minute = "Cache-Control: max-age=60"

	for _, c := range []struct {
		header        http.Header
		states, share bool
	}{
		{hdr(minute, "Age: 59"), true, true},
		{hdr(minute, "Age: 60"), true, false},
		{hdr(minute + ", no-cache"), false, false},
		{hdr("Cache-Control: max-age=0"), false, false},
		{hdr("Last-Modified: " + at(-100)), false, true},
		{hdr("Last-Modified: "+at(-100), "Set-Cookie2: a=1"), false, false},
	} {
		r := Response{Status: 200, Header: c.header, ResponseTime: t0}
		if StatesLifetime(r) != c.states || AnswersOthers(Request{Method: "GET"}, r, Policy{}) != c.share {
			t.Errorf("%+v: states a lifetime is %t", c, StatesLifetime(r))
		}
	}
}

func TestFieldsOfTheBodyAreNotUpdated_RFC9111_3_2(t *testing.T) {
	for name := range strings.FieldsSeq(`Content-Length Content-Encoding Content-Range Content-Md5 Content-Digest
		Repr-Digest Digest`) {
		got := Update(Response{Header: hdr(name + ": old")}, Response{Header: hdr(name + ": new")}, Policy{})
		if got.Header.Get(name) != "old" {
			t.Errorf("%s is updated", name)
		}
	}
}

func TestCombinedPartsLoseTheFieldsOfOnePart_RFC9111_3_4(t *testing.T) {
	for name := range strings.FieldsSeq("Content-Length Content-Digest Content-Md5") {
		first := incomplete("0-0/2")
		first.Header.Set(name, "1")

		got, _, ok := Combine(first, incomplete("1-1/2"), []byte("a"), []byte("b"), Policy{}, 2)
		if !ok || got.Header.Get(name) != "" {
			t.Errorf("%s: got %v, %t", name, got.Header, ok)
		}
	}
}
