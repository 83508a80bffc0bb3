package effect

import (
	"strings"
	"testing"
)

// cases lists variants of the test gene with their consequences and names.
var cases = []struct {
	start, end int
	alt, want  string
}{
	// SNVs, from 5' to 3'.
	{90, 90, "A", "upstream_gene_variant"},
	{105, 105, "G", "5_prime_UTR_variant cdna 5-5 c.-6A>G"},
	{110, 110, "A", "5_prime_UTR_variant cdna 10-10 c.-1C>A"},
	{111, 111, "C", "start_lost cdna 11-11 cds 1-1 protein 1-1 Atg/Ctg M/L c.1A>C p.Met1?"},
	{114, 114, "A", "missense_variant cdna 14-14 cds 4-4 protein 2-2 Gct/Act A/T c.4G>A p.Ala2Thr"},
	{116, 116, "C", "synonymous_variant cdna 16-16 cds 6-6 protein 2-2 gcT/gcC A c.6T>C p.Ala2="},
	{118, 118, "A", "stop_gained cdna 18-18 cds 8-8 protein 3-3 tGg/tAg W/* c.8G>A p.Trp3Ter"},
	{121, 121, "N", "coding_sequence_variant cdna 21-21 cds 11-11 protein 4-4 cAa/cNa"},
	{138, 138, "T", "missense_variant,splice_region_variant cdna 38-38 cds 28-28 protein 10-10 Cca/Tca P/S c.28C>T " +
		"p.Pro10Ser"},
	{141, 141, "C", "splice_donor_variant c.30+1G>C"},
	{142, 142, "A", "splice_donor_variant c.30+2T>A"},
	{143, 143, "C", "splice_donor_region_variant,intron_variant c.30+3A>C"},
	{145, 145, "C", "splice_donor_5th_base_variant,intron_variant c.30+5G>C"},
	{148, 148, "A", "splice_region_variant,intron_variant c.30+8C>A"},
	{160, 160, "C", "intron_variant c.30+20G>C"},
	{190, 190, "A", "splice_polypyrimidine_tract_variant,intron_variant c.31-11C>A"},
	{199, 199, "C", "splice_acceptor_variant c.31-2A>C"},
	{201, 201, "G", "missense_variant,splice_region_variant cdna 41-41 cds 31-31 protein 11-11 Cat/Gat H/D c.31C>G " +
		"p.His11Asp"},
	{303, 303, "C", "stop_lost cdna 83-83 cds 73-73 protein 25-25 Taa/Caa */Q c.73T>C p.Ter25GlnextTer3"},
	{304, 304, "G", "stop_retained_variant cdna 84-84 cds 74-74 protein 25-25 tAa/tGa * c.74A>G p.Ter25="},
	{305, 305, "C", "stop_lost cdna 85-85 cds 75-75 protein 25-25 taA/taC */Y c.75A>C p.Ter25TyrextTer3"},
	{306, 306, "A", "3_prime_UTR_variant cdna 86-86 c.*1G>A"},
	{312, 312, "A", "3_prime_UTR_variant cdna 92-92 c.*7T>A"},
	{340, 340, "C", "downstream_gene_variant"},
	// Several bases.
	{121, 122, "CC", "missense_variant cdna 21-22 cds 11-12 protein 4-4 cAA/cCC Q/P c.11_12delinsCC p.Gln4Pro"},
	{120, 124, "TT", "protein_altering_variant cdna 20-24 cds 10-14 protein 4-5 CAAGAa/TTa QE/L c.10_14delinsTT " +
		"p.Gln4_Glu5delinsLeu"},
	{126, 128, "AAG", "missense_variant cdna 26-28 cds 16-18 protein 6-6 CTT/AAG L/K c.16_18inv p.Leu6Lys"},
	// Deletions.
	{117, 117, "", "frameshift_variant cdna 17-17 cds 7-7 protein 3-3 Tgg/gg W/X c.7del p.Trp3GlyfsTer29"},
	{117, 119, "", "inframe_deletion cdna 17-19 cds 7-9 protein 3-3 TGG/- W/- c.7_9del p.Trp3del"},
	{118, 120, "", "stop_gained,inframe_deletion cdna 18-20 cds 8-10 protein 3-4 tGGCaa/taa WQ/* c.8_10del " +
		"p.Trp3Ter"},
	{110, 112, "", "start_lost,5_prime_UTR_variant cdna 10-12 cds 0-2 protein 0-1 c.-1_2del p.Met1?"},
	{303, 305, "", "stop_lost,inframe_deletion cdna 83-85 cds 73-75 protein 25-25 TAA/- */- c.73_75del " +
		"p.Ter25AlaextTer2"},
	{139, 142, "", "splice_donor_variant,coding_sequence_variant cdna 39-0 cds 29-0 protein 10-0 c.29_30+2del"},
	{199, 202, "", "splice_acceptor_variant,coding_sequence_variant cdna 0-42 cds 0-32 protein 0-11 c.31-2_32del"},
	{90, 340, "", "transcript_ablation"},
	// Insertions.
	{101, 100, "A", "upstream_gene_variant"},
	{111, 110, "GGA", "5_prime_UTR_variant cdna 11-10 c.-1_1insGGA"},
	{112, 111, "A", "start_retained_variant cdna 12-11 cds 2-1 protein 1-1 atg/aAtg M/NX c.1dup"},
	{118, 117, "A", "stop_gained,frameshift_variant cdna 18-17 cds 8-7 protein 3-3 tgg/tAgg W/* c.7_8insA p.Trp3Ter"},
	{120, 119, "GAT", "inframe_insertion cdna 20-19 cds 10-9 protein 4-3 -/GAT -/D c.9_10insGAT p.Trp3_Gln4insAsp"},
	{121, 120, "GAT", "stop_gained,protein_altering_variant cdna 21-20 cds 11-10 protein 4-4 caa/cGATaa Q/R* " +
		"c.10_11insGAT p.Gln4delinsArgTer"},
	{204, 203, "CAT", "inframe_insertion cdna 44-43 cds 34-33 protein 12-11 -/CAT -/H c.34_36dup p.His12dup"},
	{143, 142, "A", "splice_region_variant,intron_variant c.30+4dup"},
	{306, 305, "C", "3_prime_UTR_variant cdna 86-85 c.75_*1insC"},
	{330, 329, "C", "3_prime_UTR_variant cdna 110-109 c.*25dup"}, // shifts to the last base of the transcript
	{331, 330, "A", "downstream_gene_variant"},
}

