package geneset

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/genome/format/gff"
)

// drawn returns the rows and the bases of a picture of the transcript t, with <exons>, [CDS] and {selenocysteines}.
func drawn(picture, strand, attributes string, phase int) (rows, bases string) {
	bases = strings.NewReplacer("<", "", ">", "", "[", "", "]", "", "{", "", "}", "").Replace(picture)
	rows = fmt.Sprintf("1 . mRNA 1 %d . %s . ID=t;%s", len(bases), strand, attributes)
	position, starts, column8 := 0, [3]int{}, fmt.Sprint(phase)

	for _, c := range picture {
		opens, closes := strings.IndexRune("<[{", c), strings.IndexRune(">]}", c)

		switch {
		case opens >= 0:
			starts[opens] = position + 1
		case closes >= 0:
			start, end := starts[closes], position
			if strand == "-" {
				start, end = len(bases)+1-end, len(bases)+1-start
			}

			typ := []string{"exon", "CDS", "selenocysteine"}[closes]
			rows += fmt.Sprintf("|1 . %s %d %d . %s %s Parent=t", typ, start, end, strand, column8)

			if typ == "CDS" {
				column8 = "."
			}
		default:
			position++
		}
	}

	if strand == "-" {
		bases = string(bio.ReverseComplement([]byte(bases)))
	}

	return rows, bases
}

// spell returns a protein with its edits, the place of its CDS in the transcript, and the transcript's tags.
func spell(s *Set, sequence *Sequence, t *gff.Transcript) string {
	residues := s.splicer.translate(sequence, t, sequence.Code).residues

	var words []string

	for _, edit := range s.Edits[t] {
		residues[edit.Position-1] = edit.Residue
		words = append(words, fmt.Sprintf("%c%d", edit.Residue, edit.Position))
	}

	words = append(words, fmt.Sprint(t.CDS.Start, "..", t.CDS.End, "/", splicedLength(t)))

	return string(residues) + " " + strings.Join(append(words, t.Tags...), " ")
}

func TestProteinsOnBothStrands(t *testing.T) {
	const ensembl = "transcript_id=ENST00000000001;"

	for _, c := range []struct {
		picture, want, attributes, header string
		phase                             int
	}{
		{picture: "<[CTGAAATAA]>", want: "MK M1 1..9/9"},
		{picture: "<[CTGAAATAA]C>", want: "LK L1 1..9/10 cds_start_NF"},
		{picture: "<CC[CTGAAATAA]>", want: "LK L1 3..11/11 cds_start_NF"},
		{picture: "<CCC[CTGAAATAA]>", want: "MK M1 4..12/12"},
		{picture: "<C[CTGAAATAA]>", attributes: ensembl, want: "MK M1 2..10/10"},
		{picture: "<C[CTGAAATAA]>", header: "[gcode=11]", want: "MK M1 2..10/10"},
		{picture: "<C[GTGAAATAA]>", attributes: "tag=non_ATG_start", want: "MK M1 2..10/10 non_ATG_start"},
		{picture: "<[GTGAAATAA]>", want: "VK 1..9/9 cds_start_NF"},
		{picture: "<[GTGAAATAA]>", attributes: "tag=non_ATG_start", want: "MK M1 1..9/9 non_ATG_start"},
		{picture: "<[GTGAAATAA]>", header: "circular=true", want: "MK M1 1..9/9"},
		{picture: "<[ACGAAATAA]C>", header: "[gcode=1] [location=mitochondrion]", want: "MK M1 1..9/10"},
		{picture: "<CCC[ACGAAATAA]>", want: "MK M1 4..12/12"},
		{picture: "<CCC[ATAAAATAA]>", want: "MK M1 4..12/12"},
		{picture: "<CCC[ATCAAATAA]>", want: "MK M1 4..12/12"},
		{picture: "<CCC[ATTAAATAA]>", want: "MK M1 4..12/12"},
		{picture: "<CCC[AAAAAATAA]>", want: "KK 4..12/12"},
		{picture: "<[AAAAAAT]>", header: "[location=plastid]", want: "KK 1..7/7"},
		{picture: "<[CTGAAATAA]>", attributes: "tag=cds_start_NF", want: "LK L1 1..9/9 cds_start_NF"},
		{picture: "<[CTGAAATAA]>", attributes: ensembl + "tag=cds_start_NF", want: "MK 1..9/9 cds_start_NF"},
		{picture: "<[GTGAAATAA]>", attributes: ensembl + "tag=cds_start_NF", want: "VK 1..9/9 cds_start_NF"},
		{picture: "<[ATGAAA]>TAA", want: "MK 1..9/9"},
		{picture: "C<[ATGAAA]T>AAC", want: "MK 1..9/9"},
		{picture: "<[ATGAAA]T>GG<AACC>", want: "MK 1..9/11"},
		{picture: "<[ATGAAA]>TA", want: "MK 1..6/6 cds_end_NF"},
		{picture: "<[ATGAAA]CC>C", want: "MK 1..6/8 cds_end_NF"},
		{picture: "<[ATGAAA]CCC>", want: "MK 1..6/9"},
		{picture: "<[ATGAAAT]>AAC", want: "MK 1..7/7 cds_end_NF"},
		{picture: "<[AAAATGG]>TAA", phase: 1, want: "XKW 1..10/10 cds_start_NF"},
		{picture: "<[AAAAAA]>TAA", attributes: "tag=cds_end_NF", want: "KK 1..6/6 cds_end_NF"},
		{picture: "<[ATGTGATAGAAATAA]>", attributes: "tag=seleno", want: "MU*K U2 1..15/15 seleno"},
		{picture: "<CC[ATGA]>GG<[AA{TGA}AAA{TGA}]>", want: "MKUK U3 3..17/17"},
		{picture: "<[A{TGA}AAATAA]>", phase: 1, want: "XUK U2 1..10/10 cds_start_NF"},
		{picture: "<[AT]>", want: " 1..2/2"},
	} {
		for _, strand := range []string{"+", "-"} {
			rows, bases := drawn(c.picture, strand, c.attributes, c.phase)
			s := mustBuild(t, rows, ">1 "+c.header+"|"+bases, Config{})
			gene := s.Sequences[0].Genes[0]
			transcript := gene.Transcripts[0]

			if got := spell(s, s.Sequences[0], transcript); got != c.want {
				t.Errorf("%s on %s, %s%s: got %s, want %s", c.picture, strand, c.attributes, c.header, got, c.want)
			}

			first, last := transcript.Exons[0], transcript.Exons[len(transcript.Exons)-1]
			span := gff.Segment{Start: min(first.Start, last.Start), End: max(first.End, last.End),
				Strand: first.Strand}

			if transcript.Segment != span || gene.Segment != span {
				t.Errorf("%s on %s: gene %v and transcript %v, want %v", c.picture, strand, gene.Segment,
					transcript.Segment, span)
			}
		}
	}
}

