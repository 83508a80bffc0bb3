package annotate

import (
	"context"
	"slices"
	"sync"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// commonFrequency is the lowest frequency of a common allele.
const commonFrequency = 0.01

// DropCommon removes the common alleles of some variants, and returns the variants that still have an allele.
func (an *Annotator) DropCommon(ctx context.Context, variants []*variant.Variant) (kept []*variant.Variant, err error) {
	for _, v := range variants {
		an.Genome.Reset(ctx, an.Data.Source, v.On.Name)
		known, err := an.knownVariants(ctx, v, an.Genome)
		if err != nil {
			return nil, err
		}

		hasFrequency := false
		v.Each = slices.DeleteFunc(v.Each, func(a *variant.Allele) bool {
			var highest ensembl.Number
			for i := range known {
				highest = max(highest, known[i].GlobalFrequency(a))
			}

			hasFrequency = hasFrequency || highest > 0
			return highest >= commonFrequency
		})
		an.Options.Filtered.add(v.On.ID, hasFrequency)

		if len(v.Each) > 0 || len(known) == 0 {
			kept = append(kept, v)
		}
	}

	if len(kept) == 0 && an.Options.CommonLines != nil {
		an.Options.CommonLines.Add(1)
	}
	return kept, nil
}

// FilteredSequences collects the sequences whose variants DropCommon has judged. Several annotators may share it.
type FilteredSequences struct {
	mu sync.Mutex

	// MetFrequency tells by a sequence's ID whether one of its variants had a frequency. Read it after the last one.
	MetFrequency map[int64]bool
}

// add records a variant. f may be nil.
func (f *FilteredSequences) add(sequence int64, hasFrequency bool) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.MetFrequency == nil {
		f.MetFrequency = map[int64]bool{}
	}
	f.MetFrequency[sequence] = f.MetFrequency[sequence] || hasFrequency
}
