package input

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file makes a variant of each allele of a record, as bcftools norm -m- does.

// numbersOfAlts returns the numbers, from 1, of the alleles that state a change. The others are * for a deletion that
// has its own record, the placeholders of gVCF, and a repeated REF.
func numbersOfAlts(ref string, alts []string) (numbers []int) {
	for i, alt := range alts {
		isChange := alt != "." && !strings.Contains(alt, "*") && !isPlaceholder(alt) && !strings.EqualFold(alt, ref)
		if isChange {
			numbers = append(numbers, i+1)
		}
	}
	return numbers
}

// SplitRecord replaces the validated variant of a record by one for each allele. site has the columns CHROM to ALT. If
// wanted is the number of an allele, only that is kept.
func (r *Reader) SplitRecord(ctx context.Context, site []string, wanted int) error {
	if len(r.All) != 1 || r.All[0].WhyNotAnnotated() != "" {
		return nil
	}
	whole := r.All[0]

	alts := withoutPlaceholder(varfile.SplitAlts(site[altColumn]))
	numbers := numbersOfAlts(site[altColumn-1], alts)

	// A line below VCF's titles may have been read in another format, as one that begins with an rsID is.
	isOfOtherFormat := whole.Stored || (slices.ContainsFunc(alts, isSymbolic) && !slices.Equal(whole.Alts, alts))
	if len(numbers) == 0 || isOfOtherFormat {
		return nil
	}
	if len(alts) == 1 {
		whole.AltNumber = 1
		return nil
	}
	if slices.Contains(numbers, wanted) {
		numbers = []int{wanted}
	}

	// The record's REF fits the genome, so the order of its alleles is not in doubt.
	defer func(was bool) { r.Options.EitherOrder = was }(r.Options.EitherOrder)
	r.Options.EitherOrder = false

	var split []*variant.Variant
	for _, number := range numbers {
		v, err := r.alleleOf(ctx, whole, site, alts[number-1], number)
		if err != nil {
			return err
		}
		if v == nil {
			return SkippedError(whole.Input, "its alleles cannot be read one by one. Split the line with bcftools norm -m-")
		}

		v.AltNumber, v.Stated.Alt = number, ""
		split = append(split, v)
	}
	r.All = append(r.All[:0], split...)
	return nil
}

// alleleOf returns one allele of a record as a variant, or nil if that is refused.
func (r *Reader) alleleOf(ctx context.Context, whole *variant.Variant, site []string, alt string, number int) (
	*variant.Variant, error) {
	// INFO has lists for all symbolic alleles together, so such an allele cannot be read alone.
	if isSymbolic(alt) {
		return symbolicAlleleOf(whole, alt, number), nil
	}

	v := r.readRecord(whole.Input, append(site[:altColumn:altColumn], alt))
	if v == nil {
		return nil, nil
	}

	ok, err := r.Usable(ctx, v)
	if !ok || err != nil {
		return nil, err
	}
	return v, nil
}

// symbolicAlleleOf returns a structural variant with only one of its alleles. A mate keeps the record's own breakend.
func symbolicAlleleOf(whole *variant.Variant, alt string, number int) *variant.Variant {
	own := whole.Each[slices.IndexFunc(whole.Each, func(a *variant.Allele) bool { return a.Number == number })]

	v := *whole
	v.Range, v.Class = own.Range, cmp.Or(variant.TermOf(alt), whole.Class)
	v.Alts, v.Alleles = []string{alt}, alt

	v.Each = []*variant.Allele{own}
	if own.Mate != "" {
		v.Each = []*variant.Allele{whole.Each[0], own}
	}
	return &v
}
