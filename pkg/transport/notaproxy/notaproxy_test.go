package notaproxy

import (
	"io"
	"net/http"
	"net/url"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// requestFor has a URL and a Host that differ from the target, as HTTP/2 and HTTP/3 allow.
func requestFor(target string) *http.Request {
	return &http.Request{Method: http.MethodGet, RequestURI: target, Host: "h.test", URL: &url.URL{Host: "h.test"}}
}

func answering(status int, body string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	})
}

func TestCheck(t *testing.T) {
	const e105, grch37, answered = "http://e105.ensembl.org/", "https://grch37.ensembl.org/", 0

	releases := func(main string, others ...string) Server {
		return Server{Catalogue: &apispec.Catalogue{Release: main, OtherReleases: others}, Handler: answering(400, "{}")}
	}
	withHuman := func(assembly string) Server {
		s := releases("105")
		s.Handler = answering(200, `{"default_coord_system_version": "`+assembly+`"}`)
		return s
	}

	for name, c := range map[string]struct {
		target string
		server Server
		want   int
	}{
		"beside a lab's genome":  {e105, releases("105", apispec.NoRelease), answered},
		"beside another release": {e105, releases("105", "116"), http.StatusMisdirectedRequest},
		"only a lab's genome":    {e105, releases(apispec.NoRelease), http.StatusMisdirectedRequest},
		"the archive's assembly": {e105, withHuman("GRCh38"), answered},
		"another assembly":       {e105, withHuman("GRCh37"), http.StatusMisdirectedRequest},
		"no catalogue":           {e105, Server{}, http.StatusMisdirectedRequest},
		"a division's month":     {"http://feb2023-plants.ensembl.org/", releases("116"), http.StatusMisdirectedRequest},
		"a division's archive":   {"http://eg52-plants.ensembl.org/", releases("116"), http.StatusMisdirectedRequest},
		"no host":                {"*", Server{}, answered},

		"GRCh37":   {grch37, Server{Handler: answering(200, `{"default_coord_system_version": "GRCh37"}`)}, answered},
		"no human": {grch37, Server{Handler: answering(400, `{"error": "GRCh37"}`)}, http.StatusMisdirectedRequest},
		"outage":   {grch37, Server{Handler: answering(502, "")}, http.StatusServiceUnavailable},
	} {
		got := answered
		if refusal := c.server.Check(requestFor(c.target)); refusal != nil {
			got = refusal.Status
		}
		if got != c.want {
			t.Errorf("%s: %s is refused with %d, want %d", name, c.target, got, c.want)
		}
	}
}

func FuzzEveryPromiseIsKept(f *testing.F) {
	for _, name := range []string{"grch37.archive", "e98.rest", "eg63-fungi.archive", "Feb2014.rest", "plants"} {
		f.Add(name)
	}

	server := Server{Catalogue: &apispec.Catalogue{Release: "1"}, Handler: answering(200, "{}")}

	f.Fuzz(func(t *testing.T, name string) {
		host := name + ".ensembl.org"
		promise, _ := apispec.PromiseOf(host)

		isPinned := promise.GRCh37 || promise.Release != 0
		if server.Check(requestFor("http://"+host+"/")) == nil && isPinned {
			t.Errorf("%s is answered from other data, want a refusal", host)
		}
	})
}
