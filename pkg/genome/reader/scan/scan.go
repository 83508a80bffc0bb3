// Package scan reads a feature table in batches, in position order. No query is open while a batch is processed,
// so a slow client holds neither a connection nor the whole response.
package scan

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/longfeature"
)

const (
	// Batch is the most rows that are read at once.
	Batch = 4096
	// firstWidth is the number of bases that the first query covers. Most requests need one query.
	firstWidth = 1 << 17
)

// Query selects rows from a table with the alias x.
type Query struct {
	Select string // SELECT … FROM {table} x … WHERE
	Key    string // the table's primary key
	More   string // further conditions, each after an AND
	Args   []any  // of More
	// ByStart orders rows by start and key. Otherwise rows are in the order of
	// start, end and key.
	ByStart bool
}

// Position is the sort key of a row.
type Position struct{ Start, End, Key int64 }

// Rows runs q on p. read scans one row and returns keep = false to skip it. use receives at most Batch rows and
// may retain them.
func Rows[T any](ctx context.Context, db *genomedb.Database, p *assembly.Place, q Query,
	read func(scan func(...any) error) (row T, at Position, keep bool, err error), use func([]T) error) error {
	long, first, err := q.longFeatures(ctx, db, p)
	if err != nil {
		return err
	}

	for ids := range slices.Chunk(longfeature.IDs(long), Batch) {
		b := batch[T]{read: read}
		text := q.Select + " 1 = 1 " + q.More + " AND x." + q.Key + " IN (%s)" + q.order()
		if err := genomedb.EachOf(ctx, db, text, q.Args, ids, b.add); err != nil {
			return err
		}
		if err := b.deliver(use); err != nil {
			return err
		}
	}

	w := newWindow(p, first)
	text := q.Select + w.where + q.More + q.after() + q.order() + limit
	for !w.done() {
		args := append(append(w.args(), q.Args...), w.last.Start, w.last.Start)
		if !q.ByStart {
			args = append(args, w.last.End, w.last.End)
		}

		b := batch[T]{read: read}
		if err := db.Each(ctx, text, append(args, w.last.Key), b.add); err != nil {
			return err
		}
		if err := b.deliver(use); err != nil {
			return err
		}
		w.next(b.count, b.last)
	}
	return nil
}

// limit has no placeholder, because SQLite would plan the query again for each value.
var limit = " LIMIT " + strconv.Itoa(Batch)

// batch collects the rows of one query.
type batch[T any] struct {
	read  func(scan func(...any) error) (row T, at Position, keep bool, err error)
	kept  []T
	count int // of all rows
	last  Position
}

func (b *batch[T]) add(scan func(...any) error) error {
	row, at, keep, err := b.read(scan)
	if keep {
		b.kept = append(b.kept, row)
	}

	b.count++
	b.last = at
	return err
}

func (b *batch[T]) deliver(use func([]T) error) error {
	if len(b.kept) == 0 {
		return nil
	}
	return use(b.kept)
}

// longFeatures returns the place's features that start before first, in the query's order.
func (q *Query) longFeatures(ctx context.Context, db *genomedb.Database, p *assembly.Place) (long []longfeature.Feature,
	first int64, err error) {
	sequence, from, _, longest, bounded := p.Range()
	table, named := q.table()
	if !named && bounded {
		return nil, from - longest, nil
	}
	if !named || !p.Linear() {
		return nil, 0, nil
	}

	search := longfeature.Search{Table: table, Key: q.Key, Sequence: sequence, Position: from, Longest: longest}
	long, first, err = search.Run(ctx, db)
	if !q.ByStart {
		slices.SortStableFunc(long, func(a, b longfeature.Feature) int {
			return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End, b.End))
		})
	}
	return long, first, err
}

// table returns the table with the alias x, and reports whether the query names it as {table} x.
func (q *Query) table() (string, bool) {
	before, _, ok := strings.Cut(q.Select, "} x ")
	return before[strings.LastIndexByte(before, '{')+1:], ok
}

// after is the condition that a row comes after the last one that was read.
func (q *Query) after() string {
	const same = " AND (x.seq_region_start > ? OR x.seq_region_start = ? AND "
	if q.ByStart {
		return same + "x." + q.Key + " > ?)"
	}
	return same + "(x.seq_region_end > ? OR x.seq_region_end = ? AND x." + q.Key + " > ?))"
}

func (q *Query) order() string {
	if q.ByStart {
		return " ORDER BY x.seq_region_start, x." + q.Key
	}
	return " ORDER BY x.seq_region_start, x.seq_region_end, x." + q.Key
}

// window is the range of start positions that the next query covers. Its width adapts to the row density, so the
// server sorts little more than one batch.
type window struct {
	place  *assembly.Place
	where  string
	linear bool
	to     int64 // maximum start position
	end    int64 // minimum end position
	low    int64
	high   int64
	last   Position
}

const inWindow = " x.seq_region_id = ? AND x.seq_region_start >= ? AND x.seq_region_start <= ? AND x.seq_region_end " +
	">= ? "

// newWindow returns the first window. On a linear sequence, it begins at the start position first.
func newWindow(p *assembly.Place, first int64) *window {
	_, from, to, _, _ := p.Range()
	w := &window{place: p, where: inWindow, linear: p.Linear(), to: to, end: from, last: Position{Start: -1}}

	if !w.linear { // on a circular sequence, start may exceed end
		w.where = p.Where() + "AND x.seq_region_start >= ? AND x.seq_region_start <= ? "
		w.to, w.high = math.MaxInt64-1, math.MaxInt64-1
		return w
	}

	w.low, w.high = first, min(max(from, first)+firstWidth, to)
	return w
}

func (w *window) done() bool { return w.low > w.to }

func (w *window) args() []any {
	if !w.linear {
		return append(w.place.Args(), w.low, w.high)
	}
	sequence, _, _, _, _ := w.place.Range()
	return []any{sequence, w.low, w.high, w.end}
}

// next advances the window after a query that returned n rows, ending with last.
func (w *window) next(n int, last Position) {
	width := max(w.high-w.low, 1)
	if n == Batch {
		width = max(2*(last.Start-w.low), 1)
		w.low, w.last = last.Start, last
	} else {
		if n < Batch/4 {
			width *= 4
		}
		w.low = w.high + 1
	}
	if w.linear {
		w.high = min(w.low+width, w.to)
	}
}
