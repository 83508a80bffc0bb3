package goldentest

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/refseq"
)

// misfit matches our errors for a variant whose consequences would be false.
var misfit = regexp.MustCompile(`The reference allele is given as|has the positions 1 to|of another assembly|` +
	`its bases fit two positions|is a position in an intron, but`)

func init() {
	corrections = append(corrections,
		correction{"a variant that does not fit the genome gets no consequences", maskMisfits},
		correction{"an unreadable input keeps its place", maskKeptPlaces},
		correction{"SPDI that fits two positions counts its deleted bases", maskCountedSPDI},
		correction{"SPDI has the accession of its chromosome", maskSPDIAccession},
		correction{"VRS has the accession of its chromosome", maskVRSAccession},
	)

	replacements = append(replacements,
		replacement{"a 400 for a variant that does not fit the genome", func(x exchange) bool {
			return x.rec.Status == http.StatusOK && misfit.MatchString(errorText(x.got))
		}, exchange.isBadRequest},
		replacement{"a missing intron is named before a wrong base", func(x exchange) bool {
			return x.recordHas("does not match reference allele") && strings.Contains(errorText(x.got), "has no intron there")
		}, exchange.isBadRequest},
		replacement{"the error about a variant adds a remedy", exchange.addsRemedy, exchange.isBadRequest},
	)
}

var remedy = regexp.MustCompile(`^(.*)\. (?:Write its name as \S+ has it|The genome has the alternative allele, .*)$`)

// addsRemedy reports whether our error is the recorded one, followed by what to do.
func (ex exchange) addsRemedy() bool {
	m := remedy.FindStringSubmatch(errorText(ex.got))
	return m != nil && ex.rec.Status == http.StatusBadRequest && ex.recordHas(m[1])
}

// whyNotAnnotated returns the reason that one of our results has in place of consequences, or "".
func whyNotAnnotated(ours object) string {
	i := slices.Index(ours.list("warning_codes"), any("not_annotated"))
	if i < 0 || i >= len(ours.list("warnings")) {
		return ""
	}

	reason, _ := ours.list("warnings")[i].(string)
	return reason
}

// recordedFor returns the index of the recorded result for the input of one of ours, or -1. The recoder repeats the
// input under each allele.
func (a *answers) recordedFor(ours object) int {
	return slices.IndexFunc(a.recorded, func(recorded object) bool {
		for _, value := range recorded {
			if allele, ok := value.(map[string]any); ok && object(allele).text("input") == ours.text("input") {
				return true
			}
		}
		return recorded.text("input") == ours.text("input")
	})
}

// maskMisfits removes both results of an input that we refuse as a misfit.
func maskMisfits(a *answers) {
	a.ours = slices.DeleteFunc(a.ours, func(ours object) bool {
		i := a.recordedFor(ours)
		if i < 0 || !misfit.MatchString(whyNotAnnotated(ours)) {
			return false
		}

		a.recorded = slices.Delete(a.recorded, i, i+1)
		return true
	})
}

// maskKeptPlaces removes our results for the inputs that the Perl server leaves out. Its recoder warns of them in the
// result of a neighbour.
func maskKeptPlaces(a *answers) {
	a.ours = slices.DeleteFunc(a.ours, func(ours object) bool {
		if whyNotAnnotated(ours) == "" || a.recordedFor(ours) >= 0 {
			return false
		}

		namesInput := func(sentence any) bool {
			text, _ := sentence.(string)
			return strings.Contains(text, ours.text("input"))
		}
		for _, recorded := range a.recorded {
			setList(recorded, "warnings", slices.DeleteFunc(slices.Clone(recorded.list("warnings")), namesInput))
		}
		return true
	})
}

// maskCountedSPDI writes a recorded name with the number of its deleted bases, if the recoder has it in that form.
func maskCountedSPDI(a *answers) {
	var ours []any
	eachSPDI(a.ours, func(name *any) { ours = append(ours, *name) })

	eachSPDI(a.recorded, func(name *any) {
		parts := strings.Split(fmt.Sprint(*name), ":")
		if len(parts) != 4 || strings.HasPrefix(parts[0], "NC_") {
			return
		}

		parts[2] = strconv.Itoa(len(parts[2]))
		if counted := strings.Join(parts, ":"); slices.Contains(ours, any(counted)) {
			*name = counted
		}
	})
}

// maskSPDIAccession gives a recorded name the accession of its chromosome, which the test databases lack, if the
// recoder has the name in that form.
func maskSPDIAccession(a *answers) {
	var ours []any
	eachSPDI(a.ours, func(name *any) { ours = append(ours, *name) })

	eachSPDI(a.recorded, func(name *any) {
		sequence, rest, _ := strings.Cut(fmt.Sprint(*name), ":")
		chromosome, isKnown := refseq.Named("GRCh37", sequence)

		if named := chromosome.Accession + ":" + rest; isKnown && slices.Contains(ours, any(named)) {
			*name = named
		}
	})
}

// maskVRSAccession masks the recoder's VRS alleles where the Perl server has none, because it lacks the accession.
func maskVRSAccession(a *answers) {
	a.eachRecodedAllele(func(recorded, ours object) {
		_, isRequested := recorded["ga4gh_vrs"]
		if isRequested && len(recorded.list("ga4gh_vrs")) == 0 {
			mask(recorded, ours, "ga4gh_vrs")
		}
	})
}

// eachSPDI lets visit change each SPDI name in the recoder's results.
func eachSPDI(results []object, visit func(name *any)) {
	for _, result := range results {
		alleles := []object{result} // in XML, a result with one allele is that allele
		for key, value := range result {
			inJSON, _ := value.(map[string]any)
			alleles = append(append(alleles, inJSON), result.objects(key)...)
		}

		for _, allele := range alleles {
			names := slices.Clone(allele.list("spdi"))
			for i := range names {
				visit(&names[i])
				allele["spdi"] = names
			}
		}
	}
}
