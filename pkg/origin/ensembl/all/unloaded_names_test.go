package all_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/fixture"
)

// serveSmallGenome serves the GTF of testdata/genome after an edit, with a table of cross-references if there is one.
func serveSmallGenome(t *testing.T, edit func(gtf string) string, xrefs string) http.Handler {
	gtf, err := os.ReadFile("testdata/genome/genes.gtf")
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	write := func(name, text string) string {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}

	config := load.GenomeConfig{DB: dir + "/data/", Species: "avis_ficta", Assembly: "Avis1",
		Annotation: write("genes.gtf", edit(string(gtf))), FASTA: "testdata/genome/genome.fa"}
	if xrefs != "" {
		config.Xrefs = write("xref.tsv", "gene_stable_id\ttranscript_stable_id\txref_id\tdb_name\n"+xrefs)
	}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return newOrigin(t, origin.Config{Modules: quickModules(), Genome: fixture.Open(t, config.DB)})
}

// answerTo returns the body of the response to a request, which is written as in testdata/answers.
func answerTo(t *testing.T, h http.Handler, request string) string {
	r, _ := exchange{line: "> " + request}.request(t)
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Body.String()
}

func TestNamesThatLackTheirData(t *testing.T) {
	t.Parallel()

	withoutSymbols := func(gtf string) string {
		return regexp.MustCompile(` gene_name "[^"]*";`).ReplaceAllString(gtf, "")
	}
	withEnsemblIDs := strings.NewReplacer(`gene_id "G`, `gene_id "ENSAFIG`).Replace

	bare := serveSmallGenome(t, withoutSymbols, "")
	rich := serveSmallGenome(t, withEnsemblIDs, "ENSAFIG1\tT1\tNM_000001\tRefSeq_mRNA\nENSAFIG1\tT1\t7157\tEntrezGene\n")

	const hgvs, search = "/vep/avis_ficta/hgvs/", "/search/avis_ficta?q="

	for _, c := range []struct{ target, ofBare, ofRich string }{
		{hgvs + "NM_000487.6:c.4A>G", "no RefSeq IDs", "among its RefSeq IDs"},
		{hgvs + "np_000478:p.Asn2Ser", "no RefSeq IDs", "among its RefSeq IDs"},
		{hgvs + "ARSA(NM_000487.6):c.4A>G", "no RefSeq IDs", "among its RefSeq IDs"},
		{hgvs + "P15289:p.Asn2Ser", "no UniProt IDs", "no UniProt IDs"},
		{hgvs + "ENST00000216124.10:c.4A>G", "no IDs that begin with ENS", "Could not get a Transcript"},
		{hgvs + "ARSA:c.4A>G", "no gene symbols", "Could not get a Transcript"},
		{hgvs + "NG_009260.2:g.7000A>G", "cannot find the sequence", "cannot find the sequence"},
		{"/variant_recoder/avis_ficta/NM_000487.6:c.4A>G", "no RefSeq IDs", "among its RefSeq IDs"},
		{"/variant_recoder/avis_ficta/rs2071421", "no rsIDs", "no rsIDs"},
		{"/vep/avis_ficta/id/rs2071421", "no rsIDs", "no rsIDs"},
		{"/lookup/symbol/avis_ficta/ARSA", "no gene symbols", "No valid lookup found"},

		{search + "NM_000487.6", "no RefSeq IDs", `"notes":[]`},
		{search + "410", "no NCBI Gene IDs", `"notes":[]`},
		{search + "HGNC:713", "no HGNC IDs", "no HGNC IDs"},
		{search + "CCDS14100.2", "no CCDS IDs", "no CCDS IDs"},
		{search + "GO:0005634", "no GO terms", "no GO terms"},
		{search + "ARSA", "no gene symbols", `"notes":[]`},
		{search + "T1", `"notes":[]`, `"notes":[]`},
	} {
		request := "GET " + c.target + " application/json"

		got := answerTo(t, bare, request)
		if !strings.Contains(got, c.ofBare) || strings.Contains(got, "Unable to parse") {
			t.Errorf("%s on a genome without names gives %s, want %q and no fault of the name", c.target, got, c.ofBare)
		}
		if got := answerTo(t, rich, request); !strings.Contains(got, c.ofRich) {
			t.Errorf("%s on a genome with some names gives %s, want %q", c.target, got, c.ofRich)
		}
	}
}

func TestAdviceInEachFormat(t *testing.T) {
	t.Parallel()

	const (
		name     = "NM_000487.6:c.4A>G"
		sentence = "This server has no RefSeq IDs of avis_ficta, so it cannot find 'NM_000487.6'; " +
			"write the gene's symbol or ID in its place."
		command = "origin load --xrefs TABLE --species avis_ficta --db data/"
	)
	h := serveSmallGenome(t, strings.Clone, "")

	for _, request := range []string{
		"GET /vep/avis_ficta/hgvs/" + name + " application/json",
		`POST /vep/avis_ficta/hgvs application/json {"hgvs_notations": ["` + name + `"]}`,
		"POST /vep/avis_ficta/hgvs application/x-ndjson " + name,
		"POST /variant_recoder/avis_ficta application/x-ndjson " + name,
	} {
		body := answerTo(t, h, request)

		var got struct{ Error, Message string }
		err := json.Unmarshal([]byte(body), &got)

		isWhole := strings.HasPrefix(got.Error, sentence) && strings.HasSuffix(got.Error, command)
		if err != nil || !isWhole || got.Message != sentence {
			t.Errorf("%s gives %s, want the message %q, and an error that ends with %q", request, body, sentence, command)
		}
	}

	table := answerTo(t, h, "POST /vep/avis_ficta/hgvs text/tab-separated-values "+name)
	if !strings.HasSuffix(table, "\t"+sentence+"\n") {
		t.Errorf("%s as TSV gives %q, want %q in the last cell", name, table, sentence)
	}

	page := answerTo(t, h, "GET /vep/avis_ficta/hgvs/"+name+" text/html")
	shown, folded, _ := strings.Cut(page, "<details>")
	if !strings.Contains(shown, "in its place.</p>") || !strings.Contains(folded, command) {
		t.Errorf("%s as a page gives %s, want the sentence, and the command folded away", name, page)
	}
}
