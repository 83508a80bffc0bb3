// Package taxonomy serves /taxonomy: NCBI taxa by ID or name, their relatives and their classification.
//
// # Decisions
//
// In a classification, each ancestor lists only the child that leads to the requested taxon. A newly started Perl
// server does the same.
package taxonomy

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/reader/taxonomy"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/datakind"
	"mirrornet/pkg/origin/ensembl/shared/spec"
	"mirrornet/pkg/protocol/apispec"
)

const group = "Ontologies and Taxonomy"

var formats = []string{apispec.JSON, apispec.XML, apispec.JSONP, apispec.HTML}

var (
	pathID   = spec.Path("id", "NCBI taxon ID or taxon name", "9606", "Homo sapiens")
	pathName = spec.Path("name", "Scientific or common name; % matches any text and _ any character", "human", "Homo%")
	simple   = spec.Flag("simple", "Omit parents and children")
)

// Module returns the module's endpoints.
func Module() ensembl.Module {
	get := func(id, path, summary string, h handle, answer any, params []apispec.Param, canaries []string,
		examples ...string) ensembl.Endpoint {
		e := apispec.Endpoint{ID: id, Group: group, Method: "GET", Path: path, Summary: summary, Params: params,
			Formats: formats, Freshness: spec.PerRelease, Tags: []string{"taxonomy", "id:{id}"}, Canaries: canaries}
		for _, x := range examples {
			e.Examples = append(e.Examples, apispec.Example{Target: x, ContentType: apispec.JSON})
		}
		return ensembl.Endpoint{Spec: e, Handle: h, Answer: answer, Uses: ensembl.Naming(datakind.Compara)}
	}
	return ensembl.NewModule("taxonomy", []ensembl.Endpoint{
		get("taxonomy_id", "/taxonomy/id/{id}", "Look up a taxon by ID or name", byID, entry{},
			[]apispec.Param{pathID, simple},
			[]string{"/taxonomy/id/9606?content-type=application/json"}, "/taxonomy/id/9606",
			"/taxonomy/id/Homo%20sapiens?simple=1"),
		get("taxonomy_name", "/taxonomy/name/{name}", "Find taxa by name", byName, []entry{},
			[]apispec.Param{pathName, simple}, nil,
			"/taxonomy/name/human?simple=1", "/taxonomy/name/Homo%25"),
		get("taxonomy_classification", "/taxonomy/classification/{id}", "Get the lineage of a taxon", classification,
			[]entry{}, []apispec.Param{pathID}, nil,
			"/taxonomy/classification/9606", "/taxonomy/classification/Homo%20sapiens"),
	})
}

type handle = func(context.Context, ensembl.Call) (ensembl.Answer, error)

// entry is the response for one taxon.
type entry struct {
	ID             int64               `json:"id,string"`
	ScientificName *string             `json:"scientific_name"`
	Name           *string             `json:"name"`
	Leaf           int                 `json:"leaf"`
	Tags           map[string][]string `json:"tags"`
	Parent         *entry              `json:"parent,omitempty"`
	Children       []*entry            `json:"children,omitempty"`
}

func describe(t *taxonomy.Taxon) *entry {
	e := &entry{ID: t.ID, ScientificName: t.Name(), Name: t.Name(), Tags: map[string][]string{}}
	if t.Leaf {
		e.Leaf = 1
	}
	for class, names := range t.Names {
		e.Tags[strings.ReplaceAll(class, " ", "_")] = names
	}
	if name := t.Name(); name != nil {
		e.Tags["name"] = []string{*name}
	}
	return e
}

// related describes a taxon with its parent and children.
func related(t *taxonomy.Taxon, parent *taxonomy.Taxon, children ...*taxonomy.Taxon) *entry {
	e := describe(t)
	if parent != nil {
		e.Parent = describe(parent)
	}
	for _, c := range children {
		e.Children = append(e.Children, describe(c))
	}
	return e
}

// findTaxon opens the taxonomy and returns the taxon named in the path.
func findTaxon(ctx context.Context, c ensembl.Call) (*taxonomy.Reader, *taxonomy.Taxon, error) {
	r, err := taxonomy.Open(c.Genome)
	if err != nil {
		return nil, nil, err
	}
	t, err := r.Find(ctx, c.Path["id"])
	return r, t, err
}

func byID(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, t, err := findTaxon(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	list, err := describeAll(ctx, c, r, []*taxonomy.Taxon{t})
	if err != nil {
		return ensembl.Answer{}, err
	}
	return ensembl.Answer{Value: list[0]}, nil
}

// describeAll describes taxa. It adds parents and children unless the request sets "simple".
func describeAll(ctx context.Context, c ensembl.Call, r *taxonomy.Reader, taxa []*taxonomy.Taxon) ([]*entry, error) {
	list := make([]*entry, len(taxa))
	if c.Query.Bool("simple") {
		for i, t := range taxa {
			list[i] = describe(t)
		}
		return list, nil
	}
	relatives, err := r.Relatives(ctx, taxa)
	if err != nil {
		return nil, err
	}
	for i, t := range taxa {
		list[i] = related(t, relatives[t.ID].Parent, relatives[t.ID].Children...)
	}
	return list, nil
}

func byName(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, err := taxonomy.Open(c.Genome)
	if err != nil {
		return ensembl.Answer{}, err
	}
	name := c.Path["name"]
	taxa, err := r.Named(ctx, name)
	if err != nil {
		return ensembl.Answer{}, err
	}
	if len(taxa) == 0 {
		return ensembl.Answer{}, ensembl.BadRequest("No taxons found with given name '%s'", name)
	}
	list, err := describeAll(ctx, c, r, taxa)
	return ensembl.Answer{Value: list}, err
}

func classification(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	r, t, err := findTaxon(ctx, c)
	if err != nil {
		return ensembl.Answer{}, err
	}

	lineage, err := r.Ancestry(ctx, t)
	if err != nil {
		return ensembl.Answer{}, err
	}
	relatives, err := r.Relatives(ctx, []*taxonomy.Taxon{t})
	if err != nil {
		return ensembl.Answer{}, err
	}

	list := []*entry{}
	for i, t := range lineage {
		if name := t.Name(); name != nil && *name == "root" {
			return ensembl.Answer{Value: list}, nil
		}
		if t.Hidden || t.Rank == "subgenus" {
			continue
		}

		var parent *taxonomy.Taxon
		if i+1 < len(lineage) {
			parent = lineage[i+1]
		}
		if i == 0 {
			list = append(list, related(t, parent, relatives[t.ID].Children...))
		} else {
			list = append(list, related(t, parent, lineage[i-1]))
		}
	}

	return ensembl.Answer{}, ensembl.BadRequest("The lineage of '%s' does not end at the taxonomy's root", c.Path["id"])
}
