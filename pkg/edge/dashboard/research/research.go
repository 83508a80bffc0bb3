// Package research builds the pages for researchers: search, gene, variant, interval, annotation and tables.
//
// # Decisions
//
// Each page is a query of the home page, such as /?gene=BRAF. It is therefore routed to the nearest region like the
// home page, and takes no path from the API.
//
// The server renders only a page's heading and form. A script fills the page from the public API, so visitors share
// cache entries with all other clients, and each result can show the call that gave it.
package research

import (
	"cmp"
	"embed"
	"net/url"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

// Templates holds shared.tmpl, and NAME.tmpl for each of [Pages].
//
//go:embed *.tmpl
var Templates embed.FS

// Page describes one page.
type Page struct {
	Name  string // of its template and its script
	Title string

	// hasSubject is set if the page's URL is /?NAME=SUBJECT. Otherwise it is /?page=NAME.
	hasSubject bool
	// readsFragment is set if /?page=NAME#NAME=SUBJECT opens the page too. No server sees that subject.
	readsFragment bool
	// embeds selects, by the start of their IDs, the endpoints whose whole entry the script needs.
	embeds string
}

// Pages lists the pages. If a query names several, the first is shown.
var Pages = []Page{
	{Name: "annotate", Title: "Annotate variants", embeds: "vep_region"},
	{Name: "tables", Title: "Tables", embeds: "table"},
	{Name: "find", Title: "Search", hasSubject: true, readsFragment: true},
	{Name: "gene", Title: "Gene", hasSubject: true},
	{Name: "variant", Title: "Variant", hasSubject: true, readsFragment: true},
	{Name: "interval", Title: "Interval", hasSubject: true},
}

// Supports reports whether a catalogue describes Ensembl's API, which the pages need.
func Supports(c *apispec.Catalogue) bool {
	return c != nil && endpointOf(c, "lookup_id") != nil && endpointOf(c, "info_species") != nil
}

func endpointOf(c *apispec.Catalogue, id string) *apispec.Endpoint {
	i := slices.IndexFunc(c.Endpoints, func(e apispec.Endpoint) bool { return e.ID == id })
	if i < 0 {
		return nil
	}
	return &c.Endpoints[i]
}

// View is the data of a page's template.
type View struct {
	Page    Page   // the zero Page if the query names none
	Prefix  string // of all links on this host; see status.Visit
	Subject string // the gene, variant, interval or search text
	Species string // as the URL gives it; may be ""

	visit *status.Visit
	query apispec.Values
}

// NewView returns the view for a query. [Supports] must hold for the visit's catalogue.
func NewView(v *status.Visit, query apispec.Values) *View {
	view := &View{Prefix: v.Prefix, visit: v, query: query}
	view.Species = view.Query("species")

	// An endpoint's page may have parameters named gene or variant.
	if query.Get("endpoint") != "" {
		return view
	}

	for _, page := range Pages {
		switch {
		case page.hasSubject && view.Query(page.Name) != "":
			view.Page, view.Subject = page, view.Query(page.Name)
			return view
		case (!page.hasSubject || page.readsFragment) && strings.EqualFold(view.Query("page"), page.Name):
			view.Page = page
			return view
		}
	}
	return view
}

// Title returns the title of the browser's tab.
func (v *View) Title() string {
	if v.Subject == "" {
		return v.Page.Title
	}
	return display.Truncate(v.Subject) + " – " + v.Page.Title
}

// maxValueBytes limits the text of a parameter that a page repeats. Scripts read the whole text from the URL.
const maxValueBytes = 1000

// Query returns a parameter of the page's URL as one line of text.
func (v *View) Query(name string) string {
	value := v.query.Get(name)
	if len(value) > maxValueBytes {
		value = value[:maxValueBytes] + "…"
	}
	return strings.TrimSpace(display.Clean(value))
}

// SpeciesOrDefault returns the species for links that must work without a script.
func (v *View) SpeciesOrDefault() string {
	return cmp.Or(v.Species, v.exampleValue("lookup_symbol", "species"), "homo_sapiens")
}

// Endpoint returns the catalogue's endpoint with an ID, or nil.
func (v *View) Endpoint(id string) *apispec.Endpoint { return endpointOf(v.visit.Catalogue, id) }

// Offline reports whether the server has only stored responses in place of an upstream server.
func (v *View) Offline() bool { return v.visit.Catalogue.Offline }

// Annotates reports whether the page for annotation can work. Offline that takes local data, which offers streams.
func (v *View) Annotates() bool {
	e := v.Endpoint("vep_region_post")
	return isOffered(e) && (e.Offers(apispec.TSV) || !v.Offline())
}

// HasTables reports whether the page for tables can work.
func (v *View) HasTables() bool { return isOffered(v.Endpoint("table_genes")) }

func isOffered(e *apispec.Endpoint) bool { return e != nil && e.Unavailable == "" }

// Call returns a link to the JSON response of the API path with these segments.
func (v *View) Call(segments ...string) string {
	var link strings.Builder
	link.WriteString(v.Prefix)

	for _, segment := range segments {
		link.WriteString("/" + url.PathEscape(decodedTwice.Replace(segment)))
	}
	return link.String() + "?content-type=" + apispec.JSON
}

// decodedTwice escapes the characters that need it twice, because the API decodes paths twice.
var decodedTwice = strings.NewReplacer("%", "%25", "/", "%2F")
