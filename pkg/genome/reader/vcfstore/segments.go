package vcfstore

// This file finds the rows of a VCF file. Those of large files lie in segments, so that a load of a small file need not
// write them again, nor a replica fetch them. Only the main file knows the order of the VCF files. So a segment counts
// its chunks by itself, and the main file has the shift to the IDs that the store gives out.

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"mirrornet/pkg/genome/genomedb"
)

// SegmentSchema defines the table that a database with segments has. It has a row for each file, with its [Home].
const SegmentSchema = `CREATE TABLE vcf_segment (segment int NOT NULL, shift int NOT NULL, fingerprint text NOT NULL);`

// FormatWithSegments is the version of the layout with that table.
const FormatWithSegments = 4

// Home tells where the rows of a file are. The zero value is the main file.
type Home struct {
	Segment     int    // see [genomedb.Database.Segment]
	Shift       int64  // from the stored IDs of its chunks to the store's
	Fingerprint string // of the segment's rows, which thus enter that of the database
}

// ReadHomes returns the home of each file of a database.
func ReadHomes(ctx context.Context, db *genomedb.Database) (homes []Home, err error) {
	files, segments := len(db.VariantFiles()), len(db.SegmentFiles())
	if segments == 0 {
		return make([]Home, files), nil
	}

	err = db.Each(ctx, `SELECT segment, shift, fingerprint FROM {vcf_segment}`, nil, func(scan func(...any) error) error {
		var h Home
		err := scan(&h.Segment, &h.Shift, &h.Fingerprint)
		homes = append(homes, h)
		return err
	})
	if err != nil {
		return nil, err
	}

	isUnknown := func(h Home) bool { return h.Segment < 0 || h.Segment > segments }
	if len(homes) != files || slices.ContainsFunc(homes, isUnknown) {
		return nil, fmt.Errorf("the list of VCF files in %s is damaged: load the genome again", db.Name)
	}
	return homes, nil
}

// Sequences returns the IDs of the sequences on which some chunks lie. first and last are IDs of the store.
func (h Home) Sequences(ctx context.Context, db *genomedb.Database, first, last int64) (ids []int64, err error) {
	const query = `SELECT DISTINCT seq_region_id FROM {vcf_chunk} WHERE chunk_id BETWEEN ? AND ?`

	stored := []any{first - h.Shift, last - h.Shift}
	err = db.Segment(h.Segment).Each(ctx, query, stored, func(scan func(...any) error) error {
		ids = append(ids, 0)
		return scan(&ids[len(ids)-1])
	})
	return ids, err
}

// segment is the main file or a segment, with the VCF files whose rows it holds.
type segment struct {
	*genomedb.Database
	files []*File
}

// readSegments leaves out the main file if it holds no rows.
func readSegments(ctx context.Context, db *genomedb.Database) ([]segment, error) {
	files, err := genomedb.Derived(ctx, db, readFiles)
	if err != nil {
		return nil, err
	}

	segments := make([]segment, 1+len(db.SegmentFiles()))
	for i := range files {
		number := files[i].home.Segment
		segments[number] = segment{db.Segment(number), append(segments[number].files, &files[i])}
	}
	return slices.DeleteFunc(segments, func(s segment) bool { return len(s.files) == 0 }), nil
}

// segments returns all that hold rows, unless a VCF file is missing or changed.
func (s *Store) segments(ctx context.Context) ([]segment, error) {
	if err := s.Check(ctx); err != nil {
		return nil, err
	}
	return genomedb.Derived(ctx, s.db, readSegments)
}

// chunkID returns the store's ID for a stored one. A segment has its files in the store's order.
func (s segment) chunkID(stored int64) int64 {
	for _, f := range s.files {
		if id := stored + f.home.Shift; id <= f.lastChunk {
			return id
		}
	}
	return MaxChunk // no file has it, so reading it fails
}

// covers reports whether it has a chunk on a sequence.
func (s segment) covers(ctx context.Context, sequence int64) (bool, error) {
	type key int64

	return genomedb.Cached(ctx, s.Database, key(sequence), func(ctx context.Context) (bool, int64, error) {
		_, found, err := s.first(ctx, `SELECT chunk_id FROM {vcf_chunk} WHERE seq_region_id = ? LIMIT 1`, sequence)
		return found, 0, err
	})
}

// first returns the number in the first row of a query, if there is a row.
func (s segment) first(ctx context.Context, query string, args ...any) (number int64, found bool, err error) {
	err = s.QueryRow(ctx, query, args...).Scan(&number)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, false, nil
	}
	return number, err == nil, err
}
