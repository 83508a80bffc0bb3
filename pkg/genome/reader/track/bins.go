package track

import (
	"context"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Genes and transcripts are the most requested features, and each needs several tables. They are cached in bins.
// A bin holds the rows that start in one interval of 2^binShift bases. Rows may start long before a slice, so
// filling bins costs as much as many responses. A bin is therefore filled only after several requests.
const (
	binShift       = 19
	requestsToFill = 16
)

// spanned is a row with a start and an end.
type spanned interface {
	comparable
	span() (start, end int64)
	size() int64 // approximate bytes in memory
}

// textSize returns the bytes that the allocator takes for strings.
func textSize(texts ...string) (size int64) {
	for _, text := range texts {
		size += int64(len(text)+15) &^ 15
	}
	return size
}

// binKey is the cache key of a bin with rows of type T.
type binKey[T spanned] struct{ sequence, number int64 }

// requestedKey is the cache key of the number of requests that a bin has missed.
type requestedKey[T spanned] binKey[T]

// oftenRequested counts a request for a missing bin, and reports whether the bin is worth filling.
func oftenRequested[T spanned](db *genomedb.Database, bin binKey[T]) bool {
	const counterSize = 8

	requests := genomedb.CacheOf[requestedKey[T]](db)
	count, ok := requests.Lookup(requestedKey[T](bin))
	if !ok {
		count = new(atomic.Int64)
		requests.Add(requestedKey[T](bin), count, counterSize)
	}
	return count.(*atomic.Int64).Add(1) >= requestsToFill
}

// condition is part of a WHERE clause on the table with the alias x.
type condition struct {
	text string
	args []any
}

const startsIn = " x.seq_region_id = ? AND x.seq_region_start >= ? AND x.seq_region_start < ? "

// rowsOn returns the rows of a place. load reads uncached rows from the database.
func rowsOn[T spanned](ctx context.Context, db *genomedb.Database, p *assembly.Place,
	load func(context.Context, condition) ([]T, error)) ([]T, error) {
	sequence, from, to, longest, ok := p.Range()
	if !ok {
		return load(ctx, condition{p.Where(), p.Args()})
	}

	least := from - longest
	first, last := max(least, 0)>>binShift, to>>binShift
	bins, missing := cachedBins[T](db, sequence, first, last)

	if len(missing) > 0 {
		if !oftenRequested(db, binKey[T]{sequence, last}) {
			return load(ctx, condition{p.Where(), p.Args()})
		}

		low, high := missing[0], missing[len(missing)-1]
		rows, err := load(ctx, condition{startsIn, []any{sequence, low << binShift, (high + 1) << binShift}})
		if err != nil {
			return nil, err
		}
		copy(bins[low-first:], storeBins(db, sequence, low, high, rows))
	}

	var out []T
	for _, rows := range bins {
		for _, r := range rows {
			start, end := r.span()
			if start <= to && end >= from && start >= least {
				out = append(out, r)
			}
		}
	}
	return out, nil
}

// cachedBins returns the bins first to last of a sequence, and the numbers of those that are not cached.
func cachedBins[T spanned](db *genomedb.Database, sequence, first, last int64) (bins [][]T, missing []int64) {
	cache := genomedb.CacheOf[binKey[T]](db)

	bins = make([][]T, last-first+1)
	for number := first; number <= last; number++ {
		rows, ok := cache.Lookup(binKey[T]{sequence, number})
		if !ok {
			missing = append(missing, number)
			continue
		}
		bins[number-first] = rows.([]T)
	}
	return bins, missing
}

// storeBins divides rows into the bins first to last of a sequence, and caches the bins.
func storeBins[T spanned](db *genomedb.Database, sequence, first, last int64, rows []T) [][]T {
	const pointerSize = 8

	bins, sizes := make([][]T, last-first+1), make([]int64, last-first+1)
	for _, r := range rows {
		start, _ := r.span()
		i := start>>binShift - first
		bins[i] = append(bins[i], r)
		sizes[i] += pointerSize + r.size()
	}

	cache := genomedb.CacheOf[binKey[T]](db)
	for i, bin := range bins {
		cache.Add(binKey[T]{sequence, first + int64(i)}, bin, sizes[i])
	}
	return bins
}
