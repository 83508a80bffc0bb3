package beacon

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/reader/variation"
)

func TestChromosomeNames(t *testing.T) {
	valid := map[string]bool{"X": true, "y": true, "mt": true, "M": false, "chr1": false, "01": false, "XY": false}
	for n := range 25 {
		valid[fmt.Sprint(n)] = 1 <= n && n <= 22
	}

	for name, want := range valid {
		q, problem := parseWords("start=1 alternateBases=A referenceName=" + name)
		if got := problem == "" && q.chromosome == strings.ToUpper(name); got != want {
			t.Errorf("%s is read as %q: %s", name, q.chromosome, problem)
		}
	}
}

func TestClassesOfStructuralVariants(t *testing.T) {
	for _, c := range []struct{ class, selectedBy, forVEP string }{
		{"insertion", "INS", "INS"},
		{"mobile_element_insertion", "INS:ME", "INS"},
		{"deletion", "CNV DEL", "DEL"},
		{"mobile_element_deletion", "DEL:ME", "DEL"},
		{"duplication", "CNV DUP", "DUP"},
		{"tandem_duplication", "DUP:TANDEM", "TDUP"},
		{"inversion", "INV", "INV"},
		{"copy_number_variation", "CNV", "CNV"},
		{"copy_number_gain", "CNV", "DUP"},
		{"copy_number_loss", "CNV", "DEL"},
	} {
		site := &variation.Site{Start: 10, End: 20, Strand: 1, Class: c.class}

		var types []string
		for kind := range strings.FieldsSeq("CNV DEL DEL:ME DUP DUP:TANDEM INS INS:ME INV") {
			q, _ := parseWords("start=9 end=19 variantType=" + kind)
			if q.matches(site) {
				types = append(types, kind)
			}
		}

		forVEP := new(search).alleles(&hit{Site: site})
		if strings.Join(types, " ") != c.selectedBy || forVEP != c.forVEP {
			t.Errorf("%+v: %v select it, and VEP gets %s", c, types, forVEP)
		}
	}
}

func TestAncestriesOfGnomAD(t *testing.T) {
	for code, name := range map[string]string{
		"afr": "African/African-American", "ami": "Amish", "amr": "Latino", "asj": "Ashkenazi Jewish",
		"eas": "East Asian", "fin": "Finnish", "mid": "Middle Eastern", "nfe": "Non-Finnish European",
		"oth": "Other", "sas": "South Asian",
	} {
		want := []beaconFrequency{{"gnomAD exomes allele frequency in samples of " + name + " ancestry", 0.5}}
		if got := gnomAD(map[string]any{"gnomade_" + code: 0.5}); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
