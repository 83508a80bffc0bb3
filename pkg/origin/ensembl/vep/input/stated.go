package input

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file checks what an input states: that its alleles are bases, and that they fit the genome.

// checkAlleles reports whether alleles in upper case are bases. If not, it refuses the variant.
func (r *Reader) checkAlleles(v *variant.Variant, ref string, alts []string) bool {
	if ref == "" || ref == "." {
		r.refuse(v, "the reference allele is missing. Write its bases")
		return false
	}
	if strings.ContainsAny(ref, "*/.") { // check skips the other characters
		r.refuse(v, "the reference allele '%.40s' is not bases. Write the letters A, C, G and T", ref)
		return false
	}

	if (len(alts)-1)*len(ref) > 2*MaxAlleleLength {
		r.refuse(v, "%d alternative alleles of a reference allele of %d bases replace more than %d bases together. "+
			"Split the line with bcftools norm -m-", len(alts), len(ref), 2*MaxAlleleLength)
		return false
	}

	for _, alt := range alts {
		switch {
		case alt == "":
			r.refuse(v, "an alternative allele is empty. Write its bases. For a deletion in VCF, start REF and ALT with "+
				"the base before it")
		case alt == "TRUE":
			r.refuse(v, "the alternative allele is TRUE, which a program may have made of T. Write its bases")
		case alt != "-" && alt != "*" && alt != "<DEL:*>" && strings.Trim(alt, "ACGTN"+variant.AmbiguityCodes) != "":
			r.refuse(v, "the alternative allele '%.40s' is not bases. Write the letters A, C, G and T", alt)
		case isMissingValue(alt, ref), isMissingValue(ref, alt):
			r.refuse(v, missingAllele)
		default:
			continue
		}
		return false
	}
	return true
}

const missingAllele = "an allele is NA or NaN, which tables write for a missing value. Write its bases"

// isMissingValue reports whether an allele only looks like bases, which would make a frameshift of it. If the other
// allele begins with N too, that is the unknown base before an indel, as in N>NA.
func isMissingValue(allele, other string) bool {
	return isNA(allele) && (isNA(other) || !strings.HasPrefix(other, "N"))
}

func isNA(allele string) bool { return allele == "NA" || allele == "NAN" }

// checkGenome rejects a located variant that is not on its sequence, or whose reference allele is not the genome's.
func (r *Reader) checkGenome(ctx context.Context, v *variant.Variant) error {
	if v.Stored {
		return nil
	}
	if v.IsOutside() {
		r.rejectOutside(v)
		return nil
	}

	genome := r.Genome
	genome.Reset(ctx, r.Data.Source, v.On.Name)

	matches, unknown := true, false
	gap := 0 // the position of a stated base that the genome does not know
	for i, stated := range []byte(v.Stated.Bases) {
		position := v.Stated.Position(i, v.Strand)
		found := genome.Base(position)

		switch {
		case variant.BaseIndex[stated] == 0:
			unknown = unknown || variant.BaseIndex[found] != 0
		case variant.BaseIndex[found] == 0:
			gap = position
		default:
			v.Evidence = variant.RefFits
			matches = matches && stated == onStrand(found, v.Strand)
		}
	}

	hadTwoChances := v.TwoReadings || r.isUnordered
	if hadTwoChances && v.Evidence == variant.RefFits {
		v.Evidence = variant.RefFitsEither
	}
	if v.Structural && v.Evidence != variant.NoEvidence {
		v.Evidence = variant.RefFits | variant.OfAnchor
	}
	if unknown {
		r.fillRef(v)
	}

	switch {
	case genome.Err != nil:
		return genome.Err
	case !matches:
		return r.rejectRef(ctx, v)
	case gap != 0:
		v.Warn(variant.RefUnchecked, "The reference allele is given as %s, but the base at %s:%d is not known in %s. "+
			"Check the position and the assembly, and whether the genome is masked", shortened(v.Stated.Bases),
			v.Sequence, gap, r.Data.Version)
	case v.Stated.MayCountFromZero:
		return r.warnOfOtherStart(ctx, v)
	}
	return nil
}

// fitsPlainly reports whether a line is plain VCF whose REF is the genome's. It is far quicker than reading the
// variant, which must follow if the answer is no.
func (r *Reader) fitsPlainly(ctx context.Context, line string) bool {
	if r.Data.Lift != nil || PlainSeparator(line) != '\t' {
		return false
	}

	name, rest, _ := strings.Cut(line, "\t")
	position, rest, _ := strings.Cut(rest, "\t")
	_, rest, _ = strings.Cut(rest, "\t")
	ref, _, _ := strings.Cut(rest, "\t")

	start, err := strconv.Atoi(position)
	if err != nil || start > math.MaxInt32 {
		return false
	}
	fits, err := r.hasAllele(ctx, name, start, ref)
	return fits && err == nil
}

