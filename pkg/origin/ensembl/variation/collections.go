package variation

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/reader/cohort"
	model "mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
)

// collections returns a reader for the VCF collections of r's species, or nil if there are none.
func (m *module) collections(c ensembl.Call, r *model.Reader) *cohort.Reader {
	species, ok := c.Genome.Resolve(c.Path["species"])
	if !ok {
		return nil
	}

	files := c.VariantFiles.Of(species)
	if len(files) == 0 {
		return nil
	}
	return &cohort.Reader{Core: species.Core(), Variation: r, Collections: files, Cache: m.cohorts}
}

// observe reads what the VCF collections say about each variant.
func (d *described) observe(ctx context.Context, from *cohort.Reader) error {
	for i, k := range d.all {
		o, err := from.Observe(ctx, k)
		if err != nil {
			return err
		}
		d.observed[i] = *o
	}
	return nil
}

// counted returns the frequencies that were counted from a collection's genotypes. If the settings assign samples to a
// population for which the database stores frequencies, those are kept instead.
func counted(o *cohort.Observed, list, stored []model.Frequency) []model.Frequency {
	return slices.DeleteFunc(slices.Clone(list), func(f model.Frequency) bool {
		isStored := slices.ContainsFunc(stored, func(s model.Frequency) bool { return s.Population == f.Population })
		return isStored && o.Assigned[f.Population]
	})
}
