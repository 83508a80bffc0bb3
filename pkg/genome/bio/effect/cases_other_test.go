package effect

import "testing"

// An allele keeps its distance as long as it is upstream or downstream, as in VEP 115.
func TestNearKeepsTheDistance(t *testing.T) {
	for _, term := range []Term{UpstreamGene, DownstreamGene} {
		c := Consequence{Terms: SetOf(term), Distance: 5}
		if !c.Near(5, 5) || c.Distance != 5 {
			t.Errorf("%v: got %+v, want the distance 5", term, c)
		}
	}
}

// As in VEP 115, a shifted allele is intronic only if it is so at one of its two places.
func TestRulesOfShiftedAlleles(t *testing.T) {
	d := draw("caaa", intron, "acg")
	v := d.allele("n.4del")
	v.Moved = 2

	d.onBothStrands(t, v, func(p *Prepared, v *Variant, _ Bases) {
		if got, want := p.Predict(v).Terms, SetOf(SpliceRegion, NoncodingTranscriptExon); got != want {
			t.Errorf("strand %d: got %v, want %v", p.Strand, got, want)
		}
	})
}

// A shifted allele has the number of an exon only if it lies there at both its places.
func TestNumbersOfAnAlleleThatShiftsOutOfAnExon(t *testing.T) {
	d := draw("acg", intron, "aca")
	v := d.allele("n.3+1del")
	v.Moved = 1

	d.onBothStrands(t, v, func(p *Prepared, v *Variant, _ Bases) {
		if c := p.Predict(v); c.Exons != (Numbers{}) || c.Introns != (Numbers{}) {
			t.Errorf("strand %d: got exons %v and introns %v, want none", p.Strand, c.Exons, c.Introns)
		}
	})
}

// The same holds for the number of an intron.
func TestNumbersOfAnAlleleThatShiftsOutOfAnIntron(t *testing.T) {
	d := draw("acg", intron, "gca")
	v := d.allele("n.4del")
	v.Moved = 1

	d.onBothStrands(t, v, func(p *Prepared, v *Variant, _ Bases) {
		if c := p.Predict(v); c.Introns != (Numbers{}) {
			t.Errorf("strand %d: got introns %v, want none", p.Strand, c.Introns)
		}
	})
}

// Align moves only insertions and deletions.
func TestAlignLeavesTheReferenceAllele(t *testing.T) {
	d := draw("acgt").rnaEdit(2, 1, "T")
	d.onBothStrands(t, d.allele("n.1A>A"), func(p *Prepared, v *Variant, genome Bases) {
		if got := p.Align(v, genome); got != *v {
			t.Errorf("strand %d: got %+v, want %+v", p.Strand, got, *v)
		}
	})
}

func TestExonsThatTouchHaveNoIntronNumber(t *testing.T) {
	d := draw("ac", noGap, "gt")
	d.onBothStrands(t, d.allele("n.2_3del"), func(p *Prepared, v *Variant, _ Bases) {
		if c := p.Predict(v); c.Exons != (Numbers{1, 2, 2}) || c.Introns != (Numbers{}) {
			t.Errorf("strand %d: got exons %v and introns %v, want both exons and no intron", p.Strand, c.Exons, c.Introns)
		}
	})
}

// A transcript without a CDS need not have its sequence.
func TestOwnReferenceWithoutBases(t *testing.T) {
	p := prepare(t, &Transcript{Strand: 1, Exons: []Range{{1, 9}}})
	if got, ok := p.OwnReference(Range{2, 3}); ok {
		t.Errorf("got %q, want no bases", got)
	}
}

// The Sequence Ontology calls a feature ablated or amplified only if all of it is.
func TestRulesOfRegulatoryFeatures(t *testing.T) {
	feature := Regulatory{Range: Range{10, 12}}
	for rule, v := range map[string]Variant{
		"a deletion that ends in it":        {Range: Range{5, 11}, Kind: Deletion},
		"an inversion with bases left in":   {Range: feature.Range, Kind: Inversion, Ref: "ACG", Alt: "ACGACG"},
		"an allele that lacks its old ones": {Range: feature.Range, Alt: "ACGT"},
	} {
		if got := feature.Predict(&v); got != SetOf(RegulatoryRegion) {
			t.Errorf("%s: got %v, want regulatory_region_variant", rule, got)
		}
	}
}

// The wanted values are those that MotifConsequence documents.
func TestRulesOfMotifPositions(t *testing.T) {
	touched := SetOf(TFBindingSite)
	matrix := [][4]float64{{2, -8, -8, -8}, {0, 4, 0, 0}, {0, 0, 2, 0}}

	for _, c := range []struct {
		rule   string
		strand int
		matrix [][4]float64
		v      Variant
		want   MotifConsequence
	}{
		{"structural", 1, matrix, Variant{Range: Range{11, 20}, Kind: Deletion}, MotifConsequence{Terms: touched}},
		{"insertion before it", 1, matrix, Variant{Range: Range{10, 9}, Alt: "A"}, MotifConsequence{}},
		{"start before it", 1, matrix, Variant{Range: Range{8, 10}, Ref: "TTA"}, MotifConsequence{Terms: touched}},
		{"start after its 3' end", -1, matrix, Variant{Range: Range{9, 10}, Ref: "TA"}, MotifConsequence{Terms: touched}},
		{"no matrix", 1, nil, Variant{Range: Range{11, 11}, Ref: "C", Alt: "A"},
			MotifConsequence{Terms: touched, Position: 2}},
		{"no bases", 1, matrix, Variant{Range: Range{11, 10}}, MotifConsequence{Terms: touched, Position: 2}},
	} {
		m := Motif{Range: Range{10, 12}, Strand: c.strand, Matrix: c.matrix}
		if got := m.Predict(&c.v, Stretch{10, "ACG"}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.rule, got, c.want)
		}
	}
}

func TestStretchIsUnknownOutside(t *testing.T) {
	s := Stretch{10, "A"}
	if got := string([]byte{s.Base(9), s.Base(10), s.Base(11)}); got != "NAN" {
		t.Errorf("got %s, want NAN", got)
	}
}

func TestNoSmallVariantInATranscriptIsIntergenic(t *testing.T) {
	checkCases(t, predicted, []ruleCase[Terms]{
		{"a donor that stays as it is", bySO, draw("ATG GCT", intron, "TAA"), "c.6+1_6+2delinsGT", SetOf(Intron)},
		{"a last base that an RNA edit deletes, with the one after it", bySO,
			draw("ATG TAA gc").between("c", "a").rnaEdit(8, 8, ""), "c.*2_*3del", SetOf(CodingTranscript)},
	})
}

func TestRulesOfAllelesOverATranscriptsEnd(t *testing.T) {
	checkCases(t, predicted, []ruleCase[Terms]{
		{"new bases keep no start codon if the 5' end is lost", byOracle,
			draw("ATG TAA"), "c.-1_5delinsATGA", SetOf(StartLost, FivePrimeUTR)},
		{"added bases may lie after the transcript", byOracle,
			draw("G ATG").between("c", "a").withoutStart(2), "c.1_*1delinsATAACC",
			SetOf(Missense, ThreePrimeUTR, CodingTranscript)},
	})
}
