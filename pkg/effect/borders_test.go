package effect

import "testing"

// termsOnBothStrands predicts a variant of the test gene, and the same variant of its mirror image.
func termsOnBothStrands(t *testing.T, v *Variant) map[string]Terms {
	return map[string]Terms{
		"forward": prepare(t, gene()).Predict(v).Terms,
		"reverse": prepare(t, mirrorTranscript(len(bases), gene())).Predict(mirrorVariant(len(bases), v)).Terms,
	}
}

func TestEveryBaseOfAnIntron(t *testing.T) {
	const first, last = 141, 200

	for place := first; place <= last; place++ {
		want := SetOf(Intron)
		afterExon, beforeExon := place-first+1, last-place+1

		switch {
		case afterExon <= 2:
			want = SetOf(SpliceDonor)
		case beforeExon <= 2:
			want = SetOf(SpliceAcceptor)
		case afterExon == 5:
			want |= SetOf(SpliceDonor5thBase)
		case afterExon <= 6:
			want |= SetOf(SpliceDonorRegion)
		case afterExon <= 8:
			want |= SetOf(SpliceRegion)
		case beforeExon <= 8:
			want |= SetOf(SpliceRegion, SplicePolypyrimidineTract)
		case beforeExon <= 17:
			want |= SetOf(SplicePolypyrimidineTract)
		}

		complement := onStrand(bases[place-1:place], -1)
		for strand, got := range termsOnBothStrands(t, at(place, place, complement)) {
			if got != want {
				t.Errorf("%s, base %d of the intron: got %v, want %v", strand, afterExon, got, want)
			}
		}
	}
}

// The first exon ends in GT, and the intron begins with GTT. Without its TT, the record could also be read as a loss of
// the exon's GT and a substitution behind the donor site.
func TestPaddingMovesNoDeletionIntoTheExon(t *testing.T) {
	transcript := &Transcript{ID: "T", Biotype: "protein_coding", Strand: 1, Exons: []Range{{11, 19}, {81, 89}},
		Spliced: "ATGAAACGTAAACCCTAA", CodingStart: 1, CodingEnd: 18}
	padded := &Variant{Range: Range{18, 22}, Ref: "GTGTT", Alt: "GTG"}

	for strand, got := range map[string]Terms{
		"forward": prepare(t, transcript).Predict(padded).Terms,
		"reverse": prepare(t, mirrorTranscript(100, transcript)).Predict(mirrorVariant(100, padded)).Terms,
	} {
		if got.Has(Frameshift) {
			t.Errorf("%s: got %v for a deletion in the intron", strand, got)
		}
	}
}

func TestStructuralDeletionOfStartOrStop(t *testing.T) {
	for deleted, want := range map[Range]Terms{
		{105, 111}: SetOf(StartLost),
		{113, 120}: SetOf(StartLost),
		{114, 302}: 0,
		{295, 303}: SetOf(StopLost),
		{305, 320}: SetOf(StopLost),
		{105, 320}: SetOf(StartLost, StopLost),
	} {
		for strand, got := range termsOnBothStrands(t, &Variant{Range: deleted, Kind: Deletion}) {
			if got&SetOf(StartLost, StopLost) != want {
				t.Errorf("%s, %v: got %v, want %v among them", strand, deleted, got, want)
			}
		}
	}
}
