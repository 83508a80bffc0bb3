package track

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Track reads the features of one database on one slice.
type Track struct {
	DB       *genomedb.Database
	Assembly *assembly.Assembly // of the slice
	Slice    assembly.Slice
	Words    *Words // of DB
}

// Open returns the track of a database on a slice of the assembly a.
func Open(ctx context.Context, db *genomedb.Database, a *assembly.Assembly, s assembly.Slice) (*Track, error) {
	w, err := wordsOf(ctx, db)
	if err != nil {
		return nil, err
	}
	return &Track{DB: db, Assembly: a, Slice: s, Words: w}, nil
}

// On is a feature with its location.
type On[T any] struct {
	Feature T
	assembly.Located
	place *assembly.Place
}

// Filter narrows genes and transcripts.
type Filter struct {
	Logic    string   // logic_name; "" is any
	Source   *string  // nil is any
	Biotypes []string // nil is any
}

// predicate compiles the filter to a predicate. If the logic name is unknown, ok is false.
func (f Filter) predicate(w *Words) (passes func(analysis int64, source, biotype string) bool, ok bool) {
	var wanted int64
	if f.Logic != "" {
		wanted, ok = w.AnalysisID(f.Logic)
		if !ok {
			return nil, false
		}
	}
	if f.Logic == "" && f.Source == nil && f.Biotypes == nil {
		return func(int64, string, string) bool { return true }, true
	}
	return func(analysis int64, source, biotype string) bool {
		ofAnalysis := f.Logic == "" || analysis == wanted
		ofSource := f.Source == nil || same(source, *f.Source)
		ofBiotype := f.Biotypes == nil || slices.ContainsFunc(f.Biotypes, func(b string) bool { return same(b, biotype) })
		return ofAnalysis && ofSource && ofBiotype
	}, true
}

// same compares text as the databases do, ignoring case and trailing spaces.
func same(a, b string) bool {
	return strings.EqualFold(strings.TrimRight(a, " "), strings.TrimRight(b, " "))
}

// binned reads rows through the bin cache. The rows of each place are sorted by ID.
func binned[T spanned](ctx context.Context, t *Track, table string, id func(T) int64, strand func(T) int,
	load func(context.Context, condition) ([]T, error), wanted func(T) bool) ([]On[T], error) {
	places, err := t.Assembly.Places(ctx, t.Slice, t.DB, table)
	if err != nil {
		return nil, err
	}
	var out []On[T]
	for _, p := range places {
		rows, err := rowsOn(ctx, t.DB, p, load)
		if err != nil {
			return nil, err
		}
		from := len(out)
		out = slices.Grow(out, len(rows))
		for _, r := range rows {
			if !wanted(r) {
				continue
			}
			start, end := r.span()
			if at, ok := p.Carry(start, end, strand(r)); ok {
				out = append(out, On[T]{r, at, p})
			}
		}
		slices.SortFunc(out[from:], func(a, b On[T]) int { return cmp.Compare(id(a.Feature), id(b.Feature)) })
	}
	return out, nil
}

// each runs a query for each place that can hold rows of table. text ends with WHERE, and more follows the
// place's condition. read scans a row and its location.
func each[T any](ctx context.Context, t *Track, table, text, more string, args []any,
	read func(scan func(...any) error) (T, assembly.Located, error)) ([]On[T], error) {
	places, err := t.Assembly.Places(ctx, t.Slice, t.DB, table)
	if err != nil {
		return nil, err
	}
	var out []On[T]
	for _, p := range places {
		err := t.DB.Each(ctx, text+p.Where()+more, append(p.Args(), args...), func(scan func(...any) error) error {
			row, at, err := read(scan)
			if err != nil {
				return err
			}
			if at, ok := p.Carry(at.Start, at.End, at.Strand); ok {
				out = append(out, On[T]{row, at, p})
			}
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// placeholders are n placeholders.
func placeholders(n int) string { return "?" + strings.Repeat(",?", n-1) }
