package effect

import (
	"fmt"
	"strings"
	"testing"
)

// changedGene returns the test gene after some changes.
func changedGene(changes ...func(*Transcript)) *Transcript {
	tr := gene()
	for _, change := range changes {
		change(tr)
	}
	return tr
}

// onEachStrand calls use with a transcript and a variant, and then with their mirror images.
func onEachStrand(t *testing.T, tr *Transcript, v *Variant, use func(*Prepared, *Variant, Bases)) {
	use(prepare(t, tr), v, Stretch{1, bases})
	use(prepare(t, mirrorTranscript(len(bases), tr)), mirrorVariant(len(bases), v), Stretch{1, onStrand(bases, -1)})
}

func TestTermsFollowTheBiotype(t *testing.T) {
	as := func(biotype string) func(*Transcript) { return func(t *Transcript) { t.Biotype = biotype } }
	mature := func(t *Transcript) { t.MatureMiRNA = []Range{{10, 15}} }
	microRNA, lncRNA := changedGene(noProtein, mature, as("miRNA")), changedGene(noProtein, mature)
	lacksCDS, decaying := changedGene(noProtein, as("protein_coding")), changedGene(as("nonsense_mediated_decay"))

	whole := bases[100:330]
	structural := func(kind Kind, start, end int) *Variant { return &Variant{Range: Range{start, end}, Kind: kind} }
	repeat := func(start, end int) *Variant {
		return &Variant{Range: Range{start, end}, Kind: TandemRepeat, Inserted: 9}
	}

	for i, c := range []struct {
		transcript *Transcript
		v          *Variant
		want       Terms
	}{
		{microRNA, at(109, 109, "A"), SetOf(NoncodingTranscriptExon)},
		{microRNA, at(110, 110, "A"), SetOf(MatureMiRNA)},
		{microRNA, at(115, 115, "A"), SetOf(MatureMiRNA)},
		{microRNA, at(116, 116, "A"), SetOf(NoncodingTranscriptExon)},
		{microRNA, structural(Deletion, 115, 120), SetOf(MatureMiRNA)},
		{microRNA, structural(Deletion, 116, 120), SetOf(FeatureTruncation, NoncodingTranscriptExon)},
		{microRNA, structural(Inversion, 90, 340), SetOf(MatureMiRNA)},
		{lncRNA, at(110, 110, "A"), SetOf(NoncodingTranscriptExon)},
		{lncRNA, structural(Inversion, 101, 330), SetOf(NoncodingTranscript)},
		{lncRNA, at(101, 330, onStrand(whole, -1)), SetOf(NoncodingTranscript, Intron)},
		{lacksCDS, structural(Inversion, 90, 340), SetOf(CodingTranscript)},
		{lacksCDS, at(101, 330, onStrand(whole, -1)), SetOf(CodingTranscript, Intron)},
		{decaying, structural(Inversion, 90, 340), SetOf(NMDTranscript)},

		{gene(), at(101, 330, whole+whole), SetOf(TranscriptAmplification)},
		{gene(), structural(CopyNumberGain, 101, 330), SetOf(TranscriptAmplification)},
		{gene(), structural(CopyNumberLoss, 101, 330), SetOf(TranscriptAblation)},
		{gene(), structural(CopyNumber, 101, 330), SetOf(CodingTranscript)},
		{gene(), at(101, 330, ""), SetOf(TranscriptAblation)},
		{lncRNA, at(101, 329, ""), SetOf(NoncodingTranscriptExon, Intron)},
		{gene(), structural(Insertion, 101, 330), SetOf(CodingTranscript, FeatureElongation)},
		{gene(), structural(Insertion, 100, 330), SetOf(CodingTranscript)},
		{gene(), structural(Duplication, 320, 330), SetOf(ThreePrimeUTR, FeatureElongation)},
		{gene(), structural(Duplication, 320, 331), SetOf(ThreePrimeUTR)},
		{gene(), at(101, 100, "A"), SetOf(UpstreamGene)},
		{gene(), at(331, 330, "A"), SetOf(DownstreamGene)},
		{changedGene(oneBaseIntron), structural(Inversion, 123, 123), SetOf(FeatureTruncation, CodingSequence)},
		{changedGene(func(t *Transcript) { t.StartNotFound = true }), structural(Inversion, 111, 116),
			SetOf(FeatureTruncation, CodingSequence)},

		// A repeat is in frame only between the start and the stop codon.
		{gene(), repeat(113, 118), SetOf(CodingSequence)},
		{gene(), repeat(114, 119), SetOf(InframeInsertion)},
		{gene(), repeat(297, 302), SetOf(InframeInsertion)},
		{gene(), repeat(298, 303), SetOf(CodingSequence)},

		{gene(), at(114, 114, "R"), SetOf(CodingSequence)},
		{gene(), at(114, 114, "Z"), SetOf(CodingSequence)},
	} {
		splicing := SetOf(SpliceDonor, SpliceAcceptor, SpliceDonor5thBase, SpliceDonorRegion, SpliceRegion)
		onEachStrand(t, c.transcript, c.v, func(p *Prepared, v *Variant, _ Bases) {
			if got := p.Predict(v).Terms &^ splicing; got != c.want {
				t.Errorf("case %d, strand %d: %v, want %v", i, p.Strand, got, c.want)
			}
		})
	}
}

