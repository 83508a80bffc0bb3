package load_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// loaded loads dumps and opens the file.
func loaded(t *testing.T, c load.Config) (*genomedb.Registry, load.Report) {
	t.Helper()
	c.DB = filepath.Join(t.TempDir(), "g.db")
	report, err := load.Run(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	r, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: c.DB})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { r.Close() })
	return r, report
}

// TestNamesInAnyCase loads files whose names went through a system that does not keep case.
func TestNamesInAnyCase(t *testing.T) {
	from := tree(t, map[string]string{"ape/core/Table.SQL": tinySchema, "ape/core/META.txt": tinyMeta,
		"ape/core/Gene.TXT":  tinyGenes,
		"ape/core/checksums": sums("gene.txt", tinyGenes)})
	r, _ := loaded(t, load.Config{From: from})
	s, ok := r.Resolve("orangutan")
	if !ok {
		t.Fatal("the species is missing")
	}
	d, _ := s.Database("core")
	if got := values(t, d, "SELECT stable_id FROM {gene} ORDER BY gene_id"); len(got) != 2 || got[0][0] != "ENSG1" {
		t.Errorf("genes %v", got)
	}
}

// TestMissingTables checks that tables without a data file are reported.
func TestMissingTables(t *testing.T) {
	from := tree(t, map[string]string{"ape/core/table.sql": tinySchema + "CREATE TABLE rare (a int);",
		"ape/core/meta.txt": tinyMeta, "ape/core/gene.txt": tinyGenes})
	if _, report := loaded(t, load.Config{From: from}); !strings.Contains(strings.Join(report.Notes, " "),
		"these tables have no file and stay empty: rare") {
		t.Errorf("notes %q", report.Notes)
	}
}

// TestLastRowWithoutNewline checks that a file without a final newline is loaded and reported.
func TestLastRowWithoutNewline(t *testing.T) {
	from := tree(t, map[string]string{"ape/core/table.sql": tinySchema, "ape/core/meta.txt": strings.TrimSuffix(tinyMeta,
		"\n"), "ape/core/gene.txt": tinyGenes})
	r, report := loaded(t, load.Config{From: from})
	if _, ok := r.Resolve("orangutan"); !ok ||
		!strings.Contains(strings.Join(report.Notes, " "), "meta.txt:3: the last row has no newline") {
		t.Errorf("notes %q", report.Notes)
	}
}

// TestReleasesOfEnsemblGenomes finds databases of release 62 of Ensembl Genomes, which is made with release 115 of
// Ensembl, by either number.
func TestReleasesOfEnsemblGenomes(t *testing.T) {
	const schema = "CREATE TABLE meta (meta_id int PRIMARY KEY, species_id int, meta_key varchar(40), meta_value " +
		"varchar(255));"
	from := filepath.Join(tree(t, map[string]string{
		"pub/release-61/mysql/aedes_aegypti_lvpagwg_core_61_114_3/a.sql":       schema,
		"pub/release-61/mysql/aedes_aegypti_lvpagwg_core_61_114_3/meta.txt.gz": "1\t\\N\tschema_version\t114\n",
		"pub/release-62/mysql/aedes_aegypti_lvpagwg_core_62_115_3/a.sql":       schema,
		"pub/release-62/mysql/aedes_aegypti_lvpagwg_core_62_115_3/meta.txt.gz": "1\t\\N\tschema_version\t115\n",
	}), "pub")
	server := httptest.NewServer(http.FileServer(http.Dir(from)))
	defer server.Close()
	for _, source := range []string{from, server.URL + "/"} {
		for _, release := range []int{62, 115} {
			_, report := loaded(t, load.Config{From: source, Release: release})
			if len(report.Databases) != 1 || report.Databases[0].Name != "aedes_aegypti_lvpagwg_core_62_115_3" {
				t.Errorf("release %d of %s: %+v", release, source, report.Databases)
			}
		}
	}
}

