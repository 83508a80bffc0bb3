package variation

// This file reads the rows of variation and variation_feature: from package variantstore in a data folder, and with SQL
// elsewhere.

import (
	"context"
	"math"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scan"
	"mirrornet/pkg/genome/reader/variantstore"
	"mirrornet/pkg/util/lists"
)

// variantsNamed returns the variants that have one of the names, ignoring case.
func (r *Reader) variantsNamed(ctx context.Context, names []string) (list []*variantstore.Variant, err error) {
	store, err := variantstore.Of(ctx, r.DB)
	if err != nil {
		return nil, err
	}
	if store.Variants == nil {
		return selectVariants(ctx, r.DB, "name", names)
	}

	for _, name := range names {
		found, err := store.Variants.Named(ctx, name)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	return list, nil
}

// variantsWithIDs skips unknown IDs.
func (r *Reader) variantsWithIDs(ctx context.Context, ids []int64) (list []*variantstore.Variant, err error) {
	store, err := variantstore.Of(ctx, r.DB)
	if err != nil {
		return nil, err
	}
	if store.Variants == nil {
		return selectVariants(ctx, r.DB, "variation_id", ids)
	}

	for _, id := range ids {
		v, err := store.Variants.WithID(ctx, id)
		if err != nil {
			return nil, err
		}
		if v != nil {
			list = append(list, v)
		}
	}
	return list, nil
}

func selectVariants[T int64 | string](ctx context.Context, db *genomedb.Database, column string,
	values []T) (list []*variantstore.Variant, err error) {
	query := `SELECT variation_id, COALESCE(name, ''), source_id, COALESCE(class_attrib_id, 0), somatic,
		COALESCE(display, 0) = 1, minor_allele, minor_allele_freq, minor_allele_count,
		COALESCE(clinical_significance, ''), COALESCE(evidence_attribs, '')
		FROM {variation} WHERE ` + column + ` IN (%s)`

	err = genomedb.EachOf(ctx, db, query, nil, values, func(scan func(...any) error) error {
		v := &variantstore.Variant{}
		list = append(list, v)
		return scan(&v.ID, &v.Name, &v.Source, &v.Class, &v.Somatic, &v.Displayed, &v.MinorAllele, &v.MinorFrequency,
			&v.MinorCount, &v.Clinical, &v.Evidence)
	})
	return list, err
}

// featuresOf returns the locations of variants, with the fields of a [Mapping] and Displayed. Those of one variant are
// sorted by ID.
func (r *Reader) featuresOf(ctx context.Context, variantIDs []int64) (list []variantstore.Feature, err error) {
	store, err := variantstore.Of(ctx, r.DB)
	if err != nil {
		return nil, err
	}
	if store.Features == nil {
		return selectFeaturesOf(ctx, r.DB, variantIDs)
	}

	for _, id := range variantIDs {
		found, err := store.Features.OfVariant(ctx, id)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	return list, nil
}

func selectFeaturesOf(ctx context.Context, db *genomedb.Database, variantIDs []int64) (list []variantstore.Feature,
	err error) {
	const query = `SELECT variation_feature_id, variation_id, seq_region_id, seq_region_start, seq_region_end,
		seq_region_strand, COALESCE(allele_string, ''), ancestral_allele, COALESCE(consequence_types, ''),
		COALESCE(class_attrib_id, 0), COALESCE(display, 0) = 1
		FROM {variation_feature} WHERE variation_id IN (%s) ORDER BY variation_feature_id`

	var f variantstore.Feature
	err = genomedb.EachOf(ctx, db, query, nil, variantIDs, func(scan func(...any) error) error {
		err := scan(&f.ID, &f.VariantID, &f.Sequence, &f.Start, &f.End, &f.Strand, &f.Alleles, &f.Ancestral,
			&f.Consequences, &f.Class, &f.Displayed)
		list = append(list, f)
		return err
	})
	return list, err
}

// locatedFeature is a feature that was found on a slice. It has the fields of a [Variant] and a [Site].
type locatedFeature struct {
	variantstore.Feature
	at     assembly.Located
	source string
}

// eachFeature calls each for the germline or somatic features on a slice. It omits those of an unknown source. The
// argument is valid only during the call, and no query is open.
func (r *Reader) eachFeature(ctx context.Context, s assembly.Slice, somatic bool,
	each func(*locatedFeature) error) error {
	store, err := variantstore.Of(ctx, r.DB)
	if err != nil {
		return err
	}
	names, err := vocabularyOf(ctx, r.DB)
	if err != nil {
		return err
	}
	places, err := r.Assembly.Places(ctx, s, r.DB, "variation_feature")
	if err != nil {
		return err
	}

	var found locatedFeature
	for _, p := range places {
		locate := func(f variantstore.Feature) error {
			from, hasSource := names.sources[f.Source]
			at, onSlice := p.Carry(f.Start, f.End, f.Strand)
			if !hasSource || !onSlice || f.Somatic != somatic {
				return nil
			}

			at.Start = correctedStart(at.Start, at.End)
			found = locatedFeature{f, at, from.name}
			return each(&found)
		}

		if store.Features != nil {
			err = searchPlace(ctx, store.Features, p, locate)
		} else {
			err = selectPlace(ctx, r.DB, p, somatic, locate)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// searchPlace finds the same features as selectPlace, both germline and somatic.
func searchPlace(ctx context.Context, features *variantstore.Features, p *assembly.Place,
	each func(variantstore.Feature) error) error {
	sequence, from, to, longest, bounded := p.Range()

	if !p.Linear() {
		return features.Overlapping(ctx, sequence, 0, math.MaxInt64, func(f variantstore.Feature) error {
			if f.Start < 0 || !overlapsOnCircle(f.Start, f.End, from, to) {
				return nil
			}
			return each(f)
		})
	}

	leastStart := int64(0)
	if bounded {
		leastStart = max(from-longest, 0)
	}
	return features.Overlapping(ctx, sequence, from, to, func(f variantstore.Feature) error {
		if f.Start < leastStart || f.End < from {
			return nil
		}
		return each(f)
	})
}

// overlapsOnCircle is the condition of [assembly.Place.Where] on a circular sequence. An interval crosses the origin if
// its start exceeds its end.
func overlapsOnCircle(start, end, from, to int64) bool {
	featureCrosses, placeCrosses := start > end, from > to

	switch {
	case featureCrosses && placeCrosses:
		return true
	case featureCrosses || placeCrosses:
		return start <= to || end >= from
	}
	return start <= to && end >= from
}

func selectPlace(ctx context.Context, db *genomedb.Database, p *assembly.Place, somatic bool,
	each func(variantstore.Feature) error) error {
	q := scan.Query{Key: "variation_feature_id", More: "AND x.somatic = ?", Args: []any{0},
		Select: `SELECT x.variation_feature_id, x.variation_id, x.seq_region_start, x.seq_region_end, x.seq_region_strand,
		COALESCE(x.variation_name, ''), x.source_id, COALESCE(x.allele_string, ''), COALESCE(x.consequence_types, ''),
		COALESCE(x.clinical_significance, ''), x.minor_allele, x.minor_allele_freq, COALESCE(x.variation_set_id, ''),
		COALESCE(x.display, 0) = 1 FROM {variation_feature} x WHERE `}
	if somatic {
		q.Args = []any{1}
	}

	read := func(scanRow func(...any) error) (*variantstore.Feature, scan.Position, bool, error) {
		f := &variantstore.Feature{Somatic: somatic}
		err := scanRow(&f.ID, &f.VariantID, &f.Start, &f.End, &f.Strand, &f.Name, &f.Source, &f.Alleles, &f.Consequences,
			&f.Clinical, &f.MinorAllele, &f.MinorFrequency, &f.Sets, &f.Displayed)
		return f, scan.Position{Start: f.Start, End: f.End, Key: f.ID}, true, err
	}

	return scan.Rows(ctx, db, p, q, read, func(batch []*variantstore.Feature) error {
		return lists.Each(batch, func(f *variantstore.Feature) error { return each(*f) })
	})
}
