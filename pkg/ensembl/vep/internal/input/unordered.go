package input

import (
	"context"
	"strings"

	"mirrornet/pkg/ensembl"
	"mirrornet/pkg/ensembl/internal/spelling"
)

var (
	errBothFit = ensembl.BadRequest("Both alleles fit the genome, so either may be the reference allele. " +
		"If the table tells which, choose its columns as ref and alt")
	errNeitherFits = ensembl.BadRequest("Neither allele fits the genome. Check the assembly and the strand, " +
		"or choose the columns as ref and alt")
)

// OrderedElement is like [Element], but puts the genome's allele first in an [ensembl.Line.Unordered] line. That has a
// chromosome, a position, an optional ID and two alleles. The other strand is never tried.
func (r *Reader) OrderedElement(ctx context.Context, line ensembl.Line, list string) (string, error) {
	if !line.Unordered || line.Cut {
		return Element(line, list)
	}

	fields := strings.Split(line.Text, "\t")
	on, err := r.Data.Assembly.Find(ctx, fields[0], nil)
	if err != nil {
		return "", err
	}
	if on == nil {
		return "", ensembl.BadRequest("Could not fetch slice for chromosome %.100s", fields[0])
	}

	start, _ := spelling.Position(fields[1])
	r.Genome.Reset(ctx, r.Data.Source, on.Name)
	fits := func(allele string) bool {
		for i, base := range []byte(allele) {
			if start < 1 || int64(start+i) > on.Length || base != r.Genome.Base(start+i) {
				return false
			}
		}
		return true
	}

	alleles := fields[len(fields)-2:]
	switch first, second := fits(alleles[0]), fits(alleles[1]); {
	case r.Genome.Err != nil:
		return "", r.Genome.Err
	case first && second:
		return "", errBothFit
	case second:
		alleles[0], alleles[1] = alleles[1], alleles[0]
	case !first:
		return "", errNeitherFits
	}
	return strings.Join(fields, "\t"), nil
}
