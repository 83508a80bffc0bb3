package variation

import (
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
)

// KnownStructural is a named structural variant with its details.
type KnownStructural struct {
	ID                int64
	Name              string
	SourceDescription *string
	Class             string // a term of the Sequence Ontology, such as copy_number_variation
	Clinical          []string
	Failed            []string // reasons for which the variant failed Ensembl's checks
	Alias             *string
	Validation        string // such as "high quality"
	CopyNumber        int64  // 0: not known
	Study             *Study
	Mappings          []Mapping
	// Supporting lists the sample-level variants that are the evidence for this variant.
	Supporting []*KnownStructural
	// Unmapped is true if the variant or a supporting variant is on a sequence that the core database lacks.
	Unmapped bool
}

// Study is the study that reported a structural variant.
type Study struct{ Name, Description, URL *string }

const structuralColumns = `SELECT v.structural_variation_id, COALESCE(v.variation_name, ''), s.description,
	COALESCE(a.value, ''),
	COALESCE(v.clinical_significance, ''), v.alias, COALESCE(v.validation_status, ''), COALESCE(v.copy_number, 0),
	y.study_id, y.name, y.description, y.url
	FROM {structural_variation} v JOIN {source} s ON s.source_id = v.source_id
	LEFT JOIN {attrib} a ON a.attrib_id = v.class_attrib_id
	LEFT JOIN {study} y ON y.study_id = v.study_id `

// NamedStructural is like Named for structural variants. It does not find variants that are only supporting
// evidence.
func (r *Reader) NamedStructural(ctx context.Context, names []string) (map[string]*KnownStructural, error) {
	if r.fromFile() {
		return r.file().namedStructural(ctx, names)
	}

	asked := newNameSet(names, r.DB.Owner)
	out, all := map[string]*KnownStructural{}, map[int64]*KnownStructural{}
	err := eachStructural(ctx, r.DB, "WHERE v.variation_name IN (%s) AND v.is_evidence = 0", asked.keys,
		func(k *KnownStructural) {
			all[k.ID] = k
			for _, name := range asked.by[fold(k.Name)] {
				out[name] = k
			}
		})
	if err != nil || len(all) == 0 {
		return out, err
	}
	if err := r.supporting(ctx, keys(all), all); err != nil {
		return nil, err
	}
	if err := r.structuralDetails(ctx, all); err != nil {
		return nil, err
	}
	for _, k := range out {
		k.Unmapped = k.Unmapped || slices.ContainsFunc(k.Supporting, func(s *KnownStructural) bool { return s.Unmapped })
	}
	return out, nil
}

func eachStructural[T any](ctx context.Context, db *genomedb.Database, where string, values []T,
	use func(*KnownStructural)) error {
	return genomedb.EachOf(ctx, db, structuralColumns+where, nil, values, func(scan func(...any) error) error {
		k := &KnownStructural{}
		var study *int64
		var y Study
		var clinical string
		err := scan(&k.ID, &k.Name, &k.SourceDescription, &k.Class, &clinical, &k.Alias, &k.Validation, &k.CopyNumber,
			&study, &y.Name, &y.Description, &y.URL)
		if err != nil {
			return err
		}
		k.Clinical = sqltext.Split(clinical)
		if study != nil {
			k.Study = &y
		}
		use(k)
		return nil
	})
}

// supporting reads the evidence for variants, and adds it to all.
func (r *Reader) supporting(ctx context.Context, found []int64, all map[int64]*KnownStructural) error {
	type pair struct{ whole, part int64 }
	var pairs []pair
	parts := map[int64]*KnownStructural{}
	err := genomedb.EachOf(ctx, r.DB,
		`SELECT structural_variation_id, supporting_structural_variation_id FROM {structural_variation_association}
		WHERE structural_variation_id IN (%s) ORDER BY structural_variation_id, supporting_structural_variation_id`, nil,
		found,
		func(scan func(...any) error) error {
			var p pair
			err := scan(&p.whole, &p.part)
			pairs, parts[p.part] = append(pairs, p), nil
			return err
		})
	if err != nil {
		return err
	}
	err = eachStructural(ctx, r.DB, "WHERE v.structural_variation_id IN (%s)", keys(parts), func(k *KnownStructural) {
		if whole := all[k.ID]; whole != nil { // also requested by name
			k = whole
		}
		parts[k.ID], all[k.ID] = k, k
	})
	for _, p := range pairs {
		if part := parts[p.part]; part != nil {
			all[p.whole].Supporting = append(all[p.whole].Supporting, part)
		}
	}
	return err
}

// structuralDetails reads locations and failure reasons.
func (r *Reader) structuralDetails(ctx context.Context, all map[int64]*KnownStructural) error {
	err := genomedb.EachOf(ctx, r.DB, `SELECT f.structural_variation_id, d.description FROM {failed_structural_variation} f
		JOIN {failed_description} d ON d.failed_description_id = f.failed_description_id
		WHERE f.structural_variation_id IN (%s) ORDER BY f.failed_structural_variation_id`, nil, keys(all),
		func(scan func(...any) error) error {
			var id int64
			var why string
			err := scan(&id, &why)
			if k := all[id]; k != nil && !slices.Contains(k.Failed, why) {
				k.Failed = append(k.Failed, why)
			}
			return err
		})
	if err != nil {
		return err
	}

	type found struct {
		variant, sequence int64
		Mapping
	}
	var places []found // no query is open while sequences are looked up
	err = genomedb.EachOf(ctx, r.DB,
		`SELECT structural_variation_id, seq_region_id, structural_variation_feature_id, seq_region_start, seq_region_end,
		seq_region_strand FROM {structural_variation_feature} WHERE structural_variation_id IN (%s)
		ORDER BY structural_variation_feature_id`, nil, keys(all),
		func(scan func(...any) error) error {
			var f found
			err := scan(&f.variant, &f.sequence, &f.ID, &f.Start, &f.End, &f.Strand)
			places = append(places, f)
			return err
		})
	if err != nil {
		return err
	}

	for _, f := range places {
		k := all[f.variant]
		f.On, err = r.Assembly.Sequence(ctx, f.sequence)

		switch {
		case errors.Is(err, assembly.ErrNoSequence):
			k.Unmapped = true
		case err != nil:
			return err
		default:
			k.Mappings = append(k.Mappings, f.Mapping)
		}
	}
	return nil
}
