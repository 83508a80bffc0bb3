package scores

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/effect"
)

// Row is a table line that matches a variant. It is not safe for concurrent use.
type Row struct {
	table     *table
	cells     []string
	alt, alts int // index of the matching alternative allele, and the number of alleles
	fit       fit
	bases     int // number of the variant's bases that the line covers
	matched   map[*regexp.Regexp][][]string

	annotation *Annotation // a row of --custom has nothing else
}

// Query is a variant whose rows are wanted.
type Query struct {
	Chromosome string // the prefix chr is optional
	Variant    effect.Variant
	// Position is where the input's record begins, before any base was trimmed, or 0. The same record in a table is
	// found however long it is.
	Position int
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

// ErrSwapped means that a variant's only rows have REF and ALT swapped. They give no value, because a frequency or an
// effect would be that of the other allele.
var ErrSwapped = errors.New("the row's alleles are swapped")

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
		case s.match == byAllele || t.impliesAlleles:
			found, err = t.withAllele(ctx, sequence, changeOf(given, q))
		default:
			found, err = s.inInterval(ctx, t, sequence, q)
		}
		if err != nil {
			return nil, fmt.Errorf("scores of %s: %w", s.Name, err)
		}
		rows = append(rows, found...)
	}
	return s.best(rows)
}

// best removes the rows whose fit is not good enough, and puts the swapped ones last.
func (s *Source) best(rows []Row) ([]Row, error) {
	hasSwapped := slices.ContainsFunc(rows, with(swappedFit))

	// A row that spells the change wins over one that stands for several.
	if slices.ContainsFunc(rows, with(exactFit)) || (hasSwapped && s.takesSwapped) {
		rows = slices.DeleteFunc(rows, with(looseFit))
	}
	if !hasSwapped {
		return rows, nil
	}

	asWritten := slices.DeleteFunc(slices.Clone(rows), with(swappedFit))
	if s.takesSwapped {
		return append(asWritten, slices.DeleteFunc(rows, func(r Row) bool { return r.fit != swappedFit })...), nil
	}
	if len(asWritten) == 0 {
		return nil, ErrSwapped
	}
	return asWritten, nil
}

func with(f fit) func(Row) bool { return func(r Row) bool { return r.fit == f } }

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

func (t *table) row(line []byte) Row {
	return Row{table: t, cells: strings.Split(string(line), "\t"), alts: 1}
}

// at returns the text of a 1-based column.
func at(cells []string, column int) string {
	if column < 1 || column > len(cells) {
		return ""
	}
	return cells[column-1]
}
