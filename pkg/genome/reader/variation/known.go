package variation

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/sqltext"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variantstore"
	"mirrornet/pkg/util/lists"
)

// Known is a named variant with its details and all its locations.
type Known struct {
	ID                int64
	Name              string
	Source            string
	SourceDescription *string
	Somatic           bool
	Class             string // Sequence Ontology term, such as SNV; may be empty
	Synonyms          []Synonym
	Clinical          []string // clinical significance
	Evidence          []string
	Failed            []string // reasons for which the variant failed Ensembl's checks
	// MinorAllele is the second most frequent allele. MinorAllele, Frequency and Count are nil if unknown.
	MinorAllele *string
	Frequency   *float64
	Count       *int64
	Mappings    []Mapping // by variation_feature_id
	// Unmapped is true if one of the variant's locations is on a sequence that the core database lacks.
	Unmapped bool
	// Frequencies are those that the records of VCF files state. See [Reader.AlleleFrequencies] for a database's.
	Frequencies []Frequency
}

// Synonym is another name of a variant, or a former one.
type Synonym struct{ Name, Source string }

// Mapping is a location of a variant.
type Mapping struct {
	ID int64 // variation_feature_id; of a structural variant, structural_variation_feature_id
	On *assembly.Sequence
	// Start is one more than End for an insertion.
	Start, End int64
	Strand     int
	// Alleles is slash-separated, with the reference allele first. It is empty for a structural variant.
	Alleles      string
	Ancestral    *string // nil: not known
	Consequences string  // comma-separated terms
	Class        string  // overrides Known.Class if set
}

// Consequence returns the most severe consequence of all locations, or "" if the variant has no location.
func (k *Known) Consequence() string {
	if len(k.Mappings) == 0 {
		return ""
	}
	most := ""
	for _, m := range k.Mappings {
		if c := MostSevere(m.Consequences); worse(c, most) {
			most = c
		}
	}
	return most
}

// Named finds variants by name, synonym, former name or submission ID (ss1234), ignoring case and surrounding
// spaces. The result is keyed by requested name and omits unknown names. It includes variants that failed
// Ensembl's checks.
func (r *Reader) Named(ctx context.Context, names []string) (map[string]*Known, error) {
	if r.fromFile() {
		return r.file().named(ctx, names, ShortSites)
	}

	asked := newNameSet(names, r.DB.Owner)
	variants, err := r.variantsNamed(ctx, asked.keys)
	if err != nil {
		return nil, err
	}
	byID, err := r.describe(ctx, variants)
	if err != nil {
		return nil, err
	}

	ids := map[string]int64{} // by key
	for _, v := range variants {
		if byID[v.ID] != nil {
			ids[fold(v.Name)] = v.ID
		}
	}
	if err := r.formerNames(ctx, asked, ids); err != nil {
		return nil, err
	}

	var renamed []int64
	for _, id := range ids {
		if byID[id] == nil {
			renamed = append(renamed, id)
		}
	}
	more, err := r.knownByID(ctx, renamed)
	if err != nil {
		return nil, err
	}
	maps.Copy(byID, more)

	out := map[string]*Known{}
	for key, id := range ids {
		for _, name := range asked.by[key] {
			if k := byID[id]; k != nil {
				out[name] = k
			}
		}
	}
	return out, nil
}

// formerNames resolves synonyms and submission IDs, and adds them to ids.
func (r *Reader) formerNames(ctx context.Context, asked nameSet, ids map[string]int64) error {
	add := func(key string, id int64) {
		if _, ok := ids[key]; !ok {
			ids[key] = id
		}
	}

	err := genomedb.EachOf(ctx, r.DB,
		"SELECT name, variation_id FROM {variation_synonym} WHERE name IN (%s) ORDER BY source_id, variation_id", nil,
		asked.unresolved(ids), func(scan func(...any) error) error {
			var name string
			var id int64
			err := scan(&name, &id)
			add(fold(name), id)
			return err
		})
	if err != nil {
		return err
	}

	var submissions []int64
	for _, name := range asked.unresolved(ids) {
		if number, ok := strings.CutPrefix(name, "ss"); ok {
			if n, err := strconv.ParseUint(number, 10, 32); err == nil {
				submissions = append(submissions, int64(n))
			}
		}
	}

	return genomedb.EachOf(ctx, r.DB,
		"SELECT subsnp_id, variation_id FROM {allele} WHERE subsnp_id IN (%s) ORDER BY variation_id", nil,
		submissions, func(scan func(...any) error) error {
			var number, id int64
			err := scan(&number, &id)
			add("ss"+strconv.FormatInt(number, 10), id)
			return err
		})
}

