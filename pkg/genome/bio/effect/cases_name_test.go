package effect

import "testing"

func TestRulesOfTranscriptNames(t *testing.T) {
	checkCases(t, named, []ruleCase[string]{
		{"an unknown new base", byVEP, draw("ATG GCT TAA"), "c.4G>N", ""},
		{"no padding, and the most 3' place", byHGVS,
			draw("ATG AAA AAA GCT TAA"), "c.3_6delinsG", "c.7_9del p.Lys3del"},
		{"padding with an unknown base", byHGVS, draw("ATG CCN TAA"), "c.5_6delinsCC", "c.6N>C p.Pro2="},
		{"a wrong reference allele hides no change", byHGVS, draw("cc ATG TAA"), "c.-1delAinsCC", "c.-1dup"},
		{"a reference allele of the wrong length is not trimmed", byDoc, draw("acgt"), "n.2delCCinsC", "n.2="},
		{"a deletion shifts by its stated base", byVEP, draw("acggt"), "n.2delG", "n.4del"},
		{"an insertion that shifts into the transcript", byHGVS,
			draw("ATG GCT TAA").between("ca", ""), "c.-2_-1insA", "c.1dup"},
		{"a copy of the last base", byHGVS, draw("ATG GCT TAA gc").between("c", "g"), "c.*2_*3insC", "c.*2dup"},
		{"an insertion after the last base", byHGVS, draw("ATG GCT TAA").between("c", "c"), "c.9_*1insG", ""},
		{"a copy of bases before the transcript is an insertion", byHGVS, draw("atgt"), "n.1_2insCA", "n.1_2insCA"},
		{"a change after the transcript, padded into it", byHGVS, draw("acga").between("c", "tt"), "n.4_6delinsAA", ""},
		{"a deletion over the end", byOracle, draw("ATG GCT TAA gt").between("c", "c"), "c.*2_*3del", "c.*2del"},
		{"a substitution over the end", byOracle,
			draw("ATG GCT TAA gt").between("c", "c"), "c.*2_*3delinsAA", "c.*2T>A"},
		{"a replacement over the end", byOracle,
			draw("ATG GCT TAA gt").between("c", "c"), "c.*2_*3delinsAAA", "c.*2delinsAAA"},
		{"a replacement that is longer than the transcript", byOracle,
			draw("gt").between("c", "a"), "n.1_3delinsC", "n.1_2delinsC"},
		{"unknown bases that shift into the transcript", byVEP, draw("cnt ATG GCT TAA"), "c.-4_4del", ""},
		{"unknown bases that shift within it", byVEP, draw("acnca"), "n.2_3del", "n.3_4del"},
		{"unknown bases over its start that stay", byOracle, draw("anta"), "n.-1_2del", "n.1_2del"},
		{"the middle of an intron", byHGVS, draw("ATG GCT", "gtaagtcccccccag", "TAA"), "c.6+8C>A", "c.6+8C>A"},
		{"after the middle", byHGVS, draw("ATG GCT", "gtaagtcccccccag", "TAA"), "c.6+9C>A", "c.7-7C>A"},
		{"a substitution counts the missing base", byVEP,
			draw("TG GCT TAA").withoutStart(1), "c.4C>A", "c.5C>A p.Ala2Asp"},
		{"a deletion does not", byVEP, draw("TG GCT TAA").withoutStart(1), "c.4del", "c.4del p.Ala2ValfsTer?"},
		{"without a CDS no base is missing", byHGVS, draw("gtaa").withoutStart(2), "n.2T>A", "n.2T>A"},
	})
}

func TestRulesOfNamesAroundASharedBase(t *testing.T) {
	checkCases(t, named, []ruleCase[string]{
		{"an insertion after it", byHGVS, draw("ATG GC", sharedBase, "C AAA TAA"), "c.6_7insT", "c.6_7insT p.Lys3Ter"},
		{"a duplication over it", byHGVS, draw("ccat", sharedBase, "tgcc"), "n.3_6dup", "n.3_6dup"},
		{"an insertion before an intron", byHGVS,
			draw("acg", intron, "ta", sharedBase, "ac"), "n.3_3+1insA", "n.3_3+1insA"},
		{"an insertion in an intron", byHGVS,
			draw("acg", intron, "ta", sharedBase, "ac"), "n.3+8_3+9insA", "n.3+8_3+9insA"},
		{"a substitution still counts the missing base", byVEP,
			draw("TG", sharedBase, "GCT TAA").withoutStart(1), "c.4C>A", "c.5C>A p.Ala2Asp"},
		{"an insertion between exons that touch is read once", byHGVS,
			draw("ATG GCT", noGap, "AAA TAA c", sharedBase, "cc"), "c.6_7insC", "c.6_7insC p.Lys3GlnfsTer?"},
	})
}

