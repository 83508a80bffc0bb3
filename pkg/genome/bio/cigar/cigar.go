// Package cigar reads the CIGAR lines of Ensembl Compara. A line such as "12M3DM" describes one row of a multiple
// alignment. Unlike in SAM, a count of 1 may be left out, and X is padding rather than a mismatch.
//
// Columns and residues are counted from 0, and ranges exclude their end.
package cigar

import (
	"fmt"
	"slices"
	"strconv"
)

// Kind is the letter of an operation.
type Kind byte

// The kinds of operations.
const (
	Match     Kind = 'M' // columns with a residue each
	Gap       Kind = 'D' // columns shown as "-"; also written G
	Insertion Kind = 'I' // residues that have no column
	Padding   Kind = 'X' // columns outside a fragment of a low-coverage genome, shown as "."
)

// MaxLength limits the sum of the counts in a line. Ensembl's longest blocks have a few million columns.
const MaxLength = 1 << 28

// Op is a run of one kind.
type Op struct {
	Kind Kind
	Len  int
}

// Columns returns the number of alignment columns in the run.
func (o Op) Columns() int {
	if o.Kind == Insertion {
		return 0
	}
	return o.Len
}

// Residues returns the number of bases or amino acids in the run.
func (o Op) Residues() int {
	if o.Kind == Match || o.Kind == Insertion {
		return o.Len
	}
	return 0
}

// Line is a parsed CIGAR line. Its methods do not modify it.
type Line []Op

// Parse reads a line in upper or lower case. Runs with a count of 0 are dropped.
func Parse(text string) (Line, error) { return AppendParsed(make(Line, 0, len(text)/2), text) }

// AppendParsed is like [Parse], but appends to line, so that a caller can reuse its memory.
func AppendParsed(line Line, text string) (Line, error) {
	var count, digits int // of the operation that is being read
	var total int

	for i := range len(text) {
		if c := text[i]; '0' <= c && c <= '9' {
			count, digits = min(count, MaxLength/10+1)*10+int(c-'0'), digits+1
			continue
		}

		kind := Kind(text[i] &^ ('a' - 'A'))
		switch kind {
		case Match, Gap, Insertion, Padding:
		case 'G':
			kind = Gap
		default:
			return nil, fmt.Errorf("character %d of the CIGAR line is %q: expected a digit, M, D, G, I or X", i+1, text[i])
		}

		if digits == 0 {
			count = 1
		}
		total += count
		if total > MaxLength {
			return nil, fmt.Errorf("the counts of the CIGAR line exceed the limit of %d at character %d", MaxLength, i+1)
		}
		if count > 0 {
			line = append(line, Op{kind, count})
		}
		count, digits = 0, 0
	}

	if digits > 0 {
		return nil, fmt.Errorf("the CIGAR line ends with a count: expected M, D, G, I or X after character %d", len(text))
	}
	return line, nil
}

// FromAligned returns the line of an aligned sequence such as "AC--G".
func FromAligned(aligned string) Line {
	var line Line
	for i := range len(aligned) {
		kind := Match
		switch aligned[i] {
		case '-':
			kind = Gap
		case '.':
			kind = Padding
		}
		if len(line) == 0 || line[len(line)-1].Kind != kind {
			line = append(line, Op{Kind: kind})
		}
		line[len(line)-1].Len++
	}
	return line
}

// String formats the line as Compara does, without counts of 1.
func (l Line) String() string {
	text := make([]byte, 0, 3*len(l))
	for _, op := range l {
		if op.Len != 1 {
			text = strconv.AppendInt(text, int64(op.Len), 10)
		}
		text = append(text, byte(op.Kind))
	}
	return string(text)
}

// Columns returns the length of the alignment.
func (l Line) Columns() (n int) {
	for _, op := range l {
		n += op.Columns()
	}
	return n
}

// Residues returns the length of the unaligned sequence.
func (l Line) Residues() (n int) {
	for _, op := range l {
		n += op.Residues()
	}
	return n
}

// Reverse returns the line for the opposite strand.
func (l Line) Reverse() Line {
	reversed := slices.Clone(l)
	slices.Reverse(reversed)
	return reversed
}

// Expand returns the aligned form of a sequence. Width is the number of letters per column: 3 for coding DNA in a
// protein alignment, otherwise 1. A short sequence is padded with N, and a long one is truncated.
func (l Line) Expand(sequence string, width int) string {
	aligned := make([]byte, 0, l.Columns()*width)
	for _, op := range l {
		end, fill := len(aligned)+op.Columns()*width, byte('-')
		used := min(op.Residues()*width, len(sequence))
		switch op.Kind {
		case Match:
			aligned, fill = append(aligned, sequence[:used]...), 'N'
		case Padding:
			fill = '.'
		}
		for len(aligned) < end {
			aligned = append(aligned, fill)
		}
		sequence = sequence[used:]
	}
	return string(aligned)
}

// Restrict returns the part of the line in the columns [from, to), and the number of residues before that part.
// Insertions at either boundary are left out.
func (l Line) Restrict(from, to int) (part Line, before int) {
	column := 0
	for _, op := range l {
		end := column + op.Columns()
		if end <= from {
			column, before = end, before+op.Residues()
			continue
		}
		if op.Kind == Match {
			before += max(from-column, 0)
		}
		if max(column, from) >= to {
			break
		}
		if op.Kind != Insertion {
			op.Len = min(end, to) - max(column, from)
		}
		column, part = end, append(part, op)
	}
	return part, before
}

// Span returns the narrowest range of columns that contains the residues [first, end).
// If all of them are insertions, the range is empty.
func (l Line) Span(first, end int) (from, to int) {
	column, residue := 0, 0
	for _, op := range l {
		if residue >= end {
			break
		}
		if lo, hi := max(first-residue, 0), min(end-residue, op.Len); op.Kind == Match && lo < hi {
			if to == 0 {
				from = column + lo
			}
			to = column + hi
		}
		column, residue = column+op.Columns(), residue+op.Residues()
	}
	return from, to
}
