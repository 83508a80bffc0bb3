package redact

import (
	"errors"
	"fmt"
	"io"
	"net/url"
	"strings"
	"testing"
)

func TestText(t *testing.T) {
	for text, want := range map[string]string{
		`Get "https://me:hush@a.test/x": EOF`: `Get "https://xxxxx@a.test/x": EOF`,
		"http://hush@a.test and more":         "http://xxxxx@a.test and more",
		"ftp://me:hu/s@h#1@a.test/":           "ftp://xxxxx@a.test/",
		"mysql://me:1234@db/":                 "mysql://xxxxx@db/",
		"--dsn=me:hush@tcp(db:3306)/":         "--dsn=xxxxx@tcp(db:3306)/",
		`unknown command "mnjoin1-hushhush"`:  `unknown command "mnjoin1-xxxxx"`,
	} {
		if got := Text(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}

	for _, text := range []string{
		"write user@tcp(host:3306)/ or mysql://user@host:3306/", "http://a.test:80/x@y?z=1", "http://[::1]:80/@",
		"ops@example.org",
	} {
		if got := Text(text); got != text {
			t.Errorf("%s became %s", text, got)
		}
	}
}

func TestURL(t *testing.T) {
	for text, want := range map[string]string{
		"http://a.test/x":            "http://a.test/x",
		"http://me:hu sh@a.test?k=1": "http://xxxxx@a.test?xxxxx",
		"me:hush@a.test":             "xxxxx@a.test",
		"http://me:hu?sh@a.test":     "http://xxxxx",
	} {
		if got := URL(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func FuzzError(f *testing.F) {
	f.Add("me", `a/b@"c`)
	f.Fuzz(func(t *testing.T, user, extra string) {
		if strings.Contains(user+extra, "hush") {
			t.Skip()
		}

		u := url.URL{Scheme: "https", User: url.UserPassword(user, extra+"hush"), Host: "a.test", Path: "/x",
			RawQuery: url.Values{"key": {extra + "hush"}}.Encode()}

		err := Error(fmt.Errorf("%s: %w", &u, io.EOF))
		if strings.Contains(err.Error(), "hush") || !errors.Is(err, io.EOF) {
			t.Error(err)
		}
	})
}
