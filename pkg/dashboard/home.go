package dashboard

import (
	"net/http"

	"mirrornet/pkg/status"
)

// serveHome serves the home page of Ensembl's API.
func (p *Pages) serveHome(w http.ResponseWriter, r *http.Request, v *status.Visit, l layout) {
	l.Title, l.Page, l.Class, l.View = v.Catalogue.Title, "home", "home", l.Research
	l.Styles = []string{"parts.css"}
	l.Scripts = []string{"moved.js"}
	l.Canonical = canonicalURL(v, "/", "")

	l.addSearchBox()
	l.addMenus(r, v, "/", "")
	p.serve(w, r, p.research["home"], l)
}
