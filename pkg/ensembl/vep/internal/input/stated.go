package input

import (
	"context"
	"strings"

	"mirrornet/pkg/ensembl/vep/internal/variant"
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
		case alt == "NA" || alt == "NAN":
			v.Warn(variant.AmbiguousInput, "The allele %s was read as bases, but tables write it for a missing value", alt)
			continue
		default:
			continue
		}
		return false
	}
	return true
}

// checkGenome warns if a located variant is not on its sequence, or if its reference allele is not the genome's.
func (r *Reader) checkGenome(ctx context.Context, v *variant.Variant) error {
	if v.Stored {
		return nil
	}
	if v.IsOutside() {
		v.Warn(variant.OutsideSequence, "The variant is at %s, but %s has the positions 1 to %d in %s. Nothing is annotated "+
			"outside them", variant.Places(v.Start, v.End), v.Sequence, v.On.Length, r.Data.Version)
		return nil
	}

	genome := r.Genome
	genome.Reset(ctx, r.Data.Source, v.On.Name)

	matches, unknown := true, false
	for i, stated := range []byte(v.Stated.Bases) {
		found := genome.Base(v.Stated.Position(i, v.Strand))
		if variant.BaseIndex[stated] == 0 || variant.BaseIndex[found] == 0 {
			unknown = unknown || variant.BaseIndex[found] != 0
			continue
		}

		v.RefChecked = true
		matches = matches && stated == onStrand(found, v.Strand)
	}

	if unknown {
		r.fillRef(v)
	}

	switch {
	case genome.Err != nil:
		return genome.Err
	case !matches:
		return r.warnOfRef(ctx, v)
	case v.Stated.MayCountFromZero:
		return r.warnOfOtherStart(ctx, v)
	}
	return nil
}

// warnOfOtherStart warns if the genome cannot tell whether a row counts from 1 or from 0.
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

// warnOfRef adds the warning for a wrong reference allele, with the likely cause.
func (r *Reader) warnOfRef(ctx context.Context, v *variant.Variant) error {
	stated := v.Stated.Bases
	at := variant.RangeOf(v.Stated.Start, v.Stated.Start+len(stated)-1)
	found, err := r.Data.Reference(ctx, v.On, at, v.Strand)
	if err != nil {
		return err
	}

	cause := ""
	for _, a := range v.Each {
		v.Swapped = v.Swapped || (a.Range == at && a.Text == found)
	}
	if v.Swapped {
		cause = " The genome has the alternative allele, so the two may be swapped."
	}
	if cause == "" && variant.Forward(found, -1) == stated {
		cause = " The alleles may be those of the other strand."
	}

	outcome := "The variant was annotated as written"
	if r.Options.Strict {
		outcome = "Check the alleles and the assembly"
	}

	v.Warn(variant.RefMismatch, "The reference allele is given as %s, but %s has %s at %s:%s.%s %s", shortened(stated),
		r.Data.Version, shortened(found), v.Sequence, variant.Places(at.Start, at.End), cause, outcome)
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
