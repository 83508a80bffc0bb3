package scores

import (
	"bytes"
	"context"
	"fmt"

	"mirrornet/pkg/genome/bio/effect"
)

// inInterval returns the rows of a table that scores positions or intervals, not alleles. An insertion counts as its
// two flanking bases.
func (s *Source) inInterval(ctx context.Context, t *table, sequence string, q Query) (rows []Row, err error) {
	v := q.Variant
	wanted := effect.Range{Start: min(v.Start, v.End), End: max(v.Start, v.End)}
	if s.match == byPosition {
		wanted.End = wanted.Start
	}

	first := wanted.Start
	if s.match == byCover { // the index may have a symbolic allele only at the base before it
		first--
	}

	err = t.Each(ctx, sequence, first, wanted.End, func(line []byte) error {
		r := t.row(line)
		start, end, err := t.Interval(line)
		if err != nil || !r.passes() {
			return err
		}

		if s.match == byCover && !r.isCovered(effect.Range{Start: start, End: end}, q) {
			return nil
		}
		if len(rows) == MaxRows {
			return ErrTooManyRows
		}

		r.bases = min(end, wanted.End) - max(start, wanted.Start) + 1
		rows = append(rows, r)
		return nil
	})
	return rows, err
}

// vcfALT is the number of VCF's column ALT.
const vcfALT = 5

// isCovered reports whether a query's variant covers that of the row. record is the interval of the row's line.
func (r *Row) isCovered(record effect.Range, q Query) bool {
	v := q.Variant.Range
	if r.table.Columns().VCF && r.isSymbolic() {
		record, v = r.comparedWith(q.Variant)
	}
	return covers(effect.Range{Start: min(v.Start, v.End), End: max(v.Start, v.End)}, record, q.Cover)
}

// covers reports whether a variant covers a percentage of another. With 0, their intervals must be equal.
func covers(v, other effect.Range, percent int) bool {
	if percent == 0 {
		return v == other
	}

	shared := min(v.End, other.End) - max(v.Start, other.Start) + 1
	return 100*shared >= percent*(other.End-other.Start+1)
}

// FindFor returns the rows for a transcript, if the source is [Source.PerTranscript].
func (s *Source) FindFor(ctx context.Context, chromosome string, target Target) (rows []Row, err error) {
	if !s.PerTranscript() || !s.applies(target) {
		return nil, nil
	}

	for _, t := range s.tables {
		if s.match == byName {
			rows = append(rows, t.rowsOf(target)...)
			continue
		}

		sequence, ok := t.sequence(chromosome)
		if !ok {
			continue
		}

		id := unversioned(target.Transcript)
		_, named := t.cells["transcript"]
		err := t.Each(ctx, sequence, target.Range.Start, target.Range.End, func(line []byte) error {
			if named && !bytes.Contains(line, []byte(id)) { // most lines are those of other transcripts
				return nil
			}

			r := t.row(line)
			if r.passes() {
				rows = append(rows, r)
			}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("scores of %s: %w", s.Name, err)
		}
	}
	return rows, nil
}