func TestPrepareRefuses(t *testing.T) {
	for want, changes := range map[string][]func(*Transcript){
		"the coding part": {
			func(t *Transcript) { t.CodingStart = 0 }, func(t *Transcript) { t.CodingEnd = 0 },
			func(t *Transcript) { t.CodingEnd = 10 }, func(t *Transcript) { t.CodingEnd = 111 },
		},
		"StartPhase": {func(t *Transcript) { t.StartPhase = -1 }, func(t *Transcript) { t.StartPhase = 3 }},
		"exon 1":     {func(t *Transcript) { t.Exons[0].Start = 0 }, func(t *Transcript) { t.Exons[0].End = 100 }},
		"the order":  {func(t *Transcript) { t.Exons[1].Start = 101 }},
		"does not map": {
			func(t *Transcript) { t.Spliced, t.CodingStart, t.CodingEnd = t.Spliced+"ATGTAA", 111, 116 },
		},
	} {
		for i, change := range changes {
			if _, err := Prepare(changedGene(change)); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("change %d: %v, want %q", i, err, want)
			}
		}
	}

	prepare(t, &Transcript{Strand: 1, Exons: []Range{{1, 1}, {2, 2}}})
}

func TestLengths(t *testing.T) {
	withoutBases := func(t *Transcript) { t.Spliced = "" }
	insertsResidue := func(t *Transcript) { t.ProteinEdits = []Edit{{Range{3, 2}, "K"}, {Range{0, 0}, "K"}} }
	for want, tr := range map[string]*Transcript{
		"110 75 24": gene(), "110 0 0": changedGene(noProtein, withoutBases), "113 78 25": edited(14, 13, "CAT"),
		"110 75 25": changedGene(insertsResidue),
	} {
		if got := fmt.Sprint(prepare(t, tr).Lengths()); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestIDGetsItsVersionOnce(t *testing.T) {
	for id, want := range map[string]string{
		"NM_1.90": "NM_1.90", "LRG_1t1": "LRG_1t1", "F1.a": "F1.a.2", "F1.1-1": "F1.1-1.2", "F1.": "F1..2", "7": "7.2",
	} {
		p := prepare(t, changedGene(func(t *Transcript) { t.ID = id }))
		if got := p.Name(at(114, 114, "A"), Stretch{1, bases}).HGVSTranscript; got != want+":c.4G>A" {
			t.Errorf("%s: %s, want %s", id, got, want)
		}
	}
}

// A gap of up to 13 bases between two exons stands for skipped bases, and has no splice sites.
func TestShortestIntron(t *testing.T) {
	for length, want := range map[int]bool{13: false, 14: true} {
		tr := &Transcript{Strand: 1, Biotype: "lncRNA", Exons: []Range{{101, 140}, {141 + length, 230}}}
		onEachStrand(t, tr, at(141, 141, "A"), func(p *Prepared, v *Variant, _ Bases) {
			if got := p.Predict(v).Terms; got.Has(SpliceDonor) != want {
				t.Errorf("%d bases, strand %d: %v", length, p.Strand, got)
			}
		})
	}
}

// The CDS of the test gene begins at 111, or 11 of the cDNA, with ATG GCT TGG CAA GAA CTT TCT AAA GGT.
func TestRareAlleles(t *testing.T) {
	withU := func(position int) func(*Transcript) {
		return func(t *Transcript) {
			cdna := 8 + 3*position
			t.Spliced = t.Spliced[:cdna-1] + "TGA" + t.Spliced[cdna+2:]
			t.ProteinEdits = []Edit{{Range{position, position}, "U"}}
		}
	}
	noncoding := edited(14, 16, "")
	noProtein(noncoding)

	for _, c := range []struct {
		name       string
		transcript *Transcript
		v          *Variant
		want       string
	}{
		{"deletion before selenocysteine", changedGene(withU(4)), at(114, 116, ""),
			"inframe_deletion cdna 14-16 cds 4-6 protein 2-2 GCT/- A/- c.4_6del p.Ala2del"},
		{"deletion that encloses selenocysteine", changedGene(withU(4)), at(117, 125, ""),
			"inframe_deletion cdna 17-25 cds 7-15 protein 3-5 TGGTGAGAA/- WUE/- c.7_15del p.Trp3_Glu5del"},
		{"selenocysteine moves up", changedGene(withU(4)), at(114, 122, "AAATGA"),
			"protein_altering_variant cdna 14-22 cds 4-12 protein 2-4 GCTTGGTGA/AAATGA AWU/K* c.4_11delinsAAATG " +
				"p.Ala2_Trp3delinsLys"},
		{"insertion before selenocysteine", changedGene(withU(4)), at(120, 119, "GCT"),
			"inframe_insertion cdna 20-19 cds 10-9 protein 4-3 -/GCT -/A c.9_10insGCT p.Trp3_Sec4insAla"},
		{"insertion after selenocysteine", changedGene(withU(4)), at(123, 122, "TCT"),
			"inframe_insertion cdna 23-22 cds 13-12 protein 5-4 -/TCT -/S c.12_13insTCT p.Sec4_Glu5insSer"},
		{"stop within the protein", changedGene(withU(4), func(t *Transcript) { t.ProteinEdits = nil }), at(122, 122, "G"),
			"stop_lost cdna 22-22 cds 12-12 protein 4-4 tgA/tgG */W c.12A>G p.Ter4TrpextTer21"},
		{"the incomplete last codon and the one before", changedGene(withoutEnd), at(299, 300, "GC"),
			"synonymous_variant,coding_sequence_variant cdna 79-80 cds 69-70 protein 23-24 tgGCt/tgGCt WX c.69_70= p.Trp23="},
		{"substitution over a deleted codon", edited(17, 19, ""), at(116, 120, "AAA"),
			"frameshift_variant cdna 16-17 cds 6-7 protein 2-3 gcTCaa/gcAAAaa AQ/AKX c.6_7delinsAAA p.Gln3LysfsTer5"},
		{"the same without a protein", noncoding, at(113, 117, "CA"),
			"non_coding_transcript_exon_variant cdna 13-14 n.13_14delinsCA"},
		{"a deleted base of the 3' UTR", edited(95, 95, ""), at(315, 315, "C"), "3_prime_UTR_variant"},
		{"a deletion that ends in a deleted base", edited(95, 95, ""), at(314, 315, ""), "3_prime_UTR_variant cdna 94-0"},
	} {
		if c.transcript.CodingEnd == 84 { // the edit follows the CDS
			c.transcript.CodingEnd++
		}
		onEachStrand(t, c.transcript, c.v, func(p *Prepared, v *Variant, genome Bases) {
			aligned := p.Align(v, genome)
			got := p.Predict(&aligned)
			got.Names = p.NameOf(&aligned, &got, genome)
			if summary(got) != c.want {
				t.Errorf("%s, strand %d: %s, want %s", c.name, p.Strand, summary(got), c.want)
			}
		})
	}
}

// An allele counts as intronic where it was given, although it shifts out of the intron.
func TestShiftedAlleleStaysIntronic(t *testing.T) {
	v := at(199, 200, "")
	if got := prepare(t, gene()).Predict(v).Terms; got != SetOf(SpliceAcceptor) {
		t.Errorf("unshifted: %v", got)
	}

	v.Moved = 1
	if got := prepare(t, gene()).Predict(v).Terms; got != SetOf(SpliceAcceptor, Intron) {
		t.Errorf("shifted: %v", got)
	}
}

// A substitution meets unknown bases of the transcript if they are in its codon.
func TestMeetsGap(t *testing.T) {
	phased := edited(15, 14, "N")
	phased.CodingStart, phased.StartPhase = 12, 1
	inUTR := func(cdna int, seq string) *Transcript {
		tr := edited(cdna, cdna, seq)
		tr.CodingEnd = 85
		return tr
	}
	twice := edited(30, 30, "N")
	twice.RNAEdits, twice.Spliced = append([]Edit{{Range{3, 2}, "GG"}}, twice.RNAEdits...), "GG"+twice.Spliced
	twice.CodingStart, twice.CodingEnd = 13, 87

	for _, c := range []struct {
		transcript *Transcript
		want       string
	}{
		{gene(), "[]"},
		{edited(15, 15, "A"), "[]"},
		{edited(15, 16, ""), "[115 116]"},
		{edited(14, 14, "N"), "[114 115 116]"},
		{edited(16, 16, "N"), "[114 115 116]"},
		{edited(15, 14, "N"), "[114 115]"},
		{phased, "[114 115]"},
		{twice, "[129 130 131]"},
		{inUTR(10, "N"), "[110]"},
		{inUTR(86, "N"), "[306]"},
	} {
		got := map[int][]int{}
		for place := 100; place <= 331; place++ {
			alt := map[bool]string{true: "C", false: "G"}[bases[place-1] == 'G']
			onEachStrand(t, c.transcript, at(place, place, alt), func(p *Prepared, v *Variant, genome Bases) {
				if p.MeetsGap(v, genome) {
					got[p.Strand] = append(got[p.Strand], place)
				}
			})
		}
		if fmt.Sprint(got[1]) != c.want || fmt.Sprint(got[-1]) != c.want {
			t.Errorf("%v: %v, want %s", c.transcript.RNAEdits, got, c.want)
		}
	}
}

func TestAllelesAroundAGap(t *testing.T) {
	for v, want := range map[*Variant]bool{
		at(138, 143, ""): false, at(198, 203, ""): false, at(112, 118, ""): true, at(116, 150, ""): true,
		at(118, 150, ""): false, {Range: Range{110, 120}, Kind: Deletion}: false,
	} {
		onEachStrand(t, edited(15, 16, ""), v, func(p *Prepared, mirrored *Variant, genome Bases) {
			if got := p.MeetsGap(mirrored, genome); got != want {
				t.Errorf("%v, strand %d: %v", v.Range, p.Strand, got)
			}
		})
	}
}

// Only the indel that makes the transcript's own sequence moves to the edit.
func TestAlignLeavesOtherAlleles(t *testing.T) {
	for _, v := range []*Variant{at(122, 123, ""), at(121, 124, "C"), at(126, 128, ""), at(122, 121, "AAG")} {
		onEachStrand(t, edited(21, 23, ""), v, func(p *Prepared, v *Variant, genome Bases) {
			if got := p.Align(v, genome); got != *v {
				t.Errorf("%+v becomes %+v", v, got)
			}
		})
	}
}

func TestOwnReference(t *testing.T) {
	for r, want := range map[Range]string{
		{113, 115}: "GAC", {330, 330}: "C", {140, 201}: "", {140, 141}: "", {330, 331}: "", {115, 114}: "",
	} {
		onEachStrand(t, edited(14, 14, "A"), &Variant{Range: r}, func(p *Prepared, v *Variant, _ Bases) {
			if got, ok := p.OwnReference(v.Range); onStrand(got, p.Strand) != want || ok != (want != "") {
				t.Errorf("%v, strand %d: %q, %v", r, p.Strand, got, ok)
			}
		})
	}
}

func TestNamesOfDoubtfulReferenceAlleles(t *testing.T) {
	const genome = "GATTTTCNNNNNNG"
	for _, c := range []struct {
		v    Variant
		want string
	}{
		{Variant{Range: Range{3, 3}, Ref: "T", Mixed: true}, "1:g.6del"},
		{Variant{Range: Range{2, 2}, Ref: "T", Mixed: true}, "1:g.2del"},
		{Variant{Range: Range{8, 10}, Ref: "ACG", Alt: "AG"}, "1:g.9del"},
		{Variant{Range: Range{8, 9}, Ref: "AC", Alt: "AG"}, "1:g.8_9delinsAG"},
		{Variant{Range: Range{2, 3}, Ref: "CC", Alt: "AT"}, ""},
		{Variant{Range: Range{2, 3}, Kind: Deletion}, ""},
	} {
		if got := GenomicName("1", 'g', &c.v, Stretch{1, genome}); got != c.want {
			t.Errorf("%+v: %s, want %s", c.v, got, c.want)
		}
	}
}

func TestAmbiguityCodesInCodons(t *testing.T) {
	const codes, complements = "MRWSYKVHDBN", "KYWSRMBDHVN"
	for i := range len(codes) {
		code := codes[i : i+1]
		if got := onStrand(code, -1); got != complements[i:i+1] {
			t.Errorf("the complement of %s is %s", code, got)
		}

		onEachStrand(t, gene(), at(114, 114, code), func(p *Prepared, v *Variant, _ Bases) {
			if got := p.Predict(v).Codons; got != "Gct/"+code+"ct" {
				t.Errorf("%s, strand %d: %s", code, p.Strand, got)
			}
		})
	}
}

func TestEditOfTheLastResidue(t *testing.T) {
	if got := prepare(t, changedGene(lateSelenocysteine)).protein; got != "MAWQELSKGPHHDYINCVRFEEWU" {
		t.Errorf("the protein is %s", got)
	}
}
