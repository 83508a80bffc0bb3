package effect

import "testing"

func TestRulesOfJudging(t *testing.T) {
	checkCases(t, judged, []ruleCase[Terms]{
		{"the impact differs", byOracle, draw("cc ATG GCT TAA"), "c.1dup", SetOf(FivePrimeUTR)},
		{"the losses differ", byOracle,
			draw("ATG GCT", intron, "GAA AAA TAA"), "c.7-1del", SetOf(Frameshift, SpliceRegion)},
		{"only padding concerns the protein", byOracle,
			draw("ATG G"), "c.3_4delinsG", SetOf(IncompleteTerminalCodon, CodingSequence)},
		{"an allele that changes nothing", byOracle, draw("ATG GCT TAA"), "c.2_3delinsTG", SetOf(StartRetained)},
		{"a deleted transcript stays deleted", bySO,
			draw("ATG GCT TAA").between("c", "a"), "c.1_9del", SetOf(TranscriptAblation)},
		{"a wrong reference allele is not trimmed", byDoc, draw("ATG GCT TAA"), "c.3_5delAAAinsACC", SetOf(StartLost)},
		{"an unknown base of the genome contradicts nothing", byDoc,
			draw("cn ATG GCT TAA"), "c.-1_1delAAinsTA", SetOf(FivePrimeUTR)},
		{"padding that is all the repeat", byOracle, draw("cc ATG GCT TAA"), "c.1delinsAA", SetOf(FivePrimeUTR)},
		{"a second copy of the transcript", bySO, draw("ATG GCT TAA"), "c.1_9dup", SetOf(TranscriptAmplification)},
		{"a long insertion that is no copy", bySO,
			draw("acg").between("c", "c"), "n.1delinsATTTT", SetOf(NoncodingTranscriptExon)},
		{"a short insertion in a repeat that covers the transcript", bySO,
			draw("aaaa").between("a", "a"), "n.2dup", SetOf(NoncodingTranscriptExon)},
		{"a replacement of the whole transcript is no copy", bySO,
			draw("acg"), "n.-1_3delinsCTTT", SetOf(NoncodingTranscript)},
		{"only the lost stop differs", byOracle,
			draw("ATG AAA TAA").between("a", ""), "c.1_5del", SetOf(Frameshift, StopLost, StartLost)},
	})
}

func TestRulesOfThePlaceInARepeat(t *testing.T) {
	checkCases(t, judged, []ruleCase[Terms]{
		{"a deletion that fits before the transcript", byOracle,
			draw("ATG GCT TAA").between("a", ""), "c.1del", SetOf(UpstreamGene)},
		{"a deletion that fits the whole transcript", byOracle,
			draw("ATG GCT TAA").between("c", "a"), "c.2_*1del", SetOf(TranscriptAblation)},
		{"an insertion beside the transcript is no better", byOracle,
			draw("GCT AAA TAA").withoutStart(0), "c.-1_1insG", SetOf(Frameshift)},
		{"a place that keeps the acceptor", byOracle,
			draw("ATG GCT", intron, "CAG AAA TAA"), "c.7-3_7-1del", SetOf(InframeDeletion, SpliceRegion)},
		{"a weaker donor is better than a lost acceptor", byOracle,
			draw("acg", shortIntron, "ccc"), "n.3+6_4-1del",
			SetOf(SpliceDonor5thBase, SplicePolypyrimidineTract, Intron, NoncodingTranscript)},
		{"a place that keeps the donor's six bases", byOracle,
			draw("ATG GCT", intron, "AAA TAA"), "c.6+1_6+2dup", SetOf(Frameshift, SpliceRegion)},
		{"a place before the start codon", byOracle, draw("ca ATG GCT TAA"), "c.1del", SetOf(FivePrimeUTR)},
		{"an incomplete CDS has no start codon to spare", byOracle,
			draw("cc GCT AAA TAA").withoutStart(0), "c.-1_1insG", SetOf(Frameshift)},
		{"a copy of mostly exonic bases", byOracle,
			draw("ATG GCT AAA CCC TGG", intron, "AAA TAA"), "c.7_15+8dup", SetOf(Frameshift, SpliceRegion)},
		{"a copy of mostly intronic bases", byOracle,
			draw("ATG GCT AAA CCC TGG", intron, "AAA TAA"), "c.13_15+10dup", SetOf(Intron)},
		{"a copy of a whole exon", byOracle,
			draw("ATG", intron, "CCA", intron, "AAA TAA"), "c.4_6+10dup", SetOf(Frameshift, SpliceRegion)},
		{"a copy that begins in an intron", byOracle,
			draw("ATG", intron, "CCA", intron, "AAA TAA"), "c.4-4_6+10dup", SetOf(Intron)},
		{"a copy of mostly intronic bases, before a later exon", byOracle,
			draw("ATG TGG", intron, "AAA", intron, "TAA"), "c.4_6+10dup", SetOf(Intron)},
	})
}

// The allele counts as c.9del, but that is a frameshift too.
func TestJudgeKeepsAResultWithTheSameVerdict(t *testing.T) {
	d := draw("ATG AAA AAA GCT TAA")
	d.onBothStrands(t, d.allele("c.4del"), func(p *Prepared, v *Variant, genome Bases) {
		c := p.Predict(v)
		p.Judge(&c, v, genome)

		if c.Terms != SetOf(Frameshift) || c.CDS != (Range{4, 4}) {
			t.Errorf("strand %d: got %s, want a frameshift at base 4", p.Strand, summary(c))
		}
	})
}
