package effect

import "testing"

func TestRulesOfStructuralVariants(t *testing.T) {
	plain, withUTRs := draw("ATG GCT AAA TAA"), draw("cc ATG GCT TAA gc")
	spliced, miRNA := draw("ATG GCT", intron, "AAA TAA"), draw("acgtacgt").matureMiRNA(3, 6)
	skipsInUTR := draw("c", skippedBase, "c ATG TAA")

	for _, c := range []struct {
		rule      string
		by        source
		on        drawing
		kind      Kind
		positions string
		inserted  int
		want      Terms
	}{
		{"deleted transcript", bySO, draw("ATG GCT TAA"), Deletion, "c.1_9", 0, SetOf(TranscriptAblation)},
		{"copied transcript", bySO, draw("ATG GCT TAA"), Duplication, "c.1_9", 0, SetOf(TranscriptAmplification)},
		{"inverted transcript", byVEP, draw("ATG GCT TAA"), Inversion, "c.1_9", 0, SetOf(CodingTranscript)},
		{"insertion anywhere in the transcript", byVEP, draw("ATG GCT TAA"), Insertion, "c.1_9", 0,
			SetOf(FeatureElongation, CodingTranscript)},
		{"covered transcript of another biotype", bySO, draw("ATG GCT TAA").biotype("IG_V_gene"), Inversion, "c.1_9", 0,
			SetOf(CodingTranscript)},
		{"covered miRNA", byVEP, miRNA, Inversion, "n.1_8", 0, SetOf(MatureMiRNA)},
		{"covered miRNA without a mature part", byVEP, draw("acgt").biotype("miRNA"), Inversion, "n.1_4", 0,
			SetOf(NoncodingTranscript)},
		{"part of a mature miRNA", byVEP, miRNA, Deletion, "n.2_3", 0, SetOf(MatureMiRNA)},

		{"copy of a splice site alone", bySO, spliced, Duplication, "c.6+1_6+2", 0, SetOf(Intron)},
		{"other change of an acceptor alone", bySO, spliced, CopyNumber, "c.7-1", 0, SetOf(Intron)},
		{"inversion that takes nothing", byOracle, spliced, Inversion, "c.6+7_6+10", 0, SetOf(SpliceRegion, Intron)},
		{"inversion of a first exon", byOracle, draw("cc", intron, "ATG GCT TAA"), Inversion, "c.-2_-1", 0,
			SetOf(FeatureTruncation, FivePrimeUTR)},
		{"inversion of a skipped base of the UTR", byOracle, skipsInUTR, Inversion, "c.-2+1", 0, SetOf(FivePrimeUTR)},
		{"deletion of that base", byVEP, skipsInUTR, Deletion, "c.-2+1", 0, SetOf(FeatureTruncation, FivePrimeUTR)},
		{"deletion from an exon", byVEP, spliced, Deletion, "c.6_6+2", 0, SetOf(FeatureTruncation, CodingSequence)},
		{"deletion of a donor", byOracle, spliced, Deletion, "c.6+1_6+8", 0, SetOf(SpliceDonor, Intron)},
		{"the same, near a skipped base", byOracle, draw("AT", skippedBase, "G", intron, "TAA"), Deletion, "c.3+1", 0,
			SetOf(SpliceDonor)},
		{"deletion of the acceptor in a stop codon", byOracle, draw("ATG T", intron, "AA"), Deletion, "c.5-2_5-1", 0,
			SetOf(SpliceAcceptor)},
		{"insertion whose interval reaches a donor", byOracle, spliced, Insertion, "c.6+2_6+8", 0,
			SetOf(SpliceDonor, Intron)},
		{"copy in the tract", byVEP, spliced, Duplication, "c.7-9_7-5", 0, SetOf(SplicePolypyrimidineTract, Intron)},
		{"copy in a UTR", byVEP, withUTRs, Duplication, "c.*1_*2", 0, SetOf(FeatureElongation, ThreePrimeUTR)},
		{"copy past the end", byVEP, withUTRs, Duplication, "c.*1_*3", 0, SetOf(ThreePrimeUTR)},

		{"copy in the CDS", byVEP, plain, Duplication, "c.4_6", 0, SetOf(FeatureElongation, CodingSequence)},
		{"deletion in a UTR", byVEP, withUTRs, Deletion, "c.-1", 0, SetOf(FeatureTruncation, FivePrimeUTR)},
		{"deletion of two bases", bySO, plain, Deletion, "c.4_5", 0, SetOf(Frameshift, FeatureTruncation)},
		{"deletion of a codon", bySO, plain, Deletion, "c.4_6", 0, SetOf(FeatureTruncation, InframeDeletion)},
		{"deletion of an intron", byVEP, spliced, Deletion, "c.6_7", 0, SetOf(FeatureTruncation, CodingSequence, Intron)},
		{"deletion over the stop", byVEP, withUTRs, Deletion, "c.8_*1", 0,
			SetOf(StopLost, FeatureTruncation, CodingSequence, ThreePrimeUTR)},
		{"deletion over the start", byVEP, withUTRs, Deletion, "c.-1_2", 0,
			SetOf(StartLost, FeatureTruncation, StartRetained, CodingSequence, FivePrimeUTR)},
		{"the same from before the transcript", byVEP, withUTRs, Deletion, "c.-3_2", 0,
			SetOf(FeatureTruncation, CodingSequence, FivePrimeUTR)},
		{"deletion over inserted bases", byVEP, plain.rnaEdit(6, 5, "CCC"), Deletion, "c.4_6", 0,
			SetOf(FeatureTruncation, CodingSequence)},

		{"repeat between start and stop", bySO, draw("ATG GCT GCT TAA"), TandemRepeat, "c.4_9", 9,
			SetOf(InframeInsertion)},
		{"repeat into the stop", byDoc, draw("ATG GCT GCT TAA"), TandemRepeat, "c.5_10", 9, SetOf(CodingSequence)},
		{"repeat over the start", byDoc, withUTRs, TandemRepeat, "c.-2_4", 9, SetOf(CodingSequence, FivePrimeUTR)},
		{"repeat over inserted bases", byDoc, plain.rnaEdit(6, 5, "CCC"), TandemRepeat, "c.4_6", 4, SetOf(CodingSequence)},
	} {
		v := Variant{Range: c.on.interval(c.positions), Kind: c.kind, Inserted: c.inserted}
		c.on.onBothStrands(t, v, func(p *Prepared, v *Variant, genome Bases) {
			if got := judged(p, v, genome); got != c.want {
				t.Errorf("%s, strand %d: got %v, want %v by %s", c.rule, p.Strand, got, c.want, c.by)
			}
		})
	}
}

