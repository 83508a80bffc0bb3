package sample

import (
	"fmt"
	"slices"

	"mirrornet/pkg/util/boolean"
)

// phenotypeTerms lists phenotype ontology terms as accession, name and parent. Parents come first.
var phenotypeTerms = [][3]string{
	{"EFO:0003900", "ciliopathy", ""},
	{"EFO:0009999", "sample ciliopathy", "EFO:0003900"},
	{"EFO:0004330", "coffee consumption", ""},
}

// ontologies fills the ontology database.
func ontologies(r *rows) {
	ontology(r)
	efo, ids := r.add("ontology", "name", "EFO", "namespace", "EFO"), map[string]int{}
	for _, t := range phenotypeTerms {
		root := boolean.Int(t[2] == "")
		id := r.add("term", "ontology_id", efo, "accession", t[0], "name", t[1], "is_root", root, "definition",
			fmt.Sprintf(`"The sample's %s." [mirrornet:sample]`, t[1]))
		r.add("closure", "child_term_id", id, "parent_term_id", id, "distance", 0, "ontology_id", efo,
			"confident_relationship", 1)
		if above := ids[t[2]]; above != 0 {
			r.add("relation", "child_term_id", id, "parent_term_id", above, "relation_type_id", 1, "ontology_id", efo)
			r.add("closure", "child_term_id", id, "parent_term_id", above, "subparent_term_id", id, "distance", 1,
				"ontology_id", efo, "confident_relationship", 1)
		}
		ids[t[0]] = id
	}

	geneOntologyTerms(r)
}

// phenotypes adds fictional phenotypes to the genes with real names, some variants in genes, and structural
// variants.
func (v *variations) phenotypes(a *annotator) {
	kinds, class := v.phenotypeAttributes()
	gwas := v.add("source", "name", "NHGRI-EBI GWAS catalog", "version", 20261101, "description", "Made-up associations",
		"data_types", "phenotype_feature,study")
	clinVar := v.add("source", "name", "ClinVar", "version", 202611, "description", "Made-up significance", "data_types",
		"phenotype_feature")
	morbid := v.add("source", "name", "MIM morbid", "version", 20261101, "description", "Made-up diseases", "data_types",
		"phenotype_feature")
	study := v.add("study", "source_id", gwas, "name", "Sample 2026", "description", "Made up", "external_reference",
		"PMID:00000000")
	submitter := v.add("submitter", "description", "Sample laboratory")
	coffee := v.phenotype(class["trait"], "coffee consumption", "EFO:0004330")
	ciliopathy := v.phenotype(class["trait"], "Ciliopathy", "EFO:0003900")
	invented := v.phenotype(class["trait"], "Sample ciliopathy", "EFO:0009999")
	tumour := v.phenotype(class["tumour"], "COSMIC:tumour_site:sample", "")
	unnamed := v.phenotype(class["non_specified"], "ClinVar: phenotype not specified", "")

	found := v.phenotypeAdder(kinds)
	places := v.values["variation_feature"]
	column := v.columns("variation_feature", "variation_name", "seq_region_id", "seq_region_start", "seq_region_end",
		"somatic")
	for _, p := range a.placed {
		start, end := p.at(span{0, len(p.seq)})
		if p.spec.accession != "" { // the genes with real names
			found(invented, morbid, nil, "Gene", p.spec.id, p.region, start, end, "external_id", "000000", "pubmed_id",
				"00000000")
			found(ciliopathy, clinVar, nil, "Gene", p.spec.id, p.region, start, end, "MIM", "000000")
		}
		n := 0
		for _, row := range places {
			name := row[column[0]].(string)
			at := row[column[2]].(int64)
			somatic := row[column[4]].(int64)

			if row[column[1]].(int64) != int64(p.region) || at < int64(start) || at > int64(end) {
				continue
			}
			n++
			if n%4 != 0 {
				continue
			}

			on := row[column[1]]
			from, to := row[column[2]], row[column[3]]
			switch {
			case somatic == 1:
				found(tumour, cosmic, nil, "Variation", name, on, from, to)
			case n%8 == 0:
				found(coffee, gwas, study, "Variation", name, on, from, to, "associated_gene", p.spec.symbol, "p_value", "3.00e-8",
					"risk_allele", "A", "beta_coef", "0.12")
			default:
				found(invented, clinVar, nil, "Variation", name, on, from, to, "associated_gene", "SMPL0,"+p.spec.symbol,
					"clinvar_clin_sig", "Likely benign",
					"review_status", "criteria provided, single submitter", "submitter_id", fmt.Sprint(submitter))
				found(unnamed, clinVar, nil, "Variation", name, on, from, to, "clinvar_clin_sig", "Uncertain significance")
			}
		}
	}
	column = v.columns("structural_variation_feature", "variation_name", "seq_region_id", "seq_region_start",
		"seq_region_end", "is_evidence")
	for _, row := range v.values["structural_variation_feature"] {
		if row[column[4]].(int64) == 0 {
			found(invented, dgva, nil, "StructuralVariation", row[column[0]].(string), row[column[1]], row[column[2]],
				row[column[3]], "external_id", "SMP1")
		}
	}
}

// columns returns the indexes of the named columns.
func (r *rows) columns(table string, names ...string) (at []int) {
	for i := range r.tables {
		if r.tables[i].Name == table {
			for _, name := range names {
				at = append(at, slices.IndexFunc(r.tables[i].Columns, named(name)))
			}
		}
	}
	return at
}

// phenotypeAttributes adds the attribute types and phenotype classes, and returns their IDs by name.
func (v *variations) phenotypeAttributes() (kinds, class map[string]int) {
	kinds = map[string]int{}
	for _, code := range []string{"associated_gene", "risk_allele", "p_value", "beta_coef", "odds_ratio",
		"clinvar_clin_sig", "external_id", "MIM", "pubmed_id",
		"submitter_id", "review_status", "phenotype_type"} {
		kinds[code] = v.add("attrib_type", "code", code, "name", code)
	}
	class = map[string]int{}
	for _, name := range []string{"trait", "tumour", "non_specified"} {
		class[name] = v.add("attrib", "attrib_type_id", kinds["phenotype_type"], "value", name)
	}
	return kinds, class
}

// phenotype adds a phenotype and returns its ID.
func (v *variations) phenotype(class int, description, accession string) int {
	id := v.add("phenotype", "description", description, "class_attrib_id", class)
	if accession != "" {
		v.add("phenotype_ontology_accession", "phenotype_id", id, "accession", accession, "mapping_type", "is")
	}
	return id
}

// phenotypeAdder returns a function that adds an annotation. Its attributes are pairs of code and value.
func (v *variations) phenotypeAdder(kinds map[string]int) func(int, int, any, string, string, any, any, any, ...any) {
	return func(phenotype, source int, study any, kind, object string, region, start, end any, attributes ...any) {
		id := v.add("phenotype_feature", "phenotype_id", phenotype, "source_id", source, "study_id", study, "type", kind,
			"object_id", object,
			"seq_region_id", region, "seq_region_start", start, "seq_region_end", end, "seq_region_strand", 1)
		for i := 0; i < len(attributes); i += 2 {
			v.add("phenotype_feature_attrib", "phenotype_feature_id", id, "attrib_type_id", kinds[attributes[i].(string)],
				"value", attributes[i+1])
		}
	}
}
