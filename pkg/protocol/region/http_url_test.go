package region

import (
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
)

func parseURLs(url, httpURL string) (Region, error) {
	const file = "url: %s\nhttp_url: %s\nlocation: {lat: 1, lon: 103}\n"
	return ParseRegion("asia", "asia.yaml", fmt.Appendf(nil, file, url, httpURL))
}

func TestInvalidHTTPURL(t *testing.T) {
	for _, c := range [][3]string{
		{"http://a.test", "http://a.test:81", "write url: https://a.test"},
		{"https://a.test", "https://a.test:81", "is not an http URL"},
		{"https://a.test", "http://b.test", "must have the hostname of url"},
		{"https://a.test", "http://a.test/x", "more than scheme"},
	} {
		if _, err := parseURLs(c[0], c[1]); !strings.Contains(fmt.Sprint(err), c[2]) {
			t.Errorf("%q: %v", c, err)
		}
	}
}

func TestAnnouncedHTTPURL(t *testing.T) {
	asia, err := parseURLs("https://asia.x.test", "HTTP://Asia.x.test:80/")
	if err != nil {
		t.Fatal(err)
	}
	var fields map[string]any
	if err := yaml.Load([]byte(asia.Text()), &fields); err != nil || fields["http_url"] != nil {
		t.Errorf("a released node would reject %v: %v", fields, err)
	}
	for _, c := range []struct{ file, patterns, want, note string }{
		{"europe", "https://*.x.test http://*.x.test", "http://asia.x.test", "[]"},
		{"europe", "https://*.x.test", "https://asia.x.test", "is ignored"},
		{"asia", "", "https://asia.x.test", "takes precedence: http_url]"},
	} {
		local := Region{Name: Name(c.file), URL: "https://" + c.file + ".x.test", Location: asia.Location}
		m, err := NewMap(Network{Canonical: []string{"https://x.test"}, Home: local.Name,
			Announced: Announced{URLs: strings.Fields(c.patterns)}}, local)
		if err != nil {
			t.Fatal(err)
		}
		m, outcomes := Overlay(m, []Announcement{{"asia-1", "asia", asia.Text()}})
		r, _ := m.Region("asia")
		if r.URLFor("http") != c.want || r.URLFor("https") != asia.URL ||
			!strings.Contains(fmt.Sprint(outcomes[0].Notes), c.note) {
			t.Errorf("%v: %s, %v", c, r.URLFor("http"), outcomes)
		}
	}
}
