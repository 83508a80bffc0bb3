package organism

import (
	"fmt"
	"testing"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
)

func TestWholeIdentity(t *testing.T) {
	ncbi := []string{"GCF_000000001.1_ASM1v2_genomic.gff.gz"}

	for want, clues := range map[string]Clues{
		"{homo_sapiens  [human] Homo sapiens human 9606 GRCh38 GRCh38.p14 GCA_1 false 2}": {
			Paths: append([]string{"Mus_musculus.GRCm39.115.gtf"}, ncbi...),
			Annotation: gff.Header{Species: "Homo sapiens", Assembly: "GRCh38", AssemblyName: "GRCh38.p14",
				Accession: "GCA_1"},
		},
		"{mine  [pet] Mine Pet 5 v1 v1 GCA_2 true 0}": {
			Species: "mine", Assembly: "v1", CommonName: "Pet", TaxonID: 5, Accession: "GCA_2",
			Annotation: gff.Header{
				Species: "a", TaxonID: 6, Assembly: "b", AssemblyName: "b.p1", Accession: "GCA_1", Prokaryote: true,
			},
		},
		"{escherichia_coli  [] Escherichia coli  511145 ASM1v2 ASM1v2 GCF_000000001.1 true 0}": {
			Paths: ncbi, Annotation: gff.Header{TaxonID: 511145},
		},
		"{ovis_aries ovis_aries_rambouillet [ovis aries rambouillet ovis_aries_rambouillet sheep] Ovis aries " +
			"sheep 9940 Oar_rambouillet_v1 Oar_rambouillet_v1  false 2}": {Assembly: "Oar_rambouillet_v1"},
		"{zea_mays_b97  [corn maize zea mays zea_mays] Zea mays b97 maize 9 v1 v1  false 1}": {
			Species: "Zea mays B97", StrainOf: "zea_mays", CommonName: "corn", TaxonID: 9, Assembly: "v1",
		},
		"{phage_x  [] Phage x  0 v1 v1  false 0}": {
			Assembly: "v1", FASTA: fastatext.Header{Name: "NC_001416.1",
				Description: "Escherichia phage [organism=Phage X]"},
		},
	} {
		if got, err := Identify(clues); err != nil || fmt.Sprint(got) != want {
			t.Errorf("got %v, %v, want %s", got, err, want)
		}
	}
}

func TestLongNameKeepsTheShortOneAsAnAlias(t *testing.T) {
	got := Identity{Name: "a_b", LongName: "a_b_c", Aliases: []string{"x"}}.WithLongName()
	if got.Name != "a_b_c" || got.ScientificName != "A b c" || fmt.Sprint(got.Aliases) != "[x a_b]" {
		t.Errorf("got %+v", got)
	}
}

func TestReservedNames(t *testing.T) {
	for _, name := range []string{"Multi", "ancestral sequences"} {
		if CheckNames(name, "v1") == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}
