package dashboard

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"

	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
)

// FuzzExplorer checks that any query gives a valid page and appears in it only as text.
func FuzzExplorer(f *testing.F) {
	for _, q := range []string{"", "endpoint=lookup_id", "endpoint=none", "q=sequence", "gene=%3Cimg%3E", "page=tables"} {
		f.Add(q)
	}
	v, p := full(), pages(f)
	v.Catalogue = catalogue(f)
	elements := map[string]map[string]int{} // element counts of each endpoint's default page
	count := func(t testing.TB, body string) map[string]int {
		n := map[string]int{}
		for e := range parsed(t, body).Descendants() {
			if e.Type == html.ElementNode {
				n[e.Data]++
			}
		}
		return n
	}
	countDefault := func(t testing.TB, id string) {
		body, _ := renderExplorer(t, p, v, "endpoint="+url.QueryEscape(id))
		elements[id] = count(t, body)
	}
	for _, id := range []string{"", "no such", "lookup_id", "sequence_id_post", "overlap_region"} {
		countDefault(f, id)
	}

	plain := researchQueries("x")
	plain["filtered"] = "q=x"
	for name, query := range plain {
		body, _ := renderExplorer(f, p, v, query)
		elements["page "+name] = count(f, body)
	}

	f.Fuzz(func(t *testing.T, query string) {
		body, w := renderExplorer(t, p, v, query)
		values := apispec.ParseQuery(query)
		id := values.Get("endpoint")
		if elements[id] == nil && slices.Contains(ids(v.Catalogue), id) {
			countDefault(t, id)
		}

		wanted := http.StatusOK
		if _, ok := elements[id]; !ok {
			id, wanted = "no such", http.StatusNotFound
		}

		page := research.NewView(&v, values).Page.Name
		switch {
		case page != "":
			id = "page " + page
		case id == "" && display.Clean(values.Get("q")) != "":
			id = "page filtered"
		}

		if w.Code != wanted {
			t.Fatalf("%q: %d, want %d", query, w.Code, wanted)
		}
		d := parsed(t, body)
		d.checkValid(t, query)
		got := count(t, body)
		for _, name := range []string{"script", "style", "img", "iframe", "form", "main", "title", "textarea", "select",
			"pre", "h1", "h2", "table", "link", "meta", "base", "object", "embed", "svg"} {
			if got[name] != elements[id][name] {
				t.Errorf("%q: %d of <%s>, want %d", query, got[name], name, elements[id][name])
			}
		}
		for name := range got {
			if elements["lookup_id"][name]+elements["sequence_id_post"][name]+elements["overlap_region"][name]+
				elements["no such"][name]+elements[id][name] == 0 {
				t.Errorf("%q made a <%s>", query, name)
			}
		}
		for _, a := range d.all("", "href") {
			if href, _ := a.get("href"); !strings.HasPrefix(href, "/") && !strings.HasPrefix(href, "#") &&
				!strings.HasPrefix(href, "http://") || strings.HasPrefix(href, "//") {
				t.Errorf("%q: a link to %q", query, href)
			}
		}
		for e := range d.Descendants() {
			for _, a := range e.Attr {
				if strings.HasPrefix(a.Key, "on") {
					t.Errorf("%q: <%s %s>", query, e.Data, a.Key)
				}
			}
		}
	})
}

func ids(c *apispec.Catalogue) (list []string) {
	for _, e := range c.Endpoints {
		list = append(list, e.ID)
	}
	return list
}
