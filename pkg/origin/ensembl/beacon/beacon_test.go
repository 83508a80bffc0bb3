package beacon

import (
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/test/kit/goldentest"
)

// Package ga4gh replays the beacon's recorded responses.

const (
	chromosome7 = queryPath + "?assemblyId=GRCh38;referenceName=7;"
	rs699       = chromosome7 + "start=43809;referenceBases=C;alternateBases="
	copyNumber  = chromosome7 + "referenceBases=N;variantType=CNV;"
)

func TestQueries(t *testing.T) {
	goldentest.CheckExamples(t, Module(), `rs699|welcomeUrl`)
	goldentest.CheckResponses(t, goldentest.Sample(t, Module()), map[string]string{
		"/ga4gh/beacon?content-type=text/xml": `200 <opt>.*beaconId="org.ensembl.rest"`,

		rs699 + "a":                 `200 .*"exists":true.*"dbSNP:rs6990000".*"BRAF".*missense_variant.*EFO:0004330`,
		rs699 + "G":                 `200 .*"exists":false.*"resultSets":\[\]`,
		rs699 + "A;end=5":           `200 .*Invalid parameter end`,
		rs699 + "A;datasetIds=dgva": `200 .*"exists":false.*"resultSets":\[\]`,
		rs699 + "A;datasetIds=x":    `200 .*Invalid datasetId 'x'`,

		rs699 + "A;includeResultsetResponses=none":                       `200 .*"exists":true.*"resultSets":null`,
		rs699 + "A;includeResultsetResponses=MISS;datasetIds=dgva,dbsnp": `200 .*true,"numTotalResults":1.*"id":"dgva"`,

		chromosome7 + "referenceBases=C;start=43000;end=45000": `200 .*"rs699".*"rs900000023"`,
		chromosome7 + "referenceBases=C;start=0;end=9e9":       `400 .*smaller range`,
		chromosome7 + "referenceBases=C;start=x;end=9":         `200 .*Invalid start`,

		copyNumber + "start=149000,150000;end=151000,152000": `200 .*"esv9000004".*intergenic_variant`,
		copyNumber + "start=149000,149800;end=151000,152000": `200 .*"exists":false`,
	})
}

func TestCADD(t *testing.T) {
	settings := filepath.Join(t.TempDir(), "scores")
	if err := errors.Join(os.WriteFile(settings, []byte("CADD: {file: scores.gz}"), 0o600), tabix.Write(settings+".gz",
		[]byte("#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n7\t43810\tC\tA\t1.5\t22.1\n"),
		tabix.Columns{Sequence: 1, Start: 2, End: 2})); err != nil {
		t.Fatal(err)
	}
	sources, err := scores.Open(settings)
	if err != nil {
		t.Fatal(err)
	}
	goldentest.CheckResponses(t, goldentest.Sample(t, Module(sources...)),
		map[string]string{rs699 + "A": `200 .*"cadd_phred":22.1,"cadd_raw":1.5\}\]`})
	for _, e := range Module(sources...).Endpoints[1:] {
		if !slices.Contains(e.Spec.Tags, "scores:"+scores.Version(sources)) {
			t.Errorf("%s has the tags %q, so edges would keep old scores", e.Spec.ID, e.Spec.Tags)
		}
	}
}

// The sample genome has no structural variant in a gene, so this test supplies the hits.
func TestStructuralEffects(t *testing.T) {
	s := search{module: newModule(nil), call: ensembl.Call{Genome: goldentest.SampleGenome(t)},
		slice: assembly.Slice{On: &assembly.Sequence{Name: "7"}}}
	for class := range structuralAlleles {
		site := &variation.Site{Start: 43_000, End: 46_000, Class: class}
		s.hits = append(s.hits, &hit{Site: site, result: &beaconVariant{}})
	}
	if err := s.addStructuralEffects(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, h := range s.hits {
		got := h.result.Molecular.Effects
		if !slices.Contains(got, beaconTerm{"SO:0001627", "intron_variant"}) ||
			strings.HasSuffix(h.Class, "deletion") && !slices.Contains(got, beaconTerm{"SO:0001906", "feature_truncation"}) {
			t.Errorf("%s has the effects %v", h.Class, got)
		}
	}
}

func TestGnomADNames(t *testing.T) {
	got := gnomAD(map[string]any{"afr": 0.1, "gnomade": 0.2, "gnomadg_fin": 0.3, "gnomadg_remaining": 0.4})
	want := []beaconFrequency{{"gnomAD exomes", 0.2},
		{"gnomAD genomes allele frequency in samples of Finnish ancestry", 0.3}, {"gnomAD genomes remaining", 0.4}}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func FuzzQuery(f *testing.F) {
	h := goldentest.Sample(f, Module())
	f.Add("43809", "C", "alternateBases", "A")
	f.Add("1,2", "N", "end", "3,50000")
	f.Fuzz(func(t *testing.T, start, reference, name, value string) {
		w := goldentest.Get(h, chromosome7+url.Values{"start": {start}, "referenceBases": {reference},
			name: {value}}.Encode())
		if w.Code >= 500 {
			t.Errorf("%d %.300s", w.Code, w.Body)
		}
	})
}
