package annotate

import (
	"context"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/util/words"
)

// remarkOnKnown has the summary name the known variants, which a paper's methods need.
func (s *summary) remarkOnKnown(ctx context.Context, gaps *vep.GapReport) (editions string, err error) {
	editions, areLookedUp, err := gaps.KnownVariants(ctx)

	sentence := "Known variants: " + editions + "."
	if !areLookedUp {
		sentence += " None were looked up, so the variants need not be novel."
	}

	s.remark(sentence)
	return editions, err
}

// remarkOnGaps has the summary name the sequences whose variants look novel or rare only because data is missing. That
// is no warning, or --strict would refuse a whole genome for one scaffold.
func (s *summary) remarkOnGaps(ctx context.Context, gaps *vep.GapReport) error {
	withoutKnown, err := gaps.WithoutKnown(ctx)
	if err != nil {
		return err
	}
	if len(withoutKnown) > 0 {
		s.gaps = append(s.gaps, "No loaded VCF file covers "+sequenceList(withoutKnown)+
			", so the variants there need not be novel.")
	}

	withoutFrequencies, err := gaps.WithoutFrequencies(ctx)
	if err != nil {
		return err
	}
	if len(withoutFrequencies) > 0 {
		s.gaps = append(s.gaps, "No frequencies are loaded for "+sequenceList(withoutFrequencies)+
			", so --filter_common kept all variants there. They need not be rare.")
	}
	return nil
}

// sequenceList has room for all of a human's chromosomes, but not for hundreds of scaffolds.
func sequenceList(names []string) string {
	const shown = 30

	list := "the " + words.Noun(len(names), "sequence") + " " + strings.Join(names[:min(len(names), shown)], ", ")
	if len(names) > shown {
		list += " and " + words.Count(len(names)-shown, "other")
	}
	return list
}