func TestPredict(t *testing.T) {
	size := len(bases)
	forward, reverse := prepare(t, gene()), prepare(t, mirrorTranscript(size, gene()))
	for _, c := range cases {
		v := at(c.start, c.end, c.alt)
		got := forward.Predict(v)
		got.Names = forward.Name(v, Stretch{1, bases})
		if summary(got) != c.want {
			t.Errorf("%d-%d %s: %s, want %s", c.start, c.end, c.alt, summary(got), c.want)
		}
		w := mirrorVariant(size, v)
		got = reverse.Predict(w)
		got.Names = reverse.Name(w, Stretch{1, onStrand(bases, -1)})
		if summary(got) != c.want {
			t.Errorf("%d-%d %s on the reverse strand: %s, want %s", c.start, c.end, c.alt, summary(got), c.want)
		}
	}
}

// Each case changes one property of the test gene.
func TestPredictKinds(t *testing.T) {
	for _, c := range []struct {
		name       string
		change     func(*Transcript)
		start, end int
		alt, want  string
	}{
		{"no protein, exon", noProtein, 120, 120, "A", "non_coding_transcript_exon_variant cdna 20-20 n.20C>A"},
		{"no protein, intron", noProtein, 160, 160, "A", "intron_variant,non_coding_transcript_variant n.40+20G>A"},
		{"miRNA", func(t *Transcript) {
			noProtein(t)
			t.Biotype, t.MatureMiRNA = "miRNA", []Range{{35, 45}}
		}, 202, 202, "C", "mature_miRNA_variant cdna 42-42 n.42A>C"},
		{"decay", func(t *Transcript) { t.Biotype = "nonsense_mediated_decay" }, 160, 160, "C",
			"intron_variant,NMD_transcript_variant c.30+20G>C"},
		{"start not found", func(t *Transcript) { t.StartNotFound = true }, 111, 111, "C",
			"missense_variant cdna 11-11 cds 1-1 protein 1-1 Atg/Ctg M/L c.1A>C p.Met1Leu"},
		{"last codon incomplete", func(t *Transcript) {
			t.CodingEnd, t.EndNotFound, t.Exons[2].End, t.Spliced = 84, true, 304, t.Spliced[:84]
		}, 304, 304, "C",
			"incomplete_terminal_codon_variant,coding_sequence_variant cdna 84-84 cds 74-74 protein 25-25 tA/tC X " +
				"c.74A>C"},
		{"selenocysteine", func(t *Transcript) {
			t.Protein = "MAWQELSKGPHHDYINUVRFEEWL"
			t.ProteinEdits = []Edit{{Range{17, 17}, "U"}}
		}, 219, 219, "C", "missense_variant cdna 59-59 cds 49-49 protein 17-17 Tgc/Cgc U/R c.49T>C p.Sec17Arg"},
		{"mitochondrion", func(t *Transcript) { t.GeneticCode = 2 }, 119, 119, "A",
			"synonymous_variant cdna 19-19 cds 9-9 protein 3-3 tgG/tgA W c.9G>A p.Trp3="},
		// Unknown bases translate to X, and give no protein name.
		{"no known base", unknownBases, 117, 117, "", "frameshift_variant cdna 17-17 cds 7-7 protein 3-3 Nnn/nn X c.7del"},
		{"few known bases", unknownBases, 117, 119, "AG",
			"frameshift_variant cdna 17-19 cds 7-9 protein 3-3 NNN/AG X c.7_8delinsA"},
		// The first codon lacks two bases: 111 is its third.
		{"phase", func(t *Transcript) {
			t.Exons[0].Start, t.Spliced, t.StartPhase, t.StartNotFound = 111, t.Spliced[10:], 2, true
			t.CodingStart, t.CodingEnd = 1, 75
		}, 113, 113, "A", "stop_gained cdna 3-3 cds 5-5 protein 2-2 tGg/tAg W/* c.5G>A p.Trp2Ter"},
	} {
		tr := gene()
		c.change(tr)
		p := prepare(t, tr)
		v := at(c.start, c.end, c.alt)
		got := p.Predict(v)
		got.Names = p.Name(v, Stretch{1, bases})
		if summary(got) != c.want {
			t.Errorf("%s: %s, want %s", c.name, summary(got), c.want)
		}
	}
}

