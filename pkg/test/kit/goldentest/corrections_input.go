package goldentest

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

func init() {
	corrections = append(corrections,
		correction{"a GET honours the strand of its region", maskStrandOfGET},
		correction{"alleles of the reverse strand are trimmed at the right end", maskReverseTrimming},
		correction{"a symbolic insertion covers no reference bases", maskInsertionLength},
		correction{"a batch may mix formats", maskSecondFormat},
	)
}

// consequenceLists names a result's lists of consequences.
var consequenceLists = []string{
	"transcript_consequences", "regulatory_feature_consequences", "motif_feature_consequences",
	"intergenic_consequences",
}

// maskStrandOfGET keeps the features and positions, and masks what depends on the allele's bases.
func maskStrandOfGET(a *answers) {
	if !strings.Contains(a.rec.Path, ":-1/") || len(a.recorded) != 1 || len(a.ours) != 1 {
		return
	}

	recorded, ours := a.recorded[0], a.ours[0]
	if ours.text("input") != strings.TrimSuffix(recorded.text("input"), "1")+"-1" || ours.text("strand") != "-1" {
		return
	}
	if ours.text("start") != recorded.text("start") {
		maskPlace(recorded, ours) // the alleles were trimmed
	}
	mask(recorded, ours, "input", "strand", "most_severe_consequence", "colocated_variants", "vcf_string")

	for _, list := range consequenceLists {
		key := []string{"transcript_id", "regulatory_feature_id", "motif_feature_id"}
		eachPair(recorded.objects(list), ours.objects(list), key, func(recorded, ours object) {
			mask(recorded, ours, "consequence_terms", "impact", "amino_acids", "codons", "hgvsc", "hgvsp", "hgvs_offset",
				"sift_prediction", "sift_score", "polyphen_prediction", "polyphen_score", "motif_score_change")
		})
	}
}

// maskPlace masks all that follows from a variant's position.
func maskPlace(recorded, ours object) {
	mask(recorded, ours, "id", "start", "end", "most_severe_consequence", "colocated_variants", "vcf_string")
	mask(recorded, ours, consequenceLists...)
}

// maskReverseTrimming applies if our interval is the mirror image of the recorded one, within that of the input.
func maskReverseTrimming(a *answers) {
	number := func(text string) int {
		n, _ := strconv.Atoi(text)
		return n
	}

	a.eachResult(func(recorded, ours object) {
		columns := strings.Fields(recorded.text("input"))
		if len(columns) < 5 || recorded.text("strand") != "-1" || recorded.text("start") == ours.text("start") {
			return
		}

		sum := number(columns[1]) + number(columns[2])
		startMirrored := number(ours.text("start")) == sum-number(recorded.text("end"))
		endMirrored := number(ours.text("end")) == sum-number(recorded.text("start"))
		if startMirrored && endMirrored {
			maskPlace(recorded, ours)
		}
	})
}

// insertionWithLength matches a VCF line and captures its position.
var insertionWithLength = regexp.MustCompile(`^\S+ (\d+) \S+ \S+ <INS.*SVLEN=`)

func maskInsertionLength(a *answers) {
	a.eachResult(func(recorded, ours object) {
		m := insertionWithLength.FindStringSubmatch(recorded.text("input"))
		if m != nil && ours.text("end") == m[1] {
			mask(recorded, ours, "end", "most_severe_consequence")
			mask(recorded, ours, consequenceLists...)
		}
	})
}

// maskSecondFormat removes our results for the VCF lines of a batch that starts in VEP's default format, and the
// reverse.
func maskSecondFormat(a *answers) {
	if len(a.recorded) == 0 {
		return
	}

	isDefault := func(result object) bool { return strings.Contains(result.text("input"), "/") }
	a.ours = slices.DeleteFunc(a.ours, func(ours object) bool {
		isRecorded := slices.ContainsFunc(a.recorded, func(o object) bool { return o.text("input") == ours.text("input") })
		hasColumns := a.rec.Method == "POST" && strings.Contains(ours.text("input"), " ")
		return !isRecorded && hasColumns && isDefault(ours) != isDefault(a.recorded[0])
	})
}
