package phenotype_test

import (
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/phenotype"
	"mirrornet/pkg/test/kit/fixture"
)

var everything = phenotype.Classes{Trait: true, Tumour: true, NonSpecified: true}

func open(t *testing.T) (*phenotype.Reader, assembly.Slice) {
	t.Helper()
	reg := fixture.OpenSample(t)
	human, _ := reg.Resolve("human")
	core, _ := human.Database("core")
	db, _ := human.Database("variation")
	a, err := assembly.New(t.Context(), core)
	if err != nil {
		t.Fatal(err)
	}
	x, err := a.Find(t.Context(), "7", nil)
	if err != nil {
		t.Fatal(err)
	}
	r, err := phenotype.Open(t.Context(), db, a)
	if err != nil {
		t.Fatal(err)
	}
	return r, assembly.Slice{On: x, Start: 1, End: x.Length, Strand: 1}
}

func TestReader(t *testing.T) {
	r, s := open(t)
	t.Run("On", func(t *testing.T) { testOn(t, r, s) })
	t.Run("Naming", func(t *testing.T) { testNaming(t, r) })
	t.Run("EachOfTerms", func(t *testing.T) { testTerms(t, r) })
}

// testOn: each annotation is found on its own first and last base, and not
// beside them, however long it is.
func testOn(t *testing.T, r *phenotype.Reader, s assembly.Slice) {
	all, err := r.On(t.Context(), s, phenotype.Filter{})
	if err != nil || len(all) < 10 {
		t.Fatalf("%d annotations, %v", len(all), err)
	}
	longest := int64(0)
	for _, a := range all {
		longest = max(longest, a.End-a.Start+1)
		for at, want := range map[int64]bool{a.Start: true, a.End: true, a.Start - 1: false, a.End + 1: false} {
			s.Start, s.End = at, at
			found, err := r.On(t.Context(), s, phenotype.Filter{Classes: &everything})
			if err != nil {
				t.Fatal(err)
			}
			if got := slices.ContainsFunc(found, func(f *phenotype.Annotation) bool { return f.ID == a.ID }); got != want {
				t.Errorf("%s of %d to %d is found at %d: %v", a.Object, a.Start, a.End, at, got)
			}
		}
	}
	if longest < 10_000 {
		t.Errorf("the longest annotation has only %d bases", longest)
	}
}

// testNaming: a gene is found alone and in lists, in any case, and as a whole
// word.
func testNaming(t *testing.T, r *phenotype.Reader) {
	all, err := r.Naming(t.Context(), "braf", everything)
	if err != nil {
		t.Fatal(err)
	}
	lists := 0
	for _, a := range all {
		if a.Type == "Gene" || !slices.Contains(strings.Split(a.Genes, ","), "BRAF") {
			t.Errorf("%+v", a)
		}
		if strings.Contains(a.Genes, ",") {
			lists++
		}
	}
	if lists == 0 || lists == len(all) {
		t.Errorf("%d of %d annotations name a list of genes", lists, len(all))
	}
	for _, name := range []string{"BRA", "SMPL0,BRAF,", "", "%"} {
		if none, err := r.Naming(t.Context(), name, everything); len(none) != 0 || err != nil {
			t.Errorf("%q: %d annotations, %v", name, len(none), err)
		}
	}
}

// testTerms: annotations come term by term, and a source narrows them.
func testTerms(t *testing.T, r *phenotype.Reader) {
	find := func(source string, accessions ...string) (order []string, n int) {
		err := r.EachOfTerms(t.Context(), accessions, source, func(accession string, all []*phenotype.Annotation) error {
			order, n = append(order, accession), n+len(all)
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return order, n
	}
	order, both := find("", "EFO:0004330", "EFO:9", "efo:0003900")
	if !slices.Equal(order, []string{"EFO:0004330", "efo:0003900"}) {
		t.Errorf("terms = %q", order)
	}
	_, coffee := find("", "EFO:0004330")
	_, clinVar := find("clinvar", "EFO:0004330", "EFO:0003900")
	if _, none := find("wibble", "EFO:0004330"); none != 0 || coffee == 0 || clinVar == 0 || coffee+clinVar != both {
		t.Errorf("%d of no source, %d about coffee, %d of ClinVar, %d together", none, coffee, clinVar, both)
	}
}
