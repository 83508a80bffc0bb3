package vcfstore

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// CountWithin counts the short variants that passed their filters, and neither start before an interval nor end after
// it.
func (s *Store) CountWithin(ctx context.Context, on *assembly.Sequence, start, end int64) (count int, err error) {
	chunks, err := s.ChunksOn(ctx, on, start, end)
	if err != nil {
		return 0, err
	}

	for _, chunk := range chunks {
		file, err := s.fileOf(ctx, chunk.ID)
		if err != nil {
			return 0, err
		}

		allCount := chunk.First > start && chunk.Last < end && len(file.successors) == 0
		if allCount { // no record needs parsing
			text, _, _, err := s.lines(ctx, chunk.ID, nil)
			if err != nil {
				return 0, err
			}
			count += countPassedShort(text)
			continue
		}

		c, err := s.load(ctx, chunk.ID)
		if err != nil {
			return 0, err
		}
		counted, err := s.current(ctx, c, filter{start: start, end: end, onlyShort: true, keep: func(v *Variant) bool {
			return v.Start >= start && v.End <= end && v.Failed == ""
		}})
		if err != nil {
			return 0, err
		}
		count += len(counted)
	}
	return count, nil
}

// countPassedShort counts the valid records of which [Append] makes a short variant that has not failed.
func countPassedShort(text []byte) (count int) {
	const (
		refColumn    = 3
		altColumn    = 4
		filterColumn = 6
	)

	for line := range strings.Lines(string(text)) {
		var columns [filterColumn + 1]string
		for i := range columns {
			columns[i], line, _ = strings.Cut(line, "\t")
		}
		if !passes(columns[filterColumn]) {
			continue
		}

		for alt := range strings.SplitSeq(columns[altColumn], ",") {
			if isBases(strings.ToUpper(alt)) && !strings.EqualFold(alt, columns[refColumn]) {
				count++
				break
			}
		}
	}
	return count
}

// Sample calls each for the variants in about count chunks, which are evenly spread. They include each file's first.
// If isWanted is not nil, it passes over the records that name no wanted population, which is far quicker.
func (s *Store) Sample(ctx context.Context, count int64, isWanted func(*Population) bool, each func(*Variant)) error {
	if err := s.Check(ctx); err != nil {
		return err
	}
	files, err := genomedb.Derived(ctx, s.db, readFiles)
	if err != nil {
		return err
	}

	var c chunk
	visit := everything
	visit.mayKeep = func(record []byte, _ *entry) bool {
		return isWanted == nil || namesPopulation(record, c.file.populations, isWanted)
	}
	visit.keep = func(v *Variant) bool {
		each(v) // at once, because it may change what is wanted
		return false
	}

	before := int64(0)
	for _, f := range files {
		step := files[len(files)-1].lastChunk/count + 1
		rows, shift := segment{Database: s.db.Segment(f.home.Segment)}, f.home.Shift

		for ; before < f.lastChunk; before += step {
			next, found, err := rows.first(ctx, `SELECT chunk_id FROM {vcf_chunk} WHERE chunk_id > ? AND chunk_id <= ?
				ORDER BY chunk_id LIMIT 1`, before-shift, f.lastChunk-shift)
			if !found { // early versions did not record the last chunk
				return err
			}

			if err := s.loadInto(ctx, &c, next+shift); err != nil {
				return err
			}
			if _, err := c.variants(visit); err != nil {
				return err
			}
		}
		before = f.lastChunk
	}
	return nil
}