// A symbolic insertion breaks a splice site where one with spelled bases does.
func TestInsertionsAtSpliceSites(t *testing.T) {
	d := draw("ATG GCT", intron, "AAA TAA")
	sites := SetOf(SpliceDonor, SpliceAcceptor)

	for between, want := range map[string]Terms{
		"c.6_6+1":   0,
		"c.6+1_6+2": SetOf(SpliceDonor),
		"c.6+2_6+3": 0,
		"c.7-3_7-2": 0,
		"c.7-2_7-1": SetOf(SpliceAcceptor),
		"c.7-1_7":   0,
	} {
		spelled := d.allele(between + "insCCCCCC")
		symbolic := Variant{Range: spelled.Range, Kind: Insertion}

		for _, v := range []Variant{spelled, symbolic} {
			d.onBothStrands(t, v, func(p *Prepared, v *Variant, genome Bases) {
				if got := judged(p, v, genome); got&sites != want {
					t.Errorf("%s, kind %d, strand %d: got %v, want the sites %v", between, v.Kind, p.Strand, got, want)
				}
			})
		}
	}
}

// As in VEP 115, only a breakend in the transcript truncates it.
func TestRulesOfBreakends(t *testing.T) {
	d := draw("ATG GCT TAA")
	for _, c := range []struct {
		kind Kind
		mate string
		want Terms
	}{
		{Breakpoint, "c.5", SetOf(FeatureTruncation, UpstreamGene)},
		{Breakpoint, "c.*1", SetOf(UpstreamGene)},
		{OtherKind, "c.5", SetOf(UpstreamGene)},
	} {
		v := Variant{Range: d.interval("c.-1"), Kind: c.kind, Break: d.interval(c.mate)}
		d.onBothStrands(t, v, func(p *Prepared, v *Variant, _ Bases) {
			if got := p.Predict(v).Terms; got != c.want {
				t.Errorf("kind %d, mate at %s, strand %d: got %v, want %v", c.kind, c.mate, p.Strand, got, c.want)
			}
		})
	}
}

