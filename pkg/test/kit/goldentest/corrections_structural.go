package goldentest

import (
	"regexp"
	"slices"
)

func init() {
	corrections = append(corrections,
		correction{"three or more copies are a gain", maskCopyNumberGain},
		correction{"an inversion of exonic bases truncates the transcript", maskInvertedExon},
	)
}

var threeOrMoreCopies = regexp.MustCompile(` <CN[3-9]> `)

// maskCopyNumberGain keeps the features and positions, and masks what depends on the allele's class.
func maskCopyNumberGain(a *answers) {
	a.eachResult(func(recorded, ours object) {
		if !threeOrMoreCopies.MatchString(recorded.text("input")) {
			return
		}
		mask(recorded, ours, "most_severe_consequence", "variant_class", "vcf_string")

		key := []string{"transcript_id", "regulatory_feature_id", "motif_feature_id"}
		for _, list := range consequenceLists {
			eachPair(recorded.objects(list), ours.objects(list), key, func(recorded, ours object) {
				mask(recorded, ours, "variant_allele", "consequence_terms", "impact")
			})
		}
	})
}

// maskInvertedExon removes the one term that the Perl server lacks, and masks the ratings that follow from it.
func maskInvertedExon(a *answers) {
	const term = "feature_truncation"
	truncating := map[string]bool{} // by input

	a.eachConsequence(func(result, recorded, ours object) {
		if recorded.text("variant_allele") != "inversion" || !ours.has("consequence_terms", term) {
			return
		}

		truncating[result.text("input")] = true
		ours["consequence_terms"] = slices.DeleteFunc(ours.list("consequence_terms"), func(t any) bool { return t == term })
		mask(recorded, ours, "impact")
	})

	a.eachResult(func(recorded, ours object) {
		if truncating[recorded.text("input")] {
			mask(recorded, ours, "most_severe_consequence")
		}
	})
}
