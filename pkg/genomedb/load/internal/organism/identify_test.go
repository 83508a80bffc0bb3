package organism

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/genomedb/load/internal/fastatext"
	"mirrornet/pkg/genomedb/load/internal/gff"
)

func TestIdentify(t *testing.T) {
	for want, clues := range map[string]Clues{
		`homo_sapiens GRCh38 "human" 2`:          {Annotation: gff.Header{Assembly: "GRCh38"}},
		`patient_7 GRCh38 "" 2`:                  {Species: "Patient 7", Assembly: "GRCh38"},
		`taeniopygia_guttata my_draft`:           {Species: "Zebra finch", Assembly: "my draft"},
		`saccharomyces_cerevisiae v2 "yeast" 3`:  {Assembly: "v2", Annotation: gff.Header{TaxonID: 559292}},
		`salmo_salar Ssal_v3.1 "" 0`:             {Paths: []string{"in/Salmo_salar.Ssal_v3.1.115.gtf.gz"}},
		`mus_musculus GRCm39`:                    {FASTA: fastatext.Header{Description: "unmasked:chromosome GRCm39:1:1:9:1"}},
		`add --species NAME --assembly NAME`:     {Paths: []string{"genes.gff3"}},
		`give --species a name that begins with`: {Species: "<b>", Assembly: "v1"},
		`give --assembly a name of letters`:      {Species: "a", Assembly: "v:1"},
		`bacillus_subtilis ASM904v1`: {
			FASTA: fastatext.Header{Name: "NC_000964.3", Description: "Bacillus subtilis subsp. subtilis str. 168"},
			Paths: []string{"GCF_000009045.1_ASM904v1_genomic.gff.gz"},
		},
	} {
		id, err := Identify(clues)

		got := fmt.Sprintf("%s %s %q %d %v", id.Name, id.Assembly, id.CommonName, id.MitochondrialCode, err)
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
