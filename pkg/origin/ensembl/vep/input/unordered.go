package input

import (
	"cmp"
	"context"
	"errors"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// EitherOrderParam is the parameter which says that either allele of a variant may be the reference allele.
const EitherOrderParam = "either_order"

const swapRemedy = "If either may be the reference allele, add " + EitherOrderParam + "=1, or the flag --either-order"

// swapRemedy returns the remedy for swapped alleles that the user has at hand.
func (r *Reader) swapRemedy() string {
	if r.Options.OnPage {
		return "If either may be the reference allele, read the alleles in either order"
	}
	return swapRemedy
}

// bothFitRemedy is like swapRemedy for a variant that has no order, because the genome has both alleles.
func (r *Reader) bothFitRemedy() string {
	if r.Options.OnPage {
		return "read the alleles as written"
	}
	return "send the variant without " + EitherOrderParam
}

var (
	errBothFit = ensembl.BadRequest("Both alleles fit the genome, so either may be the reference allele. " +
		"If the table tells which, choose its columns as ref and alt")
	errNeitherFits = ensembl.BadRequest("Neither allele fits the genome. Check the assembly and the strand, " +
		"or choose the columns as ref and alt")
	errNoBases = ensembl.BadRequest("The genome has no known base at this position, so it cannot tell which allele " +
		"is the reference allele. Check the position and the assembly")
)

// OrderedElement is like [Element], but puts the genome's allele first in an [ensembl.Line.Unordered] line. That has a
// chromosome, a position, an optional ID and two alleles. The other strand is never tried.
func (r *Reader) OrderedElement(ctx context.Context, line ensembl.Line, list string) (string, error) {
	if !line.Unordered || line.Cut {
		return Element(line, list)
	}

	fields := strings.Split(line.Text, "\t")
	start, _ := spelling.Position(fields[1])
	alleles := fields[len(fields)-2:]

	hasFirst, err := r.hasAllele(ctx, fields[0], start, alleles[0])
	if err != nil {
		return "", err
	}
	hasSecond, err := r.hasAllele(ctx, fields[0], start, alleles[1])
	if err != nil {
		return "", err
	}

	switch {
	case hasFirst && hasSecond:
		return "", errBothFit
	case hasSecond:
		alleles[0], alleles[1] = alleles[1], alleles[0]
	case !hasFirst:
		return "", r.refuseUnordered(ctx, line.Text, fields[0], start, alleles)
	}
	return strings.Join(fields, "\t"), nil
}

// refuseUnordered returns the error of a row of which the genome has neither allele, and keeps its evidence.
func (r *Reader) refuseUnordered(ctx context.Context, row, name string, start int, alleles []string) error {
	var found, ofStart variant.Evidence
	for _, allele := range alleles {
		at, err := r.placeOf(ctx, name, start, len(allele))
		if err != nil {
			return err
		}
		ofStart = evidenceOfStart(int(at.Start), at.On)
		found |= misfitAt(r.Genome, int(at.Start), variant.Forward(allele, at.Strand), "")
	}
	if r.Genome.Err != nil {
		return r.Genome.Err
	}

	reason := errNeitherFits
	if found == variant.NoEvidence {
		reason = errNoBases
	}
	r.KeepPlace(row, reason).Evidence = found | ofStart
	return reason
}

// order puts the genome's allele of a variant first. It refuses the variant if the genome has both, and leaves any
// other fault to the later checks.
func (r *Reader) order(ctx context.Context, v *variant.Variant) (ok bool, _ error) {
	s := v.Stated
	hasTwoAlleles := s.Alt != "" && s.Alt != s.Bases && variant.IsACGT(s.Bases) && variant.IsACGT(s.Alt)
	if !hasTwoAlleles || v.Structural || s.MayCountFromZero {
		return true, nil
	}

	// On the reverse strand, alleles of two lengths share no start.
	if v.Strand < 0 && len(s.Alt) != len(s.Bases) {
		return true, nil
	}
	v.TwoReadings = true

	ref, alt := variant.Forward(s.Bases, v.Strand), variant.Forward(s.Alt, v.Strand)
	hasRef, errOfRef := r.hasAllele(ctx, v.Sequence, s.Start, ref)
	hasAlt, errOfAlt := r.hasAllele(ctx, v.Sequence, s.Start, alt)

	switch err := cmp.Or(errOfRef, errOfAlt); {
	case errors.As(err, new(*ensembl.Error)):
		return true, nil
	case err != nil || !hasAlt:
		return true, err
	case hasRef:
		r.refuse(v, "both alleles fit the genome, so either may be the reference allele. If the first is, %s",
			r.bothFitRemedy())
		return false, nil
	}

	ordered := r.readRecord(v.Input, []string{v.Sequence, strconv.Itoa(s.Start), v.Name, alt, ref})
	ordered.Warnings = v.Warnings
	ordered.TwoReadings, ordered.IsReordered = true, true
	*v = *ordered
	return true, nil
}

// hasAllele reports whether the genome has an allele at a position of the input.
func (r *Reader) hasAllele(ctx context.Context, name string, start int, allele string) (bool, error) {
	at, err := r.placeOf(ctx, name, start, len(allele))
	if err != nil || at.Start < 1 || at.End > at.On.Length {
		return false, err
	}

	found := r.basesOf(at, at.Strand)
	return found == allele, r.Genome.Err
}

// placeOf returns where an interval of the input lies in the genome, and puts r.Genome on that sequence.
func (r *Reader) placeOf(ctx context.Context, name string, start, length int) (at assembly.Slice, err error) {
	if r.needsLift(name) {
		at, err = r.liftedPlace(ctx, name, start, length)
	} else {
		at = assembly.Slice{Start: int64(start), End: int64(start + length - 1), Strand: 1}
		at.On, err = r.sequenceNamed(ctx, name)
	}

	if err != nil {
		return at, err
	}
	if at.On == nil {
		return at, ensembl.BadRequest("Could not fetch slice for chromosome %.100s", name)
	}

	r.Genome.Reset(ctx, r.Data.Source, at.On.Name)
	return at, nil
}
