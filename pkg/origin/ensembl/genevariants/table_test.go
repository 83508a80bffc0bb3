package genevariants

import (
	"fmt"
	"slices"
	"testing"

	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/protocol/apispec"
)

func TestIntervalsAroundExons(t *testing.T) {
	listed := aroundExons([]transcript{
		{Exons: []interval{{10, 500}, {651, 700}, {852, 900}}},
		{Exons: []interval{{100, 110}, {860, 870}}},
	})
	if want := []interval{{1, 775}, {777, 975}}; !slices.Equal(listed, want) {
		t.Fatalf("got %v, want %v", listed, want)
	}

	// An insertion ends one base before its start.
	for at, want := range map[interval]int{
		{1, 1}: 0, {775, 775}: 0, {775, 777}: 0, {776, 776}: -1, {776, 777}: 1, {777, 777}: 1, {976, 976}: -1,
		{775, 774}: 0, {776, 775}: -1, {777, 776}: -1, {778, 777}: 1,
	} {
		if got := firstOverlapped(listed, at.Start, at.End); got != want {
			t.Errorf("%v is in the interval %d, want %d", at, got, want)
		}
	}
}

func TestCDSOnBothStrands(t *testing.T) {
	for strand, want := range map[int]interval{1: {12, 35}, -1: {15, 38}} {
		on := &assembly.Sequence{Length: 100}
		exons := []*feature.Exon{
			{ID: 1, Phase: -1, At: assembly.Slice{On: on, Start: 11, End: 19, Strand: strand}},
			{ID: 2, Phase: -1, At: assembly.Slice{On: on, Start: 31, End: 39, Strand: strand}},
		}
		if strand < 0 {
			slices.Reverse(exons)
		}

		got := describe(&feature.Transcript{At: assembly.Slice{On: on, Start: 11, End: 39, Strand: strand}, Exons: exons,
			Translation: &feature.Translation{First: exons[0], Start: 2, Last: exons[1], End: 5}})
		if got.CDS == nil || *got.CDS != want {
			t.Errorf("strand %d: got %v, want %v", strand, got.CDS, want)
		}
	}
}

func TestCanonicalTranscriptPrecedesMANEPlusClinical(t *testing.T) {
	exons := []interval{{1, 9}}
	gene := lookupEntry{Transcripts: []lookupEntry{{ID: "a", Exons: exons}, {ID: "b", Exons: exons, Canonical: 1}}}
	all := gene.transcripts()

	for code, want := range map[string]string{"MANE_Plus_Clinical": "b", "MANE_Select": "a"} {
		all[0].setMANE(code, "NM_1")
		if got, err := choose(all, "", "g"); got.ID != want {
			t.Errorf("beside %s: got %q, %v; want %s", code, got.ID, err, want)
		}
	}
}

func TestUpstreamVariantOnTheReverseStrand(t *testing.T) {
	v := overlapEntry{ID: "v", Start: 5, End: 6, Strand: -1, Alleles: []string{"AC", "-", "AT"},
		Clinical: []string{"benign"}}
	set := newRowSet("g")
	if err := set.add(v.known(), "x"); err != nil {
		t.Fatal(err)
	}

	result := table{GeneID: "g", Sequence: "7", ConsequenceIn: "any_gene"}
	rows := set.sorted()
	rows[0].Frequency, rows[0].FrequencyIn = new(0.123456789), "af"
	result.setRows(rows, false, false)

	a := result.answer(apispec.CSV, "s")
	const want = `[species:s id:g] id,other_ids,seq_region_name,start,end,ref,alt,consequence,consequence_in,` +
		`transcript_id,hgvsc,hgvsp,frequency,frequency_in,clinical_significance
v,,7,5,5,G,A,x,any_gene,,,,0.123456789,af,benign
v,,7,5,6,GT,-,x,any_gene,,,,,,benign
`
	if got := fmt.Sprint(a.Tags, " ", string(a.Text)); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}
