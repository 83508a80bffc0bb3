package overlap

import (
	"context"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
)

// variationOf returns a reader for the species' variation database, or nil.
func variationOf(ctx context.Context, genes *database.Cache, reg *genomedb.Registry, s *genomedb.Species,
	a *assembly.Assembly) (*variation.Reader, error) {
	if s == nil {
		return nil, nil
	}
	db, ok := s.Database("variation")
	if !ok {
		return nil, nil
	}
	return genes.Variants(ctx, reg, db, a)
}

// consequences resolves the so_term parameters.
func consequences(ctx context.Context, c ensembl.Call) (variation.Terms, error) {
	asked := c.Query.All("so_term")
	if len(asked) == 0 {
		return nil, nil
	}
	db, ok := c.Genome.Database("ontology")
	if !ok {
		return nil, c.Genome.RefuseWithout("ontology")
	}
	return variation.FindTerms(ctx, db, asked)
}

// variant is the [Feature] for a short variant.
type variant struct {
	place Place
	*variation.Variant
}

// variants returns the source of somatic or germline variants.
func variants(somatic bool) featureFinder {
	return func(ctx context.Context, q *query) (features, error) {
		r, err := variationOf(ctx, q.genes, q.Genome, q.Species, q.Core.Assembly)
		if r == nil {
			return nil, err
		}
		filter := variation.Filter{Somatic: somatic}
		if name := q.Query.Get("variant_set"); name != "" && name != "0" && !somatic {
			set, ok, err := r.Set(ctx, name)
			if err != nil {
				return nil, err
			}
			if !ok || len(q.Query.All("variant_set")) > 1 {
				return nil, ensembl.BadRequest("No VariationSet found with short name: %s", name)
			}
			filter.Set = &set
		}
		if filter.Terms, err = consequences(ctx, q.Call); err != nil {
			return nil, err
		}
		return func(ctx context.Context, yield func(Feature) error) error {
			return r.EachVariant(ctx, q.Slice, filter, func(v *variation.Variant) error {
				return yield(&variant{q.at(v.Located), v})
			})
		}, nil
	}
}

func (v *variant) Place() *Place { return &v.place }

func (v *variant) Label() string { return v.Name }

func (v *variant) Term() Term { return Term{Name: "sequence_variant"} }

func (v *variant) Fields(f *Fields) {
	f.Text("id", v.Name)
	v.place.fields(f)
	f.Text("consequence_type", v.Consequence)
	f.List("alleles", v.AlleleList())
	f.List("clinical_significance", v.Clinical)
	f.Text("source", v.Source)
}

// structural is the [Feature] for a structural variant.
type structural struct {
	place Place
	name  string
}

// structurals returns the source of somatic or germline structural variants.
func structurals(somatic bool) featureFinder {
	return func(ctx context.Context, q *query) (features, error) {
		r, err := variationOf(ctx, q.genes, q.Genome, q.Species, q.Core.Assembly)
		if r == nil {
			return nil, err
		}
		return func(ctx context.Context, yield func(Feature) error) error {
			return r.EachStructural(ctx, q.Slice, somatic, func(v *variation.Structural) error {
				return yield(&structural{q.at(v.Located), v.Name})
			})
		}, nil
	}
}

func (v *structural) Place() *Place { return &v.place }

func (v *structural) Label() string { return v.name }

func (v *structural) Term() Term { return Term{Name: "structural_variant"} }

func (v *structural) Fields(f *Fields) {
	f.Text("id", v.name)
	v.place.fields(f)
}
