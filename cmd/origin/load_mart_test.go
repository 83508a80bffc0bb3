package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// writeTestRelease lays out Ensembl's test databases as a release on its site. It adds a GO term and an orthologue.
func writeTestRelease(t *testing.T, release string) {
	databases := e2e.Shared(t, "ensembl/test-genome-DBs")
	for name, dump := range map[string]string{
		"homo_sapiens_core_115_37": "homo_sapiens/core",
		"gallus_gallus_core_115_7": "gallus_gallus/core",
		"ensembl_ontology_115":     "multi/ontology",
	} {
		must(t, os.CopyFS(filepath.Join(release, "mysql", name), os.DirFS(filepath.Join(databases, dump))))
	}

	// Unlike those of a published dump, some files lack their last line end.
	tables, err := filepath.Glob(filepath.Join(release, "mysql/*/*.txt"))
	must(t, err)

	for _, path := range tables {
		text, err := os.ReadFile(path)
		must(t, err)

		if len(text) > 0 && text[len(text)-1] != '\n' {
			must(t, os.WriteFile(path, append(text, '\n'), 0o644))
		}
	}

	add := func(path, row string) {
		path = filepath.Join(release, path)
		must(t, os.MkdirAll(filepath.Dir(path), 0o755))

		earlier, _ := os.ReadFile(path)
		must(t, os.WriteFile(path, append(earlier, strings.ReplaceAll(row, "|", "\t")+"\n"...), 0o644))
	}

	add("mysql/ensembl_ontology_115/ontology.txt", `900|GO|molecular_function|\N`)
	add("mysql/ensembl_ontology_115/term.txt", `900000|900|\N|GO:0003677|DNA binding|"Binds DNA." [test]|0|0`)

	for _, species := range []string{"homo_sapiens", "gallus_gallus"} {
		for _, path := range homologyPaths(species, 115) {
			add(path, strings.ReplaceAll(homologyHeader, " ", "|"))
		}
	}
	add(homologyPaths("gallus_gallus", 115)[0],
		"ENSGALG00010013238|P1|gallus_gallus|70|ortholog_one2one|ENSG00000054598|P2|homo_sapiens|60")
}

// TestLoadForMart runs the manual's command, and asks the mart for each kind of its data.
func TestLoadForMart(t *testing.T) {
	root := t.TempDir()
	writeTestRelease(t, filepath.Join(root, "pub/release-115"))
	site := httptest.NewServer(http.FileServer(http.Dir(root)))
	defer site.Close()

	// The test databases lack the files of some tables.
	sh := &shell{t, t.TempDir(), os.Environ()}
	command := "origin load --from " + site.URL + "/pub/ --release 115 --species human,chicken " +
		"--kinds core,ontology,homologies --skip-tracks --db data/ --allow-missing-tables"

	estimate := sh.must(command + " --dry-run && test ! -e data")
	if !strings.Contains(estimate, "It downloads") {
		t.Errorf("--dry-run prints %s", estimate)
	}

	sh.must(command)
	address, _ := sh.serve("origin serve --db data/")

	for attributes, want := range map[string]string{
		"hgnc_symbol entrezgene_id":                              "FOXC1\t2296",
		"hgnc_symbol go_id name_1006 namespace_1003":             "FOXC1\tGO:0003677\tDNA binding\tmolecular_function",
		"hgnc_symbol ggallus_homolog_ensembl_gene":               "FOXC1\tENSGALG00010013238",
		"ggallus_homolog_perc_id ggallus_homolog_orthology_type": "60\tortholog_one2one",
	} {
		_, body := sh.get(address + martQuery(strings.Fields(attributes)...))
		if !slices.Contains(strings.Split(body, "\n"), want) {
			t.Errorf("%s lacks the row %q: %.600s", attributes, want, body)
		}
	}
}

// homologyPaths returns a species' two default files of homologies, below a release's folder on the site.
func homologyPaths(species string, release int) []string {
	const path = "tsv/ensembl-compara/homologies/%s/Compara.%d.%s_default.homologies.tsv.gz"

	return []string{fmt.Sprintf(path, species, release, "protein"), fmt.Sprintf(path, species, release, "ncrna")}
}
