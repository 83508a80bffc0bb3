package vep_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// nameResult is the part of a result that shows how a name was read.
type nameResult struct {
	Input      string
	Start, End int
	Alleles    string   `json:"allele_string"`
	Codes      []string `json:"warning_codes"`
}

func (r nameResult) String() string {
	if len(r.Alleles) > 30 {
		r.Alleles = fmt.Sprint(len(r.Alleles), " letters")
	}
	return strings.TrimSpace(fmt.Sprintf("%d-%d %s %s", r.Start, r.End, r.Alleles, strings.Join(r.Codes, " ")))
}

// checkHGVS requests each name. It wants the position, alleles and warning codes, or "400" and a part of the error.
func checkHGVS(t *testing.T, h http.Handler, cases [][2]string) {
	t.Helper()
	for _, c := range cases {
		name, want := c[0], c[1]
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "/vep/human/hgvs/"+url.PathEscape(name), nil))

		if reason, refused := strings.CutPrefix(want, "400 "); refused {
			if w.Code != 400 || !strings.Contains(w.Body.String(), reason) {
				t.Errorf("%s: %d %.300s; want %s", name, w.Code, w.Body, want)
			}
			continue
		}

		var results []nameResult
		err := json.Unmarshal(w.Body.Bytes(), &results)
		if err != nil || len(results) != 1 {
			t.Errorf("%s: %d %.300s; want %s", name, w.Code, w.Body, want)
		} else if got := results[0].String(); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

// rs699 of the sample genome, on the strand of BRAF and on the forward strand.
const onBRAF, onChromosome = "43810-43810 G/T", "43810-43810 C/A"

func TestHGVSSpellings(t *testing.T) {
	checkHGVS(t, sampleOrigin(t), [][2]string{
		{"BRAF V776F", onBRAF},
		{"braf p.(Val776Phe)", onBRAF},
		{"BRAF c.2326G>T", onBRAF},
		{"BRAF p.V776F (c.2326G>T)", onBRAF},
		{"enst00000646891.5 C.2326g>t", onBRAF},
		{"ENST00000646891.5(BRAF):c.2326G>T (p.Val776Phe)", onBRAF},
		{"BRAF(ENST00000646891):c.2326G>T", onBRAF},
		{"NC_000007.14(ENST00000646891.5):c.2326G>T", onBRAF},
		{"NG_007873.3(ENST00000646891.5):c.2326G>T", onBRAF},
		{"BRAF:ENST00000646891:exon18:c.G2326T:p.V776F", onBRAF},
		{"chr7(hg38):g.43,810C>A", onChromosome},
		{"chr7(GRCh38.p14):g.43810C>A (p.V776F)", onChromosome},
		{"GRCh38:7:g.43810C>A", onChromosome},
		{"NC_000007.14(BRAF):g.43810C>A", onChromosome},
		{"13:g.40000_47000del", "40000-47000 7003 letters"},
		{"13:g.40000\u201347000dup", "40000-39999 7003 letters ambiguous_input two_donors"}, // it repeats exons
		{"X:g.1001_1040000del", "1001-1040000 deletion"},
	})
}