func TestRulesOfNamesInEditedTranscripts(t *testing.T) {
	checkCases(t, named, []ruleCase[string]{
		{"the transcript's own base", byHGVS, draw("ATG GCT TAA").rnaEdit(4, 4, "A"), "c.4G>T", "c.4A>T p.Thr2Ser"},
		{"a base of an intron", byHGVS, draw("acg", intron, "acg").rnaEdit(1, 1, "T"), "n.3+9C>A", "n.3+9C>A"},
		{"the same after a deleted base", byHGVS,
			draw("acgt", intron, "acg").rnaEdit(2, 2, ""), "n.5-9C>A", "n.4-9C>A"},
		{"no number counts from an exon's last base if that is deleted", byHGVS,
			draw("acgt", intron, "acg", intron, "ac").rnaEdit(7, 7, "").rnaEdit(2, 1, "TT"), "n.7+9C>A", ""},
		{"padding is trimmed by the genome", byHGVS, draw("acgt").rnaEdit(3, 3, "A"), "n.2_3delinsG", "n.2del"},
		{"an insertion is no replacement", byHGVS, draw("acgt").rnaEdit(1, 1, "T"), "n.2_3insA", "n.2_3insA"},
		{"nor is a deletion", byHGVS, draw("acgta").rnaEdit(1, 1, "T"), "n.2_4del", "n.2_4del"},
		{"nor an insertion after an intron", byHGVS,
			draw("acg", intron, "tcg").rnaEdit(1, 1, "T"), "n.4-1_4insA", "n.4-1_4insA"},
		{"more bases in place of inserted ones", byHGVS, draw("acgt").rnaEdit(3, 2, "A"), "n.2_3insATT", "n.3_4insTT"},
		{"another base in place of an inserted one", byVEP,
			draw("TG GCT TAA").withoutStart(1).rnaEdit(4, 3, "AAA"), "c.3_4insACA", "c.6A>C p.Glu2Asp"},
		{"an unknown own base is taken from the genome", byDoc, draw("acgt").rnaEdit(2, 2, "N"), "n.2C>A", "n.2C>A"},
	})
}

