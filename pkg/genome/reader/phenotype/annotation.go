package phenotype

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
)

// Annotation associates an object with a phenotype, according to one source.
type Annotation struct {
	ID          int64
	Type        string // of the object: Gene, Variation, QTL …
	Object      string // its name
	Phenotype   int64
	Description *string
	Source      string
	Study       string // external reference of the study, or ""
	Sequence    string
	Start, End  int64
	// Genes is the gene list that [Reader.Naming] matched.
	Genes string
}

// Classes selects phenotype classes.
type Classes struct{ Trait, Tumour, NonSpecified bool }

const (
	columns = `SELECT x.phenotype_feature_id, x.type, x.object_id, x.phenotype_id, p.description, x.source_id,
		y.external_reference,
		x.seq_region_id, x.seq_region_start, x.seq_region_end`
	tables = " JOIN {phenotype} p ON p.phenotype_id = x.phenotype_id LEFT JOIN {study} y ON y.study_id = " +
		"x.study_id WHERE "
	significant = "x.is_significant = 1"
)

// rows collects annotations. It interns strings, because many rows share them.
type rows struct {
	*Reader
	all   []*Annotation
	ids   []int64 // of the sequences
	texts map[string]string
}

func (r *Reader) rows() *rows { return &rows{Reader: r, texts: map[string]string{}} }

// read scans one row. more receives any extra columns.
func (r *rows) read(scan func(...any) error, more ...any) error {
	a := &Annotation{}
	var kind, object, description, study *string
	var source, sequence, start, end *int64
	err := scan(append([]any{&a.ID, &kind, &object, &a.Phenotype, &description, &source, &study, &sequence, &start,
		&end}, more...)...)
	located := sequence != nil && start != nil && end != nil
	if err != nil || source == nil || !located {
		return err
	}
	var known bool
	a.Source, known = r.lookups.sources[*source]
	if !known {
		return nil
	}
	if description != nil {
		a.Description = new(r.intern(description))
	}

	a.Type = r.intern(kind)
	a.Study = r.intern(study)
	a.Start, a.End = *start, *end
	if object != nil {
		a.Object = *object
	}
	r.all, r.ids = append(r.all, a), append(r.ids, *sequence)
	return nil
}

func (r *rows) intern(s *string) string {
	if s == nil {
		return ""
	}
	if same, ok := r.texts[*s]; ok {
		return same
	}
	r.texts[*s] = *s
	return *s
}

// located fills in sequence names. It drops annotations on sequences that the core database lacks.
func (r *rows) located(ctx context.Context) ([]*Annotation, error) {
	kept := r.all[:0]
	for i, a := range r.all {
		on, err := r.Assembly.Sequence(ctx, r.ids[i])
		if errors.Is(err, assembly.ErrNoSequence) {
			continue
		}
		if err != nil {
			return nil, err
		}
		a.Sequence = on.Name
		kept = append(kept, a)
	}
	return kept, nil
}

// newestFirst sorts by database ID, the highest first.
func (r *rows) newestFirst(ctx context.Context) ([]*Annotation, error) {
	all, err := r.located(ctx)
	slices.SortFunc(all, func(a, b *Annotation) int { return cmp.Compare(b.ID, a.ID) })
	return all, err
}

// Details holds an annotation's data from related tables.
type Details struct {
	// Attributes are by code: p_value, risk_allele …
	Attributes map[string]string
	Submitters []string
	Accessions []string // ontology terms
}

// Details reads the details of annotations, in their order.
func (r *Reader) Details(ctx context.Context, all []*Annotation) ([]Details, error) {
	out := make([]Details, len(all))
	at, ids := map[int64][]int{}, make([]int64, 0, len(all))
	of, phenotypes := map[int64][]int{}, []int64{}
	for i, a := range all {
		if at[a.ID] == nil {
			ids = append(ids, a.ID)
		}
		at[a.ID] = append(at[a.ID], i)
		if of[a.Phenotype] == nil {
			phenotypes = append(phenotypes, a.Phenotype)
		}
		of[a.Phenotype] = append(of[a.Phenotype], i)
	}

	err := genomedb.EachOf(ctx, r.DB,
		"SELECT phenotype_feature_id, attrib_type_id, value FROM {phenotype_feature_attrib} WHERE "+
			"phenotype_feature_id IN (%s)", nil, ids,
		func(scan func(...any) error) error {
			var id, kind int64
			var value *string
			if err := scan(&id, &kind, &value); err != nil || value == nil {
				return err
			}
			code := r.lookups.codes[kind]
			for _, i := range at[id] {
				if code == "submitter_id" {
					out[i].Submitters = append(out[i].Submitters, r.lookups.submitterNames(*value)...)
					continue
				}
				if out[i].Attributes == nil {
					out[i].Attributes = map[string]string{}
				}
				out[i].Attributes[code] = *value
			}
			return nil
		})
	if err != nil {
		return nil, err
	}

	return out, genomedb.EachOf(ctx, r.DB,
		"SELECT phenotype_id, accession FROM {phenotype_ontology_accession} WHERE phenotype_id IN (%s) ORDER BY "+
			"phenotype_id, accession", nil, phenotypes,
		func(scan func(...any) error) error {
			var id int64
			var accession string
			err := scan(&id, &accession)
			for _, i := range of[id] {
				out[i].Accessions = append(out[i].Accessions, accession)
			}
			return err
		})
}
