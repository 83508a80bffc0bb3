package bio

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestReverseComplement(t *testing.T) {
	if got := string(ReverseComplement([]byte("ACGTNacgtnRYKMSWBVDH-"))); got != "-DHBVWSKMRYnacgtNACGT" {
		t.Errorf("reverse complement %s", got)
	}
	if got := string(ReverseComplement([]byte("UurykmswbvdhN"))); got != "NdhbvwskmryaA" {
		t.Errorf("reverse complement %s", got)
	}
	rapid.Check(t, func(t *rapid.T) {
		s := []byte(rapid.StringMatching(`[ACGTMRWSYKVHDBNacgtmrwsykvhdbn-]*`).Draw(t, "sequence"))
		if got := ReverseComplement(ReverseComplement(s)); !bytes.Equal(got, s) {
			t.Fatalf("%s twice gives %s", s, got)
		}
	})
}

func TestTranslate(t *testing.T) {
	tests := []struct {
		table     int
		dna, want string
	}{
		{0, "ATGGCGTAA", "MA*"},
		{1, "atgnnnTGA", "MX*"},
		{1, "AUGUUU", "MF"},
		{1, "augucu", "MS"},
		{1, "ATGGCNGAYRAYSAR", "MADBZ"},
		{1, "ATHATR", "IX"},
		{1, "MTC", "J"},         // ATC or CTC
		{1, "ATG---TAR", "M-*"}, // TAA or TAG
		{1, "ATGGC", "MA"},      // GCN is A whatever N is
		{1, "ATGAT", "M"},       // ATN is I or M
		{1, "ATGA", "M"},
		{1, "", ""},
		{1, "AT1", "X"},
		{2, "AGAAGGATATGA", "**MW"},
		{5, "AGAAGGATATGA", "SSMW"},
		{11, "TGAAGA", "*R"},
		{33, "AGAAGGTAATGA", "SKYW"},
	}
	for _, tt := range tests {
		table, ok := Codons(tt.table)
		if !ok {
			t.Fatalf("no table %d", tt.table)
		}
		if got := string(table.Translate([]byte(tt.dna))); got != tt.want {
			t.Errorf("table %d: %s gives %s, want %s", tt.table, tt.dna, got, tt.want)
		}
	}
}

// ncbiTables lists NCBI's genetic codes: the ID, the residues from TTT to GGG, the start codons and the stop codons.
const ncbiTables = `
1  FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG TTG CTG ATG, TAA TAG TGA
2  FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIMMTTTTNNKKSS**VVVVAAAADDEEGGGG ATT ATC ATA ATG GTG, TAA TAG AGA AGG
3  FFLLSSSSYY**CCWWTTTTPPPPHHQQRRRRIIMMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATA ATG GTG, TAA TAG
4  FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG TTA TTG CTG ATT ATC ATA ATG GTG, TAA TAG
5  FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIMMTTTTNNKKSSSSVVVVAAAADDEEGGGG TTG ATT ATC ATA ATG GTG, TAA TAG
6  FFLLSSSSYYQQCC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TGA
9  FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIIMTTTTNNNKSSSSVVVVAAAADDEEGGGG ATG GTG, TAA TAG
10 FFLLSSSSYY**CCCWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TAA TAG
11 FFLLSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG TTG CTG ATT ATC ATA ATG GTG, TAA TAG TGA
12 FFLLSSSSYY**CC*WLLLSPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG CTG ATG, TAA TAG TGA
13 FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIMMTTTTNNKKSSGGVVVVAAAADDEEGGGG TTG ATA ATG GTG, TAA TAG
14 FFLLSSSSYYY*CCWWLLLLPPPPHHQQRRRRIIIMTTTTNNNKSSSSVVVVAAAADDEEGGGG ATG, TAG
15 FFLLSSSSYY*QCC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TAA TGA
16 FFLLSSSSYY*LCC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TAA TGA
21 FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIMMTTTTNNNKSSSSVVVVAAAADDEEGGGG ATG GTG, TAA TAG
22 FFLLSS*SYY*LCC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TCA TAA TGA
23 FF*LSSSSYY**CC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATT ATG GTG, TTA TAA TAG TGA
24 FFLLSSSSYY**CCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSSKVVVVAAAADDEEGGGG TTG CTG ATG GTG, TAA TAG
25 FFLLSSSSYY**CCGWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG TTG ATG GTG, TAA TAG
26 FFLLSSSSYY**CC*WLLLAPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG CTG ATG, TAA TAG TGA
27 FFLLSSSSYYQQCCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TGA
28 FFLLSSSSYYQQCCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TAA TAG TGA
29 FFLLSSSSYYYYCC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TGA
30 FFLLSSSSYYEECC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TGA
31 FFLLSSSSYYEECCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG ATG, TAA TAG
32 FFLLSSSSYY*WCC*WLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSRRVVVVAAAADDEEGGGG TTG CTG ATT ATC ATA ATG GTG, TAA TGA
33 FFLLSSSSYYY*CCWWLLLLPPPPHHQQRRRRIIIMTTTTNNKKSSSKVVVVAAAADDEEGGGG TTG CTG ATG GTG, TAG
`

