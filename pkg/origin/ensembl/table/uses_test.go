package table

import (
	"encoding/json"
	"net/http"
	"os"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// serveBareGTF serves a gene that has nothing but a name, an exon and these rows of cross-references.
func serveBareGTF(t *testing.T, species, assembly, xrefs string) http.Handler {
	dir := t.TempDir()
	c := load.GenomeConfig{DB: dir + "/data/", Species: species, Assembly: assembly, Annotation: dir + "/genes.gtf",
		FASTA: dir + "/genome.fa"}

	for path, text := range map[string]string{
		c.Annotation:       "1\tlab\texon\t1\t9\t.\t+\t.\t" + `gene_id "G1"; transcript_id "T1"; gene_name "ALPHA";` + "\n",
		dir + "/xrefs.tsv": "gene_stable_id\tdb_name\txref_id\n" + xrefs,
		c.FASTA:            ">1\nCCATGGCCGCCTAAGG\n",
	} {
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	if xrefs != "" {
		c.Xrefs = dir + "/xrefs.tsv"
	}
	if _, err := load.Genome(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	return goldentest.Serve(t, Module(), fixture.Open(t, c.DB))
}

func TestDataThatIsNotLoaded(t *testing.T) {
	const refused = "400 with advice"
	const names = "human/genes?columns=gene_name"

	human, mouse := serveBareGTF(t, "human", "GRCh38", ""), serveBareGTF(t, "mouse", "GRCm39", "")
	own := serveBareGTF(t, "human", "Lab1", "")
	withHGNC := serveBareGTF(t, "human", "GRCh38", "G1\tHGNC\tHGNC:5\n")

	for _, c := range []struct {
		server       http.Handler
		target, body string
		want         string // refused, or the header Ensembl-Missing
	}{
		{human, "human/genes", "", "descriptions"},
		{human, "human/genes?columns=gene_name", "", ""},
		{human, "human/genes?columns=gene_id,HGNC_ID", "", refused},
		{human, "human/genes", `{"ids": ["G1"], "columns": ["synonyms"]}`, refused},
		{human, "human/genes?input_db=EntrezGene", `{"ids": ["673"]}`, refused},
		{human, "human/genes?mane=yes", "", refused},
		{human, "human/transcripts?coding=1", "", refused},
		{human, "human/transcripts?columns=gencode_basic", "", refused},
		{human, "human/sequences", "", refused},
		{human, "human/sequences?type=cdna", "", ""},
		{human, "human/xrefs", "", refused},
		{human, "human/xrefs?external_db=HGNC", "", refused},
		{mouse, "mouse/transcripts?columns=mane,mane_match,hgnc_id", "", ""},
		{own, "human/genes?columns=entrez_id", "", "xrefs:EntrezGene"},

		{human, names, `{"ids": ["ALPHA", "673"]}`, "xrefs"},
		{human, names, `{"ids": ["ALPHA, FANCD1"]}`, "xrefs"},
		{human, names, `{"ids": ["symbol", "ALPHA", "G1", "ENSG00000000001"]}`, ""},
		{own, names, `{"ids": ["673"]}`, "xrefs"},
		{withHGNC, names, `{"ids": ["HGNC:5", "HGNC:6", "FANCD1"]}`, ""},
		{withHGNC, names, `{"ids": ["FANCD1", "673", "NM_004333.6"]}`, "xrefs:entrezgene, xrefs:refseq"},
	} {
		w := ask(c.server, "/table/"+c.target, c.body)
		got := w.Header().Get("Ensembl-Missing")

		if w.Code != http.StatusOK {
			got = w.Body.String()

			var body struct{ Error string }
			err := json.Unmarshal(w.Body.Bytes(), &body)
			if err == nil && w.Code == http.StatusBadRequest && advice.EndsInCommand(body.Error) {
				got = refused
			}
		}
		if got != c.want {
			t.Errorf("%s %s: got %q, want %q", c.target, c.body, got, c.want)
		}
	}

	for _, c := range ofTranscripts {
		w := ask(human, "/table/human/transcripts?columns="+c.name, "")
		if w.Body.String() == c.name+"\n\"\"\n" {
			t.Errorf("the column %s is empty, want a refusal", c.name)
		}
	}
}
