package effect

import (
	"strings"
	"testing"
)

// withStart replaces the start codon.
func withStart(codon string, geneticCode int) func(*Transcript) {
	return func(t *Transcript) { t.Spliced, t.GeneticCode = t.Spliced[:10]+codon+t.Spliced[13:], geneticCode }
}

// splitStop ends the CDS with the last base of exon 2 and the first two of exon 3, which become TGA.
func splitStop(t *Transcript) {
	t.Spliced, t.CodingStart, t.CodingEnd = t.Spliced[:69]+"T"+t.Spliced[70:], 13, 72
}

// unknownUTR makes the bases after the stop codon unknown.
func unknownUTR(t *Transcript) { t.Spliced = t.Spliced[:85] + strings.Repeat("N", 25) }

// slipsBack reads position 122 twice, and ends the first exon one base earlier.
func slipsBack(t *Transcript) {
	t.Exons = append([]Range{{101, 122}, {122, 139}}, t.Exons[1:]...)
	t.Spliced = bases[100:122] + bases[121:139] + exon2 + exon3
}

// The CDS begins with ATG GCT TGG CAA at 111. Exon 1 ends with GGT CCA at 140, before GTAAGTCC. The CDS ends with
// TGG CTG TAA at 305, before GCATCTTGA.
func TestEditedProtein(t *testing.T) {
	for _, c := range []struct {
		name       string
		change     func(*Transcript)
		start, end int
		alt        string
		want       string // the coding terms and the protein name
	}{
		{"lost stop and a UTR base", nil, 305, 306, "CT", "stop_lost p.Ter25TyrextTer3"},
		{"lost stop and a new one in the UTR", nil, 305, 308, "CTAA", "stop_lost p.Ter25TyrextTer1"},
		{"missense and a UTR base after the stop", nil, 300, 306, "ATGTAAT",
			"missense_variant,stop_retained_variant p.Leu24Met"},
		{"missense and a deletion in the 3' UTR", nil, 300, 308, "ATGTAAG",
			"missense_variant,stop_retained_variant p.Leu24Met"},
		{"missense and a UTR base before the start", nil, 110, 114, "TATGC",
			"missense_variant,start_retained_variant p.Ala2Pro"},
		{"missense and an insertion in the 5' UTR", nil, 110, 114, "TTTATGC",
			"missense_variant,start_retained_variant p.Ala2Pro"},
		{"lost start and a UTR base", nil, 110, 111, "TC", "start_lost p.Met1?"},
		{"deletion after the start, written in it", nil, 113, 113, "",
			"frameshift_variant,start_retained_variant p.Ala2LeufsTer30"},
		{"a stop between two start codons", nil, 112, 111, "TGTAAA",
			"stop_gained,inframe_insertion,start_retained_variant p.Ala2Ter"},

		{"missense and an intron base", nil, 138, 144, "TCAGTAC", "missense_variant p.Pro10Ser"},
		{"synonymous and an intron base", nil, 140, 144, "GGTAC", "synonymous_variant"},
		{"missense and a deletion in the intron", nil, 138, 148, "TCAGTAAGTC", "missense_variant p.Pro10Ser"},
		{"deleted codon and an intron base", nil, 135, 144, "CCAGTAC", "inframe_deletion p.Gly9del"},
		{"intron base padded into the exon", nil, 139, 144, "CAGTAC", "coding_sequence_variant"},
		{"missense and a lost donor", nil, 138, 141, "TCAA", "coding_sequence_variant"},
		{"synonymous and a lost donor", nil, 140, 141, "GA", "coding_sequence_variant"},
		{"missense and a lost acceptor", nil, 200, 201, "AA", "splice_acceptor_variant,coding_sequence_variant"},
		{"split stop with its donor", splitStop, 230, 232, "", "stop_lost,coding_sequence_variant"},

		{"inserted stop", nil, 120, 119, "TGACCC", "stop_gained,inframe_insertion p.Gln4Ter"},
		{"deletion over the stop's end", nil, 305, 306, "", "stop_lost p.Ter25TyrextTer?"},
		{"last residue and stop replaced", nil, 301, 303, "", "stop_lost,inframe_deletion p.Leu24GlnfsTer4"},
		{"last residue and stop substituted", nil, 300, 303, "ATGC", "stop_lost p.Leu24MetfsTer5"},
		{"residues and a stop before the stop", nil, 303, 302, "GGGCAATGA", "inframe_insertion p.Ter25GlyextTer2"},
		{"residues and a stop within the stop", nil, 304, 303, "GGTGAC", "inframe_insertion p.Ter25TrpextTer1"},
		{"stop deleted at the transcript's end", withoutUTR, 303, 305, "", "stop_lost p.Ter25delextTer?"},
		{"base of the stop deleted at the transcript's end", withoutUTR, 303, 303, "", "stop_lost p.Ter25delextTer?"},
		{"last residue and stop deleted at the transcript's end", withoutUTR, 300, 305, "",
			"stop_lost,inframe_deletion p.Leu24_Ter25delextTer?"},
		{"stop deleted before unknown bases", unknownUTR, 303, 305, "", "stop_lost p.Ter25delextTer?"},
		{"last residue and stop deleted before unknown bases", unknownUTR, 300, 305, "",
			"stop_lost,inframe_deletion p.Leu24_Ter25delextTer?"},
		{"whole CDS of an unknown frame", func(t *Transcript) { t.StartNotFound = true }, 105, 308, "",
			"splice_acceptor_variant,stop_lost,coding_sequence_variant"},
		{"residue before the stop", nil, 303, 302, "GCT", "inframe_insertion p.Leu24_Ter25insAla"},
		{"insertion after the last known residue", withoutEnd, 301, 300, "A",
			"frameshift_variant,incomplete_terminal_codon_variant"},

		{"CTG becomes ATG", withStart("CTG", 1), 111, 111, "A", "start_retained_variant p.Leu1="},
		{"CTG becomes CTA", withStart("CTG", 1), 113, 113, "A", "start_lost p.Leu1?"},
		{"mitochondrial ATA", withStart("ATG", 2), 113, 113, "A", "synonymous_variant p.Met1="},
		{"selenocysteine between two changes", selenocysteine, 218, 222, "TTGAC",
			"missense_variant p.Lys16_Val18delinsAsnSecLeu"},

		{"before a skipped base", oneBaseIntron, 122, 122, "G", "synonymous_variant p.Gln4="},
		{"after a skipped base", oneBaseIntron, 124, 124, "C", "missense_variant p.Asn5His"},
		{"a base that is read twice", slipsBack, 122, 122, "G", "missense_variant p.Arg5Gly"},
		{"a codon after a base that is read twice", slipsBack, 123, 122, "TCA", "inframe_insertion p.Gln4_Arg5insIle"},
	} {
		tr := gene()
		if c.change != nil {
			c.change(tr)
		}

		for _, strand := range []int{1, -1} {
			tr, v, genome := tr, at(c.start, c.end, c.alt), Stretch{1, bases}
			if strand < 0 {
				tr, v, genome = mirrorTranscript(len(bases), tr), mirrorVariant(len(bases), v), Stretch{1, onStrand(bases, -1)}
			}
			v.Rules = Rules116

			p := prepare(t, tr)
			terms := p.Predict(v).Terms &^ SetOf(SpliceDonor, SpliceRegion, SpliceDonorRegion, SpliceDonor5thBase, Intron,
				FivePrimeUTR, ThreePrimeUTR)
			_, name, _ := strings.Cut(p.Name(v, genome).HGVSProtein, ":")

			if got := strings.TrimSpace(terms.String() + " " + name); got != c.want {
				t.Errorf("%s, strand %d: %s, want %s", c.name, strand, got, c.want)
			}
		}
	}
}

func TestInsertionAfterBaseThatIsReadTwice(t *testing.T) {
	tr := gene()
	slipsBack(tr)

	got := prepare(t, tr).Name(at(123, 122, "TCC"), Stretch{1, bases}).HGVSTranscript
	if !strings.HasSuffix(got, ":c.13_14insTCC") {
		t.Errorf("got %s, want c.13_14insTCC", got)
	}
}

func TestSkippedBaseIsNoIntron(t *testing.T) {
	tr := gene()
	oneBaseIntron(tr)
	p := prepare(t, tr)

	for place := 114; place <= 132; place++ {
		terms := p.Predict(at(place, place, "C")).Terms.String()
		if strings.Contains(terms, "splice") || strings.Contains(terms, "intron") {
			t.Errorf("position %d is %s", place, terms)
		}
	}
}
