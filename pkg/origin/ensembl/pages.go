package ensembl

import (
	"sync"

	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
)

// Documented is an endpoint that the Ensembl REST API documents, whether it is
// served here or not.
type Documented struct {
	Page   string // name of its documentation page
	Method string
	Path   string // with parameters as :name
}

// AllDocumented returns the endpoints of the Ensembl REST API. Older page names follow at the end, as additional
// entries.
var AllDocumented = sync.OnceValue(func() (list []Documented) {
	for _, d := range apidoc.Pages() {
		list = append(list, Documented(d))
	}
	return list
})

// PageName returns the name of an endpoint's documentation page. It uses Ensembl's name, so that existing links work.
// If Ensembl lacks the endpoint, it returns the ID.
func PageName(e *apispec.Endpoint) string { return apidoc.PageName(e) }
