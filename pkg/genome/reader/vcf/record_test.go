package vcf_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/vcf"
)

func parse(t *testing.T, line string) *vcf.Record {
	t.Helper()

	var r vcf.Record
	if err := r.Parse([]byte(strings.ReplaceAll(line, " ", "\t"))); err != nil {
		t.Fatal(err)
	}

	return &r
}

func TestGenotypes(t *testing.T) {
	for call, want := range map[string]string{
		"0|1": "[0 1] true", "1|0": "[1 0] true", "1/0": "[1 0] false", "0|1/2": "[0 1 2] true", "|1|0": "[1 0] true",
		"/2": "[2] false", "10/11": "[10 11] false", "12|1": "[-1 1] true", ".1/x": "[-1 -1] false",
		"2|1:9": "[2 1] true",
		"":      "[-1] false",
	} {
		r := parse(t, "1 1 . A "+strings.Repeat("C,", 10)+"G . . . GT:DP "+call+" "+call)

		for sample := range 2 {
			if got := fmt.Sprint(r.Genotype(nil, sample)); got != want {
				t.Errorf("%q in sample %d: got %s, want %s", call, sample, got, want)
			}
		}
	}

	for _, line := range []string{"1 1 . A C . . .", "1 1 . A C . . . DP 1"} {
		if got, _ := parse(t, line).Genotype(nil, 0); got != nil {
			t.Errorf("%s has the genotype %v", line, got)
		}
	}
}

func TestSamplesAtAnyDistance(t *testing.T) {
	var columns []string
	for i := range 120 {
		columns = append(columns, fmt.Sprint(i))
	}

	r := parse(t, "1 1 . A C . . . DP "+strings.Join(columns, " "))

	for from := range columns {
		for to := range columns {
			r.Sample(from)

			if got := r.Sample(to); !slices.Equal(got, columns[to:to+1]) {
				t.Fatalf("after sample %d, sample %d is %v", from, to, got)
			}
		}
	}

	if got := r.Sample(120); got != nil {
		t.Errorf("a sample after the last is %q", got)
	}
}

func TestRecordsWithoutPositionOrBases(t *testing.T) {
	for _, start := range []string{"1\tx\t.\tA", "1\t-1\t.\tA", "1\t1\t.\t"} {
		if err := new(vcf.Record).Parse([]byte(start + "\tC\t.\t.\t.")); err == nil {
			t.Errorf("%q is accepted", start)
		}
	}
}

func TestCollectionsOfASpecies(t *testing.T) {
	species := &genomedb.Species{Name: "homo_sapiens", Aliases: []string{"human"}, Assembly: "GRCh38"}

	for names, want := range map[[2]string]bool{
		{"Homo_sapiens", "grch38"}: true, {"human", ""}: true, {"human", "GRCh37"}: false, {"mouse", "GRCh38"}: false,
	} {
		all := vcf.Collections{{Species: names[0], Assembly: names[1]}}
		if got := len(all.Of(species)) == 1; got != want {
			t.Errorf("%v: got %v", names, got)
		}
	}
}

func TestPopulationsOfTheSettings(t *testing.T) {
	const text = `{"collections": [{"annotation_type": "cadd"}, {"id": "a", "species": "b", "filename_template": "c",
		"_note": 1, "assembly": null, "type": "local", "population_prefix": "p:", "populations": {%s}}]}`

	list, err := vcf.ParseSettings(fmt.Appendf(nil, text, `"10": "EUR", "9": {"name": "q:ALL", "_raw_name": ""},
		"8": {"name": "q:AFR", "_raw_name": "afr", "_ac": "c", "_an": "n", "_af": "f"}`))
	if err != nil || len(list) != 1 {
		t.Fatal(list, err)
	}

	want := []vcf.InfoPopulation{
		{Name: "q:AFR", Suffix: "_afr", CountKey: "c", TotalKey: "n", FrequencyKey: "f"},
		{Name: "q:ALL"}, {Name: "p:EUR", Suffix: "_EUR"},
	}
	if !slices.Equal(list[0].InfoPopulations, want) {
		t.Errorf("got %+v, want %+v", list[0].InfoPopulations, want)
	}

	for _, nameless := range []string{`"1": {}`, `"1": 7`} {
		if _, err := vcf.ParseSettings(fmt.Appendf(nil, text, nameless)); err == nil {
			t.Errorf("%s is accepted", nameless)
		}
	}
}
