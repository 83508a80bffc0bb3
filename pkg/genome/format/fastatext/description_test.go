package fastatext_test

import (
	"io"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/fastatext"
)

func readOne(t *testing.T, text string, alphabet *fastatext.Alphabet) (fastatext.Header, string) {
	t.Helper()

	reader := fastatext.NewReader(strings.NewReader(text), "f", alphabet)

	header, err := reader.Next()
	if err != nil {
		t.Fatal(err)
	}

	letters, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}

	return header, string(letters)
}

func TestEveryLetterOfTheAlphabets(t *testing.T) {
	const bases, residues = "ACGTMRWSYKVHDBN", "ABCDEFGHIJKLMNOPQRSTUVWXYZ*"

	if _, got := readOne(t, ">a\n"+bases+strings.ToLower(bases)+"UX-", fastatext.DNA); got != bases+bases+"TNN" {
		t.Errorf("the bases are %s", got)
	}

	if _, got := readOne(t, ">a\n"+strings.ToLower(residues)+".-", fastatext.Protein); got != residues+"*X" {
		t.Errorf("the residues are %s", got)
	}
}

func TestHeadersOfHaplotypesAndPatches(t *testing.T) {
	const ensembl = "s dna:scaffold scaffold:GRCh38:s:1:9:1"

	for text, want := range map[string]bool{
		ensembl + " HAP": true, ensembl + " PATCH_FIX": true, ensembl + " PATCH_NOVEL": true, ensembl + " ": true,
		"s alternate locus group": true, "s ALT_REF_LOCI_1": true, "s genomic patch of type FIX": true,
		"s FIX PATCH": true, "s NOVEL PATCH": true, "s rl:alt-scaffold": true, "s rl:fix-patch": true,
		"s rl:novel-patch": true, "s_alt": true, "s HG1_PATCH": true,

		ensembl: false, ensembl + " REF": false, "s rl:unplaced": false, "s at:1 ": false, "s not HG1_PATCH": false,
	} {
		if header, _ := readOne(t, ">"+text+"\nA", fastatext.DNA); header.Alternative() != want {
			t.Errorf("%q: want %v", text, want)
		}
	}
}

func TestWhatAHeaderNames(t *testing.T) {
	for text, want := range map[string]string{
		"NC_000001.1 Zea mays chromosome 10, whole":      "Zea mays|10||",
		"BK006935.2 TPA_inf: Zea mays chromosome: X":     "Zea mays|X||",
		"NT_000001.1 Zea mays chromosome 1 unlocalized":  "Zea mays|||",
		"NC_001416.1 Escherichia phage Lambda":           "|||",
		"NC_001802.1 Human immunodeficiency virus 1":     "|||",
		"s Zea mays [organism= Oryza sativa ] [gcode=1]": "Oryza sativa|||",
		"1 dna:chromosome chromosome:GRCh38:1:1:9:1 REF": "||GRCh38|",
		"p gene_id=a gene:b":                             "|||b",
		"p a=1;gene=c;d=2":                               "|||c",
	} {
		h, _ := readOne(t, ">"+text+"\nA", fastatext.DNA)

		got := strings.Join([]string{h.Organism(), h.Chromosome(), h.Assembly(), h.Field("gene")}, "|")
		if got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
