package explorer

import (
	_ "embed"
	"html/template"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"weak"

	"mirrornet/pkg/protocol/apispec"
)

//go:embed list.tmpl
var listTemplate string

var tablesTemplate = template.Must(template.New("list.tmpl").Parse(listTemplate))

// endpointLists holds the list of each catalogue in use. A node has one catalogue for each dataset.
type endpointLists struct {
	mu          sync.Mutex
	byCatalogue map[weak.Pointer[apispec.Catalogue]]*endpointList
}

// endpointList is the grouped list of one catalogue. It is shared between requests.
type endpointList struct {
	groups []group // read-only
	tables atomic.Pointer[renderedTables]
}

// renderedTables are the tables of all endpoints, with links below prefix.
type renderedTables struct {
	prefix string
	html   template.HTML
}

// of returns the list of c. When it builds one, it drops the lists of catalogues that no longer exist.
func (l *endpointLists) of(c *apispec.Catalogue) *endpointList {
	l.mu.Lock()
	defer l.mu.Unlock()

	key := weak.Make(c)
	list, built := l.byCatalogue[key]
	if built {
		return list
	}

	if l.byCatalogue == nil {
		l.byCatalogue = map[weak.Pointer[apispec.Catalogue]]*endpointList{}
	}
	maps.DeleteFunc(l.byCatalogue, func(other weak.Pointer[apispec.Catalogue], _ *endpointList) bool {
		return other.Value() == nil
	})

	list = &endpointList{groups: groups(c)}
	l.byCatalogue[key] = list
	return list
}

// Tables returns the tables of endpoints. They are most of the page's cost, and without a search they are the
// same for every visitor, so they are rendered once.
func (view View) Tables() (template.HTML, error) {
	if view.Search != "" {
		return view.renderTables()
	}

	kept := view.list.tables.Load()
	if kept != nil && kept.prefix == view.Prefix {
		return kept.html, nil
	}

	html, err := view.renderTables()
	if err != nil {
		return "", err
	}

	view.list.tables.Store(&renderedTables{prefix: view.Prefix, html: html})
	return html, nil
}

func (view View) renderTables() (template.HTML, error) {
	var html strings.Builder
	err := tablesTemplate.ExecuteTemplate(&html, "tables", view)
	return template.HTML(html.String()), err
}
