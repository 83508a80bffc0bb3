// Package variant holds a variant, its alleles and its warnings, which all stages of /vep share.
package variant

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/genome/reader/variation"
)

// Variant is one element of a request.
type Variant struct {
	Input string // as written in the request
	// Unsupported tells why the result has only the input. Unlike a refusal, it is no error in a JSON batch.
	Unsupported string
	TooLarge    bool // the cause is the server's limit

	Name     string // may be empty; see identity
	Sequence string // as written in the request
	On       *assembly.Sequence
	effect.Range
	Strand int
	// Alleles is slash-separated, with the reference allele first. For a structural variant it is the input's text, or
	// "".
	Alleles string
	// Class is a Sequence Ontology term. It is empty for a small variant whose source has no class.
	Class      string
	Structural bool // some allele is structural
	Stored     bool // the position was resolved from a database
	Minimised  bool
	Lifted     int // the strand of the block through which it was lifted, or 0
	Each       []*Allele
	Alts       []string            // the ALT column of a structural variant in VCF
	AltNumber  int                 // of its ALT, if each allele of a record has its own variant
	Synonyms   []variation.Synonym // set if the variant was looked up by ID

	Warnings Warnings
	Stated   statedRef
	Evidence Evidence

	TwoReadings bool // the reference allele had two chances to fit: at two positions, or in either order
	IsReordered bool // the input has its alleles in the other order
	LacksKnown  bool // the VEP cache lacks the file of its known variants, so it need not be novel

	// OtherCounting is the advice for a name with colons that fits only where it would count otherwise.
	OtherCounting string

	Refusal string // why the input cannot be read; see refuse in package input
	Misfit  string // why its consequences would be false; see [Variant.Reject]
}

// Evidence is what the reference allele of an input says about the assembly. It is a set.
type Evidence uint8

const NoEvidence Evidence = 0

const (
	// Any evidence has one of these four.
	RefFits       Evidence = 1 << iota
	RefFitsEither          // see [Variant.TwoReadings]
	RefIsSwapped           // the genome has the alternative allele
	RefIsForeign           // the genome has no allele of the variant

	OfAnchor // a structural variant states only the base before it

	// These clues tell how a wrong reference allele would fit.
	FitsOtherStrand
	FitsOneLater
	FitsOtherCounting // see [Variant.OtherCounting]
)

// Has reports whether e has any of some evidence.
func (e Evidence) Has(some Evidence) bool { return e&some != 0 }

// Allele is an alternative allele.
type Allele struct {
	effect.Variant
	Text   string // as written in the response
	Number int    // index among the variant's alleles
	// Before is prepended to feature IDs for sorting. It is empty unless the alleles were trimmed separately.
	Before string
	Mate   string         // for a breakpoint's mate, the sequence name of Break
	MateOn string         // the database's name for mate, or ""
	Rows   [][]scores.Row // Rows of each score source, loaded on first use

	reach    effect.Range
	hasReach bool
}

// Reach returns the interval of a small allele and of its repeat. It reads the genome only at the first call.
func (a *Allele) Reach(genome effect.Bases) effect.Range {
	if !a.hasReach {
		a.reach.Start = min(a.Start, a.Leftmost(genome).Start)
		a.reach.End = max(a.End, a.Rightmost(genome).End)
		a.hasReach = true
	}
	return a.reach
}

// SetAlleles builds the alleles of a small variant. original is the allele string of the input.
func (v *Variant) SetAlleles(original string, minimal bool) {
	v.Alleles = strings.ToUpper(v.Alleles)
	all := strings.Split(v.Alleles, "/")
	if len(all) == 2 && (minimal || lengthsDiffer(original)) {
		all[0], all[1], v.Range = v.trimmed(all[0], all[1])
		v.Alleles = all[0] + "/" + all[1]
		v.Minimised = minimal
	}
	if len(all) == 2 || !minimal || !v.split(all) {
		v.Untrimmed()
	}
}

// Untrimmed builds the alleles without trimming them.
func (v *Variant) Untrimmed() {
	all, class := strings.Split(v.Alleles, "/"), v.classFor(v.Alleles)
	for i, alt := range distinctAlts(all) {
		if alt != "*" && alt != "<DEL:*>" {
			v.Each = append(v.Each, v.allele(all[0], alt, v.Range, i+1, class))
		}
	}
}

// distinctAlts returns the distinct alternative alleles that differ from the reference allele.
func distinctAlts(all []string) (alts []string) {
	seen := map[string]bool{}
	for _, a := range all[1:] {
		a = OrDash(a)
		if a != all[0] && !seen[a] {
			seen[a], alts = true, append(alts, a)
		}
	}
	return alts
}

// split trims each allele separately. It reports whether any allele changed.
func (v *Variant) split(all []string) bool {
	changed := false
	var each []*Allele
	for i, alt := range all[1:] {
		ref, alt, at := v.trimmed(all[0], alt)
		changed = changed || at != v.Range
		given := ref + "/" + alt
		if ref == alt || alt == "*" {
			continue
		}
		a := v.allele(ref, alt, at, i+1, v.classFor(given))
		if i > 0 {
			a.Before = given + "_"
		}
		each = append(each, a)
	}
	if changed {
		v.Each, v.Minimised = each, true
	}
	return changed
}

// classFor returns the class that v's source states, or else that of an allele string.
func (v *Variant) classFor(alleles string) string {
	if v.Class != "" {
		return v.Class
	}
	return ClassOf(alleles)
}

