package biomart_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// relatedGenomes serves two species. The gene A1 of the first has the paralogue A2, and the orthologue B1. No gene has
// a name, which the files tell as GENCODE's do.
func relatedGenomes(t *testing.T, first, second, secondAssembly string) http.Handler {
	pairs := "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
		"homology_protein_stable_id homology_species homology_identity\n" +
		fmt.Sprintf("B1 P2 %s 80 ortholog_one2one A1 P1 %s 70\n", second, first) +
		fmt.Sprintf("A1 P1 %s 60 within_species_paralog A2 P3 %[1]s 50\n", first)
	table := load.HomologyFile{Path: writeInput(t, "pairs.tsv", strings.ReplaceAll(pairs, " ", "\t"))}

	db := t.TempDir() + "/data/"
	for _, c := range []struct{ species, assembly, prefix string }{{first, "v1", "A"}, {second, secondAssembly, "B"}} {
		text := "##gff-version 3\n"
		for i := 1; i <= 2; i++ {
			text += fmt.Sprintf("chr7\t.\tgene\t%d\t9\t.\t+\t.\tID=%s%[1]d;Name=ENSG0000000000%[1]d\n", i, c.prefix)
		}
		annotation := writeInput(t, "genes.gff3", text+"##FASTA\n>chr7\nACGTACGTACGT\n")

		_, err := load.Genome(t.Context(), load.GenomeConfig{DB: db, Species: c.species, Assembly: c.assembly,
			Annotation: annotation, Homologies: []load.HomologyFile{table}})
		if err != nil {
			t.Fatal(err)
		}
	}

	return serveHomologs(t, fixture.Open(t, db))
}

// Ensembl's build names homologues after the datasets, which have _eg in all marts but the main one.
func TestHomologuesInEachDivision(t *testing.T) {
	for division, c := range map[string]struct{ first, second, own, other string }{
		"plants":   {"oryza_sativa", "arabidopsis_thaliana", "osativa", "athaliana"},
		"fungi":    {"saccharomyces_cerevisiae", "schizosaccharomyces_pombe", "scerevisiae", "spombe"},
		"metazoa":  {"anopheles_gambiae", "drosophila_melanogaster", "agambiae", "dmelanogaster"},
		"protists": {"plasmodium_falciparum", "plasmodium_vivax", "pfalciparum", "pvivax"},
	} {
		t.Run(division, func(t *testing.T) {
			h := relatedGenomes(t, c.first, c.second, "v1")
			ask := func(words string) string {
				dataset := strings.Replace(homologDataset(c.own, words), "_gene_ensembl", "_eg_gene", 1)
				return strings.Join(homologLines(h, "virtualSchemaName='"+division+"_mart'", dataset), "|")
			}

			for _, mark := range []string{"_eg", ""} {
				for stem, want := range map[string]string{c.other + mark + "_homolog": "A1\tB1|",
					c.own + mark + "_paralog": "A1\tA2|A2\tA1|"} {
					words := "+with_" + stem + " ensembl_gene_id " + stem + "_ensembl_gene"
					if got := ask(words) + "|"; got != want {
						t.Errorf("%s: got %q, want %q", words, got, want)
					}

					for kind, name := range map[string]string{"attributes": "\n" + stem + "_perc_id\t",
						"filters": "\nwith_" + stem + "\t", "configuration": `"` + stem + `_perc_id"`} {
						list := goldentest.Get(h, "/biomart/martservice?type="+kind+"&dataset="+c.own+"_eg_gene")
						if !strings.Contains(list.Body.String(), name) {
							t.Errorf("type=%s lacks %q", kind, name)
						}
					}
				}
			}

			for words, want := range map[string]string{
				"xunknown_eg_homolog_ensembl_gene": "knows no species xunknown,",
				c.other + "_eg_homolog_colour":     "NOT FOUND",
				c.own + "_eg_homoeolog_gene":       "no homoeologues",
			} {
				if got := ask(words); !strings.Contains(got, want) {
					t.Errorf("%s: got %q, want %q in it", words, got, want)
				}
			}
		})
	}
}

func TestHomologuesHaveTheNamesOfTheirOwnDataset(t *testing.T) {
	const words = "ensembl_gene_id=A1 hsapiens_homolog_chromosome hsapiens_homolog_associated_gene_name"

	for assembly, want := range map[string]string{"GRCh38": "7\t", "Lab1": "chr7\tENSG00000000001"} {
		h := relatedGenomes(t, "mus_musculus", "homo_sapiens", assembly)

		if got := strings.Join(homologLines(h, "", homologDataset("mmusculus", words)), "|"); got != want {
			t.Errorf("%s: got %q, want %q", assembly, got, want)
		}
	}
}
