package goldentest

import (
	"slices"
	"strings"

	"mirrornet/pkg/test/kit/vepfault"
)

func init() {
	for _, fault := range vepfault.Terms {
		corrections = append(corrections, termCorrection(fault.Name, func(recorded, ours object) bool {
			return fault.Matches(rowOf(recorded), rowOf(ours))
		}))
	}

	for _, fault := range vepfault.Names {
		corrections = append(corrections, correction{fault.Name, func(a *answers) { maskProteinNames(a, fault) }})
	}
}

func rowOf(consequence object) vepfault.Row {
	return vepfault.Row{Terms: consequence.texts("consequence_terms"), Codons: consequence.text("codons"),
		AminoAcids: consequence.text("amino_acids"), HGVSp: consequence.text("hgvsp")}
}

// texts returns the strings of a list.
func (o object) texts(name string) (texts []string) {
	for _, element := range o.list(name) {
		text, _ := element.(string)
		texts = append(texts, text)
	}
	return texts
}

// maskProteinNames masks the p. names of /vep and of the recoder that differ by a fault.
func maskProteinNames(a *answers, fault vepfault.NameFault) {
	a.eachConsequence(func(_, recorded, ours object) {
		if fault.Matches(recorded.text("hgvsp"), ours.text("hgvsp")) {
			mask(recorded, ours, "hgvsp")
		}
	})

	a.eachRecodedAllele(func(recorded, ours object) {
		names, ourNames := recorded.texts("hgvsp"), ours.texts("hgvsp")
		corrected := func(element any) bool {
			name, _ := element.(string)
			return fault.Matches(onSameProtein(names, name), onSameProtein(ourNames, name))
		}

		if recorded != nil && ours != nil {
			setList(recorded, "hgvsp", slices.DeleteFunc(recorded.list("hgvsp"), corrected))
			setList(ours, "hgvsp", slices.DeleteFunc(ours.list("hgvsp"), corrected))
		}
	})
}

// onSameProtein returns the element of a list that names the same protein as name, or "".
func onSameProtein(list []string, name string) string {
	protein, _, _ := strings.Cut(name, ":")
	for _, other := range list {
		if strings.HasPrefix(other, protein+":") {
			return other
		}
	}
	return ""
}