// unknownBases removes the 3' UTR and replaces all bases with N, as in an assembly gap.
func unknownBases(t *Transcript) {
	t.Exons[2].End, t.Spliced = 305, strings.Repeat("N", 85)
}

func noProtein(t *Transcript) { t.Biotype, t.CodingStart, t.CodingEnd = "lncRNA", 0, 0 }

func TestPredictStructural(t *testing.T) {
	p := prepare(t, gene())
	for _, c := range []struct {
		kind       Kind
		start, end int
		want       string
	}{
		{Deletion, 90, 340, "transcript_ablation"},
		{Duplication, 90, 340, "transcript_amplification"},
		{Inversion, 90, 340, "coding_transcript_variant"},
		{Deletion, 120, 122, "feature_truncation,inframe_deletion cdna 20-22 cds 10-12 protein 4-4"},
		{Deletion, 120, 123, "frameshift_variant,feature_truncation cdna 20-23 cds 10-13 protein 4-5"},
		{Deletion, 300, 320, "stop_lost,feature_truncation,coding_sequence_variant,3_prime_UTR_variant cdna 80-100 " +
			"cds 70-0 protein 24-0"},
		{TandemDuplication, 120, 122, "feature_elongation,coding_sequence_variant cdna 20-22 cds 10-12 protein 4-4"},
		{Insertion, 120, 120, "feature_elongation,coding_sequence_variant cdna 20-20 cds 10-10 protein 4-4"},
		{Deletion, 150, 160, "intron_variant"},
		{Deletion, 185, 190, "splice_polypyrimidine_tract_variant,intron_variant"},
		{Deletion, 142, 160, "splice_donor_variant,intron_variant"},
		{Deletion, 143, 160, "intron_variant"},
		{CopyNumberLoss, 199, 200, "splice_acceptor_variant"},
		{Duplication, 142, 160, "intron_variant"},
		{Inversion, 150, 160, "intron_variant"},
		{Inversion, 141, 160, "splice_donor_variant,intron_variant"},
		{Inversion, 120, 122, "feature_truncation,coding_sequence_variant cdna 20-22 cds 10-12 protein 4-4"},
		{CopyNumber, 40, 50, "upstream_gene_variant"},
	} {
		if got := summary(p.Predict(&Variant{Range: Range{c.start, c.end}, Kind: c.kind})); got != c.want {
			t.Errorf("kind %d, %d-%d: %s, want %s", c.kind, c.start, c.end, got, c.want)
		}
	}
	// A breakpoint also truncates the transcript that contains its mate.
	far := p.Predict(&Variant{Range: Range{50_000, 50_000}, Kind: Breakpoint, Break: Range{160, 160}})
	if !far.Near(5000, 5000) || far.Terms != SetOf(FeatureTruncation) || far.Distance != 0 {
		t.Errorf("a mate in the transcript: %v at %d", far.Terms, far.Distance)
	}
}

