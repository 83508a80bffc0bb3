package genestore

import (
	"fmt"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
)

func TestTranscriptsThatVEPIgnores(t *testing.T) {
	for _, c := range []struct {
		id, logic, attribute, assembly string
		refSeq, want                   bool
	}{
		{id: "t"},
		{want: true},
		{id: "t", logic: "estgene", want: true},
		{id: "t", attribute: "readthrough_tra", want: true},
		{id: "t", logic: "refseq_human_import"},
		{id: "t", logic: "refseq_human_import", refSeq: true, want: true},
		{id: "t", logic: "refseq_import", refSeq: true},
		{id: "t", logic: "refseq_import", assembly: "GRCh37", refSeq: true, want: true},
		{id: "t", logic: "other", assembly: "GRCh37", refSeq: true},
	} {
		var x feature.Transcript
		x.StableID, x.Logic, x.Attributes = c.id, c.logic, []feature.Attribute{{Code: c.attribute, Value: "1"}}
		x.At.On = &assembly.Sequence{System: &assembly.CoordSystem{Version: c.assembly}}

		if got := (&Reader{RefSeq: c.refSeq}).ignores(&x); got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestEditsAreCheckedAndSorted(t *testing.T) {
	attributes := []feature.Attribute{{Code: "other", Value: "2 2 A"}}
	for _, value := range []string{"7 8", "1 0 GG", "4 4 T", "5", "0 1 A", "5 3 A", "x 1 A", "1 x A"} {
		attributes = append(attributes, feature.Attribute{Code: rnaEdit, Value: value})
	}

	var got string
	for _, edit := range edits(attributes, rnaEdit) {
		got += fmt.Sprintf("%d-%d:%s ", edit.Start, edit.End, edit.Seq)
	}

	if want := "1-0:GG 4-4:T 7-8: "; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestIntervalsOfIndexes(t *testing.T) {
	const mega = 1 << indexBits

	for position, want := range map[int64][2]int64{1: {1, mega}, mega: {1, mega}, mega + 1: {mega + 1, mega + 9}} {
		if at := IndexInterval(&assembly.Sequence{Length: mega + 9}, position); [2]int64{at.Start, at.End} != want {
			t.Errorf("%d lies in %d-%d, want %v", position, at.Start, at.End, want)
		}
	}
}
