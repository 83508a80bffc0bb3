package variant

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// This file holds the types of structural variants. Package input reads them from VCF.

// Sequence Ontology terms that the code refers to.
const (
	BreakpointClass = "chromosome_breakpoint"
	RepeatClass     = "tandem_repeat"
	CopyNumberClass = "copy_number_variation"
	complexClass    = "complex_structural_alteration"
)

// structuralTerms maps structural variant codes to Sequence Ontology terms.
var structuralTerms = map[string]string{
	"INS": "insertion", "INS_ME": "mobile_element_insertion", "INS_ALU": "Alu_insertion", "INS_HERV": "HERV_insertion",
	"INS_LINE1": "LINE1_insertion", "INS_SVA": "SVA_insertion",
	"DEL": "deletion", "DEL_ME": "mobile_element_deletion", "DEL_ALU": "Alu_deletion", "DEL_HERV": "HERV_deletion",
	"DEL_LINE1": "LINE1_deletion", "DEL_SVA": "SVA_deletion",
	"DUP": "duplication", "TDUP": "tandem_duplication", "DUP:TANDEM": "tandem_duplication",
	"CNV": CopyNumberClass, "MCNV": CopyNumberClass, "CNV:TR": RepeatClass, "TREP": RepeatClass,
	"INV": "inversion", "BND": BreakpointClass,

	// Codes of single callers.
	"TRA": BreakpointClass, "CTX": BreakpointClass, "ITX": BreakpointClass, // translocations
	"RPL":     "deletion",    // Pindel: with new bases in its place
	"INVDUP":  "duplication", // Sniffles: the copy is inverted
	"DUP/INS": "insertion",   // Sniffles: the new bases may be a copy
	"DEL/INV": complexClass, "INV/INVDUP": complexClass, "CPX": complexClass,
	"UNK": "structural_variant", "LOH": "loss_of_heterozygosity",
}

var (
	mobileElement = regexp.MustCompile(`^(INS|DEL):ME:?([A-Z0-9]*)`)
	copyCount     = regexp.MustCompile(`^CN=?([0-9]+)$`)
	UnitCount     = regexp.MustCompile(`^STR([0-9]+)$`)
)

// CodeOf returns a symbol such as <del> as DEL.
func CodeOf(text string) string { return strings.ToUpper(strings.Trim(text, "<>")) }

// TermOf returns the term for a code, a symbolic allele or a breakend, or "" if the type is unknown.
func TermOf(text string) string {
	code := CodeOf(text)
	if IsBreakend(text) {
		return BreakpointClass
	}
	if UnitCount.MatchString(code) {
		return RepeatClass
	}

	if m := mobileElement.FindStringSubmatch(code); m != nil {
		element := strings.Replace(m[2], "L1", "LINE1", 1)
		return cmp.Or(structuralTerms[m[1]+"_"+element], structuralTerms[m[1]+"_ME"])
	}

	// The reference has one copy. Some callers count both chromosomes, so <CN1> may be a loss.
	if m := copyCount.FindStringSubmatch(code); m != nil {
		switch copies, _ := strconv.Atoi(m[1]); copies {
		case 0:
			return "deletion"
		case 1:
			return CopyNumberClass
		case 2:
			return "duplication"
		}
		return "copy_number_gain"
	}

	// An unknown subtype, as in INS:MT, has the term of its type.
	kind, subtypes, _ := strings.Cut(code, ":")
	subtype, _, _ := strings.Cut(subtypes, ":")
	return cmp.Or(structuralTerms[kind+":"+subtype], structuralTerms[kind])
}

// SetType makes v a structural variant. text is a code such as DEL, or a Sequence Ontology term.
func (v *Variant) SetType(text string) {
	v.Class = cmp.Or(TermOf(text), text)
	v.SetStructural()

	if KindOf(v.Class) == effect.OtherKind && v.Class != RepeatClass {
		v.Warn(AmbiguousInput, "'%s' is no known type of structural variant, so only its overlaps are reported. "+
			"Write DEL, DUP, INS, INV or CNV, or alleles such as A/C", text)
	}
}

// SetStructural builds the single allele of a structural variant.
func (v *Variant) SetStructural() {
	v.Structural = true
	v.Each = []*Allele{StructuralAllele(v.Class, v.Range)}
}

// StructuralAllele returns an allele of a class. A breakend has no mate yet.
func StructuralAllele(class string, at effect.Range) *Allele {
	a := &Allele{Text: class, Number: 1, Range: at, Kind: KindOf(class)}
	if a.Kind == effect.Breakpoint {
		a.Break = at
	}
	return a
}

// IsStructural reports whether the allele has a kind in place of bases. A line of VCF can have alleles of both sorts.
func (a *Allele) IsStructural() bool { return a.Kind != effect.Small }

// WithoutStructural returns v with only those alleles that spell out their bases.
func (v *Variant) WithoutStructural() *Variant {
	if !v.Structural {
		return v
	}

	small := *v
	small.Structural = false
	small.Each = slices.DeleteFunc(slices.Clone(v.Each), (*Allele).IsStructural)
	return &small
}

// OnOtherSequence reports whether the allele is a mate on a different sequence from v.
func (a *Allele) OnOtherSequence(v *Variant) bool { return a.Mate != "" && a.MateOn != v.On.Name }

// IsPaired reports whether the allele is a mate, or the breakend that has one.
func (a *Allele) IsPaired() bool {
	return a.Kind == effect.Breakpoint && (a.Mate != "" || a.Number == 0)
}

// IsBreakend reports whether an ALT allele has a mate, as in G[2:100[, or an open end, as in .TTG.
func IsBreakend(alt string) bool {
	hasOpenEnd := len(alt) > 1 && (alt[0] == '.' || alt[len(alt)-1] == '.')
	return strings.ContainsAny(alt, "[]") || (hasOpenEnd && IsLetters(strings.ToUpper(strings.Trim(alt, "."))))
}
