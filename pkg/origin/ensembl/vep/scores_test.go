package vep_test

import (
	"encoding/json"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
	"mirrornet/pkg/test/kit/tabixtest"
)

// tables holds score files in their published layouts. The sample genome has CTTGACAGAAT at 7:43805, in a
// reverse-strand gene.
var tables = map[string]string{
	"whole_genome_SNVs.tsv.gz": "## CADD GRCh38-v1.7 (c) University of " +
		"Washington\n#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n" +
		"7\t43812\tG\tC\t3.5\t25.30\n7\t43812\tG\tT\t-0.1\t1.17\n",
	"gnomad.genomes.r4.0.indel.tsv.gz": "## CADD GRCh38-v1.7 (c) University of " +
		"Washington\n#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n" +
		"7\t43805\tCT\tC\t1.5\t18\n",
	"dbNSFP.gz": "#chr\tpos(1-based)\tref\talt\taaref\taaalt\tEnsembl_transcriptid\tLRT_pred\tCADD_phred\t" +
		"SIFT_score\tTSL\n7\t43812\tG\tC\tS\tC\tENST00000288602\tD\t99\t0.123\t5\n",
	"AlphaMissense_hg38.tsv.gz": "# Copyright 2023 DeepMind Technologies Limited\n#\n# Licensed under CC BY-NC-SA " +
		"4.0 license\n" +
		"#CHROM\tPOS\tREF\tALT\tgenome\tuniprot_id\ttranscript_id\tprotein_variant\tam_pathogenicity\tam_class\n" +
		"chr7\t43812\tG\tC\thg38\tP15056\tENST00000288602.10\tS775C\t0.2937\tlikely_benign\n",
}

const settings = `
CADD:
  file: [whole_genome_SNVs.tsv.gz, gnomad.genomes.r4.0.indel.tsv.gz]
AlphaMissense:
  file: AlphaMissense_hg38.tsv.gz
dbNSFP:
  file: dbNSFP.gz
`

func open(t *testing.T, settings string) []*scores.Source {
	t.Helper()
	dir := t.TempDir()
	for name, table := range tables {
		tabixtest.Write(t, filepath.Join(dir, name), table, 1, 2, 2)
	}
	file := filepath.Join(dir, "scores.yaml")
	if err := os.WriteFile(file, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	sources, err := scores.Open(file)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { scores.Close(sources) })
	return sources
}

func TestScores(t *testing.T) {
	genome := fixture.OpenSample(t)
	module, err := vep.WithScores(open(t, settings))
	if err != nil {
		t.Fatal(err)
	}
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{module}, Genome: genome})
	if err != nil {
		t.Fatal(err)
	}
	request := func(method, target, body string) string {
		r := httptest.NewRequest(method, target, strings.NewReader(body))
		r.Header.Set("Content-Type", "application/json")
		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		return w.Body.String()
	}
	const (
		cadd  = `"cadd_phred":25.3,"cadd_raw":3.5`
		both  = cadd + `,"alphamissense":{"am_pathogenicity":0.2937,"am_class":"likely_benign"}`
		indel = `"cadd_phred":18,"cadd_raw":1.5`
	)
	for _, c := range []struct{ method, target, body, want, not string }{
		{"GET", "/vep/human/region/7:43812-43812:1/C?CADD=1&AlphaMissense=1", "", both, ""},
		{"POST", "/vep/human/region", `{"variants":["7 43812 43812 C/G -1"],"CADD":1}`, cadd, "am_"},
		{"GET", "/vep/human/region/7:43812-43812:1/C?CADD=0", "", "missense_variant", "cadd"},
		{"GET", "/vep/human/hgvs/7:g.43812G%3EC?CADD=1", "", cadd, ""},
		{"GET", "/vep/human/hgvs/7:g.43807del?CADD=1", "", indel, ""}, // the table deletes the first T of CTT
		{"POST", "/vep/human/region", `{"variants":["7 43812 . G C,T . . ."],"CADD":1}`,
			`"cadd_phred":1.17,"cadd_raw":-0.1`, ""},
		{"POST", "/vep/human/region", `{"variants":["7 43805 . CT C . . ."],"CADD":"snv_indels","AlphaMissense":1}`,
			indel, "am_"},
		{"POST", "/vep/human/region?CADD=1", `{"variants":["7 43805 43900 DEL 1"]}`, "coding_sequence_variant", "cadd"},
		{"GET", "/vep/human/region/7:43812-43812:1/C?dbNSFP=LRT_pred,transcript_id,LRT_pred,x", "",
			`"lrt_pred":"D","dbnsfp_transcript_id":"invalid_field","x":"invalid_field"`, `"transcript_id":"i`},
		{"GET", "/vep/human/region/7:43812-43812:1/C?dbNSFP=SIFT_score,TSL,CADD_phred&CADD=1", "",
			`"dbnsfp_sift_score":0.123,"dbnsfp_tsl":5,"dbnsfp_cadd_phred":99`, `"sift_score":0.123`},
		{"GET", "/vep/human/region/7:43812-43812:1/C?dbNSFP=CADD_phred", "", `"cadd_phred":99`, "dbnsfp_"},
		{"GET", "/vep/human/region/7:43812-43812:1/C?dbNSFP=CADD_phred&CADD=1", "", cadd, `"cadd_phred":99`},
		{"POST", "/vep/human/hgvs", `{"hgvs_notations":["7:g.43812G>C"],"CADD":1}`, cadd, ""},
		{"POST", "/vep/human/region?CADD=1&AlphaMissense=1&content-type=application/x-ndjson",
			`{"variants":["7 43812 . G C . . ."]}`, both, ""},
		{"GET", "/vep/human/region/7:43812-43812:1/C?REVEL=1", "", "REVEL was ignored", `"error"`},
		{"GET", "/vep/human/region/7:43812-43812:1/C?REVEL=1&strict=1", "",
			"Its operator can add a table", "transcript_consequences"},
		{"GET", "/vep/mouse/region/6:43812-43812:1/A?CADD=1", "",
			"CADD was ignored: this server's scores are for homo_sapiens GRCh38, not mus_musculus GRCm39", "cadd_"},
	} {
		got := request(c.method, c.target, c.body)
		if !strings.Contains(got, c.want) || c.not != "" && strings.Contains(got, c.not) || !json.Valid([]byte(got)) {
			t.Errorf("%s %s %s is %s; want %s and no %q", c.method, c.target, c.body, got, c.want, c.not)
		}
	}
	for format, separator := range map[string]string{"text/x-vcf": "|", "text/tab-separated-values": "\t"} {
		got := request("POST", "/vep/human/region?dbNSFP=SIFT_score,TSL,CADD_phred&CADD=1&tsl=1&content-type="+format,
			`{"variants":["7 43812 . G C"]}`)
		for _, want := range []string{"|SIFT_score|dbNSFP_TSL|CADD_phred", "|0.123|5|99", "|25.30|"} {
			if !strings.Contains(got, strings.ReplaceAll(want, "|", separator)) {
				t.Errorf("%s lacks %s:\n%s", format, want, got)
			}
		}
	}

	if api := request("GET", "/openapi.json", ""); !strings.Contains(api, `"name":"CADD"`) ||
		strings.Contains(api, `"name":"REVEL"`) {
		t.Error("/openapi.json must list CADD and not REVEL")
	}
}

