package dashboard

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

func request(method string) *http.Request {
	r := httptest.NewRequest(method, "http://from-the-request.example/?x=from-the-request", nil)
	r.Header.Set("X-Forwarded-Host", "from-the-request.example")
	return r
}

func render(t *testing.T, method string, show func(*Pages, http.ResponseWriter, *http.Request)) *http.Response {
	t.Helper()
	p := pages(t)
	w := httptest.NewRecorder()
	show(p, w, request(method))
	return w.Result()
}

func body(t *testing.T, show func(*Pages, http.ResponseWriter, *http.Request)) string {
	t.Helper()
	r := render(t, http.MethodGet, show)
	b, err := io.ReadAll(r.Body)
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	if ct := r.Header.Get("Content-Type"); r.StatusCode != http.StatusOK || ct != "text/html; charset=utf-8" {
		t.Fatalf("%s, %s", r.Status, ct)
	}
	if strings.Contains(text, "from-the-request") {
		t.Error("the page echoes the request")
	}
	return text
}

func homePage(h status.Visit) func(*Pages, http.ResponseWriter, *http.Request) {
	return func(p *Pages, w http.ResponseWriter, r *http.Request) { p.Explorer(w, r, h) }
}

func networkPage(v status.Visit) func(*Pages, http.ResponseWriter, *http.Request) {
	return func(p *Pages, w http.ResponseWriter, r *http.Request) { p.Network(w, r, v) }
}

var noon = time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)

// full returns the visit of a client in Tokyo to the region europe.
func full() status.Visit {
	lastOK := noon.Add(-3 * time.Second)
	return status.Visit{
		Report: status.Report{Node: "europe-1", Region: "europe", Version: "v1", Time: noon,
			Started: noon.Add(-time.Hour), State: "serving",
			Revision: "r2", Canonical: []string{"http://rest.example.org"}, Home: "europe",
			Catalogue: &status.Catalogue{Title: "API", Hash: "c0ffee", Release: "115", Endpoints: 2},
			Regions: []status.Region{
				{Name: "asia", Title: "Asia Pacific (Singapore)", URL: "http://asia.example.org", Host: "asia.example.org",
					State: "serving", Why: "2 of its nodes serving", Nodes: 2, RTT: 161.27},
				{Name: "europe", Title: "Europe (Hinxton)", URL: "http://europe.example.org", Host: "europe.example.org",
					State: "serving", Why: "this one", Nodes: 1},
				{Name: "useast", Title: "US East", URL: "http://useast.example.org", Host: "useast.example.org",
					State: "unreachable", Why: "none of its nodes serving"}},
			Nodes: []status.Node{{Name: "asia-1", Region: "asia", Membership: "alive", State: "serving", Revision: "r1",
				Since: noon.Add(-5 * time.Minute), RTT: 161.27},
				{Name: "europe-1", Region: "europe", Membership: "alive", State: "serving", Revision: "r2",
					Since: noon.Add(-time.Hour), Self: true}},
			Origins: []status.Origin{{Order: 1, State: "serving", Release: "115", LastOK: &lastOK},
				{Order: 2, State: "unreachable"}}},
		Decision: status.Explanation{Action: "redirect", Region: "asia", Nearest: "asia",
			Reason: "asia is the nearest region",
			Place:  status.Place{City: "Tokyo", Country: "JP"},
			Candidates: []status.Candidate{{Region: "asia", Serving: true, Chosen: true, DistanceKm: new(5315.2),
				Reason: "chosen by its rule"},
				{Region: "europe", Serving: true, DistanceKm: new(9493.4), Reason: "farther"},
				{Region: "useast", Reason: "unreachable"}}},
		StayURL: "http://rest.example.org/?redirect=no",
		Catalogue: &apispec.Catalogue{Endpoints: []apispec.Endpoint{
			{ID: "ping", Group: "Information", Method: "GET", Path: "/info/{what}", Summary: "Is it alive",
				Examples: []apispec.Example{{Target: "/info/ping?a=b&c=d", ContentType: "application/json"}}},
			{ID: "many", Group: "Lookup", Method: "POST", Path: "/lookup/id", Summary: "Many at once",
				Examples: []apispec.Example{{Target: "/lookup/id", Body: `{"ids":["ENSG1"]}`}}}}},
	}
}

// Every page shows a banner when the API serves sample data.
func TestSampleData(t *testing.T) {
	pages := map[string]func(status.Visit) func(*Pages, http.ResponseWriter, *http.Request){
		"explorer": homePage, "network": networkPage,
		"operators": func(v status.Visit) func(*Pages, http.ResponseWriter, *http.Request) {
			return func(p *Pages, w http.ResponseWriter, r *http.Request) { p.Operators(w, r, v, status.Operators{}) }
		},
	}
	for name, show := range pages {
		for _, data := range []string{"", apispec.SampleData} {
			v := full()
			v.Catalogue.Data = data
			if shown := strings.Contains(body(t, show(v)),
				"Sample data, not for research."); shown != (data == apispec.SampleData) {
				t.Errorf("%s with data %q: the banner is there: %v", name, data, shown)
			}
		}
	}
}

// Pages may load files only from this node and may connect only to the regions.
func TestPolicy(t *testing.T) {
	w := render(t, http.MethodGet, homePage(full()))
	const regions = " http://asia.example.org http://europe.example.org http://useast.example.org"
	const want = "default-src 'self'; connect-src 'self'" + regions +
		"; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'self'" + regions
	if got := w.Header.Get("Content-Security-Policy"); got != want {
		t.Errorf("%s\nwant %s", got, want)
	}
	if got := policy([]status.Region{{URL: "https://x;script-src *"}, {URL: "javascript:alert(1)"},
		{URL: "https://a.example/b"}}); strings.Contains(got, "script-src") || !strings.Contains(got, "https://a.example;") {
		t.Error(got)
	}
}

