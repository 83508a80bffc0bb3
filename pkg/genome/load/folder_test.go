package load_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
	"mirrornet/pkg/test/kit/tabixtest"
)

// tinyDumps writes a dump for each database name. Its production name is the start of that name.
func tinyDumps(t *testing.T, genes string, names ...string) string {
	files := map[string]string{}
	for _, name := range names {
		entry, _, _ := genomedb.ParseName(name)
		files[name+"/table.sql"] = tinySchema
		files[name+"/meta.txt"] = "1\t1\tspecies.production_name\t" + entry.Owner + "\n"
		files[name+"/gene.txt"] = genes
	}
	return tree(t, files)
}

const otherGenes = "9\tENSG3\t5\t0.5\tmiRNA\tx\n"

func newFolder(t *testing.T) string { return t.TempDir() + "/data/" }

// intactManifest returns a folder's manifest, after it has verified all files.
func intactManifest(t *testing.T, dir string) *manifest.Manifest {
	t.Helper()
	snapshot, err := folder.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer snapshot.Close()

	for _, f := range snapshot.Manifest.OwnFiles() {
		if err := snapshot.Verify(t.Context(), f); err != nil {
			t.Fatal(err)
		}
	}
	return snapshot.Manifest
}

// tidyManifest is like intactManifest, and also fails t if the folder holds other files.
func tidyManifest(t *testing.T, dir string) *manifest.Manifest {
	t.Helper()
	m := intactManifest(t, dir)

	expected := []string{".", ".lock", ".node-lock", "databases", "linked", manifest.Name,
		".reserve", ".reserve/space", ".reserve/inode0"}
	for _, f := range m.OwnFiles() {
		expected = append(expected, f.Path)
	}

	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, _ fs.DirEntry, err error) error {
		if !slices.Contains(expected, path) {
			t.Errorf("%s is left in the folder", path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return m
}

func databaseNames(m *manifest.Manifest) string {
	var names []string
	for _, d := range m.Databases {
		names = append(names, d.Name)
	}
	return strings.Join(names, " ")
}

func checkSameFiles(t *testing.T, when string, got, want *manifest.Manifest) {
	t.Helper()
	diff := cmp.Diff(want.Files(), got.Files())
	if diff != "" {
		t.Fatalf("%s, the files differ (-want +got):\n%s", when, diff)
	}
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("error %v, want %q", err, text)
	}
}

func mustLoadGenome(t *testing.T, c load.GenomeConfig) load.GenomeReport {
	t.Helper()
	report, err := load.Genome(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return report
}

// loadUntil cancels a load at the first step that stop accepts.
func loadUntil(t *testing.T, c load.Config, stop func(load.Progress) bool) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	c.Progress = func(p load.Progress) {
		if stop(p) {
			cancel()
		}
	}
	if _, err := load.Run(ctx, c); !errors.Is(err, context.Canceled) {
		t.Fatalf("error %v, want the context's", err)
	}
}

func atIndex(p load.Progress) bool { return p.Doing == "the index of stable IDs" }

func TestFolderChangesOnlyTheLoadedDatabases(t *testing.T) {
	dir := newFolder(t)
	first := load.Config{DB: dir, From: tinyDumps(t, tinyGenes, "ape_core_115_1", "cat_core_115_1")}
	mustLoad(t, first)
	before := tidyManifest(t, dir)

	mustLoad(t, first)
	checkSameFiles(t, "after the same load", tidyManifest(t, dir), before)

	cat := filepath.Join(dir, before.Databases[1].File.Path)
	catBefore, _ := os.Stat(cat)

	report := mustLoad(t, load.Config{DB: dir, From: tinyDumps(t, otherGenes, "ape_core_116_1", "dog_core_116_1")})
	after := tidyManifest(t, dir)
	if got := databaseNames(after); got != "cat_core_115_1 ape_core_116_1 dog_core_116_1" || after.Serial != 3 {
		t.Errorf("serial %d has %s", after.Serial, got)
	}
	if !slices.Equal(report.Notes, []string{"ape_core_116_1 replaces ape_core_115_1"}) {
		t.Errorf("notes %q", report.Notes)
	}

	catAfter, _ := os.Stat(cat)
	if !os.SameFile(catBefore, catAfter) {
		t.Error("the file of another species was written")
	}

	first.Replace = true
	mustLoad(t, first)
	checkSameFiles(t, "after a load with Replace", tidyManifest(t, dir), before)
}

// TestFolderOwner loads a species whose folder is not its production name. Its cdna dump precedes its core dump.
func TestFolderOwner(t *testing.T) {
	files := map[string]string{}
	for _, kind := range []string{"cdna", "core"} {
		files["orang/"+kind+"/table.sql"], files["orang/"+kind+"/meta.txt"] = tinySchema, tinyMeta
		files["orang/"+kind+"/gene.txt"] = tinyGenes
	}

	dir := newFolder(t)
	mustLoad(t, load.Config{DB: dir, From: tree(t, files)})
	for _, d := range tidyManifest(t, dir).Databases {
		if d.Owner != "pongo_abelii" {
			t.Errorf("%s belongs to %s", d.Name, d.Owner)
		}
	}
}

func TestFolderResumesChangedDumps(t *testing.T) {
	for name, c := range map[string]struct {
		stop    func(load.Progress) bool
		resumed int
	}{
		"a sealed file is built anew":       {atIndex, 2},
		"an open one keeps its first table": {func(p load.Progress) bool { return p.Doing == "the fingerprint" }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			config := load.Config{DB: newFolder(t), From: tinyDumps(t, tinyGenes, "ape_core_115_1", "cat_core_115_1")}
			loadUntil(t, config, c.stop)
			if _, err := folder.Open(config.DB); !errors.Is(err, folder.ErrNoManifest) {
				t.Fatalf("the folder of an unfinished first load opens with %v", err)
			}

			if err := rewrite(config.From+"/ape_core_115_1/gene.txt", tinyGenes, otherGenes); err != nil {
				t.Fatal(err)
			}
			report := mustLoad(t, config)
			if report.Resumed != c.resumed || !strings.Contains(strings.Join(report.Notes, ""), "gene has changed") {
				t.Errorf("%d tables resumed, want %d; notes %q", report.Resumed, c.resumed, report.Notes)
			}

			fresh := newFolder(t)
			mustLoad(t, load.Config{DB: fresh, From: config.From})
			checkSameFiles(t, "after resuming", tidyManifest(t, config.DB), tidyManifest(t, fresh))
		})
	}
}

