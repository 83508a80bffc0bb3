package genetable

import (
	"slices"
	"testing"

	"mirrornet/pkg/genome/bio/cdna"
	"mirrornet/pkg/genome/reader/assembly"
)

func TestExonPartsOfSingleBases(t *testing.T) {
	on := &assembly.Sequence{Length: 100}
	exon := func(key, start, end, strand int64) Exon {
		return Exon{On: on, Start: start, End: end, Strand: strand, key: key}
	}
	type translation = cdna.Translation[int64]
	from := func(first, start, last, end int64) translation {
		return translation{First: first, Start: start, Last: last, End: end}
	}

	for name, c := range map[string]struct {
		exons       []Exon
		translation translation
		length      int64
		want        []ExonParts
	}{
		"one coding base in each exon": {
			[]Exon{exon(1, 41, 50, -1), exon(2, 30, 30, -1), exon(3, 11, 20, -1)}, from(1, 10, 3, 1), 3,
			[]ExonParts{
				{UTR5: Span{42, 50}, Coding: Span{41, 41}, InCDNA: Span{10, 10}, InCDS: Span{1, 1}},
				{Coding: Span{30, 30}, InCDNA: Span{11, 11}, InCDS: Span{2, 2}},
				{Coding: Span{20, 20}, UTR3: Span{11, 19}, InCDNA: Span{12, 12}, InCDS: Span{3, 3}},
			}},
		"across the origin": {
			[]Exon{exon(1, 96, 5, 1)}, from(1, 6, 1, 6), 1,
			[]ExonParts{{Span{96, 100}, Span{1, 1}, Span{2, 5}, Span{6, 6}, Span{1, 1}}}},
		"ends before it starts": {[]Exon{exon(1, 11, 20, 1)}, from(1, 6, 1, 4), 0, []ExonParts{{}}},
	} {
		x := Transcript{Exons: c.exons, translation: c.translation}
		x.divideExons()

		var got []ExonParts
		for _, e := range x.Exons {
			got = append(got, *e.Parts)
		}
		if x.CDSLength != c.length || !slices.Equal(got, c.want) {
			t.Errorf("%s: %d coding bases in %v, want %d in %v", name, x.CDSLength, got, c.length, c.want)
		}
	}
}

func TestDomainsAreDistinctAndSorted(t *testing.T) {
	want := []Domain{
		{Analysis: "pfam", ID: "B", Start: 1, End: 9},
		{Analysis: "pfam", ID: "B", Start: 2, End: 5, Name: "a", Description: "kinase"},
		{Analysis: "pfam", ID: "A", Start: 2, End: 6},
		{Analysis: "pfam", ID: "B", Start: 2, End: 6},
		{Analysis: "smart", ID: "A", Start: 1, End: 2},
	}

	rows := append(slices.Clone(want), Domain{Analysis: "pfam", ID: "B", Start: 2, End: 5},
		Domain{Analysis: "pfam", ID: "B", Start: 2, End: 5, Name: "b", Description: "kinase"})
	slices.Reverse(rows)

	if got := distinctDomains(rows); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestAttributesDoNotDependOnTheOrderOfRows(t *testing.T) {
	sorted := []Attribute{
		{MANEPlusClinical, "NM_3"}, {MANESelect, "NM_1"}, {MANESelect, "NM_2"}, {SupportLevel, "tsl1"},
		{SupportLevel, "tsl2 (remark)"}, {APPRIS, "alternative1"}, {APPRIS, "principal1"},
	}
	rows := append(slices.Clone(sorted), sorted[0])

	for range 2 {
		var x Transcript
		for _, a := range rows {
			x.setAttribute(a.Code, a.Value)
			x.addAttribute(a)
		}

		got := [...]string{x.MANE, x.MANEMatch, x.SupportLevel, x.APPRIS}
		if got != [...]string{MANESelect, "NM_2", "2", "principal1"} || !slices.Equal(x.Attributes, sorted) {
			t.Errorf("got %q and %v", got, x.Attributes)
		}
		slices.Reverse(rows)
	}
}
