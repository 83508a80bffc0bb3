package variation

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/reader/cohort"
	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

// options selects the optional fields of a variant.
type options struct {
	genotypes, chips, phenotypes, alleleFrequencies, genotypeFrequencies bool

	collections *cohort.Reader // nil unless a requested field reads VCF collections
}

func (m *module) options(c ensembl.Call, r *model.Reader) options {
	o := options{genotypes: c.Query.Bool("genotypes"), chips: c.Query.Bool("genotyping_chips"),
		phenotypes: c.Query.Bool("phenotypes"), alleleFrequencies: c.Query.Bool("pops"),
		genotypeFrequencies: c.Query.Bool("population_genotypes")}

	if o.genotypes || o.alleleFrequencies || o.genotypeFrequencies {
		o.collections = m.collections(c, r)
	}
	return o
}

// described is a group of variants whose details are loaded together.
type described struct {
	*model.Reader
	all      []*model.Known
	ids      []int64
	list     []*variant
	observed []cohort.Observed // in VCF collections
}

// describeAll returns the response for each variant, in order.
func describeAll(ctx context.Context, r *model.Reader, all []*model.Known, o options) ([]*variant, error) {
	d := &described{r, all, make([]int64, len(all)), make([]*variant, len(all)), make([]cohort.Observed, len(all))}
	for i, k := range all {
		d.ids[i], d.list[i] = k.ID, describe(k)
	}

	if o.collections != nil {
		if err := d.observe(ctx, o.collections); err != nil {
			return nil, err
		}
	}

	for _, part := range []struct {
		wanted bool
		add    func(context.Context) error
	}{
		{true, d.ambiguities}, {o.genotypes, d.genotypes}, {o.chips, d.chips}, {o.phenotypes, d.phenotypes},
		{o.alleleFrequencies, d.alleleFrequencies}, {o.genotypeFrequencies, d.genotypeFrequencies},
	} {
		if part.wanted {
			if err := part.add(ctx); err != nil {
				return nil, err
			}
		}
	}
	return d.list, nil
}

// ambiguities sets each variant's IUPAC ambiguity code. It uses the alleles of the first mapping, or else all observed
// alleles.
func (d *described) ambiguities(ctx context.Context) error {
	var left []int64
	for i, k := range d.all {
		if len(k.Mappings) > 0 {
			d.list[i].Ambiguity = optional.NonZero(model.Ambiguity(k.Mappings[0].Alleles))
		}
		if d.list[i].Ambiguity == nil {
			left = append(left, k.ID)
		}
	}
	if len(left) == 0 {
		return nil
	}
	seen, err := d.Alleles(ctx, left)
	for i, id := range d.ids {
		if d.list[i].Ambiguity == nil {
			d.list[i].Ambiguity = optional.NonZero(model.Ambiguity(strings.Join(seen[id], "/")))
		}
	}
	return err
}

func (d *described) phenotypes(ctx context.Context) error {
	names := make([]string, len(d.all))
	for i, k := range d.all {
		names[i] = k.Name
	}
	found, err := model.Phenotypes(ctx, d.DB, model.OfVariants, names)
	for i, name := range names {
		d.list[i].Phenotypes = found[name]
	}
	return err
}

func (d *described) chips(ctx context.Context) error {
	found, err := d.Chips(ctx, d.ids)
	for i, id := range d.ids {
		d.list[i].Chips = append([]string{}, found[id]...)
	}
	return err
}

func (d *described) genotypes(ctx context.Context) error {
	found, err := d.Genotypes(ctx, d.ids)
	for i, id := range d.ids {
		all := slices.Concat(d.observed[i].Genotypes, found[id])

		list := make([]genotype, 0, len(all))
		for _, g := range all {
			list = append(list, genotype{g.String(), g.Sample, g.Gender, g.Submission})
		}
		d.list[i].Genotypes = list
	}
	return err
}

func (d *described) alleleFrequencies(ctx context.Context) error {
	found, err := d.AlleleFrequencies(ctx, d.ids)
	for i, id := range d.ids {
		o := &d.observed[i]
		all := slices.Concat(o.Stated.Alleles, found[id], counted(o, o.Counted.Alleles, found[id]))

		// A file of known variants may also be a collection.
		all = append(all, slices.DeleteFunc(slices.Clone(d.all[i].Frequencies), func(f model.Frequency) bool {
			return slices.ContainsFunc(all, func(other model.Frequency) bool { return other.Population == f.Population })
		})...)

		list := make([]alleleFrequency, 0, len(all))
		for _, f := range all {
			list = append(list, alleleFrequency{f.Population, f.Of, f.Frequency, f.Count, f.Submission})
		}
		d.list[i].Populations = list
	}
	return err
}

func (d *described) genotypeFrequencies(ctx context.Context) error {
	found, err := d.GenotypeFrequencies(ctx, d.ids)
	for i, id := range d.ids {
		o := &d.observed[i]
		all := slices.Concat(o.Stated.Genotypes, counted(o, o.Counted.Genotypes, found[id]), found[id])

		list := make([]genotypeFrequency, 0, len(all))
		for _, f := range all {
			list = append(list, genotypeFrequency{f.Population, f.Of, f.Frequency, f.Count, f.Submission})
		}
		d.list[i].Counted = list
	}
	return err
}