// Splice terms follow from the changed bases, as pkg/test/kit/vepfault/README.md says.
func TestRulesOfInversionsWhoseEndsPair(t *testing.T) {
	withBases8To12 := func(bases string) drawing { return draw("ATG GCT", intron[:7]+bases+intron[7:]+"ccccc", "TAA") }

	for _, c := range []struct {
		rule      string
		on        drawing
		positions string
		want      Terms
	}{
		{"the base in the splice region stays", withBases8To12("accct"), "c.6+8_6+12", SetOf(Intron)},
		{"unknown bases may change", withBases8To12("ncccn"), "c.6+8_6+12", SetOf(SpliceRegion, Intron)},
		{"a covered transcript stays covered", draw("ATG GCT TAA").between("t", "a"), "c.-1_*1", SetOf(CodingTranscript)},
	} {
		v := Variant{Range: c.on.interval(c.positions), Kind: Inversion}
		c.on.onBothStrands(t, v, func(p *Prepared, v *Variant, genome Bases) {
			if got := judged(p, v, genome); got != c.want {
				t.Errorf("%s, strand %d: got %v, want %v", c.rule, p.Strand, got, c.want)
			}
		})
	}
}

// A structural variant is known by its kind. Bases that a caller leaves in it change nothing.
func TestStructuralVariantsIgnoreBases(t *testing.T) {
	d := draw("ca ATG GCT", intron, "AAA TAA").rnaEdit(7, 7, "")

	for _, name := range []string{"c.1del", "c.5del", "c.6+1_6+2dup", "c.6delinsCGTAAGC", "c.6_6+3delinsTGT"} {
		v := d.allele(name)
		v.Kind = Deletion

		d.onBothStrands(t, v, func(p *Prepared, v *Variant, genome Bases) {
			want := p.Predict(&Variant{Range: v.Range, Kind: Deletion}).Terms
			if got := judged(p, v, genome); got != want {
				t.Errorf("%s, strand %d: got %v, want %v", name, p.Strand, got, want)
			}
			if p.Align(v, genome) != *v || v.Shift(-p.Strand, genome) != *v {
				t.Errorf("%s, strand %d: it moves", name, p.Strand)
			}
			if hasSecondDonor(p, v, genome) || p.Name(v, genome) != (Names{}) {
				t.Errorf("%s, strand %d: it has a second donor or a name", name, p.Strand)
			}
		})
	}
}

// A duplication has a second donor only if it copies both its bases.
func TestCopyOfHalfADonor(t *testing.T) {
	d := draw("acg", intron, "acg")
	d.onBothStrands(t, Variant{Range: d.interval("n.2_3+1"), Kind: TandemDuplication},
		func(p *Prepared, v *Variant, genome Bases) {
			if hasSecondDonor(p, v, genome) {
				t.Errorf("strand %d: got a second donor", p.Strand)
			}
		})
}
