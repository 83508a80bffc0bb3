package vep

import (
	"bytes"
	"context"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/input"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/varfile"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// This file writes the rows of [FileOptions.Appended]. A row has the user's cells, then the further cells of any
// samples, and then one consequence.
//
//	the input                            its rows
//	a record of VCF                      one for each alternative allele
//	a record that was annotated before   one, for the allele that it got then
//	a row of another table               one, for its most severe allele
//	a row with an error, or no allele    one, without a consequence

// splitRecord gives each allele of a record its own variant.
func (g *lineGroup) splitRecord(ctx context.Context, line *ensembl.Line, in *inputLine) error {
	if g.records == nil || !in.IsVCF {
		return nil
	}
	return g.worker.reader.SplitRecord(ctx, in.Record.Site(), g.records.EarlierAllele(line.Cells))
}

// appendUserCells appends the cells before those of a result. See [input.Records.AppendCalls] for allele.
func (s *stream) appendUserCells(dst []byte, line *ensembl.Line, allele int) []byte {
	dst = append(dst, line.Row...)
	if s.records == nil || line.Cells == nil {
		return dst
	}
	return s.records.AppendCalls(dst, line.Cells, allele, s.file.Own.Cells)
}

// countGuarded counts the apostrophes of a finished row that repeats a line.
func (s *stream) countGuarded(row []byte, line *ensembl.Line) {
	s.file.Own.Count(line.Guarded)

	// The tab after the user's cells marks the start of the next.
	s.file.CountGuarded(row[max(len(line.Row)-1, 0):])
}

// appendEmptyRow appends the row of a line that has neither a result nor an error.
func (s *stream) appendEmptyRow(dst []byte, line *ensembl.Line, in *output.Line, why varfile.Remarks) []byte {
	out := s.file.AppendEmptyRow(s.appendUserCells(dst, line, input.AnyAlt), in, why)
	s.countGuarded(out[len(dst):], line)
	return out
}

// appendUserRows appends the rows for the variants of a line. A variant that a filter has emptied gets none, because
// with blank cells it would look novel.
func (s *stream) appendUserRows(ctx context.Context, w *worker, dst []byte, line *ensembl.Line, in *inputLine,
	variants []*variant.Variant) ([]byte, error) {
	splitsRows := s.records != nil && !s.records.WasAnnotated

	var starts []int // of the rows in dst
	var worst effect.Terms
	for _, v := range variants {
		start := len(dst)
		dst = s.appendUserCells(dst, line, alleleInRecord(v))
		results := len(dst)

		var err error
		dst, err = w.writer.AppendLine(ctx, dst, s.file, lineOfAllele(in.Line, v), []*variant.Variant{v})
		if err != nil {
			return nil, err
		}
		dst = dst[:results+bytes.IndexByte(dst[results:], '\n')+1]

		terms := w.writer.FirstTerms()
		switch {
		case len(dst) == results:
			dst = dst[:start]
		case len(starts) == 0 || (splitsRows && v.AltNumber > 0):
			starts, worst = append(starts, start), terms
		case terms.Worst() < worst.Worst():
			dst, worst = append(dst[:starts[0]], dst[start:]...), terms
		default:
			dst = dst[:start]
		}
	}

	// The line gets an error in place of these rows.
	if firstMisfit(variants) != nil {
		return dst, nil
	}

	end := len(dst)
	for i := len(starts) - 1; i >= 0; i-- {
		s.countGuarded(dst[starts[i]:end], line)
		end = starts[i]
	}
	return dst, nil
}

// alleleInRecord returns the number by which a record's genotypes name the allele of a variant.
func alleleInRecord(v *variant.Variant) int {
	switch {
	case v.IsReordered: // the genome has ALT, so the change is REF
		return 0
	case v.AltNumber == 0:
		return input.AnyAlt
	}
	return v.AltNumber
}

// lineOfAllele returns a line with only the ALT of a variant that was split from it.
func lineOfAllele(line output.Line, v *variant.Variant) *output.Line {
	if line.IsVCF && v.AltNumber > 0 {
		line.Record = line.Record.WithOnlyAlt(v.AltNumber)
	}
	return &line
}
