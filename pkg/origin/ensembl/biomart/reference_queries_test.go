package biomart_test

import (
	"slices"
	"strings"
	"testing"
)

// checkUsualQueries runs the combinations of attributes and filters that scripts use. biomaRt sends only names that the
// metadata lists, and finds the columns by their display names.
func (r reference) checkUsualQueries(t *testing.T) {
	human := func(attributes, filters string) selection { return selection{"hsapiens", attributes, filters} }
	mouse := func(attributes, filters string) selection { return selection{"mmusculus", attributes, filters} }

	const (
		foxq1      = "ensembl_gene_id=ENSG00000164379"
		mouseFoxq1 = "ensembl_gene_id=ENSMUSG00000164379"
	)

	attributes, filters := map[string]map[string]string{}, map[string]map[string]string{}
	for _, species := range []string{"hsapiens", "mmusculus"} {
		attributes[species], filters[species] = r.displayNames("attributes", species), r.displayNames("filters", species)
	}

	for _, c := range []struct {
		name  string
		query []selection
		row   string // one of the rows, or its start before "…"; each | is a tab
		rows  int
	}{
		{"IDs to symbols", []selection{human("ensembl_gene_id hgnc_symbol entrezgene_id", foxq1)},
			"ENSG00000164379|FOXQ1|94234", 1},
		{"symbols to IDs", []selection{mouse("ensembl_gene_id entrezgene_id", "mgi_symbol=Foxq1")},
			"ENSMUSG00000164379|94234", 1},
		{"NCBI IDs to names", []selection{human("external_gene_name", "entrezgene_id=94234")}, "FOXQ1", 1},
		{"proteins to symbols", []selection{human("hgnc_symbol uniprotswissprot", "ensembl_peptide_id=ENSP00000296839")},
			"FOXQ1|Q9C009", 1},
		{"mRNAs to symbols", []selection{mouse("refseq_mrna mgi_symbol", "refseq_mrna=NM_033260")}, "NM_033260|Foxq1", 1},
		{"name and synonym", []selection{human("ensembl_gene_id", "external_gene_name=FOXQ1 external_synonym=HFH1")},
			"ENSG00000164379", 1},
		{"descriptions", []selection{human("external_gene_name description gene_biotype", foxq1)},
			"FOXQ1|forkhead box Q1 [Source:HGNC Symbol;Acc:20951]|protein_coding", 1},
		{"places", []selection{human("chromosome_name start_position end_position strand", "hgnc_symbol=FOXQ1")},
			"6|1312675|1314992|1", 1},
		{"all genes", []selection{human("ensembl_gene_id_version start_position end_position", "")},
			"ENSG00000164379.4|1312675|1314992", 22},
		{"genes of a chromosome", []selection{human("ensembl_gene_id hgnc_id percentage_gene_gc_content",
			"chromosome_name=X biotype=protein_coding")}, "ENSG00000182378|23148|…", 3},
		{"transcripts to genes", []selection{human("ensembl_gene_id transcript_version transcript_biotype",
			"ensembl_transcript_id_version=ENST00000296839.2")}, "ENSG00000164379|2|protein_coding", 1},
		{"start sites", []selection{human("chromosome_name transcription_start_site strand", foxq1)}, "6|1312675|1", 1},
		{"exons", []selection{human("rank exon_chrom_start exon_chrom_end cdna_coding_start cdna_coding_end cds_length",
			"refseq_peptide=NP_150285")}, "1|1312675|1314992|266|1477|1212", 1},
		{"genes of a term", []selection{human("hgnc_symbol", "go=GO:0005667 end=1315000")}, "FOXQ1", 1},
		{"orthologues", []selection{mouse("external_gene_name hsapiens_homolog_ensembl_gene", mouseFoxq1)},
			"Foxq1|ENSG00000164379", 1},
		{"linked symbols", []selection{human("hgnc_symbol start_position", "hgnc_symbol=FOXQ1"),
			mouse("mgi_symbol", "")}, "FOXQ1|1312675|Foxq1", 1},
		{"proteins", []selection{human("peptide ensembl_peptide_id", "ensembl_peptide_id=ENSP00000296839")},
			"MKLEVFVPRAAHGDKQGSDLEG…", 1},
		{"promoters", []selection{human("gene_flank external_gene_name", "external_gene_name=FOXQ1 upstream_flank=500")},
			"…", 1},

		{"old names of IDs", []selection{human("external_gene_id entrezgene uniprot_swissprot", "entrezgene=94234")},
			"FOXQ1|94234|Q9C009", 1},
		{"old name of a homologue filter", []selection{human("mmusculus_homolog_ensembl_gene", "with_homolog_mmus")},
			"ENSMUSG00000164379", 2},
		{"old name of a paralogue filter", []selection{human("ensembl_gene_id", "with_paralog_hsap")},
			"ENSG00000176515", 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			var headings []string
			for _, s := range c.query {
				for name := range strings.FieldsSeq(s.attributes) {
					headings = append(headings, attributes[s.species][name])
				}
				for filter := range strings.FieldsSeq(s.filters) {
					name, _, _ := strings.Cut(filter, "=")
					isFlank := strings.HasSuffix(name, "stream_flank") // listed as an attribute, as at Ensembl
					if filters[s.species][name] == "" && !isFlank {
						t.Errorf("the metadata lacks the filter %s", name)
					}
				}
			}

			header, rows := r.table(t, c.query...)
			if header != strings.Join(headings, "\t") {
				t.Errorf("the header is %q, but the metadata has %q", header, headings)
			}

			want, isStart := strings.CutSuffix(strings.ReplaceAll(c.row, "|", "\t"), "…")
			matches := func(row string) bool { return row == want || (isStart && strings.HasPrefix(row, want)) }
			if len(rows) != c.rows || !slices.ContainsFunc(rows, matches) {
				t.Errorf("got %.100q, want %d rows with %q", rows, c.rows, want)
			}
		})
	}
}

// checkRefusedQueries checks that a query of data which is not served gets an error that names the cause.
func (r reference) checkRefusedQueries(t *testing.T) {
	for _, c := range []struct {
		query selection
		named string
	}{
		{selection{"hsapiens", "hgnc_symbol affy_hg_u133_plus_2", ""}, "affy_hg_u133_plus_2"},
		{selection{"mmusculus", "mgi_symbol", "affy_mouse430_2=1415670_at"}, "affy_mouse430_2"},
		{selection{"hsapiens", "hgnc_symbol phenotype_description", ""}, "phenotype_description"},
		{selection{"hsapiens", "hgnc_symbol reactome", ""}, "Reactome"},
		{selection{"hsapiens", "ensembl_gene_id mgi_symbol", ""}, "MGI"},
		{selection{"hsapiens", "ensembl_gene_id mmusculus_homolog_dn", ""}, "no longer"},
		{selection{"drerio", "ensembl_gene_id", ""}, "drerio_gene_ensembl"},
	} {
		body := r.ask(t, c.query)
		if !strings.HasPrefix(body, "Query ERROR") || !strings.Contains(body, c.named) {
			t.Errorf("%v: got %.300q, want an error that names %s", c.query, body, c.named)
		}
	}
}
