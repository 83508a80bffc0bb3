package organismsite

import (
	"reflect"
	"strings"
	"testing"
)

const (
	beforeAssembly = `{"species": {"Mea_species": {"taxid": 9, "assemblies": {"GCA_1.1": {"name": "v1", "level": "contig", `

	indexOfVersion1 = beforeAssembly + `"assembly": {"files": {"genome_sequences": {"unmasked.fa.bgz": "dna"}}},
		"genebuild_providers": {
			"ensembl": {"2026_04": {"paths": {
				"genebuild": {"files": {"annotations": {"genes.gff3.gz": "genes"}}},
				"short_variants": {"files": {"variation_data": {"variation.vcf.gz": "new"}}}}}},
			"community": {"2027_01": {"paths": {"genebuild": {"files": {"annotations": {"genes.gtf.gz": "other"}}}}}}
		}}}}}}`

	indexOfVersion2 = beforeAssembly + `"strain": "A", "ucsc_name": null,
		"ensembl": {
			"2026_04": {
				"genome_sequence": {"files": {"unmasked.fa.bgz": "dna"}},
				"genebuild": {"files": {"genes.gff3.gz": "genes"}, "integrated_release": ["2026-07"]},
				"homologies": {"2026_04_09": {"files": {"homology.tsv.gz": "pairs"}}},
				"short_variants": {
					"2026_11_02": {"files": {"variation.vcf.gz": "new"}},
					"2026_04_09": {"files": {"variation.vcf.gz": "old"}}}},
			"2026_09": {"genome_sequence": {"files": {"unmasked.fa.bgz": "dna"}}}},
		"community": {"2027_01": {
			"genome_sequence": {"files": {"unmasked.fa.bgz": "dna"}}, "genebuild": {"files": {"genes.gtf.gz": "other"}}}}
		}}}}, "version": 2.0}`
)

func TestBothLayoutsGiveTheSameGenome(t *testing.T) {
	dna := paths{"unmasked.fa.bgz": "dna"}
	want := []Genome{{Accession: "GCA_1.1", Assembly: "v1", Level: "contig", Species: "mea_species",
		ScientificName: "Mea species", TaxonID: 9, GeneSets: []GeneSet{
			{"ensembl", "2026_04", true, dna, paths{"genes.gff3.gz": "genes"}, paths{"variation.vcf.gz": "new"}},
			{"community", "2027_01", false, dna, paths{"genes.gtf.gz": "other"}, nil},
		}}}

	for i, index := range []string{indexOfVersion1, indexOfVersion2} {
		var got []Genome
		err := readIndex(strings.NewReader(index), func(g Genome) { got = append(got, g) })
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("version %d: got %#v and %v, want %#v", i+1, got, err, want)
		}
	}
}
