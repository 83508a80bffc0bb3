package runcmd

import (
	"net/http"
	"regexp"
	"strings"

	"mirrornet/pkg/origin/intercept/proxy"
)

// statesAlleles matches the paths whose input has both alleles. A GET with a further segment has only the alternative
// one, and IDs and HGVS names have a fixed order.
var statesAlleles = regexp.MustCompile(`^/vep/[^/]+/region(?:/[^/]+)?/?$`)

// eitherOrder says for a program, which cannot be changed, that its variants have their alleles in either order.
type eitherOrder struct{ proxy.Router }

func (e eitherOrder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if statesAlleles.MatchString(r.URL.Path) {
		r = r.Clone(r.Context())
		r.URL.RawQuery = strings.TrimPrefix(r.URL.RawQuery+"&either_order=1", "&")
	}
	e.Router.ServeHTTP(w, r)
}
