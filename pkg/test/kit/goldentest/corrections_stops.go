package goldentest

import (
	"slices"
	"strings"
)

func init() {
	corrections = append(corrections,
		termCorrection("a frameshift before the stop codon is no in-frame insertion", isHiddenFrameshift),
		termCorrection("an early stop is not retained", isHiddenStop),
		termCorrection("a deletion of the last residues is not intergenic", deletesLastResidues),
	)
}

// termCorrection masks the terms of the matching consequences, and the fields that follow from the terms.
func termCorrection(name string, matches func(recorded, ours object) bool) correction {
	return correction{name, func(a *answers) {
		var inputs []string
		a.eachConsequence(func(result, recorded, ours object) {
			if matches(recorded, ours) {
				mask(recorded, ours, "consequence_terms", "impact", "hgvsp")
				inputs = append(inputs, result.text("input"))
			}
		})

		a.eachResult(func(recorded, ours object) {
			if slices.Contains(inputs, recorded.text("input")) {
				mask(recorded, ours, "most_severe_consequence")
			}
		})
	}}
}

// replacesTerm reports whether only the record has the term was, and only our consequence has the term now.
func replacesTerm(recorded, ours object, was, now string) bool {
	const terms = "consequence_terms"
	return recorded.has(terms, was) && !ours.has(terms, was) && ours.has(terms, now) && !recorded.has(terms, now)
}

func isHiddenFrameshift(recorded, ours object) bool {
	ref, alt, _ := strings.Cut(strings.ReplaceAll(recorded.text("codons"), "-", ""), "/")
	return replacesTerm(recorded, ours, "stop_retained_variant", "frameshift_variant") &&
		(len(alt)-len(ref))%3 != 0 && !strings.HasPrefix(recorded.text("amino_acids"), "*")
}

func isHiddenStop(recorded, ours object) bool {
	ref, alt, _ := strings.Cut(recorded.text("amino_acids"), "/")
	understated := replacesTerm(recorded, ours, "stop_retained_variant", "stop_gained") ||
		replacesTerm(recorded, ours, "missense_variant", "stop_gained")
	return understated && strings.Contains(alt, "*") && !strings.HasPrefix(ref, "*")
}

func deletesLastResidues(recorded, ours object) bool {
	const terms = "consequence_terms"
	return strings.HasSuffix(recorded.text("amino_acids"), "*/*") &&
		ours.has(terms, "inframe_deletion") && !recorded.has(terms, "inframe_deletion")
}
