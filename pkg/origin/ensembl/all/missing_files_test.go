package all_test

import (
	"bytes"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/cache/batch/elements"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/header"
	"mirrornet/pkg/test/kit/fixture"
)

// fromGTF loads testdata/genome as a human assembly. variants and xrefs are the text of further files, or empty.
func fromGTF(t *testing.T, assembly, variants, xrefs string) *genomedb.Registry {
	dir := t.TempDir()
	config := load.GenomeConfig{DB: dir + "/data/", Species: "homo_sapiens", Assembly: assembly, Release: 115,
		Annotation: "testdata/genome/genes.gtf", FASTA: "testdata/genome/genome.fa",
		Variants: savedAs(t, dir, "cohort.vcf", variants), Xrefs: savedAs(t, dir, "ids.tsv", xrefs)}

	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, config.DB)
}

// savedAs returns the path of a new file with a text, or "" if the text is empty.
func savedAs(t *testing.T, dir, name, text string) string {
	if text == "" {
		return ""
	}

	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func questionOf(request string) question { return questionsOf([]string{request})[0] }

// notInGTF matches the requests that name what a GTF file of Ensembl's lacks.
const notInGTF = `feature=(band|repeat|simple|misc|mane|\w*variation|constrained|regulatory|motif|protein_feature)|` +
	`/xrefs/id/|/info/external_dbs|db_type=otherfeatures|/info/assembly.*bands=1|/lookup/id.*phenotypes=1|` +
	`/sequence/region.*mask=|/vep/.*[?&](refseq|merged|mane|appris|ccds|uniprot|xref_refseq|domains|mirna)=1`

// addsField matches the requests with an option that only adds a field.
const addsField = `/(vep|lookup|variant_recoder)/.*[?&]` +
	`((mane|appris|tsl|ccds|uniprot|xref_refseq|domains|mirna|CADD|var_synonyms)=1|fields=mane_select)`

// Ensembl's genome is refused what a lab's own genome gets with a header.
func TestServerWithOnlyGTF(t *testing.T) {
	ensembls := newOrigin(t, origin.Config{Modules: all.Modules(), Genome: fromGTF(t, "GRCh38", "", "")})
	own := newOrigin(t, origin.Config{Modules: quickModules(), Genome: fromGTF(t, "Lab1", "", "")})

	questions := append(everyQuestion(ensembls.Catalogue()), questionsOf([]string{"/xrefs/id/G1",
		"/xrefs/id/G1?external_db=HGNC", "/xrefs/symbol/human/P15056", "/overlap/translation/P1",
		"/vep/human/region/1:131/C?CADD=1", "/lookup/id/G1?expand=1&mane=1"})...)
	questions = append(questions, postLines("/vep/human/region?domains=1", "1 131 . A C\n"))

	for _, q := range questions {
		got, ofOwn := q.ask(ensembls), q.ask(own)
		isMarked := ofOwn.Header().Get(header.Missing) != ""

		switch {
		case ofOwn.Code != http.StatusOK, q.matches(`GRCh38|ENS[A-Z]+\d`): // the example is for other data
		case q.matches(notInGTF) && !isMarked:
			t.Errorf("%s: a lab's own genome gives no header", q)
		case q.matches(addsField), q.matches(`/info/external_dbs`):
			if got.Code != http.StatusOK {
				t.Errorf("%s gives %d %.200s, want the answer without that field", q, got.Code, got.Body)
			}
		case isMarked != isRefusal(got):
			t.Errorf("%s gives %d %.200s, but a lab's own genome lacks %q", q, got.Code, got.Body,
				ofOwn.Header().Get(header.Missing))
		}
	}

	for request, want := range map[string]string{
		"/lookup/id/G1?expand=1":                    "",
		"/sequence/id/P1?mask=soft":                 "",
		"/overlap/id/G1?feature=exon":               "",
		`/lookup/id {"ids":["G1","ENSG0","other"]}`: "",
		"/info/external_dbs/human":                  "xrefs",
		"/xrefs/symbol/human/alpha":                 "xrefs",
		"/vep/human/region/1:131/C?strict=1":        "funcgen, variation",
		"/vep/human/region/1:131/C?LoF=1":           "funcgen, option:LoF, variation",
	} {
		w := questionOf(request).ask(ensembls)
		if got := w.Header().Get(header.Missing); w.Code != http.StatusOK || got != want {
			t.Errorf("%s gives %d and lacks %q, want 200 and %q", request, w.Code, got, want)
		}
	}

	for _, request := range []string{`/lookup/symbol/mus_musculus {"symbols":["Braf"]}`, `/variation/mouse {"ids":["rs1"]}`,
		`/sequence/region/mouse {"regions":["1:1..9"]}`, `/lookup/id {"ids":["G1"],"species":"mouse"}`,
		`/archive/id {"id":["G1.1"]}`, "/lookup/id/ENSMUSG00000002413", "/overlap/id/G1?feature=gene&feature=VARIATION",
		`/sequence/id {"ids":["G1","ENSMUSG00000002413"]}`, `/sequence/id {"ids":["ENSMUSG00000002413"]}`,
		`/lookup/id {"ids":["G1","ENSMUSG00000002413","ENSDART00000023894.1"]}`,
		`/vep/human/region {"variants":["1 131 . A C","rs699"]}`} {
		for _, mode := range []string{"", elements.Whole} {
			q := questionOf(request)
			q.header[header.Elements] = mode

			if w := q.ask(ensembls); !isRefusal(w) {
				t.Errorf("%s, with the elements %q, gives %d %.200s, want a refusal", request, mode, w.Code, w.Body)
			}
		}
	}
}

const (
	vcfHeader  = "##fileformat=VCFv4.2\n##INFO=<ID=AF,Number=A,Type=Float>\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"
	xrefHeader = "gene_stable_id\ttranscript_stable_id\tdb_name\txref_id\n"
)

// labMarks matches the values that only the lab's files have.
var labMarks = regexp.MustCompile(`lab\d|0\.4242|424242|0\.1717`)

func TestMirrorHidesNoDataOfALab(t *testing.T) {
	const public = "1\t131\trs3\tA\tC\t.\t.\t.\n1\t200\trs6\tG\tT\t.\t.\t.\n"
	const cohort = "1\t131\tlab1\tA\tC\t.\t.\tAF=0.4242\n1\t170\tlab2\tT\tA\t.\t.\tAF=0.4242\n"

	upstream := newOrigin(t, origin.Config{Modules: quickModules(),
		Genome: fromGTF(t, "GRCh38", vcfHeader+public, xrefHeader+"G1\t\tEntrezGene\t673\nG1\tT1\tRefSeq_mRNA\tNM_1\n")})

	dir := t.TempDir()
	savedAs(t, dir, "loeuf.tsv", "gene_id\toe_lof_upper\nG1\t0.1717\n")
	sources, err := scores.Open(savedAs(t, dir, "scores.yaml", "LOEUF: {file: loeuf.tsv}"))
	if err != nil {
		t.Fatal(err)
	}

	var log bytes.Buffer
	cfg := origin.Config{Logger: slog.New(slog.NewTextHandler(&log, nil)),
		Genome: fromGTF(t, "GRCh38", vcfHeader+cohort, xrefHeader+"G1\t\tEntrezGene\t424242\nG1\tT1\tRefSeq_mRNA\tNM_424242\n")}
	if cfg.Modules, err = all.WithScores(sources); err != nil {
		t.Fatal(err)
	}
	alone := newOrigin(t, cfg)

	start := func(noForward ...string) *site {
		cfg.Upstream, cfg.NoForward = upstream, noForward
		s := &site{Handler: newOrigin(t, cfg)}
		s.SetFallbackRelease("115", "", nil)
		return s
	}
	beside := start()

	advised := regexp.MustCompile(`--no-forward ([\w,]+)`).FindStringSubmatch(log.String())
	if advised == nil {
		t.Fatalf("the log advises no --no-forward:\n%s", &log)
	}
	keeping := start(strings.Split(advised[1], ",")...)

	t.Run("every request", func(t *testing.T) { compareWithLabAlone(t, alone, beside, keeping) })
	t.Run("sources", func(t *testing.T) { checkWhoAnswersALab(t, beside) })
}

func compareWithLabAlone(t *testing.T, alone *origin.Handler, beside, keeping http.Handler) {
	withMarks := 0

	for _, q := range everyQuestion(alone.Catalogue()) {
		want := q.ask(alone)
		marks := labMarks.FindAllString(want.Body.String(), -1)
		if want.Code != http.StatusOK || len(marks) == 0 {
			continue
		}
		withMarks++

		loses := func(w *httptest.ResponseRecorder) bool {
			return w.Code != http.StatusOK || len(labMarks.FindAllString(w.Body.String(), -1)) < len(marks)
		}

		if w := q.ask(beside); loses(w) && !strings.Contains(w.Header().Get(header.Missing), "local-") {
			t.Errorf("%s loses the lab's data in silence: %d %.200s", q, w.Code, w.Body)
		}
		if w := q.ask(keeping); loses(w) {
			t.Errorf("%s loses the lab's data with --no-forward: %d %.200s", q, w.Code, w.Body)
		}
	}

	t.Logf("%d answers have the lab's data", withMarks)
	if withMarks < 50 {
		t.Error("the examples should find more of it")
	}
}

func checkWhoAnswersALab(t *testing.T, s *site) {
	for _, tt := range []struct{ request, source, has, missing string }{
		{"/vep/human/region/1:131/C", "upstream", "rs3.*lab1", ""},
		{"/vep/human/region/1:131/C?content-type=text/xml", "upstream", "rs3", "local-variants"},
		{"/vep/human/region/1:131/C?xref_refseq=1", "upstream", "lab1.*NM_1", "local-xrefs"},
		{"/vep/human/region/1:131/C?LOEUF=1&strict=1", "local", "0.1717", "variation"},
		{"/vep/human/id/lab1", "local", "lab1", "variation"},
		{"/variant_recoder/human/lab1", "local", "lab1", "variation"},
		{`/vep/human/id {"ids":["lab2","rs6"]}`, "local, upstream", "lab2.*rs6", "variation"},
		{"/overlap/region/human/1:131-131?feature=variation", "upstream", "rs3", "local-variants"},
		{"/overlap/region/human/1:170-170?feature=variation", "local", "lab2", "variation"},
		{"/overlap/region/human/1:170-170?feature=variation&content-type=text/x-gff3", "local", "lab2", "variation"},
		{"/overlap/region/human/1:10-10?feature=variation", "upstream", `^\[\]`, ""},
		{"/xrefs/id/G1?external_db=%25", "upstream", "673", "local-xrefs"},
		{"/xrefs/id/G1", "upstream", "673", "local-xrefs"},
		{"/xrefs/id/G1?external_db=EntrezGene", "local", "424242", "core"},
		{"/xrefs/symbol/human/424242", "local", "G1", "core"},
		{"/xrefs/symbol/human/673", "upstream", "G1", ""},
	} {
		q := questionOf(tt.request)
		if q.body == "" {
			q.header = nil
		}
		w := s.expect(t, q, http.StatusOK, tt.source)

		missing := w.Header().Get(header.Missing)
		if !regexp.MustCompile(tt.has).Match(w.Body.Bytes()) || !strings.Contains(missing, tt.missing) {
			t.Errorf("%s lacks %q and gives %.300s, want %q and %s", tt.request, missing, w.Body, tt.missing, tt.has)
		}
		if q.body == "" && w.Header().Get("Cache-Control") == "no-store" {
			t.Errorf("%s: no cache may keep the answer", tt.request)
		}
	}

	for _, request := range []string{`/variation/human?phenotypes=1 {"ids":["lab1"]}`,
		`/variant_recoder/human {"ids":["lab1","rs6"]}`} {
		s.expect(t, questionOf(request), http.StatusBadRequest, "local")
	}

	q := questionOf(`/vep/human/id?xref_refseq=1&known_variants=0 {"ids":["rs3"]}`)
	q.header[header.Elements] = elements.Whole

	content, _ := elements.Content(q.ask(s).Result())
	encoded, _ := io.ReadAll(content)
	results, err := elements.Decode(encoded, 1)
	if err != nil || !strings.Contains(results[0].Header.Get(header.Missing), "local-xrefs") {
		t.Errorf("the elements of %s are %v (%v), want one that lacks the lab's cross-references", q, results, err)
	}
}