// The frame follows from the bases that leave and those that come.
func TestPredictChangeOfLength(t *testing.T) {
	p := prepare(t, gene())
	for _, c := range []struct {
		kind                 Kind
		start, end, inserted int
		want                 Terms
	}{
		{Deletion, 120, 123, 1, SetOf(FeatureTruncation, InframeDeletion)},
		{Deletion, 120, 122, 1, SetOf(FeatureTruncation, Frameshift)},
		{Deletion, 120, 123, UnknownLength, SetOf(FeatureTruncation, CodingSequence)},
		{TandemRepeat, 120, 125, 60, SetOf(InframeInsertion)},
		{TandemRepeat, 120, 125, 3, SetOf(InframeDeletion)},
		{TandemRepeat, 120, 125, 8, SetOf(Frameshift)},
		{TandemRepeat, 120, 125, 6, SetOf(CodingSequence)},
		{TandemRepeat, 105, 116, 14, SetOf(CodingSequence, FivePrimeUTR)},
		{TandemRepeat, 102, 107, 600, SetOf(FivePrimeUTR)},
	} {
		got := p.Predict(&Variant{Range: Range{c.start, c.end}, Kind: c.kind, Inserted: c.inserted})
		if got.Terms != c.want {
			t.Errorf("%+v: %s", c, summary(got))
		}
	}
}

func TestNear(t *testing.T) {
	p := prepare(t, gene())
	for _, c := range []struct {
		place, upstream, downstream int
		near                        bool
	}{{81, 20, 0, true}, {80, 20, 5000, false}, {350, 0, 20, true}, {351, 5000, 20, false}} {
		got := p.Predict(&Variant{Range: Range{c.place, c.place}, Ref: "A", Alt: "C"})
		if near := got.Near(c.upstream, c.downstream); near != c.near {
			t.Errorf("place %d, %d and %d bases: %v at %d", c.place, c.upstream, c.downstream, near, got.Distance)
		}
	}
}

func TestPrepareErrors(t *testing.T) {
	for want, change := range map[string]func(*Transcript){
		"Strand is 0":                      func(t *Transcript) { t.Strand = 0 },
		"no exons":                         func(t *Transcript) { t.Exons = nil },
		"exon 2 lies from 201 to 200":      func(t *Transcript) { t.Exons[1].End = 200 },
		"not in the order":                 func(t *Transcript) { t.Strand = -1 },
		"the coding part 11 to 850":        func(t *Transcript) { t.CodingEnd = 850 },
		"has 109 bases, and its exons 110": func(t *Transcript) { t.Spliced = t.Spliced[1:] },
		"StartPhase is 3":                  func(t *Transcript) { t.StartPhase = 3 },
		"GeneticCode is 99":                func(t *Transcript) { t.GeneticCode = 99 },
	} {
		tr := gene()
		change(tr)
		if _, err := Prepare(tr); err == nil || !strings.Contains(err.Error(), want) ||
			!strings.Contains(err.Error(), tr.ID) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
