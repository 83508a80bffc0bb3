package vcfstore

import (
	"context"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
)

// CountWithin counts the short variants that passed their filters, and neither start before an interval nor end after
// it.
func (s *Store) CountWithin(ctx context.Context, on *assembly.Sequence, start, end int64) (count int, err error) {
	err = s.Each(ctx, on, start, end, func(v *Variant) error {
		if v.Start >= start && v.End <= end && !v.Structural() && v.Failed == "" {
			count++
		}
		return nil
	})
	return count, err
}

// EachFirst calls each for the variants in the first chunk of each file.
func (s *Store) EachFirst(ctx context.Context, each func(*Variant)) error {
	files, err := genomedb.Derived(ctx, s.db, readFiles)
	if err != nil {
		return err
	}

	before := int64(0)
	for _, f := range files {
		first, err := s.chunks(ctx, `SELECT chunk_id FROM {vcf_chunk} WHERE chunk_id > ? AND chunk_id <= ?
			ORDER BY chunk_id LIMIT 1`, before, f.lastChunk)
		if err != nil {
			return err
		}
		before = f.lastChunk

		for _, chunk := range first {
			all, err := s.read(ctx, chunk)
			if err != nil {
				return err
			}
			for i := range all {
				each(&all[i])
			}
		}
	}
	return nil
}
