package all_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/haplotypes"
	"mirrornet/pkg/origin/ensembl/ld"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// The known variants have one record per alternative allele, and the cohort has one per position.
func TestKnownVariantsWithOneRecordPerAllele(t *testing.T) {
	t.Parallel()

	const folder = "testdata/cohort_genome/"
	const known = `##fileformat=VCFv4.2
#CHROM POS ID REF ALT QUAL FILTER INFO
1 6011 rs1 C A . . .
1 6011 rs1 C T . . .
1 6013 rs2 A C . . .
1 6013 rs3 A G . . .
`
	config := load.GenomeConfig{
		DB: t.TempDir() + "/data/", Species: "homo_sapiens", Assembly: "GRCh37", Release: 115,
		Annotation: folder + "genes.gff3", FASTA: folder + "genome.fa", Variants: t.TempDir() + "/known.vcf",
	}
	if err := os.WriteFile(config.Variants, []byte(strings.ReplaceAll(known, " ", "\t")), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	genome := fixture.Open(t, config.DB)

	get := func(into any, m ensembl.Module, target, settings string, records ...string) {
		t.Helper()
		w := httptest.NewRecorder()
		goldentest.WithRecords(t, m, genome, settings, records...).ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		if err := json.Unmarshal(w.Body.Bytes(), into); err != nil || w.Code != http.StatusOK {
			t.Errorf("%s: %d %.200s", target, w.Code, w.Body)
		}
	}

	const ofKnown = "{ENST2:5C>A [rs1]} {ENST2:5C>T [rs1]} {ENST2:7A>C [rs2]} {ENST2:7A>G [rs3]}"
	for settings, want := range map[string]string{
		`"use_as_source": 0`:     "[" + ofKnown + " {ENST2:REF []}]",
		`"strict_name_match": 1`: "[" + ofKnown + " {ENST2:REF []}]",
		`"use_as_source": 1`:     "[" + ofKnown + " {ENST2:7A>T [rs3]} {ENST2:REF []}]",
	} {
		type haplotype struct {
			Name     string
			Variants []string `json:"contributing_variants"`
		}
		var got struct {
			CDS []haplotype `json:"cds_haplotypes"`
		}
		get(&got, haplotypes.Module(), "/transcript_haplotypes/human/ENST2", settings,
			"1 6011 rs1 C A,T 1|2 0|0 0|0", "1 6013 rs3;rs2 A G,C,T 0|0 1|2 3|0")

		slices.SortFunc(got.CDS, func(a, b haplotype) int { return strings.Compare(a.Name, b.Name) })
		if fmt.Sprint(got.CDS) != want {
			t.Errorf("%s: %v, want %s", settings, got.CDS, want)
		}
	}

	// Linkage is that of a record's first alternative allele.
	linked := strings.Repeat(" 0|0 0|1 1|1", 8)
	for _, target := range []string{"region/1:6001..6030/P", "rs1/P", "pairwise/rs1/rs3?population_name=P"} {
		var got []struct{ Variation1, Variation2 string }
		get(&got, ld.Module(), "/ld/human/"+target, `"use_as_source": 0`, "1 6011 . C A,T"+linked, "1 6013 . A G,C"+linked)

		if want := "[{rs1 rs3}]"; fmt.Sprint(got) != want {
			t.Errorf("%s: %v, want %s", target, got, want)
		}
	}
}
