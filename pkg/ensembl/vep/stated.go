package vep

import (
	"context"
	"strings"

	"mirrornet/pkg/effect"
)

// This file checks what an input states: that its alleles are bases, and that they fit the genome.

// statedRef is a reference allele as the input has it, with any anchor base.
type statedRef struct {
	start int
	bases string // on the variant's strand

	mayCountFromZero bool // the ID of a VCF line may be the end of an interval as in BED
}

// state records the reference allele. It must be called before the variant is trimmed.
func (v *variant) state(ref string) { v.stated = statedRef{start: v.Start, bases: ref} }

// ambiguityCodes are the IUPAC codes for a choice of two or three bases.
const ambiguityCodes = "BDHKMRSVWY"

// isNucleotides reports whether an allele in upper case has only bases, ambiguity codes and dashes.
func isNucleotides(allele string) bool { return strings.Trim(allele, "ACGTN-"+ambiguityCodes) == "" }

// checkAlleles reports whether alleles in upper case are bases. If not, it refuses the variant.
func (r *reader) checkAlleles(v *variant, ref string, alts []string) bool {
	if ref == "" || ref == "." {
		r.refuse(v, "the reference allele is missing. Write its bases")
		return false
	}
	if strings.ContainsAny(ref, "*/.") { // check skips the other characters
		r.refuse(v, "the reference allele '%.40s' is not bases. Write the letters A, C, G and T", ref)
		return false
	}

	if (len(alts)-1)*len(ref) > 2*maxAlleleLength {
		r.refuse(v, "%d alternative alleles of a reference allele of %d bases replace more than %d bases together. "+
			"Split the line with bcftools norm -m-", len(alts), len(ref), 2*maxAlleleLength)
		return false
	}

	for _, alt := range alts {
		switch {
		case alt == "":
			r.refuse(v, "an alternative allele is empty. Write its bases. For a deletion in VCF, start REF and ALT with "+
				"the base before it")
		case alt == "TRUE":
			r.refuse(v, "the alternative allele is TRUE, which a program may have made of T. Write its bases")
		case alt != "-" && alt != "*" && alt != "<DEL:*>" && strings.Trim(alt, "ACGTN"+ambiguityCodes) != "":
			r.refuse(v, "the alternative allele '%.40s' is not bases. Write the letters A, C, G and T", alt)
		case alt == "NA" || alt == "NAN":
			v.warn(ambiguousInput, "The allele %s was read as bases, but tables write it for a missing value", alt)
			continue
		default:
			continue
		}
		return false
	}
	return true
}

// warnOfCodes warns of the first allele that has an ambiguity code.
func (v *variant) warnOfCodes() {
	for _, a := range v.each {
		if strings.ContainsAny(a.text, ambiguityCodes) {
			v.warn(ambiguousInput, "The allele '%.40s' has a code for several bases, so its effect on a protein is not "+
				"known. Write each allele with A, C, G and T", a.text)
			return
		}
	}
}

// checkGenome warns if a located variant is not on its sequence, or if its reference allele is not the genome's.
func (r *reader) checkGenome(ctx context.Context, v *variant) error {
	if v.stored {
		return nil
	}
	if v.isOutside() {
		v.warn(outsideSequence, "The variant is at %s, but %s has the positions 1 to %d in %s. Nothing is annotated "+
			"outside them", places(v.Start, v.End), v.sequence, v.on.Length, r.version)
		return nil
	}

	genome := r.genome
	genome.reset(ctx, r.source, v.on.Name)

	matches, unknown := true, false
	for i, stated := range []byte(v.stated.bases) {
		found := genome.Base(v.stated.position(i, v.strand))
		if baseIndex[stated] == 0 || baseIndex[found] == 0 {
			unknown = unknown || baseIndex[found] != 0
			continue
		}

		v.refChecked = true
		matches = matches && stated == onStrand(found, v.strand)
	}

	if unknown {
		r.fillRef(v)
	}

	switch {
	case genome.err != nil:
		return genome.err
	case !matches:
		return r.warnOfRef(ctx, v)
	case v.stated.mayCountFromZero:
		return r.warnOfOtherStart(ctx, v)
	}
	return nil
}

