package annotate

import (
	"cmp"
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

// seriousInGenes returns those of some consequences that have a high or moderate impact on a transcript.
func seriousInGenes(all []*result.Consequence) (found []*result.Consequence) {
	for _, c := range all {
		if c.Transcript != nil && c.Terms != 0 && c.Terms.Worst().Impact() >= effect.Moderate {
			found = append(found, c)
		}
	}
	return found
}

// ownBreakend is the number of the allele that stands for a record's own breakend. It goes with each mate.
const ownBreakend = 0

// otherGenes names each further gene in which a consequence's allele has one of the serious consequences, with its most
// severe term.
func otherGenes(c *result.Consequence, serious []*result.Consequence) (list []string) {
	terms := map[string]effect.Terms{}
	for _, other := range serious {
		isOfAllele := other.Allele == c.Allele || min(other.Allele.Number, c.Allele.Number) == ownBreakend
		isOfGene := c.Transcript != nil && other.Transcript.GeneID == c.Transcript.GeneID
		if isOfAllele && !isOfGene {
			terms[cmp.Or(other.Transcript.Symbol, other.Transcript.GeneID)] |= other.Terms
		}
	}

	for gene, some := range terms {
		list = append(list, gene+":"+some.Worst().String())
	}
	slices.Sort(list)
	return list
}

// warnOfOtherAlleles warns if the alleles of a row differ in impact, because the user's sample may have a milder one.
func warnOfOtherAlleles(v *variant.Variant, all []*result.Consequence) {
	if len(v.Each) < 2 {
		return
	}

	terms := map[int]effect.Terms{}
	for _, c := range all {
		terms[c.Allele.Number] |= c.Terms
	}

	impacts := map[effect.Impact]bool{}
	for number, some := range terms {
		if number != ownBreakend {
			impacts[(some | terms[ownBreakend]).Worst().Impact()] = true
		}
	}

	if len(impacts) > 1 {
		v.Warn(variant.AmbiguousInput, "The alleles differ in impact, and this row shows only one. Give each its own "+
			"row, or name yours beside an ID in columns such as A1 and A2")
	}
}
