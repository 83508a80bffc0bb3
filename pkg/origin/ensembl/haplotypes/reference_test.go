package haplotypes

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
)

func selenoprotein() *reference {
	r := &reference{cds: "ATGAAATGACCCTAA", protein: "MKUP*", literal: "MK*P*"}
	r.codons, _ = bio.Codons(1)
	return r
}

// The part has the bases 101 to 106, which are the last six of the coding sequence: CCCTAA.
func TestEditsOnBothStrands(t *testing.T) {
	for _, c := range []struct {
		start, end               int64
		allele, forward, reverse string
	}{
		{101, 101, "G", "9 10 G", "14 15 C"},
		{106, 106, "G", "14 15 G", ""}, // the reference has that base
		{102, 104, "-", "10 13 ", "11 14 "},
		{103, 102, "AG", "11 11 AG", "13 13 CT"},
		{100, 101, "-", "", ""},
		{106, 107, "-", "", ""},
		{101, 100, "A", "", ""},
		{107, 106, "A", "", ""},
		{102, 102, "N", "", ""},
		{102, 102, "", "", ""},
	} {
		for strand, want := range map[int]string{1: c.forward, -1: c.reverse} {
			part := codingPart{assembly.Slice{Start: 101, End: 106, Strand: strand}, 9}
			v := &variation.Variant{Start: c.start, End: c.end}

			got := ""
			if e := selenoprotein().newEdit(part, v, c.allele); e != nil {
				got = fmt.Sprintf("%d %d %s", e.from, e.to, e.bases)
			}
			if got != want {
				t.Errorf("%+v on strand %d: %q", c, strand, got)
			}
		}
	}
}

func TestSeveralEdits(t *testing.T) {
	e := func(from, to int, bases string) *edit { return &edit{from: from, to: to, bases: bases} }

	for want, edits := range map[string][]*edit{
		"ATGCGATGACCCTAA MRUP*":     {e(4, 5, "G"), e(3, 4, "C")},
		"ATGTGACCCTAA MUP*":         {e(5, 6, "C"), e(3, 6, "")},
		"ATGGGGCAATGACCCTAA MGQUP*": {e(3, 4, "C"), e(3, 3, "GGG")},
		"ATGAATGACCCTAA MNDP":       {e(3, 4, "")},
		"ATGAAATGA MKU":             {e(9, 15, "")},
		"ATGAAA MK":                 {e(6, 15, "")},
	} {
		r := selenoprotein()
		cds, applied := r.apply(edits)

		if got := cds + " " + r.proteinOf(cds, applied); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestEditsThatAffectTheProtein(t *testing.T) {
	r := selenoprotein()
	r.cds += "AC" // an incomplete codon

	for e, want := range map[edit]bool{
		{from: 5, to: 6, bases: "G"}:   false,
		{from: 5, to: 6, bases: "C"}:   true,
		{from: 14, to: 15, bases: "G"}: true, // another stop codon
		{from: 16, to: 17, bases: "G"}: false,
		{from: 6, to: 6, bases: "G"}:   true,
	} {
		if got := r.affectsProtein(&e); got != want {
			t.Errorf("%+v: %v", e, got)
		}
	}
}

func TestFlagsOfProteins(t *testing.T) {
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Write([]byte("VEP" + "\x0a\x40" + "\xf4\x01")) // at the first position, A is deleterious and C is tolerated
	z.Close()

	sift, err := variation.Unpack(packed.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	b := builder{predictions: map[string]*variation.Predictions{variation.SIFT: sift}}

	for protein, want := range map[string]string{
		"AKV*": "p:1M>A deleterious [deleterious_sift_or_polyphen]",
		"CKV*": "p:1M>C tolerated []",
		"AAV*": "p:1MK>AA  []",
		"MK*":  "p:3V>*,4del*  [stop_change]",
	} {
		h, changes := b.newHaplotype("protein", "p", "MKV*", protein, nil)
		b.annotateProtein(h, changes)

		if got := fmt.Sprintf("%s %s %v", h.Name, h.Diffs[0].SIFT, *h.Flags); got != want {
			t.Errorf("%s: %s, want %s", protein, got, want)
		}
	}

	// For PolyPhen, the same bytes mean that A is possibly damaging and C is probably damaging.
	b.predictions = map[string]*variation.Predictions{variation.PolyPhen: sift}
	for _, c := range []struct {
		changes []change
		want    string
	}{
		{[]change{{1, "M", "A"}}, "possibly damaging []"},
		{[]change{{1, "M", "C"}}, "probably damaging [deleterious_sift_or_polyphen]"},
		{[]change{{1, "KK", "VV"}, {1, "M", "A"}}, "possibly damaging []"},
		{[]change{{1, "", "K"}, {1, "M", "C"}}, " []"},
		{[]change{{1, "K", ""}, {1, "M", "C"}}, " []"},
		{[]change{{4, "*", "Q"}}, " [stop_change]"},
	} {
		h := &haplotype{Name: fmt.Sprint(c.changes), Diffs: make([]haplotypeDiff, len(c.changes))}
		b.annotateProtein(h, c.changes)

		if got := fmt.Sprint(h.Diffs[len(c.changes)-1].PolyPhen, " ", *h.Flags); got != c.want {
			t.Errorf("%s: %s, want %s", h.Name, got, c.want)
		}
	}
}

func TestIndelsThatCancelEachOther(t *testing.T) {
	edits := []*edit{{from: 1, to: 2}, {from: 7, to: 7, bases: "W"}}

	h, _ := new(builder).newHaplotype("protein", "p", "MACDEFGH", "MCDEFGWH", edits)
	if h.Name != "p:2delA,8insW" || h.HasIndel != 1 {
		t.Errorf("got %s, has_indel %d", h.Name, h.HasIndel)
	}
}

func TestCodingPartOfOneBase(t *testing.T) {
	exon := func(start int64) *feature.Exon {
		return &feature.Exon{Phase: -1, At: assembly.Slice{Start: start, End: start + 8, Strand: 1}}
	}
	exons := []*feature.Exon{exon(1), exon(11), exon(21), exon(31)}
	protein := &feature.Translation{First: exons[1], Start: 9, Last: exons[2], End: 5}

	var got string
	for _, p := range codingParts(&feature.Transcript{Exons: exons, Translation: protein}) {
		got += fmt.Sprintln(p.Start, p.End, p.offset)
	}
	if want := "19 19 0\n21 25 1\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
