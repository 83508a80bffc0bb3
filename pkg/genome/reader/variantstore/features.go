package variantstore

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"slices"
)

// FeatureTable replaces variation_feature.
const FeatureTable = "variation_feature_blocks"

// Feature is a row of variation_feature: a variant at one location.
type Feature struct {
	ID, VariantID int64
	Sequence      int64 // seq_region_id
	Start, End    int64
	Strand        int
	Alleles       string
	Ancestral     sql.NullString
	Consequences  string // comma-separated terms
	Sets          string // comma-separated IDs
	Details
}

// The numbers of a feature.
const (
	featurePosition = iota
	featureExtent   // end minus start
	featureID
	featureVariantID
	featureStrand
	featureNumbers
)

// The texts of a feature.
const (
	allelesText = detailTexts + iota
	ancestralText
	consequencesText
	setsText
	featureTexts
)

var (
	featureLayout = layout{numbers: featureNumbers + detailNumbers, texts: featureTexts, sortedBy: featureID + 1,
		intervals: true, blockRows: 512}
	// pairLayout is that of an index: a key and a value.
	pairLayout = layout{numbers: 2, sortedBy: 2, blockRows: 512}
)

// positionKey returns a key that sorts by sequence and position. It clamps the position to 32 bits.
func positionKey(sequence, position int64) int64 {
	position = min(max(position, math.MinInt32), math.MaxInt32)
	return (sequence+math.MinInt32)<<32 + (position - math.MinInt32)
}

func validSequence(id int64) bool { return id >= 0 && id <= math.MaxUint32 }

func (f *Feature) write(r row) {
	r.numbers[featurePosition] = positionKey(f.Sequence, f.Start)
	r.numbers[featureExtent] = f.End - f.Start
	r.numbers[featureID] = f.ID
	r.numbers[featureVariantID] = f.VariantID
	r.numbers[featureStrand] = int64(f.Strand)

	r.texts[allelesText] = present(f.Alleles)
	r.texts[ancestralText] = f.Ancestral
	r.texts[consequencesText] = present(f.Consequences)
	r.texts[setsText] = present(f.Sets)

	f.Details.write(r)
}

func readFeature(b *block, row int) Feature {
	key := b.numbers[featurePosition].at(row)
	start := key&math.MaxUint32 + math.MinInt32

	return Feature{
		ID:           b.numbers[featureID].at(row),
		VariantID:    b.numbers[featureVariantID].at(row),
		Sequence:     key>>32 - math.MinInt32,
		Start:        start,
		End:          start + b.numbers[featureExtent].at(row),
		Strand:       int(b.numbers[featureStrand].at(row)),
		Alleles:      b.texts[allelesText].at(row).String,
		Ancestral:    b.texts[ancestralText].at(row),
		Consequences: b.texts[consequencesText].at(row).String,
		Sets:         b.texts[setsText].at(row).String,
		Details:      readDetails(b, row),
	}
}

// Features reads the features of one database. It is safe for concurrent use.
type Features struct{ byPosition, rowsByVariant, lowest tree }

// Overlapping calls each for the features that start at or before to, and start or end at or after from. They are
// sorted by start, end and ID. No query is open during a call.
func (store *Features) Overlapping(ctx context.Context, sequence, from, to int64, each func(Feature) error) error {
	if !validSequence(sequence) || from > math.MaxInt32 || to < math.MinInt32 {
		return nil
	}

	low, high := positionKey(sequence, from), positionKey(sequence, to)
	return store.byPosition.search(ctx, low, high, func(leaf *block, row int) error {
		return each(readFeature(leaf, row))
	})
}

// CountDisplayed counts the displayed germline features that neither start before from nor end after to. It reads only
// their positions and flags.
func (store *Features) CountDisplayed(ctx context.Context, sequence, from, to int64) (count int, err error) {
	if !validSequence(sequence) {
		return 0, nil
	}

	low, high := positionKey(sequence, from), positionKey(sequence, to)
	// An insertion may start after to.
	err = store.byPosition.search(ctx, low, high+1, func(leaf *block, row int) error {
		start := leaf.numbers[featurePosition].at(row)
		within := start >= low && start+leaf.numbers[featureExtent].at(row) <= high

		if within && isDisplayedGermline(leaf, row) {
			count++
		}
		return nil
	})
	return count, err
}

