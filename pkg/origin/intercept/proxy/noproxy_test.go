package proxy

import (
	"slices"
	"testing"
)

func isDirect(list, name, port string) bool {
	return slices.ContainsFunc(parseExceptions(list), func(e exception) bool { return e.covers(name, port) })
}

func TestExceptions(t *testing.T) {
	for _, test := range []struct {
		list, name string
		want       bool
	}{
		{"", "example.com", false},
		{"*", "192.0.2.1", true},
		{"a, Example.COM.", "www.example.com", true},
		{"*.example.com", "www.example.com", true},
		{"example.com", "badexample.com", false},
		{"example.com:443", "example.com", true},
		{"example.com:80", "example.com", false},
		{"192.0.2.0/24", "192.0.2.7", true},
		{"192.0.2.0/24", "192.0.3.7", false},
		{"[::1]:443", "::1", true},
		{"::1", "::1", true},
	} {
		if got := isDirect(test.list, test.name, "443"); got != test.want {
			t.Errorf("no_proxy=%s: port 443 of %s is direct: %t, want %t", test.list, test.name, got, test.want)
		}
	}
}

func TestNoProxyLosesOnlyEnsembl(t *testing.T) {
	const list = "localhost, .ENSEMBL.org,rest.ensembl.org:443,*,.org,sembl.org,10.0.0.0/8,notensembl.org"
	const want = "localhost,10.0.0.0/8,notensembl.org"

	if got := NoProxy(list); got != want {
		t.Errorf("NoProxy(%q) = %q, want %q", list, got, want)
	}
}

func FuzzNoProxy(f *testing.F) {
	f.Add("*, .org,[::1]:80 rest.ensembl.org.:443")

	f.Fuzz(func(t *testing.T, list string) {
		if kept := NoProxy(list); isDirect(kept, "rest.ensembl.org", "443") {
			t.Errorf("NoProxy(%q) = %q, which leads past the proxy", list, kept)
		}
	})
}
