package input

import (
	"context"
	"slices"

	"mirrornet/pkg/genome/bio/alleleedit"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// distinctAlleles merges the readings of a name that yield the same sequence. Of equal readings, the one with the
// fewest warnings stays: those about one transcript do not matter if a reliable one gives the same allele.
func (r *Reader) distinctAlleles(ctx context.Context, readings []*variant.Variant) ([]*variant.Variant, error) {
	var distinct []*variant.Variant
	for _, v := range readings {
		genome := source.NewWindow(ctx, r.Data.Source, v.Sequence)
		i := slices.IndexFunc(distinct, sameAllele(v, genome))

		switch {
		case genome.Err != nil:
			return nil, genome.Err
		case i < 0:
			distinct = append(distinct, v)
		case len(v.Warnings) < len(distinct[i].Warnings):
			distinct[i] = v
		}
	}
	return distinct, nil
}

// sameAllele returns a test for the variants that make the same change as v. Each has at most one allele.
func sameAllele(v *variant.Variant, genome *source.Window) func(*variant.Variant) bool {
	hasBases := func(v *variant.Variant) bool { return !v.Structural && len(v.Each) == 1 }

	if !hasBases(v) {
		return func(other *variant.Variant) bool {
			return other.Sequence == v.Sequence && other.Range == v.Range && other.AlleleString() == v.AlleleString()
		}
	}

	ours := alleleedit.Of(&v.Each[0].Variant)
	ours.Extend(genome)

	return func(other *variant.Variant) bool {
		if other.Sequence != v.Sequence || !hasBases(other) {
			return false
		}

		theirs := alleleedit.Of(&other.Each[0].Variant)
		return ours.Same(&theirs)
	}
}