func TestHGVSStatementsAreChecked(t *testing.T) {
	checkHGVS(t, sampleOrigin(t), [][2]string{
		{"ENST00000646891.4:c.2326G>T", onBRAF + " other_version"},
		{"ENSP00000493543.7:p.Val776Phe", onBRAF + " other_version"},
		{"ENSG00000157764.1:c.2326G>T", onBRAF + " other_version"},
		{"ENST00000646891.4:c.2326A>T", "400 This server lacks ENST00000646891.4"},
		{"BRAF.2:c.2326G>T", "400 Could not get a Transcript object"},

		{"ENST00000646891(BRAF1):c.2326G>T", onBRAF + " other_transcript"},
		{"ENST00000646891(ENST00000288602):c.2326G>T", onBRAF + " other_transcript"},
		{"ENST00000646891(BRCA2):c.2326G>T", "400 of different genes"},
		{"BRAF(NM_999999.1):c.2326G>T", "400 Could not get a Transcript object for 'NM_999999.1'"},
		{"NC_000013.11(ENST00000646891):c.2326G>T", "400 is on the sequence 7"},
		{"NC_000007.13(ENST00000646891):c.2326G>T", onBRAF + " other_assembly"},

		{"chr7(GRCh37):g.43810del", "400 The name is of the assembly GRCh37"},
		{"7:g.43810del (hg19)", "400 The name is of the assembly hg19"},
		{"chr7(NC_000007.13):g.43810del", "400 is of another assembly"},
		{"NC_000007.13:g.43810del", "400 This server has the assembly GRCh38, with NC_000007.14"},
		{"7(chr13):g.43810del", "400 two sequences"},
		{"7(BRCA2):g.43810C>A", onChromosome + " ambiguous_input"},
		{"7(wibble):g.43810C>A", onChromosome + " ambiguous_input"},
		{"7:g.420001del", "400 7 has 420000 bases"},
		{"7:g.419999_420001dup", "400 7 has 420000 bases"},
		{"7:g.419999_420000dup", "419999-419998 -/NN"},
		{"ENST00000646891:c.-500000_1del", "400 reaches past the end of the sequence"},
		{"ENST00000646891:c.-500000_1dup", "400 reaches past the end of the sequence"},
		{"ENST00000646891:c.2326_*500000del", "400 reaches past the end of the sequence"},
		{"BRCA2:c.-500000_1del", "400 reaches past the end of the sequence"},
		{"BRCA2:c.1_*500000del", "400 reaches past the end of the sequence"},
		{"BRCA2:c.1_*500000dup", "400 reaches past the end of the sequence"},
		{"7:g.43810delG", "400 does not match reference allele"},

		{"ENST00000646891:c.2326G>T (p.Val776Ile)", "400 its DNA change gives p.Val776Phe"},
		{"ENST00000646891:c.2326G>T (p.=)", "400 its DNA change gives p.Val776Phe"},
		{"ENST00000646891:c.2326G>T (p.Trp776Phe)", "400 lacks that residue at position 776"},
		{"ENST00000646891:c.2326G>T (p.?)", onBRAF},
		{"ENST00000646891:c.2326G>T (p.Val776fs)", onBRAF + " ambiguous_input"},
		{"7:g.43810C>A (p.Val776Ile)", onChromosome + " ambiguous_input"},

		{"ENST00000646891:c.2326-2328del", "400 Write a range as 2326_2328"},
		{"ENST00000646891:c.2326 1del", "400 a space between two numbers"},
		{"BRAF:p.Trp776del", "400 does not match input sequence (W)"},
	})
}

// A transcript in brackets counts, and not the gene's preferred one.
func TestHGVSTranscriptInBrackets(t *testing.T) {
	h := sampleOrigin(t)
	spdiOf := func(name string) string {
		status, body := recode(h, "human/"+url.PathEscape(name)+"?fields=spdi", "")
		_, rest, _ := strings.Cut(body, `"spdi"`)
		if status != 200 || strings.Contains(body, "warnings") {
			t.Errorf("%s: %d %s", name, status, body)
		}
		return rest
	}

	alone, preferred := spdiOf("ENST00000530893:c.4000del"), spdiOf("ENST00000380152:c.4000del")
	if got := spdiOf("BRCA2(ENST00000530893):c.4000del"); got != alone || got == preferred {
		t.Errorf("got %s, want %s and not %s", got, alone, preferred)
	}
}

// A name that contradicts itself keeps its place in a batch. One that cannot be resolved is left out.
func TestHGVSBatch(t *testing.T) {
	r := httptest.NewRequest("POST", "/vep/human/hgvs", strings.NewReader(
		`{"hgvs_notations": ["7:g.43810delG", "7:g.43810G>T", "7: g.43810 C>A", " BRAF V776F"]}`))
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	sampleOrigin(t).ServeHTTP(w, r)

	var results []nameResult
	err := json.Unmarshal(w.Body.Bytes(), &results)

	var got []string
	for _, result := range results {
		got = append(got, fmt.Sprint(result.Input, result.Codes))
	}
	const want = "7:g.43810delG[not_annotated], 7:g.43810G>T[not_annotated], 7:g.43810C>A[other_assembly], BRAF V776F[]"
	if err != nil || strings.Join(got, ", ") != want {
		t.Errorf("got %q, %v; want %s", got, err, want)
	}
}

// withCrossReferences returns the sample genome with RefSeq and CCDS accessions for BRAF's MANE transcript, and without
// the accessions of its chromosomes.
func withCrossReferences(t *testing.T) *genomedb.Registry {
	file := fixture.Sample(t, t.TempDir()+"/sample.sqlite")
	db, err := sql.Open("sqlite", file)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	const transcript = "(SELECT transcript_id FROM {transcript} WHERE stable_id = 'ENST00000646891')"
	for _, text := range []string{
		`INSERT INTO {external_db} (external_db_id, db_name, status, priority, type)
			VALUES (99999, 'RefSeq_mRNA', 'KNOWN', 1, 'MISC')`,
		`INSERT INTO {xref} (xref_id, external_db_id, dbprimary_acc, display_label, info_type, info_text) VALUES
			(999998, 99999, 'NM_004333', 'NM_004333.6', 'NONE', ''), (999999, 99999, 'NM_000001', 'NM_000001.2', 'NONE', '')`,
		`INSERT INTO {object_xref} (object_xref_id, ensembl_id, ensembl_object_type, xref_id)
			SELECT xref_id, ` + transcript + `, 'Transcript', xref_id FROM {xref} WHERE external_db_id = 99999`,
		`INSERT INTO {external_db} (external_db_id, db_name, status, priority, type)
			VALUES (99998, 'CCDS', 'KNOWN', 1, 'MISC')`,
		`INSERT INTO {xref} (xref_id, external_db_id, dbprimary_acc, display_label, info_type, info_text)
			VALUES (999997, 99998, 'CCDS1', 'CCDS1.2', 'NONE', '')`,
		`INSERT INTO {object_xref} (object_xref_id, ensembl_id, ensembl_object_type, xref_id)
			VALUES (999997, ` + transcript + `, 'Transcript', 999997)`,
		`UPDATE {transcript_attrib} SET value = 'NM_004333.6' WHERE value LIKE 'NM%' AND transcript_id = ` + transcript,
		`DELETE FROM {seq_region_synonym} WHERE synonym LIKE 'NC%'`,
	} {
		text = strings.NewReplacer("{", `"homo_sapiens_core_115_38.`, "}", `"`).Replace(text)
		if _, err := db.Exec(text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}

	genome, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: file})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { genome.Close() })
	return genome
}

