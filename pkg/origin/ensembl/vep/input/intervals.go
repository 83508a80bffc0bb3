package input

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file parses the formats that give a start and an end: VEP's default format and regions.

func at(fields []string, i int) string {
	if i < len(fields) {
		return fields[i]
	}
	return ""
}

// ReadVEP parses a line in VEP's default format: chromosome, start, end, alleles, strand and name.
func (r *Reader) ReadVEP(input string, f []string) *variant.Variant {
	v := &variant.Variant{Input: input, Sequence: at(f, 0), Strand: strandOf(at(f, 4)), Name: at(f, 5)}
	if !r.place(v, at(f, 1), at(f, 2)) {
		return nil
	}

	alleles := at(f, 3)
	if !strings.HasPrefix(alleles, "<") {
		alleles = strings.Replace(alleles, ">", "/", 1)
	}
	if !strings.Contains(alleles, "/") {
		v.SetType(alleles)
		return v
	}

	all := variant.SplitAlleles(strings.ToUpper(alleles))
	if !r.checkAlleles(v, all[0], all[1:]) {
		return nil
	}

	v.State(all[0])
	if len(all) == 2 {
		v.Stated.Alt = all[1]
	}

	v.Alleles = strings.Join(all, "/")
	v.SetAlleles(v.Alleles, r.Options.Minimal)
	v.WarnOfCodes()
	return v
}

func strandOf(text string) int {
	if strings.Contains(text, "-") {
		return -1
	}
	return 1
}

// Join joins fields with spaces and removes trailing spaces.
func Join(fields []string) string { return string(joinInto(make([]byte, 0, 128), fields)) }

// joinInto is like Join. It overwrites b.
func joinInto(b []byte, fields []string) []byte {
	b = b[:0]
	for _, f := range fields {
		if len(f) == 1 { // true of most VCF fields; avoids a call to copy them
			b = append(b, f[0], ' ')
		} else {
			b = append(append(b, f...), ' ')
		}
	}

	for len(b) > 0 && b[len(b)-1] == ' ' {
		b = b[:len(b)-1]
	}
	return b
}

// place parses a variant's coordinates. If they are invalid, it refuses the variant and returns false.
func (r *Reader) place(v *variant.Variant, start, end string) bool {
	var validStart bool
	v.Start, validStart = spelling.Position(start)

	v.End = v.Start
	validEnd := validStart
	if end != start {
		v.End, validEnd = spelling.Position(end)
	}

	inRange := max(v.Start, v.End) <= maxPlace && min(v.Start, v.End) >= -maxPlace
	if !validStart || !validEnd || !inRange {
		r.refuse(v, "Invalid start '%s' or end '%s' coordinate. Write a whole number with all its digits", start, end)
		return false
	}
	return true
}

// maxPlace is the largest accepted coordinate.
const maxPlace = 1 << 32

// readRegion parses a region with an alternative allele and looks up the reference allele. f holds the chromosome,
// start, end, strand and allele. With the strand -1, the allele is that of the reverse strand.
func (r *Reader) readRegion(ctx context.Context, input string, f []string) (*variant.Variant, error) {
	if r.Data.Lift != nil {
		r.KeepPlace(input, errNotLiftable)
		return nil, nil
	}

	v := &variant.Variant{Input: input, Name: input, Sequence: f[0], Strand: strandOf(f[3])}
	if !r.place(v, f[1], f[2]) {
		return nil, nil
	}

	alt := strings.ToUpper(f[4])
	if strings.Trim(alt, "ACGTN-") != "" {
		v.Class = variant.TermOf(alt)
		if v.Class == "" {
			r.refuse(v, "%s is not a supported structural variant type", alt)
			return nil, nil
		}
		v.SetStructural()
		return v, nil
	}

	if isNA(alt) {
		r.refuse(v, missingAllele)
		return nil, nil
	}

	v.On, _ = r.Data.Assembly.Find(ctx, v.Sequence, nil)
	if v.On == nil || v.End-v.Start >= MaxAlleleLength {
		r.refuse(v, "Could not fetch reference allele for %s:%d-%d(%d)", v.Sequence, v.Start, v.End, v.Strand)
		return nil, nil
	}

	ref, err := r.Data.Reference(ctx, v.On, v.Range, v.Strand)
	if err != nil {
		return nil, err
	}
	if _, ok := r.Data.Species.Database("otherfeatures"); r.Data.Collection == annotation.RefSeq && !ok && ref != "" {
		// With refseq=1, the Perl server reads bases through the otherfeatures database.
		r.refuse(v, "Could not fetch reference allele for %s:%d-%d(%d)", v.Sequence, v.Start, v.End, v.Strand)
		return nil, nil
	}

	v.Alleles, v.Minimised = variant.OrDash(ref)+"/"+alt, r.Options.Minimal
	v.Untrimmed() // VEP trims before it looks up the reference allele, so nothing is trimmed
	return v, nil
}

// check reports whether a variant's coordinates and alleles are consistent. If not, it refuses the variant.
func (r *Reader) check(v *variant.Variant) bool {
	if v.Start == v.End && variant.Substitution(v.Alleles) && variant.IsACGT(v.Alleles[:1]) { // the common case
		return true
	}
	ref, _, _ := strings.Cut(v.Alleles, "/")
	length := v.End - v.Start + 1
	switch {
	case length < 0:
		r.refuse(v, "start > end+1 : (START=%d, END=%d)", v.Start, v.End)
	case v.Structural:
		return true
	case strings.Trim(v.Alleles, "ACGTN-/*") != "" && !spelling.IsBases(ref):
		r.refuse(v, "Invalid allele string %s or possible parsing error", v.Alleles)
	case ref == "-" && length != 0:
		r.refuse(v, "Alleles look like an insertion (%s) but coordinates are not start = end + 1 (START=%d, END=%d) for "+
			"variant (%s) ",
			v.Alleles, v.Start, v.End, v.Identity())
	case strings.Trim(ref, "ACGT-") == "" && length != len(strings.ReplaceAll(ref, "-", "")):
		ref = strings.ReplaceAll(ref, "-", "")
		r.refuse(v, "Length of reference allele (%s length %d) does not match coordinates %d-%d", ref, len(ref),
			v.Start, v.End)
	default:
		return true
	}
	return false
}
