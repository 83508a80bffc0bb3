package ld_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/info"
	"mirrornet/pkg/origin/ensembl/ld"
	"mirrornet/pkg/test/kit/goldentest"
)

func TestExamples(t *testing.T) { goldentest.CheckExamples(t, ld.Module(), `"r2":"[01]\.\d{6}"`) }

// pairs returns a response's pairs as "a-b c-d", or its error.
func pairs(h http.Handler, target string) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", "/ld/human/"+target, nil))
	var list []struct{ Variation1, Variation2 string }
	if json.Unmarshal(w.Body.Bytes(), &list) != nil {
		return fmt.Sprint(w.Code, " ", w.Body)
	}
	var names []string
	for _, p := range list {
		names = append(names, p.Variation1+"-"+p.Variation2)
	}
	return strings.Join(names, " ")
}

func TestSelection(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	db, _ := genome.Owned("homo_sapiens", "variation")
	var at int
	var alleles string
	if err := db.QueryRow(t.Context(), `SELECT seq_region_start, allele_string FROM {variation_feature}
		WHERE variation_name = 'rs900000001'`).Scan(&at, &alleles); err != nil {
		t.Fatal(err)
	}
	linked := strings.Repeat(" 0|0 0/1 1|1", 8)
	records := []string{
		fmt.Sprint("NC_000007.14 ", at, " . ", strings.Replace(alleles, "/", " ", 1), linked),
		fmt.Sprint("NC_000007.14 ", at+200_000, " far A AT", linked),
		"chrX 16384 twoBins ACG A" + linked,
		"chrX 16390 . A T" + linked,
		"chrX 16391 haploid A T" + strings.Repeat(" 0 1 1", 8),
		"chrX 16392 thirdAllele A T,G" + strings.Repeat(" 0|0 0|2 1|1", 8),
		"chrX 116390 distant A T" + linked,
		"chrX 212992 lastOfBin A T" + linked,
		"chrX 212993 firstOfBin A T" + linked,
	}
	h := goldentest.WithRecords(t, ld.Module(), genome, `"use_as_source": 1`, records...)
	for target, want := range map[string]string{
		"rs900000001/P?r2=1":               "rs900000001-far",
		"rs900000001/P?window_size=400":    "rs900000001-far",
		"rs900000001/P?window_size=399":    "",
		"rs900000001/SAMPLE:all":           "",
		"pairwise/rs900000001/rs900000001": "",
		"region/X:1..200000/P":             "twoBins-chrX_16390_A/T chrX_16390_A/T-distant",
		"region/X:16386..17000/P":          "twoBins-chrX_16390_A/T",
		"region/X:212992..212993/P":        "lastOfBin-firstOfBin",
		"region/X:210000..212993/P":        "lastOfBin-firstOfBin",
		"region/X:212993..220000/P":        "",
		"region/13:1..1000/P":              "",
		"rs900000001/P?window_size=NaN":    `400 {"error":"window_size needs to be a value between 0 and 500."}`,
	} {
		if got := pairs(h, target); got != want {
			t.Errorf("%s: %q, want %q", target, got, want)
		}
	}
	h = goldentest.WithRecords(t, ld.Module(), genome, `"use_as_source": 0`, records...)
	if got := pairs(h, "rs900000001/P"); got != "" {
		t.Errorf("a variant that the database lacks is reported: %s", got)
	}
}

// The first variant of X is linked to rs900000001 of chromosome 7, and to two sites 1,000 and 1,001 bases before it.
func TestWindowAndOtherChromosome(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	db, _ := genome.Owned("homo_sapiens", "variation")
	core, _ := genome.Owned("homo_sapiens", "core")
	linked := strings.Repeat(" 0|0 0/1 1|1", 8)

	var x int
	err := core.QueryRow(t.Context(), `SELECT MIN(seq_region_id) FROM {seq_region} WHERE name = 'X'`).Scan(&x)
	if err != nil {
		t.Fatal(err)
	}

	find := func(condition string) (name string, at int, alleles string) {
		err := db.QueryRow(t.Context(), `SELECT variation_name, seq_region_start, allele_string FROM {variation_feature}
			WHERE `+condition+` AND seq_region_start > 2000 AND allele_string LIKE '_/_' AND allele_string NOT LIKE '%-%'
			ORDER BY seq_region_start`).Scan(&name, &at, &alleles)
		if err != nil {
			t.Fatal(err)
		}
		return name, at, strings.Replace(alleles, "/", " ", 1) + linked
	}
	_, on7, calls7 := find("variation_name = 'rs900000001'")
	name, onX, callsX := find(fmt.Sprint("seq_region_id = ", x))

	h := goldentest.WithRecords(t, ld.Module(), genome, `"use_as_source": 1`,
		fmt.Sprint("7 ", on7, " . ", calls7),
		fmt.Sprint("X ", onX-1001, " outside A T", linked),
		fmt.Sprint("X ", onX-1000, " inside A T", linked),
		fmt.Sprint("X ", onX, " . ", callsX))

	for target, want := range map[string]string{
		name + "/P?window_size=2":                             name + "-inside",
		"pairwise/rs900000001/" + name + "?population_name=P": "rs900000001-" + name,
	} {
		if got := pairs(h, target); got != want {
			t.Errorf("%s: %q, want %q", target, got, want)
		}
	}
}

func TestWithoutFiles(t *testing.T) {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{ld.Module(), info.Module()},
		Genome: goldentest.SampleGenome(t)})
	if err != nil {
		t.Fatal(err)
	}
	if got := pairs(h, "rs900000001/P"); !strings.HasPrefix(got, "400") || !strings.Contains(got, "--variant-files") {
		t.Errorf("%s, want a 400 that names the flag", got)
	}
	if strings.Contains(string(h.OpenAPI()), `"/ld/`) {
		t.Error("the endpoints are listed")
	}
}
