package dashboard

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"

	"mirrornet/pkg/edge/dashboard/explorer"
	api "mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
	"mirrornet/pkg/test/kit/race"
)

// visited renders the explorer for a query. fields are pairs of header name and value.
func renderExplorer(t testing.TB, p *Pages, v status.Visit, query string, fields ...string) (string,
	*httptest.ResponseRecorder) {
	t.Helper()
	r := httptest.NewRequest(http.MethodGet, "/", nil)
	r.URL.RawQuery = query
	for i := 0; i+1 < len(fields); i += 2 {
		r.Header.Set(fields[i], fields[i+1])
	}
	w := httptest.NewRecorder()
	p.Explorer(w, r, v)
	return w.Body.String(), w
}

var sharedPages = sync.OnceValues(New)

// pages returns the Pages that all tests share.
func pages(t testing.TB) *Pages {
	t.Helper()
	p, err := sharedPages()
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// The list links to every endpoint. Each endpoint's page is small and shows its whole catalogue entry.
func TestEveryEndpoint(t *testing.T) {
	if race.Enabled {
		t.Skip("computes on one goroutine")
	}

	v, p := full(), pages(t)
	v.Catalogue = catalogue(t)
	list, w := renderExplorer(t, p, v, "page=api", "Accept-Encoding", "gzip")
	if n := len(list); n > 20_000 || w.Code != http.StatusOK {
		t.Errorf("the list: %d, %d bytes", w.Code, n)
	}
	list, _ = renderExplorer(t, p, v, "page=api")
	home := parsed(t, list)
	home.checkValid(t, "the list")
	home.with(t, "id", "search")
	for i := range v.Catalogue.Endpoints {
		e := &v.Catalogue.Endpoints[i]
		link := home.with(t, "data-endpoint", e.ID)
		href, _ := link.get("href")
		if link.Data != "a" || href != "/?endpoint="+e.ID {
			t.Errorf("%s is reached by <%s href=%q>", e.ID, link.Data, href)
		}
		small, _ := renderExplorer(t, p, v, href[2:], "Accept-Encoding", "gzip")
		if len(small) > 20_000 {
			t.Errorf("%s: %d bytes, compressed", e.ID, len(small))
		}
		body, w := renderExplorer(t, p, v, href[2:])
		if w.Code != http.StatusOK {
			t.Errorf("%s: %d", e.ID, w.Code)
		}
		d := parsed(t, body)
		d.checkValid(t, e.ID)
		words := strings.Join(strings.Fields(d.text()), " ")
		heading, _, _ := strings.Cut(e.Summary, " (")
		contains := []string{heading, strings.Join(strings.Fields(e.Description), " "),
			e.Method + " " + explorer.DisplayPath(e.Path)}
		contains = append(contains, e.Formats...)
		form := d.with(t, "id", "request")
		expect := func(key string, q apispec.Param) {
			field := form.with(t, "name", key)
			row := form.with(t, "data-field", key).text()
			for _, input := range form.with(t, "data-field", key).all("input", "value") {
				value, _ := input.get("value")
				row += " " + value
			}
			for _, example := range form.with(t, "data-field", key).all("code", "title") {
				others, _ := example.get("title")
				row += " " + others
			}
			contains = append(contains, q.Description)
			if q.Name == "id" || q.Name == "symbol" {
				q.Examples = nil // the page names those that work
			}
			for _, s := range slices.Concat([]string{q.Name, string(q.Type), q.Default}, q.Allowed, q.Aliases, q.Examples) {
				if !strings.Contains(row, s) {
					t.Errorf("%s: %q is missing from the field %s", e.ID, s, key)
				}
			}
			if _, needed := field.get("aria-required"); needed != q.Required {
				t.Errorf("%s: %s required: %v", e.ID, key, needed)
			}
			if q.Type == apispec.Enum && field.Data != "select" || q.Type == apispec.Boolean && field.Data != "select" {
				t.Errorf("%s: %s is a <%s>", e.ID, key, field.Data)
			}
		}
		for _, q := range e.Params {
			if q.In == apispec.InQuery || slices.ContainsFunc(append([]string{e.Path}, e.Aliases...), func(p string) bool {
				return !apispec.PassesOver(p) && strings.Contains(p, "{"+q.Name+"}")
			}) {
				expect(q.Name, q)
			}
		}
		if e.Body != nil {
			if batch := e.Body.ListOf; batch != "" && form.with(t, "name", "body."+batch).Data != "textarea" {
				t.Errorf("%s: the batch field is not a textarea", e.ID)
			}
			for _, q := range e.Body.Fields {
				if _, inQuery := e.Param(q.Name); !inQuery || q.Repeated {
					expect("body."+q.Name, q)
				}
			}
		}
		for _, x := range e.Examples {
			contains = append(contains, x.Target)
		}
		for _, s := range contains {
			isRefused := (e.Method == "POST" && s == "text/x-seqxml+xml") || (e.ID == "overlap_translation" && s == apispec.GFF3)
			if !strings.Contains(words, s) && !isRefused {
				t.Errorf("%s does not contain %q", e.ID, s)
			}
		}
		if got := len(d.all("a", "data-example")); got != len(e.Examples) {
			t.Errorf("%s: %d examples can be tried, of %d", e.ID, got, len(e.Examples))
		}
		for _, l := range d.with(t, "id", "code").all("", "data-language") {
			if pre := l.all("pre", ""); len(pre) != 1 || !strings.Contains(pre[0].text(), "http://europe.example.org/") {
				t.Errorf("%s: %s", e.ID, l.text())
			}
		}
	}
}

// A permalink fills in the form, the URL and the programs.
func TestPermalink(t *testing.T) {
	v, p := full(), pages(t)
	v.Catalogue = catalogue(t)
	body, w := renderExplorer(t, p, v,
		"endpoint=overlap_region&species=human&region=7:1-100&feature=gene&feature=exon&biotype=&trim_upstream=yes&nonsense=1&redirect=no&content-type=text/x-gff3")
	if w.Code != http.StatusOK {
		t.Fatal(w.Code)
	}
	d := parsed(t, body)
	var features []string
	for _, e := range d.all("input", "name") {
		name, _ := e.get("name")
		value, _ := e.get("value")
		switch name {
		case "feature":
			features = append(features, value)
		case "region":
			if value != "7:1-100" {
				t.Errorf("region %q", value)
			}
		}
	}
	if !slices.Equal(features, []string{"gene", "exon", ""}) {
		t.Errorf("features %q", features)
	}
	for name, want := range map[string]string{"trim_upstream": "1", "trim_downstream": "", "content-type": apispec.GFF3} {
		got := "nothing"
		for _, o := range d.with(t, "name", name).all("option", "selected") {
			got, _ = o.get("value")
		}
		if got != want {
			t.Errorf("%s: %q is chosen, want %q", name, got, want)
		}
	}
	const at = "/overlap/region/human/7:1-100?feature=gene&feature=exon&trim_upstream=1"
	if href, _ := d.with(t, "id", "open").get("href"); href != at+"&content-type=text/x-gff3" {
		t.Error(href)
	}
	if href, _ := d.with(t, "id",
		"permalink").get("href"); href != "http://rest.example.org/?endpoint=overlap_region&species=human&region=7:1-100&feature=gene&feature=exon&trim_upstream=1&content-type=text/x-gff3" {
		t.Error(href)
	}
	if got := d.with(t, "data-language", "curl").text(); !strings.Contains(got,
		"curl 'http://europe.example.org"+at+"' \\\n  -H 'Accept: text/x-gff3'") {
		t.Error(got)
	}
	if text := d.text(); !strings.Contains(text, "unknown parameters: nonsense.") {
		t.Error("the unknown parameter is not reported")
	}

	body, _ = renderExplorer(t, p, v, "endpoint=lookup_id_post&body.ids="+url.QueryEscape("A\nB\r\n\n C ")+
		"&body.expand=1&content-type=application/json")
	d = parsed(t, body)
	if got := d.with(t, "name", "body.ids").text(); got != "A\nB\nC" {
		t.Errorf("%q", got)
	}
	if got := d.with(t, "data-language", "python").text(); !strings.Contains(got,
		`data="{\"ids\": [\"A\", \"B\", \"C\"]}".encode()`) || !strings.Contains(got, "/lookup/id?expand=1") {
		t.Error(got)
	}
	if _, ok := d.with(t, "id", "open").get("href"); ok {
		t.Error("a POST has a link")
	}
}

// A page sends only its own example, and only if that is a cheap GET of local data.
func TestOpeningRequest(t *testing.T) {
	v := full()
	v.Catalogue = catalogue(t)
	sends := func(query string) bool {
		return new(explorer.Page).View(&v, apispec.ParseQuery("endpoint="+query)).Endpoint.Data.Opening != ""
	}
	if sends("lookup_id") {
		t.Error("the example is sent without local data")
	}

	v.Catalogue.Species = make([]apispec.Species, 1)
	for query, want := range map[string]bool{"lookup_id": true, "lookup_id&id=A": false, "lookup_id_post": false,
		"table_genes": false, "biomart_metadata": false} {
		if got := sends(query); got != want {
			t.Errorf("%s is sent: %v, want %v", query, got, want)
		}
	}
}

// Many programs cannot resolve a name below localhost, so their code has the loopback address.
func TestCodeOnLocalhost(t *testing.T) {
	v, p := full(), pages(t)
	v.Catalogue = catalogue(t)

	for base, want := range map[string]string{
		"http://r.localhost:8081":             "http://127.0.0.1:8081",
		"http://r.localhost/datasets/old":     "http://127.0.0.1/datasets/old",
		"https://r.localhost:8443":            "https://r.localhost:8443",
		"http://r.localhost.example.org:8081": "http://r.localhost.example.org:8081",
	} {
		for i := range v.Report.Regions {
			v.Report.Regions[i].URL = base
		}

		body, _ := renderExplorer(t, p, v, "endpoint=info_ping")
		expect(t, base, textOf(only(t, parsed(t, body).Node, "div", "id", "code-python")), want+"/info/ping")
	}
}

func TestRefusedFormatsAreNotOffered(t *testing.T) {
	v, p := full(), pages(t)
	v.Catalogue = catalogue(t)

	for _, c := range []struct {
		endpoint, format string
		want             bool
	}{
		{"sequence_id", "SeqXML", true}, {"sequence_id_post", "SeqXML", false}, {"sequence_region_post", "SeqXML", false},
		{"overlap_id", "GFF3", true}, {"overlap_translation", "GFF3", false},
	} {
		body, _ := renderExplorer(t, p, v, "endpoint="+c.endpoint)
		if got := strings.Contains(body, "Accept "+c.format); got != c.want {
			t.Errorf("%s offers %s: %t", c.endpoint, c.format, got)
		}
	}
}

// An invalid field shows its error message.
func TestValidation(t *testing.T) {
	v, p := full(), pages(t)
	v.Catalogue = &apispec.Catalogue{Endpoints: []apispec.Endpoint{{ID: "x", Method: "POST", Path: "/x/{id}",
		Formats: []string{apispec.JSON},
		Params: []apispec.Param{{Name: "id", In: apispec.InPath, Type: apispec.String, Required: true,
			Examples: []string{"ENSG1"}}, {Name: "n", In: apispec.InQuery, Type: apispec.Integer},
			{Name: "lax", In: apispec.InQuery, Type: apispec.Integer, Lenient: true},
			{Name: "f", In: apispec.InQuery, Type: apispec.Float}, {Name: "kind", In: apispec.InQuery, Type: apispec.Enum,
				Allowed: []string{"a", "b"}}},
		Body: &apispec.Body{ListOf: "ids", MaxItems: 2,
			Fields: []apispec.Param{{Name: "ids", Type: apispec.String, Repeated: true}}}}}}
	for query, want := range map[string]map[string]string{
		"": {},
		"&content-type=text/x-none": {"id": "Enter a value, such as ENSG1.",
			"body.ids": "Enter at least one value, one per line."},
		"&id=A&body.ids=a%0Ab%0Ac&n=1.5&lax=z&f=x&kind=c": {"body.ids": "3 entries are too many. The limit per " +
			"request is 2.", "n": "Enter a whole number.",
			"lax": "The API would misread this value. Enter a whole number.", "f": "Enter a number.",
			"kind": "Choose one of a, b."},
		"&id=A&body.ids=a&n=15&f=1e3&kind=b": {},
	} {
		body, _ := renderExplorer(t, p, v, "endpoint=x"+query)
		d := parsed(t, body)
		for _, key := range []string{"id", "n", "lax", "f", "kind", "body.ids"} {
			fault := d.with(t, "id", "f-"+key+"-fault")
			_, hidden := fault.get("hidden")
			_, marked := d.with(t, "name", key).get("aria-invalid")
			if fault.text() != want[key] || hidden != (want[key] == "") || marked == hidden {
				t.Errorf("%s: %s: %q (hidden %v, marked %v), want %q", query, key, fault.text(), hidden, marked, want[key])
			}
		}
	}
}

// A path that ends in a wildcard works like any other.
func TestWildcardPath(t *testing.T) {
	v := full()
	v.Catalogue = &apispec.Catalogue{Endpoints: []apispec.Endpoint{{ID: "x", Method: "GET", Path: "/x/{rest...}",
		Formats: []string{apispec.JSON},
		Params:  []apispec.Param{{Name: "rest", In: apispec.InPath, Type: apispec.String, Required: true}}}}}
	body, w := renderExplorer(t, pages(t), v, "endpoint=x&rest=a/b")
	if got := parsed(t, body).with(t, "id", "code-curl").text(); w.Code != http.StatusOK ||
		!strings.Contains(got, "/x/a%252Fb'") {
		t.Error(w.Code, got)
	}
}

// Search works without JavaScript.
func TestSearch(t *testing.T) {
	v, p := full(), pages(t)
	v.Catalogue = catalogue(t)
	for search, want := range map[string][]string{
		"":                   nil, // all
		"post /sequence/id":  {"sequence_id_post"},
		"/lookup/symbol":     {"lookup_symbol", "lookup_symbol_post"},
		"taxonomy_id":        {"taxonomy_id"},
		"MULTIPLE_sequences": {"sequence_id"},
		"text/x-bed":         {"overlap_id", "overlap_region", "overlap_translation"},
		"introns combined":   {"sequence_id", "sequence_id_post", "sequence_region", "sequence_region_post"},
		"BRAF":               {"lookup_symbol", "phenotype_gene", "variant_recoder", "variation_gene"},
		"nothing like it":    {},
	} {
		body, w := renderExplorer(t, p, v, "q="+url.QueryEscape(search))
		d := parsed(t, body)
		var found []string
		for _, row := range d.all("tr", "data-words") {
			if _, hidden := row.get("hidden"); !hidden {
				id, _ := row.all("a", "data-endpoint")[0].get("data-endpoint")
				found = append(found, id)
			}
		}
		_, quiet := d.with(t, "id", "nothing").get("hidden")
		if w.Code != http.StatusOK || quiet != (len(found) > 0) {
			t.Errorf("%q: %d, hidden %v", search, w.Code, quiet)
		}
		if want == nil && len(found) != len(v.Catalogue.Endpoints) {
			t.Errorf("%d are shown", len(found))
		}
		if slices.Sort(found); want != nil && !slices.Equal(found, want) && len(found)+len(want) > 0 {
			t.Errorf("%q finds %q, want %q", search, found, want)
		}
		if got, _ := d.with(t, "id", "search").get("value"); got != search {
			t.Errorf("%q was searched for, %q is shown", search, got)
		}
	}
}

// An unknown endpoint gives a 404 page with the endpoint list.
func TestUnknownEndpoint(t *testing.T) {
	v, p := full(), pages(t)
	body, w := renderExplorer(t, p, v, "endpoint=gone")
	if w.Code != http.StatusNotFound {
		t.Error(w.Code)
	}
	read(t, body).contains(t, "There is no endpoint “gone”.", "Is it alive")
	v.Catalogue = nil
	for query, want := range map[string]int{"": 200, "endpoint=ping": 404} {
		body, w := renderExplorer(t, p, v, query)
		if w.Code != want {
			t.Errorf("%q without a catalogue: %d", query, w.Code)
		}
		parsed(t, body).checkValid(t, "without a catalogue")
		read(t, body).contains(t, "has not loaded the API’s endpoint list")
	}
}

// catalogue returns the catalogue of the real API.
func catalogue(t testing.TB) *apispec.Catalogue {
	t.Helper()
	c, err := sharedCatalogue()
	if err != nil {
		t.Fatal(err)
	}
	return new(*c)
}

// No test may change the endpoints of sharedCatalogue.
var sharedCatalogue = sync.OnceValues(func() (*apispec.Catalogue, error) {
	return api.Catalogue(api.Config{Modules: all.Modules()})
})
