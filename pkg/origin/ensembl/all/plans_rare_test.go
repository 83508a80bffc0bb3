package all_test

import (
	"database/sql"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// rareRequests reach the statements that neither the examples nor the recorded requests do. Each goes to every genome.
var rareRequests = []string{
	"/lookup/id/gene:g1",
	"/lookup/id/GENSCAN1?species=human;object_type=predictiontranscript",
	"/search/human?q=unknown1",
	"/search/human?q=ENSG99999999999",
	"/search/human?q=ENST00000288602",
	"/search/human?q=ENSP00000288602",
	"/search/human?q=ENSE00001154485",
	"/xrefs/id/OPERON1",
	"/xrefs/id/OPERON1-1",
	"/xrefs/id/MIR1?species=human;db_type=core;object_type=rnaproduct",
	"/xrefs/symbol/human/rare_product?object_type=rnaproduct",
	"/xrefs/name/human/IPR999999?external_db=interpro",
	"/overlap/region/human/ring:100-200?feature=gene;feature=repeat",
	"/overlap/region/human/ring:900-100?feature=gene;feature=repeat",
	"/overlap/region/human/6:1000000-1000100?feature=variation;so_term=SO:9999999",
	"/overlap/region/human/6:1000000-1000100?feature=variation;so_term=missense%25",
	"/sequence/region/human/without_dna:1-10?coord_system=contig",
	"/ontology/descendants/SO:0001583?subset=S%25",
	"/variation/human/ss1",
	"/vep/human/id/CA1",
	"/vep/human/id/rs2299222",
	"/vep/human/hgvs/braf:c.1A>G",
	"/table/human/genes?limit=1;mane=1;columns=synonyms,canonical_transcript_id",
	"/table/human/exons?limit=1;columns=transcript_name,protein_id,tsl,hgnc_id,uniprot_id",
	`/table/human/exons?columns=transcript_name,protein_id,tsl,hgnc_id,uniprot_id {"ids": ["ENST00000288602"]}`,
	"/table/human/sequences?limit=1",
	`/table/human/transcripts {"ids": [` + strings.Repeat(`"ENST00000288602", `, 40) + `"ENST1"]}`,
	`/table/human/xrefs {"ids": ["unknown.1"]}`,
	`/table/human/genes?input_db=HGNC {"ids": ["unknown.1"]}`,
	"/info/genomes/zea_mays?expand=1",
	"/info/genomes/accession/U00096",

	"/biomart/martservice?type=filters&dataset=hsapiens_gene_ensembl",

	// A genome refuses a whole query of the mart if it lacks the data of one name, so each asks for little.
	martRequest("external_gene_source external_transcript_source_name transcript_count"),
	martRequest("external_synonym external_synonym=unknown"),
	martRequest("external_synonym"),
	martRequest("band"),
	martRequest("percentage_gene_gc_content chromosomal_region=6:1000000:1100000"),
	martRequest("cds_length is_constitutive ensembl_exon_id=ENSE00001154485"),
	martRequest("transcript_tsl"),
	martRequest("transcript_length"),
	martRequest("transcript_length ensembl_transcript_id=ENST00000288602"),
	martRequest("go_linkage_type name_1006 hgnc_symbol=BRAF"),
	martRequest("hgnc_symbol"),
	martRequest("hgnc_id hgnc_symbol=BRAF"),
	martRequest("entrezgene_id"),
	martRequest("entrezgene_description"),
	martRequest("ensembl_gene_id uniprotswissprot=P15056"),
	martRequest("go_id go_linkage_type"),
	martRequest("name_1006 go=GO:0004672"),
	martRequest("go_id go_parent_term=GO:0003674"),
	martRequest("pfam pfam=PF07714"),
	martRequest("pfam"),
	martRequest("interpro_description interpro=IPR001245"),
	martRequest("interpro_description"),
	martRequest("ensembl_gene_id chromosomal_region=6:1000000:1100000,ring:100:200"),
}

// martRequest returns a query of the human dataset. A word is an attribute, or a filter and its values with "=".
func martRequest(words string) string {
	query := `<Query><Dataset name="hsapiens_gene_ensembl">`

	for word := range strings.FieldsSeq(words) {
		name, values, isFilter := strings.Cut(word, "=")
		if isFilter {
			query += `<Filter name="` + name + `" value="` + values + `"/>`
		} else {
			query += `<Attribute name="` + name + `"/>`
		}
	}
	return "/biomart/martservice?query=" + url.QueryEscape(query+"</Dataset></Query>")
}

// rareRows are what the test databases lack for rareRequests.
const rareRows = `
	INSERT INTO {core.prediction_transcript} (prediction_transcript_id, seq_region_id, seq_region_start, seq_region_end,
		seq_region_strand, display_label) VALUES (1, 27515, 1, 9, 1, 'GENSCAN1');
	INSERT INTO {core.operon} (operon_id, stable_id) VALUES (1, 'OPERON1');
	INSERT INTO {core.operon_transcript} (operon_transcript_id, operon_id, stable_id) VALUES (1, 1, 'OPERON1-1');
	INSERT INTO {core.xref} (xref_id, external_db_id, dbprimary_acc, display_label) VALUES (-1, 1100, '-', 'rare_product');
	INSERT INTO {core.object_xref} (ensembl_id, ensembl_object_type, xref_id) VALUES (1, 'RNAProduct', -1);

	INSERT INTO {core.seq_region} (seq_region_id, name, coord_system_id, length) VALUES (-1, 'ring', 2, 1000),
		(-2, 'without_dna', 1, 1000);
	INSERT INTO {core.attrib_type} (attrib_type_id, code) VALUES (-1, 'circular_seq') ON CONFLICT DO NOTHING;
	INSERT INTO {core.seq_region_attrib} SELECT -1, attrib_type_id, 1 FROM {core.attrib_type}
		WHERE code IN ('circular_seq', 'toplevel');

	INSERT INTO {core.attrib_type} (attrib_type_id, code) VALUES (-2, 'GeneGC') ON CONFLICT DO NOTHING;
	INSERT INTO {core.gene_attrib} SELECT -1, attrib_type_id, 40 FROM {core.attrib_type} WHERE code = 'GeneGC';

	INSERT INTO {variation.population} (population_id, name) VALUES (-1, 'gnomADe:afr');
	INSERT INTO {variation.allele} (variation_id, allele_code_id, population_id, frequency)
		SELECT variation_id, 1, -1, 0.5 FROM {variation.variation} WHERE name = 'rs2299222';
	UPDATE {variation.allele} SET population_id = -1 WHERE variation_id = 1748253;
	INSERT INTO {variation.source} (source_id, name) VALUES (-1, 'ClinVar') ON CONFLICT DO NOTHING;
	INSERT INTO {variation.attrib} (attrib_id, attrib_type_id, value) VALUES (9999, 9999, 'Frequency');
	UPDATE {variation.variation_feature} SET evidence_attribs = '9999', clinical_significance = 'benign'
		WHERE variation_name = 'rs2299222';`

// addRareRows edits a single file of the test databases.
func addRareRows(t *testing.T, file string) {
	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(OFF)")
	if err != nil {
		t.Fatal(err)
	}

	_, err = db.Exec(strings.NewReplacer("{", `"homo_sapiens_`, "}", `"`).Replace(rareRows))
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}

// metadataDump writes the metadata database of package info's tests as a dump, and returns its folder. Its tables
// define no keys, so the loader must add them.
func metadataDump(t *testing.T) string {
	tables, err := os.ReadFile("../info/testdata/metadata.txt")
	if err != nil {
		t.Fatal(err)
	}

	from := t.TempDir()
	dir := filepath.Join(from, "ensembl_metadata_115")
	errs := []error{os.Mkdir(dir, 0o755)}

	schema := ""
	for table := range strings.SplitSeq(strings.ReplaceAll(string(tables), "|", "\t"), "\n\n") {
		lines := strings.Split(strings.TrimSpace(table), "\n")
		schema += "CREATE TABLE " + lines[0] + ";"

		rows := strings.Join(append(lines[1:], ""), "\n")
		errs = append(errs, os.WriteFile(filepath.Join(dir, strings.Fields(table)[0]+".txt"), []byte(rows), 0o644))
	}

	errs = append(errs, os.WriteFile(filepath.Join(dir, "table.sql"), []byte(schema), 0o644))
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	return from
}
