package biomart

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/advice"
)

// Files of one gene. A "|" stands for a tab.
const (
	oneGeneFASTA = ">1\nCCATGGCCGCCTAAGGTTTT\n"

	oneGeneGTF = `1|lab|exon|1|16|.|+|.|gene_id "G1"; transcript_id "T1"; gene_name "ALPHA"; tag "MANE_Select";
1|lab|CDS|3|14|.|+|0|gene_id "G1"; transcript_id "T1"; gene_name "ALPHA"; protein_id "P1";
`
	oneGeneGFF3 = `##gff-version 3
1|lab|gene|1|16|.|+|.|ID=G1;Name=ALPHA;description=first [Source:HGNC Symbol%3BAcc:HGNC:5]
1|lab|mRNA|1|16|.|+|.|ID=T1;Parent=G1
1|lab|exon|1|16|.|+|.|Parent=T1
1|lab|CDS|3|14|.|+|0|ID=P1;Parent=T1
`
	refSeqGFF3 = `##gff-version 3
1|RefSeq|gene|1|16|.|+|.|ID=gene-ALPHA;Name=ALPHA
1|RefSeq|mRNA|1|16|.|+|.|ID=rna-NM_000001.2;Parent=gene-ALPHA;transcript_id=NM_000001.2
1|RefSeq|exon|1|16|.|+|.|Parent=rna-NM_000001.2
1|RefSeq|CDS|3|14|.|+|0|ID=cds-NP_000001.3;Parent=rna-NM_000001.2;protein_id=NP_000001.3
`
	nonCodingGTF = `1|lab|exon|1|16|.|+|.|gene_id "G1"; gene_version "4"; transcript_id "T1";
`
	// accessionsTable has the columns of a release's entrez.tsv, which has no labels, descriptions or evidence codes.
	accessionsTable = "gene_stable_id|transcript_stable_id|protein_stable_id|xref|db_name|info_type|" +
		`source_identity|xref_identity|linkage_type
G1|T1|P1|77|EntrezGene|DEPENDENT|-|-|-
G1|T1|P1|GO:0005515|GO|DIRECT|-|-|-
`
	// geneSetTable has the columns of a gene set's xref.tsv.
	geneSetTable = "gene_stable_id|transcript_stable_id|protein_stable_id|xref_id|xref_label|description|db_name|" +
		`info_type|source|ensembl_identity|xref_identity
G1|T1|P1|GO:0005515|GO:0005515|protein binding|GO|DIRECT|UniProtKB:P12345:IPI||
`
)

func annotatedGenome(t *testing.T, annotation, xrefs string) *genomedb.Registry {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "|", "\t")), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}

	c := load.GenomeConfig{DB: dir + "/data/", Species: human, Assembly: "A1",
		Annotation: write("annotation", annotation), FASTA: write("genome.fa", oneGeneFASTA)}
	if xrefs != "" {
		c.Xrefs = write("xrefs.tsv", xrefs)
	}
	if _, err := load.Genome(t.Context(), c); err != nil {
		t.Fatal(err)
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: c.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

func TestWhatAnnotationFilesSupply(t *testing.T) {
	const refused = ""

	for _, c := range []struct {
		name, annotation, xrefs string
		results                 map[string]string
	}{
		{"GTF", oneGeneGTF, "", map[string]string{
			"external_gene_name percentage_gene_gc_content cds_length": "ALPHA\t68.75\t12\n",
			"ensembl_gene_id_version; mane_select+":                    "G1\n",
			"transcript_mane_select":                                   refused,
			"description":                                              refused,
			"hgnc_symbol":                                              refused,
			"version":                                                  refused,
		}},
		{"GFF3", oneGeneGFF3, "", map[string]string{
			"hgnc_id description; hgnc_symbol=alpha": "HGNC:5\tfirst [Source:HGNC Symbol;Acc:HGNC:5]\n",
			"entrezgene_id":                          refused,
			"ensembl_gene_id; with_go-":              refused,
			"band":                                   refused,
		}},
		{"RefSeq", refSeqGFF3, "", map[string]string{
			"transcript_version peptide_version": "2\t3\n",
			"refseq_mrna refseq_peptide":         "NM_000001\tNP_000001\n",
			"version":                            refused,
		}},
		{"no CDS", nonCodingGTF, "", map[string]string{
			"cdna version":       "CCATGGCCGCCTAAGG\t4\n",
			"transcript_version": refused,
			"peptide_version":    refused,
			"peptide":            refused,
			"3utr":               refused,
		}},
		{"GFF3 and accessions", oneGeneGFF3, accessionsTable, map[string]string{
			"entrezgene_id go_id":                   "77\tGO:0005515\n",
			"entrezgene_accession":                  refused,
			"entrezgene_description":                refused,
			"go_linkage_type":                       refused,
			"name_1006":                             refused,
			"namespace_1003":                        refused,
			"ensembl_gene_id; go_evidence_code=IEA": refused,
		}},
		{"GFF3 and a gene set's table", oneGeneGFF3, geneSetTable, map[string]string{
			"go_id name_1006 go_linkage_type":            "GO:0005515\tprotein binding\tIPI\n",
			"definition_1006":                            refused,
			"ensembl_gene_id; go_parent_term=GO:0003674": refused,
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			genome := annotatedGenome(t, c.annotation, c.xrefs)

			for query, want := range c.results {
				got, err := resultOf(t, genome, shortQuery(t, query))
				isAdvised := err != nil && advice.EndsInCommand(err.Error())
				if got != want || isAdvised != (want == refused) {
					t.Errorf("%s: got %q and the error %v, want %q", query, got, err, want)
				}
			}
			checkEveryAttribute(t, genome)
		})
	}
}

func TestNamesOfAnAnnotationAreNoExternalIDs(t *testing.T) {
	named := strings.ReplaceAll(oneGeneGTF, `gene_name "ALPHA";`, `gene_name "ALPHA"; transcript_name "ALPHA-201";`)
	s := humanSchema(t, annotatedGenome(t, named, ""))

	for _, name := range []string{"gene_name", "transcript_name"} {
		if s.attribute(name) != nil || s.filter("with_"+name) != nil {
			t.Errorf("%s is listed as an external database", name)
		}
	}
}

func TestValuesAsPeopleWriteThem(t *testing.T) {
	genome := annotatedGenome(t, oneGeneGTF, "")

	for filter, want := range map[string]string{
		"external_gene_name=BETA, ALPHA ": "G1\n",
		"chromosome_name=2,\n  1":         "G1\n",
		"external_gene_name= ,":           "",
		"end=5,2000":                      "G1\n",
	} {
		got, err := resultOf(t, genome, shortQuery(t, "ensembl_gene_id;"+filter))
		if got != want || err != nil {
			t.Errorf("%q: got %q and the error %v, want %q", filter, got, err, want)
		}
	}

	for _, filter := range []string{"start=1,000,000", "chromosome_name=1;end=50,630,123"} {
		if got, err := resultOf(t, genome, shortQuery(t, "ensembl_gene_id;"+filter)); err == nil {
			t.Errorf("%s: got %q, want an error", filter, got)
		}
	}
}
