package explorer

import (
	"runtime"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

func oneEndpoint(id string) *apispec.Catalogue {
	return &apispec.Catalogue{Endpoints: []apispec.Endpoint{{ID: id, Method: "GET", Path: "/" + id, Summary: "<b>"}}}
}

func TestTablesAreRenderedOnceForEachDataset(t *testing.T) {
	var p Page
	visits := []*status.Visit{{Catalogue: catalogue(t)}, {Catalogue: oneEndpoint("ping"), Prefix: "/datasets/grch37"}}

	allocations := testing.AllocsPerRun(5, func() {
		for _, v := range visits {
			if _, err := p.View(v, nil).Tables(); err != nil {
				t.Fatal(err)
			}
		}
	})
	if allocations > 20 {
		t.Errorf("two repeated visits made %.0f allocations", allocations)
	}
}

// The cases share one Page, so each must ignore what the case before it has left.
func TestTablesFitTheVisit(t *testing.T) {
	var p Page
	ping, lookup := oneEndpoint("ping"), oneEndpoint("lookup")

	for _, c := range []struct {
		catalogue           *apispec.Catalogue
		prefix, query, want string
		hidden              bool
	}{
		{catalogue: ping, query: "q=nothing", want: `href="/?endpoint=ping"`, hidden: true},
		{catalogue: ping, want: `href="/?endpoint=ping"`},
		{catalogue: ping, query: "q=nothing", want: `href="/?endpoint=ping"`, hidden: true},
		{catalogue: ping, prefix: "/datasets/e114", want: `href="/datasets/e114/?endpoint=ping"`},
		{catalogue: ping, want: `href="/?endpoint=ping"`},
		{catalogue: lookup, want: `href="/?endpoint=lookup"`},
		{catalogue: lookup, want: `<td>&lt;b&gt;</td>`},
	} {
		view := p.View(&status.Visit{Catalogue: c.catalogue, Prefix: c.prefix}, apispec.ParseQuery(c.query))
		tables, err := view.Tables()
		if err != nil {
			t.Fatal(err)
		}

		html := string(tables)
		if !strings.Contains(html, c.want) || strings.Contains(html, " hidden") != c.hidden {
			t.Errorf("%s/?%s: want %s and hidden=%t in\n%s", c.prefix, c.query, c.want, c.hidden, html)
		}
	}
}

func TestListsOfReplacedCataloguesAreDropped(t *testing.T) {
	var lists endpointLists
	for range 5 {
		runtime.GC()
		lists.of(oneEndpoint("ping"))
	}

	if len(lists.byCatalogue) != 1 {
		t.Errorf("%d lists are kept for one catalogue", len(lists.byCatalogue))
	}
}
