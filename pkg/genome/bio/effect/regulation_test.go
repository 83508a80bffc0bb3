package effect

import (
	"math"
	"testing"
)

func TestRegulatory(t *testing.T) {
	f := Regulatory{"R", Range{100, 200}}
	for _, c := range []struct {
		v    Variant
		want Terms
	}{
		{Variant{Range: Range{99, 99}, Ref: "A", Alt: "C"}, 0},
		{Variant{Range: Range{100, 99}, Alt: "C"}, 0},
		{Variant{Range: Range{100, 100}, Ref: "A", Alt: "C"}, SetOf(RegulatoryRegion)},
		{Variant{Range: Range{150, 300}, Kind: Deletion}, SetOf(RegulatoryRegion)},
		{Variant{Range: Range{50, 300}, Kind: Deletion}, SetOf(RegulatoryRegion, RegulatoryRegionAblation)},
		{Variant{Range: Range{50, 300}, Kind: TandemDuplication}, SetOf(RegulatoryRegion, RegulatoryRegionAmplification)},
		{Variant{Range: Range{50, 300}, Kind: Inversion}, SetOf(RegulatoryRegion)},
	} {
		if got := f.Predict(&c.v); got != c.want {
			t.Errorf("%+v: %v, want %v", c.v, got, c.want)
		}
	}
}

func TestMotif(t *testing.T) {
	// The motif requires A, prefers C, and then accepts any base.
	sure, mostly := [4]float64{2, -9, -9, -9}, [4]float64{-1, 1.5, -1, -1}
	m := Motif{ID: "M", Range: Range{10, 12}, Strand: 1, Matrix: [][4]float64{sure, mostly, {}}}
	genome := Stretch{10, "ACG"}
	span := 11 + 2.5
	for _, c := range []struct {
		v    Variant
		want MotifConsequence
	}{
		{Variant{Range: Range{10, 10}, Ref: "A", Alt: "G"}, MotifConsequence{SetOf(TFBindingSite), 1, true, -11 / span,
			true}},
		{Variant{Range: Range{11, 11}, Ref: "C", Alt: "T"}, MotifConsequence{SetOf(TFBindingSite), 2, false, -2.5 / span,
			true}},
		{Variant{Range: Range{11, 12}, Ref: "CG"}, MotifConsequence{Terms: SetOf(TFBindingSite), Position: 2}},
		{Variant{Range: Range{10, 12}, Ref: "ACG"}, MotifConsequence{Terms: SetOf(TFBindingSite, TFBSAblation), Position: 1}},
		{Variant{Range: Range{9, 10}, Ref: "TA", Alt: "GG"}, MotifConsequence{Terms: SetOf(TFBindingSite)}},
		{Variant{Range: Range{13, 13}, Ref: "T", Alt: "G"}, MotifConsequence{}},
	} {
		got := m.Predict(&c.v, genome)
		if math.Abs(got.Change-c.want.Change) > 1e-9 {
			t.Errorf("%+v changes by %v, want %v", c.v, got.Change, c.want.Change)
		}
		got.Change = c.want.Change
		if got != c.want {
			t.Errorf("%+v: %+v, want %+v", c.v, got, c.want)
		}
	}
	// The same motif on the reverse strand.
	m.Strand, genome.Seq = -1, "CGT"
	if got := m.Predict(&Variant{Range: Range{12, 12}, Ref: "T", Alt: "C"}, genome); got.Position != 1 ||
		!got.Informative || math.Abs(got.Change+11/span) > 1e-9 {
		t.Errorf("on the reverse strand: %+v", got)
	}
}

func TestRepeatedFeatureIsAmplified(t *testing.T) {
	f := Regulatory{"R", Range{10, 12}}
	for alt, want := range map[string]bool{"ACGACG": true, "ACGACT": false, "ACGA": false, "ACG": false} {
		if got := f.Predict(&Variant{Range: f.Range, Ref: "ACG", Alt: alt}); got.Has(RegulatoryRegionAmplification) != want {
			t.Errorf("%s: %v", alt, got)
		}
	}
}

func TestAllelesThatAMotifScores(t *testing.T) {
	matrix := [][4]float64{{2, -8, -8, -8}, {0, 4, 0, 0}, {0, 0, 2, 0}} // the scores span 16
	for _, c := range []struct {
		strand, start   int
		genome          string
		ref, alt        string
		change          float64
		scored, informs bool
	}{
		{1, 10, "ACG", "AC", "GG", -14.0 / 16, true, false},
		{1, 12, "ACG", "GT", "AA", -2.0 / 16, true, false},
		{1, 10, "ACG", "A", "", 0, false, false},
		{1, 10, "ACG", "A", "GG", 0, false, true},
		{1, 10, "ACG", "A", "N", 0, false, true},
		{1, 10, "ACN", "A", "G", 0, false, true},
		{-1, 12, "CGT", "TA", "CC", 0, false, false},
		{-1, 10, "CGT", "CG", "AA", 0, false, false},
		{-1, 10, "CGT", "C", "A", -2.0 / 16, true, true},
	} {
		m := Motif{Range: Range{10, 12}, Strand: c.strand, Matrix: matrix}
		v := &Variant{Range: Range{c.start, c.start + len(c.ref) - 1}, Ref: c.ref, Alt: c.alt}
		got := m.Predict(v, Stretch{10, c.genome})
		if got.Change != c.change || got.Scored != c.scored || got.Informative != c.informs {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

// A position has 1.5 bits of information if its base has a probability between 92% and 93%.
func TestInformativePosition(t *testing.T) {
	for probability, want := range map[float64]bool{0.92: false, 0.93: true} {
		usual, other := math.Log2(4*probability), math.Log2(4*(1-probability)/3)
		m := Motif{Range: Range{10, 10}, Strand: 1, Matrix: [][4]float64{{usual, other, other, other}}}

		if got := m.Predict(&Variant{Range: m.Range, Ref: "A", Alt: "C"}, Stretch{10, "A"}); got.Informative != want {
			t.Errorf("%v: %+v", probability, got)
		}
	}
}

func TestAllelesThatReplaceAWholeFeature(t *testing.T) {
	place := Range{10, 12}
	for alt, want := range map[string]Terms{
		"TT":     SetOf(RegulatoryRegionAblation, TFBSAblation),
		"TTT":    0,
		"ACGACG": SetOf(RegulatoryRegionAmplification, TFBSAmplification),
	} {
		v := &Variant{Range: place, Ref: "ACG", Alt: alt}
		got := (&Regulatory{Range: place}).Predict(v) | (&Motif{Range: place, Strand: 1}).Predict(v, Stretch{}).Terms
		if got != want|SetOf(RegulatoryRegion, TFBindingSite) {
			t.Errorf("%s: %v", alt, got)
		}
	}
}

// Each base has the lowest score in one row, and the highest in another. The scores span 16.
func TestMotifWithItsOwnSequence(t *testing.T) {
	m := Motif{Range: Range{10, 13}, Strand: 1, Sequence: "ACGT",
		Matrix: [][4]float64{{2, -2, 0, 1}, {1, 2, -2, 0}, {0, 1, 2, -2}, {-2, 0, 1, 2}}}

	for alt, want := range map[string]float64{"C": -4.0 / 16, "G": -2.0 / 16, "T": -1.0 / 16} {
		if got := m.Predict(&Variant{Range: Range{10, 10}, Ref: "A", Alt: alt}, Stretch{}); got.Change != want {
			t.Errorf("%s changes the score by %v, want %v", alt, got.Change, want)
		}
	}
}