func TestFolderKeepsAnUnfinishedLoad(t *testing.T) {
	ape := load.Config{DB: newFolder(t), From: tinyDumps(t, tinyGenes, "ape_core_115_1")}
	loadUntil(t, ape, atIndex)

	report, err := load.Run(t.Context(), load.Config{DB: ape.DB, From: tinyDumps(t, tinyGenes, "cat_core_115_1")})
	if err != nil {
		t.Fatal(err)
	}
	if len(report.Notes) != 1 || !strings.Contains(report.Notes[0], "an unfinished load of ape_core_115_1 is kept") {
		t.Errorf("notes %q", report.Notes)
	}

	report = mustLoad(t, ape)
	if got := databaseNames(tidyManifest(t, ape.DB)); got != "cat_core_115_1 ape_core_115_1" || report.Resumed != 2 {
		t.Errorf("%d tables resumed, and the folder has %s", report.Resumed, got)
	}
}

func TestFolderHasOneWriter(t *testing.T) {
	c := load.Config{DB: newFolder(t), From: tinyDumps(t, tinyGenes, "ape_core_115_1")}
	second := c

	var loadErr, removeErr error
	c.Progress = func(p load.Progress) {
		if atIndex(p) {
			_, loadErr = load.Run(t.Context(), second)
			_, removeErr = load.Remove(t.Context(), load.RemoveConfig{DB: c.DB, Names: []string{"ape"}})
		}
	}
	mustLoad(t, c)

	if !errors.Is(loadErr, folder.ErrLocked) || !errors.Is(removeErr, folder.ErrLocked) {
		t.Errorf("a second load: %v; a removal: %v", loadErr, removeErr)
	}
	tidyManifest(t, c.DB)
}

func TestFolderFileIsNoSingleFile(t *testing.T) {
	c := load.Config{DB: newFolder(t), From: tinyDumps(t, tinyGenes, "ape_core_115_1")}
	mustLoad(t, c)
	part := c.DB + tidyManifest(t, c.DB).Databases[0].File.Path

	_, err := load.Run(t.Context(), load.Config{DB: part, From: c.From})
	wantError(t, err, "is a part of a data folder")
	_, err = load.Convert(t.Context(), load.ConvertConfig{From: part, DB: newFolder(t)})
	wantError(t, err, "is a part of a data folder")
	_, err = load.Run(t.Context(), load.Config{DB: part + "/", From: c.From})
	wantError(t, err, "is a file, not a folder")

	tidyManifest(t, c.DB)
}