func TestRulesOfProteinNames(t *testing.T) {
	checkCases(t, named, []ruleCase[string]{
		{"the second of two codons changes", byHGVS,
			draw("ATG GCT AAA TAA"), "c.6_7delinsCG", "c.6_7delinsCG p.Lys3Glu"},
		{"a frameshift begins at the first changed residue", byHGVS,
			draw("ATG AAA AAA GCT TAA"), "c.4del", "c.9del p.Ala4LeufsTer?"},
		{"the same in an incomplete CDS", byHGVS, draw("ATG CCC AAA GCT GC"), "c.6del", "c.6del p.Ala4LeufsTer?"},
		{"the same if its last known codon changes", byHGVS,
			draw("ATG CCC AAA GCT"), "c.6del", "c.6del p.Ala4LeufsTer?"},
		{"a frameshift without a known residue", byHGVS, draw("ATG AAA"), "c.6del", "c.6del"},
		{"nor in an incomplete codon", byOracle, draw("ATG T"), "c.4del", "c.4del"},
		{"nor after a stop and an incomplete codon", byOracle, draw("ATG TAA T"), "c.6dup", "c.6dup"},
		{"an insertion after the last known residue", byHGVS, draw("ATG GCT"), "c.5_6insCCC", "c.5_6insCCC"},
		{"an extension", byHGVS, draw("ATG GCT TAA gcttga"), "c.7T>C", "c.7T>C p.Ter3GlnextTer2"},
		{"an extension by an unknown residue", byOracle,
			draw("ATG CCN TAA"), "c.5_6insA", "c.5_6insA p.Ter3delextTer?"},
		{"a residue before the stop is no extension", byHGVS,
			draw("ATG TAA"), "c.4_5insCCT", "c.4_5insCCT p.Met1_Ter2insSer"},
		{"a stop that stays", byHGVS, draw("ATG TGA"), "c.4_5insA", "c.4_5insA p.Ter2="},
		{"a second stop", byHGVS, draw("ATG AAA TAA"), "c.5_6insGTA", "c.5_6insGTA p.Ter3="},
		{"an early stop in a substitution over the old one", byHGVS,
			draw("ATG GCT GCT TAA c"), "c.5_*1inv", "c.5_*1inv p.Ala2_Ter4delinsGlyTer"},
		{"an early stop among bases that replace the UTR too", byHGVS,
			draw("ATG AAA TGG TAA aag"), "c.8_*3delinsAA", "c.8_*3delinsAA p.Trp3Ter"},
		{"two residues that stay", byHGVS, draw("ATG GCT AAA TAA"), "c.6_9delinsCAAG", "c.6_9delinsCAAG p.Ala2_Lys3="},
		{"an unknown first residue", byHGVS, draw("G TAA").withoutStart(2), "c.1G>A", "c.3G>A"},
		{"an unknown base that keeps the residue", byHGVS, draw("ATG CCN GCT TAA"), "c.6N>A", "c.6N>A p.Pro2="},
		{"a wrong reference allele of an SNV", byHGVS, draw("ATG GCT TAA"), "c.5N>A", "c.5C>A p.Ala2Asp"},
		{"one of two equal residues", byHGVS, draw("ATG ATG TAA"), "c.4_6del", "c.4_6del p.Met2del"},
		{"two residues after the first", byHGVS,
			draw("ATG TAA"), "c.3_4insCCCATG", "c.3_4insCCCATG p.Met1_Ter2insProMet"},
		{"an incomplete codon whose residue is certain", byVEP,
			draw("ATG GC"), "c.3_4insCCC", "c.3_4insCCC p.Met1_Ala2insPro"},
		{"a rare start codon becomes ATG", byOracle, draw("CTG GCT TAA"), "c.1C>A", "c.1C>A p.Leu1="},
		{"the same with a base of the UTR", byVEP, draw("c CTG TAA"), "c.-1_1delinsAA", "c.-1_1delinsAA"},
		{"a frameshift has the first residue of the protein", byVEP,
			draw("CTG GCT TAA").between("g", "").withoutStart(0).protein("MA"), "c.1del", "c.1del p.Met1TrpfsTer?"},
		{"unless that is the new residue", byVEP,
			draw("CAT GGC TAA").between("g", "").withoutStart(0).protein("MG"), "c.1del", "c.1del p.His1MetfsTer?"},
		{"a substitution has that of the codon", byVEP,
			draw("CTG GCT TAA").withoutStart(0).protein("MA"), "c.2T>C", "c.2T>C p.Leu1Pro"},
		{"a first codon that is no start codon can change", byHGVS,
			draw("GCT AAA TAA"), "c.1_2delinsAT", "c.1_2delinsAT p.Ala1?"},
		{"selenocysteine in a shifted frame", byHGVS,
			draw("ATG TGA CTG AAA TAA").selenocysteine(2), "c.3_4insAA", "c.3_4insAA p.Sec2AsnfsTer3"},
		{"a lost start that the part in the transcript does not show", byOracle,
			draw("ATG TAA"), "c.-1_4delinsATG", "c.4del p.Met1?"},
		{"a deleted transcript", byOracle, draw("ATG GCT TAA"), "c.1_9del", "c.1_9del"},
		{"an inverted transcript", byHGVS, draw("ATG TAA"), "c.1_6inv", "c.1_6inv p.Met1?"},
		{"a replaced donor that adds a base to the exon", byOracle,
			draw("ATG GCT", intron, "AAA TAA"), "c.6+1_6+3delinsCGTC", "c.6+1_6+3delinsCGTC p.Lys3GlnfsTer?"},
		{"the same for an acceptor", byOracle,
			draw("ATG GCT", intron, "AAA TAA"), "c.7-3_7-1delinsTAGC", "c.7-3_7-1delinsTAGC p.Lys3GlnfsTer?"},
		{"a replaced donor that is lost", byOracle,
			draw("ATG GCT", intron, "AAA TAA"), "c.6+1_6+3delinsCCCC", "c.6+1_6+3delinsCCCC"},
		{"a donor that stays only by a wrong reference allele", byHGVS,
			draw("ATG GCT", intron, "AAA TAA"), "c.6+1delTinsTAATT", "c.6+1delinsTAATT"},
		{"two donors", byOracle, draw("ATG GCT", intron, "AAA TAA"), "c.6+1_6+2dup", "c.6+1_6+2dup"},
		{"the protein of the place that keeps the donor", byOracle,
			draw("ATG GCG", intron, "AAA TAA"), "c.6del", "c.6+1del p.Lys3AsnfsTer?"},
		{"the last base, deleted with the one after the transcript", byOracle,
			draw("ATG GCT TAA").between("c", "a"), "c.9_*1delinsC", "c.9A>C p.Ter3TyrextTer?"},
	})
}

