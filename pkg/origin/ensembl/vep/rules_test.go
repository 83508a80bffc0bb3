package vep

import (
	"fmt"
	"slices"
	"testing"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep/annotate"
	"mirrornet/pkg/origin/ensembl/vep/output"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

func TestLongListsOfNamesHaveNoDuplicates(t *testing.T) {
	r := &recoder{fields: []string{"id"}, listed: map[listedName]bool{}}
	var got, other, want []string
	for i := range 200 {
		r.add("id", &got, fmt.Sprint(i%100))
		r.add("id", &other, fmt.Sprint(i%100))
		if i < 100 {
			want = append(want, fmt.Sprint(i))
		}
	}
	if !slices.Equal(got, want) || !slices.Equal(other, want) {
		t.Errorf("got %q and %q", got, other)
	}
}

func TestSynonymsBySource(t *testing.T) {
	got := bySource([]variation.Synonym{{Source: "OMIM", Name: "1"}, {Source: "ClinVar", Name: "B"},
		{Source: "ClinVar", Name: "A"}, {Source: "ClinVar", Name: "B"}})
	if want := []string{"ClinVar: A,B", "OMIM: 1"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMostSevereConsequenceInAGene(t *testing.T) {
	genome := newMadeUp(t)
	q := defaultRequest(source.SpeciesData{})
	g := &GenePredictor{annotator: annotate.Annotator{Data: &q.data, Filter: q.filter, Genome: &source.Window{}}}
	g.annotator.Genome.Reset(t.Context(), genome, "7")
	for _, i := range []int{2, 1, 0} {
		g.transcripts = append(g.transcripts, genome.transcripts[i].Transcript)
	}

	for _, c := range []struct {
		place          int
		preferred, alt string
		want           GenePrediction
	}{
		{201, "ENST02", "T", GenePrediction{"missense_variant", "ENST01", "c.31C>T", "p.His11Tyr"}},
		{114, "ENST03", "A", GenePrediction{"missense_variant", "ENST02", "c.4G>A", "p.Ala2Thr"}},
		{114, "ENST01", "A", GenePrediction{"missense_variant", "ENST01", "c.4G>A", "p.Ala2Thr"}},
		{9114, "ENST01", "A", GenePrediction{}},
	} {
		v := effect.Variant{Range: variant.RangeOf(c.place, c.place), Ref: kilobase[c.place%1000-1:][:1], Alt: c.alt}
		if got, err := g.Predict(v, c.preferred); got != c.want || err != nil {
			t.Errorf("%+v: %+v, %v", c, got, err)
		}
	}
}

func TestEachCodeOfALineIsToldOnce(t *testing.T) {
	var told []string
	s := &stream{request: &request{}}
	s.warn(variant.OptionIgnored, "a")
	s.warn(variant.OptionIgnored, "b")
	s.notify = func(n ensembl.Notice) { told = append(told, fmt.Sprint(n.Line, " ", n.Code, " ", n.Message)) }

	s.notifyOfWarnings(1, []*variant.Variant{{}})
	s.notifyOfWarnings(2, []*variant.Variant{
		{Warnings: variant.Warnings{{Code: variant.InnerStop, Sentence: "c"}}},
		{Warnings: variant.Warnings{{Code: variant.InnerStop, Sentence: "d"}}},
	})
	if want := []string{"1 option_ignored a", "2 inner_stop c", "2 option_ignored a"}; !slices.Equal(told, want) {
		t.Errorf("got %q, want %q", told, want)
	}
}

func TestRecordOfAVariantWithoutPublicAlleles(t *testing.T) {
	v := &variant.Variant{On: &assembly.Sequence{Name: "7"}, Range: variant.RangeOf(114, 115), Name: "COSV1",
		Alleles: "COSMIC_MUTATION"}
	got := output.SiteOf(v, source.NewWindow(t.Context(), &madeUp{}, "7"))
	if want := "{7 114 COSV1 G [] 0}"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
