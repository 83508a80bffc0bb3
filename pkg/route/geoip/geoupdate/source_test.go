package geoupdate

import (
	"strings"
	"testing"
)

func TestParseSource(t *testing.T) {
	for _, test := range []struct{ text, name, url, problem string }{
		{text: ""},
		{text: "Off"},
		{"DB-IP", "dbip", "https://download.db-ip.com/free/dbip-city-lite-1999-02.mmdb.gz", ""},
		{"dbip-country", "dbip-country", "https://download.db-ip.com/free/dbip-country-lite-1999-02.mmdb.gz", ""},
		{"https://u:secret@a.test:8443/{year}/{month}?secret", "https://a.test:8443",
			"https://u:secret@a.test:8443/1999/02?secret", ""},
		{"https://a.test/@scope/a.mmdb", "https://a.test", "https://a.test/@scope/a.mmdb", ""},
		{text: "true", problem: `"true" is not a source`},
		{text: "maxmind", problem: "needs an account"},
		{text: "a.test/secret", problem: "not an http or https URL"},
		{text: "ftp://u:secret@a.test/", problem: "not an http or https URL"},
		{text: "https://u:secret%@a.test/", problem: "not an http or https URL"},
		{text: "https://secret:12/34@a.test/", problem: "%2F"},
		{text: "https://a.test/{day}?secret", problem: "unknown placeholder"},
	} {
		source, err := ParseSource(test.text)
		problem := ""
		if err != nil {
			problem = err.Error()
		}

		if (problem == "") != (test.problem == "") || !strings.Contains(problem, test.problem) {
			t.Errorf("%s: error %q, want %q", test.text, problem, test.problem)
		}
		if strings.Contains(problem, "secret") {
			t.Errorf("%s: the error reveals credentials: %s", test.text, problem)
		}
		if source.String() != test.name || source.url(february) != test.url {
			t.Errorf("%s: %s at %s, want %s at %s", test.text, source, source.url(february), test.name, test.url)
		}
	}
}
