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
	const local, remote = "http://127.0.0.1:8000", "http://192.0.2.1:8000"
	type flags = map[string]string

	for _, test := range []struct {
		flags       flags
		http, admin string
	}{
		{flags{"origins": local}, loopbackHTTP, DefaultAdmin},
		{flags{"origins": "http://LocalHost:8000#host=a.test,http://[::1]:8000/api"}, loopbackHTTP, DefaultAdmin},
		{flags{"origins": "http://0.0.0.0:8000,http://api.localhost"}, loopbackHTTP, DefaultAdmin},
		{flags{"files": local}, loopbackHTTP, DefaultAdmin},
		{flags{"origins": local, "files": "lab=http://127.0.0.2"}, loopbackHTTP, DefaultAdmin},
		{flags{"origins": local, "listen-https-listen": "127.0.0.1:8443"}, loopbackHTTP, DefaultAdmin},

		{flags{"origins": remote}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": "http://origin:8000"}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": local + "," + remote}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": local, "files": "https://ftp.ensembl.org"}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": local, "origin-key-file": "origin.key"}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": local, "listen-https-listen": ":8443"}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": local, "listen-proxy-protocol": "10.0.0.0/8"}, DefaultHTTP, DefaultAdmin},

		{flags{"origins": local, "listen-http": ":8080"}, DefaultHTTP, DefaultAdmin},
		{flags{"origins": local, "listen-http": "0.0.0.0:8080"}, "0.0.0.0:8080", DefaultAdmin},
		{flags{"origins": local, "listen-http": "127.0.0.2:8080"}, "127.0.0.2:8080", ""},
		{flags{"origins": local, "listen-http": ":80"}, ":80", ""},
		{flags{"origins": local, "admin-listen": ""}, loopbackHTTP, ""},
		{flags{"origins": local, "admin-listen": "127.0.0.1:1"}, loopbackHTTP, "127.0.0.1:1"},
	} {
		c, err := Read("", noEnv, test.flags) // it also reports the keys and certificates that are missing here
		if c.HTTP != test.http || c.Admin != test.admin {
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
