package readertest

import (
	"fmt"
	"testing"

	"mirrornet/pkg/genome/reader/variation"
)

// TestNamed: every name and spelling of a variant returns the complete variant.
func TestNamed(t *testing.T) {
	_, r, _ := open(t)
	names := []string{"rs699", "RS699", " rs699\t", "\ufeffrs699", "rs6990000", "rs900000017", "COSM476", "rs69", "",
		"ss1", "'", "é", "esv1815690"}
	found, err := r.Named(t.Context(), names)
	if err != nil {
		t.Fatal(err)
	}
	for i, name := range names {
		k := found[name]
		if i < 5 && (k == nil || k.Name != "rs699") || i >= 7 && k != nil {
			t.Errorf("%q finds %+v", name, k)
		}
	}
	k := found["rs699"]
	if len(k.Mappings) != 1 || k.Mappings[0].On.Name != "7" || k.Mappings[0].Alleles == "" ||
		k.Mappings[0].Class != "SNV" || k.Consequence() != "missense_variant" || k.Class != "SNV" || k.Somatic ||
		*k.MinorAllele == "" || *k.Frequency <= 0 || len(k.Synonyms) != 1 ||
		k.Synonyms[0] != (variation.Synonym{Name: "rs6990000", Source: "dbSNP"}) ||
		fmt.Sprint(k.Evidence) != "[Frequency Cited]" || len(k.Failed) > 0 || k.Unmapped {
		t.Errorf("%+v", k)
	}
	if k := found["rs900000017"]; len(k.Failed) != 1 || k.Frequency != nil {
		t.Errorf("a failed variant: %+v", k)
	}
	if k := found["COSM476"]; !k.Somatic {
		t.Errorf("a somatic mutation: %+v", k)
	}
}

// TestNamedStructural: supporting evidence is attached to its variant and is not found by name.
func TestNamedStructural(t *testing.T) {
	_, r, _ := open(t)
	found, err := r.NamedStructural(t.Context(), []string{"ESV1815690 ", "essv9000001", "rs699"})
	if err != nil || len(found) != 1 {
		t.Fatalf("%v, %v", found, err)
	}
	k := found["ESV1815690 "]
	if k.Name != "esv1815690" || len(k.Mappings) != 1 || len(k.Supporting) != 1 ||
		k.Supporting[0].Name != "essv9000001" || len(k.Supporting[0].Mappings) != 1 {
		t.Errorf("%+v", k)
	}
}

// TestFrequencies: frequencies of one population add up to 1, whether they are
// stored or counted.
func TestFrequencies(t *testing.T) {
	_, r, _ := open(t)
	found, err := r.Named(t.Context(), []string{"rs699"})
	if err != nil {
		t.Fatal(err)
	}
	id := found["rs699"].ID
	for what, read := range map[string]func() (map[int64][]variation.Frequency, error){
		"alleles": func() (map[int64][]variation.Frequency, error) { return r.AlleleFrequencies(t.Context(), []int64{id}) },
		"genotypes": func() (map[int64][]variation.Frequency, error) {
			return r.GenotypeFrequencies(t.Context(), []int64{id})
		},
	} {
		all, err := read()
		if err != nil {
			t.Fatal(err)
		}
		sums := map[string]float64{}
		for _, f := range all[id] {
			sums[f.Population] += f.Frequency
		}
		for _, population := range []string{"SAMPLE:all", "1000GENOMES:phase_3:ASW"} {
			if sum := sums[population]; sum < 0.9998 || sum > 1.0002 {
				t.Errorf("%s in %s add up to %v: %+v", what, population, sum, all[id])
			}
		}
	}
}

func TestClassName(t *testing.T) {
	for _, tt := range []struct {
		term    string
		somatic bool
		want    string
	}{
		{"SNV", false, "SNP"}, {"SNV", true, "somatic SNV"}, {"tandem_repeat", false, "tandem repeat"},
		{"deletion", true, "somatic deletion"},
		{"copy_number_variation", false, "CNV"}, {"SO:0001483", true, ""}, {"", false, ""},
	} {
		if got := variation.ClassName(tt.term, tt.somatic); got != tt.want {
			t.Errorf("%s, somatic %v: %q, want %q", tt.term, tt.somatic, got, tt.want)
		}
	}
}

func TestAmbiguity(t *testing.T) {
	for alleles, want := range map[string]string{
		"A/G": "R", "G/A/T": "D", "T/C": "Y", "A/N": "N", "G/G": "G", "-/GT": "", "A/-": "", "": "", "a/c": "M", "G|C": "S",
	} {
		if got := variation.Ambiguity(alleles); got != want {
			t.Errorf("%s: %q, want %q", alleles, got, want)
		}
	}
}