func (r *Reader) rejectOutside(v *variant.Variant) {
	cause := fmt.Sprintf("The variant is at %s, but %s has the positions 1 to %d in %s",
		variant.Places(v.Start, v.End), v.Sequence, v.On.Length, r.Data.Version)

	// Callers let a structural variant reach past the end, which does not change what it covers. A breakend has a mate.
	hasPartInside := int64(v.Start) <= v.On.Length+1 && v.End >= 0
	if v.Structural && (hasPartInside || variant.KindOf(v.Class) == effect.Breakpoint) {
		v.Warn(variant.OutsideSequence, "%s. Nothing is annotated outside them", cause)
		return
	}

	if !v.Structural {
		v.Evidence = evidenceOfStart(v.Start, v.On)
	}
	v.Reject(variant.OutsideSequence, cause, "Check the position and the assembly")
}

// evidenceOfStart counts a small variant that starts beyond the end of its sequence as a misfit. Another assembly may
// have that position.
func evidenceOfStart(start int, on *assembly.Sequence) variant.Evidence {
	if int64(start) > on.Length {
		return variant.RefIsForeign
	}
	return variant.NoEvidence
}

// warnOfOtherStart warns if the genome cannot tell whether a row counts from 1 or from 0. An error would also hit real
// VCF files with numeric IDs, because the reader of a line does not know its header.
func (r *Reader) warnOfOtherStart(ctx context.Context, v *variant.Variant) error {
	shifted := variant.RangeOf(v.Stated.Start+1, v.Stated.Start+len(v.Stated.Bases))
	if int64(shifted.End) > v.On.Length {
		return nil
	}

	found, err := r.Data.Reference(ctx, v.On, shifted, v.Strand)
	if err == nil && found == v.Stated.Bases {
		v.Warn(variant.AmbiguousInput,
			"The row was read as VCF with the ID %d. If that is its end, and the start counts from 0, "+
				"add 1 to the start. Otherwise write . as the ID", shifted.End)
	}
	return err
}

// fillRef takes the genome's base for each letter of a reference allele that is none, such as N. So it does for an
// alternative allele that repeats the letter as padding.
func (r *Reader) fillRef(v *variant.Variant) {
	for _, a := range v.Each {
		if a.Ref == "" || variant.IsACGT(a.Ref) {
			continue
		}
		if len(a.Ref) != a.End-a.Start+1 {
			v.Warn(variant.AmbiguousInput, "The reference allele '%.40s' does not have the length of its interval. Write its "+
				"bases with A, C, G and T", a.Ref)
			continue
		}

		ref, alt := []byte(a.Ref), []byte(a.Alt)
		for i, letter := range ref {
			if variant.BaseIndex[letter] != 0 {
				continue
			}

			ref[i] = r.Genome.Base(a.Start + i)
			if len(alt) == len(ref) && alt[i] == letter {
				alt[i] = ref[i]
			}
		}

		a.Ref, a.Alt = string(ref), string(alt)
		if a.Ref == a.Alt {
			v.Warn(variant.AmbiguousInput, "The reference allele is not given, and %s has the alternative allele %s itself. "+
				"That allele changes nothing", r.Data.Version, shortened(a.Text))
		}
	}
}

// onStrand converts one of A, C, G and T between the forward strand and a strand.
func onStrand(base byte, strand int) byte {
	if strand < 0 {
		return "TGCA"[variant.BaseIndex[base]-1]
	}
	return base
}

// rejectRef rejects a variant with a wrong reference allele, and names the likely cause.
func (r *Reader) rejectRef(ctx context.Context, v *variant.Variant) error {
	stated := v.Stated.Bases
	at := variant.RangeOf(v.Stated.Start, v.Stated.Start+len(stated)-1)
	found, err := r.Data.Reference(ctx, v.On, at, v.Strand)
	if err != nil {
		return err
	}

	cause := fmt.Sprintf("The reference allele is given as %s, but %s has %s at %s:%s", shortened(stated),
		r.Data.Version, shortened(found), v.Sequence, variant.Places(at.Start, at.End))
	remedy := "Check the alleles and the assembly"

	isAlt := func(a *variant.Allele) bool { return a.Range == at && a.Text == found }
	looksSwapped := slices.ContainsFunc(v.Each, isAlt)

	swappedWith := ""
	if looksSwapped && !v.Structural {
		swappedWith = variant.Forward(found, v.Strand)
	}
	v.Evidence = misfitAt(r.Genome, at.Start, variant.Forward(stated, v.Strand), swappedWith)

	switch {
	case v.OtherCounting != "":
		v.Evidence |= variant.FitsOtherCounting
		remedy = v.OtherCounting
		if looksSwapped {
			remedy += ". Otherwise its alleles may be swapped. " + r.swapRemedy()
		}
	case looksSwapped:
		cause += ". The genome has the alternative allele, so the two may be swapped"
		remedy = r.swapRemedy()
	case v.Evidence.Has(variant.FitsOtherStrand):
		cause += ". The alleles may be those of the other strand"
	}

	// The base before a structural variant does not change its consequences.
	if v.Structural {
		v.Evidence |= variant.OfAnchor
		v.Warn(variant.RefMismatch, "%s. The variant was annotated as written", cause)
		return r.Genome.Err
	}
	v.Reject(variant.RefMismatch, cause, remedy)
	return r.Genome.Err
}

// shortened returns the beginning of a long allele.
func shortened(bases string) string {
	const limit = 40
	if len(bases) > limit {
		return bases[:limit] + "…"
	}
	return bases
}
