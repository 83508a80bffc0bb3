package table

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/test/kit/goldentest"
)

// The genome has a selenocysteine, an edited RNA, a CDS without ends on the reverse strand, a mitochondrial gene across
// the origin, and a patch that borrows bases.
func TestSequences(t *testing.T) {
	cases := []struct{ target, body, want string }{
		{"transcripts?columns=transcript_id,protein_sequence,cds_sequence,cdna_sequence&content-type=text/csv", "",
			`transcript_id,protein_sequence,cds_sequence,cdna_sequence
T1,MUAK,ATGTGAGCCAAATAA,GGAATGTGAGCCAAATAACGC
T2,,,TTTAACGC
T3,XGHF,NCTGGGCATTTCAA,CTGGGCATTTCAA
T4,MWG,ATATGAGGCAGA,ATATGAGGCAGA
T5,MWA,ATGTGGGCC,GGAATGTGGGCC
`},
		{"sequences", "", `>P1.3 gene_id=G1 gene_name=SELENO transcript_id=T1
MUAK
>P3.1 gene_id=G2 transcript_id=T3
XGHF
>P4 gene_id=G3 transcript_id=T4
MWG
>T5.1 gene_id=G4 transcript_id=T5
MWA
`},
		{"sequences?type=CDS&columns=gene_description,strand", `{"ids": ["seleno", "T2", "no\nsuch one"]}`,
			`>T1.2 input=seleno match=symbol gene_description="A ""long"" name" strand=1
ATGTGAGCCAAATAA
>T2 input=T2 match=no_rows
>no_such_one input="no such one" match=not_found
`},
		{"sequences?type=cdna&columns=gene_id", `{"ids": ["T2"]}`, ">T2.1 input=T2 match=stable_id gene_id=G1\nTTTAACGC\n"},
	}

	databases := map[string]string{"homo_sapiens_core_115_1": readFile(t, "testdata/dna.txt")}
	goldentest.OnTables(t, Module(), databases, func(t *testing.T, h http.Handler) {
		for _, c := range cases {
			got := ask(h, "/table/human/"+c.target, c.body).Body.String()
			if diff := cmp.Diff(c.want, got); diff != "" {
				t.Errorf("%s (-want +got)\n%s", c.target, diff)
			}
		}
	})
}

func TestGenomeWithoutDNA(t *testing.T) {
	const refusal = `400 .*no DNA of homo_sapiens.*operator can`

	onAwkwardGenome(t, func(t *testing.T, h http.Handler) {
		goldentest.CheckResponses(t, h, map[string]string{
			"/table/human/transcripts?columns=cdna_sequence": refusal,
			"/table/human/sequences":                         refusal,
		})
	})
}

func TestSequencesEqualThoseOfSequence(t *testing.T) {
	t.Run("sample", func(t *testing.T) { checkAgainstSequence(t, goldentest.SampleGenome(t)) })
	t.Run("test databases", func(t *testing.T) {
		checkAgainstSequence(t, goldentest.GenomeInFolder(t))
	})
}

func checkAgainstSequence(t *testing.T, genome *genomedb.Registry) {
	h, reference := goldentest.Serve(t, Module(), genome), goldentest.Serve(t, sequence.Module(), genome)

	rows := lines(t, h, "/table/homo_sapiens/transcripts?columns=transcript_id,protein_id,protein_sequence,"+
		"cdna_sequence,cds_sequence", "")
	if len(rows) < 50 {
		t.Fatalf("only %d transcripts", len(rows))
	}

	for _, row := range rows {
		cells := strings.Split(row, "\t")

		for _, c := range []struct{ id, kind, got string }{
			{cells[1], "protein", cells[2]}, {cells[0], "cdna", cells[3]}, {cells[0], "cds", cells[4]},
		} {
			var want struct{ Seq string } // empty after an error
			target := "/sequence/id/" + c.id + "?species=homo_sapiens&content-type=application/json&type=" + c.kind
			_ = json.Unmarshal(ask(reference, target, "").Body.Bytes(), &want)

			if c.got != want.Seq {
				t.Errorf("%s of %s is %.60q, and in /sequence %.60q", c.kind, cells[0], c.got, want.Seq)
			}
		}
	}
}

func TestPlainList(t *testing.T) {
	const target = "/table/human/genes?content-type=text/tab-separated-values"

	h := goldentest.Sample(t, Module())
	want := ask(h, target, idList([]string{"BRAF", "NOSUCH1"})).Body.String()

	for _, contentType := range []string{"", "application/x-www-form-urlencoded", "text/plain", "text/csv"} {
		r := httptest.NewRequest(http.MethodPost, target, strings.NewReader("\ufeffBRAF\r\nNOSUCH1\r\n"))
		r.Header.Set("Content-Type", contentType)

		w := httptest.NewRecorder()
		h.ServeHTTP(w, r)
		if w.Code != http.StatusOK || w.Body.String() != want {
			t.Errorf("%q: %d %s, want %s", contentType, w.Code, w.Body, want)
		}
	}
}
