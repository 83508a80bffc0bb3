package database

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variantstore"
	"mirrornet/pkg/genome/reader/vcfstore"
)

// HasKnown reports whether the species has known variants.
func (s *shared) HasKnown() bool { return s.known != nil }

// Known implements [annotation.Source].
func (s *Source) Known(ctx context.Context, sequence string, start, end int) (list []annotation.Known, err error) {
	if s.known == nil {
		return nil, nil
	}
	if vcfstore.Holds(s.known) {
		return s.knownInVCF(ctx, sequence, start, end)
	}

	on, err := s.assembly.Find(ctx, sequence, nil)
	if on == nil || err != nil {
		return nil, err
	}
	at := assembly.Slice{On: on, Start: max(int64(min(start, end)), 1), End: min(int64(max(start, end)), on.Length)}
	if at.Start > at.End {
		return nil, nil
	}

	found, err := s.knownVariants(ctx, at)
	if len(found) == 0 || err != nil {
		return nil, err
	}

	list = make([]annotation.Known, len(found))
	for i := range found {
		list[i] = found[i].Known
	}
	return list, nil
}

// variant is a known variant with the fields needed during loading.
type variant struct {
	annotation.Known
	feature, id         int64 // primary keys
	cited, hasFrequency bool
	displayed           bool
}

// first returns the first base that v touches.
func (v *variant) first() int64 { return int64(min(v.Start, v.End)) }

// maxInsertionGap is the most by which a start exceeds its end. It is 1 for an insertion, and 2 if a patch moved it.
const maxInsertionGap = 2

// touches reports whether a variant overlaps an interval. An insertion includes its flanking bases.
func touches(start, end int64, at assembly.Slice) bool {
	return start <= end+maxInsertionGap && min(start, end) <= at.End && max(start, end) >= at.Start
}

// knownVariants returns the variants that touch an interval, sorted by their first base and feature ID.
func (s *shared) knownVariants(ctx context.Context, at assembly.Slice) (found []variant, err error) {
	l, err := genomedb.Derived(ctx, s.known, readLookups)
	if err != nil {
		return nil, err
	}

	if l.store.Features != nil {
		found, err = s.knownInStore(ctx, l, at)
	} else {
		found, err = s.knownInWindows(ctx, l, at)
	}
	if err != nil {
		return nil, err
	}

	slices.SortFunc(found, func(a, b variant) int {
		return cmp.Or(cmp.Compare(a.first(), b.first()), cmp.Compare(a.feature, b.feature))
	})

	startsBefore := len(found) > 0 && found[0].first() < at.Start-1
	if !startsBefore {
		return found, nil
	}

	// SQL finds no variant that is longer than the database states. Neither may a window or the store.
	longest, err := s.longestKnown(ctx, at.On)
	return slices.DeleteFunc(found, func(v variant) bool { return int64(v.Start) < at.Start-1-longest }), err
}

// knownInStore builds the variants that touch an interval, and no others.
func (s *shared) knownInStore(ctx context.Context, l *lookups, at assembly.Slice) (found []variant, err error) {
	err = l.store.Features.Overlapping(ctx, at.On.ID, at.Start, at.End+maxInsertionGap,
		func(row variantstore.Feature) (err error) {
			if !touches(row.Start, row.End, at) {
				return nil
			}

			v := newVariant(l, &row)
			if l.store.Failed != nil {
				v.Failed, err = l.store.Failed.Has(ctx, v.id)
			}

			found = append(found, v)
			return err
		})
	if err != nil {
		return nil, err
	}

	return found, s.addEvidence(ctx, l, at.On, found)
}

func newVariant(l *lookups, row *variantstore.Feature) variant {
	v := variant{feature: row.ID, id: row.VariantID, displayed: row.Displayed}
	v.Known = annotation.Known{Name: row.Name, Range: effect.Range{Start: int(row.Start), End: int(row.End)},
		Strand: row.Strand, Alleles: cleanAlleles(row.Alleles), Somatic: row.Somatic, MinorAllele: row.MinorAllele.String,
		MinorFrequency: row.MinorFrequency.Float64}

	if row.Clinical != "" {
		v.ClinicalSignificance = strings.Split(strings.ReplaceAll(row.Clinical, " ", "_"), ",")
	}

	for evidence := range strings.SplitSeq(row.Evidence, ",") {
		switch {
		case evidence == l.phenotype:
			v.Phenotype = true
		case evidence == l.cited:
			v.cited = true
		case slices.Contains(l.frequent, evidence):
			v.hasFrequency = len(l.populations) > 0
		}
	}
	return v
}

// longestKey is the cache key of longestKnown.
type longestKey struct{ sequence int64 }

// longestKnown returns the maximum length of a known variant on a sequence.
func (s *shared) longestKnown(ctx context.Context, on *assembly.Sequence) (int64, error) {
	return genomedb.Cached(ctx, s.known, longestKey{on.ID}, func(ctx context.Context) (int64, int64, error) {
		firstBase := assembly.Slice{On: on, Start: 1, End: 1, Strand: 1}
		places, err := s.assembly.Places(ctx, firstBase, s.known, "variation_feature")

		for _, p := range places {
			sequence, _, _, longest, stated := p.Range()
			if stated && sequence == on.ID {
				return longest, 0, nil
			}
		}
		return on.Length, 0, err
	})
}

// cleanAlleles replaces white space with underscores and removes empty alleles.
func cleanAlleles(alleles string) string {
	if strings.ContainsFunc(alleles, unicode.IsSpace) {
		alleles = strings.Join(strings.Fields(alleles), "_")
	}
	return strings.Replace(strings.TrimSuffix(alleles, "/"), "//", "/", 1)
}
