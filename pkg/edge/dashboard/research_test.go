package dashboard

import (
	"encoding/json"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/edge/dashboard/research"
)

// researchQueries returns a query for each page of package research, by its name.
func researchQueries(subject string) map[string]string {
	rest := "=" + url.QueryEscape(subject) + "&species=" + url.QueryEscape(subject)
	queries := map[string]string{}

	for _, name := range []string{"find", "gene", "variant", "interval"} {
		queries[name] = name + rest
	}
	for _, name := range []string{"annotate", "tables"} {
		queries[name] = "page=" + name + "&other" + rest
	}
	return queries
}

// assetsOf returns the names of the style sheets and scripts that a page loads at once.
func assetsOf(d document) (names []string) {
	for _, e := range slices.Concat(d.all("link", "href"), d.all("script", "src")) {
		if rel, _ := e.get("rel"); rel == "canonical" {
			continue
		}

		href, _ := e.get("href")
		src, _ := e.get("src")
		_, name, _ := strings.Cut(strings.TrimPrefix(href+src, AssetPath), "/")
		names = append(names, name)
	}
	return names
}

func TestQuerySelectsPage(t *testing.T) {
	p, v := pages(t), full()
	v.Catalogue = catalogue(t)

	for query, script := range map[string]string{
		"":                           "shared/find-box.js",
		"gene=+&species=human":       "research/moved.js",
		"page=unknown":               "research/moved.js",
		"q=lookup":                   "explorer/search.js",
		"endpoint=lookup_id&gene=X":  "explorer/explorer.js",
		"gene=BRAF":                  "research/gene.js",
		"page=Annotate":              "annotate/annotate.js",
		"page=tables&interval=1:1-2": "tables/tables.js",
	} {
		page, w := renderExplorer(t, p, v, query)
		if loaded := assetsOf(parsed(t, page)); w.Code != http.StatusOK || !slices.Contains(loaded, script) {
			t.Errorf("%q: status %d with %q, want %s", query, w.Code, loaded, script)
		}
	}
}

func TestOtherAPIHasNoResearchPages(t *testing.T) {
	page, _ := renderExplorer(t, pages(t), full(), "gene=BRAF")

	read(t, page).contains(t, "Find an endpoint")
	read(t, page).lacks(t, "Look up genes", "Annotate")
}

// Each page is valid, keeps markup as text, and links only within its dataset.
func TestResearchPages(t *testing.T) {
	const markup = `</script><img src=x onerror="alert(1)">'"&`

	p, v := pages(t), full()
	v.Catalogue, v.Prefix = catalogue(t), "/datasets/e110"

	queries := researchQueries(markup)
	if len(queries) != len(research.Pages) {
		t.Errorf("%d of %d pages are tested", len(queries), len(research.Pages))
	}
	queries["home"] = "species=" + url.QueryEscape(markup)

	for name, query := range queries {
		page, w := renderExplorer(t, p, v, query)
		if w.Code != http.StatusOK || strings.Contains(page, "<img") {
			t.Fatalf("%s: status %d: %s", name, w.Code, page)
		}

		d := parsed(t, page)
		d.checkValid(t, name)
		d.with(t, "role", "combobox")

		for _, link := range read(t, page).links {
			if strings.HasPrefix(link, "/") && !strings.HasPrefix(link, v.Prefix+"/") {
				t.Errorf("%s: %s leaves the dataset", name, link)
			}
		}

		var data research.ScriptData
		if err := json.Unmarshal([]byte(d.with(t, "id", "page-data").text()), &data); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if data.Prefix != v.Prefix || data.Routes["lookup_id"] != "GET /lookup/id/{id}" {
			t.Errorf("%s: the script gets the prefix %q and the routes %v", name, data.Prefix, data.Routes)
		}
	}
}

func TestLongSubject(t *testing.T) {
	p, v := pages(t), full()
	v.Catalogue = catalogue(t)

	short := researchQueries("x")
	for name, query := range researchQueries(strings.Repeat("x", 60_000)) {
		long, _ := renderExplorer(t, p, v, query)
		plain, _ := renderExplorer(t, p, v, short[name])

		if len(long) > len(plain)+20_000 {
			t.Errorf("%s: %d bytes, where a letter gets %d", name, len(long), len(plain))
		}
	}
}

// The scripts and styles of each page stay small, and so do all assets together.
func TestAssetBudgets(t *testing.T) {
	const perPage, inAll = 105_000, 290_000

	p, v := pages(t), full()
	v.Catalogue = catalogue(t)

	queries := researchQueries("x")
	queries["home"], queries["explorer"] = "", "endpoint=lookup_id"

	for name, query := range queries {
		page, _ := renderExplorer(t, p, v, query)

		size := 0
		for _, asset := range assetsOf(parsed(t, page)) {
			size += len(p.assets.files[asset].zipped())
		}

		t.Logf("%s: %d bytes", name, size)
		if size > perPage {
			t.Errorf("%s: %d bytes of assets, compressed; %d are allowed", name, size, perPage)
		}
	}

	size := 0
	for _, asset := range p.assets.files {
		size += len(asset.zipped())
	}
	t.Logf("all assets: %d bytes", size)
	if size > inAll {
		t.Errorf("%d bytes of assets, compressed; %d are allowed", size, inAll)
	}
}

func TestImportsOf(t *testing.T) {
	const script = `import './a.js';
import {
  b,
} from '../shared/b.js';
export {c} from './c.js';
export const later = () => import('./d.js');
// import './e.js';
`
	want := []string{"page/a.js", "shared/b.js", "page/c.js"}
	if got := importsOf("page/start.js", []byte(script)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
