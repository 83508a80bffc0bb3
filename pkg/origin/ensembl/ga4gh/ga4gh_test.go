package ga4gh_test

import (
	"crypto/md5"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/refset"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/ga4gh"
	"mirrornet/pkg/origin/ensembl/lookup"
	"mirrornet/pkg/test/kit/goldentest"
)

func serve(t testing.TB, cfg origin.Config) *origin.Handler {
	t.Helper()
	h, err := origin.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func search(h http.Handler, kind, fields string) *httptest.ResponseRecorder {
	r := httptest.NewRequest("POST", "/ga4gh/"+kind+"/search", strings.NewReader("{"+fields+"}"))
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

const (
	region      = `"referenceName": 7, "start": 0, "end": 1e5`
	variants    = `"variantSetId": 1, ` + region
	features    = `"featureSetId": "Ensembl", ` + region
	annotations = `"variantAnnotationSetId": "Ensembl", ` + region
)

var searches = []struct{ kind, fields, want string }{
	{"variants", variants + `, "variantName": "rs699", "callSetIds": "1:S002"`,
		`200 .*"start":43809,"end":43810,.*"calls":\[\{"callSetId":"1:S002"[^}]*\}\}\]\}\],"nextPageToken":null`},
	{"variants", variants + `, "pageSize": 0`, `200 \{"variants":\[\]`},
	{"variants", variants + `, "pageSize": "ten"`, `400 .*pageSize.*whole number`},
	{"variants", variants + `, "pageToken": {}`, `400 .*pageToken.*string or a number`},
	{"variants", `"variantSetId": 9, ` + region, `400 .*variantsets/search`},
	{"variants", `"variantSetId": 1, "referenceName": "Z", "start": 0, "end": 9`, `200 \{"variants":\[\]`},
	{"variants", `"variantSetId": 1, "referenceName": 7, "start": 43809, "end": 43810`, `200 .*"start":43809,`},
	{"variants", `"variantSetId": 1, "referenceName": 7, "start": 43810, "end": 43811`, `200 \{"variants":\[\]`},
	{"variantannotations", `"variantAnnotationSetId": "Ensembl", "referenceName": 7, "start": 43810, "end": 43811`,
		`200 \{"variantAnnotations":\[\]`},
	{"features", `"featureSetId": "Ensembl", "referenceName": 7, "start": 43809, "end": 43810, "featureTypes": ["exon"]`,
		`200 \{"features":\[\{"id":"ENSE`},
	{"callsets", `"variantSetId": "1", "name": "S06", "pageToken": null`, `200 \{"callSets":\[\{"id":"1:S060"`},
	{"callsets", `"variantSetId": "1", "name": "(.*"`, `200 \{"callSets":\[\]`},
	{"callsets", `"variantSetId": "1", "name": "060"`, `200 \{"callSets":\[\{"id":"1:S060"`},
	{"callsets", `"variantSetId": 9`, `404`},
	{"features", features + `, "featureTypes": ["gene"]`, `200 \{"features":\[\{"id":"ENSG00000157764.14"`},
	{"features", `"parentId": "ENST00000646891.5", "featureTypes": ["cds"], ` + region, `200 .*"CDS_region"`},
	{"features", `"featuresetId": "Ensembl", "referenceName": "Z", "start": 0, "end": 9`, `400 .*/info/assembly`},
	{"variantannotations", annotations + `, "effects": [{"term": "missense_variant"}], "pageSize": 1`,
		`200 .*"SO:0001583"`},
	{"variantannotations", annotations + `, "effects": ["%\" OR \"%"]`, `200 \{"variantAnnotations":\[\]`},
	{"references", `"referenceSetId": "GRCh38", "accession": "SAMPLE_X"`, `200 [^}]*"name":"X"[^}]*\}\]`},
	{"references", ``, `400 .*referenceSetId`},
	{"datasets", `"pageToken": "x"`, `400 .*pageToken`},
}

func TestResponses(t *testing.T) {
	h := goldentest.Sample(t, ga4gh.Module())
	for _, c := range searches {
		w := search(h, c.kind, c.fields)
		if got := fmt.Sprint(w.Code, " ", w.Body); !regexp.MustCompile("^" + c.want).MatchString(got) {
			t.Errorf("%s {%s}: %.600s\nwant %s", c.kind, c.fields, got, c.want)
		}
	}
	goldentest.CheckResponses(t, h, map[string]string{
		"/ga4gh/variants/1:rs699":               `200 .*"callSetId":"1:S060"`,
		"/ga4gh/variants/9:rs699":               `200 .*"name":"rs699".*"start":43809`,
		"/ga4gh/variants/7:g.43810C%3EA":        `200 .*"start":43809,"end":43810,"referenceBases":"C"`,
		"/ga4gh/variants/rs699":                 `400 .*variantSetId:name`,
		"/ga4gh/callsets/1:S00":                 `404`,
		"/ga4gh/variantsets/Ensembl.115.GRCh38": `200 .*"datasetId":"Ensembl"`,
		"/ga4gh/features/ENST00000646891.5":     `200 .*"parentId":"ENSG00000157764.14","childIds":\["ENSE`,
		"/ga4gh/features/ENSG00000157764.1":     `400 .*Cannot find gene`,
	})
}

// allPages follows the page tokens of a search. It returns the items in order and the number of pages.
func allPages(t *testing.T, h http.Handler, list, fields string, size int) (items []string, pages int) {
	t.Helper()
	for token := "null"; pages == 0 || token != "null"; pages++ {
		w := search(h, strings.ToLower(list), fmt.Sprintf(`%s, "pageSize": %d, "pageToken": %s`, fields, size, token))
		var page map[string]json.RawMessage
		var found []json.RawMessage
		if json.Unmarshal(w.Body.Bytes(), &page) != nil || json.Unmarshal(page[list], &found) != nil || pages > 500 {
			t.Fatalf("%s, page %d: %d %.300s", list, pages, w.Code, w.Body)
		}
		for _, item := range found {
			items = append(items, string(item))
		}
		token = string(page["nextPageToken"])
	}
	return items, pages
}

func TestPagesHaveEachItemOnce(t *testing.T) {
	h := goldentest.Sample(t, ga4gh.Module())
	for _, c := range [][2]string{
		{"datasets", `"unused": 0`}, {"callSets", `"variantSetId": 1`}, {"references", `"referenceSetId": "GRCh38"`},
		{"variants", variants + `, "callSetIds": "1:S001"`}, {"variantAnnotations", annotations}, {"features", features},
		{"features", `"parentId": "ENST00000646891.5", ` + region},
		{"features", features + `, "featureTypes": ["exon", "cds", "protein"]`},
		{"features", `"featureSetId": "Ensembl", "referenceName": "X", "start": 0, "end": 9e9`},
	} {
		want, _ := allPages(t, h, c[0], c[1], 1000)
		if got, pages := allPages(t, h, c[0], c[1], 1); pages < 2 || !slices.Equal(got, want) {
			t.Errorf("%s: %d items on %d pages; want %d", c, len(got), pages, len(want))
		}
	}
}

func TestStrandsAreThoseOfLookup(t *testing.T) {
	genome := goldentest.SampleGenome(t)
	h, lookups := goldentest.Serve(t, ga4gh.Module(), genome), goldentest.Serve(t, lookup.Module(), genome)
	seen := map[string]bool{}

	for _, name := range []string{"7", "13", "X"} {
		items, _ := allPages(t, h, "features", `"featureSetId": "Ensembl", "start": 0, "end": 9e9, `+
			`"featureTypes": ["gene", "transcript", "exon"], "referenceName": "`+name+`"`, 1000)

		for _, item := range items {
			var f struct{ ID, Strand string }
			json.Unmarshal([]byte(item), &f)
			id, _, _ := strings.Cut(f.ID, ".")

			want := map[string]string{"POS_STRAND": `"strand":1`, "NEG_STRAND": `"strand":-1`}[f.Strand]
			if got := goldentest.Get(lookups, "/lookup/id/"+id).Body.String(); !strings.Contains(got, want) {
				t.Errorf("%s is on %s, but /lookup gives %s", f.ID, f.Strand, got)
			}
			seen[f.Strand] = true
		}
	}
	if len(seen) != 2 {
		t.Errorf("got the strands %v, want both", seen)
	}
}

func TestLargeCohortGetsShortPages(t *testing.T) {
	var records []string
	for i := range 30 {
		records = append(records, fmt.Sprint("chr7 ", i+1, " . A C ./1", strings.Repeat(" 0|1", 2499)))
	}
	h := goldentest.WithRecords(t, ga4gh.Module(), goldentest.SampleGenome(t), `"source_name": "Cohort"`, records...)
	got := search(h, "variants", `"variantSetId": "test", "pageSize": 1000, `+region).Body.String()
	if strings.Count(got, "callSetId") != 50_000 || !strings.Contains(got, `"genotype":[-1,1]`) ||
		!strings.Contains(got, `"nextPageToken":20}`) {
		t.Errorf("got %.400s; want 20 variants with a missing allele, and a page token", got)
	}
}

func TestBasesMatchTheirChecksum(t *testing.T) {
	cfg := goldentest.Config(t, []ensembl.Module{ga4gh.Module()}, goldentest.SampleGenome(t))
	before := serve(t, cfg).Catalogue().Hash()
	cfg.ReferenceSets = append(cfg.ReferenceSets,
		refset.Set{ID: "NCBI36", Sequences: []refset.Sequence{{Name: "7", MD5: "old", Length: 9}}},
		refset.Set{ID: "GRCh37.p13", Sequences: []refset.Sequence{{Name: "7", MD5: "37", Length: 9}}},
		refset.Set{ID: "GRCh38.p14", Sequences: []refset.Sequence{{Name: "7", MD5: "p14", Length: 9}}},
		refset.Set{ID: "hg38", Name: new("GRCh38"), Sequences: []refset.Sequence{{Name: "7", MD5: "38", Length: 9}}})
	h, id, sum := serve(t, cfg), cfg.ReferenceSets[0].Sequences[0].MD5, md5.New()
	if h.Catalogue().Hash() == before {
		t.Error("the catalogue did not change with the reference sets, so edges would keep old responses")
	}
	for token := 1; token != 0; {
		var page struct {
			Sequence      string
			NextPageToken int
		}
		w := goldentest.Get(h, fmt.Sprintf("/ga4gh/references/%s/bases?nextPageToken=%d", id, token))
		if err := json.Unmarshal(w.Body.Bytes(), &page); err != nil {
			t.Fatal(err)
		}
		sum.Write([]byte(page.Sequence))
		token = page.NextPageToken
	}
	if got := fmt.Sprintf("%x", sum.Sum(nil)); got != id {
		t.Errorf("the pages have the checksum %s, want %s", got, id)
	}
	goldentest.CheckResponses(t, h, map[string]string{
		"/ga4gh/references/old/bases":                      `400 .*not in the served assembly`,
		"/ga4gh/references/" + id + "/bases?start=9;end=2": `400 .*must be less`,
		"/ga4gh/references/37":                             `200 .*release-75/.*s\.GRCh37\.75\.dna\.chromosome\.7`,
		"/ga4gh/references/38/bases?start=8":               `200 \{"offset":8,"sequence":"N","nextPageToken":null`,
		"/ga4gh/references/p14/bases?start=8":              `200 \{"offset":8,"sequence":"N"`,
		"/ga4gh/references/38/bases?end=1001":              `200 .*"nextPageToken":null`,
		"/ga4gh/references/38/bases?end=1002":              `200 .*"nextPageToken":1002`,
	})
}

func TestMissingFilesAreNamed(t *testing.T) {
	h := serve(t, origin.Config{Modules: []ensembl.Module{ga4gh.Module()}, Genome: goldentest.SampleGenome(t)})
	goldentest.CheckResponses(t, h, map[string]string{
		"/ga4gh/variantsets/1":        `400 .*--variant-files`,
		"/ga4gh/referencesets/GRCh38": `400 .*--ga4gh-references`,
		"/ga4gh/featuresets/Ensembl":  `200`,
	})
	for _, e := range h.Catalogue().Endpoints {
		if strings.Contains(e.Path, "reference") || strings.Contains(e.Path, "callsets") {
			t.Errorf("%s is listed", e.Path)
		}
	}
}

func FuzzSearch(f *testing.F) {
	h := goldentest.Sample(f, ga4gh.Module())
	for i, c := range searches {
		f.Add(uint8(i), c.fields)
	}
	f.Fuzz(func(t *testing.T, i uint8, fields string) {
		if w := search(h, searches[int(i)%len(searches)].kind, fields); w.Code >= 500 || !json.Valid(w.Body.Bytes()) {
			t.Errorf("%d %.300s", w.Code, w.Body)
		}
	})
}

func TestPageHasAtMostAThousandVariants(t *testing.T) {
	var records []string
	for i := range 1001 {
		records = append(records, fmt.Sprint("7 ", i+1, " . A C 0|1"))
	}
	h := goldentest.WithRecords(t, ga4gh.Module(), goldentest.SampleGenome(t), `"source_name": "Cohort"`, records...)

	got := search(h, "variants", `"variantSetId": "test", "callSetIds": "test:none", "pageSize": 2000, `+region)
	if !strings.Contains(got.Body.String(), `"nextPageToken":1000}`) {
		t.Errorf("got %d variants, want 1,000 and a page token", strings.Count(got.Body.String(), "referenceBases"))
	}
}