func TestCodonTables(t *testing.T) {
	got := "\n"
	for id := 1; id < 100; id++ {
		c, ok := Codons(id)
		if !ok {
			continue
		}
		if c.ID != id || c.Name == "" || !c.Start("aug") || c.Start("TG") {
			t.Errorf("table %d is %+v", id, c)
		}

		var residues []byte
		var starts, stops []string
		for i := range 64 {
			codon := []byte{"TCAG"[i/16], "TCAG"[i/4%4], "TCAG"[i%4]}
			residues = append(residues, c.Translate(codon)...)
			if c.Start(string(codon)) {
				starts = append(starts, string(codon))
			}
			if c.Stop(string(codon)) {
				stops = append(stops, string(codon))
			}
		}
		got += fmt.Sprintf("%-2d %s %s, %s\n", id, residues, strings.Join(starts, " "), strings.Join(stops, " "))
	}

	if got != ncbiTables {
		t.Errorf("the tables are%swant%s", got, ncbiTables)
	}
}

func TestWrap(t *testing.T) {
	for _, tt := range []struct {
		seq   string
		width int
		want  string
	}{
		{"", 0, ""}, {"ACGT", 0, "ACGT\n"}, {"ACGT", 2, "AC\nGT\n"}, {"ACGTA", 2, "AC\nGT\nA\n"},
		{strings.Repeat("A", 61), 0, strings.Repeat("A", 60) + "\nA\n"},
	} {
		if got := string(Wrap([]byte(tt.seq), tt.width)); got != tt.want {
			t.Errorf("Wrap(%q, %d) = %q", tt.seq, tt.width, got)
		}
	}
}

func TestStop(t *testing.T) {
	for _, c := range []struct {
		table int
		codon string
		want  bool
	}{
		{1, "uga", true}, {1, "TGG", false}, {1, "TA", false}, {2, "TGA", false}, {2, "AGA", true},
		{27, "TGA", true}, {27, "TAA", false}, {28, "TAG", true}, {31, "TAA", true}, {31, "TGA", false},
	} {
		table, _ := Codons(c.table)
		if table.Stop(c.codon) != c.want {
			t.Errorf("table %d: Stop(%s) is %t", c.table, c.codon, !c.want)
		}
	}
}

// A codon with ambiguity codes has a residue if all the codons that it stands for agree.
func TestAmbiguityCodes(t *testing.T) {
	codes := map[byte]string{'A': "A", 'C': "C", 'G': "G", 'T': "T", 'U': "T", 'M': "AC", 'R': "AG", 'W': "AT", 'S': "CG",
		'Y': "CT", 'K': "GT", 'V': "ACG", 'H': "ACT", 'D': "AGT", 'B': "CGT", 'N': "ACGT"}
	for code, want := range codes {
		if got := bases(code); got != want || bases(code|0x20) != want {
			t.Errorf("%c stands for %s, want %s", code, got, want)
		}
	}

	standard, _ := Codons(1)
	const dna, want = "CGB" + "AUH" + "ATD" + "TAR" + "RAT" + "SAA" + "MTT" + "ATK" + "---" + "--A" + "-A-", "RIX*BZJX-XX"
	if got := string(standard.Translate([]byte(dna))); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