// AltIndexes returns the index of each allele of v.each among the alternative alleles of v.alleles. An allele's number
// does not tell it, because that skips repeated alleles.
func (v *Variant) AltIndexes() []int {
	first := map[string]int{}
	for i, alt := range slices.Backward(strings.Split(v.Alleles, "/")[1:]) {
		first[alt] = i
	}

	indexes := make([]int, len(v.Each))
	for i, a := range v.Each {
		index, found := first[a.Text]
		if !found || v.Minimised || v.Structural {
			index = max(a.Number-1, 0)
		}
		indexes[i] = index
	}
	return indexes
}

func (v *Variant) allele(ref, alt string, at effect.Range, number int, class string) *Allele {
	return &Allele{Text: alt, Number: number, Variant: effect.Variant{
		Range: at, Ref: Forward(ref, v.Strand), Alt: Forward(alt, v.Strand), Mixed: !slices.Contains(simple, class),
	}}
}

// simple lists the variant classes whose alleles are all of one kind.
var simple = []string{"SNV", "insertion", "deletion", "substitution"}

// Forward converts an allele to the forward strand and removes dashes.
func Forward(bases string, strand int) string {
	bases = strings.ReplaceAll(bases, "-", "")
	if strand < 0 {
		return string(bio.ReverseComplement([]byte(bases)))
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
func (v *Variant) trimmed(ref, alt string) (string, string, effect.Range) {
	ref, alt, at := trim(ref, alt, v.Range)
	if v.Strand < 0 {
		prefix, suffix := at.Start-v.Start, v.End-at.End
		at = RangeOf(v.Start+suffix, v.End-prefix)
	}
	return ref, alt, at
}

// trim removes the common prefix and then the common suffix of two alleles.
func trim(ref, alt string, at effect.Range) (string, string, effect.Range) {
	for ref != "" && alt != "" && ref[0] == alt[0] {
		ref, alt = ref[1:], alt[1:]
		at.Start++
	}
	for ref != "" && alt != "" && ref[len(ref)-1] == alt[len(alt)-1] {
		ref, alt = ref[:len(ref)-1], alt[:len(alt)-1]
		at.End--
	}
	return OrDash(ref), OrDash(alt), at
}

func OrDash(bases string) string {
	if bases == "" {
		return "-"
	}
	return bases
}

var repeats = regexp.MustCompile(`\)[0-9]+`)

// IsLetters reports whether s consists of one or more upper-case letters.
func IsLetters(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return r < 'A' || r > 'Z' })
}

// ClassOf returns the variant class of an allele string.
func ClassOf(alleles string) string {
	if Substitution(alleles) { // the common case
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
	case every(all, func(a string) bool { return len(a) == 1 && IsLetters(a) }):
		return "SNV"
	case ref == "-" && every(alts, IsLetters):
		return "insertion"
	case IsLetters(ref) && every(alts, func(a string) bool {
		return strings.Contains(a, "-") || strings.Contains(a, "DEL")
	}):
		return "deletion"
	case every(all, IsLetters):
		if every(alts, func(a string) bool { return len(a) == len(ref) }) {
			return "substitution"
		}
		return "indel"
	}
	return "sequence_alteration"
}

// KindOf converts a structural variant class to an [effect.Kind].
func KindOf(class string) effect.Kind {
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

// Identity returns the variant's name, or a name built from its position and alleles.
func (v *Variant) Identity() string {
	if v.Name != "" {
		return v.Name
	}
	return v.Sequence + "_" + strconv.Itoa(v.Start) + "_" + v.AlleleString()
}

// AlleleString returns the alleles, or the class of a structural variant that has no alleles.
func (v *Variant) AlleleString() string {
	if v.Alleles == "" {
		return v.Class
	}
	return v.Alleles
}

// statedRef is a reference allele as the input has it, with any anchor base.
type statedRef struct {
	Start int
	Bases string // on the variant's strand
	Alt   string // as written, if there is only one

	MayCountFromZero bool // the ID of a VCF line may be the end of an interval as in BED
}

// Span returns the interval that covers all alleles, including the flanking bases of insertions.
func (v *Variant) Span() (low, high int) {
	low, high = min(v.Start, v.End), max(v.Start, v.End)
	for _, a := range v.Each {
		low, high = min(low, a.Start, a.End), max(high, a.Start, a.End)
	}
	return low, high
}

// WhyNotAnnotated returns the reason that a validated variant gets in place of consequences, or "".
func (v *Variant) WhyNotAnnotated() string {
	own := cmp.Or(v.Refusal, v.Unsupported)
	if own == "" || v.Misfit == "" {
		return cmp.Or(own, v.Misfit)
	}
	return strings.TrimRight(own, ". ") + ". " + v.Misfit
}

// Move adds an offset to all coordinates of v.
func (v *Variant) Move(by int) {
	v.Start, v.End = v.Start+by, v.End+by
	v.Stated.Start += by
	for _, a := range v.Each {
		a.Start, a.End = a.Start+by, a.End+by
		if a.Kind == effect.Breakpoint && a.Mate == "" {
			a.Break = a.Range
		}
	}
}

// State records the reference allele. It must be called before the variant is trimmed.
func (v *Variant) State(ref string) { v.Stated = statedRef{Start: v.Start, Bases: ref} }

// IsOutside reports whether a variant reaches beyond its sequence. An insertion may follow the last base, and a
// breakend may be at a telomere, which VCF puts one base outside.
func (v *Variant) IsOutside() bool {
	length := int(v.On.Length)
	if v.Structural && KindOf(v.Class) == effect.Breakpoint {
		length += 2
	}
	return v.Start < 1 || v.End > length
}

// Position returns the position of the i-th base.
func (s statedRef) Position(i, strand int) int {
	if strand < 0 {
		return s.Start + len(s.Bases) - 1 - i
	}
	return s.Start + i
}
