package dashboard

import (
	"cmp"
	"net/url"

	"mirrornet/pkg/edge/dashboard/research"
	"mirrornet/pkg/edge/display"
	"mirrornet/pkg/protocol/status"
)

// canonicalURL returns the URL by which search engines should know a page (RFC 6596). query holds only the parameters
// that select the page. A single edge does not know its name and cannot trust the Host header, so its URL is relative.
// The pages beside an API without a catalogue name none.
func canonicalURL(v *status.Visit, path, query string) string {
	if v.Uncatalogued {
		return ""
	}
	return pageURL(cmp.Or(display.CanonicalURL(v), v.Prefix), path, "", query)
}

// explorerQuery returns the query that selects an endpoint's page, or else the list with a filter.
func explorerQuery(endpoint, filter string) string {
	switch {
	case endpoint != "":
		return "endpoint=" + url.QueryEscape(endpoint)
	case filter != "":
		return "q=" + url.QueryEscape(filter)
	}
	return ""
}

// researchQuery returns the query that selects a page for researchers.
func researchQuery(view *research.View) string {
	query := "page=" + view.Page.Name
	if view.Subject != "" {
		query = view.Page.Name + "=" + url.QueryEscape(view.Subject)
	}

	if view.Species != "" {
		query += "&species=" + url.QueryEscape(view.Species)
	}
	return query
}
