package organism

import (
	"fmt"
	"strings"
	"testing"
)

// The numbers are those of NCBI for the taxon and the mitochondrial code.
func TestPopularSpecies(t *testing.T) {
	for want, assemblies := range map[string]string{
		"homo_sapiens human 9606 2":                      "GRCh37 GRCh38 T2T-CHM13v2.0 hg19 hg38",
		"mus_musculus mouse 10090 2":                     "GRCm38 GRCm39 mm10 mm39",
		"rattus_norvegicus rat 10116 2":                  "GRCr8 mRatBN7.2 Rnor_6.0",
		"danio_rerio zebrafish 7955 2":                   "GRCz10 GRCz11",
		"gallus_gallus chicken 9031 2":                   "GRCg6a bGalGal1.mat.broiler.GRCg7b",
		"sus_scrofa pig 9823 2":                          "Sscrofa11.1",
		"bos_taurus cow 9913 2":                          "ARS-UCD1.2 ARS-UCD2.0",
		"ovis_aries sheep 9940 2":                        "ARS-UI_Ramb_v2.0 Oar_rambouillet_v1.0",
		"canis_lupus_familiaris dog 9615 2":              "ROS_Cfam_1.0 CanFam3.1",
		"felis_catus cat 9685 2":                         "Felis_catus_9.0 F.catus_Fca126_mat1.0",
		"equus_caballus horse 9796 2":                    "EquCab3.0",
		"oryctolagus_cuniculus rabbit 9986 2":            "OryCun2.0",
		"pan_troglodytes chimpanzee 9598 2":              "Pan_tro_3.0",
		"macaca_mulatta macaque 9544 2":                  "Mmul_10",
		"xenopus_tropicalis frog 8364 2":                 "UCB_Xtro_10.0",
		"meleagris_gallopavo turkey 9103 2":              "Turkey_5.1",
		"taeniopygia_guttata zebra finch 59729 2":        "bTaeGut1_v1.p",
		"drosophila_melanogaster fruitfly 7227 5":        "BDGP6.46",
		"caenorhabditis_elegans worm 6239 5":             "WBcel235",
		"saccharomyces_cerevisiae yeast 4932 3":          "R64-1-1 sacCer3",
		"schizosaccharomyces_pombe fission yeast 4896 4": "ASM294v2",
		"arabidopsis_thaliana thale cress 3702 1":        "TAIR10",
		"oryza_sativa rice 4530 1":                       "IRGSP-1.0",
		"zea_mays maize 4577 1":                          "Zm-B73-REFERENCE-NAM-5.0",
		"plasmodium_falciparum  5833 4":                  "ASM276v2",
		"escherichia_coli  562 0":                        "ASM584v2",
		"sars_cov_2  2697049 0":                          "ASM985889v3",
	} {
		for assembly := range strings.FieldsSeq(assemblies) {
			id, err := Identify(Clues{Assembly: assembly})

			got := fmt.Sprint(id.Name, " ", id.CommonName, " ", id.TaxonID, id.MitochondrialCode)
			if err != nil || got != want {
				t.Errorf("%s: got %s, %v, want %s", assembly, got, err, want)
			}
		}
	}
}

func TestTaxaOfReferenceStrains(t *testing.T) {
	for taxon, want := range map[int]string{
		559292: "saccharomyces_cerevisiae", 284812: "schizosaccharomyces_pombe", 39947: "oryza_sativa",
		36329: "plasmodium_falciparum", 511145: "escherichia_coli",
	} {
		if id, err := Identify(Clues{Assembly: "v1", TaxonID: taxon}); err != nil || id.Name != want {
			t.Errorf("%d: got %s, %v, want %s", taxon, id.Name, err, want)
		}
	}
}
