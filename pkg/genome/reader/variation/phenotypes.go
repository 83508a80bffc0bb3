package variation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"mirrornet/pkg/genome/genomedb"
)

// Phenotype is a trait associated with a gene or variant.
type Phenotype struct {
	Trait      *string  `json:"trait"`
	Source     *string  `json:"source"`
	Study      string   `json:"study,omitempty"`
	Genes      *string  `json:"genes"`
	Variants   *string  `json:"variants"`
	RiskAllele string   `json:"risk_allele,omitempty"`
	PValue     string   `json:"pvalue,omitempty"`
	Beta       string   `json:"beta_coefficient,omitempty"`
	Evidence   []string `json:"evidence,omitempty"`            // names of supporting studies
	Accessions []string `json:"ontology_accessions,omitempty"` // terms of ontologies

	id, phenotype, study int64
}

// Kinds of objects that have phenotypes.
const (
	OfGenes              = "Gene"
	OfVariants           = "Variation"
	OfStructural         = "StructuralVariation"
	OfSupportingEvidence = "SupportingStructuralVariation"
)

// GenePhenotypes reads the significant phenotypes of genes by trait, each
// once.
func GenePhenotypes(ctx context.Context, db *genomedb.Database, genes []string) (map[string][]Phenotype, error) {
	return Phenotypes(ctx, db, OfGenes, genes)
}

// Phenotypes reads the distinct significant phenotypes of objects of one kind, sorted by trait. For variants it
// omits ClinVar's somatic entries.
func Phenotypes(ctx context.Context, db *genomedb.Database, kind string, objects []string) (map[string][]Phenotype,
	error) {
	also := ""
	if kind == OfVariants && db.HasColumn("phenotype_feature", "DNA_type") {
		also = " AND (f.DNA_type = 'Germline' OR f.DNA_type IS NULL)"
	}

	found := map[string][]*Phenotype{}
	byID := map[int64][]*Phenotype{}
	byPhenotype := map[int64][]*Phenotype{}
	byStudy := map[int64][]*Phenotype{}

	err := genomedb.EachOf(ctx, db,
		`SELECT f.object_id, f.phenotype_feature_id, f.phenotype_id, COALESCE(f.study_id, 0), p.description, s.name,
			COALESCE(y.external_reference, '')
		FROM {phenotype_feature} f JOIN {phenotype} p ON p.phenotype_id = f.phenotype_id
		LEFT JOIN {source} s ON s.source_id = f.source_id LEFT JOIN {study} y ON y.study_id = f.study_id
		WHERE f.object_id IN (%s) AND f.type = '`+kind+`' AND f.is_significant = 1`+also+
			` ORDER BY f.phenotype_feature_id`, nil, objects,
		func(scan func(...any) error) error {
			var object string
			p := &Phenotype{}
			err := scan(&object, &p.id, &p.phenotype, &p.study, &p.Trait, &p.Source, &p.Study)
			if p.Study == "NULL" { // some dumps contain the word
				p.Study = ""
			}

			object = strings.ToLower(object)
			found[object] = append(found[object], p)
			byID[p.id] = append(byID[p.id], p)
			byPhenotype[p.phenotype] = append(byPhenotype[p.phenotype], p)
			if p.study != 0 {
				byStudy[p.study] = append(byStudy[p.study], p)
			}
			return err
		})
	if err != nil {
		return nil, err
	}

	err = details(ctx, db, "SELECT a.phenotype_feature_id, t.code, a.value FROM {phenotype_feature_attrib} a JOIN "+
		"{attrib_type} t ON t.attrib_type_id = a.attrib_type_id WHERE a.phenotype_feature_id IN (%s)",
		byID, (*Phenotype).attribute)
	if err != nil {
		return nil, err
	}

	err = details(ctx, db, "SELECT phenotype_id, '', accession FROM {phenotype_ontology_accession} WHERE "+
		"phenotype_id IN (%s)",
		byPhenotype, func(p *Phenotype, _, v string) { p.Accessions = append(p.Accessions, v) })
	if err != nil {
		return nil, err
	}

	err = details(ctx, db, "SELECT a.study1_id, '', s.name FROM {associate_study} a JOIN {study} s ON s.study_id = "+
		"a.study2_id WHERE a.study1_id IN (%s)",
		byStudy, func(p *Phenotype, _, v string) { p.Evidence = append(p.Evidence, v) })
	if err != nil {
		return nil, err
	}

	out := map[string][]Phenotype{}
	for _, object := range objects {
		out[object] = distinct(found[strings.ToLower(object)], kind == OfGenes)
	}
	return out, nil
}

// details reads (ID, kind, value) rows and adds each to the phenotypes with that ID.
func details(ctx context.Context, db *genomedb.Database, query string, by map[int64][]*Phenotype,
	add func(p *Phenotype, kind, value string)) error {
	return genomedb.EachOf(ctx, db, query, nil, keys(by), func(scan func(...any) error) error {
		var id int64
		var kind string
		var value *string
		if err := scan(&id, &kind, &value); err != nil || value == nil {
			return err
		}
		for _, p := range by[id] {
			add(p, kind, *value)
		}
		return nil
	})
}

func (p *Phenotype) attribute(kind, value string) {
	switch kind {
	case "associated_gene":
		p.Genes = &value
	case "variation_names":
		p.Variants = &value
	case "risk_allele":
		p.RiskAllele = value
	case "p_value":
		p.PValue = value
	case "beta_coef":
		p.Beta = value
	}
}

// distinct removes duplicates and sorts by trait. If lists is true, it also compares Evidence and Accessions.
func distinct(all []*Phenotype, lists bool) []Phenotype {
	out, seen := []Phenotype{}, map[string]bool{}
	text := func(s *string) string {
		if s == nil {
			return "\x00"
		}
		return *s
	}
	for _, p := range all {
		key := fmt.Sprintf("%q", []any{text(p.Trait), text(p.Source), text(p.Genes), text(p.Variants), p.Study,
			p.RiskAllele, p.PValue, p.Beta})
		if lists {
			key += fmt.Sprintf("%q", [][]string{p.Evidence, p.Accessions})
		}
		if !seen[key] {
			seen[key] = true
			out = append(out, *p)
		}
	}
	slices.SortStableFunc(out, func(a, b Phenotype) int {
		return cmp.Compare(strings.ToLower(text(a.Trait)), strings.ToLower(text(b.Trait)))
	})
	return out
}
