package origin

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"slices"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/util/limit/budget"
)

// liftParam names the assembly of the variants for /vep, and eitherOrderParam lets their alleles be swapped.
const liftParam, eitherOrderParam = "input_assembly", "either_order"

// inputParams change how /vep reads its input. Ensembl and older origins ignore them, and would give the consequences
// of the wrong positions or alleles.
var inputParams = []string{liftParam, eitherOrderParam}

// ignoredParam returns the error for the first of inputParams that a query or a body sets, or nil.
func ignoredParam(query apispec.Values, body map[string]json.RawMessage) *ensembl.Error {
	for _, name := range inputParams {
		if batch.Flag(ensembl.Call{Query: query, Body: body}, name) {
			return ensembl.BadRequest("%s works only with this server's own data, because an upstream server may ignore "+
				"it. Send the variants to a server that has their genome", name)
		}
	}
	return nil
}

// whyUpstreamMayIgnore returns an error if a request has one of inputParams, which neither local data nor the catalogue
// promises to follow.
func (h *Handler) whyUpstreamMayIgnore(m match) *ensembl.Error {
	if !m.ok {
		return nil
	}

	mayFollow := m.Streams() || h.fallback != nil
	for _, v := range m.Query {
		if !slices.Contains(inputParams, v.Name) {
			continue
		}

		_, isDeclared := m.Endpoint.Param(v.Name)
		if refusal := ignoredParam(apispec.Values{v}, nil); refusal != nil && (!isDeclared || !mayFollow) {
			return refusal
		}
	}
	return nil
}

// forwardUnlessLifted forwards a mirror's request, unless it is a JSON batch with one of inputParams in its body.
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
	if refusal := ignoredParam(nil, fields); refusal != nil {
		writeError(w, r, s, m.ErrorFormat, refusal)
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
