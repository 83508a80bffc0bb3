package annotate

import (
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file tells what a row with only one consequence would hide; see [Options.OneRow].

// inCanonical returns those of some consequences that are in a canonical transcript.
func inCanonical(all []*result.Consequence) (found []*result.Consequence) {
	for _, c := range all {
		if c.Transcript != nil && c.Transcript.Canonical {
			found = append(found, c)
		}
	}
	return found
}

// canonicalTerms returns the terms of a consequence's allele in the canonical transcript of its gene. There are none if
// the variant is not near that transcript.
func canonicalTerms(c *result.Consequence, canonical []*result.Consequence) effect.Terms {
	if c.Transcript == nil {
		return 0
	}

	i := slices.IndexFunc(canonical, func(other *result.Consequence) bool {
		return other.Allele == c.Allele && other.Transcript.GeneID == c.Transcript.GeneID
	})
	if i < 0 {
		return 0
	}
	return canonical[i].Terms
}

// warnOfOtherAlleles warns if the alleles of an ID differ in impact, because the user's sample may have a milder one.
func warnOfOtherAlleles(v *variant.Variant, all []*result.Consequence) {
	if !v.Stored || len(v.Each) < 2 || len(all) == 0 {
		return
	}

	terms := map[*variant.Allele]effect.Terms{}
	for _, c := range all {
		terms[c.Allele] |= c.Terms
	}

	first := terms[all[0].Allele].Worst().Impact()
	for _, some := range terms {
		if some.Worst().Impact() != first {
			v.Warn(variant.AmbiguousInput, "The ID has the alleles %.60s, which differ in impact, and this row shows only "+
				"one. Name yours in columns such as A1 and A2", v.Alleles)
			return
		}
	}
}
