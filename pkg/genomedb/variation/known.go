package variation

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genomedb"
	"mirrornet/pkg/genomedb/assembly"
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

const knownColumns = `SELECT v.variation_id, COALESCE(v.name, ''), v.somatic, v.minor_allele,
	v.minor_allele_freq, v.minor_allele_count,
	COALESCE(v.clinical_significance, ''), COALESCE(v.evidence_attribs, ''), s.name, s.description, COALESCE(a.value, '')
	FROM {variation} v JOIN {source} s ON s.source_id = v.source_id
	LEFT JOIN {attrib} a ON a.attrib_id = v.class_attrib_id `

// Named finds variants by name, synonym, former name or submission ID (ss1234), ignoring case and surrounding
// spaces. The result is keyed by requested name and omits unknown names. It includes variants that failed
// Ensembl's checks.
func (r *Reader) Named(ctx context.Context, names []string) (map[string]*Known, error) {
	if r.fromFile() {
		return r.file().named(ctx, names, ShortSites)
	}

	asked := newNameSet(names, r.DB.Owner)
	byID := map[int64]*Known{}
	keep := func(k *Known) { byID[k.ID] = k }
	ids := map[string]int64{} // by key
	err := eachKnown(ctx, r.DB, "WHERE v.name IN (%s)", asked.keys, func(k *Known) {
		ids[fold(k.Name)] = k.ID
		keep(k)
	})
	if err == nil {
		err = r.formerNames(ctx, asked, ids)
	}
	if err != nil {
		return nil, err
	}
	var more []int64
	for _, id := range ids {
		if byID[id] == nil {
			more = append(more, id)
		}
	}
	if err := eachKnown(ctx, r.DB, "WHERE v.variation_id IN (%s)", sorted(more), keep); err != nil {
		return nil, err
	}
	if err := detailTables(*r).complete(ctx, byID); err != nil {
		return nil, err
	}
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

	byID := map[int64]*Known{}
	err := eachKnown(ctx, r.DB, "WHERE v.variation_id IN (%s)", ids, func(k *Known) { byID[k.ID] = k })
	if err == nil {
		err = detailTables(*r).complete(ctx, byID)
	}
	var list []*Known
	for _, id := range ids {
		if k := byID[id]; k != nil {
			list = append(list, k)
		}
	}
	return list, err
}

func eachKnown[T any](ctx context.Context, db *genomedb.Database, where string, values []T, use func(*Known)) error {
	return genomedb.EachOf(ctx, db, knownColumns+where, nil, values, func(scan func(...any) error) error {
		k := &Known{}
		var frequency *string
		var clinical, evidence string
		err := scan(&k.ID, &k.Name, &k.Somatic, &k.MinorAllele, &frequency, &k.Count, &clinical, &evidence, &k.Source,
			&k.SourceDescription, &k.Class)
		if err != nil {
			return err
		}
		k.Frequency, k.Clinical, k.Evidence = number(frequency), split(clinical), split(evidence)
		use(k)
		return nil
	})
}

// detailTables reads a known variant's synonyms, failures, mappings and evidence.
type detailTables Reader

// complete adds synonyms, failures, mappings and evidence to variants.
func (r detailTables) complete(ctx context.Context, byID map[int64]*Known) error {
	ids := keys(byID)
	for _, read := range []func(context.Context, []int64, map[int64]*Known) error{r.synonyms, r.failures, r.mappings,
		r.evidence} {
		if err := read(ctx, ids, byID); err != nil {
			return err
		}
	}
	return nil
}

func (r detailTables) synonyms(ctx context.Context, ids []int64, byID map[int64]*Known) error {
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

func (r detailTables) failures(ctx context.Context, ids []int64, byID map[int64]*Known) error {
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

func (r detailTables) mappings(ctx context.Context, ids []int64, byID map[int64]*Known) error {
	type found struct {
		variant, sequence int64
		Mapping
	}
	var all []found // no query is open while sequences are looked up
	err := genomedb.EachOf(ctx, r.DB,
		`SELECT variation_id, seq_region_id, variation_feature_id, seq_region_start, seq_region_end, seq_region_strand,
		COALESCE(allele_string, ''), ancestral_allele, COALESCE(consequence_types, ''), COALESCE(a.value, '')
		FROM {variation_feature} f LEFT JOIN {attrib} a ON a.attrib_id = f.class_attrib_id WHERE variation_id IN (%s)
		ORDER BY variation_feature_id`, nil, ids, func(scan func(...any) error) error {
			var f found
			err := scan(&f.variant, &f.sequence, &f.ID, &f.Start, &f.End, &f.Strand, &f.Alleles, &f.Ancestral,
				&f.Consequences, &f.Class)
			f.Start, f.Alleles = tidyStart(f.Start, f.End), tidyAlleles(f.Alleles)
			all = append(all, f)
			return err
		})
	if err != nil {
		return err
	}
	for _, f := range all {
		k := byID[f.variant]
		switch f.On, err = r.Assembly.Sequence(ctx, f.sequence); {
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

// evidence replaces evidence IDs with their names.
func (r detailTables) evidence(ctx context.Context, ids []int64, byID map[int64]*Known) error {
	names := map[string]string{}
	var kinds []int64
	for _, id := range ids {
		for _, kind := range byID[id].Evidence {
			n, err := strconv.ParseInt(kind, 10, 64)
			if _, seen := names[kind]; err == nil && !seen {
				names[kind] = ""
				kinds = append(kinds, n)
			}
		}
	}
	err := genomedb.EachOf(ctx, r.DB, "SELECT attrib_id, value FROM {attrib} WHERE attrib_id IN (%s)", nil, kinds,
		func(scan func(...any) error) error {
			var id int64
			var name string
			err := scan(&id, &name)
			names[strconv.FormatInt(id, 10)] = name
			return err
		})
	for _, id := range ids {
		for i, kind := range byID[id].Evidence {
			byID[id].Evidence[i] = names[kind]
		}
	}
	return err
}

func sorted(ids []int64) []int64 {
	slices.Sort(ids)
	return slices.Compact(ids)
}

// tidyStart corrects the start of an insertion that a patch has moved.
func tidyStart(start, end int64) int64 {
	if start == end+2 {
		return end
	}
	return start
}

// tidyAlleles removes the empty alleles that some releases contain.
func tidyAlleles(s string) string { return strings.TrimSuffix(strings.Replace(s, "//", "/", 1), "/") }
