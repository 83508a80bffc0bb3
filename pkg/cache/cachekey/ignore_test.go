package cachekey_test

import (
	"maps"
	"net/url"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/cache/cachekey"
)

var tracking = []string{"utm_*", "_"}

func TestWithoutParams(t *testing.T) {
	for _, c := range []struct{ query, plain, withSemicolons string }{
		{"utm_a=1", "", ""},
		{"utm_a&b=%7e&_=1&a=2&utm_a=3", "b=%7e&a=2", "b=%7e&a=2"},
		{"utm%5Fa=1&a=utm_b&_a&UTM_a", "a=utm_b&_a&UTM_a", "a=utm_b&_a&UTM_a"},
		{"&a&&%zz&", "&a&&%zz&", "&a&&%zz&"},
		{"utm_a=1;id=5", "utm_a=1;id=5", "id=5"},
		{"a=1;utm_a=1&b", "a=1;utm_a=1&b", "a=1&b"},
	} {
		for semicolons, want := range map[bool]string{false: c.plain, true: c.withSemicolons} {
			if got := cachekey.WithoutParams(c.query, tracking, semicolons); got != want {
				t.Errorf("%q, semicolons %v: got %q, want %q", c.query, semicolons, got, want)
			}
		}
	}
}

func FuzzWithoutParams(f *testing.F) {
	f.Add("a=1&utm%5fb=2&&_&a=3;b")
	f.Fuzz(func(t *testing.T, query string) {
		want, _ := url.ParseQuery(query)
		maps.DeleteFunc(want, func(name string, _ []string) bool { return name == "_" || strings.HasPrefix(name, "utm_") })
		if got, _ := url.ParseQuery(cachekey.WithoutParams(query, tracking, false)); !reflect.DeepEqual(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	})
}
