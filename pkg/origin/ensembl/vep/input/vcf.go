package input

import (
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// readVCF parses the columns of a VCF line.
func (r *Reader) readVCF(f []string) *variant.Variant { return r.readRecord(r.join(f), f) }

// readRecord parses VCF columns that were written as input. It removes the anchor base of an indel.
func (r *Reader) readRecord(input string, f []string) *variant.Variant {
	ref, alt := at(f, 3), at(f, 4)
	if isPlainChange(ref, alt) && !r.Options.Minimal {
		return r.readPlain(input, f, ref, alt)
	}

	alts := withoutPlaceholder(strings.Split(alt, ","))
	if len(alts) == 0 || (alt == "." && readInfo(at(f, 7))["END"] != "") {
		r.NoVariant = true // a reference block of a gVCF
		return nil
	}

	v := &variant.Variant{Input: input, Sequence: at(f, 0), Strand: 1}
	v.Name, _, _ = strings.Cut(at(f, 2), ";")
	if !r.place(v, at(f, 1), at(f, 1)) {
		return nil
	}

	ref, alt = strings.ToUpper(ref), strings.Join(alts, ",")
	v.State(ref)

	if !variant.IsACGT(ref) || strings.Trim(alt, "ACGTacgt,") != "" {
		line := &structuralLine{position: v.Start, ref: ref, alts: alts, info: readInfo(at(f, 7))}
		if line.isStructural() {
			if v.Name != input { // VEP completes the fixed columns
				v.Input += strings.Repeat(" .", max(8-len(f), 0))
			}
			return r.readStructural(v, line)
		}
	}

	if lacksID(f) {
		r.refuse(v, "the ID column seems to be missing, which makes '%s' the ALT. Write CHROM, POS, ID, REF and ALT, "+
			"with . for no ID", alt)
		return nil
	}
	if alt == "." {
		return nil
	}
	return r.readSmall(v, ref, variant.SplitAlleles(strings.ToUpper(alt)))
}

// withoutPlaceholder removes the allele that stands for any other in a gVCF. The remaining alleles keep their numbers.
func withoutPlaceholder(alts []string) []string {
	for len(alts) > 0 && isPlaceholder(alts[len(alts)-1]) {
		alts = alts[:len(alts)-1]
	}

	for i, alt := range alts {
		if isPlaceholder(alt) {
			alts[i] = "*"
		}
	}
	return alts
}

func isPlaceholder(alt string) bool { return alt == "<NON_REF>" || alt == "<*>" || alt == "<X>" }

// lacksID reports whether the columns ID and REF hold alleles, and ALT does not.
func lacksID(f []string) bool {
	isAllele := func(cell string) bool { return spelling.IsBases(strings.Trim(cell, ".-")) }
	return isAllele(at(f, 2)) && isAllele(at(f, 3)) && !slices.ContainsFunc(variant.SplitAlleles(at(f, 4)), isAllele)
}

// readSmall sets the alleles of a VCF line that spells out its bases. v is at the line's position.
func (r *Reader) readSmall(v *variant.Variant, ref string, alts []string) *variant.Variant {
	if !r.checkAlleles(v, ref, alts) {
		return nil
	}

	if ref == "-" {
		r.refuse(v, "REF is -, but one position does not tell on which side the bases are inserted. Write the position "+
			"before them, and start REF and ALT with its base")
		return nil
	}

	if len(alts) == 1 {
		v.Stated.Alt = alts[0]
	}

	v.End += len(ref) - 1
	all := append([]string{ref}, alts...)
	original := strings.Join(all, "/")
	if haveAnchorBase(all) {
		for i, a := range all {
			if !strings.Contains(a, "*") {
				all[i] = variant.OrDash(a[1:])
			}
		}
		v.Start++
	}

	v.Alleles = strings.Join(all, "/")
	v.SetAlleles(original, r.Options.Minimal)
	v.WarnOfCodes()
	return v
}

// biallelic holds a variant and its only allele in one allocation.
type biallelic struct {
	variant.Variant
	variant.Allele
	each [1]*variant.Allele
}

// snvAlleles concatenates the allele strings of all SNVs.
const snvAlleles = "A/AA/CA/GA/TC/AC/CC/GC/TG/AG/CG/GG/TT/AT/CT/GT/T"

// isPlainChange reports whether VCF alleles describe an SNV, or an insertion or deletion after one anchor base.
func isPlainChange(ref, alt string) bool {
	return min(len(ref), len(alt)) == 1 && variant.IsACGT(ref) && variant.IsACGT(alt) &&
		(len(ref) == len(alt)) != (ref[0] == alt[0])
}

// readPlain is the fast path of readRecord for alleles that satisfy isPlainChange.
func (r *Reader) readPlain(input string, f []string, ref, alt string) *variant.Variant {
	s := r.spare
	r.spare = nil
	if s == nil {
		s = new(biallelic)
	}
	*s = biallelic{}

	v := &s.Variant
	v.Input = input
	v.Sequence = f[0]
	v.Strand = 1
	v.Name, _, _ = strings.Cut(f[2], ";")
	if !r.place(v, f[1], f[1]) {
		return nil
	}

	v.State(ref)
	v.Stated.Alt = alt
	if len(ref) == len(alt) {
		v.Alleles = snvAlleles[12*(variant.BaseIndex[ref[0]]-1)+3*(variant.BaseIndex[alt[0]]-1):][:3]
	} else {
		ref, alt = ref[1:], alt[1:]
		v.Start++
		v.End += len(ref)
		v.Alleles = variant.OrDash(ref) + "/" + variant.OrDash(alt)
	}

	a := &s.Allele
	a.Text = variant.OrDash(alt)
	a.Number = 1
	a.Range = v.Range
	a.Ref, a.Alt = ref, alt

	s.each[0] = &s.Allele
	v.Each = s.each[:]
	return v
}

// haveAnchorBase reports whether the alleles differ in length and start with the same base.
func haveAnchorBase(all []string) bool {
	if len(all) == 2 && all[1] == "*" {
		return false
	}
	differ := false
	for _, a := range all {
		if a == "" {
			return false
		}
		if !strings.Contains(a, "*") && a[0] != all[0][0] {
			return false
		}
		differ = differ || len(a) != len(all[0]) || a[0] == 'D' || a[0] == 'I'
	}
	return differ
}

func readInfo(text string) map[string]string {
	info := map[string]string{}
	for field := range strings.SplitSeq(strings.Trim(text, `"`), ";") {
		name, value, _ := strings.Cut(field, "=")
		info[name] = value
	}
	return info
}
