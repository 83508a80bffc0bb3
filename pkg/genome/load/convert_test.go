package load_test

import (
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/test/kit/fixture"
)

func mustConvert(t *testing.T, c load.ConvertConfig) load.Report {
	t.Helper()
	report, err := load.Convert(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// publicFacts is what clients and edges see of some data besides its rows.
type publicFacts struct {
	Fingerprint string
	SearchOrder []string
	Sources     map[string][]genomedb.SourceFile
}

func publishedBy(t *testing.T, db string) publicFacts {
	t.Helper()
	registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
	if err != nil {
		t.Fatal(err)
	}
	defer registry.Close()

	p := publicFacts{Sources: map[string][]genomedb.SourceFile{}}
	p.Fingerprint, _ = registry.Fingerprints()
	for _, s := range registry.SearchOrder() {
		p.SearchOrder = append(p.SearchOrder, s.Name)
	}
	for _, d := range registry.Databases() {
		p.Sources[d.Name], err = d.Sources()
		if err != nil {
			t.Fatal(err)
		}
	}
	return p
}

func checkPublishesTheSame(t *testing.T, file, dir string) {
	t.Helper()
	diff := cmp.Diff(publishedBy(t, file), publishedBy(t, dir))
	if diff != "" {
		t.Errorf("-file +folder:\n%s", diff)
	}
}

// checkSameTables compares the definitions, indexes and rows of the databases in two folders.
func checkSameTables(t *testing.T, got, want string) {
	t.Helper()
	tablesOf := func(dir string) map[string][]string {
		tables := map[string][]string{}
		for _, d := range tidyManifest(t, dir).Databases {
			path := filepath.Join(dir, d.File.Path)
			checkFile(t, path)

			raw := openRaw(t, path)
			tables[d.Name] = rowsOf(t, raw, "SELECT sql FROM sqlite_schema ORDER BY name")
			for _, row := range rowsOf(t, raw, "SELECT name FROM sqlite_schema WHERE type = 'table'") {
				name := strings.Trim(row, `["]`)
				if strings.HasPrefix(name, d.Name+".") {
					tables[name] = rowsOf(t, raw, `SELECT rowid, * FROM "`+name+`"`)
				}
			}
		}
		return tables
	}

	loaded, converted := tablesOf(want), tablesOf(got)
	if !maps.EqualFunc(loaded, converted, slices.Equal) {
		t.Errorf("-loaded +converted:\n%.3000s", cmp.Diff(loaded, converted))
	}
}

// checkConversion loads dumps into a folder and into a single file. The converted file must equal the folder.
func checkConversion(t *testing.T, dumps string) {
	file, loaded := filepath.Join(t.TempDir(), "g.sqlite"), newFolder(t)
	mustLoad(t, load.Config{From: dumps, DB: file})
	mustLoad(t, load.Config{From: dumps, DB: loaded})

	checkConvertsTo(t, file, loaded)
}

func checkConvertsTo(t *testing.T, file, loaded string) {
	converted := newFolder(t)

	report := mustConvert(t, load.ConvertConfig{From: file, DB: converted})
	if len(report.Notes) > 0 {
		t.Errorf("notes %q", report.Notes)
	}
	checkSameTables(t, converted, loaded)
	checkPublishesTheSame(t, file, converted)
}

func TestConvertKeepsKeysAndValues(t *testing.T) {
	checkConversion(t, tree(t, map[string]string{
		"ape/core/table.sql": tinySchema + `
			CREATE TABLE dna (seq_region_id int PRIMARY KEY, sequence longtext);
			CREATE TABLE source (source_id int PRIMARY KEY, name varchar(9) BINARY, note text, data blob, score double,
				UNIQUE KEY note_idx (note(3), name), KEY name_idx (name(2)));
			CREATE TABLE pair (a int, b varchar(9), PRIMARY KEY (a, b));`,
		"ape/core/meta.txt":   tinyMeta,
		"ape/core/gene.txt":   tinyGenes,
		"ape/core/dna.txt":    "3\t" + strings.Repeat("ACgtNR", genomedb.DNAPiece/2) + "\n4\t\n9\tA\n",
		"ape/core/source.txt": "2\tB\tfirst\t\t1\n1\tb\tfirm\t\\N\t0.25\n",
		"ape/core/pair.txt":   "2\t\n1\ty\n",
	}))
}

func TestConvertSharedDatabases(t *testing.T) {
	skipWithDetector(t)

	checkConvertsTo(t, fixture.Databases(t, t.TempDir()+"/g.sqlite"), fixture.Databases(t, newFolder(t)))
}

func TestConvertGenomes(t *testing.T) {
	readInPlace(t)
	skipWithDetector(t)

	file, loaded, converted := filepath.Join(t.TempDir(), "g.sqlite"), newFolder(t), newFolder(t)

	for _, db := range []string{file, loaded} {
		c := genomeWithVariants(t, db)
		mustLoadGenome(t, c)

		c.Species, c.Variants = "another", ""
		mustLoadGenome(t, c)
	}
	mustConvert(t, load.ConvertConfig{From: file, DB: converted})

	checkPublishesTheSame(t, file, loaded)
	checkPublishesTheSame(t, file, converted)
	checkSameTables(t, converted, loaded)
}

func TestConvertEditedFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "g.sqlite")
	mustLoad(t, load.Config{DB: file, From: tinyDumps(t, tinyGenes, "ape_core_115_1")})

	_, err := openRaw(t, file).Exec(`CREATE INDEX mine ON "ape_core_115_1.gene" (start + 1);
		UPDATE "ape_core_115_1.gene" SET start = 77`)
	if err != nil {
		t.Fatal(err)
	}

	dir := newFolder(t)
	report := mustConvert(t, load.ConvertConfig{From: file, DB: dir})
	if !slices.Equal(report.Notes, []string{"the index mine is left out, because origin load did not make it"}) {
		t.Errorf("notes %q", report.Notes)
	}
	checkPublishesTheSame(t, file, dir)
}

