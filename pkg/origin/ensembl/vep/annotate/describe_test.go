package annotate

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/alleleedit"
	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/scores"
	"mirrornet/pkg/genome/reader/vcffreq"
	"mirrornet/pkg/origin/ensembl/vep/result"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

func TestAlleleIsAsCommonAsInItsCommonestProject(t *testing.T) {
	var k annotation.Known
	for _, f := range []float64{0.001, 0.2, 0.002} {
		k.Frequencies = append(k.Frequencies, annotation.Frequency{Population: vcffreq.Overall, Allele: "A", Frequency: f})
	}

	a, d := &variant.Allele{Number: 1}, &result.Colocated{}
	d.AddAllele(a, "A", "A", &k)
	d.SetFrequencies()
	if got := d.GlobalFrequency(a); got != 0.2 || d.Frequencies != nil {
		t.Errorf("the frequency is %v, and %v is reported", got, d.Frequencies)
	}
}

func TestFieldsOfAKnownVariant(t *testing.T) {
	got := describeKnown(&annotation.Known{Name: "rs1", Sequence: "7", Range: variant.RangeOf(5, 6), Strand: -1,
		Alleles: "AC/-",
		PubMed:  []string{"1", "2"}})

	want := result.Colocated{ID: "rs1", Sequence: "7", Start: 5, End: 6, Strand: -1, Alleles: "AC/-",
		PubMed: []result.Scalar{"1", "2"}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestMatch(t *testing.T) {
	for _, c := range []struct {
		alleles    string
		start      int
		theirs     string
		theirStart int
		strand     int
		want       string
	}{
		{"A/C", 10, "A/C/G", 10, 1, "[{0 C}]"},
		{"A/C", 10, "T/G", 10, -1, "[{0 G}]"},
		{"A/T", 10, "A/C", 10, 1, "[]"},
		{"T/-", 11, "CT/C", 10, 1, "[{0 C}]"},
		{"-/A", 11, "CA/CAA", 10, 1, "[{0 CAA}]"},
		{"A/AA", 11, "-/A", 12, 1, "[{0 A}]"},
	} {
		k := &annotation.Known{Alleles: c.theirs, Start: c.theirStart, Strand: c.strand}
		ref, alt, _ := strings.Cut(c.alleles, "/")
		if got := fmt.Sprint(match([]alleleedit.Edit{alleleedit.Stored(c.start, 1, ref, alt)}, k)); got != c.want {
			t.Errorf("%s on %d and %s on %d share %s, want %s", c.alleles, c.start, c.theirs, c.theirStart, got, c.want)
		}
	}
}

func TestOnlyMessengerRNAsHaveARefSeqOffset(t *testing.T) {
	an := &Annotator{Options: Options{HGVS: true}}
	for id, want := range map[string]int{"NM_1": 2, "XM_1": 2, "NR_1": 0, "ENST01": 0} {
		model := &effect.Transcript{ID: id, RNAEdits: []effect.Edit{{Range: variant.RangeOf(3, 2), Seq: "GG"}}}
		c := &result.Consequence{Transcript: &annotation.Transcript{Prepared: &effect.Prepared{Transcript: model}}}
		c.OnTranscript.CDNA = variant.RangeOf(9, 9)

		if got := an.RefSeqOffset(c); got != want {
			t.Errorf("%s has the offset %d, want %d", id, got, want)
		}
	}
}

func TestValuesOfScores(t *testing.T) {
	value := func(name string, kind scores.Type, text string) scores.Value {
		return scores.Value{Name: name, Type: kind, Text: text}
	}
	first := []scores.Value{value("id", scores.Text, "007"), value("n", scores.Number, "007"),
		value("huge", scores.Scalar, "1e999")}
	if got, want := string(appendObject(first, nil)), `{"id":"007","n":7,"huge":"1e999"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}

	records := [][]scores.Value{first[1:], first}
	if got := joined(records, "id") + "|" + joined(records, "other"); got != "NA&007|" {
		t.Errorf("got %s, want NA&007 and nothing", got)
	}
}
