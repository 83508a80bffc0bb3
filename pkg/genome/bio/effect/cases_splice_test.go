package effect

import "testing"

func TestRulesOfSpliceTerms(t *testing.T) {
	checkCases(t, predicted, []ruleCase[Terms]{
		{"a change of the donor, and then one after it", bySO,
			draw("acg", intron, "acg"), "n.3+1_3+3delinsTTT",
			SetOf(SpliceDonor, SpliceDonorRegion, Intron, NoncodingTranscript)},
		{"a change of the fifth base, and then one after it", bySO,
			draw("acg", intron, "acg"), "n.3+5_3+7delinsATA", SetOf(SpliceDonor5thBase, Intron, NoncodingTranscript)},
		{"a change before the fifth base, and then one of it", bySO,
			draw("acg", intron, "acg"), "n.3+3_3+5delinsCAC", SetOf(SpliceDonor5thBase, Intron, NoncodingTranscript)},
		{"a change of the sixth base, and then one after it", bySO,
			draw("acg", intron, "acg"), "n.3+6_3+8delinsACA", SetOf(SpliceDonorRegion, Intron, NoncodingTranscript)},
		{"a change in the exon, and then one of the donor", bySO,
			draw("acg", intron, "acg"), "n.2_3+1delinsAGA", SetOf(SpliceDonor, NoncodingTranscriptExon)},
		{"a change of the third base, and one in the exon", bySO,
			draw("acg", intron, "acg"), "n.3_3+3delinsAGTC", SetOf(SpliceDonorRegion, NoncodingTranscriptExon, Intron)},
		{"a change of the eighth base, and then one after it", bySO,
			draw("acg", intron, "acg"), "n.3+8_3+10delinsACA", SetOf(SpliceRegion, Intron, NoncodingTranscript)},
		{"a change of the tract, and then one of the acceptor", bySO,
			draw("acg", intron, "acg"), "n.4-4_4-2delinsACC",
			SetOf(SpliceAcceptor, SplicePolypyrimidineTract, Intron, NoncodingTranscript)},
		{"a change before the tract, and then one in it", bySO,
			draw("acg", intron, "acg"), "n.4-19_4-17delinsACA",
			SetOf(SplicePolypyrimidineTract, Intron, NoncodingTranscript)},
		{"an unchanged base after the donor", bySO,
			draw("acg", intron, "acg"), "n.3+2_3+3delinsCA", SetOf(SpliceDonor, NoncodingTranscript)},
		{"two unchanged bases of the acceptor", bySO,
			draw("acg", intron, "acg"), "n.4-3_4-1delinsTAG",
			SetOf(SpliceRegion, SplicePolypyrimidineTract, Intron, NoncodingTranscript)},
		{"a deletion, padded after the donor", bySO,
			draw("acg", intron, "acg"), "n.3+1_3+3delinsA", SetOf(SpliceDonor, NoncodingTranscript)},
		{"an insertion after the donor, padded into it", bySO,
			draw("acg", intron, "acg"), "n.3+2delinsTC", SetOf(SpliceRegion, Intron, NoncodingTranscript)},
		{"the new bases restore the acceptor", bySO,
			draw("acg", intron, "acg"), "n.4-3_4delinsTTAGT", SetOf(SpliceRegion, NoncodingTranscriptExon, Intron)},
		{"the new bases do not restore the donor", bySO,
			draw("acg", intron, "acg"), "n.3_3+1delinsC", SetOf(SpliceDonor, NoncodingTranscriptExon)},
		{"a substitution that takes a donor and the stop", byOracle,
			draw("ATG TAA", intron, "cc"), "c.6_6+1delinsCC",
			SetOf(SpliceDonor, StopLost, CodingSequence, ThreePrimeUTR)},
		{"a substitution that takes an acceptor and makes a stop", byOracle,
			draw("ATG", intron, "CAA GCT TAA"), "c.4-1_4delinsTT", SetOf(SpliceAcceptor, StopGained, CodingSequence)},
		{"an indel takes a donor, and its early stop may be spliced out", byOracle,
			draw("ATG GCT GCT TA", intron, "A"), "c.4_12-3delinsTAAACCCC",
			SetOf(SpliceDonor, StopLost, SpliceDonor5thBase, CodingSequence, Intron)},
		{"a substitution of a whole intron shifts no frame", byOracle,
			draw("ATG GC", shortIntron, "T TAA"), "c.5_6delinsCCCCCCCCCCCCCCCT",
			SetOf(SpliceAcceptor, SpliceDonor, SpliceDonor5thBase, CodingSequence, Intron)},
		{"an insertion after the acceptor, padded into it", bySO,
			draw("ATG", intron, "GCT TAA"), "c.4-1delinsGC", SetOf(Frameshift, SpliceRegion)},
		{"an insertion before the donor, padded into it", bySO,
			draw("ATG GCT", intron, "AAA TAA"), "c.6+1delinsCG", SetOf(Frameshift, SpliceRegion)},
		{"an unknown base for a part of the stop and the donor", byVEP,
			draw("ATG T", intron, "AA"), "c.4_4+1delinsR", SetOf(SpliceDonor, CodingSequence)},
		{"a reference allele that is too short", byDoc,
			draw("acg", intron, "acg"), "n.3_3+2delGinsCC", SetOf(SpliceDonor, NoncodingTranscriptExon)},
		{"an indel takes an acceptor, and its stop may be spliced out", byOracle,
			draw("ATG CCC TG", intron, "G TAA"), "c.9-1_10delinsCTAA", SetOf(SpliceAcceptor, StopLost, CodingSequence)},
	})
}

