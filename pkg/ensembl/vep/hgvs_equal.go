package vep

import (
	"context"
	"slices"

	"mirrornet/pkg/internal/edit"
)

// distinctAlleles merges the readings of a name that yield the same sequence. Of equal readings, the one with the
// fewest warnings stays: those about one transcript do not matter if a reliable one gives the same allele.
func (r *reader) distinctAlleles(ctx context.Context, readings []*variant) ([]*variant, error) {
	var distinct []*variant
	for _, v := range readings {
		genome := &window{ctx: ctx, source: r.source, sequence: v.sequence}
		i := slices.IndexFunc(distinct, v.sameAllele(genome))

		switch {
		case genome.err != nil:
			return nil, genome.err
		case i < 0:
			distinct = append(distinct, v)
		case len(v.warnings) < len(distinct[i].warnings):
			distinct[i] = v
		}
	}
	return distinct, nil
}

// sameAllele returns a test for the variants that make the same change as v. Each has at most one allele.
func (v *variant) sameAllele(genome *window) func(*variant) bool {
	hasBases := func(v *variant) bool { return !v.structural && len(v.each) == 1 }

	if !hasBases(v) {
		return func(other *variant) bool {
			return other.sequence == v.sequence && other.Range == v.Range && other.alleleString() == v.alleleString()
		}
	}

	ours := edit.Of(&v.each[0].Variant)
	ours.Extend(genome)

	return func(other *variant) bool {
		if other.sequence != v.sequence || !hasBases(other) {
			return false
		}

		theirs := edit.Of(&other.each[0].Variant)
		return ours.Same(&theirs)
	}
}
