// Package longfeature finds the features that overlap a position and start far before it.
//
// A position index is ordered by start. To find all features at a position, a query must read back as far as the
// table's longest feature, and one structural variant may span a chromosome. This package sorts long features into
// classes by the digits of their length. A search reads back in each class only as far as that class reaches.
//
// The loader stores the classes in a partial index. Without that index, the long features of a sequence are read once
// and cached.
package longfeature

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"unsafe"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/schema/partialindex"
)

// shortestIndexed is the length in the condition of [partialindex.Lengths].
const shortestIndexed = 1000

// IndexedTables are the dense tables with a few very long features.
var IndexedTables = []string{"structural_variation_feature", "phenotype_feature", "repeat_feature", "simple_feature"}

// Class returns a feature's class in the index, and reports whether the index holds the feature.
func Class(start, end int64) (digits int64, indexed bool) {
	if end-start < shortestIndexed {
		return 0, false
	}

	for length := end - start; length > 0; length /= 10 {
		digits++
	}
	return digits, true
}

const (
	// If no feature is longer than these limits, reading back in the position index is cheaper than a second search.
	maxReadBack          = 10_000
	maxReadBackUnindexed = 1 << 22

	// shortestCached is higher than shortestIndexed, because a cached feature costs memory.
	shortestCached = 10_000
)

// Feature is the key and position of a row.
type Feature struct{ ID, Start, End int64 }

// Search asks for the features of a table that overlap a position.
type Search struct {
	Table, Key string // Key is the primary key
	Sequence   int64
	Position   int64
	Longest    int64 // features that start more than this before Position are left out; 0 if there is no limit
}

// Run returns the features that overlap the position and start before first, sorted by start and ID. The caller finds
// all others in the position index, from the start first on.
func (s Search) Run(ctx context.Context, db *genomedb.Database) (long []Feature, first int64, err error) {
	var earliest int64
	if s.Longest > 0 {
		earliest = max(s.Position-s.Longest, 0)
	}
	if s.Position-earliest <= maxReadBack {
		return nil, earliest, nil
	}

	hint, err := partialindex.Lengths.Hint(ctx, db, s.Table)
	switch {
	case err != nil:
		return nil, 0, err

	case hint != "":
		first = s.Position - shortestIndexed
		long, err = s.inIndex(ctx, db, hint)

	case s.Longest > 0 && s.Longest <= maxReadBackUnindexed:
		return nil, earliest, nil

	default:
		first = s.Position - shortestCached
		long, err = s.inCache(ctx, db)
	}

	long = slices.DeleteFunc(long, func(f Feature) bool { return f.Start < earliest || f.Start >= first })
	slices.SortFunc(long, func(a, b Feature) int { return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.ID, b.ID)) })
	return long, first, err
}

// classes lists each class of the index with the length that its features stay below. Positions have 32 bits.
const classes = "(VALUES (4, 10000), (5, 100000), (6, 1000000), (7, 10000000), (8, 100000000), (9, 1000000000), " +
	"(10, 10000000000))"

func (s Search) inIndex(ctx context.Context, db *genomedb.Database, hint string) ([]Feature, error) {
	query := fmt.Sprintf(`SELECT %s, seq_region_start, seq_region_end FROM %s c CROSS JOIN {%s}%s
		WHERE %s AND seq_region_id = ?1 AND %s = c.column1
		AND seq_region_start > ?2 - c.column2 AND seq_region_start < ?2 AND seq_region_end >= ?2`,
		s.Key, classes, s.Table, hint, partialindex.Lengths.Where, partialindex.LengthClass)
	return read(ctx, db, query, s.Sequence, s.Position)
}

// byClass holds the long features of one sequence. Each class is sorted by start.
type byClass map[int64]*classFeatures

type classFeatures struct {
	features []Feature
	longest  int64
}

func (s Search) inCache(ctx context.Context, db *genomedb.Database) ([]Feature, error) {
	type sequenceKey struct {
		table    string
		sequence int64
	}
	all, err := genomedb.Cached(ctx, db, sequenceKey{s.Table, s.Sequence},
		func(ctx context.Context) (byClass, int64, error) { return s.readSequence(ctx, db) })

	var found []Feature
	for _, c := range all {
		next, _ := slices.BinarySearchFunc(c.features, s.Position-c.longest, func(f Feature, start int64) int {
			return cmp.Compare(f.Start, start)
		})

		for _, f := range c.features[next:] {
			if f.Start >= s.Position {
				break
			}
			if f.End >= s.Position {
				found = append(found, f)
			}
		}
	}
	return found, err
}

// readSequence returns all long features of the sequence, and their size in memory.
func (s Search) readSequence(ctx context.Context, db *genomedb.Database) (all byClass, size int64, err error) {
	query := fmt.Sprintf(`SELECT %s, seq_region_start, seq_region_end FROM {%s}
		WHERE seq_region_id = ? AND seq_region_end >= seq_region_start + ? ORDER BY seq_region_start`, s.Key, s.Table)
	features, err := read(ctx, db, query, s.Sequence, shortestCached)

	all = byClass{}
	for _, f := range features {
		digits, _ := Class(f.Start, f.End)
		if all[digits] == nil {
			all[digits] = &classFeatures{}
		}

		c := all[digits]
		c.features = append(c.features, f)
		c.longest = max(c.longest, f.End-f.Start)
	}

	for _, c := range all {
		size += int64(cap(c.features)) * int64(unsafe.Sizeof(Feature{}))
	}
	return all, size, err
}

func read(ctx context.Context, db *genomedb.Database, query string, args ...any) (features []Feature, err error) {
	err = db.Each(ctx, query, args, func(scan func(...any) error) error {
		var f Feature
		err := scan(&f.ID, &f.Start, &f.End)
		features = append(features, f)
		return err
	})
	return features, err
}

// IDs returns the features' IDs in order.
func IDs(features []Feature) []int64 {
	ids := make([]int64, len(features))
	for i, f := range features {
		ids[i] = f.ID
	}
	return ids
}
