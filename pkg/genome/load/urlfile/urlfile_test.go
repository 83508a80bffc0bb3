package urlfile

import (
	"path"
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for given, want := range map[string]Source{
		"https://Example.org/pub/a.vcf.gz":   {Host: "example.org", Path: "/pub/a.vcf.gz"},
		"HTTP://example.org/../../a%20b.vcf": {Host: "example.org", Path: "/a b.vcf"},
		"https://lab:secret@example.org:81/": {Host: "example.org:81", Path: "/download"},
		"https://example.org/get?key=secret": {Host: "example.org", Path: "/get", HasQuery: true},
	} {
		got, err := Parse(given)
		want.Label = got.Label
		if err != nil || got != want || strings.Contains(got.Label, "secret") {
			t.Errorf("%s gave %+v and the error %v, want %+v", given, got, err, want)
		}
	}
}

// The path of a download must stay inside its folder.
func FuzzParse(f *testing.F) {
	f.Add("https://example.org/a/%2e%2e/%2e%2e/b?c")

	f.Fuzz(func(t *testing.T, given string) {
		s, err := Parse(given)
		if err == nil && (s.Path != path.Clean("/"+s.Path) || s.Path == "/") {
			t.Errorf("%q has the path %q", given, s.Path)
		}
	})
}
