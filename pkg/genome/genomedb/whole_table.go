package genomedb

import (
	"context"
	"sync/atomic"

	"mirrornet/pkg/genome/genomedb/memory"
)

// WholeTable replaces many queries for single rows with one for all rows. A draft genome has thousands of sequences,
// and a file of variants names most of them.
//
// It reads the table when the single queries have cost about as much as that does. So a few requests never wait for a
// large table, and no order of requests costs much more than twice the better way. It is safe for concurrent use.
type WholeTable[V any] struct {
	DB *Database
	// Count is a query for the number of rows that Read reads.
	Count string
	// RowSize estimates the bytes that a row takes in a V.
	RowSize int64
	// Read returns the table and its size in bytes.
	Read func(context.Context) (*V, int64, error)

	singles atomic.Int64 // the single queries since the last attempt to read the table
	due     atomic.Int64 // the number of them at which the table is read; 0 until the rows are counted
}

const (
	// fewQueries are not worth a count of the rows. A genome of chromosomes needs no more.
	fewQueries = 64
	// rowsPerQuery is how many rows of a whole table cost as much as a query for one.
	rowsPerQuery = 16
)

// Get returns the table, or nil if the caller is to query its own row. That query also reports the faults that keep the
// table from being read, if they concern the row.
func (t *WholeTable[V]) Get(ctx context.Context) *V {
	cache := CacheOf[*WholeTable[V]](t.DB)
	held, ok := cache.Lookup(t)
	if ok {
		return held.(*V)
	}

	// Only one caller meets the number. The others do not wait for it.
	if t.singles.Add(1) != max(t.due.Load(), fewQueries) {
		return nil
	}
	if !t.isDue(ctx) {
		return nil
	}

	// After a failure or an eviction, the single queries must pay for the next attempt.
	defer t.singles.Store(0)

	table, size, err := t.Read(ctx)
	if err != nil {
		return nil
	}
	cache.Add(t, table, size)
	return table
}

// isDue reports whether the table is to be read now. If not, it sets the time of the next decision.
func (t *WholeTable[V]) isDue(ctx context.Context) bool {
	var rows int64
	err := t.DB.QueryRow(ctx, t.Count).Scan(&rows)
	due := max(rows/rowsPerQuery, fewQueries)

	// A table that takes most of the budget would evict all else, and then be evicted itself.
	_, budget := memory.Usage()
	fits := err == nil && rows*t.RowSize <= budget/2

	paid := due <= max(t.due.Load(), fewQueries)
	if fits && paid {
		return true
	}

	t.due.Store(due)
	t.singles.Store(0)
	return false
}
