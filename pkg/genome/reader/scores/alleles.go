package scores

import (
	"bytes"
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// This file finds the rows that have a variant's allele.

// A row's position lies before its first changed base if its alleles are padded.
const (
	usualPadding = 16  // an anchor base, a whole codon, or a little for another allele of the row
	maxPadding   = 256 // an SNV in the row of a long deletion, as joint callers write it
)

// maxRepeat limits the length of the repeat that is searched for an indel.
const maxRepeat = 10_000

// change is an allele in all the forms that a table may have.
type change struct {
	given       [2]allele // as trimmed without the genome, whose bases may be unknown
	left, right effect.Variant
	written     int // the position of the input's own record
	genome      effect.Bases
}

// changeOf returns the forms of an allele. q has its leftmost form.
func changeOf(v effect.Variant, q Query) *change {
	return &change{given: alleles(v.Start, v.Ref, v.Alt), left: q.Variant, right: aligned(v, 1, q.Genome),
		written: cmp.Or(q.Position, v.Start), genome: q.Genome}
}

// span returns the first and the last place at which the change can begin, without padding.
func (c *change) span() (first, last int) {
	first = min(c.left.Start, c.given[1].start)
	return first, max(min(c.right.Start, first+maxRepeat), c.given[0].start)
}

// is reports whether a table's allele yields the same sequence.
func (c *change) is(place int, ref, alt string) bool {
	forms := alleles(place, ref, alt)
	if slices.Contains(c.given[:], forms[0]) || slices.Contains(c.given[:], forms[1]) {
		return true
	}

	a := forms[0]
	sameLengths := len(a.ref) == len(c.left.Ref) && len(a.alt) == len(c.left.Alt)
	if !sameLengths || c.left.Start == c.right.Start {
		return false
	}

	v := effect.Variant{Range: effect.Range{Start: a.start, End: a.start + len(a.ref) - 1}, Ref: a.ref, Alt: a.alt}
	v = aligned(v, -1, c.genome)
	return v.Start == c.left.Start && v.Ref == c.left.Ref && v.Alt == c.left.Alt
}

// withAllele returns the rows that describe a change.
func (t *table) withAllele(ctx context.Context, sequence string, c *change) (rows []Row, err error) {
	first, last := c.span()
	near := min(first-usualPadding, c.written)
	far := near
	if t.padsAlleles {
		far = min(near, first-maxPadding)
	}

	add := func(line []byte) error {
		if t.endsBefore(line, first-1) {
			return nil
		}

		r := t.row(line)
		fits, err := r.fits(c)
		if fits && r.passes() {
			rows = append(rows, r)
		}
		return err
	}

	if t.impliesAlleles {
		if t.Columns().VCF { // its index knows how far each REF reaches
			far = first - 1
		}
		atPosition, err := t.withoutAllele(ctx, sequence, effect.Range{Start: far, End: last}, c.left, add)
		return append(rows, atPosition...), err // the allele's own row comes first
	}

	// In a sparse table, a few more lines cost less than a second search.
	if !t.isDense {
		near = far
	}

	// In a dense one, they would slow down each hit.
	err = t.EachFrom(ctx, sequence, near, last, add)
	if err == nil && !slices.ContainsFunc(rows, with(exactFit)) && far < near {
		err = t.EachFrom(ctx, sequence, far, near-1, add)
	}
	return rows, err
}

// withoutAllele returns the rows of an interval that name no allele, and cover a variant's first changed base. It gives
// the lines that name alleles to others.
func (t *table) withoutAllele(ctx context.Context, sequence string, searched effect.Range, v effect.Variant,
	others func(line []byte) error) (rows []Row, err error) {
	base, altColumn := min(v.Start, v.End), t.cells["alt"].at

	err = t.Each(ctx, sequence, searched.Start, searched.End, func(line []byte) error {
		if !slices.Contains(noAlleles, string(cellOf(line, altColumn))) {
			return others(line)
		}

		start, end, err := t.Interval(line)
		if err != nil || start > base || end < base {
			return err
		}

		if r := t.row(line); r.passes() {
			rows = append(rows, r)
		}
		return nil
	})
	return rows, err
}

// noAlleles lists the values of ALT in a row that describes a position, or a block of a gVCF.
var noAlleles = []string{".", "", "NA", "<*>", "<NON_REF>", "<X>"}

// endsBefore reports whether the bases of a line end before a position. It is far cheaper than splitting the line.
func (t *table) endsBefore(line []byte, position int) bool {
	start, err := t.Start(line)
	length := len(cellOf(line, t.basesAt))
	if t.order != refFirst {
		length = max(length, len(cellOf(line, t.cells["alt"].at)))
	}
	return err == nil && start+length <= position
}

// cellOf returns the text of a 1-based column.
func cellOf(line []byte, column int) []byte {
	for range column - 1 {
		_, line, _ = bytes.Cut(line, []byte("\t"))
	}
	text, _, _ := bytes.Cut(line, []byte("\t"))
	return text
}

// allele is a change with the shared bases trimmed.
type allele struct {
	start    int
	ref, alt string
}

// alleles returns the two minimal forms of a change: prefix trimmed first, and suffix trimmed first. They differ within
// a repeat.
func alleles(start int, ref, alt string) [2]allele {
	ref, alt = strings.ToUpper(strings.Trim(ref, "-")), strings.ToUpper(strings.Trim(alt, "-"))
	begin := func(a allele) allele {
		n := 0
		for n < min(len(a.ref), len(a.alt)) && a.ref[n] == a.alt[n] {
			n++
		}
		return allele{a.start + n, a.ref[n:], a.alt[n:]}
	}
	end := func(a allele) allele {
		for a.ref != "" && a.alt != "" && a.ref[len(a.ref)-1] == a.alt[len(a.alt)-1] {
			a.ref, a.alt = a.ref[:len(a.ref)-1], a.alt[:len(a.alt)-1]
		}
		return a
	}
	a := allele{start, ref, alt}
	return [2]allele{end(begin(a)), begin(end(a))}
}