// A node with an empty report still renders valid pages.
func TestEmpty(t *testing.T) {
	for name, show := range map[string]func(*Pages, http.ResponseWriter,
		*http.Request){"explorer": homePage(status.Visit{}), "network": networkPage(status.Visit{})} {
		p := read(t, body(t, show))
		p.lacks(t, "Go to", "Stay on", "<nil>", "%!", "0001-01-01")
		for _, l := range p.links {
			if !strings.HasPrefix(l, "/") && !strings.HasPrefix(l, "#") {
				t.Errorf("%s: a link to %q without a map", name, l)
			}
		}
	}
}

// Data is always escaped: it creates no element and no javascript: link.
func TestEscaped(t *testing.T) {
	const bad = `</style></script><script>alert(1)</script><img src=x onerror="alert(1)">'"&`
	km := 1.0
	at := noon
	h := status.Visit{
		Report: status.Report{Node: bad, Region: bad, Version: bad, Time: noon, State: bad, Revision: bad,
			Canonical: []string{bad}, Home: bad, Isolated: true,
			Catalogue: &status.Catalogue{Title: bad, Hash: bad, Release: bad},
			Regions: []status.Region{{Name: bad, Title: bad, URL: "javascript:alert(1)//", Host: bad, State: bad, Why: bad},
				{Name: "x", Title: bad, URL: bad, Host: bad, State: bad, Why: bad}},
			Nodes:   []status.Node{{Name: bad, Region: bad, Membership: "alive", State: bad, Revision: "other" + bad}},
			Origins: []status.Origin{{Order: 1, State: bad, Release: bad, LastOK: &at}}},
		Decision: status.Explanation{Nearest: "x", Reason: bad, Place: status.Place{City: bad, Country: bad},
			Candidates: []status.Candidate{{Region: bad, Reason: bad, DistanceKm: &km, Chosen: true},
				{Region: "x", Reason: bad, DistanceKm: &km}}},
		StayURL: "javascript:alert(1)",
		Catalogue: &apispec.Catalogue{Endpoints: []apispec.Endpoint{
			{Group: bad, Method: "GET", Path: bad, Summary: bad,
				Examples: []apispec.Example{{Target: "javascript:alert(1)", ContentType: bad}, {Target: bad}}},
			{Group: bad, Method: bad, Path: bad, Summary: bad, Examples: []apispec.Example{{Target: bad, Body: bad}}}}},
	}
	plain := strings.Join(strings.Fields(bad), " ")
	h.Catalogue.Endpoints = append(h.Catalogue.Endpoints, apispec.Endpoint{ID: bad, Group: bad, Method: "POST",
		Path: "/{" + bad + "}", Aliases: []string{bad}, Summary: bad, Description: bad, Formats: []string{bad},
		Params: []apispec.Param{{Name: bad, In: apispec.InQuery, Type: apispec.Enum, Required: true, Default: bad,
			Allowed: []string{bad}, Aliases: []string{bad}, Description: bad, Examples: []string{bad}},
			{Name: bad, In: bad, Type: bad}},
		Body: &apispec.Body{ListOf: bad, Fields: []apispec.Param{{Name: bad, Type: bad, Description: bad}}},
		Examples: []apispec.Example{{Target: bad, ContentType: bad, Body: bad},
			{Target: "javascript:alert(1)", ContentType: bad}}})
	endpoint := func(p *Pages, w http.ResponseWriter, r *http.Request) {
		q := url.QueryEscape(bad)
		r.URL.RawQuery = "endpoint=" + q + "&" + q + "=" + q + "&body." + q + "=" + q + "&content-type=" + q + "&q=" + q +
			"&other" + q + "=" + q
		p.Explorer(w, r, h)
	}
	for name, show := range map[string]func(*Pages, http.ResponseWriter, *http.Request){"home": homePage(h),
		"endpoint": endpoint, "network": networkPage(h)} {
		p := read(t, body(t, show))
		scripts := map[string]int{"endpoint": 2}[name]
		if p.elems["script"] != max(scripts, 1) || p.elems["img"] != 0 || p.elems["style"] != 0 || p.elems["main"] != 1 {
			t.Errorf("%s: data became elements: %v", name, p.elems)
		}
		if n := strings.Count(p.text, plain); n < 4 {
			t.Errorf("%s: %d of the texts are shown as they are:\n%s", name, n, p.text)
		}
		for _, l := range p.links {
			if strings.HasPrefix(strings.ToLower(strings.TrimSpace(l)), "javascript:") {
				t.Errorf("%s: script link: %s", name, l)
			}
		}
	}
}

func TestHead(t *testing.T) {
	for name, show := range map[string]func(*Pages, http.ResponseWriter, *http.Request){"home": homePage(full()),
		"network": networkPage(full())} {
		get, head := render(t, http.MethodGet, show), render(t, http.MethodHead, show)
		if b, err := io.ReadAll(head.Body); err != nil || len(b) != 0 {
			t.Errorf("%s: HEAD has a body of %d bytes, %v", name, len(b), err)
		}
		if n := head.Header.Get("Content-Length"); n != get.Header.Get("Content-Length") || n == "" || n == "0" ||
			head.StatusCode != http.StatusOK {
			t.Errorf("%s: HEAD %d %v, GET %v", name, head.StatusCode, head.Header, get.Header)
		}
	}
}
