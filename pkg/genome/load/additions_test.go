package load_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
)

// One folder goes through the usual changes of a genome from an annotation.
func TestVariantsAndChainsOfAGenome(t *testing.T) {
	readInPlace(t)
	dir := newFolder(t)
	files := tree(t, map[string]string{
		"a": "chain 1 x 20 + 0 4 1 9 + 0 4\n4\n",
		"b": "chain 1 y 30 + 2 5 1 9 - 0 3\n3\nchain 1 y 30 + 0 2 7 9 + 0 2\n2\n",
		"c": "chain 1 z 40 + 10 15 chr1 9 + 1 6\n5\n",
	})
	chain := func(assembly, name string) load.ChainFile {
		return load.ChainFile{Assembly: assembly, Path: filepath.Join(files, name)}
	}

	c := genomeWithVariants(t, dir)
	c.Chains = []load.ChainFile{chain("old", "a"), chain("older", "b")}

	report := mustLoadGenome(t, c)
	if got := fmt.Sprint(report.Chains, *report.Variants); got != "[{old 1 4 0} {older 1 3 1}] {1 0 0 0 0 0 0 true 1}" {
		t.Errorf("the report has %s", got)
	}

	linked := tidyManifest(t, dir).Databases[1].Linked
	checksum := report.Sources[len(report.Sources)-1].SHA256

	if linked.Absolute != c.Variants || filepath.Join(dir, linked.Relative) != c.Variants || linked.SHA256 != checksum {
		t.Errorf("the VCF file is listed as %+v", linked)
	}

	for want, chains := range map[string][]load.ChainFile{
		"is no name for an assembly": {chain("0", "a")},
		"two chain files":            {chain("old", "a"), chain("OLD", "b")},
		"is the loaded assembly":     {chain("v1", "a")},
	} {
		_, err := load.Add(t.Context(), load.AddConfig{DB: dir, Chains: chains})
		wantError(t, err, want)
	}

	_, err := load.Run(t.Context(), load.Config{DB: dir, From: tinyDumps(t, tinyGenes, "my_species_funcgen_115_1")})
	wantError(t, err, "fits only Ensembl's own core database")

	c.Variants, c.Chains = "", []load.ChainFile{chain("OLD", "c")}
	mustLoadGenome(t, c)

	if got := databaseNames(tidyManifest(t, dir)); got != "my_species_chain my_species_variation my_species_core" {
		t.Fatalf("with new genes, the folder has %s", got)
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: dir})
	must(t, err)
	defer registry.Close()

	chains, _ := registry.Owned("my_species", "chain")
	got := values(t, chains, `SELECT version, r.name, r.length, cmp_start, cmp_end, asm_start, asm_end, ori
		FROM {assembly} JOIN {seq_region} r ON seq_region_id = cmp_seq_region_id
		JOIN {coord_system} USING (coord_system_id) ORDER BY 2`)

	if want := "[[older y 30 3 5 7 9 -1] [OLD z 40 11 15 2 6 1]]"; fmt.Sprint(got) != want {
		t.Errorf("the blocks are %v, want %s", got, want)
	}
}

func TestGenomeRefusesItsArguments(t *testing.T) {
	good := oneCDS("1", "ATGAAATAA", "").write(t, load.GenomeConfig{})

	for want, change := range map[string]func(*load.GenomeConfig){
		"both Annotation":              func(c *load.GenomeConfig) { c.Annotation = "" },
		"no genetic code 99":           func(c *load.GenomeConfig) { c.GeneticCode = 99 },
		"no genetic code 98":           func(c *load.GenomeConfig) { c.GeneticCodes = map[string]int{"1": 98} },
		"is a folder":                  func(c *load.GenomeConfig) { c.MoreProteins = []string{filepath.Dir(c.FASTA)} },
		"both an input and the genome": func(c *load.GenomeConfig) { c.DB = c.FASTA },
		"has no ##FASTA section":       func(c *load.GenomeConfig) { c.FASTA = "" },
		"empty has no sequence": func(c *load.GenomeConfig) {
			c.MoreFASTA = []string{tree(t, map[string]string{"empty": ""}) + "/empty"}
		},
	} {
		c := good
		change(&c)

		_, err := load.Genome(t.Context(), c)
		wantError(t, err, want)
	}
}

func TestRemoveDeletesAnUnfinishedLoad(t *testing.T) {
	dir := tree(t, map[string]string{
		".partial/load/ape_core_115_1/state.json": "", ".partial/fetch/ape_variation_115_1/a": "",
		".partial/load/cat_core_115_1/state.json": "",
	})

	report, err := load.Remove(t.Context(), load.RemoveConfig{DB: dir, Names: []string{"ape"}})
	if err != nil || fmt.Sprint(report.Databases, report.Unfinished) != "[] [ape_core_115_1 ape_variation_115_1]" {
		t.Errorf("got %+v, %v", report, err)
	}

	if got := load.Unfinished(dir); !slices.Equal(got, []string{"cat_core_115_1"}) {
		t.Errorf("unfinished: %v", got)
	}
}

