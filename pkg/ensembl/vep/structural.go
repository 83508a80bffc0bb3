package vep

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/words"
)

// This file holds the types of structural variants and the limit of their size. structural_vcf.go reads them from VCF.

// Sequence Ontology terms that the code refers to.
const (
	breakpointClass = "chromosome_breakpoint"
	repeatClass     = "tandem_repeat"
	copyNumberClass = "copy_number_variation"
	complexClass    = "complex_structural_alteration"
)

// structuralTerms maps structural variant codes to Sequence Ontology terms.
var structuralTerms = map[string]string{
	"INS": "insertion", "INS_ME": "mobile_element_insertion", "INS_ALU": "Alu_insertion", "INS_HERV": "HERV_insertion",
	"INS_LINE1": "LINE1_insertion", "INS_SVA": "SVA_insertion",
	"DEL": "deletion", "DEL_ME": "mobile_element_deletion", "DEL_ALU": "Alu_deletion", "DEL_HERV": "HERV_deletion",
	"DEL_LINE1": "LINE1_deletion", "DEL_SVA": "SVA_deletion",
	"DUP": "duplication", "TDUP": "tandem_duplication", "DUP:TANDEM": "tandem_duplication",
	"CNV": copyNumberClass, "MCNV": copyNumberClass, "CNV:TR": repeatClass, "TREP": repeatClass,
	"INV": "inversion", "BND": breakpointClass,

	// Codes of single callers.
	"TRA": breakpointClass, "CTX": breakpointClass, "ITX": breakpointClass, // translocations
	"RPL":     "deletion",    // Pindel: with new bases in its place
	"INVDUP":  "duplication", // Sniffles: the copy is inverted
	"DUP/INS": "insertion",   // Sniffles: the new bases may be a copy
	"DEL/INV": complexClass, "INV/INVDUP": complexClass, "CPX": complexClass,
	"UNK": "structural_variant", "LOH": "loss_of_heterozygosity",
}

var (
	mobileElement = regexp.MustCompile(`^(INS|DEL):ME:?([A-Z0-9]*)`)
	copyCount     = regexp.MustCompile(`^CN=?([0-9]+)$`)
	unitCount     = regexp.MustCompile(`^STR([0-9]+)$`)
)

// codeOf returns a symbol such as <del> as DEL.
func codeOf(text string) string { return strings.ToUpper(strings.Trim(text, "<>")) }

// termOf returns the term for a code, a symbolic allele or a breakend, or "" if the type is unknown.
func termOf(text string) string {
	code := codeOf(text)
	if isBreakend(text) {
		return breakpointClass
	}
	if unitCount.MatchString(code) {
		return repeatClass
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
			return copyNumberClass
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

// setType makes v a structural variant. text is a code such as DEL, or a Sequence Ontology term.
func (v *variant) setType(text string) {
	v.class = cmp.Or(termOf(text), text)
	v.setStructural()

	if kindOf(v.class) == effect.OtherKind && v.class != repeatClass {
		v.warn(ambiguousInput, "'%s' is no known type of structural variant, so only its overlaps are reported. "+
			"Write DEL, DUP, INS, INV or CNV, or alleles such as A/C", text)
	}
}

// setStructural builds the single allele of a structural variant.
func (v *variant) setStructural() {
	v.structural = true
	v.each = []*allele{structuralAllele(v.class, v.Range)}
}

// structuralAllele returns an allele of a class. A breakend has no mate yet.
func structuralAllele(class string, at effect.Range) *allele {
	a := &allele{text: class, number: 1, Variant: effect.Variant{Range: at, Kind: kindOf(class)}}
	if a.Kind == effect.Breakpoint {
		a.Break = at
	}
	return a
}

// isStructural reports whether the allele has a kind in place of bases. A line of VCF can have alleles of both sorts.
func (a *allele) isStructural() bool { return a.Kind != effect.Small }

// withoutStructural returns v with only those alleles that spell out their bases.
func (v *variant) withoutStructural() *variant {
	if !v.structural {
		return v
	}

	small := *v
	small.structural = false
	small.each = slices.DeleteFunc(slices.Clone(v.each), (*allele).isStructural)
	return &small
}

// defaultMaxSize is VEP's limit for the size of a variant.
const defaultMaxSize = 10_000_000

// whyTooLarge returns the reason if a variant exceeds the limit of its size, or "".
func (q *request) whyTooLarge(v *variant) string {
	if q.maxSize < 0 {
		return ""
	}

	limit := cmp.Or(q.maxSize, defaultMaxSize)
	if !v.structural {
		limit = max(limit, defaultMaxSize)
	}
	if v.End-v.Start > limit { // as in VEP, one base more than the limit passes
		return fmt.Sprintf("The variant spans %s, and the limit is %d. Raise it with --max-sv-size of origin "+
			"annotate, or ask the server's operator to", words.Count(v.End-v.Start+1, "base"), limit)
	}
	return ""
}