// ATT becomes AAA, because the ribosome reads the substituted base twice. As in VEP 115, the base has its number in the
// exon that comes first on the genome.
func TestProteinNameOfASharedBase(t *testing.T) {
	d := draw("ATG AAA AT", sharedBase, "T TAA")
	d.onBothStrands(t, d.allele("c.8T>A"), func(p *Prepared, v *Variant, genome Bases) {
		want := map[int]string{1: "c.8T>A p.Ile3Lys", -1: "c.9T>A p.Ile3Lys"}[p.Strand]
		if got := named(p, v, genome); got != want {
			t.Errorf("strand %d: got %s, want %s", p.Strand, got, want)
		}
	})
}

// As in VEP 115, padding is trimmed from the 5' end first, and so adds nothing to the offset.
func TestPaddingAddsNoOffset(t *testing.T) {
	d := draw("acccg")
	d.onBothStrands(t, d.allele("n.2_3delinsC"), func(p *Prepared, v *Variant, genome Bases) {
		if got := p.Name(v, genome); got.HGVSTranscript != "T:n.4del" || got.HGVSOffset != p.Strand {
			t.Errorf("strand %d: got %+v, want n.4del after a shift of one base", p.Strand, got)
		}
	})
}

// HGVS names the most 3' place on the forward strand, also after a shift for a transcript on the other.
func TestGenomicNameOfAShiftedAllele(t *testing.T) {
	genome := Stretch{1, "GTTTC"}
	v := (&Variant{Range: Range{3, 3}, Ref: "T"}).Shift(-1, genome)

	if got := GenomicName("1", 'g', &v, genome); got != "1:g.4del" {
		t.Errorf("got %s, want 1:g.4del", got)
	}
}

func TestRulesOfNamesAfterAnRNAEditOverAnExonsEnd(t *testing.T) {
	twoExons := draw("acgt", intron, "cagt").rnaEdit(4, 5, "")
	threeExons := draw("acgt", intron, "ca", intron, "gtca").rnaEdit(4, 7, "")

	checkCases(t, named, []ruleCase[string]{
		{"a base before it", byHGVS, twoExons, "n.3G>C", "n.3G>C"},
		{"a deleted base of the second exon has no number", byHGVS, twoExons, "n.5C>T", ""},
		{"nor has a base of the intron before it", byHGVS, twoExons, "n.5-9C>A", ""},
		{"nor an interval that begins there", byHGVS, twoExons, "n.5-9_7del", ""},
		{"nor one that ends after the first exon", byHGVS, twoExons, "n.2_4+9delinsA", ""},
		{"the first base after it", byHGVS, twoExons, "n.6A>T", "n.4A>T"},
		{"a base of an exon that is deleted whole", byHGVS, threeExons, "n.6A>T", ""},
		{"the first base after that exon", byHGVS, threeExons, "n.8T>A", "n.4T>A"},
		{"a deleted base of the CDS", byHGVS,
			draw("ATG GCT A", intron, "AA TGG TAA").rnaEdit(7, 9, ""), "c.9A>C", ""},
		{"a codon after it", byHGVS,
			draw("ATG GCT A", intron, "AA TGG TAA").rnaEdit(7, 9, ""), "c.10T>C", "c.7T>C p.Trp3Arg"},
	})
}
