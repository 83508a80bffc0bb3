package variation

import (
	"strings"

	"mirrornet/pkg/util/lists"
)

// ambiguities maps sets of bases to IUPAC codes.
var ambiguities = map[string]string{
	"A": "A", "C": "C", "G": "G", "T": "T", "-": "-", "AC": "M", "AG": "R", "AT": "W", "CG": "S", "CT": "Y", "GT": "K",
	"ACG": "V", "ACT": "H", "AGT": "D", "CGT": "B", "ACGT": "N",
}

// Ambiguity returns the IUPAC code for slash-separated alleles. If no code exists, as for insertions, it returns
// "".
func Ambiguity(alleles string) string {
	var all []string
	for a := range strings.FieldsFuncSeq(alleles, func(c rune) bool { return c == '/' || c == '|' || c == '\\' }) {
		if a == "N" {
			all = append(all, "A", "C", "G", "T")
			continue
		}
		all = append(all, a)
	}
	return ambiguities[strings.ToUpper(strings.Join(lists.SortedSet(all), ""))]
}
