package overlap

import (
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

func TestEveryFeatureNamesItsDatabase(t *testing.T) {
	names := slices.AppendSeq(slices.Collect(maps.Keys(sources())), maps.Keys(onProteins()))

	for _, name := range names {
		if dataOf[name] == "" && !slices.Contains(geneModels, name) {
			t.Errorf("add the feature %s to dataOf", name)
		}
	}
}

func TestReadsOfEachFeature(t *testing.T) {
	variation := ensembl.Reads{Species: []string{"variation"}}

	for features, want := range map[string]ensembl.Reads{
		"gene transcript cds exon residue_overlap translation_exon": {FromFiles: true},
		"mane repeat simple band misc protein_feature":              {},

		"variation somatic_variation":                       variation,
		"structural_variation somatic_structural_variation": variation,
		"transcript_variation somatic_transcript_variation": variation,

		"regulatory motif": {Species: []string{"funcgen"}},
		"constrained":      {Shared: []string{"compara"}},
	} {
		for name := range strings.FieldsSeq(features) {
			call := ensembl.Call{Query: apispec.ParseQuery("feature=" + name)}
			if got := Module().Endpoints[0].Reads(call); !reflect.DeepEqual(got, want) {
				t.Errorf("%s reads %+v, want %+v", name, got, want)
			}
		}
	}
}
