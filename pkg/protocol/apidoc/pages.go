package apidoc

import (
	_ "embed"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/protocol/apispec"
)

// Origins and edges both serve the pages of Ensembl's documentation, so that links to them keep working.

// pages.txt lists the pages: name, method and path. The last lines are names of earlier releases, which public code
// still links to.
//
//go:embed pages.txt
var pages string

// Documented is an endpoint that the Ensembl REST API documents, whether it is served here or not.
type Documented struct {
	Page   string // name of its documentation page
	Method string
	Path   string // with parameters as :name
}

// Link returns the endpoint's page on Ensembl's own server.
func (d Documented) Link() string { return "https://rest.ensembl.org/documentation/info/" + d.Page }

// Pages returns the endpoints of the Ensembl REST API. Older page names follow at the end, as additional entries.
var Pages = sync.OnceValue(func() (list []Documented) {
	for line := range strings.Lines(pages) {
		if f := strings.Fields(line); len(f) == 3 {
			list = append(list, Documented{f[0], f[1], f[2]})
		}
	}
	return list
})

var parameter = regexp.MustCompile(`\{[^{}]*\}|:[a-z0-9_]+`)

// route identifies an endpoint whatever its parameters are called.
func route(method, path string) string { return method + " " + parameter.ReplaceAllString(path, "{}") }

var namesByRoute = sync.OnceValue(func() map[string]string {
	names := map[string]string{}
	for _, d := range slices.Backward(Pages()) { // the first name of a route stays
		names[route(d.Method, d.Path)] = d.Page
	}
	return names
})

// PageName returns Ensembl's name for an endpoint's page. If Ensembl lacks the endpoint, it returns the ID.
func PageName(e *apispec.Endpoint) string {
	for _, path := range append([]string{e.Path}, e.Aliases...) {
		if name, ok := namesByRoute()[route(e.Method, path)]; ok {
			return name
		}
	}
	return e.ID
}

// FindPage returns the endpoint of c that an ID or a page name means. If only Ensembl has it, FindPage returns its page
// instead. Both results are nil for an unknown name.
func FindPage(c *apispec.Catalogue, name string) (served *apispec.Endpoint, unserved *Documented) {
	for i := range c.Endpoints {
		if e := &c.Endpoints[i]; e.ID == name || PageName(e) == name {
			return e, nil
		}
	}

	at := slices.IndexFunc(Pages(), func(d Documented) bool { return strings.EqualFold(d.Page, name) })
	if at < 0 {
		return nil, nil
	}
	page := &Pages()[at]

	index, err := apispec.NewIndex(c)
	if err != nil { // such a catalogue serves nothing
		return nil, page
	}

	served, _, _ = index.Match(page.Method, parameter.ReplaceAllString(page.Path, "x"))
	if served == nil {
		return nil, page
	}
	return served, nil
}
