package effect

import (
	"strings"
	"testing"
)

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

func TestNumbersOfExonsAndIntrons(t *testing.T) {
	for deleted, want := range map[Range][2]Numbers{
		{140, 140}: {{1, 1, 3}, {}},
		{140, 141}: {{1, 1, 3}, {1, 1, 2}},
		{200, 231}: {{2, 2, 3}, {1, 2, 2}},
		{230, 291}: {{2, 3, 3}, {2, 2, 2}},
		{120, 300}: {{1, 3, 3}, {1, 2, 2}},
	} {
		onEachStrand(t, gene(), at(deleted.Start, deleted.End, ""), func(p *Prepared, v *Variant, _ Bases) {
			if c := p.Predict(v); [2]Numbers{c.Exons, c.Introns} != want {
				t.Errorf("%v, strand %d: exons %v and introns %v, want %v", deleted, p.Strand, c.Exons, c.Introns, want)
			}
		})
	}
}

func TestDistanceIgnoresAShift(t *testing.T) {
	v := at(340, 340, "")
	v.Moved = 3
	if got := prepare(t, gene()).Predict(v).Distance; got != 7 {
		t.Errorf("the distance is %d, want 7", got)
	}
}

func TestEveryBaseOfTheLongestSkip(t *testing.T) {
	skips := changedGene(func(t *Transcript) {
		t.Exons = append([]Range{{101, 122}, {136, 140}}, t.Exons[1:]...)
		t.Spliced, t.CodingEnd = bases[100:122]+bases[135:140]+exon2+exon3, 70
	})

	for place := 123; place <= 135; place++ {
		complement := onStrand(bases[place-1:place], -1)
		onEachStrand(t, skips, at(place, place, complement), func(p *Prepared, v *Variant, _ Bases) {
			if got := p.Predict(v).Terms; got != SetOf(CodingSequence) {
				t.Errorf("%d, strand %d: %v", place, p.Strand, got)
			}
		})
	}
}

func TestNamesAtBorders(t *testing.T) {
	oddIntron := &Transcript{ID: "T", Strand: 1, Exons: []Range{{101, 140}, {200, 230}}}
	endsWithStop := changedGene(func(t *Transcript) { t.Exons[2].End, t.Spliced = 314, t.Spliced[:94] })
	lacks315, hasMore := edited(95, 95, ""), edited(4, 3, "NNN")
	lacks315.CodingEnd, hasMore.CodingStart = 85, 14

	for _, c := range []struct {
		name       string
		transcript *Transcript
		v          *Variant
		want       string
	}{
		{"the middle of an intron", oddIntron, at(170, 170, "G"), "T:n.40+30C>G"},
		{"after the middle", oddIntron, at(171, 171, "G"), "T:n.41-29C>G"},
		{"a new stop in the last bases", endsWithStop, at(303, 303, "C"), "c.73T>C p.Ter25GlnextTer3"},
		{"up to a base that the transcript lacks", lacks315, at(313, 315, "CC"), ""},
		{"from that base", lacks315, at(315, 317, "GG"), ""},
		{"in place of unknown bases", hasMore, at(104, 103, "GGG"), "c.-10_-8delinsGGG"},
	} {
		onEachStrand(t, c.transcript, c.v, func(p *Prepared, v *Variant, genome Bases) {
			if got := strings.TrimSpace(summary(Consequence{Names: p.Name(v, genome)})); got != c.want {
				t.Errorf("%s, strand %d: %q, want %q", c.name, p.Strand, got, c.want)
			}
		})
	}
}

// The intron lies at 141-200, and its polypyrimidine tract at 184-198.
func TestInsertionsAtBorders(t *testing.T) {
	for after, want := range map[int]Terms{
		137: 0, 138: SetOf(SpliceRegion), 140: SetOf(SpliceRegion), 141: SetOf(SpliceDonor), 142: SetOf(SpliceRegion),
		182: 0, 183: SetOf(SplicePolypyrimidineTract), 198: SetOf(SpliceRegion, SplicePolypyrimidineTract),
		199: SetOf(SpliceAcceptor), 200: SetOf(SpliceRegion), 202: SetOf(SpliceRegion), 203: 0,
	} {
		onEachStrand(t, changedGene(noProtein), at(after+1, after, "A"), func(p *Prepared, v *Variant, _ Bases) {
			if got := p.Predict(v).Terms &^ SetOf(Intron, NoncodingTranscript, NoncodingTranscriptExon); got != want {
				t.Errorf("after %d, strand %d: %v, want %v", after, p.Strand, got, want)
			}
		})
	}
}

// The offset counts on the forward strand, also for a deletion that is longer than the transcript.
func TestOffsetOfAName(t *testing.T) {
	for _, v := range []*Variant{at(121, 121, ""), at(100, 330, "")} {
		v.Rules = Rules116
		onEachStrand(t, gene(), v, func(p *Prepared, v *Variant, genome Bases) {
			if got := p.Name(v, genome); got.HGVSOffset != p.Strand {
				t.Errorf("%v, strand %d: %+v", v.Range, p.Strand, got)
			}
		})
	}
}
