package scores

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// Row is a table line that matches a variant. It is not safe for concurrent use.
type Row struct {
	table     *table
	cells     []string
	alt, alts int // index of the matching alternative allele, and the number of alleles
	bases     int // number of the variant's bases that the line covers
	matched   map[*regexp.Regexp][][]string

	annotation *Annotation // a row of --custom has nothing else
}

// Query is a variant whose rows are wanted.
type Query struct {
	Chromosome string // the prefix chr is optional
	Variant    effect.Variant
	// Genome holds the chromosome's bases. If it is nil, an indel in a repeat is found only at the given position.
	Genome effect.Bases
	// Reverse asks for the letters of a FASTA file on the reverse strand.
	Reverse bool
	// Cover is the percentage of a table's structural variant that Variant must cover. 0 demands the same interval.
	Cover int
}

// MaxRows limits the rows that one table contributes to a list or a mean. A query for more gets ErrTooManyRows.
const MaxRows = 2000

// ErrTooManyRows means that a variant has more than MaxRows rows.
var ErrTooManyRows = errors.New("too many rows")

// before is the maximum distance from a line's position to its first changed base. A line may include an anchor base,
// a whole codon, or the padding that another of its alleles needs.
const before = 16

// maxRepeat limits the length of the repeat that is searched for an indel.
const maxRepeat = 10_000

// Find is [Source.FindAll] without a genome.
func (s *Source) Find(ctx context.Context, chromosome string, v effect.Variant) (rows []Row, err error) {
	return s.FindAll(ctx, Query{Chromosome: chromosome, Variant: v})
}

// FindAll returns the rows for a variant. They do not depend on how the variant or the table pads and aligns an allele.
// A structural variant has rows only if the source is [Source.PerVariant].
func (s *Source) FindAll(ctx context.Context, q Query) (rows []Row, err error) {
	small := q.Variant.Kind == effect.Small
	if s.PerTranscript() || (!small && !s.PerVariant()) {
		return nil, nil
	}

	given := q.Variant
	if small {
		q.Variant = aligned(given, -1, q.Genome)
	}

	if s.match == inFASTA {
		return s.letters(q)
	}

	for _, t := range s.tables {
		sequence, ok := t.sequence(q.Chromosome)
		if !ok {
			continue
		}

		var found []Row
		switch {
		case s.Custom():
			found, err = s.track.find(ctx, t, sequence, given, q)
		case s.match == byAllele:
			found, err = t.withAllele(ctx, sequence, changeOf(given, q))
		default:
			found, err = s.inInterval(ctx, t, sequence, q)
		}
		if err != nil {
			return nil, fmt.Errorf("scores of %s: %w", s.Name, err)
		}
		rows = append(rows, found...)
	}
	return rows, nil
}

// aligned returns an allele without padding, moved as far as possible along a strand. genome may be nil.
func aligned(v effect.Variant, strand int, genome effect.Bases) effect.Variant {
	switch {
	case genome == nil:
		return v.Trim()
	case strand < 0:
		return v.Leftmost(genome)
	}
	return v.Rightmost(genome)
}

// change is an allele in all the forms that a table may have.
type change struct {
	given       [2]allele // as trimmed without the genome, whose bases may be unknown
	left, right effect.Variant
	genome      effect.Bases
}

// changeOf returns the forms of an allele. q has its leftmost form.
func changeOf(v effect.Variant, q Query) *change {
	return &change{given: alleles(v.Start, v.Ref, v.Alt), left: q.Variant, right: aligned(v, 1, q.Genome),
		genome: q.Genome}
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
	first := min(c.left.Start, c.given[1].start)
	last := min(max(c.right.Start, c.given[0].start), first+maxRepeat)
	column := cmp.Or(t.cells["ref"].at, t.cells["alt"].at)

	err = t.EachFrom(ctx, sequence, first-before, last, func(line []byte) error {
		if t.endsBefore(line, column, first-1) {
			return nil
		}

		r := t.row(line)
		fits, err := r.fits(c)
		if fits && r.passes() {
			rows = append(rows, r)
		}
		return err
	})
	return rows, err
}

// endsBefore reports whether the bases in a column end before a position. It is far cheaper than splitting the line.
func (t *table) endsBefore(line []byte, column, position int) bool {
	start, _, err := t.Interval(line)

	for range column - 1 {
		_, line, _ = bytes.Cut(line, []byte("\t"))
	}
	bases, _, _ := bytes.Cut(line, []byte("\t"))
	return err == nil && start+len(bases) <= position
}

func (t *table) row(line []byte) Row {
	return Row{table: t, cells: strings.Split(string(line), "\t"), alts: 1}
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

// fits reports whether the row has the change, and records the index of its allele.
func (r *Row) fits(c *change) (bool, error) {
	alts, ok := r.table.cells["alt"]
	if !ok {
		return true, nil
	}

	columns := r.table.Columns()
	place, err := strconv.Atoi(at(r.cells, columns.Start))
	if err != nil {
		return false, err
	}
	if columns.FromZero {
		place++
	}

	ref, hasRef := r.table.cells["ref"]
	list := strings.Split(at(r.cells, alts.at), ",")
	r.alts = len(list)
	for i, alt := range list {
		r.alt = i
		if !hasRef { // substitution tables may omit the reference allele
			wanted := c.given[0]
			if wanted.start == place && len(wanted.ref) == len(alt) && strings.EqualFold(wanted.alt, alt) {
				return true, nil
			}
			continue
		}
		if c.is(place, at(r.cells, ref.at), alt) {
			return true, nil
		}
	}

	return false, nil
}

// at returns the text of a 1-based column.
func at(cells []string, column int) string {
	if column < 1 || column > len(cells) {
		return ""
	}
	return cells[column-1]
}
