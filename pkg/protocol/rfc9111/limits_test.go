package rfc9111

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestCharacterClasses_RFC9110_5_6_2(t *testing.T) {
	const letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"

	for i := range 256 {
		c := byte(i)
		if want := strings.IndexByte(letters+"0123456789!#$%&'*+-.^_`|~", c) >= 0; isTokenByte(c) != want {
			t.Errorf("%q: in a token is %t, want %t", c, !want, want)
		}
		if want := strings.IndexByte(letters, c) >= 0; (class(c) == 'a') != want {
			t.Errorf("%q: a letter is %t, want %t", c, !want, want)
		}
	}
}

func TestCacheStatusAtItsLimits_RFC9211(t *testing.T) {
	for want, c := range map[string]CacheStatus{
		`*a/b:c; fwd=miss; fwd-status=999`: {Cache: "*a/b:c", Fwd: "miss", FwdStatus: 999},
		`Z; fwd=miss`:                      {Cache: "Z", Fwd: "miss", FwdStatus: 1000},
		`z; hit; key=" ~%7F%1F"`:           {Cache: "z", Hit: true, Key: " ~\x7f\x1f"},
	} {
		if got := c.String(); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

// The response is 100 seconds old.
func TestCombinedDirectives_RFC9111_5_2(t *testing.T) {
	const control = "Cache-Control: "

	for _, c := range []struct {
		method, request, response string
		want                      Verdict
		staleIfError              bool
	}{
		{"GET", control + "min-fresh=30, min-fresh=10", "max-age=120", Validate, true},
		{"GET", control + "min-fresh=10, min-fresh=30", "max-age=120", Validate, true},
		{"GET", control + "min-fresh=soon", "max-age=120", Validate, true},
		{"GET", control + "min-fresh=20", "max-age=120", Fresh, true},
		{"GET", "Pragma: no-cache, other", "max-age=120", Validate, true},
		{"GET", control + "stale-if-error=100", "max-age=60, must-revalidate", Validate, false},
		{"GET", control + "max-age=200, max-stale=50", "s-maxage=60, stale-while-revalidate=50",
			StaleWhileRevalidate, false},
		{"GET", "Accept: */*", `max-age=120, no-cache="X-A" junk`, Validate, false},
		{"POST", "Accept: */*", "max-age=120", Fresh, true},
		{"PUT", "Accept: */*", "max-age=120", Miss, false},
	} {
		stored := Response{Status: 200, Header: hdr(control + c.response), ResponseTime: t0}

		got := Evaluate(Request{c.method, hdr(c.request)}, stored, Policy{StoreUnsafe: true}, t0.Add(100*time.Second))
		if got.Verdict != c.want || got.StaleIfError != c.staleIfError {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestStorableByOneDirective_RFC9111_3(t *testing.T) {
	const understand = "Cache-Control: max-age=60, must-understand, no-store"

	for _, c := range []struct {
		status int
		line   string
		want   bool
	}{
		{505, understand, true},
		{506, understand, false},
		{418, understand, false},
		{206, understand, false},
		{200, "Cache-Control: max-age=0, stale-while-revalidate=9", true},
		{200, "Cache-Control: max-age=0, stale-while-revalidate=9, must-revalidate", false},
		{302, "Cache-Control: public, public=x, stale-if-error=9", true},
		{200, "Cdn-Cache-Control: max-age=60, private=x-user", true},
		{200, "Cdn-Cache-Control: max-age=60, private=(a b)", false},
		{200, "Cdn-Cache-Control: max-age=(60), stale-if-error=9", false},
	} {
		r := Response{Status: c.status, Header: hdr(c.line), ResponseTime: t0}
		if got, why := Storable(Request{Method: "GET"}, r, Policy{StoreParts: true}); got != c.want {
			t.Errorf("%+v: got %t (%s)", c, got, why)
		}
	}
}

func TestInvalidationAtItsLimits_RFC9111_4_4(t *testing.T) {
	for status, want := range map[int]bool{199: false, 200: true, 399: true, 400: false} {
		if Invalidates("PUT", status) != want {
			t.Errorf("status %d: want %t", status, want)
		}
	}

	target := &url.URL{Scheme: "https", Host: "a.test", Path: "/x"}
	got := InvalidatedTargets(target, hdr("Location: https://a.test:443/y", "Content-Location: https://a.test:80/z"))
	if want := []string{"https://a.test/x", "https://a.test:443/y"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCharsetsAreAWeightedList_RFC9111_4_1(t *testing.T) {
	key := func(value string) string { return VaryKey([]string{"Accept-Charset"}, hdr("Accept-Charset: "+value)) }

	if key("UTF-8;q=1.0, latin1") != key("latin1,utf-8") || key("utf-8;v=1.0") == key("utf-8;v=1") {
		t.Error("only order, case and the spelling of a weight may be ignored")
	}
}

// incomplete returns a response with these ranges, such as "0-1/10".
func incomplete(ranges ...string) Response {
	r := Response{Status: 206, Header: hdr(`Etag: "1"`)}
	for _, at := range ranges {
		r.Header.Add("Content-Range", "bytes "+at)
	}
	return r
}

func TestSliceAtItsLimits_RFC9111_3_3(t *testing.T) {
	for _, c := range []struct {
		parts, body string
		wanted      ByteRange
		want        string
	}{
		{"6-9/10", "6789", ByteRange{8, 10}, "89 bytes 8-9/10"},
		{"6-9/*", "6789", ByteRange{8, -1}, " "},
		{"0-1/10 2-3/10", "0123", ByteRange{2, 3}, "23 bytes 2-3/10"},
		{"0-1/10 1-2/10", "0112", ByteRange{0, 0}, " "},
		{"0-1/10 4-5/11", "0145", ByteRange{0, 0}, " "},
		{"0-1/10 4-5/10", "014", ByteRange{0, 0}, " "},
		{"0-x/10", "0", ByteRange{0, 0}, " "},
	} {
		body, at, _ := c.wanted.Slice(incomplete(strings.Fields(c.parts)...), []byte(c.body))
		if got := string(body) + " " + at; got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}

	for parts, want := range map[string]bool{"0-1/10": true, "1-2/10": false, "0-0/10 2-2/10": false, "0-x/10": false} {
		if _, ok := Missing(incomplete(strings.Fields(parts)...), 2); ok != want {
			t.Errorf("%s: one range completes it is %t, want %t", parts, ok, want)
		}
	}

	whole := incomplete("0-1/2")
	whole.Status = 200
	if OnePart(whole) {
		t.Error("a 200 counts as a part")
	}
	if name, _ := StrongValidator(Response{Header: hdr(`Etag: "a"b`)}); name != "" {
		t.Error("an invalid tag counts as strong")
	}
}

func TestCombineAtItsLimits_RFC9111_3_4(t *testing.T) {
	var apart []string
	for i := range 64 {
		apart = append(apart, fmt.Sprintf("%d-%[1]d/200", 2*i))
	}

	for _, c := range []struct {
		stored []string
		fresh  string
		want   bool
	}{
		{apart[:63], "199-199/200", true},
		{apart, "199-199/200", false},
		{apart[:1], "199-199/*", true},
		{apart[:1], "200-200/*", false},
		{apart[:1], "1-2/200", false},
	} {
		have := make([]byte, len(c.stored))
		if _, _, ok := Combine(incomplete(c.stored...), incomplete(c.fresh), have, []byte{0}, Policy{}, 200); ok != c.want {
			t.Errorf("%d parts and one byte as %s: got %t", len(c.stored), c.fresh, ok)
		}
	}
}
