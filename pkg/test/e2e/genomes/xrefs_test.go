package genomes

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
)

const (
	xrefGenes = `1|s|gene|1|15|.|+|.|ID=gene:G1;Name=ABC
1|s|mRNA|1|15|.|+|.|ID=transcript:T1;Parent=gene:G1;Name=ABC-201;ccdsid=CCDS7.1
1|s|CDS|1|15|.|+|0|ID=CDS:P1;Parent=transcript:T1;protein_id=P1
1|s|lnc_RNA|1|6|.|+|.|ID=transcript:T2;Parent=gene:G1;Name=ABC-202
`

	// A gene set's table has display names, and a transcript's row also names its protein.
	geneSetTable = "gene_stable_id|transcript_stable_id|protein_stable_id|xref_id|xref_label|description|db_name|" +
		`info_type|source|ensembl_identity|xref_identity
G1|||HGNC:5|ABC|a "first" gene|HGNC Symbol|DIRECT|||
G1|||11|ABC|a gene|NCBI gene (formerly Entrezgene)|DEPENDENT|HGNC Symbol:HGNC:5||
G1|||600001|A GENE; ABC [*600001]||MIM gene|DEPENDENT|NCBI gene (formerly Entrezgene):11||
G1|T1|P1|ABC-201|ABC-201|a gene|Transcript name|MISC|||
G1|T1|P1|CCDS7.1|CCDS7.1||CCDS|DIRECT|||
G1|T1|P1|GO:0005515|GO:0005515|protein binding|GO|DIRECT|UniProtKB:P12345:IPI; UniProtKB:P12345:IEA||
G1|T1|P1|NM_000001|NM_000001.2||RefSeq mRNA|DIRECT||50|100
G1|T1|P1|NP_000001|NP_000001.3|a protein|RefSeq peptide|DIRECT||100|100
G1|T1|P1|P12345|P12345.4|A protein|UniProtKB/Swiss-Prot|DIRECT||100|100
G1|T1|P1|X1|X1||Atlas of Yetis|DIRECT|||
G1|T1|P1|uc001aaa.1|uc001aaa.1||UCSC Stable ID|COORDINATE_OVERLAP|||
G1|T2||XR_000002|XR_000002.1||RefSeq ncRNA predicted|DIRECT|||
G9|||12|DEF||NCBI gene (formerly Entrezgene)|DEPENDENT|||
`

	// A release's tables have the API's names. Every row names a transcript, and entrez.tsv repeats a gene's entries.
	releaseHeader = "gene_stable_id|transcript_stable_id|protein_stable_id|xref|db_name|info_type|source_identity|" +
		"xref_identity|linkage_type\n"
	entrezTable = releaseHeader + `G1|T1|P1|11|EntrezGene|DEPENDENT|-|-|-
G1|T1|P1|ABC-202|EntrezGene_trans_name|MISC|-|-|-
G1|T2|-|11|EntrezGene|DEPENDENT|-|-|-
G1|T2|-|ABC-202|EntrezGene_trans_name|MISC|-|-|-
`
	refSeqTable = releaseHeader + `G1|T1|P1|NM_000001|RefSeq_mRNA|DIRECT|50|100|-
G1|T1|P1|NP_000001|RefSeq_peptide|DIRECT|100|100|-
G1|T2|-|XR_000002|RefSeq_ncRNA_predicted|DIRECT|-|-|-
`
	uniProtTable = releaseHeader + `G1|T1|P1|P12345|Uniprot/SWISSPROT|DIRECT|100|100|-
G1|T1|P1|P12345-1|Uniprot_isoform|DIRECT|-|-|-
`
)