// genomeWithVariants is a genome whose VCF file is read in place.
func genomeWithVariants(t *testing.T, db string) load.GenomeConfig {
	c := oneCDS("1", "ATGAAATAG", "").write(t, load.GenomeConfig{DB: db})
	c.Variants = filepath.Join(t.TempDir(), "known.vcf.gz")
	tabixtest.Write(t, c.Variants, "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n"+
		"1\t4\trs1\tA\tG\t.\t.\t.\n", 1, 2, 2)
	return c
}

func TestFolderOfGenomes(t *testing.T) {
	readInPlace(t)
	skipWithDetector(t)

	dir := newFolder(t)
	c := genomeWithVariants(t, dir)
	mustLoadGenome(t, c)

	first := tidyManifest(t, dir)
	linked := first.Databases[0].Linked
	if linked == nil || linked.Absolute != c.Variants || filepath.Join(dir, linked.Relative) != c.Variants ||
		linked.SHA256 == "" {
		t.Fatalf("the VCF file is listed as %+v", linked)
	}

	elsewhere := newFolder(t)
	mustLoadGenome(t, genomeWithVariants(t, elsewhere))
	checkSameFiles(t, "with other paths", tidyManifest(t, elsewhere), first)

	_, err := load.Run(t.Context(), load.Config{DB: dir, From: tinyDumps(t, tinyGenes, "my_species_funcgen_115_1")})
	wantError(t, err, "fits only Ensembl's own core database")
	checkSameFiles(t, "after a refused dump", tidyManifest(t, dir), first)

	other := c
	other.Species, other.Variants = "another", ""
	mustLoadGenome(t, other)

	c.Variants = ""
	report := mustLoadGenome(t, c)
	if !strings.Contains(strings.Join(report.Notes, ""), "kept the variants of my_species") {
		t.Errorf("notes %q", report.Notes)
	}

	last := tidyManifest(t, dir)
	if databaseNames(last) != "my_species_variation my_species_core another_core" ||
		last.Databases[1].Position > last.Databases[2].Position {
		t.Errorf("the genome that was loaded again lost its place: %+v", last.Databases)
	}
}

func TestRemove(t *testing.T) {
	const all = "homo_sapiens_core_115_1 human_core_115_1 homo_sapiens_funcgen_115_1"
	dir := newFolder(t)
	mustLoad(t, load.Config{DB: dir, From: tinyDumps(t, tinyGenes, strings.Fields(all)...)})

	for _, step := range []struct{ names, kinds, err, left string }{
		{names: "human yeti", err: "matches the species yeti", left: all},
		{names: "homo_sapiens", kinds: "variation", err: "and the kind variation", left: all},
		{names: "homo_sapiens", kinds: "core", err: "homo_sapiens_funcgen_115_1 needs homo_sapiens_core_115_1", left: all},
		{names: "human", left: "homo_sapiens_core_115_1 homo_sapiens_funcgen_115_1"},
		{names: "human", kinds: "funcgen", left: "homo_sapiens_core_115_1"},
		{names: "homo_sapiens_core_115_1"},
	} {
		_, err := load.Remove(t.Context(),
			load.RemoveConfig{DB: dir, Names: strings.Fields(step.names), Kinds: strings.Fields(step.kinds)})
		if step.err != "" {
			wantError(t, err, step.err)
		} else if err != nil {
			t.Fatal(err)
		}

		if got := databaseNames(tidyManifest(t, dir)); got != step.left {
			t.Fatalf("after %+v the folder has %s", step, got)
		}
	}
}

func TestRemoveSeveralSpecies(t *testing.T) {
	dir := newFolder(t)
	dumps := tinyDumps(t, tinyGenes, "homo_sapiens_core_115_1", "mus_musculus_core_115_1", "danio_rerio_core_115_1")
	mustLoad(t, load.Config{DB: dir, From: dumps})

	_, err := load.Remove(t.Context(), load.RemoveConfig{DB: dir, Names: []string{"homo_sapiens", "danio_rerio"}})
	if left := databaseNames(tidyManifest(t, dir)); err != nil || left != "mus_musculus_core_115_1" {
		t.Errorf("the folder has %s (%v)", left, err)
	}
}
