package cachekey

import (
	"fmt"
	"strings"
	"testing"
)

func TestEscapesShareAForm(t *testing.T) {
	for plain, escaped := range map[string]string{
		"<": `\u003C`, ">": `\u003E`, "&": `\u0026`, "\u0080": `\u0080`, "\u2028": `\u2028`,
	} {
		a, _ := canonicalJSON([]byte(`{"a":"` + plain + `"}`))
		b, ok := canonicalJSON([]byte(`{"a":"` + escaped + `"}`))
		if !ok || string(a) != string(b) {
			t.Errorf("%s differs from %s", a, b)
		}
	}
}

func TestBodiesWithoutAKey(t *testing.T) {
	members := func(n int) string {
		list := make([]string, n)
		for i := range list {
			list[i] = fmt.Sprintf(`"m%d":0`, i)
		}
		return "{" + strings.Join(list, ",") + "}"
	}
	keys := New(testIndex(t))

	for _, c := range []struct {
		contentType, body string
		want              bool
	}{
		{"application/json", members(maxMembers), true},
		{"application/json", members(maxMembers + 1), false},
		{"application/json", `{"a":">&` + strings.Repeat("<", maxEscaped-1) + `"}`, false},
		{"application/json", `{"ids":["A"],"id\u017f":["B"]}`, false}, // the long s folds to s
		{"Application/X-WWW-Form-Urlencoded ; charset=utf-8", `{"ids":["A"]}`, false},
		{"multipart/form-data; boundary=x", `{"ids":["A"]}`, false},
	} {
		r := request("POST", "/lookup/id", "", "Content-Type", c.contentType, "Accept", "application/json")
		if _, ok := keys.Canonical(r, []byte(c.body)); ok != c.want {
			t.Errorf("%d bytes of %s: has a key is %t, want %t", len(c.body), c.contentType, ok, c.want)
		}
	}
}

func TestOnlyTagsWithoutAValueAreOmitted(t *testing.T) {
	c, _ := New(testIndex(t)).Canonical(request("GET", "/lookup/id/A", ""), nil)
	endpoint := *c.Endpoint
	endpoint.Tags = []string{"type:{object_type}", "{id}:{format}/", "last"}
	c.Endpoint = &endpoint

	if got := strings.Join(c.Tags(), " "); got != "A:full/ last" {
		t.Errorf("got %s", got)
	}
}

func TestPatternMatchesFromTheStartOfAName(t *testing.T) {
	got := WithoutParams("x_utm_a=1&utm_a=2&ref=3&refs=4", []string{"utm_*", "ref"}, false)
	if got != "x_utm_a=1&refs=4" {
		t.Errorf("got %s", got)
	}
}
