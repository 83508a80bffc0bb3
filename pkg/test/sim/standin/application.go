package standin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
)

// Proxy returns a handler that forwards to the origin at a URL. It panics if the URL is invalid.
func Proxy(origin string) http.Handler {
	target, err := url.Parse(origin)
	if err != nil {
		panic(err)
	}

	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.URL.RawQuery = r.In.URL.RawQuery // ReverseProxy drops parameters that a semicolon separates
		},
		Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true},
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			w.WriteHeader(http.StatusBadGateway)
		},
	}
}

// Archive returns a handler that redirects each request to the server at a URL with 301, as e110.rest.ensembl.org
// redirects to jul2023.rest.ensembl.org. Most clients then repeat a POST as a GET without its body.
func Archive(server string) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Location", server+r.URL.RequestURI())
		w.Header().Set("Content-Type", "text/html")
		w.WriteHeader(http.StatusMovedPermanently)
		fmt.Fprint(w, page("301 Moved Permanently"))
	})
}

// geneVariants matches the table of a gene's variants. Ensembl lacks it, and takes "gene" for the ID of a variant.
var geneVariants = regexp.MustCompile(`^/variation/([^/]+)/gene/.`)

// application responds as Ensembl's application does. It leaves the data to the origin.
func (s *Server) application(ctx context.Context, request *Request) (*response, error) {
	s.mu.Lock()
	origin, release := s.origin, s.release
	s.mu.Unlock()

	path := request.Path
	onlyInMirrornet := strings.HasPrefix(path, "/.well-known/") || strings.HasPrefix(path, "/-/") ||
		strings.HasPrefix(path, "/search/") || strings.HasPrefix(path, "/table/") || path == "/openapi.json"
	ofGene := geneVariants.FindStringSubmatch(path)
	limit := s.maxPost(path)

	fails, err := s.databaseFails(ctx, path)

	switch {
	case err != nil:
		return nil, err
	case onlyInMirrornet:
		return jsonResponse(http.StatusNotFound, `{"error":"page not found. Please check your uri and refer to our `+
			`documentation https://rest.ensembl.org/"}`), nil
	case ofGene != nil:
		message, _ := json.Marshal("gene not found for " + ofGene[1])
		return jsonResponse(http.StatusBadRequest, `{"error":%s}`, message), nil
	case len(request.IDs) > limit:
		return jsonResponse(http.StatusBadRequest, `{"error":"POST message too large. You have submitted %d elements `+
			`but a limit of %d is in place. Request smaller regions or lists of IDs"}`, len(request.IDs), limit), nil
	case release != 0 && path == "/info/data":
		return jsonResponse(http.StatusOK, `{"releases":[%d]}`, release), nil
	case release != 0 && path == "/info/software":
		return jsonResponse(http.StatusOK, `{"release":%d}`, release), nil
	case fails:
		return withoutDatabase(ctx, origin, request, 0)
	default:
		return askOrigin(ctx, origin, request)
	}
}

func (s *Server) maxPost(path string) int {
	switch {
	case s.config.MaxPost > 0:
		return s.config.MaxPost
	case strings.HasPrefix(path, "/sequence/"):
		return 50
	case strings.HasPrefix(path, "/vep/"), strings.HasPrefix(path, "/variation/"):
		return 200
	default:
		return 1000
	}
}

func jsonResponse(status int, format string, args ...any) *response {
	return (&Fault{Status: status, ContentType: "application/json", Body: fmt.Sprintf(format, args...)}).response()
}
