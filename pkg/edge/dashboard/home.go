package dashboard

import (
	"net/http"

	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/status"
)

// homeView is the data of home.tmpl.
type homeView struct {
	*research.View
	Data        string // the release, and where it is held
	Address     string // of the API for scripts; "" if only the browser knows it
	ExamplePath string
	Endpoints   int
	Rows        int // empty rows that keep the place of the species, so that the page does not move

	Region, Reason   string // "" on a single edge
	Working, Regions int
}

// speciesRows counts the four species that home.js lists, and its row "and N more".
const speciesRows = 5

// serveHome serves the home page of Ensembl's API.
func (p *Pages) serveHome(w http.ResponseWriter, r *http.Request, v *status.Visit, l layout) {
	upstream, localData := display.Mirrored(v)
	view := homeView{
		View:        l.Research,
		Data:        apidoc.DescribeData(v.Catalogue, upstream, localData),
		Address:     display.ForPrograms(display.CanonicalURL(v)),
		ExamplePath: apidoc.ExamplePath(v.Catalogue),
		Endpoints:   apidoc.CountEndpoints(v.Catalogue),
	}

	view.Rows = min(len(v.Catalogue.Species), speciesRows)
	if v.Catalogue.Upstream != nil {
		view.Rows = speciesRows
	}

	if display.HasRegions(v) {
		view.Region = display.RegionLabel(v.Report.Regions, v.Report.Region).Name
		view.Reason = display.YourRegion(v).Short
		view.Working, view.Regions = display.RegionCounts(v.Report.Regions)
	}

	l.Title = "Genes, variants and sequences"
	l.Page = "home"
	l.Class = "home"
	l.View = view

	l.Styles = []string{"parts.css"}
	l.Scripts = []string{"research/moved.js", "research/home.js"}
	l.Canonical = canonicalURL(v, "/", "")

	l.addSearchBox()
	l.addMenus(v, "/", "")
	p.serve(w, r, p.research["home"], l)
}