func TestProteinsAmongOthers(t *testing.T) {
	const whole, short = "1 . CDS 1 9 . + 0 ID=w#", "1 . CDS 1 6 . + 0 ID=s#"

	for rows, want := range map[string]string{
		// Stop codons are added only if most proteins gain one.
		repeated(2, short) + repeated(1, whole):         "MK 1..9/9",
		repeated(2, short) + repeated(2, whole):         "MK 1..6/6 cds_end_NF",
		repeated(1, short) + "1 . CDS 22 24 . + 0 ID=o": "MK 1..6/6 cds_end_NF",

		"1 . CDS 10 21 . + 0 ID=a;transl_table=4|1 . CDS 22 24 . + 0 ID=b;transl_table=1": "MWK W2 1..12/12",
		"1 . CDS 1 9 . + 0 ID=a;transl_except=(pos:1..3,aa:Leu),(pos:4..6,aa:TERM)":       "LK L1 1..9/9 cds_start_NF",
	} {
		s := mustBuild(t, rows, ">1|ATGAAATAAATGTGAAAATAAATG", Config{})
		if got := spell(s, s.Sequences[0], s.Sequences[0].Genes[0].Transcripts[0]); got != want {
			t.Errorf("%s: got %s, want %s", rows, got, want)
		}
	}
}

func TestSecondProteinAtTheStartOfAnExon(t *testing.T) {
	twenty := "ATG" + strings.Repeat("AAA", 19)

	for picture, want := range map[string]bool{
		"<C[ATGTAA]>C<[ATGCCCTAA]>":                        true,
		"<C[ATGTAAAAA]>C<[ATGCCCTAA]>":                     false,
		"<C[AAATAA]>C<[ATGCCCTAA]>":                        false,
		"<C[ATGTAAA]>C<[TGCCCTAA]>":                        false,
		"<[" + twenty + "]>C<[" + twenty + "TAA]>":         true,
		"<[" + twenty + "]>C<[" + twenty[:57] + "CCCTAA]>": false,
	} {
		rows, bases := drawn(picture, "+", "", 0)
		if got := mustBuild(t, rows, ">1|"+bases, Config{}).signs.joined.Count == 1; got != want {
			t.Errorf("%s: got %v", picture, got)
		}
	}
}