// WithIDs reads variants by database ID. It skips unknown IDs.
func (r *Reader) WithIDs(ctx context.Context, ids []int64) ([]*Known, error) {
	if r.fromFile() {
		return r.file().withIDs(ctx, ids)
	}

	byID, err := r.knownByID(ctx, slices.Clone(ids))

	var list []*Known
	for _, id := range ids {
		if k := byID[id]; k != nil {
			list = append(list, k)
		}
	}
	return list, err
}

// knownByID reads variants with all their details. It sorts ids.
func (r *Reader) knownByID(ctx context.Context, ids []int64) (map[int64]*Known, error) {
	variants, err := r.variantsWithIDs(ctx, lists.SortedSet(ids))
	if err != nil {
		return nil, err
	}
	return r.describe(ctx, variants)
}

// describe adds their details to variants, and returns them by ID. It omits those of an unknown source.
func (r *Reader) describe(ctx context.Context, variants []*variantstore.Variant) (map[int64]*Known, error) {
	byID := make(map[int64]*Known, len(variants))
	if len(variants) == 0 {
		return byID, nil
	}

	names, err := vocabularyOf(ctx, r.DB)
	if err != nil {
		return nil, err
	}

	for _, v := range variants {
		from, ok := names.sources[v.Source]
		if !ok {
			continue
		}

		byID[v.ID] = &Known{ID: v.ID, Name: v.Name, Source: from.name, Somatic: v.Somatic,
			Class: names.attributes[v.Class], Clinical: sqltext.Split(v.Clinical), Evidence: names.evidence(v.Evidence),
			SourceDescription: optional(from.description.String, from.description.Valid),
			MinorAllele:       optional(v.MinorAllele.String, v.MinorAllele.Valid),
			Frequency:         optional(v.MinorFrequency.Float64, v.MinorFrequency.Valid),
			Count:             optional(v.MinorCount.Int64, v.MinorCount.Valid)}
	}

	ids := keys(byID)
	if err := r.addSynonyms(ctx, ids, byID); err != nil {
		return nil, err
	}
	if err := r.addFailures(ctx, ids, byID); err != nil {
		return nil, err
	}
	return byID, r.addMappings(ctx, names, ids, byID)
}

func (r *Reader) addSynonyms(ctx context.Context, ids []int64, byID map[int64]*Known) error {
	return genomedb.EachOf(ctx, r.DB,
		`SELECT y.variation_id, y.name, s.name FROM {variation_synonym} y JOIN {source} s ON s.source_id = y.source_id
		WHERE y.variation_id IN (%s) ORDER BY y.variation_synonym_id DESC`, nil, ids, func(scan func(...any) error) error {
			var id int64
			var name *string
			var y Synonym
			if err := scan(&id, &name, &y.Source); err != nil || name == nil {
				return err
			}
			y.Name = *name
			byID[id].Synonyms = append(byID[id].Synonyms, y)
			return nil
		})
}

func (r *Reader) addFailures(ctx context.Context, ids []int64, byID map[int64]*Known) error {
	return genomedb.EachOf(ctx, r.DB, `SELECT f.variation_id, d.description FROM {failed_variation} f
		JOIN {failed_description} d ON d.failed_description_id = f.failed_description_id
		WHERE f.variation_id IN (%s) ORDER BY f.failed_variation_id`, nil, ids, func(scan func(...any) error) error {
		var id int64
		var why string
		err := scan(&id, &why)
		if k := byID[id]; k != nil && !slices.Contains(k.Failed, why) {
			k.Failed = append(k.Failed, why)
		}
		return err
	})
}

func (r *Reader) addMappings(ctx context.Context, names *vocabulary, ids []int64, byID map[int64]*Known) error {
	features, err := r.featuresOf(ctx, ids)
	if err != nil {
		return err
	}

	for _, f := range features {
		k := byID[f.VariantID]
		on, err := r.Assembly.Sequence(ctx, f.Sequence)
		if errors.Is(err, assembly.ErrNoSequence) {
			k.Unmapped = true
			continue
		}
		if err != nil {
			return err
		}

		k.Mappings = append(k.Mappings, Mapping{ID: f.ID, On: on, Start: correctedStart(f.Start, f.End), End: f.End,
			Strand: f.Strand, Alleles: withoutEmptyAlleles(f.Alleles), Consequences: f.Consequences,
			Ancestral: optional(f.Ancestral.String, f.Ancestral.Valid), Class: names.attributes[f.Class]})
	}
	return nil
}

// optional returns a pointer to value, or nil if it is not valid.
func optional[T any](value T, valid bool) *T {
	if !valid {
		return nil
	}
	return new(value)
}

// correctedStart corrects the start of an insertion that a patch has moved.
func correctedStart(start, end int64) int64 {
	if start == end+2 {
		return end
	}
	return start
}

// withoutEmptyAlleles removes the empty alleles that some releases contain.
func withoutEmptyAlleles(s string) string {
	return strings.TrimSuffix(strings.Replace(s, "//", "/", 1), "/")
}