// OfVariant returns the features of a variant, sorted by ID.
func (store *Features) OfVariant(ctx context.Context, variantID int64) ([]Feature, error) {
	numbers, err := store.rowsByVariant.values(ctx, variantID)
	if err != nil {
		return nil, err
	}

	features := make([]Feature, len(numbers))
	for i, number := range numbers {
		leaf, row, err := store.byPosition.row(ctx, number)
		if err != nil {
			return nil, err
		}
		features[i] = readFeature(leaf, row)
	}

	slices.SortFunc(features, func(a, b Feature) int { return cmp.Compare(a.ID, b.ID) })
	return features, nil
}

// First returns the feature with the lowest ID, or the zero Feature if there is none.
func (store *Features) First(ctx context.Context) (f Feature, err error) {
	err = store.lowest.search(ctx, math.MinInt64, math.MaxInt64, func(leaf *block, row int) error {
		f = readFeature(leaf, row)
		return nil
	})
	return f, err
}

// FeatureWriter writes [FeatureTable] from features in any order.
type FeatureWriter struct {
	features, ids, rowsByVariant *sortedRows

	row         row
	count       int64
	lowest      Feature
	lastID      int64
	idsUnsorted bool
}

// NewFeatureWriter returns an empty FeatureWriter. The caller closes it.
func NewFeatureWriter(newSorter NewSorter) *FeatureWriter {
	return &FeatureWriter{
		features:      newSortedRows(featureLayout, newSorter()),
		ids:           newSortedRows(idLayout, newSorter()),
		rowsByVariant: newSortedRows(pairLayout, newSorter()),
		row:           newRow(featureLayout),
	}
}

// Add adds a feature.
func (w *FeatureWriter) Add(f *Feature) error {
	if !validSequence(f.Sequence) {
		return fmt.Errorf("variation_feature_id %d: seq_region_id is %d, and must be from 0 to %d", f.ID, f.Sequence,
			uint32(math.MaxUint32))
	}
	if min(f.Start, f.End) < math.MinInt32 || max(f.Start, f.End) > math.MaxInt32 {
		return fmt.Errorf("variation_feature_id %d: seq_region_start is %d and seq_region_end is %d, and both must "+
			"be from %d to %d", f.ID, f.Start, f.End, math.MinInt32, math.MaxInt32)
	}

	if w.count == 0 || f.ID < w.lowest.ID {
		w.lowest = *f
	}
	if w.count > 0 && f.ID <= w.lastID {
		w.idsUnsorted = true
	}
	w.lastID = f.ID
	w.count++

	f.write(w.row)
	if err := w.ids.add(row{numbers: w.row.numbers[featureID : featureID+1]}); err != nil {
		return err
	}
	return w.features.add(w.row)
}

// Finish writes the table. If an ID repeats, it returns a [*RepeatedIDError].
func (w *FeatureWriter) Finish(ctx context.Context, output Output) error {
	if err := w.checkIDs(ctx); err != nil {
		return err
	}

	out := newStreamWriter(output)
	pair := newRow(pairLayout)
	number := int64(0)
	err := w.features.writeTree(ctx, out, featureLayout, func(r row) error {
		pair.numbers[0], pair.numbers[1] = r.numbers[featureVariantID], number
		number++
		return w.rowsByVariant.add(pair)
	})
	if err != nil {
		return err
	}

	if err := w.rowsByVariant.writeTree(ctx, out, pairLayout, nil); err != nil {
		return err
	}
	if err := w.writeLowest(out); err != nil {
		return err
	}
	return out.finish()
}

func (w *FeatureWriter) checkIDs(ctx context.Context) error {
	if w.idsUnsorted {
		return w.ids.drain(ctx, uniqueKeys())
	}
	return w.ids.sorter.Close()
}

func (w *FeatureWriter) writeLowest(out *streamWriter) error {
	tree := newTreeWriter(out, featureLayout)

	if w.count > 0 {
		w.lowest.write(w.row)
		if err := tree.add(w.row); err != nil {
			return err
		}
	}
	return tree.finish()
}

// Close frees the sorters.
func (w *FeatureWriter) Close() error {
	return errors.Join(w.features.sorter.Close(), w.ids.sorter.Close(), w.rowsByVariant.sorter.Close())
}