// warnOfOtherStart warns if the genome cannot tell whether a row counts from 1 or from 0.
func (r *reader) warnOfOtherStart(ctx context.Context, v *variant) error {
	shifted := rangeOf(v.stated.start+1, v.stated.start+len(v.stated.bases))
	if int64(shifted.End) > v.on.Length {
		return nil
	}

	found, err := r.reference(ctx, v.on, shifted, v.strand)
	if err == nil && found == v.stated.bases {
		v.warn(ambiguousInput, "The row was read as VCF with the ID %d. If that is its end, and the start counts from 0, "+
			"add 1 to the start. Otherwise write . as the ID", shifted.End)
	}
	return err
}

// fillRef takes the genome's base for each letter of a reference allele that is none, such as N. So it does for an
// alternative allele that repeats the letter as padding.
func (r *reader) fillRef(v *variant) {
	for _, a := range v.each {
		if a.Ref == "" || isACGT(a.Ref) {
			continue
		}
		if len(a.Ref) != a.End-a.Start+1 {
			v.warn(ambiguousInput, "The reference allele '%.40s' does not have the length of its interval. Write its "+
				"bases with A, C, G and T", a.Ref)
			continue
		}

		ref, alt := []byte(a.Ref), []byte(a.Alt)
		for i, letter := range ref {
			if baseIndex[letter] != 0 {
				continue
			}

			ref[i] = r.genome.Base(a.Start + i)
			if len(alt) == len(ref) && alt[i] == letter {
				alt[i] = ref[i]
			}
		}

		a.Ref, a.Alt = string(ref), string(alt)
		if a.Ref == a.Alt {
			v.warn(ambiguousInput, "The reference allele is not given, and %s has the alternative allele %s itself. "+
				"That allele changes nothing", r.version, shortened(a.text))
		}
	}
}

// isOutside reports whether a variant reaches beyond its sequence. An insertion may follow the last base, and a
// breakend may be at a telomere, which VCF puts one base outside.
func (v *variant) isOutside() bool {
	length := int(v.on.Length)
	if v.structural && kindOf(v.class) == effect.Breakpoint {
		length += 2
	}
	return v.Start < 1 || v.End > length
}

// position returns the position of the i-th base.
func (s statedRef) position(i, strand int) int {
	if strand < 0 {
		return s.start + len(s.bases) - 1 - i
	}
	return s.start + i
}

// onStrand converts one of A, C, G and T between the forward strand and a strand.
func onStrand(base byte, strand int) byte {
	if strand < 0 {
		return "TGCA"[baseIndex[base]-1]
	}
	return base
}

// warnOfRef adds the warning for a wrong reference allele, with the likely cause.
func (r *reader) warnOfRef(ctx context.Context, v *variant) error {
	stated := v.stated.bases
	at := rangeOf(v.stated.start, v.stated.start+len(stated)-1)
	found, err := r.reference(ctx, v.on, at, v.strand)
	if err != nil {
		return err
	}

	cause := ""
	for _, a := range v.each {
		v.swapped = v.swapped || (a.Range == at && a.text == found)
	}
	if v.swapped {
		cause = " The genome has the alternative allele, so the two may be swapped."
	}
	if cause == "" && forward(found, -1) == stated {
		cause = " The alleles may be those of the other strand."
	}

	outcome := "The variant was annotated as written"
	if r.strict {
		outcome = "Check the alleles and the assembly"
	}

	v.warn(refMismatch, "The reference allele is given as %s, but %s has %s at %s:%s.%s %s", shortened(stated),
		r.version, shortened(found), v.sequence, places(at.Start, at.End), cause, outcome)
	return nil
}

// shortened returns the beginning of a long allele.
func shortened(bases string) string {
	const limit = 40
	if len(bases) > limit {
		return bases[:limit] + "…"
	}
	return bases
}
