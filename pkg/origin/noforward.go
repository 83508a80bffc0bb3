package origin

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/util/lists"
)

const keptAdvice = "Its operator does not forward such requests to the upstream server (origin serve --no-forward)."

// forbidsForwarding reports whether a client wants its POST to stay on this machine. The client may have read the
// catalogue of another origin of the same edge.
func forbidsForwarding(r *http.Request) bool {
	return r.Method == http.MethodPost && strings.EqualFold(r.Header.Get(header.Forward), "never")
}

// CheckNoForward returns an error unless each name suits [Config.NoForward].
func CheckNoForward(modules []ensembl.Module, names []string) error {
	var valid []string
	for _, m := range modules {
		for _, e := range m.Endpoints {
			valid = append(valid, firstSegment(e.Spec.Path))
		}
	}
	valid = lists.SortedSet(valid)

	for _, name := range names {
		if !slices.Contains(valid, name) {
			return fmt.Errorf("%q names no endpoints; write the first part of their path: %s", name,
				strings.Join(valid, ", "))
		}
	}
	return nil
}

func firstSegment(path string) string {
	first, _, _ := strings.Cut(strings.TrimPrefix(path, "/"), "/")
	return first
}

// keeps reports whether a request must stay on this machine. A path that matches no documented endpoint stays too,
// because a misspelt /vep carries the same variants.
func (h *Handler) keeps(r *http.Request, m match) bool {
	if len(h.cfg.NoForward) == 0 {
		return false
	}

	e := m.Endpoint
	if !m.ok {
		path, _ := apispec.CutExtension(r.URL.EscapedPath(), r.URL.RawQuery, r.Header)
		e, _, _ = documentedIndex().Match(r.Method, path)
	}
	if e == nil || slices.Contains(h.cfg.NoForward, firstSegment(e.Path)) {
		return true
	}

	_, ok := apispec.DecodePath(r.URL.EscapedPath())
	return !ok
}
