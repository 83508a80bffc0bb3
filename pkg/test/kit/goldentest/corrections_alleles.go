package goldentest

import (
	"slices"
	"strings"
)

func init() {
	corrections = append(corrections,
		correction{"an allele is judged at one place of its repeat", maskOtherPlace},
		correction{"splice terms follow from the bases that change", maskSpliceTerms},
	)
}

// eachLongerAllele calls masks for each consequence of an allele that is no SNV. If that reports a change, the ratings
// that follow from the terms are masked too.
func (a *answers) eachLongerAllele(masks func(recorded, ours object) bool) {
	changed := map[string]bool{} // by input

	a.eachConsequence(func(result, recorded, ours object) {
		ref, _, _ := strings.Cut(result.text("allele_string"), "/")
		isSNV := basesIn(ref) == 1 && basesIn(recorded.text("variant_allele")) == 1

		if !isSNV && masks(recorded, ours) {
			mask(recorded, ours, "impact")
			changed[result.text("input")] = true
		}
	})

	a.eachResult(func(recorded, ours object) {
		if changed[recorded.text("input")] {
			mask(recorded, ours, "most_severe_consequence")
		}
	})
}

// placeFields say where an allele lies in a transcript.
var placeFields = []string{"cdna_start", "cdna_end", "cds_start", "cds_end", "protein_start", "protein_end", "exon",
	"intron", "distance"}

// maskOtherPlace applies if both the terms and the place differ. The c. name must stay, which shows the same allele.
func maskOtherPlace(a *answers) {
	a.eachLongerAllele(func(recorded, ours object) bool {
		moved := slices.ContainsFunc(placeFields, func(name string) bool { return recorded.text(name) != ours.text(name) })
		if !moved || slices.Equal(termsOf(recorded, nil), termsOf(ours, nil)) {
			return false
		}

		mask(recorded, ours, placeFields...)
		mask(recorded, ours, "consequence_terms", "codons", "amino_acids", "hgvsp")
		return true
	})
}

// maskSpliceTerms removes the splice and intron terms if they differ. The other terms stay.
func maskSpliceTerms(a *answers) {
	const terms = "consequence_terms"

	a.eachLongerAllele(func(recorded, ours object) bool {
		if slices.Equal(termsOf(recorded, isOfSplicing), termsOf(ours, isOfSplicing)) {
			return false
		}

		for _, o := range []object{recorded, ours} {
			setList(o, terms, slices.DeleteFunc(o.list(terms), func(term any) bool { return isOfSplicing(term.(string)) }))
		}
		return true
	})
}

func isOfSplicing(term string) bool {
	return strings.HasPrefix(term, "splice_") || term == "intron_variant"
}

// termsOf returns the sorted terms of a consequence that keep accepts, or all if it is nil.
func termsOf(consequence object, keep func(string) bool) []string {
	terms := slices.Sorted(slices.Values(consequence.texts("consequence_terms")))
	return slices.DeleteFunc(terms, func(term string) bool { return keep != nil && !keep(term) })
}
