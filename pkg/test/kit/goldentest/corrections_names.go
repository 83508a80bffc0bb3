package goldentest

import (
	"regexp"
	"slices"
	"strings"
)

func init() {
	corrections = append(corrections,
		correction{"an intron beside the last base of the CDS is no 3' UTR", maskIntronAsUTR},
		correction{"HGVS names do not depend on the other alleles or the class", maskUnshifted},
		correction{"HGVS names do not depend on padding or alignment", maskOtherSpelling},
	)
}

// maskTranscriptNames masks the c. names of /vep and of the recoder for which corrected holds.
func maskTranscriptNames(a *answers, corrected func(recorded, ours string) bool) {
	a.eachConsequence(func(_, recorded, ours object) {
		if corrected(recorded.text("hgvsc"), ours.text("hgvsc")) {
			mask(recorded, ours, "hgvsc")
		}
	})

	a.eachRecodedAllele(func(recorded, ours object) {
		names, ourNames := recorded.list("hgvsc"), ours.list("hgvsc")
		for i := range min(len(names), len(ourNames)) {
			name, _ := names[i].(string)
			ourName, _ := ourNames[i].(string)
			if corrected(name, ourName) {
				names[i], ourNames[i] = "", ""
			}
		}
	})
}

// eachRecodedAllele calls visit for each pair of alleles in a JSON or XML response of the recoder.
func (a *answers) eachRecodedAllele(visit func(recorded, ours object)) {
	if !strings.HasPrefix(a.rec.Path, "/variant_recoder/") {
		return
	}

	allele := func(result object, text string) object {
		if inXML := result.objects(text); len(inXML) == 1 {
			return inXML[0]
		}
		inJSON, _ := result[text].(map[string]any)
		return inJSON
	}
	a.eachResult(func(recorded, ours object) {
		for text := range recorded {
			visit(allele(recorded, text), allele(ours, text))
		}
	})
}

var intronic = regexp.MustCompile(`([0-9]+)[-+][0-9]`)

// maskIntronAsUTR covers names such as c.*5 for c.75+5, which is another base.
func maskIntronAsUTR(a *answers) {
	maskTranscriptNames(a, func(recorded, ours string) bool {
		return slices.ContainsFunc(intronic.FindAllStringSubmatch(ours, -1), func(m []string) bool {
			return strings.NewReplacer(m[1]+"+", "*", m[1]+"-", "*-").Replace(ours) == recorded
		})
	})
}

var pureIndel = regexp.MustCompile(`(del|dup|[0-9]ins[ACGT]+)$`)

// maskUnshifted covers the alleles that the Perl server neither trims nor shifts, because the variant as a whole is no
// insertion or deletion: it has other alleles, or its database says so.
func maskUnshifted(a *answers) {
	a.eachConsequence(func(result, recorded, ours object) {
		alleles := strings.Split(result.text("allele_string"), "/")
		lengthChanges := basesIn(recorded.text("variant_allele")) != basesIn(alleles[0])

		sharesLine := len(alleles) > 2 && lengthChanges
		otherClass := strings.Contains(a.rec.Path, "/id") && pureIndel.MatchString(recorded.text("hgvsc")) &&
			ours.text("hgvs_offset") != ""

		if (sharesLine || otherClass) && recorded.text("hgvs_offset") == "" && ours.text("hgvsc") != "" {
			mask(recorded, ours, "hgvsc", "hgvsp", "hgvs_offset")
		}
	})

	if !byID.MatchString(a.rec.Path) {
		return
	}
	maskTranscriptNames(a, func(recorded, ours string) bool {
		transcript, _, _ := strings.Cut(ours, ":")
		return strings.HasPrefix(recorded, transcript+":") && strings.HasSuffix(recorded, "del") &&
			strings.HasSuffix(ours, "del")
	})
}

// byID matches a request to the recoder for a variant ID.
var byID = regexp.MustCompile(`^/variant_recoder/[^/]+/\w+(\?|$)`)

func basesIn(allele string) int { return len(strings.Trim(allele, "-")) }

// borderTerms are the terms of a variant whose spellings may lie on both sides of a border of the CDS or an exon.
var borderTerms = regexp.MustCompile(`^(start_|stop_|splice_|[35]_prime_UTR|incomplete_terminal)`)

// maskOtherSpelling covers the names that the Perl server gives only to some spellings of an allele.
func maskOtherSpelling(a *answers) {
	a.eachConsequence(func(result, recorded, ours object) {
		atBorder := slices.ContainsFunc(recorded.list("consequence_terms"), func(term any) bool {
			text, _ := term.(string)
			return borderTerms.MatchString(text)
		})
		shifted := recorded.text("hgvs_offset") != ""

		ref, _, _ := strings.Cut(result.text("allele_string"), "/")
		alt := recorded.text("variant_allele")
		padded := len(ref) == len(alt) && namesFewerBases(recorded.text("hgvsc"), len(ref))
		paddedIndel := ref != "-" && alt != "-" && len(ref) != len(alt)

		outside := recorded.text("distance") != "" || (recorded.text("hgvsc") == "" && ours.text("hgvs_offset") != "")

		switch {
		case (outside || paddedIndel) && pureIndel.MatchString(ours.text("hgvsc")),
			padded && strings.HasSuffix(ours.text("hgvsc"), "inv"):
			mask(recorded, ours, "hgvsc", "hgvsp", "hgvs_offset")
		case padded, shifted && atBorder:
			mask(recorded, ours, "hgvsp")
		}
	})
}

// namesFewerBases reports whether the name of a substitution or delins has fewer than n new bases.
func namesFewerBases(name string, n int) bool {
	named := len(name) - len(strings.TrimRight(name, "ACGT"))
	return named > 0 && named < n
}
