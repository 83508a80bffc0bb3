package ga4gh

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/refset"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/ga4ghfields"
	"mirrornet/pkg/test/kit/goldentest"
)

func TestCodingRegionOfOneBase(t *testing.T) {
	exon := func(start int64) *feature.Exon {
		return &feature.Exon{At: assembly.Slice{Start: start, End: start + 8, Strand: 1}}
	}
	exons := []*feature.Exon{exon(1), exon(11), exon(21), exon(31)}
	protein := &feature.Translation{First: exons[1], Start: 9, Last: exons[2], End: 5}

	var got string
	for _, f := range codingRegions(&feature.Transcript{StableID: "T", Exons: exons, Translation: protein}) {
		got += fmt.Sprintln(f.ID, f.Start, f.End)
	}
	if want := "T.19 18 19\nT.21 20 25\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestUncalledVariantHasAllAlleles(t *testing.T) {
	v := newUncalled("1:v", "v", "7", 10, 11, "AC/-/GT")
	if got := fmt.Sprintln(v.Start, v.End, v.ReferenceBases, v.AlternateBases); got != "9 11 AC [- GT]\n" {
		t.Errorf("got %s", got)
	}
}

func TestLocationOfAnAlleleIsHalfOpen(t *testing.T) {
	if got := alleleLocation([2]int64{5, 7}, "ACG", "T"); got.Start != 4 || got.End != 7 {
		t.Errorf("got %+v", got)
	}
}

func TestHGVSNotationsAsIDs(t *testing.T) {
	for id, want := range map[string]bool{"7:g.1A>C": true, "T1:c.1A>C": true, "P1:p.Met1Leu": true, "1:g1": false} {
		if hgvsNotation.MatchString(id) != want {
			t.Errorf("%s is a notation: %v", id, !want)
		}
	}
}

func TestCollectionsOfOneSourceAreOneDataset(t *testing.T) {
	var call ensembl.Call
	for i, source := range []string{"a", "b", "a", ""} {
		c := new(vcf.Collection)
		c.ID, c.SourceName = fmt.Sprint(i), source
		call.VariantFiles = append(call.VariantFiles, c)
	}

	const want = "[{0cc175b9c0f1b6a831c399e269772661 a a genotypes} {92eb5ffee6ae2fec3ad71c777531578f b b genotypes} " +
		"{Ensembl Ensembl Ensembl annotation}]"
	if got := fmt.Sprint(datasets(call)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestFiltersOfReferenceSets(t *testing.T) {
	sets := refset.Sets{{ID: "a", MD5: "1", Accessions: []string{"x", "y"}},
		{ID: "b", MD5: "2", Accessions: []string{"z"}}}

	for body, want := range map[string]string{
		`{}`: "a b", `{"assemblyId": "b"}`: "b", `{"md5checksum": "1"}`: "a", `{"accession": "y"}`: "a",
		`{"assemblyId": "b", "md5checksum": "1"}`: "", `{"pageSize": 1}`: "a", `{"pageToken": 1}`: "b",
	} {
		r := &request{ReferenceSets: sets}
		if err := json.Unmarshal([]byte(body), &r.body.Object); err != nil {
			t.Fatal(err)
		}

		page, err := searchReferenceSets(t.Context(), r)

		var ids []string
		for _, s := range page.(gaReferenceSetPage).Sets {
			ids = append(ids, s.ID)
		}
		if got := strings.Join(ids, " "); got != want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", body, got, err, want)
		}
	}
}

// A search without pageSize returns as many items as its declaration says.
func TestDefaultPageSizes(t *testing.T) {
	call := ensembl.Call{Genome: goldentest.SampleGenome(t)}
	for i := range 101 {
		c := new(vcf.Collection)
		c.ID, c.SourceName = fmt.Sprint(i), fmt.Sprint("source ", i)
		c.Header = &vcf.Header{Samples: make([]string, 11)}

		call.VariantFiles = append(call.VariantFiles, c)
		call.ReferenceSets = append(call.ReferenceSets, refset.Set{ID: c.ID, Sequences: make([]refset.Sequence, 51)})
	}

	sizes := map[string]int{"datasets/search": 100, "variantsets/search": 10, "callsets/search": 10,
		"referencesets/search": 10, "references/search": 50}
	body := map[string]json.RawMessage{"datasetId": []byte(`""`), "variantSetId": {'1'}, "referenceSetId": {'1'}}

	for _, d := range slices.Concat(collectionEndpoints, referenceEndpoints) {
		want, isTested := sizes[d.path]
		if !isTested {
			continue
		}

		page, err := d.handle(t.Context(), &request{Call: call, body: ga4ghfields.Reader{Object: body}})
		text, _ := json.Marshal(page)
		if got := strings.Count(string(text), `{"id":`); got != want || d.pageSize != want || err != nil {
			t.Errorf("%s: %d items, %v; the declared size is %d, want %d", d.path, got, err, d.pageSize, want)
		}
	}
}