// genomeWithXrefs writes the files of a genome with the tables. Each | is a tab.
func genomeWithXrefs(t *testing.T, tables ...string) load.GenomeConfig {
	write := func(name, text string) string {
		path := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, "|", "\t")), 0o644); err != nil {
			t.Fatal(err)
		}
		return path
	}

	config := load.GenomeConfig{
		DB: filepath.Join(t.TempDir(), "genome.sqlite"), Species: species, Assembly: assembly,
		Annotation: write("genes.gff3", xrefGenes), FASTA: write("genome.fa", ">1\nATGAAACCCGGGTAA\n"),
		Xrefs: write("table.tsv", tables[0]),
	}
	for _, table := range tables[1:] {
		config.MoreXrefs = append(config.MoreXrefs, write("table.tsv", table))
	}
	return config
}

// okBody returns the JSON of a response, which must have the status 200.
func (s server) okBody(t *testing.T, path string) string {
	t.Helper()
	response, err := http.Get(s.URL + path + "&content-type=application/json")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: status %d, %s, %v", path, response.StatusCode, body, err)
	}
	return string(body)
}

// xrefsOf returns the sorted databases, labels and identities that /xrefs/id lists.
func (s server) xrefsOf(t *testing.T, query string) string {
	t.Helper()
	var entries []struct {
		Database string `json:"dbname"`
		Label    string `json:"display_id"`
		Identity int    `json:"ensembl_identity"`
	}
	if err := json.Unmarshal([]byte(s.okBody(t, "/xrefs/id/"+query)), &entries); err != nil {
		t.Fatal(err)
	}

	var listed []string
	for _, e := range entries {
		listed = append(listed, strings.TrimSuffix(fmt.Sprintf("%s=%s %d", e.Database, e.Label, e.Identity), " 0"))
	}
	slices.Sort(listed)
	return strings.Join(listed, ", ")
}

func TestXrefTables(t *testing.T) {
	const (
		gene = "EntrezGene=ABC, HGNC=ABC, MIM_GENE=A GENE; ABC [*600001]"
		mRNA = "CCDS=CCDS7.1, GO=GO:0005515, HGNC_trans_name=ABC-201, RefSeq_mRNA=NM_000001.2 50, UCSC=uc001aaa.1, " +
			"transcript_name=ABC-201"
		protein = "Atlas of Yetis=X1, RefSeq_peptide=NP_000001.3 100, Uniprot/SWISSPROT=P12345.4 100"
	)
	merged := map[string]string{
		"G1": gene, "T1": mRNA, "P1": protein + ", Uniprot_isoform=P12345-1",
		"T2": "EntrezGene_trans_name=ABC-202, RefSeq_ncRNA_predicted=XR_000002.1, transcript_name=ABC-202",
	}

	for name, c := range map[string]struct {
		tables []string
		want   map[string]string
	}{
		"of a gene set": {[]string{geneSetTable}, map[string]string{"G1": gene, "T1": mRNA, "P1": protein}},
		"of a release": {[]string{entrezTable, refSeqTable, uniProtTable}, map[string]string{
			"G1": "EntrezGene=11, gene_name=ABC",
			"T1": "CCDS=CCDS7.1, RefSeq_mRNA=NM_000001 50, transcript_name=ABC-201",
			"P1": "RefSeq_peptide=NP_000001 100, Uniprot/SWISSPROT=P12345 100, Uniprot_isoform=P12345-1",
		}},
		"labels first": {[]string{geneSetTable, entrezTable, refSeqTable, uniProtTable}, merged},
		"labels last":  {[]string{entrezTable, refSeqTable, refSeqTable, uniProtTable, geneSetTable}, merged},
	} {
		t.Run(name, func(t *testing.T) {
			s := serveConfig(t, genomeWithXrefs(t, c.tables...))

			for id, want := range c.want {
				if got := s.xrefsOf(t, id+"?all_levels=0"); got != want {
					t.Errorf("%s has %s\nwant %s", id, got, want)
				}
			}

			selected := s.xrefsOf(t, "T1?external_db=RefSeq_mRNA")
			if !strings.HasPrefix(selected, "RefSeq_mRNA=NM_000001") || strings.Contains(selected, ",") {
				t.Errorf("external_db selects %s", selected)
			}

			// These tables name no MANE pair, so a RefSeq name's position may be another on T1.
			for _, hgvs := range []string{"NM_000001.2:c.4A>G", "NM_000001:c.4A>G", "NP_000001.3:p.Lys2Glu"} {
				s.expect(t, "/vep/"+species+"/hgvs/"+hgvs, 400, "T1, which cross-references it", "--xrefs")
			}

			for _, hgvs := range []string{"T1:c.4A>G", "P1:p.Lys2Glu"} {
				body := s.okBody(t, "/vep/"+species+"/hgvs/"+hgvs+"?xref_refseq=1&uniprot=1")
				for _, want := range []string{`"K/E"`, `"refseq_transcript_ids":["NM_000001`, `"swissprot":["P12345`} {
					if !strings.Contains(body, want) {
						t.Errorf("%s lacks %s: %s", hgvs, want, body)
					}
				}
			}
		})
	}
}

