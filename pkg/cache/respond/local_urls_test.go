package respond

import (
	"net/http"
	"net/url"
	"strings"
	"testing"
)

func TestLocalURLs(t *testing.T) {
	for _, tc := range []struct{ base, field, value, want string }{
		{"http://api:8000", "Location", "http://api:8000/new?a=1#b", "/new?a=1#b"},
		{"http://api:8000", "Location", "HTTP://API:8000/New", "/New"},
		{"http://api:8000", "Location", "http://api:8000", "/"},
		{"http://api:8000", "Location", "http://api:8000?a=1", "/?a=1"},
		{"http://api:8000", "Location", "//api:8000/new", "/new"},
		{"http://api:8000", "Location", "http://user:word@api:8000/new", "/new"},
		{"http://api:8000", "Location", "http://api:8000/100%/a b/%2F", "/100%/a b/%2F"},
		{"http://api", "Location", "http://api:80/new", "/new"},
		{"http://api:80", "Location", "http://api/new", "/new"},
		{"https://api", "Location", "https://api:443/new", "/new"},
		{"http://[::1]:8000", "Location", "http://[0:0:0:0:0:0:0:1]:8000/new", "/new"},
		{"http://[::1]:8000", "Location", "http://[::1]:8000/new", "/new"},

		// Another scheme, host or port is another origin.
		{"http://api:8000", "Location", "https://api:8000/new", "https://api:8000/new"},
		{"http://api", "Location", "https://api/new", "https://api/new"},
		{"https://api", "Location", "http://api:443/new", "http://api:443/new"},
		{"http://api:8000", "Location", "http://api/new", "http://api/new"},
		{"http://api:8000", "Location", "http://api:8000@evil/new", "http://api:8000@evil/new"},
		{"http://api:8000", "Location", "//cdn/new", "//cdn/new"},
		{"http://api:8000", "Location", "mailto:a@api", "mailto:a@api"},
		{"http://api:8000", "Location", "", ""},

		// A path with two slashes at its beginning must not become a host.
		{"http://api:8000", "Location", "http://api:8000//evil/new", "/.//evil/new"},
		{"http://api:8000", "Location", `http://api:8000/\evil/new`, `/./\evil/new`},
		{"http://api:8000", "Location", "/new", "/new"},
		{"http://api:8000", "Location", "../new", "../new"},

		// An origin below a path.
		{"http://api/pre", "Location", "http://api/pre/new", "/new"},
		{"http://api/pre", "Location", "/pre/new", "/new"},
		{"http://api/pre/", "Location", "/pre/new?a=/pre/", "/new?a=/pre/"},
		{"http://api/pre", "Location", "/pre", "/"},
		{"http://api/pre", "Location", "/pre?a=1", "/?a=1"},
		{"http://api/pre", "Location", "new", "new"},
		{"http://api/pre", "Location", "?a=1", "?a=1"},
		{"http://api/pre", "Location", "http://api/other", "http://api/other"},
		{"http://api/pre", "Location", "http://api/prefix/new", "http://api/prefix/new"},
		{"http://api/pre", "Location", "/other", "http://api/other"},
		{"http://api/pre", "Location", "/pre/../other", "http://api/pre/../other"},
		{"http://api/pre", "Location", "/pre//evil/new", "/.//evil/new"},

		{"http://api/pre", "Content-Location", "http://api/pre/item/1", "/item/1"},
		{"http://api/pre", "Link", `<http://api/pre/items?page=2>; rel="next", </pre/items?page=9>; rel=last`,
			`</items?page=2>; rel="next", </items?page=9>; rel=last`},
		{"http://api", "Link", `<https://else/>; title="a <http://api/x> \" <http://api/y>", <http://api/z>`,
			`<https://else/>; title="a <http://api/x> \" <http://api/y>", </z>`},
		{"http://api", "Link", `<http://api/x`, `<http://api/x`},
		{"http://api", "Refresh", "5", "5"},
		{"http://api", "Refresh", "5; url=http://api/new", "5; url=/new"},
		{"http://api", "Refresh", "0;URL = 'http://api/new'", "0;URL = '/new'"},
		{"http://api", "Refresh", `0, "http://api/new"; x`, `0, "/new"; x`},
		{"http://api", "Refresh", "0; url=https://else/", "0; url=https://else/"},
		{"http://api/pre", "Set-Cookie", "a=/pre; path=/pre/x; HttpOnly", "a=/pre; path=/x; HttpOnly"},
		{"http://api/pre", "Set-Cookie", "a=b; Path=/pre", "a=b; Path=/"},
		{"http://api/pre", "Set-Cookie", "a=b; Path=/prefix; Secure", "a=b; Path=/prefix; Secure"},
		{"http://api/pre", "Set-Cookie", "a=b; Path=/", "a=b; Path=/"},
	} {
		base, err := url.Parse(tc.base)
		if err != nil {
			t.Fatal(err)
		}
		h := http.Header{tc.field: {tc.value}}
		LocalURLs(h, base)
		if got := h.Get(tc.field); got != tc.want {
			t.Errorf("%s, %s %q: %q, want %q", tc.base, tc.field, tc.value, got, tc.want)
		}
	}
}

// A rewritten URL must lead to this server in every URL parser.
func FuzzLocalURLs(f *testing.F) {
	for _, s := range []string{"http://api/pre//x", "/pre/\\x", "5;url='http://api/pre", `<http://api/pre/x>; a="\`,
		"a=b; path=/pre", "http://api/pre/../x"} {
		f.Add(s)
	}
	base := &url.URL{Scheme: "http", Host: "api", Path: "/pre"}
	f.Fuzz(func(t *testing.T, value string) {
		for _, name := range []string{"Location", "Link", "Refresh", "Set-Cookie"} {
			h := http.Header{name: {value}}
			LocalURLs(h, base)
			got := h.Get(name)
			if name == "Location" && got != value && (strings.HasPrefix(got, "//") || strings.HasPrefix(got, `/\`)) {
				t.Errorf("%q became %q, which names a host", value, got)
			}
			if strings.ContainsAny(got, "\r\n") && !strings.ContainsAny(value, "\r\n") {
				t.Errorf("%q became %q", value, got)
			}
		}
	})
}

func TestWithPathPrefix(t *testing.T) {
	for _, tc := range []struct{ field, value, want string }{
		{"Location", "/new?a=1", "/p/new?a=1"},
		{"Location", "new", "new"},
		{"Location", "//cdn/new", "//cdn/new"},
		{"Location", "https://else/new", "https://else/new"},
		{"Link", `</a>; title="</b>", <https://else/c>`, `</p/a>; title="</b>", <https://else/c>`},
		{"Refresh", "5; url=/new", "5; url=/p/new"},
		{"Set-Cookie", "a=/; Path=/", "a=/; Path=/p"},
		{"Set-Cookie", "a=1; Path=/shop; Secure", "a=1; Path=/p/shop; Secure"},
		{"X-Other", "/new", "/new"},
	} {
		stored := http.Header{tc.field: {tc.value}}

		if got := WithPathPrefix(stored, "/p").Get(tc.field); got != tc.want {
			t.Errorf("%s: %s: got %s, want %s", tc.field, tc.value, got, tc.want)
		}
		if got := stored.Get(tc.field); got != tc.value {
			t.Errorf("%s: the argument has changed to %s", tc.field, got)
		}
	}
}
