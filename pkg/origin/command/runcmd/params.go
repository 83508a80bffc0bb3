package runcmd

import (
	"net/http"
	"regexp"
	"strings"

	"mirrornet/pkg/origin/intercept/proxy"
)

var (
	// statesAlleles matches the paths whose input has both alleles. A GET with a further segment has only the alternative
	// one, and IDs and HGVS names have a fixed order.
	statesAlleles = regexp.MustCompile(`^/vep/[^/]+/region(?:/[^/]+)?/?$`)

	predictsConsequences = regexp.MustCompile(`^/vep/`)
)

// withParams returns a router that adds the parameters of the flags to the requests of a program, which cannot be
// changed.
func (cfg *config) withParams(router proxy.Router) proxy.Router {
	if cfg.eitherOrder {
		router = addedParam{router, statesAlleles, "either_order=1"}
	}
	if cfg.noKnownVariants {
		router = addedParam{router, predictsConsequences, "known_variants=0"}
	}
	return router
}

// addedParam adds a parameter to the requests for some paths. It comes last, so the program's own value wins.
type addedParam struct {
	proxy.Router
	paths *regexp.Regexp
	param string // NAME=VALUE
}

func (a addedParam) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if a.paths.MatchString(r.URL.Path) {
		r = r.Clone(r.Context())
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&"+a.param, "&")
	}
	a.Router.ServeHTTP(w, r)
}
