package biomart_test

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl/biomart"
	"mirrornet/pkg/test/kit/goldentest"
)

// askForSequences sends a query of the human dataset. A word is an attribute, or a filter and its values with "=".
func askForSequences(h http.Handler, settings, words string) string {
	query := "<Query " + settings + "><Dataset name='hsapiens_gene_ensembl'>"

	for word := range strings.FieldsSeq(words) {
		name, values, isFilter := strings.Cut(word, "=")
		if isFilter {
			query += fmt.Sprintf("<Filter name='%s' value='%s'/>", name, values)
		} else {
			query += fmt.Sprintf("<Attribute name='%s'/>", name)
		}
	}
	return goldentest.Get(h, "/biomart/martservice?query="+url.QueryEscape(query+"</Dataset></Query>")).Body.String()
}

// onSmallGenome runs a test on the genome with which /table tests its sequences. Its chromosome reads:
//
//	CCCCC GGA ATGTGAGCC GTTTAG AAATAA CGC TTTT TTGAAATGCCCAG ACGTA
//	      5'  CDS       intron CDS    3'       G2, reverse
//
// G1 has T1, with a selenocysteine, and the non-coding T2, whose RNA is edited. The CDS of G2 lacks both ends. G3
// crosses the origin of the mitochondrion, GGCAGA CCCCTTTT ATATGA. G4 lies on a patch of G1.
func onSmallGenome(t *testing.T, test func(*testing.T, http.Handler)) {
	tables, err := os.ReadFile("../table/testdata/dna.txt")
	if err != nil {
		t.Fatal(err)
	}
	goldentest.OnTables(t, biomart.Module(), map[string]string{"homo_sapiens_core_115_1": string(tables)}, test)
}

func TestKindsOfSequence(t *testing.T) {
	// A result has a word for each gene, transcript or exon. "-" stands for "Sequence unavailable".
	results := map[string]string{
		"peptide": "MUAK* - XGHF MWG* MWA",
		"coding":  "ATGTGAGCCAAATAA - NCTGGGCATTTCAA ATATGAGGCAGA ATGTGGGCC",
		"cdna":    "GGAATGTGAGCCAAATAACGC TTTAACGC CTGGGCATTTCAA ATATGAGGCAGA GGAATGTGGGCC",
		"5utr":    "GGA - - - GGA",
		"3utr":    "CGC - - - -",

		"gene_exon":              "GGAATGTGAGCC AAATAACGC CTGGGCATTTCAA ATATGAGGCAGA GGAATGTGGGCC",
		"gene_exon_intron":       "GGAATGTGAGCCGTTTAGAAATAACGC CTGGGCATTTCAA ATATGAGGCAGA GGAATGTGGGCC",
		"transcript_exon_intron": "GGAATGTGAGCCGTTTAGAAATAACGC AAATAACGC CTGGGCATTTCAA ATATGAGGCAGA GGAATGTGGGCC",

		"gene_flank upstream_flank=2":                "CC GT TT CC",
		"gene_flank upstream_flank=1e+05":            "CCCCC TACGT TATGAGGCAGACCCCTTTT CCCCC",
		"gene_flank downstream_flank=5":              "TTTTT AAAAG CCCCT GTTTA",
		"transcript_flank upstream_flank=3":          "CCC TAG CGT TTT CCC",
		"coding_gene_flank upstream_flank=4":         "CGGA ACGT TTTT CGGA",
		"coding_gene_flank downstream_flank=4":       "CGCT AAAA CCCC GTTT",
		"coding_transcript_flank downstream_flank=4": "CGCT - AAAA CCCC GTTT",

		"5utr upstream_flank=1 downstream_flank=3":                         "CGGAATG - - - CGGAATG",
		"3utr downstream_flank=2":                                          "CGCTT - - - -",
		"coding upstream_flank=2 ensembl_gene_id=G1":                       "GAATGTGAGCCAAATAA -",
		"coding downstream_flank=2 ensembl_gene_id=G1":                     "ATGTGAGCCAAATAACG -",
		"cdna upstream_flank=2 downstream_flank=1 ensembl_gene_id=G2":      "GTCTGGGCATTTCAAA",
		"gene_exon upstream_flank=0 downstream_flank=2 ensembl_gene_id=G1": "GGAATGTGAGCCGT AAATAACGCTT",
	}

	onSmallGenome(t, func(t *testing.T, h http.Handler) {
		for words, want := range results {
			body := strings.ReplaceAll(askForSequences(h, "", words), "Sequence unavailable", "-")

			got := strings.Join(strings.Fields(body), " ")
			if got != want {
				t.Errorf("%s:\n got %s\nwant %s", words, got, want)
			}
		}
	})
}

func TestColumnsBesideASequence(t *testing.T) {
	cases := []struct{ settings, words, want string }{
		{"header='1'", "ensembl_transcript_id peptide rank exon_chrom_start ensembl_gene_id=G1",
			"Peptide\tTranscript stable ID\tExon rank in transcript\tExon region start (bp)\n" +
				"MUAK*\tT1\t1;2\t6;24\nSequence unavailable\tT2\t1\t24\n"},
		{"", "gene_exon ensembl_exon_id ensembl_transcript_id ensembl_gene_id=G1",
			"GGAATGTGAGCC\tE1\tT1\nAAATAACGC\tE2\tT1;T2\n"},
		{"formatter='FASTA' header='1'", "ensembl_gene_id 3utr ensembl_peptide_id ensembl_gene_id=G1",
			">G1|P1\nCGC\n>G1|\nSequence unavailable\n"},
	}

	onSmallGenome(t, func(t *testing.T, h http.Handler) {
		for _, c := range cases {
			got := askForSequences(h, c.settings, c.words)
			if got != c.want {
				t.Errorf("%s:\n got %q\nwant %q", c.words, got, c.want)
			}
		}
	})
}

func TestSequencesNeedDNA(t *testing.T) {
	tables, err := os.ReadFile("../table/testdata/core.txt")
	if err != nil {
		t.Fatal(err)
	}

	databases := map[string]string{"homo_sapiens_core_115_1": string(tables)}
	goldentest.OnTables(t, biomart.Module(), databases, func(t *testing.T, h http.Handler) {
		got := askForSequences(h, "", "gene_exon_intron")
		if !strings.HasPrefix(got, "Query ERROR") || !strings.Contains(got, "no DNA") {
			t.Errorf("got %.200q", got)
		}
	})
}

func TestRefusedSequences(t *testing.T) {
	h := goldentest.Sample(t, biomart.Module())

	for words, want := range map[string]string{
		"gene_flank":                  "needs the filter",
		"gene_flank upstream_flank=0": "needs the filter",
		"gene_flank upstream_flank=5 downstream_flank=5": "not both",
		"peptide upstream_flank=3":                       "no flanks",
		"cdna upstream_flank=1000001":                    "0 to 1000000",
		"cdna upstream_flank=1,000":                      "without commas",
		"cdna downstream_flank=-5":                       "downstream_flank",
		"cdna downstream_flank=NaN":                      "downstream_flank",
		"cdna coding":                                    "both sequences",
	} {
		got := askForSequences(h, "", words)
		if !strings.HasPrefix(got, "Query ERROR") || !strings.Contains(got, want) {
			t.Errorf("%s: got %.200q, want an error with %q", words, got, want)
		}
	}
}
