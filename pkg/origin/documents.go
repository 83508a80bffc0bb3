package origin

import (
	"net/http"
	"slices"

	"github.com/go-chi/chi/v5"

	"mirrornet/pkg/origin/describe"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/render"
	"mirrornet/pkg/protocol/apidoc"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/pageframe"
)

// serveHome lists the endpoints: as HTML if the client prefers it, otherwise as the JSON catalogue.
func (h *Handler) serveHome(w http.ResponseWriter, r *http.Request) {
	s := h.documented()
	w.Header().Set("Vary", "Accept, Content-Type")
	if errorFormat(r) != apispec.HTML {
		serveDocument(w, r, s, apispec.JSON, etag(apispec.JSON, s.json), s.json)
		return
	}

	page, policy := h.described(r, s).HomePage()
	servePage(w, r, s, page, policy)
}

func (h *Handler) described(r *http.Request, s *state) describe.Server {
	return describe.Server{Catalogue: s.catalogue, Site: h.cfg.Site, Root: linkRoot(r), Version: h.cfg.ProgramVersion,
		Forwards: h.cfg.onlyMirrors()}
}

// serveEndpointPage serves an endpoint's documentation, by its ID or by its page name at rest.ensembl.org. If the
// endpoint is not served here, the page says so.
func (h *Handler) serveEndpointPage(w http.ResponseWriter, r *http.Request) {
	s := h.documented()
	served, unserved := apidoc.FindPage(s.catalogue, chi.URLParam(r, "name"))

	switch {
	case served != nil:
		page, policy := h.described(r, s).EndpointPage(served)
		servePage(w, r, s, page, policy)
	case unserved != nil:
		page := h.described(r, s).UnservedPage(*unserved)
		servePage(w, r, s, page, pageframe.Policy)
	default:
		w.Header().Set("Cache-Control", "public, max-age=60")
		writeError(w, r, s, apispec.HTML,
			ensembl.NotFound("This documentation page does not exist. See the list of all endpoints."))
	}
}

func servePage(w http.ResponseWriter, r *http.Request, s *state, body []byte, policy string) {
	w.Header().Set("Content-Security-Policy", policy)
	varyByRoot(w.Header(), linkRoot(r))
	serveDocument(w, r, s, apispec.HTML, etag(apispec.HTML, body), body)
}

func serveIcon(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "image/svg+xml")
	w.Header().Set("Cache-Control", "public, max-age=86400")
	write(w, r, http.StatusOK, []byte(pageframe.Logo))
}

// serveCatalogue serves the catalogue. Its ETag is the hash that health probes see, so edges can revalidate cheaply.
func (h *Handler) serveCatalogue(w http.ResponseWriter, r *http.Request) {
	upstream := h.upstreamStatus()
	if upstream != nil { // a mirror that starts in an outage has no catalogue to give, but can tell why
		w.Header().Set(header.Upstream, upstream.Field())
	}

	if h.withholdCatalogue(w, r) {
		return
	}

	s := h.documented()
	h.markPull(w.Header(), r)
	h.markUnpublished(w.Header(), r)
	serveDocument(w, r, s, apispec.JSON, `"`+s.hash+`"`, s.json)
}

// whyUnavailable returns [apispec.Endpoint.Unavailable] for an origin without local data. Its upstream server is taken
// to lack tables, as rest.ensembl.org does.
func (cfg *Config) whyUnavailable(e *ensembl.Endpoint) string {
	name := firstSegment(e.Spec.Path)

	switch {
	case e.NeverForward:
		return "/" + name + " needs local data, and this server only mirrors another one."
	case slices.Contains(cfg.NoForward, name):
		return "This server has no data of its own, and its operator does not forward /" + name + " to another server."
	case e.Spec.IsTable():
		return "Tables need local data, and this server only mirrors another one."
	default:
		return ""
	}
}

func (h *Handler) serveOpenAPI(w http.ResponseWriter, r *http.Request) {
	s, root := h.documented(), linkRoot(r)
	document := rootedOpenAPI(s.openapi(), root)

	varyByRoot(w.Header(), root)
	serveDocument(w, r, s, apispec.JSON, etag(apispec.JSON, document), document)
}

func serveDocument(w http.ResponseWriter, r *http.Request, s *state, mediaType, tag string, body []byte) {
	setCommonHeaders(w, s)
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("ETag", tag)
	if etagMatches(r.Header.Values("If-None-Match"), tag) {
		w.WriteHeader(http.StatusNotModified)
		return
	}
	w.Header().Set("Content-Type", render.ContentType(mediaType))
	writeCoded(w, r, body)
}