func TestRulesOfGapsThatAreNoIntrons(t *testing.T) {
	checkCases(t, predicted, []ruleCase[Terms]{
		{"a skipped base of the UTR is not coding", byVEP,
			draw("c", skippedBase, "ATG TAA"), "c.-1+1del", SetOf(FivePrimeUTR)},
		{"a skipped base before two exons that touch", byVEP,
			draw("ATG", skippedBase, "T", noGap, "AA"), "c.3+1del", SetOf(CodingSequence)},
		{"a substitution over a skipped base", bySO,
			draw("ATG GC", skippedBase, "T TAA"), "c.5_6delinsACC", SetOf(Missense)},
		{"a deletion of all bases but the skipped one's place", byVEP,
			draw("A", skippedBase, "TG TAA"), "c.1_6delinsCATGCC", SetOf(TranscriptAblation)},
		{"exons that touch widen no exon", bySO,
			draw("acg", intron, "t", noGap, "acg"), "n.4-9C>A",
			SetOf(SplicePolypyrimidineTract, Intron, NoncodingTranscript)},
		{"three bases with one that is read twice are four", bySO,
			draw("ATG GC", sharedBase, "C AAA TAA"), "c.4_7del", SetOf(Frameshift)},
		{"two bases with one that is read twice are a codon", bySO,
			draw("ATG GC", sharedBase, "C AAA TAA"), "c.4_5del", SetOf(InframeDeletion)},
	})
}

func TestRulesOfRegions(t *testing.T) {
	checkCases(t, predicted, []ruleCase[Terms]{
		{"a copy of one base amplifies no transcript", bySO,
			draw("acgt"), "n.2delinsCC", SetOf(NoncodingTranscriptExon)},
		{"a replaced transcript", byVEP, draw("ATG"), "c.1_3delinsCCC", SetOf(StartLost, CodingTranscript)},
		{"a replaced transcript of another biotype", byVEP,
			draw("ATG").biotype("nonsense_mediated_decay"), "c.1_3delinsCCC", SetOf(StartLost, NMDTranscript)},
		{"a replaced transcript has no coding_sequence_variant", byVEP,
			draw("ATG"), "c.1_3delinsNNN", SetOf(CodingTranscript)},
		{"an insertion between exons that touch, without a CDS", bySO,
			draw("ac", noGap, "gt").biotype("protein_coding"), "n.2_3insA", SetOf(CodingTranscript)},
		{"an intron of a coding transcript without a CDS", byVEP,
			draw("acgtacgt", intron, "acgtacgt").biotype("protein_coding"), "n.8+10C>A", SetOf(Intron)},
		{"a coding base that an RNA edit deletes", bySO,
			draw("ATG GCT TAA").rnaEdit(4, 6, ""), "c.5C>A", SetOf(CodingSequence)},
		{"such a base of the 5' UTR", bySO, draw("cac ATG TAA").rnaEdit(2, 2, ""), "c.-2A>G", SetOf(FivePrimeUTR)},
		{"such a base without a CDS", bySO, draw("acgt").rnaEdit(2, 2, ""), "n.2C>A", SetOf(NoncodingTranscriptExon)},
		{"an intron of an edited transcript", bySO,
			draw("ATG", intron, "GCT TAA").rnaEdit(4, 4, "A"), "c.3+10C>A", SetOf(Intron)},
		{"a deletion that ends in deleted bases", bySO,
			draw("ATG GCT AAA CCC TAA").rnaEdit(7, 9, ""), "c.6_7del", SetOf(Frameshift, StopLost)},
	})
}

func TestRulesOfSecondDonors(t *testing.T) {
	checkCases(t, hasSecondDonor, []ruleCase[bool]{
		{"a copy of both bases", byOracle, draw("acg", intron, "acg"), "n.3+1_3+2dup", true},
		{"only the G is there twice", byOracle, draw("acg", intron, "acg"), "n.3_3+1delinsTGAG", false},
		{"only the T is there twice", byOracle, draw("acg", intron, "acg"), "n.3_3+1delinsTATG", false},
		{"a deletion between a GT of the exon and the donor", byOracle,
			draw("acgtcc", intron, "acg"), "n.3_6del", false},
		{"exons that touch have no donor", byOracle, draw("acg", noGap, "gtc"), "n.4_5dup", false},
	})
}

func hasSecondDonor(p *Prepared, v *Variant, genome Bases) bool {
	_, ok := p.DoubledDonor(v, genome)
	return ok
}

func TestRulesOfGapsInEditedTranscripts(t *testing.T) {
	checkCases(t, (*Prepared).MeetsGap, []ruleCase[bool]{
		{"the allele is the transcript's own sequence", byDoc, draw("ATG GCT TAA").rnaEdit(5, 5, ""), "c.5del", false},
		{"another allele of that base", byDoc, draw("ATG GCT TAA").rnaEdit(5, 5, ""), "c.5C>A", true},
		{"an intron within an unknown codon", byDoc, draw("AT", intron, "G TAA").rnaEdit(2, 2, "N"), "c.3-2del", false},
	})
}
