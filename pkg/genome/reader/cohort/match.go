package cohort

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
)

// Known holds the database's germline variants in an interval, by start position.
type Known map[int64][]*variation.Variant

// Known reads the variants that can match the records of an interval.
func (r *Reader) Known(ctx context.Context, s assembly.Slice) (Known, error) {
	// An indel starts one base after its record.
	s.Start, s.End = max(s.Start, 1), min(s.End+1, s.On.Length)
	s.Strand = 1

	known := Known{}
	if s.Start > s.End {
		return known, nil
	}
	return known, r.Variation.EachVariant(ctx, s, variation.Filter{}, func(v *variation.Variant) error {
		known[v.Start] = append(known[v.Start], v)
		return nil
	})
}

// Match returns the variant that has one of a record's IDs if byName is set, or else one of its alleles. Among several,
// it prefers the one with the record's earliest alternative allele. It returns nil if no variant matches.
func (k Known) Match(rec *vcf.Record, byName bool) (best *variation.Variant) {
	earliest := len(rec.Alts)
	for _, v := range slices.Concat(k[int64(rec.Position)], k[int64(rec.Position)+1]) {
		isName := func(id string) bool { return v.Name == id || v.Name == "ss"+id }
		if byName && !slices.ContainsFunc(rec.IDs, isName) {
			continue
		}

		i := slices.IndexFunc(Alleles(v, rec), func(allele string) bool { return allele != "" })
		switch {
		case i >= 0 && i < earliest:
			best, earliest = v, i
		case byName && best == nil:
			best = v
		}
	}
	return best
}

// Alleles translates rec.Alts to v's alleles on the forward strand. A deletion is "-". An allele that v lacks is "".
func Alleles(v *variation.Variant, rec *vcf.Record) []string {
	own := strings.Split(strings.ReplaceAll(v.Alleles, "-", ""), "/")
	if v.Strand < 0 {
		for i := range own {
			own[i] = string(bio.ReverseComplement([]byte(own[i])))
		}
	}
	translated := make([]string, len(rec.Alts))
	for i, alt := range rec.Alts {
		want := minimalForms(rec.Position, strings.ToUpper(rec.Ref), strings.ToUpper(alt))
		for _, allele := range own[1:] {
			have := minimalForms(int(v.Start), own[0], allele)
			if slices.Contains(want[:], have[0]) || slices.Contains(want[:], have[1]) {
				translated[i] = cmp.Or(allele, "-")
			}
		}
	}
	return translated
}

// minimalForms trims the bases that both alleles share, once from the left and once from the right.
func minimalForms(start int, ref, alt string) [2]effect.Variant {
	v := effect.Variant{Start: start, End: start + len(ref) - 1, Ref: ref, Alt: alt}
	left := v.Trim()
	for v.Ref != "" && strings.HasSuffix(v.Alt, v.Ref[len(v.Ref)-1:]) {
		v.Ref, v.Alt = v.Ref[:len(v.Ref)-1], v.Alt[:len(v.Alt)-1]
		v.End--
	}
	return [2]effect.Variant{left, v.Trim()}
}

// Novel converts a record to a variant without a database ID. An indel loses the base that precedes it in VCF. A record
// without an ID gets a name like 7_140_A/T.
func Novel(rec *vcf.Record) *variation.Variant {
	v := &variation.Variant{Name: rec.IDs[0]}
	v.Start = int64(rec.Position)
	v.End = int64(rec.Position + len(rec.Ref) - 1)
	v.Strand = 1
	alleles := append([]string{rec.Ref}, rec.Alts...)
	if slices.ContainsFunc(alleles, func(a string) bool { return len(a) != len(rec.Ref) }) &&
		!slices.ContainsFunc(alleles, func(a string) bool { return !strings.HasPrefix(a, rec.Ref[:1]) }) {
		v.Start++
		for i, a := range alleles {
			alleles[i] = cmp.Or(a[1:], "-")
		}
	}
	v.Alleles = strings.ToUpper(strings.Join(alleles, "/"))
	if v.Name == "." {
		v.Name = fmt.Sprintf("%s_%d_%s", rec.Chromosome, v.Start, v.Alleles)
	}
	return v
}