func TestConvertResumes(t *testing.T) {
	file := filepath.Join(t.TempDir(), "g.sqlite")
	mustLoad(t, load.Config{DB: file, From: tinyDumps(t, tinyGenes, "ape_core_115_1", "cat_core_115_1")})

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	dir := newFolder(t)
	_, err := load.Convert(ctx, load.ConvertConfig{From: file, DB: dir, Progress: func(p load.Progress) {
		if p.Database == "cat_core_115_1" && p.Table == "gene" {
			cancel()
		}
	}})
	if !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}

	report := mustConvert(t, load.ConvertConfig{From: file, DB: dir})
	if report.Resumed != 3 {
		t.Errorf("%d tables resumed, want 3", report.Resumed)
	}
	checkPublishesTheSame(t, file, dir)
}

// TestConvertWithoutEffects checks that data with other answers gets another fingerprint.
func TestConvertWithoutEffects(t *testing.T) {
	file, dir := filepath.Join(t.TempDir(), "g.sqlite"), newFolder(t)
	mustLoad(t, load.Config{DB: file, From: tree(t, map[string]string{
		"ape/variation/table.sql":  "CREATE TABLE source (a int); CREATE TABLE transcript_variation (a int);",
		"ape/variation/source.txt": "1\n", "ape/variation/transcript_variation.txt": "1\n",
	})})

	report := mustConvert(t, load.ConvertConfig{From: file, DB: dir, SkipTranscriptVariation: true})
	if report.Databases[0].Tables != 1 || publishedBy(t, file).Fingerprint == publishedBy(t, dir).Fingerprint {
		t.Errorf("%+v has the table, or the fingerprint of the file", report.Databases)
	}
}

func TestWriterReplacesAFolder(t *testing.T) {
	skipWithDetector(t)

	file, dir := filepath.Join(t.TempDir(), "g.sqlite"), newFolder(t)
	mustLoad(t, load.Config{DB: dir, From: tinyDumps(t, tinyGenes, "ape_core_115_1")})

	if err := sample.Write(t.Context(), dir); err != nil {
		t.Fatal(err)
	}
	tidyManifest(t, dir)
	checkPublishesTheSame(t, fixture.Sample(t, file), dir)
}