func TestRowsWithFewerOrEmptyFields(t *testing.T) {
	const columns = " (a int, b int DEFAULT 7, c date);"

	db := filepath.Join(t.TempDir(), "g.db")
	report := mustLoad(t, load.Config{DB: db, From: tree(t, map[string]string{
		"ape/cdna/table.sql": "CREATE TABLE early" + columns + "CREATE TABLE wide" + columns,
		"ape/cdna/early.txt": "1\n2\n3\t4\t2024-01-31",
		"ape/cdna/wide.txt":  "1\t2\t\\N\t \t\n",
	})})

	for _, want := range []string{"2 rows have fewer fields", "early.txt:3: the last row has no",
		"1 row has empty fields"} {
		if !strings.Contains(strings.Join(report.Notes, "\n"), want) {
			t.Errorf("the notes lack %q: %q", want, report.Notes)
		}
	}

	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	must(t, err)
	defer registry.Close()

	got := values(t, registry.Databases()[0], "SELECT * FROM {early} UNION ALL SELECT * FROM {wide}")
	if want := "[[1 7 <nil>] [2 7 <nil>] [3 4 2024-01-31] [1 2 <nil>]]"; fmt.Sprint(got) != want {
		t.Errorf("got %v, want %s", got, want)
	}
}

func TestSingleFileOfSeveralGenomes(t *testing.T) {
	skipWithDetector(t)

	c := genomeWithVariants(t, "")
	c.Chains = []load.ChainFile{{Assembly: "old", Path: tree(t, map[string]string{
		"a": "chain 1 x 20 + 0 4 1 9 + 0 4\n4\n",
	}) + "/a"}}
	c.CommonName = "pet"
	mustLoadGenome(t, c)

	converted := newFolder(t)
	mustConvert(t, load.ConvertConfig{From: c.DB, DB: converted})
	checkPublishesTheSame(t, c.DB, converted)

	databases := tidyManifest(t, converted).Databases
	i := slices.IndexFunc(databases, func(d manifest.Database) bool { return d.Linked != nil })

	if i < 0 || databases[i].Linked.Absolute != c.Variants || databases[i].Linked.SHA256 == "" {
		t.Errorf("the converted folder does not link the VCF file: %+v", databases)
	}

	c.Variants, c.Assembly, c.Chains[0].Assembly = "", "v2", "older"
	if notes := mustLoadGenome(t, c).Notes; !strings.Contains(fmt.Sprint(notes), "removed the earlier chains") {
		t.Errorf("the chains to another assembly stay: %q", notes)
	}

	other := oneCDS("1", "ATGAAATAA", "").write(t, load.GenomeConfig{DB: c.DB, Species: "pet"})
	_, err := load.Genome(t.Context(), other)
	wantError(t, err, "pet is an alias of my_species")

	other.Species = "another"
	mustLoadGenome(t, other)

	_, err = load.Add(t.Context(), load.AddConfig{DB: c.DB, Chains: c.Chains})
	wantError(t, err, "several species are loaded")

	other.Species, other.Replace = "pet", true
	mustLoadGenome(t, other)

	if got := publishedBy(t, c.DB).SearchOrder; !slices.Equal(got, []string{"pet"}) {
		t.Errorf("after Replace, the file has %v", got)
	}
}

func TestUnfinishedLoadOfAFileThatHasChanged(t *testing.T) {
	dumps := load.Config{DB: filepath.Join(t.TempDir(), "g.db"), From: tinyDumps(t, tinyGenes, "ape_core_115_1")}
	loadUntil(t, dumps, func(p load.Progress) bool { return p.Table == "gene" })

	_, err := load.Genome(t.Context(), oneCDS("1", "ATGAAATAA", "").write(t, load.GenomeConfig{DB: dumps.DB}))
	wantError(t, err, "holds an unfinished load of dumps")

	other := load.Config{DB: dumps.DB + ".other", From: tinyDumps(t, tinyGenes, "cat_core_115_1")}
	mustLoad(t, other)
	must(t, os.Rename(other.DB, dumps.DB))

	resumed := mustLoad(t, dumps).Resumed
	if got := publishedBy(t, dumps.DB).SearchOrder; resumed != 0 || len(got) != 2 {
		t.Errorf("%d tables were resumed, and the file has %v", resumed, got)
	}
}
