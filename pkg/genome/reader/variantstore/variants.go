package variantstore

import (
	"context"
	"database/sql"
	"errors"
	"slices"
)

// VariantTable replaces variation.
const VariantTable = "variation_blocks"

// Variant is a row of variation.
type Variant struct {
	ID         int64
	MinorCount sql.NullInt64
	Details
}

// The numbers of a variant.
const (
	variantID = iota
	variantMinorCount
	variantNumbers
)

var (
	variantLayout = layout{numbers: variantNumbers + detailNumbers, texts: detailTexts, sortedBy: 1, blockRows: 256}
	// nameLayout is pairLayout with the name's prefix, which tells a repeated name from two names with one key.
	nameLayout = layout{numbers: 2, texts: 1, sortedBy: 2}
)

// nameKey returns the key of a name in lower case: the FNV-1a hash of its prefix, plus its number. Names of one series
// get neighbouring keys, which need few bits.
func nameKey(prefix string, number int64) int64 {
	hash := uint64(14695981039346656037)
	for i := range len(prefix) {
		hash = (hash ^ uint64(prefix[i])) * 1099511628211
	}
	return int64(hash) + number
}

// lowerASCII folds case as SQLite's NOCASE does.
func lowerASCII(name string) string {
	var lower []byte
	for i := range len(name) {
		if name[i] < 'A' || name[i] > 'Z' {
			continue
		}

		if lower == nil {
			lower = []byte(name)
		}
		lower[i] += 'a' - 'A'
	}

	if lower == nil {
		return name
	}
	return string(lower)
}

// Variants reads the variants of one database. It is safe for concurrent use.
type Variants struct{ byID, idsByName tree }

// WithID returns the variant that has an ID, or nil.
func (store *Variants) WithID(ctx context.Context, id int64) (v *Variant, err error) {
	err = store.byID.search(ctx, id, id, func(leaf *block, row int) error {
		v = &Variant{ID: id, MinorCount: unpackNullable(leaf.numbers[variantMinorCount].at(row)),
			Details: readDetails(leaf, row)}
		return nil
	})
	return v, err
}

// Named returns the variants that have a name, ignoring case. They are sorted by ID.
func (store *Variants) Named(ctx context.Context, name string) (found []*Variant, err error) {
	name = lowerASCII(name)
	candidates, err := store.idsByName.values(ctx, nameKey(splitName(name)))
	if err != nil {
		return nil, err
	}

	for _, id := range candidates {
		v, err := store.WithID(ctx, id)
		if err != nil {
			return nil, err
		}
		if v != nil && lowerASCII(v.Name) == name {
			found = append(found, v)
		}
	}
	return found, nil
}

// ErrRepeatedName reports that two variants have a name that must be unique.
var ErrRepeatedName = errors.New("rows repeat a name")

// VariantWriter writes [VariantTable] from variants in any order.
type VariantWriter struct {
	variants, names *sortedRows
	uniqueNames     bool
	row, nameRow    row
}

// NewVariantWriter returns an empty VariantWriter. The caller closes it.
func NewVariantWriter(newSorter NewSorter, uniqueNames bool) *VariantWriter {
	return &VariantWriter{
		variants:    newSortedRows(variantLayout, newSorter()),
		names:       newSortedRows(nameLayout, newSorter()),
		uniqueNames: uniqueNames,
		row:         newRow(variantLayout),
		nameRow:     newRow(nameLayout),
	}
}

// Add adds a variant. hasName is false if its name is NULL.
func (w *VariantWriter) Add(v *Variant, hasName bool) error {
	w.row.numbers[variantID] = v.ID
	w.row.numbers[variantMinorCount] = packNullable(v.MinorCount)
	v.Details.write(w.row)

	err := w.variants.add(w.row)
	if err != nil || !hasName {
		return err
	}

	prefix, number := splitName(lowerASCII(v.Name))
	w.nameRow.numbers[0], w.nameRow.numbers[1] = nameKey(prefix, number), v.ID
	w.nameRow.texts[0] = present(prefix)
	return w.names.add(w.nameRow)
}

// Finish writes the table. It returns a [*RepeatedIDError] if an ID repeats, and ErrRepeatedName if a name does that
// must be unique.
func (w *VariantWriter) Finish(ctx context.Context, output Output) error {
	out := newStreamWriter(output)
	if err := w.variants.writeTree(ctx, out, variantLayout, uniqueKeys()); err != nil {
		return err
	}

	var check func(row) error
	if w.uniqueNames {
		check = uniqueNames()
	}
	if err := w.names.writeTree(ctx, out, pairLayout, check); err != nil {
		return err
	}
	return out.finish()
}

// uniqueNames returns a check of sorted rows of nameLayout.
func uniqueNames() func(row) error {
	var key int64
	var prefixes []string // of the names with that key

	return func(r row) error {
		if r.numbers[0] != key {
			key, prefixes = r.numbers[0], prefixes[:0]
		}
		if slices.Contains(prefixes, r.texts[0].String) {
			return ErrRepeatedName
		}

		prefixes = append(prefixes, r.texts[0].String)
		return nil
	}
}

// Close frees the sorters.
func (w *VariantWriter) Close() error {
	return errors.Join(w.variants.sorter.Close(), w.names.sorter.Close())
}
