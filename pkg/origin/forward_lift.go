package origin

import (
	"context"
	"io"
	"net/http"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/internal/limit/budget"
)

// liftParam asks /vep to lift variants from another assembly.
const liftParam = "input_assembly"

var errLiftIgnored = ensembl.BadRequest("%s works only for a stream to /vep, on a server with local data. "+
	"An upstream server may ignore it", liftParam)

// upstreamMayIgnoreLift reports whether a request asks for a lift that the catalogue does not promise. Ensembl and
// older origins ignore the parameter, and would give the consequences of the wrong positions.
func (m match) upstreamMayIgnoreLift() bool {
	if !m.ok {
		return false
	}
	if from := m.Query.Get(liftParam); from == "" || from == "0" {
		return false
	}

	_, isDeclared := m.Endpoint.Param(liftParam)
	return !isDeclared || !m.Streams()
}

// forwardUnlessLifted forwards a mirror's request, unless it is a JSON batch that asks for a lift in its body.
func (h *Handler) forwardUnlessLifted(w http.ResponseWriter, r *http.Request, s *state, m match, to http.Handler) {
	if !m.postsVariants() {
		h.forward(w, r, s, m, to)
		return
	}

	body, err := io.ReadAll(io.LimitReader(r.Body, MaxBody))
	if err != nil {
		writeError(w, r, s, m.ErrorFormat, errShortBody)
		return
	}

	fields, _ := parseRequest(body) // the upstream server judges any other body
	if _, asksForLift := fields[liftParam]; asksForLift {
		writeError(w, r, s, m.ErrorFormat, errLiftIgnored)
		return
	}

	r = r.WithContext(r.Context()) // a shallow copy
	r.Body = budget.PutBack(context.Background(), body, r.Body)
	h.forward(w, r, s, m, to)
}

// postsVariants reports whether a request is a POST to /vep or to the recoder.
func (m match) postsVariants() bool {
	if !m.ok || m.Endpoint.Body == nil {
		return false
	}

	name := firstSegment(m.Endpoint.Path)
	return name == "vep" || name == "variant_recoder"
}
