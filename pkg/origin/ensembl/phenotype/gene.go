package phenotype

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/phenotype"
	"mirrornet/pkg/genome/reader/xref"
	"mirrornet/pkg/origin/ensembl"
)

// batch is how many annotations are described at once.
const batch = 4096

// part is one section of a gene's annotations.
type part struct {
	all []*phenotype.Annotation
	// naming marks annotations added by include_associated. They show only the attribute associated_gene.
	naming bool
}

func serveGene(ctx context.Context, c ensembl.Call) (ensembl.Answer, error) {
	for _, v := range c.Query {
		if len(c.Query.All(v.Name)) > 1 {
			return ensembl.Answer{}, ensembl.BadRequest("Duplicated parameter '%s' supplied", v.Name)
		}
	}
	s, ok := c.Genome.Resolve(c.Path["species"])
	if !ok {
		return ensembl.Answer{}, ensembl.BadRequest("Species %s not found.", c.Path["species"])
	}
	core, err := c.Finder().Reader(ctx, s.Name, "core")
	if err != nil {
		return ensembl.Answer{}, err
	}
	db, err := variationOf(ctx, c, s)
	if err != nil {
		return ensembl.Answer{}, err
	}
	wanted, err := classes(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	r, err := phenotype.Open(ctx, db, core.Assembly)
	if err != nil {
		return ensembl.Answer{}, err
	}
	genes, err := find(ctx, core, strings.TrimSpace(c.Path["gene"]))
	if err != nil {
		return ensembl.Answer{}, err
	}
	if len(genes) == 0 {
		genomedb.TraceOf(ctx).Miss(c.Path["gene"])
	}

	parts, err := annotationsOf(ctx, c, r, genes, wanted)
	if err != nil {
		return ensembl.Answer{}, err
	}
	o := optionsOf(c)
	return answer(s, func(ctx context.Context, add func(string, any) error) error {
		for _, p := range parts {
			for some := range slices.Chunk(p.all, batch) {
				details, err := r.Details(ctx, some)
				if err != nil {
					return err
				}
				for i, a := range some {
					if p.naming {
						details[i].Attributes, details[i].Submitters = map[string]string{"associated_gene": a.Genes}, nil
					}
					if err := add("", o.describe(a, details[i]).of(a.Type, a.Object)); err != nil {
						return err
					}
				}
			}
		}
		return nil
	}), nil
}

// annotationsOf returns each gene's annotations, followed by associated and overlapping ones if requested.
func annotationsOf(
	ctx context.Context, c ensembl.Call, r *phenotype.Reader, genes []*feature.Gene, wanted phenotype.Classes,
) ([]part, error) {
	var parts []part
	for _, g := range genes {
		own, err := r.OfGene(ctx, g.StableID, wanted)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part{all: own})
		if c.Query.Bool("include_associated") && g.Name != "" && g.Name != "0" {
			naming, err := r.Naming(ctx, g.Name, wanted)
			if err != nil {
				return nil, err
			}
			parts = append(parts, part{naming, true})
		}
		if c.Query.Bool("include_overlap") {
			at := g.At
			at.Strand = 1
			over, err := r.On(ctx, at, phenotype.Filter{})
			if err != nil {
				return nil, err
			}
			parts = append(parts, part{all: over})
		}
	}
	return parts, nil
}

// find returns the genes with the given external name or stable ID.
func find(ctx context.Context, core *feature.Reader, name string) ([]*feature.Gene, error) {
	search := xref.Searcher{DB: core.DB, Assembly: core.Assembly}
	hits, err := search.Search(ctx, name, nil, "gene")
	if err != nil {
		return nil, err
	}
	ids := make([]string, len(hits))
	for i, h := range hits {
		ids[i] = h.StableID
	}
	if len(ids) == 0 {
		ids = []string{name}
	}
	found, err := core.GenesByID(ctx, ids)
	if err != nil {
		return nil, err
	}
	var genes []*feature.Gene
	for _, id := range ids {
		if g := found[id]; g != nil {
			genes = append(genes, g)
		}
	}
	if len(genes) == 0 {
		return nil, ensembl.BadRequest("Gene %s not found.", name)
	}
	return genes, nil
}
