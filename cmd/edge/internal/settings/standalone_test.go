package settings

import (
	"fmt"
	"strings"
	"testing"
)

func TestNodeName(t *testing.T) {
	for hostname, want := range map[string]string{
		"Web-01.Example.ORG.":   "web-01.example.org",
		"Zoë's MacBook (2)":     "zo-s-macbook-2",
		"3f2a9c01d4e5":          "edge-3f2a9c01d4e5",
		"":                      "edge",
		strings.Repeat("a", 70): strings.Repeat("a", 64),
	} {
		if got := NodeName(hostname); got != want {
			t.Errorf("NodeName(%q) = %q, want %q", hostname, got, want)
		}
	}
}

func TestStandaloneListeners(t *testing.T) {
	for _, test := range []struct{ flag, value, http, admin string }{
		{"catalogue", "none", DefaultHTTP, DefaultAdmin},
		{"admin-listen", "", DefaultHTTP, ""},
		{"admin-listen", "127.0.0.1:1", DefaultHTTP, "127.0.0.1:1"},
		{"listen-http", ":80", ":80", ""},
	} {
		c, err := Read("", noEnv, map[string]string{"origins": "http://127.0.0.1:8000", test.flag: test.value})
		if err != nil || c.HTTP != test.http || c.Admin != test.admin {
			t.Errorf("%+v: http %q, admin %q, %v", test, c.HTTP, c.Admin, err)
		}
	}
}

func TestACMENeedsRegionFiles(t *testing.T) {
	_, err := Read("", func(string) (string, bool) { return "", false },
		map[string]string{"origins": "http://127.0.0.1:8000", "listen-https-acme-email": "ops@example.test"})
	if !strings.Contains(fmt.Sprint(err), "regions: is required with listen.https.acme") {
		t.Errorf("the error does not name regions: %v", err)
	}
}