func TestEvidenceCodes(t *testing.T) {
	header, _, _ := strings.Cut(geneSetTable, "\n")

	for sources, want := range map[string]string{
		"UniProtKB:P12345:IPI; InterPro:IPR000001:IEA; UniProtKB:P54321:IPI": `"linkage_types":["IEA","IPI"]`,
		"UniProtKB:P12345:IC; UniProtKB:P12345:IE":                           `"linkage_types":["IC"]`,
		"TAS":           `"linkage_types":["TAS"]`,
		"UniProtKB:P12": "",
	} {
		table := header + "\nG1|T1|P1|GO:0005515|GO:0005515||GO|DIRECT|" + sources + "||\n"
		s := serveConfig(t, genomeWithXrefs(t, table, table))

		body := s.okBody(t, "/xrefs/id/T1?external_db=GO")
		got := regexp.MustCompile(`"linkage_types":\[.*?\]`).FindString(body)
		if got != want || strings.Count(body, `"dbname"`) != 1 {
			t.Errorf("%s gives %s", sources, body)
		}
	}
}

func TestXrefTablesInTheReport(t *testing.T) {
	pasted := strings.ReplaceAll(refSeqTable, "RefSeq_", "RefSeq\u00a0")
	pasted = strings.ReplaceAll(pasted, "_predicted", " predicted")

	report, err := load.Genome(t.Context(), genomeWithXrefs(t, geneSetTable, pasted, releaseHeader))
	if err != nil {
		t.Fatal(err)
	}

	if report.Xrefs != 15 || len(report.Sources) != 5 {
		t.Errorf("%d rows from %+v", report.Xrefs, report.Sources)
	}

	notes := strings.Join(report.Notes, "\n")
	namesOneDatabase := strings.Contains(notes, `"Atlas of Yetis"`) && strings.Count(notes, `" (`) == 1
	if !namesOneDatabase || !strings.Contains(notes, "skipped 1 row ") || !strings.Contains(notes, "no rows") {
		t.Errorf("notes: %s", notes)
	}
}

func TestUnusableXrefTables(t *testing.T) {
	for want, table := range map[string]string{
		"ena.tsv, which": "species|taxid|gene_stable_id|transcript_stable_id|protein_stable_id|primary_accession|" +
			"secondary_accession\nYeti|1|G1|T1|P1|CM000001|\n",
		"no line ends":     strings.ReplaceAll(strings.ReplaceAll(geneSetTable, "G1", "ENSG1"), "\n", ""),
		"names no feature": releaseHeader + "G7|T7|-|11|EntrezGene|DEPENDENT|-|-|-\n",
	} {
		config := genomeWithXrefs(t, refSeqTable, table)

		_, err := load.Genome(t.Context(), config)
		if err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(), config.MoreXrefs[0]) {
			t.Errorf("got %v, want %q and the file", err, want)
		}
	}
}
