package search

import (
	"testing"

	"mirrornet/pkg/origin"
)

func TestAnLRGDoesNotDoubleItsGene(t *testing.T) {
	const statements = `
		INSERT INTO {gene} (gene_id, stable_id, display_xref_id, description, biotype, source, seq_region_id,
			seq_region_start, seq_region_end, seq_region_strand, analysis_id, canonical_transcript_id, is_current)
		SELECT 90000, 'LRG_299', display_xref_id, description, 'LRG_gene', 'LRG database', seq_region_id, 1, 9, 1, 1, 0, 1
		FROM {gene} WHERE stable_id = '` + braf + `';
		INSERT INTO {transcript} (transcript_id, gene_id, stable_id, biotype, source, seq_region_id, seq_region_start,
			seq_region_end, seq_region_strand, analysis_id, is_current)
		SELECT 90000, 90000, 'LRG_299t1', biotype, source, seq_region_id, 1, 9, 1, 1, 1 FROM {gene} WHERE gene_id = 90000;
		INSERT INTO {object_xref} (object_xref_id, ensembl_id, ensembl_object_type, xref_id)
		SELECT 90000, 90000, 'Gene', display_xref_id FROM {gene} WHERE gene_id = 90000
		UNION SELECT 90001, 90000, 'Transcript', display_xref_id FROM {gene} WHERE gene_id = 90000;`
	h := serve(t, origin.Config{Genome: editedSample(t, statements)})

	check(t, h, "human", []searchCase{
		{"BRAF", "gene " + braf + " symbol!", ""},
		{"HGNC:1097", "gene " + braf + " xref!", ""},
		{"LRG_299", "gene LRG_299 id!", ""},
		{"LRG_299t1", "transcript LRG_299t1 id!", ""},
	})

	for _, text := range []string{"BRA", "BRAF1", "proto-oncogene"} {
		var found []string
		for _, r := range get(t, h, target("human", text)).Results {
			if r.Name == "BRAF" {
				found = append(found, r.ID)
			}
		}
		if len(found) != 1 || found[0] != braf {
			t.Errorf("%q finds BRAF as %q, want only %s", text, found, braf)
		}
	}
}
