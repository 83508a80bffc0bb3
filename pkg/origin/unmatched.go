package origin

import (
	"cmp"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"

	"mirrornet/pkg/origin/describe"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// documentedIndex indexes all endpoints of the Ensembl REST API. It ignores extra path segments.
var documentedIndex = sync.OnceValue(func() *apispec.Index {
	c := &apispec.Catalogue{}
	seen := map[string]bool{}
	for _, d := range ensembl.AllDocumented() {
		if seen[d.Method+d.Path] {
			continue // another page name for the same endpoint
		}
		seen[d.Method+d.Path] = true
		e := apispec.Endpoint{ID: d.Page, Method: d.Method, Path: documentedParam.ReplaceAllString(d.Path, "{$1}"),
			Formats: []string{apispec.JSON}}
		e.Aliases = []string{e.Path + "/{more...}"}
		e.Params = []apispec.Param{{Name: "more", In: apispec.InPath, Type: apispec.String}}
		for _, m := range documentedParam.FindAllStringSubmatch(d.Path, -1) {
			e.Params = append(e.Params, apispec.Param{Name: m[1], In: apispec.InPath, Type: apispec.String})
		}
		c.Endpoints = append(c.Endpoints, e)
	}
	index, err := apispec.NewIndex(c)
	if err != nil { // the list is embedded and tested
		panic(err)
	}
	return index
})

var documentedParam = regexp.MustCompile(`:([a-z0-9_]+)`)

// serves reports whether an endpoint of the Ensembl REST API is served here.
func (s *state) serves(method, path string) bool {
	e, _, _ := s.index.Match(method, documentedParam.ReplaceAllString(path, "x"))
	return e != nil
}

// unserved describes the requested endpoint if the Ensembl REST API has it and this server does not. Otherwise it
// returns "".
func (s *state) unserved(r *http.Request) string {
	path, _ := apispec.CutExtension(r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	index := documentedIndex()
	e, _, methods := index.Match(r.Method, path)
	if e == nil && len(methods) > 0 {
		e, _, _ = index.Match(methods[0], path)
	}

	if e != nil {
		named := documentedPath(e)
		if s.serves(e.Method, named) {
			return ""
		}
		return "the endpoint " + e.Method + " " + strings.TrimPrefix(named, "/")
	}

	// Match on the first segment, to cover incomplete paths and paths of older releases.
	segments, _ := apispec.DecodePath(path)
	if len(segments) == 0 {
		return ""
	}

	known := false
	for _, d := range ensembl.AllDocumented() {
		if first, _, _ := strings.Cut(d.Path[1:], "/"); first != segments[0] {
			continue
		}
		if s.serves(d.Method, d.Path) {
			return ""
		}
		known = true
	}

	if !known {
		return ""
	}
	return "the endpoints below /" + segments[0]
}

// documentedPath returns an endpoint's path with parameters as :name.
func documentedPath(e *apispec.Endpoint) string {
	return strings.NewReplacer("{", ":", "}", "").Replace(e.Path)
}

// noEndpoint returns the error for a path that matches no endpoint.
func (d *dispatcher) noEndpoint(r *http.Request, s *state) *ensembl.Error {
	if what := s.unserved(r); what != "" {
		return ensembl.NotFound("Not served here: the Ensembl REST API has %s, and this server does not. Use %s instead",
			what, describe.EnsemblSite)
	}
	return ensembl.NotFound("page not found. Please check your uri and refer to our documentation %s/",
		strings.TrimSuffix(cmp.Or(d.cfg.Site, describe.EnsemblSite), "/"))
}

// serveUnmatched handles a request whose path or method matches no endpoint.
func (d *dispatcher) serveUnmatched(w http.ResponseWriter, r *http.Request, s *state, methods []string) {
	switch {
	case r.Method == http.MethodOptions:
		serveOptions(w, r, s)
	case !apispec.ValidQuery(apispec.ParseQuery(r.URL.RawQuery)):
		writeError(w, r, s, apispec.JSON, ensembl.BadRequest("Bad Request: the query is not UTF-8"))
	case len(methods) > 0:
		methodNotAllowed(w, r, s, methods)
	case badPath(r):
		writeError(w, r, s, apispec.JSON, ensembl.BadRequest("Bad Request: the path is not UTF-8"))
	case !slices.Contains([]string{http.MethodGet, http.MethodHead, http.MethodPost}, r.Method):
		methodNotAllowed(w, r, s, []string{http.MethodGet, http.MethodPost})
	default:
		w.Header().Set("Cache-Control", "public, max-age=60")
		writeError(w, r, s, errorFormat(r), d.noEndpoint(r, s))
	}
}

func badPath(r *http.Request) bool {
	_, ok := apispec.DecodePath(r.URL.EscapedPath())
	return !ok
}

// serveOptions handles OPTIONS requests, including CORS preflights, for any path.
func serveOptions(w http.ResponseWriter, r *http.Request, s *state) {
	path, _ := apispec.CutExtension(r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	var methods []string
	for _, m := range []string{http.MethodGet, http.MethodPost} {
		if e, _, _ := s.index.Match(m, path); e != nil {
			methods = append(methods, m)
		}
	}
	setCommonHeaders(w, s)
	w.Header().Set("Allow", allow(methods))
	if r.Header.Get("Origin") != "" && r.Header.Get("Access-Control-Request-Method") != "" {
		w.Header().Set("Access-Control-Allow-Methods", "GET, POST, OPTIONS")
		if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" {
			w.Header().Set("Access-Control-Allow-Headers", asked)
			w.Header().Set("Vary", "Access-Control-Request-Headers")
		}
		w.Header().Set("Access-Control-Max-Age", "86400")
	}
	w.Header().Set("Content-Length", "0")
	w.WriteHeader(http.StatusOK)
}

func allow(methods []string) string {
	list := slices.Clone(methods)
	if i := slices.Index(list, http.MethodGet); i >= 0 {
		list = slices.Insert(list, i+1, http.MethodHead)
	}
	return strings.Join(append(list, http.MethodOptions), ", ")
}

func methodNotAllowed(w http.ResponseWriter, r *http.Request, s *state, methods []string) {
	w.Header().Set("Allow", allow(methods))
	writeError(w, r, s, apispec.JSON, &ensembl.Error{Status: http.StatusMethodNotAllowed,
		Message: "Method " + r.Method + " is not implemented here; use " + strings.Join(methods, " or ")})
}

// errorFormat returns the format of errors for a request that matches no endpoint.
func errorFormat(r *http.Request) string {
	_, suffix := apispec.CutExtension(r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
	return apispec.ErrorFormat(apispec.Asked(r.Method, apispec.ParseQuery(r.URL.RawQuery).Get("content-type"), suffix,
		r.Header))
}
