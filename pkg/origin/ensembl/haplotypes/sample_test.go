package haplotypes_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/haplotypes"
	"mirrornet/pkg/test/kit/goldentest"
)

type haplotype struct {
	Name, Seq, Hex string
	Flags          []string
	Samples        map[string]int
	Variants       []string `json:"contributing_variants"`
	Diffs          []map[string]any
}

type response struct {
	Totals   map[string]int `json:"total_population_counts"`
	LeftOut  int            `json:"samples_left_out"`
	CDS      []haplotype    `json:"cds_haplotypes"`
	Proteins []haplotype    `json:"protein_haplotypes"`
}

func get(t *testing.T, h http.Handler, target string) (r response) {
	t.Helper()
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	if err := json.Unmarshal(w.Body.Bytes(), &r); err != nil || w.Code != http.StatusOK {
		t.Fatalf("%s: %d %.200s", target, w.Code, w.Body)
	}
	return r
}

const braf = "/transcript_haplotypes/human/ENST00000288602?samples=1;sequence=1"

// The substitutions agree with the effects that the variation database stores. BRAF is on the reverse strand.
func TestSampleCohort(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	r := get(t, goldentest.Serve(t, haplotypes.Module(), genome), braf)
	db, _ := genome.Owned("homo_sapiens", "variation")
	effects, err := (&variation.Reader{DB: db}).Effects(t.Context(), "ENST00000288602", false, nil)
	if err != nil {
		t.Fatal(err)
	}
	stored, compared := map[any]string{}, 0
	for _, e := range effects {
		stored[float64(e.VariantID)] = fmt.Sprintf("%d%s>%s", e.CDSStart, e.Alleles[0].Bases, e.Alleles[1].Bases)
	}
	for _, h := range r.CDS {
		for _, d := range h.Diffs {
			if want := stored[d["variation_feature_id"]]; want != "" {
				if compared++; d["diff"] != want {
					t.Errorf("%v, want %s", d, want)
				}
			}
		}
	}
	if compared < 50 || r.Totals["SAMPLE:all"] != 120 || !strings.Contains(fmt.Sprint(r.Proteins), "polyphen_score") {
		t.Errorf("%d substitutions, totals %v, first protein %v", compared, r.Totals, r.Proteins[0].Diffs)
	}
}

// startCodon returns the position of the A of BRAF's start codon, which is CAT on the forward strand.
func startCodon(t *testing.T, genome *genomedb.Registry) int64 {
	return brafTranscript(t, genome).Translation.GenomicEnd()
}

func brafTranscript(t *testing.T, genome *genomedb.Registry) *feature.Transcript {
	core, err := (&feature.Finder{Genome: genome}).Reader(t.Context(), "human", "core")
	if err != nil {
		t.Fatal(err)
	}
	found, err := core.TranscriptsByID(t.Context(), []string{"ENST00000288602"})
	if err != nil {
		t.Fatal(err)
	}
	return found["ENST00000288602"]
}

func TestUnknownPhaseMakesNoHaplotype(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	start := startCodon(t, genome)

	for calls, want := range map[[2]string]int{
		{"0|1", "1|0"}: 200, {"0/1", "1/1"}: 200, {"0/0", "0/1"}: 200,
		{"0/1", "0/1"}: 400, {"0|1", "0/1"}: 400, {"0/1", "0|1"}: 400, {"0|1", ".|1"}: 400,
	} {
		h := goldentest.WithRecords(t, haplotypes.Module(), genome, `"use_as_source": 1`,
			fmt.Sprint("7 ", start-2, " . C G ", calls[0]), fmt.Sprint("7 ", start-1, " . A G ", calls[1]))

		if got := goldentest.Get(h, braf); got.Code != want {
			t.Errorf("%v: %d %.200s, want %d", calls, got.Code, got.Body, want)
		}
	}
}

// The start codon is the highest of the coding bases, so the bases above it are in the UTR.
func TestCarriersOfAVariantAcrossABorderAreLeftOut(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	transcript := brafTranscript(t, genome)
	highest, lowest := transcript.Translation.GenomicEnd(), transcript.Translation.GenomicStart()

	for _, c := range []struct {
		name      string
		at        int64
		alleles   string
		leavesOut int
	}{
		{"from the coding bases outwards", highest - 1, "ATGG A", 1},
		{"into the coding bases", lowest - 10, "ACCCCCCCCCCC A", 1},
		{"beside the coding bases", highest, "TGG T", 0},
		{"before the coding bases", lowest - 3, "ACC A", 0},
		{"within the coding bases", highest - 2, "CAT C", 0},
		{"a substitution in the UTR with shared bases", highest, "TGG TGA", 0},
	} {
		record := fmt.Sprint("7 ", c.at, " . ", c.alleles, " 0|1 0|0")
		r := get(t, goldentest.WithRecords(t, haplotypes.Module(), genome, `"use_as_source": 1`, record), braf)
		if r.LeftOut != c.leavesOut {
			t.Errorf("%s: %d samples are left out, want %d", c.name, r.LeftOut, c.leavesOut)
		}
	}
}

func TestIndelsAndPloidy(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	start := startCodon(t, genome)
	r := get(t, goldentest.WithRecords(t, haplotypes.Module(), genome, `"use_as_source": 1`,
		fmt.Sprint("7 ", start-3, " stop N NTTA 0|1 0 .|."),
		fmt.Sprint("7 ", start-2, " shift CA C,<DEL> 2|0 1 .|.")), braf)
	ref, got := r.CDS[0].Seq, map[string]string{}
	for _, h := range r.CDS {
		got[fmt.Sprint(h.Variants, h.Samples)] = h.Seq
	}
	want := map[string]string{"[] map[S0:1]": ref, "[stop] map[S0:1]": "ATGTAA" + ref[3:],
		"[shift] map[S1:1]": "AG" + ref[3:]}
	if !maps.Equal(got, want) || r.Totals["P"] != 3 || r.LeftOut != 1 {
		t.Errorf("%.20q with totals %v, want %.20q", got, r.Totals, want)
	}
	truncated := func(h haplotype) bool { return h.Seq == "M*" && slices.Contains(h.Flags, "indel") }
	if !slices.ContainsFunc(r.Proteins, truncated) {
		t.Errorf("no truncated protein: %.20v", r.Proteins)
	}
}
