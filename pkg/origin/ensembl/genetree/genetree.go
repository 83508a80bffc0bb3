// Package genetree implements the /genetree and /cafe endpoints. Both find a gene tree by its stable ID, by a member's
// stable ID or by a symbol. /genetree returns that tree, and /cafe returns its gene gains and losses.
//
// A request for a gene tree as YAML, on which the Perl server crashes, gets JSON.
package genetree

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/genetree"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

// search is a way to find a tree.
type search struct {
	id, path, summary string // suffixes of the view's
	params            []apispec.Param
	example, fallback string // paths; fallback is for the Perl server's test data
	find              func(context.Context, ensembl.Call) (*compara.DB, *genetree.Entry, error)
}

// view is a kind of response about a tree.
type view struct {
	spec    apispec.Endpoint // the targets of its examples are only queries
	answer  any
	needs   *compara.Content
	respond func(context.Context, ensembl.Call, *compara.DB, *genetree.Entry) (ensembl.Answer, error)
}

// Module returns the gene tree and CAFE endpoints.
func Module() ensembl.Module {
	var endpoints []ensembl.Endpoint
	for _, v := range []view{treeView(), cafeView()} {
		for _, s := range allSearches() {
			endpoints = append(endpoints, endpoint(v, s))
		}
	}
	return ensembl.NewModule("genetree", endpoints)
}

func endpoint(v view, s search) ensembl.Endpoint {
	e := ensembl.Endpoint{Answer: v.answer, Uses: member.Requiring(v.needs), Spec: apispec.Endpoint{
		ID: v.spec.ID + s.id, Group: member.Group, Method: "GET", Path: v.spec.Path + s.path,
		Summary: v.spec.Summary + s.summary, Description: v.spec.Description,
		Params:  slices.Concat(s.params, v.spec.Params, []apispec.Param{member.Compara}),
		Formats: v.spec.Formats, Freshness: spec.PerRelease, Tags: []string{"genetree"},
	}}
	e.Spec.Examples, e.Elsewhere = member.Examples(v.spec.Path+s.example, v.spec.Path+s.fallback, v.spec.Examples)
	e.Handle = func(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
		db, entry, err := s.find(ctx, c)
		if err != nil {
			return ensembl.Answer{}, err
		}
		return v.respond(ctx, c, db, entry)
	}
	return e
}