func TestPublishedProteins(t *testing.T) {
	long := "<[ATG" + strings.Repeat("AAA", 19) + "TAA]>"

	for _, c := range []struct {
		picture, published, want string
		phase                    int
	}{
		{"<[ATGAAATAA]>", "MK*", "equal MK", 0},
		{"<[ATG{TGA}TAA]>", "MU", "equal MU", 0},
		{"<[ATGAAATAA]>", "MR", "edited MR", 0},
		{"<[ATGAAATAA]>", "LR", "different MK", 0},
		{"<[ATGAAATAA]>", "MKK", "different MK", 0},
		{"<[ATGAAACC]>", "MKP", "equal MK", 0},
		{"<[AAAATGGTAA]>", "KW", "equal XKW", 1},
		{"<[AAAATGGTAA]>", "XKW", "equal XKW", 1},
		{long, "MRRRKRKKKKKKKKKKKKKK", "edited MRRRKRKKKKKKKKKKKKKK", 0},
		{long, "MRRRRKKKKKKKKKKKKKKK", "different MKKKKKKKKKKKKKKKKKKK", 0},
		{long, "MRKRKRKRKRKKKKKKKKKK", "different MKKKKKKKKKKKKKKKKKKK", 0},
	} {
		rows, bases := drawn(c.picture, "+", "", c.phase)
		s := mustBuild(t, rows, ">1|"+bases, Config{})

		result, err := s.Compare(strings.NewReader(">t\n"+c.published), "pep")
		if err != nil {
			t.Fatal(err)
		}

		protein, _, _ := strings.Cut(spell(s, s.Sequences[0], s.Sequences[0].Genes[0].Transcripts[0]), " ")
		got := strings.Repeat("equal ", result.Equal) + strings.Repeat("edited ", len(result.Edited)) +
			strings.Repeat("different ", len(result.Different)) + protein

		if got != c.want {
			t.Errorf("%s against %s: got %s, want %s", c.picture, c.published, got, c.want)
		}
	}
}

func TestPublishedProteinsAreFoundByAnyID(t *testing.T) {
	const rows = "1 . mRNA 1 9 . + . ID=t;Parent=g;Name=own|1 . CDS 1 9 . + 0 ID=c;Parent=t;protein_id=NP_000001.2|" +
		"1 . mRNA 1 9 . + . ID=u;Parent=h;Name=both|1 . CDS 1 9 . + 0 Parent=u;protein_id=q|" +
		"1 . mRNA 1 9 . + . ID=PAC:7;Parent=h;Name=both|1 . CDS 1 9 . + 0 Parent=PAC:7;protein_id=r"

	for header, absent := range map[string]string{
		"NP_000001.3": "q r", "c": "q r", "t": "q r", "g": "q r", "own.p": "q r", "sp|c|x": "q r", "q.1": "NP_000001 r",
		"q ID=c": "q r", "x [protein_id=q]": "NP_000001 r", "x transcript:u": "NP_000001 r", "x pacid=7": "NP_000001 q",
		"x [locus_tag=g]": "q r", "x protein_id=c": "q r", "x transcript_id=t": "q r", "x mRNA=t": "q r",
		"x OriID=c": "q r", "x Parent=t": "q r",
		"both": "", "h": "", "u.2": "",
	} {
		s := mustBuild(t, rows, ">1|ATGAAATAA", Config{})
		got, err := s.Compare(strings.NewReader(">"+header+"\nMK\n>"+header+"\nMK\n>unknown\nM"), "pep")

		switch {
		case err != nil:
			if absent != "" || !strings.Contains(err.Error(), "has none of the proteins") {
				t.Errorf("%s: %v", header, err)
			}
		case got.Equal != 1 || got.Unknown != 1 || strings.Join(got.Absent, " ") != absent:
			t.Errorf("%s: got %+v, want %s absent", header, got, cmp.Or(absent, "all"))
		}
	}
}

// The RefSeq record has a base more or less than the genome, inside the CDS.
func TestProteinOfARecordWithIndels(t *testing.T) {
	const rows = "1 . mRNA 1 %[1]d . + . ID=NM_000001.1|1 . exon 1 %[1]d . + . Parent=NM_000001.1|" +
		"1 . CDS 1 %[1]d . + 0 Parent=NM_000001.1|1 . cDNA_match 1 %[1]d . + . Target=NM_000001.1 1 12;Gap=%[2]s"

	for _, c := range []struct{ bases, gap, want string }{
		{"ATGAAACTGGTAA", "M6 D1 M6", "MKW 1..13/13"},
		{"ATGGCTGGTAA", "M5 I1 M6", "MAW 1..11/11"},
	} {
		s := mustBuild(t, fmt.Sprintf(rows, len(c.bases), c.gap), ">1|"+c.bases, Config{})
		if got := spell(s, s.Sequences[0], s.Sequences[0].Genes[0].Transcripts[0]); got != c.want {
			t.Errorf("%s: got %s, want %s", c.gap, got, c.want)
		}
	}
}

func TestUsersCodeOverridesThatOfAProtein(t *testing.T) {
	s := mustBuild(t, "1 . CDS 1 12 . + 0 ID=a;transl_table=4", ">1|ATGTGAAAATAA",
		Config{GeneticCodes: map[string]int{"1": 25}})

	if got := spell(s, s.Sequences[0], s.Sequences[0].Genes[0].Transcripts[0]); got != "MGK 1..12/12" {
		t.Errorf("got %s", got)
	}
}
