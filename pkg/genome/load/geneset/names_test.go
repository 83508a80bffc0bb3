package geneset

import (
	"strings"
	"testing"
)

func TestSpellingsOfASequencesName(t *testing.T) {
	for want, names := range map[string]string{
		"mt":         "M chrM MT Mito mtDNA mitochondrion Mitochondria mitochondrial mitochondrion_genome NC_012920.1",
		"pt":         "Pt Pltd chrCp chloroplast plastid",
		"7":          "7 07 chr7 Chr07 chr_7 chromosome7 Chromosome_7 lcl|7 gnl|a|chr7|",
		"ki270706.1": "KI270706.1 chr1_KI270706v1_random chr1_KI270706v1_alt chr1_KI270706v1_fix chrUn_KI270706v1",
		"chr":        "chr",
		"007":        "007",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := plainName(name); got != want {
				t.Errorf("%s is read as %s, want %s", name, got, want)
			}
		}
	}
}

func TestNamesOfChromosomes(t *testing.T) {
	for names, want := range map[string]bool{"1 22 3B X Y W Z IV XVIII MT Pt": true, "100 3BL U XXVIII s1": false} {
		for name := range strings.FieldsSeq(names) {
			sequence := new(Sequence)
			sequence.Name = name
			sequence.describe()

			if sequence.Chromosome != want {
				t.Errorf("%s is a chromosome: %v", name, sequence.Chromosome)
			}
		}
	}
}

func TestKaryotypeOfRomanNumerals(t *testing.T) {
	want := strings.Fields("I II III IV V VI VII VIII IX X XI XII XIII XIV XV XVI XVII XVIII XIX XX XXI")
	set := mustBuild(t, "X . ncRNA 1 1 . + . ID=t", ">"+strings.Join(want, "|A|>")+"|A", Config{})

	for i, sequence := range set.Karyotype() {
		if sequence.Name != want[i] {
			t.Errorf("chromosome %d is %s", i+1, sequence.Name)
		}
	}
}

// NCBI's names of the codes tell which are those of mitochondria.
func TestMitochondrialCodes(t *testing.T) {
	for id := 1; id <= 33; id++ {
		code := codeTable(id)
		if code != nil && isMitochondrialCode(id) != strings.Contains(strings.ToLower(code.Name), "mitochondrial") {
			t.Errorf("code %d (%s): got %v", id, code.Name, isMitochondrialCode(id))
		}
	}
}
