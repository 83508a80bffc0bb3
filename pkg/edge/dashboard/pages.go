package dashboard

import (
	"cmp"
	"net/http"
	"slices"

	"mirrornet/pkg/edge/dashboard/explorer"
	"mirrornet/pkg/edge/dashboard/network"
	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/region"
	"mirrornet/pkg/protocol/status"
)

// Explorer serves the page at /. It shows the home page, or what the query names: the list of endpoints, an endpoint, a
// gene, a variant, an interval or a tool. An API that is not Ensembl's has its list in place of the home page.
//
// It also serves the requests that [Documents] selects.
func (p *Pages) Explorer(w http.ResponseWriter, r *http.Request, v status.Visit) {
	query := apispec.ParseQuery(r.URL.RawQuery)
	l := newLayout(&v, query)

	name, isDocumentation := documentationPage(r.URL.Path)

	switch {
	case l.Research != nil && isDocumentation:
		p.serveAPI(w, r, &v, l, p.explorerPage.Documentation(&v, name))
	case l.Research != nil && l.Research.Page.Name != "":
		p.serveResearch(w, r, &v, l)
	case l.Research != nil && !explorer.IsNamedBy(query):
		p.serveHome(w, r, &v, l)
	default:
		p.serveAPI(w, r, &v, l, p.explorerPage.View(&v, query))
	}
}

// serveAPI serves the list of endpoints, or the page of one.
func (p *Pages) serveAPI(w http.ResponseWriter, r *http.Request, v *status.Visit, l layout, x explorer.View) {
	x.IsEnsembl = l.Research != nil

	l.Title = x.API
	l.Page = "explorer"
	l.Class = "explorer"
	l.View = x
	l.Styles = []string{"parts.css", "explorer.css"}
	l.Scripts = []string{"explorer/search.js"}

	id := ""
	switch {
	case x.Endpoint != nil:
		id, l.Title = x.Endpoint.E.ID, x.Endpoint.E.Method+" "+explorer.DisplayPath(x.Endpoint.E.Path)
		l.Styles = append(l.Styles, "consequences.css")
		l.Scripts = []string{"explorer/explorer.js"}
	case x.Unserved != nil:
		l.Title = x.Unserved.Method + " " + explorer.DisplayPath(x.Unserved.Path)
	case x.Missing:
		l.Title, l.Status = "Endpoint not found", http.StatusNotFound
	case x.IsEnsembl:
		l.Title = "API endpoints"
	}

	selector := explorerQuery(id, x.Search)
	if x.IsEnsembl {
		selector = cmp.Or(selector, explorer.ListQuery)
	}

	if !x.Missing && x.Unserved == nil {
		l.Canonical = canonicalURL(v, "/", selector)
	}

	// The menus leave the filter to the script, as it changes with each key.
	if id == "" && l.Research != nil {
		selector = explorer.ListQuery
	}

	l.addMenus(v, "/", selector)
	p.serve(w, r, p.explorer, l)
}

func (p *Pages) serveResearch(w http.ResponseWriter, r *http.Request, v *status.Visit, l layout) {
	name := l.Research.Page.Name

	l.Title = l.Research.Title()
	l.Page = name
	l.Class = "research"
	l.View = l.Research
	l.Styles = []string{"parts.css"}
	l.Scripts = []string{researchScript(name)}
	l.Canonical = canonicalURL(v, "/", researchQuery(l.Research))

	l.addSearchBox()
	l.addMenus(v, "/", "")
	p.serve(w, r, p.research[name], l)
}

// researchScript returns the script that starts a page. The two large pages have folders of their own.
func researchScript(page string) string {
	if page == "annotate" || page == "tables" {
		return page + "/" + page + ".js"
	}
	return "research/" + page + ".js"
}

// newLayout returns the parts of the layout that all pages share.
func newLayout(v *status.Visit, query apispec.Values) layout {
	l := layout{Prefix: v.Prefix, Base: display.BasePath(v), Sample: isSample(v), Report: &v.Report, Outage: outageOf(v)}

	if research.Supports(v.Catalogue) {
		l.Research = research.NewView(v, query)
	}
	return l
}

const searchBoxScript = "shared/find-box.js"

func (l *layout) addSearchBox() {
	l.Styles = append(l.Styles, "research.css")
	l.Scripts = append(l.Scripts, searchBoxScript)
}

// addMenus adds the menus of regions and datasets, and the data for the search box. See newPicker for path and query.
func (l *layout) addMenus(v *status.Visit, path, query string) {
	l.Picker = newPicker(v, l.Base+path, query)
	l.Datasets = newDatasetMenu(&v.Report, l.Base+path, query)

	if l.Research != nil {
		data := l.Research.ScriptData()
		l.ScriptData = &data

		// A browser never repeats a failed import, so the box would stay dead after its first use in an outage.
		if !slices.Contains(l.Scripts, searchBoxScript) {
			l.Later = []string{searchBoxScript}
		}
	}
}

// Network serves the page at /network. The query parameter region selects the region shown in detail. With part=live
// the page omits its static parts; the page's script uses this to refresh. If the page's own region does not respond,
// the script asks another one, and names its own in the parameter silent.
func (p *Pages) Network(w http.ResponseWriter, r *http.Request, v status.Visit) {
	if query := r.URL.Query(); query.Get("part") == "live" {
		v.Silent = display.FindRegion(v.Report.Regions, region.Name(query.Get("silent"))).Name

		// Websites can read the same facts in /-/status.json and /-/route.
		w.Header().Set("Access-Control-Allow-Origin", "*")
	}
	p.serveNetwork(w, r, v, nil)
}

// Operators serves the network page with the operators' details and controls.
func (p *Pages) Operators(w http.ResponseWriter, r *http.Request, v status.Visit, o status.Operators) {
	p.serveNetwork(w, r, v, &o)
}

func (p *Pages) serveNetwork(w http.ResponseWriter, r *http.Request, v status.Visit, o *status.Operators) {
	view := network.NewView(r.URL.Query(), &v, o)
	if p.history != nil {
		view.History = p.history.Report
	}

	l := newLayout(&v, nil)
	l.Title = "Network"
	l.Page = "network"
	l.Class = "network"
	l.View = view
	l.Base, l.Alone = view.Base, o != nil
	l.Styles = []string{"network.css", "map.css"}
	l.Scripts = []string{"network/network.js"}

	if o == nil {
		l.Canonical = canonicalURL(&v, "/network", "")
		l.addMenus(&v, "/network", "")
	}
	if view.Live {
		l.ScriptData, l.Later = nil, nil
	}
	p.serve(w, r, p.network, l)
}
