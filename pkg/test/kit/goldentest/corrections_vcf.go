package goldentest

import (
	"regexp"
	"strconv"
)

func init() {
	corrections = append(corrections, correction{"vcf_string is trimmed and left-aligned", maskVCFAlignment})
}

var vcfString = regexp.MustCompile(`^(.+)-(\d+)-([A-Z]+)-([A-Z]+)$`)

// maskVCFAlignment masks each of our VCF strings that can be the recorded one, trimmed or moved to the left.
func maskVCFAlignment(a *answers) {
	const field = "vcf_string"
	visit := func(recorded, ours object) {
		if movesLeft(recorded.text(field), ours.text(field)) {
			mask(recorded, ours, field)
		}
		for i, text := range recorded.list(field) {
			if list := ours.list(field); i < len(list) && movesLeft(text.(string), list[i].(string)) {
				list[i] = text
			}
		}
	}

	a.eachResult(func(recorded, ours object) {
		visit(recorded, ours)
		for allele := range recorded { // the recoder has an object for each allele
			r, _ := recorded[allele].(map[string]any)
			o, _ := ours[allele].(map[string]any)
			visit(r, o)
		}
	})
}

// movesLeft reports whether two VCF strings change the length alike, and ours is shorter or an earlier indel.
func movesLeft(recorded, ours string) bool {
	r, o := vcfString.FindStringSubmatch(recorded), vcfString.FindStringSubmatch(ours)
	if r == nil || o == nil || r[1] != o[1] || len(r[4])-len(r[3]) != len(o[4])-len(o[3]) {
		return false
	}

	from, _ := strconv.Atoi(r[2])
	to, _ := strconv.Atoi(o[2])
	isShorter := len(o[3]) < len(r[3])
	isMoved := len(o[3]) == len(r[3]) && len(o[3]) != len(o[4]) && to < from
	return (isShorter || isMoved) && to+len(o[3]) <= from+len(r[3])
}