func TestHGVSWithoutRefSeq(t *testing.T) {
	h := goldentest.Serve(t, vep.Module(), withCrossReferences(t))
	goldentest.CheckResponses(t, h, map[string]string{
		"/vep/human/id/rs699?xref_refseq=1":        `200 .*"refseq_transcript_ids":\["NM_00\d+\.\d","NM_00\d+\.\d"\]`,
		"/vep/human/hgvs/7:g.43810del?ccds=1":      `200 .*"ccds":"CCDS1.2"`,
		"/vep/human/id/rs699?ga4gh_vrs=1":          `200 .*"sequence_id":"refseq:NC_000007.14"`,
		"/variant_recoder/human/rs699?ga4gh_vrs=1": `200 .*"sequence_id":"refseq:NC_000007.14"`,
	})
	checkHGVS(t, h, [][2]string{
		{"NM_004333.6(BRAF):c.2326G>T", onBRAF},
		{"nm_004333:c.2326G>T", onBRAF},
		{"NM_004333.4:c.2326G>T", "400 is the MANE pair of NM_004333.6"},
		{"NM_000001.2(BRAF):c.2326G>T", "400 summary table with --xrefs"},
		{"NM_000001.2:c.2326A>T", "400 This server lacks NM_000001.2"},
		{"NC_000007.14:g.43810C>A", onChromosome},
		{"NC_000007.13:g.43810C>A", "400 with NC_000007.14"},
	})
}

// The RNA edit replaces the G of c.2326 with T.
func TestHGVSWithRefSeq(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serveChangedSample(t, nil,
			`UPDATE "OTHER.transcript" SET stable_id = 'NM_004333.6', version = NULL, display_xref_id = NULL
			WHERE stable_id = 'ENST00000288602'`,
			`UPDATE "OTHER.translation" SET stable_id = 'NP_004324.2', version = NULL WHERE stable_id = 'ENSP00000288602'`,
			`INSERT INTO "OTHER.attrib_type" (attrib_type_id, code, name) VALUES (9145, '_rna_edit', 'RNA edit')`,
			`INSERT INTO "OTHER.transcript_attrib" SELECT transcript_id, 9145, '2364 2364 T' FROM "OTHER.transcript"
			WHERE stable_id = 'NM_004333.6'`)

		checkHGVS(t, server.Handler, [][2]string{
			{"NM_004333.6(BRAF):c.2326T>A (p.Phe776Ile)", "43810-43810 G/A"},
			{"NM_004333:c.2326T>A", "43810-43810 G/A"},
			{"NM_004333.7:c.2326T>A", "43810-43810 G/A other_version"},
			{"NM_004333.6:c.2326=", onBRAF},
			{"NM_004333.6:c.2326T>G", "43810-43810 T/G ref_mismatch"},
			{"NM_004333.6:c.2326G>A", "43810-43810 G/A ref_mismatch"},
			{"NP_004324:p.Phe776Ile", "43810-43810 G/A"},
			{"NP_004324.1:p.Phe776Val", "43810-43810 T/G other_version ref_mismatch"},
		})
	})
}

// The database tells where an accession is, and a RefSeq cache has the transcript with its own bases.
func TestHGVSWithRefSeqCache(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := serveChangedSample(t, correctedCache(t),
			`UPDATE "OTHER.transcript" SET stable_id = 'NM_900001.2', version = NULL, display_xref_id = NULL
			WHERE stable_id = 'ENST00000288602'`)

		checkHGVS(t, server.Handler, [][2]string{
			{"NM_900001.3:c.25C>A", "43810-43810 G/A"},
			{"NM_900001.3:c.25T>A", "400 43810-43810 (C) does not match"},
		})
	})
}
