package urlpath

import (
	"net/url"
	"path"
	"strings"
	"testing"
)

var refused = map[string]bool{
	"/..": true, "/../a": true, "/a/../../b": true, "/a/..": true, `/a\..\b`: true, "/..;x/a": true, "/..?a": true,
	"/..#": true, "/..\x00.json": true, "/.. /a": true, "/.\t./a": true, "/%2e%2E/a": true, "/%252e%252e%252fa": true,
	"/%%32e./a": true, "/%zz/%2e./a": true, "/a;b/../c": true,

	"": false, "/": false, "/.": false, "/./a": false, "/...": false, "/..a": false, "/a..": false, "/.;./a": false,
	"/sequence/region/human/X:1..100": false, "/ENSG01.2": false, "/100%": false, "/%2": false,
}

func TestHasParentSegment(t *testing.T) {
	for decoded, want := range refused {
		if got := HasParentSegment(decoded); got != want {
			t.Errorf("%q: %t", decoded, got)
		}
	}
}

// An accepted path stays below its prefix, however often it is decoded.
func FuzzHasParentSegment(f *testing.F) {
	for seed := range refused {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, sent string) {
		if HasParentSegment(sent) {
			return
		}

		read := sent
		for range 4 {
			if resolved := path.Clean("/api/" + read); !strings.HasPrefix(resolved+"/", "/api/") {
				t.Fatalf("%q leads to %q", sent, resolved)
			}
			read, _ = url.PathUnescape(read)
		}
	})
}
