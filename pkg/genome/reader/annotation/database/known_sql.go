package database

import (
	"context"
	"unsafe"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variantstore"
)

// The table variation_feature is read and cached in windows. A wide window serves many lookups where variants are rare.
// The human genome has one at every third base, and there a narrow window saves a thousand rows for each lookup.
const (
	wideWindow   = 4096
	narrowWindow = 8
	// denseRows is the number of variants above which a wide window is read in narrow ones.
	denseRows = 32
	// maxNarrowSearch is the longest interval that is read in narrow windows.
	maxNarrowSearch = 16 * narrowWindow
)

// knownWindow is the cache key of the variants that touch a window.
type knownWindow struct{ sequence, start, end int64 }

// denseKey is the cache key of isDense.
type denseKey knownWindow

// windowAt returns the window of a given width that contains a position.
func windowAt(on *assembly.Sequence, position, width int64) knownWindow {
	start := (position-1)/width*width + 1
	return knownWindow{on.ID, start, start + width - 1}
}

// knownInWindows returns the variants that touch an interval.
func (s *shared) knownInWindows(ctx context.Context, l *lookups, at assembly.Slice) (found []variant, err error) {
	width, err := s.windowWidth(ctx, at)
	if err != nil {
		return nil, err
	}

	for position := at.Start; position <= at.End; {
		w := windowAt(at.On, position, width)
		all, err := genomedb.Cached(ctx, s.known, w, func(ctx context.Context) ([]variant, int64, error) {
			return s.readWindow(ctx, l, assembly.Slice{On: at.On, Start: w.start, End: w.end})
		})
		if err != nil {
			return nil, err
		}

		for i := range all {
			v := &all[i]
			foundEarlier := position > at.Start && v.first() < w.start
			if !foundEarlier && touches(int64(v.Start), int64(v.End), at) {
				found = append(found, *v)
			}
		}
		position = w.end + 1
	}
	return found, nil
}

func (s *shared) windowWidth(ctx context.Context, at assembly.Slice) (int64, error) {
	if at.End-at.Start >= maxNarrowSearch {
		return wideWindow, nil
	}

	for _, position := range []int64{at.Start, at.End} {
		crowded, err := s.isDense(ctx, windowAt(at.On, position, wideWindow))
		if crowded || err != nil {
			return narrowWindow, err
		}
	}
	return wideWindow, nil
}

// isDense reports whether more than denseRows variants start in a window. It reads only the index.
func (s *shared) isDense(ctx context.Context, w knownWindow) (bool, error) {
	const query = `SELECT 1 FROM {variation_feature}
		WHERE seq_region_id = ? AND seq_region_start >= ? AND seq_region_start <= ? LIMIT 1 OFFSET ?`

	return genomedb.Cached(ctx, s.known, denseKey(w), func(ctx context.Context) (crowded bool, size int64, err error) {
		err = s.known.Each(ctx, query, []any{w.sequence, w.start, w.end, denseRows}, func(func(...any) error) error {
			crowded = true
			return nil
		})
		return crowded, 0, err
	})
}

// readWindow returns the variants that touch a window, and their size in bytes.
func (s *shared) readWindow(ctx context.Context, l *lookups, at assembly.Slice) (all []variant, size int64, err error) {
	longest, err := s.longestKnown(ctx, at.On)
	if err != nil {
		return nil, 0, err
	}

	query := `SELECT x.variation_feature_id, x.variation_id, COALESCE(x.variation_name, ''), x.seq_region_start,
		x.seq_region_end, x.seq_region_strand, COALESCE(x.allele_string, ''), x.somatic, x.minor_allele,
		x.minor_allele_freq, COALESCE(x.clinical_significance, ''), COALESCE(x.evidence_attribs, ''),
		COALESCE(x.display, 0) = 1, ` + l.failed + `
		FROM {variation_feature} x
		WHERE x.seq_region_id = ? AND x.seq_region_start >= ? AND x.seq_region_start <= ? AND x.seq_region_end >= ?`
	args := []any{at.On.ID, at.Start - 1 - longest, at.End + maxInsertionGap, at.Start - maxInsertionGap}

	var row variantstore.Feature
	var failed bool
	err = s.known.Each(ctx, query, args, func(scan func(...any) error) error {
		err := scan(&row.ID, &row.VariantID, &row.Name, &row.Start, &row.End, &row.Strand, &row.Alleles, &row.Somatic,
			&row.MinorAllele, &row.MinorFrequency, &row.Clinical, &row.Evidence, &row.Displayed, &failed)
		if err != nil || !touches(row.Start, row.End, at) {
			return err
		}

		v := newVariant(l, &row)
		v.Failed = failed
		all = append(all, v)
		return nil
	})
	if err != nil {
		return nil, 0, err
	}

	err = s.addEvidence(ctx, l, at.On, all)
	return all, sizeOfVariants(all), err
}

func sizeOfVariants(all []variant) int64 {
	const textBytes = 32 // a short string and its header

	size := cap(all) * int(unsafe.Sizeof(variant{}))
	for i := range all {
		k := &all[i].Known
		size += textBytes + len(k.Name) + len(k.Alleles) + len(k.ClinicalByAllele) + len(k.ClinicalImpact)
		size += textBytes * (cap(k.PubMed) + cap(k.ClinicalSignificance))
		size += cap(k.Frequencies) * int(unsafe.Sizeof(annotation.Frequency{}))
	}
	return int64(size)
}
