package vep

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/genome"
	"mirrornet/pkg/genomedb/assembly"
	"mirrornet/pkg/genomedb/scores"
	"mirrornet/pkg/genomedb/variation"
)

// variant is one element of a request.
type variant struct {
	input string // as written in the request
	// unsupported tells why a structural variant's result has only the input. Unlike a refusal, it is no error.
	unsupported string
	tooLarge    bool // the cause is the server's limit

	name     string // may be empty; see identity
	sequence string // as written in the request
	on       *assembly.Sequence
	effect.Range
	strand int
	// alleles is slash-separated, with the reference allele first. For a structural variant it is the input's text, or
	// "".
	alleles string
	// class is a Sequence Ontology term. It is empty for a small variant whose source has no class.
	class      string
	structural bool // some allele is structural
	stored     bool // the position was resolved from a database
	minimised  bool
	each       []*allele
	alts       []string            // the ALT column of a structural variant in VCF
	synonyms   []variation.Synonym // set if the variant was looked up by ID

	warnings   warnings
	stated     statedRef
	swapped    bool   // the genome has an alternative allele in place of the stated reference allele
	refChecked bool   // the input states a reference allele, and the genome has known bases there
	refusal    string // why the variant is not annotated; see reader.refuse
}

// allele is an alternative allele.
type allele struct {
	effect.Variant
	text   string // as written in the response
	number int    // index among the variant's alleles
	// before is prepended to feature IDs for sorting. It is empty unless the alleles were trimmed separately.
	before string
	mate   string         // for a breakpoint's mate, the sequence name of Break
	mateOn string         // the database's name for mate, or ""
	rows   [][]scores.Row // rows of each score source, loaded on first use
}

// setAlleles builds the alleles of a small variant. original is the allele string of the input.
func (v *variant) setAlleles(original string, minimal bool) {
	v.alleles = strings.ToUpper(v.alleles)
	all := strings.Split(v.alleles, "/")
	if len(all) == 2 && (minimal || lengthsDiffer(original)) {
		all[0], all[1], v.Range = v.trimmed(all[0], all[1])
		v.alleles = all[0] + "/" + all[1]
		v.minimised = minimal
	}
	if len(all) == 2 || !minimal || !v.split(all) {
		v.untrimmed()
	}
}

// untrimmed builds the alleles without trimming them.
func (v *variant) untrimmed() {
	all, class := strings.Split(v.alleles, "/"), v.classFor(v.alleles)
	for i, alt := range distinctAlts(all) {
		if alt != "*" && alt != "<DEL:*>" {
			v.each = append(v.each, v.allele(all[0], alt, v.Range, i+1, class))
		}
	}
}

// distinctAlts returns the distinct alternative alleles that differ from the reference allele.
func distinctAlts(all []string) (alts []string) {
	seen := map[string]bool{}
	for _, a := range all[1:] {
		a = orDash(a)
		if a != all[0] && !seen[a] {
			seen[a], alts = true, append(alts, a)
		}
	}
	return alts
}

// split trims each allele separately. It reports whether any allele changed.
func (v *variant) split(all []string) bool {
	changed := false
	var each []*allele
	for i, alt := range all[1:] {
		ref, alt, at := v.trimmed(all[0], alt)
		changed = changed || at != v.Range
		given := ref + "/" + alt
		if ref == alt || alt == "*" {
			continue
		}
		a := v.allele(ref, alt, at, i+1, v.classFor(given))
		if i > 0 {
			a.before = given + "_"
		}
		each = append(each, a)
	}
	if changed {
		v.each, v.minimised = each, true
	}
	return changed
}

// classFor returns the class that v's source states, or else that of an allele string.
func (v *variant) classFor(alleles string) string {
	if v.class != "" {
		return v.class
	}
	return classOf(alleles)
}

// altIndexes returns the index of each allele of v.each among the alternative alleles of v.alleles. An allele's number
// does not tell it, because that skips repeated alleles.
func (v *variant) altIndexes() []int {
	first := map[string]int{}
	for i, alt := range slices.Backward(strings.Split(v.alleles, "/")[1:]) {
		first[alt] = i
	}

	indexes := make([]int, len(v.each))
	for i, a := range v.each {
		index, found := first[a.text]
		if !found || v.minimised || v.structural {
			index = max(a.number-1, 0)
		}
		indexes[i] = index
	}
	return indexes
}

func (v *variant) allele(ref, alt string, at effect.Range, number int, class string) *allele {
	return &allele{text: alt, number: number, Variant: effect.Variant{
		Range: at, Ref: forward(ref, v.strand), Alt: forward(alt, v.strand), Mixed: !slices.Contains(simple, class),
	}}
}

