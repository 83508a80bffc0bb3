package goldentest

import "slices"

// Each code has its own correction, so that a new kind of warning on a recorded request changes a pinned count.
func init() {
	for _, code := range []string{
		"ref_mismatch", "other_assembly", "outside_sequence", "other_transcript", "other_version", "ambiguous_input",
		"option_ignored", "transcript_omitted", "cache_incomplete", "not_annotated", "input_skipped",
		"inner_stop", "cds_missing", "refseq_mismatch", "two_donors", "ref_unchecked",
	} {
		corrections = append(corrections, correction{"the warning " + code, func(a *answers) {
			a.eachResult(func(recorded, ours object) { maskWarnings(recorded, ours, code) })
		}})
	}
}

// maskWarnings removes a code from our result, and each of its sentences that the Perl server does not send.
func maskWarnings(recorded, ours object, code string) {
	// A sentence that stays without its code moves to the front, so that the remaining ones line up with their codes.
	sentences, codes := ours.list("warnings"), ours.list("warning_codes")
	kept := len(sentences) - len(codes)
	if kept < 0 {
		return
	}

	var shared, otherSentences, otherCodes []any
	shared = slices.Clone(sentences[:kept])
	for i, c := range codes {
		sentence := sentences[kept+i]
		switch {
		case c != code:
			otherSentences, otherCodes = append(otherSentences, sentence), append(otherCodes, c)
		case slices.Contains(recorded.list("warnings"), sentence):
			shared = append(shared, sentence)
		}
	}

	order := recorded.list("warnings")
	slices.SortStableFunc(shared, func(a, b any) int { return slices.Index(order, a) - slices.Index(order, b) })

	setList(ours, "warnings", append(shared, otherSentences...))
	setList(ours, "warning_codes", otherCodes)
}

// setList sets a list, or removes it if it is empty.
func setList(o object, name string, list []any) {
	o[name] = list
	if len(list) == 0 {
		delete(o, name)
	}
}
