package organismsite

import "testing"

func TestSpeciesOfAStrain(t *testing.T) {
	for _, c := range []struct {
		entry speciesEntry
		want  string
	}{
		{speciesEntry{ScientificName: "Saccharomyces cerevisiae S288C", TaxonID: "2", SpeciesTaxonID: "1"},
			"saccharomyces_cerevisiae"},
		{speciesEntry{ScientificName: "Escherichia coli str. K-12 substr. MG1655", TaxonID: "2"}, "escherichia_coli"},
		{speciesEntry{ScientificName: "Homo sapiens", TaxonID: "1", SpeciesTaxonID: "1"}, ""},
		{speciesEntry{ScientificName: "Bacillus sp. X1", TaxonID: "2"}, ""},
		{speciesEntry{ScientificName: "Bos indicus x Bos taurus", TaxonID: "2"}, ""},
		{speciesEntry{ScientificName: "Candidatus pelagibacter ubique", TaxonID: "1", SpeciesTaxonID: "1"}, ""},
	} {
		if got := c.entry.strainOf(); got != c.want {
			t.Errorf("%s is a strain of %q, want %q", c.entry.ScientificName, got, c.want)
		}
	}
}
