// Package ontology serves /ontology: ontology terms and their relations.
//
// # Decisions
//
// /ontology/ancestors returns descendants and /ontology/descendants returns ancestors. The Perl server does the same,
// and clients rely on it.
//
// The parameter is closest_terms. The Perl server documents closest_term, but ignores it.
package ontology

import (
	"context"

	"mirrornet/pkg/genome/reader/ontology"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/optional"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Ontologies and Taxonomy"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	pathID   = spec.Path("id", "Ontology term accession", "SO:0000704")
	pathName = spec.Path("name", "Term name or synonym; % matches any text and _ any character", "gene", "gene%")
	only     = spec.Query("ontology", "Filter by ontology; needed if several ontologies share a term", "SO", "GO")
	relation = spec.Query("relation", "Filter parents and children by relation type", "is_a", "part_of")
	simple   = spec.Flag("simple", "Omit parents and children")
	subset   = spec.Query("subset", "Filter by subset. A value with % is matched against a term's entire list of subsets",
		"SOFA", "goslim_generic")
	closest = spec.Flag("closest_terms", "Return only the closest terms")
	zero    = spec.Flag("zero_distance", "Include the term itself")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	get := func(id, path, summary string, h handle, answer any, canaries, examples []string,
		params ...apispec.Param) ensembl.Endpoint {
		e := apispec.Endpoint{ID: id, Group: group, Method: "GET", Path: path, Summary: summary, Params: params,
			Formats: formats, Freshness: spec.PerRelease, Tags: []string{"ontology", "id:{id}"}, Canaries: canaries}
		for _, x := range examples {
			e.Examples = append(e.Examples, apispec.Example{Target: x, ContentType: apispec.JSON})
		}
		return ensembl.Endpoint{Spec: e, Handle: h, Answer: answer,
			Uses: ensembl.Uses{Named: []ensembl.Data{datakind.Ontology}, From: ensembl.Dumps}.Always}
	}
	return ensembl.NewModule("ontology", []ensembl.Endpoint{
		get("ontology_id", "/ontology/id/{id}", "Look up an ontology term by accession", byID, entry{},
			[]string{"/ontology/id/SO:0000704?content-type=application/json"},
			[]string{"/ontology/id/SO:0000704", "/ontology/id/SO:0000704?relation=is_a"}, pathID, relation, simple),
		get("ontology_name", "/ontology/name/{name}", "Find ontology terms by name or synonym", byName, []entry{}, nil,
			[]string{"/ontology/name/gene?simple=1", "/ontology/name/gene%25?ontology=SO"}, pathName, only, relation, simple),
		get("ontology_ancestors", "/ontology/ancestors/{id}",
			"List the terms below a term (despite the path, as in Ensembl's own server)", ancestors, []entry{}, nil,
			[]string{"/ontology/ancestors/SO:0000704"}, pathID, only),
		get("ontology_ancestors_chart", "/ontology/ancestors/chart/{id}",
			"Get all paths from a term to the roots of its ontology", chart, map[string]map[string]any{}, nil,
			[]string{"/ontology/ancestors/chart/SO:0000704"}, pathID, only),
		get("ontology_descendants", "/ontology/descendants/{id}",
			"List the terms above a term (despite the path, as in Ensembl's own server)", descendants, []entry{}, nil,
			[]string{"/ontology/descendants/SO:0001217", "/ontology/descendants/SO:0001217?closest_terms=1"}, pathID,
			closest, only, subset, zero),
	})
}

type handle = func(context.Context, ensembl.Call) (ensembl.Answer, error)

// entry is the response for one term.
type entry struct {
	Accession  string   `json:"accession"`
	Name       string   `json:"name"`
	Ontology   string   `json:"ontology"`
	Namespace  string   `json:"namespace"`
	Definition *string  `json:"definition"`
	Synonyms   []string `json:"synonyms"`
	Subsets    []string `json:"subsets"`
	Parents    []entry  `json:"parents,omitzero"`
	Children   []entry  `json:"children,omitzero"`
}

func describe(t *ontology.Term) entry {
	return entry{Accession: t.Accession, Name: t.Name, Ontology: t.Ontology, Namespace: t.Namespace,
		Definition: t.Definition, Synonyms: t.Synonyms, Subsets: t.Subsets}
}

func describeAll(terms []*ontology.Term) []entry {
	out := make([]entry, len(terms))
	for i, t := range terms {
		out[i] = describe(t)
	}
	return out
}

// withRelatives describes terms. It adds parents and children unless the request sets "simple".
func withRelatives(ctx context.Context, c ensembl.Call, r *ontology.Reader, terms []*ontology.Term) ([]entry, error) {
	out := describeAll(terms)
	if c.Query.Bool("simple") {
		return out, nil
	}
	kind := c.Query.Get("relation")
	if kind == "0" { // false in Perl
		kind = ""
	}
	relatives, err := r.Relatives(ctx, terms, kind)
	if err != nil {
		return nil, err
	}
	for i, t := range terms {
		out[i].Parents, out[i].Children = describeAll(relatives[t].Parents), describeAll(relatives[t].Children)
	}
	return out, nil
}

// findTerm opens the database and returns the term named in the path.
func findTerm(ctx context.Context, c ensembl.Call) (*ontology.Reader, *ontology.Term, error) {
	r, err := ontology.Open(c.Genome)
	if err != nil {
		return nil, nil, err
	}
	t, err := r.Find(ctx, c.Path["id"])
	return r, t, err
}

func byID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, t, err := findTerm(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	entries, err := withRelatives(ctx, c, r, []*ontology.Term{t})
	if err != nil {
		return ensembl.Answer{}, err
	}
	return ensembl.Answer{Value: entries[0]}, nil
}

func byName(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := ontology.Open(c.Genome)
	if err != nil {
		return ensembl.Answer{}, err
	}
	terms, err := r.Named(ctx, c.Path["name"], optional.Query(c, "ontology"))
	if err != nil {
		return ensembl.Answer{}, err
	}
	if len(terms) == 0 {
		return ensembl.Answer{}, ensembl.BadRequest("No valid terms found for ontology name %s", c.Path["name"])
	}
	entries, err := withRelatives(ctx, c, r, terms)
	return ensembl.Answer{Value: entries}, err
}

func ancestors(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, t, err := findTerm(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	terms, err := r.Ancestors(ctx, t, optional.Query(c, "ontology"))
	return ensembl.Answer{Value: describeAll(terms)}, err
}

func descendants(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, t, err := findTerm(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	terms, err := r.Descendants(ctx, t,
		ontology.Ascent{Subset: optional.Query(c, "subset"), Closest: c.Query.Bool("closest_terms"),
			Itself: c.Query.Bool("zero_distance"), Ontology: optional.Query(c, "ontology")})
	return ensembl.Answer{Value: describeAll(terms)}, err
}

func chart(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, t, err := findTerm(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	chart, err := r.Chart(ctx, t, optional.Query(c, "ontology"))
	if err != nil {
		return ensembl.Answer{}, err
	}
	out := make(map[string]map[string]any, len(chart))
	for accession, l := range chart {
		out[accession] = map[string]any{"term": describe(l.Term)}
		for kind, terms := range l.Relations {
			out[accession][kind] = describeAll(terms)
		}
	}
	return ensembl.Answer{Value: out}, nil
}
