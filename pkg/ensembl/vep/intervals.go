package vep

import (
	"context"
	"strings"

	"mirrornet/pkg/effect"
	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/genomedb/annotation"
)

// This file parses the formats that give a start and an end: VEP's default format and regions.

func at(fields []string, i int) string {
	if i < len(fields) {
		return fields[i]
	}
	return ""
}

// readVEP parses a line in VEP's default format: chromosome, start, end, alleles, strand and name.
func (r *reader) readVEP(input string, f []string) *variant {
	v := &variant{input: input, sequence: at(f, 0), strand: strandOf(at(f, 4)), name: at(f, 5)}
	if !r.place(v, at(f, 1), at(f, 2)) {
		return nil
	}

	alleles := at(f, 3)
	if !strings.HasPrefix(alleles, "<") {
		alleles = strings.Replace(alleles, ">", "/", 1)
	}
	if !strings.Contains(alleles, "/") {
		v.setType(alleles)
		return v
	}

	all := splitAlleles(strings.ToUpper(alleles))
	if !r.checkAlleles(v, all[0], all[1:]) {
		return nil
	}

	v.state(all[0])
	v.alleles = strings.Join(all, "/")
	v.setAlleles(v.alleles, r.minimal)
	v.warnOfCodes()
	return v
}

// splitAlleles splits a list at commas and slashes.
func splitAlleles(list string) []string {
	return strings.Split(strings.ReplaceAll(list, ",", "/"), "/")
}

func strandOf(text string) int {
	if strings.Contains(text, "-") {
		return -1
	}
	return 1
}

// join joins fields with spaces and removes trailing spaces.
func join(fields []string) string {
	b := make([]byte, 0, 128)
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
	return string(b)
}

// place parses a variant's coordinates. If they are invalid, it skips the variant and returns false.
func (r *reader) place(v *variant, start, end string) bool {
	var validStart bool
	v.Start, validStart = spelling.Position(start)

	v.End = v.Start
	validEnd := validStart
	if end != start {
		v.End, validEnd = spelling.Position(end)
	}

	inRange := max(v.Start, v.End) <= maxPlace && min(v.Start, v.End) >= -maxPlace
	if !validStart || !validEnd || !inRange {
		r.skip(v, "Invalid start '%s' or end '%s' coordinate. Write a whole number with all its digits", start, end)
		return false
	}
	return true
}

// maxPlace is the largest accepted coordinate.
const maxPlace = 1 << 32

// readRegion parses a region with an alternative allele and looks up the reference allele. f holds the chromosome,
// start, end, strand and allele.
func (r *reader) readRegion(ctx context.Context, input string, f []string) (*variant, error) {
	v := &variant{input: input, name: input, sequence: f[0], strand: strandOf(f[3])}
	if !r.place(v, f[1], f[2]) {
		return nil, nil
	}

	alt := strings.ToUpper(f[4])
	if strings.Trim(alt, "ACGTN-") != "" {
		v.class = termOf(alt)
		if v.class == "" {
			r.skip(v, "%s is not a supported structural variant type", alt)
			return nil, nil
		}
		v.setStructural()
		return v, nil
	}

	v.on, _ = r.assembly.Find(ctx, v.sequence, nil)
	if v.on == nil || v.End-v.Start >= maxAlleleLength {
		r.skip(v, "Could not fetch reference allele for %s:%d-%d(%d)", v.sequence, v.Start, v.End, v.strand)
		return nil, nil
	}

	ref, err := r.reference(ctx, v.on, v.Range, v.strand)
	if err != nil {
		return nil, err
	}
	if _, ok := r.species.Database("otherfeatures"); r.collection == annotation.RefSeq && !ok && ref != "" {
		// With refseq=1, the Perl server reads bases through the otherfeatures database.
		r.skip(v, "Could not fetch reference allele for %s:%d-%d(%d)", v.sequence, v.Start, v.End, v.strand)
		return nil, nil
	}

	v.alleles, v.minimised = orDash(ref)+"/"+alt, r.minimal
	v.untrimmed() // VEP trims before it looks up the reference allele, so nothing is trimmed
	return v, nil
}

// check reports whether a variant's coordinates and alleles are consistent. If not, it skips the variant.
func (r *reader) check(v *variant) bool {
	if v.Start == v.End && substitution(v.alleles) && isACGT(v.alleles[:1]) { // the common case
		return true
	}
	ref, _, _ := strings.Cut(v.alleles, "/")
	length := v.End - v.Start + 1
	switch {
	case length < 0:
		r.skip(v, "start > end+1 : (START=%d, END=%d)", v.Start, v.End)
	case v.structural:
		return true
	case strings.Trim(v.alleles, "ACGTN-/*") != "" && !spelling.IsBases(ref):
		r.skip(v, "Invalid allele string %s or possible parsing error", v.alleles)
	case ref == "-" && length != 0:
		r.skip(v, "Alleles look like an insertion (%s) but coordinates are not start = end + 1 (START=%d, END=%d) for "+
			"variant (%s) ",
			v.alleles, v.Start, v.End, v.identity())
	case strings.Trim(ref, "ACGT-") == "" && length != len(strings.ReplaceAll(ref, "-", "")):
		ref = strings.ReplaceAll(ref, "-", "")
		r.skip(v, "Length of reference allele (%s length %d) does not match coordinates %d-%d", ref, len(ref), v.Start, v.End)
	default:
		return true
	}
	return false
}

func rangeOf(start, end int) effect.Range { return effect.Range{Start: start, End: end} }