// simple lists the variant classes whose alleles are all of one kind.
var simple = []string{"SNV", "insertion", "deletion", "substitution"}

// forward converts an allele to the forward strand and removes dashes.
func forward(bases string, strand int) string {
	bases = strings.ReplaceAll(bases, "-", "")
	if strand < 0 {
		return string(genome.ReverseComplement([]byte(bases)))
	}
	return bases
}

// lengthsDiffer reports whether the alleles differ in length and contain no dash.
func lengthsDiffer(alleles string) bool {
	ref, alts, _ := strings.Cut(alleles, "/")
	if strings.Contains(alleles, "-") {
		return false
	}
	for alt := range strings.SplitSeq(alts, "/") {
		if len(alt) != len(ref) {
			return true
		}
	}
	return false
}

// trimmed is trim for two alleles of v. On the reverse strand, their first base is at the variant's end.
func (v *variant) trimmed(ref, alt string) (string, string, effect.Range) {
	ref, alt, at := trim(ref, alt, v.Range)
	if v.strand < 0 {
		prefix, suffix := at.Start-v.Start, v.End-at.End
		at = rangeOf(v.Start+suffix, v.End-prefix)
	}
	return ref, alt, at
}

// trim removes the common prefix and then the common suffix of two alleles.
func trim(ref, alt string, at effect.Range) (string, string, effect.Range) {
	for ref != "" && alt != "" && ref[0] == alt[0] {
		ref, alt, at.Start = ref[1:], alt[1:], at.Start+1
	}
	for ref != "" && alt != "" && ref[len(ref)-1] == alt[len(alt)-1] {
		ref, alt, at.End = ref[:len(ref)-1], alt[:len(alt)-1], at.End-1
	}
	return orDash(ref), orDash(alt), at
}

func orDash(bases string) string {
	if bases == "" {
		return "-"
	}
	return bases
}

var repeats = regexp.MustCompile(`\)[0-9]+`)

// isLetters reports whether s consists of one or more upper-case letters.
func isLetters(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return r < 'A' || r > 'Z' })
}

// classOf returns the variant class of an allele string.
func classOf(alleles string) string {
	if substitution(alleles) { // the common case
		return "SNV"
	}

	all := strings.Split(alleles, "/")
	every := func(list []string, holds func(string) bool) bool {
		return !slices.ContainsFunc(list, func(a string) bool { return !holds(a) })
	}

	if len(all) == 1 {
		switch {
		case strings.Contains(alleles, "INS"):
			return "insertion"
		case strings.Contains(alleles, "DEL"):
			return "deletion"
		}
		return "sequence_alteration"
	}

	ref, alts := all[0], all[1:]
	switch {
	case strings.Contains(alleles, ")") && repeats.MatchString(alleles):
		return "tandem_repeat"
	case every(all, func(a string) bool { return len(a) == 1 && isLetters(a) }):
		return "SNV"
	case ref == "-" && every(alts, isLetters):
		return "insertion"
	case isLetters(ref) && every(alts, func(a string) bool {
		return strings.Contains(a, "-") || strings.Contains(a, "DEL")
	}):
		return "deletion"
	case every(all, isLetters):
		if every(alts, func(a string) bool { return len(a) == len(ref) }) {
			return "substitution"
		}
		return "indel"
	}
	return "sequence_alteration"
}

// kindOf converts a structural variant class to an [effect.Kind].
func kindOf(class string) effect.Kind {
	switch {
	case strings.HasSuffix(class, "breakpoint"):
		return effect.Breakpoint
	case class == "tandem_duplication":
		return effect.TandemDuplication
	case strings.HasSuffix(class, "duplication"):
		return effect.Duplication
	case strings.HasSuffix(class, "deletion"):
		return effect.Deletion
	case strings.HasSuffix(class, "insertion"):
		return effect.Insertion
	case class == "inversion":
		return effect.Inversion
	case class == "copy_number_gain":
		return effect.CopyNumberGain
	case class == "copy_number_loss":
		return effect.CopyNumberLoss
	case class == "copy_number_variation":
		return effect.CopyNumber
	}
	return effect.OtherKind
}

// identity returns the variant's name, or a name built from its position and alleles.
func (v *variant) identity() string {
	if v.name != "" {
		return v.name
	}
	return v.sequence + "_" + strconv.Itoa(v.Start) + "_" + v.alleleString()
}

// alleleString returns the alleles, or the class of a structural variant that has no alleles.
func (v *variant) alleleString() string {
	if v.alleles == "" {
		return v.class
	}
	return v.alleles
}
