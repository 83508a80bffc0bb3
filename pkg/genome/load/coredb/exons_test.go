package coredb

import (
	"fmt"
	"testing"

	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/genome/load/generate"
)

func TestPhasesAtTheEndsOfTheCDS(t *testing.T) {
	cds := &gff.CDS{Start: 11, End: 40}

	for _, tt := range []struct {
		first, last     int
		phase, endPhase int8
	}{
		{1, 10, -1, -1},
		{1, 11, -1, 1},
		{10, 21, -1, 2},
		{11, 22, 0, 0},
		{12, 39, 1, 2},
		{13, 40, 2, 0},
		{40, 41, 2, -1},
		{41, 50, -1, -1},
	} {
		if phase, endPhase := phases(cds, tt.first, tt.last); phase != tt.phase || endPhase != tt.endPhase {
			t.Errorf("%+v: got %d and %d", tt, phase, endPhase)
		}
	}
}

func exonOf(start, end uint32) gff.Exon {
	return gff.Exon{Start: start, End: end, Strand: 1}
}

func TestTranscriptsShareOnlyEqualExons(t *testing.T) {
	named := exonOf(1, 9)
	named.ID.Name = "e"

	distinct := []exonRow{
		{Exon: exonOf(1, 9)}, {Exon: exonOf(1, 9), phase: 1}, {Exon: exonOf(1, 9), endPhase: 1}, {Exon: named},
		{Exon: exonOf(2, 9)}, {Exon: exonOf(1, 8)},
	}
	exons := geneExons{latest: map[uint64]int{}}

	for range 2 {
		for i, exon := range distinct {
			if got := exons.use(exon); got != i+1 {
				t.Errorf("%+v is exon %d, want %d", exon, got, i+1)
			}
		}
	}
}

func TestPositionsAtTheEndsOfExons(t *testing.T) {
	d := Database{exonIDs: []int32{6, 7, 8}}
	second := transcript{Transcript: &gff.Transcript{Exons: []gff.Exon{exonOf(1, 9), exonOf(21, 25)}}, firstExon: 1}

	for position, want := range map[int]string{1: "7 1", 9: "7 9", 10: "8 1", 14: "8 5"} {
		if got := fmt.Sprint(d.exonAt(second, position)); got != want {
			t.Errorf("base %d: got %s, want %s", position, got, want)
		}
	}
}

func TestLongestFeatureOfEachKind(t *testing.T) {
	var d Database

	for _, size := range []uint32{1, 100, 2} {
		d.transcripts = append(d.transcripts, transcript{
			gene: &gene{Gene: &gff.Gene{Segment: exonOf(1, 7*size).Segment}},
			Transcript: &gff.Transcript{
				Segment: exonOf(1, 5*size).Segment, Exons: []gff.Exon{exonOf(1, size), exonOf(1, 3*size), exonOf(1, 1)},
			},
		})
	}

	var got string

	table := generate.Table{Fill: d.fillLongestFeatures, Columns: []string{"a", "b", "c"},
		Definition: &mysqldump.Table{Columns: []mysqldump.Column{{Name: "a"}, {Name: "b"}, {Name: "c"}}}}

	err := table.Each(func(row []mysqldump.Value) error {
		got += fmt.Sprintf("%s %d;", row[0].Data, row[2].Int)
		return nil
	})
	if want := "gene 700;transcript 500;exon 300;"; err != nil || got != want {
		t.Errorf("got %s, %v, want %s", got, err, want)
	}
}