// TestResavedFiles loads dumps that went through browsers, editors and file managers like clean ones.
func TestResavedFiles(t *testing.T) {
	const database = "pongo_abelii_core_115_3"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(tinySchema)
	if err != nil {
		t.Fatal(err)
	}
	twice := string(compress(t, tinyGenes))
	tables := strings.SplitAfter(tinySchema, ";\n")
	for name, tt := range map[string]struct {
		folder string
		change map[string]string
	}{
		"a folder with capitals":        {"Pongo_abelii_core_115_3", nil},
		"a folder with spaces":          {"Pongo abelii core 115 3", nil},
		"a copied folder":               {database + " (1)", nil},
		"a species with spaces":         {"Pongo abelii/Core", nil},
		"unpacked under its old name":   {database, map[string]string{"gene.txt.gz": "", "gene.txt.gz:raw": tinyGenes}},
		"compressed without the ending": {database, map[string]string{"gene.txt.gz": "", "gene.txt": twice}},
		"compressed twice":              {database, map[string]string{"gene.txt.gz": twice}},
		"two members": {database, map[string]string{"gene.txt.gz": "",
			"gene.txt.gz:raw": string(compress(t, tinyGenes[:9])) + string(compress(t, tinyGenes[9:]))}},
		"byte-order marks": {database, map[string]string{"table.sql": "\ufeff" + tinySchema,
			"gene.txt.gz": "\ufeff" + tinyGenes}},
		"a schema in UTF-16": {database, map[string]string{"table.sql": utf16}},
		"a schema with CRLF": {database,
			map[string]string{"table.sql": strings.ReplaceAll(tinySchema, "\n", "\r\n")}},
		"a schema per table": {database, map[string]string{"table.sql": "", "meta.sql": tables[0],
			"gene.sql": tables[1]}},
	} {
		t.Run(name, func(t *testing.T) {
			files := map[string]string{}
			for n, content := range map[string]string{"table.sql": tinySchema, "meta.txt.gz": tinyMeta,
				"gene.txt.gz": tinyGenes} {
				if _, changed := tt.change[n]; !changed {
					files[filepath.Join(tt.folder, n)] = content
				}
			}
			for n, content := range tt.change {
				if content != "" {
					files[filepath.Join(tt.folder, n)] = content
				}
			}
			r, _ := loaded(t, load.Config{From: tree(t, files)})
			d, ok := r.Owned("pongo_abelii", "core")
			if !ok {
				t.Fatal("the species is missing")
			}
			if got := values(t, d, "SELECT gene_id, stable_id FROM {gene} ORDER BY gene_id"); len(got) != 2 ||
				got[0][0] != int64(7) || got[0][1] != "ENSG1" {
				t.Errorf("genes %v", got)
			}
		})
	}
}

// TestLinkedFolders finds each dump behind symbolic links once, even if the links form a cycle.
func TestLinkedFolders(t *testing.T) {
	from := tree(t, map[string]string{"disk/pongo_abelii_core_115_3/table.sql": tinySchema,
		"disk/pongo_abelii_core_115_3/meta.txt": tinyMeta,
		"disk/pongo_abelii_core_115_3/gene.txt": tinyGenes, "dumps/readme": ""})
	for link, to := range map[string]string{"dumps/all": "../disk", "dumps/again": "..",
		"latest": "disk/pongo_abelii_core_115_3"} {
		if err := os.Symlink(to, filepath.Join(from, link)); err != nil {
			t.Fatal(err)
		}
	}
	for _, root := range []string{"dumps", "dumps/all", "latest", ""} {
		if _, report := loaded(t, load.Config{From: filepath.Join(from, root)}); len(report.Databases) != 1 ||
			report.Databases[0].Rows != 5 {
			t.Errorf("from %s: %+v", root, report.Databases)
		}
	}
}

// TestDatabasesOfSeveralSpecies checks that collection databases are skipped, or refused if nothing else is
// selected.
func TestDatabasesOfSeveralSpecies(t *testing.T) {
	from := tree(t, map[string]string{"bacteria_0_collection_core_62_115_1/table.sql": tinySchema,
		"more/pongo_abelii_core_62_115_3/table.sql": tinySchema, "more/pongo_abelii_core_62_115_3/meta.txt": tinyMeta,
		"more/pongo_abelii_core_62_115_3/gene.txt": tinyGenes})
	if _, report := loaded(t, load.Config{From: from}); len(report.Databases) != 1 ||
		!strings.Contains(strings.Join(report.Notes, " "),
			"collection_core_62_115_1: skipped, databases of several species") {
		t.Errorf("report %+v", report)
	}
	_, err := load.Run(t.Context(), load.Config{From: filepath.Join(from, "bacteria_0_collection_core_62_115_1"),
		DB: filepath.Join(t.TempDir(), "g.db")})
	if err == nil || !strings.Contains(err.Error(), "GFF3") {
		t.Errorf("error %v", err)
	}
}

// TestPackedDump checks that the error names the archive to unpack.
func TestPackedDump(t *testing.T) {
	from := tree(t, map[string]string{"pongo_abelii_core_115_3.tar.gz": "x"})
	_, err := load.Run(t.Context(), load.Config{From: from, DB: filepath.Join(t.TempDir(), "g.db")})
	if err == nil || !strings.Contains(err.Error(), "pongo_abelii_core_115_3.tar.gz: unpack it first") {
		t.Errorf("error %v", err)
	}
}
