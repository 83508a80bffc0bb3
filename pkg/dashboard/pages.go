package dashboard

import (
	"net/http"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/dashboard/internal/display"
	"mirrornet/pkg/dashboard/internal/explorer"
	"mirrornet/pkg/dashboard/internal/network"
	"mirrornet/pkg/status"
)

// Explorer serves the page at /. It lists all endpoints, or shows the endpoint and the request that the query names.
func (p *Pages) Explorer(w http.ResponseWriter, r *http.Request, v status.Visit) {
	x := p.explorerPage.View(&v, apispec.ParseQuery(r.URL.RawQuery))
	l := layout{Title: x.API, Page: "explorer", Prefix: v.Prefix, Base: display.BasePath(&v), Sample: isSample(&v),
		Report: &v.Report, Problems: problems(&v), View: x}
	id := ""
	switch {
	case x.Endpoint != nil:
		id, l.Title = x.Endpoint.E.ID, x.Endpoint.E.Method+" "+explorer.DisplayPath(x.Endpoint.E.Path)+" – "+x.API
	case x.Missing:
		l.Title, l.Status = "Endpoint not found – "+x.API, http.StatusNotFound
	}
	l.Note, l.Picker = noteFor(r, &v, l.Base+"/", id), newPicker(&v, l.Base+"/", id)
	l.Datasets = newDatasetMenu(&v.Report, l.Base+"/", id)
	p.serve(w, r, p.explorer, l)
}

// Network serves the page at /network. The query parameter region selects the region shown in detail. With part=live
// the page omits its static parts; the page's script uses this to refresh.
func (p *Pages) Network(w http.ResponseWriter, r *http.Request, v status.Visit) {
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
	l := layout{Title: "Network", Prefix: v.Prefix, Base: view.Base, Page: "network", Alone: o != nil,
		Sample: isSample(&v), Report: &v.Report, Problems: problems(&v), View: view}
	if o == nil {
		l.Note, l.Picker = noteFor(r, &v, l.Base+"/network", ""), newPicker(&v, l.Base+"/network", "")
		l.Datasets = newDatasetMenu(&v.Report, l.Base+"/network", "")
	}
	p.serve(w, r, p.network, l)
}