// Score names must not collide with existing parameters or fields.
func TestScoresNames(t *testing.T) {
	for text, want := range map[string]string{
		"hgvs: {file: whole_genome_SNVs.tsv.gz, values: {a: 5}}": "hgvs is a parameter of /vep already",
		"My: {file: whole_genome_SNVs.tsv.gz, values: {gene_id: 5}}": "My has a value gene_id, which is already a " +
			"field of the response",
		"CADD: {file: whole_genome_SNVs.tsv.gz}\n" +
			"Other: {file: whole_genome_SNVs.tsv.gz, values: {cadd_raw: 5}}": "Other has a value cadd_raw, which is " +
			"already a field of CADD",
	} {
		if _, err := vep.WithScores(open(t, text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}

func TestScoresThatContradictTheGenomeAreRefused(t *testing.T) {
	dir := t.TempDir()
	tabixtest.Write(t, filepath.Join(dir, "shifted.tsv.gz"), "#Chrom\tPos\tRef\tAlt\tScore\n7\t43805\tA\tG\t1\n"+
		"7\t43806\tA\tG\t1\n7\t43807\tA\tG\t1\n7\t43812\tG\tC\t1\n", 1, 2, 2)
	sources := open(t, settings+"Mine: {file: "+dir+"/shifted.tsv.gz, ref: Ref, alt: Alt, values: {mine: Score}}\n")

	module, err := vep.WithScores(sources)
	if err != nil {
		t.Fatal(err)
	}
	goldentest.CheckResponses(t, goldentest.Sample(t, module), map[string]string{
		"/vep/human/region/7-43812-G-C?Mine=1": `400 .*contradicts the genome`,
		"/vep/human/region/7-43812-G-C?CADD=1": `200 .*"cadd_phred":25.3`,
	})
}

// The table's first rows do not show that it pads alleles, and the origin trims the input's record.
func TestSameRecordGetsItsScore(t *testing.T) {
	const ref = "GCCACCATGGCTAAACGTGAGTAAG"
	table := "#Chrom\tPos\tRef\tAlt\tScore\n" + strings.Repeat("1\t1\tC\tT\t0\n", 2000) +
		"1\t11\t" + ref + "\t" + ref[:24] + "\t7\n"

	file := filepath.Join(t.TempDir(), "padded.tsv.gz")
	tabixtest.Write(t, file, table, 1, 2, 2)
	module, err := vep.WithScores(open(t, "Mine: {file: "+file+", ref: Ref, alt: Alt, values: {mine: Score}}"))
	if err != nil {
		t.Fatal(err)
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: loadSmallGenome(t, smallGene, "")})
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()

	goldentest.CheckResponses(t, goldentest.Serve(t, module, registry), map[string]string{
		"/vep/homo_sapiens/region/1-11-" + ref + "-" + ref[:24] + "?Mine=1": `200 .*"mine":7`,
	})
}
