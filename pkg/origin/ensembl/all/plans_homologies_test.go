package all_test

import (
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/test/kit/fixture"
)

// paralogueRequests run the mart's reader of homologues, on a compara database or on homology files.
var paralogueRequests = []string{"/biomart/martservice?query=" + url.QueryEscape(
	`<Query><Dataset name="hsapiens_gene_ensembl"><Filter name="ensembl_gene_id" value="ENSG00000157764"/>`+
		`<Attribute name="hsapiens_paralog_associated_gene_name"/></Dataset></Query>`)}

// sampleWithHomologyFiles returns the path of the sample genome with a pair of paralogues from a file.
func sampleWithHomologyFiles(t *testing.T) string {
	const (
		header = "gene_stable_id protein_stable_id species identity homology_type homology_gene_stable_id " +
			"homology_protein_stable_id homology_species homology_identity\n"
		row = "ENSG00000157764 P1 homo_sapiens 1 other_paralog ENSG00000139618 P2 homo_sapiens 2\n"
	)

	dir := t.TempDir()
	config := load.AddConfig{DB: filepath.Join(dir, "sample.sqlite")}
	fixture.Sample(t, config.DB)

	for name, text := range map[string]string{"protein.tsv": header + row, "ncrna.tsv": header} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(strings.ReplaceAll(text, " ", "\t")), 0o644); err != nil {
			t.Fatal(err)
		}
		config.Homologies = append(config.Homologies, load.HomologyFile{Path: path, Species: "homo_sapiens"})
	}

	if _, err := load.Add(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	return config.DB
}
