// Package explorer builds the API explorer page: the endpoint list and a request form for each endpoint.
//
// # Decisions
//
// Each request has its own server-rendered page (/?endpoint=ID&NAME=value). Links, the Back button and search
// engines therefore work without JavaScript, and no script duplicates the catalogue.
//
// The body of a POST may hold genotypes, so the page keeps it out of the query; see assets/explorer/address.js. A query that
// has body fields still fills in the form.
//
// If the URL has no values, the form shows the first example. The page sends it if that is cheap and local.
package explorer

import (
	"cmp"
	_ "embed"
	"slices"
	"strings"

	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/status"
)

//go:embed explorer.tmpl
var pageTemplate string

// Template defines "body", the content of the page.
var Template = listTemplate + pageTemplate

// View is the data of [Template].
type View struct {
	API      string // title of the API
	Version  string
	Release  string // of the data; "" if it has none
	Prefix   string // of all links on this host; see status.Visit
	Groups   []group
	Total    int
	Found    int
	Search   string // search terms
	Missing  bool   // the requested endpoint does not exist
	Asked    string // ID of the requested endpoint
	Endpoint *endpointView

	Uncatalogued bool // the API has no endpoint catalogue
	IsEnsembl    bool // the API is Ensembl's, so the site has a home page and a search of its own

	Unserved *apidoc.Documented // the requested endpoint, if only Ensembl has it
	Forwards bool               // such endpoints go to a mirrored server

	list *endpointList // nil without a catalogue
}

// ListQuery selects the list of endpoints.
const ListQuery = "page=api"

// IsNamedBy reports whether a query asks for the list of endpoints, for a part of it, or for one endpoint.
func IsNamedBy(query apispec.Values) bool {
	isList := strings.EqualFold(strings.TrimSpace(query.Get("page")), "api")
	return isList || query.Get("endpoint") != "" || query.Has("q")
}

// maxValues limits the values of one field, and the unknown parameters, that are read from a query.
const maxValues = 80

// Page builds views. The zero value is ready to use and safe for concurrent use.
type Page struct{ lists endpointLists }

// View returns the page that query selects.
func (p *Page) View(v *status.Visit, query apispec.Values) View {
	c := v.Catalogue
	if c == nil {
		id := query.Get("endpoint")
		return View{API: "mirrornet", Prefix: v.Prefix, Uncatalogued: v.Uncatalogued,
			Missing: id != "", Asked: display.Truncate(id)}
	}
	view := View{API: c.Title, Version: c.Version, Search: display.Prefix(display.Clean(query.Get("q"))),
		Prefix: v.Prefix}
	view.API = cmp.Or(view.API, "mirrornet")
	if c.Release != apispec.NoRelease {
		view.Release = c.Release
	}

	if id := query.Get("endpoint"); id != "" {
		view.Asked = display.Truncate(id)
		if i := slices.IndexFunc(c.Endpoints, func(e apispec.Endpoint) bool { return e.ID == id }); i >= 0 {
			view.Endpoint = newEndpointView(v, &c.Endpoints[i], query)
		}
		view.Missing = view.Endpoint == nil
	}

	view.list = p.lists.of(c)
	view.Groups = search(view.list.groups, strings.Fields(strings.ToLower(view.Search)))
	for _, g := range view.Groups {
		view.Total += len(g.Entries)
		for _, e := range g.Entries {
			if !e.Hidden {
				view.Found++
			}
		}
	}
	return view
}

// Documentation returns the page /documentation/info/NAME, or the list for an empty name. v must have a catalogue.
func (p *Page) Documentation(v *status.Visit, name string) View {
	view := p.View(v, nil)
	if name == "" {
		return view
	}

	served, unserved := apidoc.FindPage(v.Catalogue, name)
	if served != nil {
		view.Endpoint = newEndpointView(v, served, nil)
		view.Endpoint.Open = true // a reader of the reference wants every parameter
		return view
	}

	view.Asked = display.Truncate(display.Clean(name))
	view.Missing = unserved == nil
	view.Unserved = unserved
	view.Forwards = v.Catalogue.Upstream != nil
	return view
}

// List returns the address of the list of endpoints.
func (view View) List() string {
	if view.IsEnsembl {
		return view.Prefix + "/?" + ListQuery
	}
	return view.Prefix + "/"
}
