package all_test

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/format/tabix"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// The scripts in testdata/edited_sample add the kinds of rows that a release has and the sample lacks.
func TestAnswersOfEditedSample(t *testing.T) {
	t.Parallel()

	const folder = "testdata/edited_sample"
	scripts, _ := filepath.Glob(folder + "/*.sql")

	h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: sampleAfterScripts(t, scripts),
		VariantFiles: collectionsInFolder(t, folder)})
	checkAnswers(t, h, "edited_sample/*.txt", *update)
}

// The genome in testdata/cohort_genome has two files of known variants, and collections of phased genotypes.
// Chromosome 1 repeats ACGT outside the gene. The gene is on the forward strand, and its exons are:
//
//	6001 GGGGGG ATG GCT AAA CCC GAT TGG CAT TTC 6030
//	6431 GAA CTG AGC TAC AAC CGT ATC TAA CCCCCC 6460
//	6611 to 6620
func TestAnswersOfCohortGenome(t *testing.T) {
	t.Parallel()

	const folder = "testdata/cohort_genome/"
	config := load.GenomeConfig{
		DB: t.TempDir() + "/data/", Species: "homo_sapiens", Assembly: "GRCh37", Release: 115,
		Annotation: folder + "genes.gff3", FASTA: folder + "genome.fa",
		Variants: folder + "known/1000GENOMES-phase_3.vcf", MoreVariants: []string{folder + "known/clinvar.vcf"},
	}
	if _, err := load.Genome(t.Context(), config); err != nil {
		t.Fatal(err)
	}

	h := newOrigin(t, origin.Config{Modules: quickModules(), Genome: fixture.Open(t, config.DB),
		VariantFiles: collectionsInFolder(t, folder)})
	checkAnswers(t, h, "cohort_genome.txt", *update)
}

// sampleAfterScripts returns the sample genome after some SQL files have changed it. They name a table of human or of
// all species by its kind of database, as in {variation.allele}.
func sampleAfterScripts(t *testing.T, scripts []string) *genomedb.Registry {
	sample := goldentest.SampleGenome(t)

	names := []string{"}", `"`}
	for _, d := range sample.Databases() {
		if d.Owner != "mus_musculus" {
			names = append(names, "{"+d.Kind+".", `"`+d.Name+".")
		}
	}

	var file string
	err := sample.Databases()[0].QueryRow(t.Context(), "SELECT file FROM pragma_database_list").Scan(&file)
	if err != nil {
		t.Fatal(err)
	}
	content, err := os.ReadFile(file)
	file = filepath.Join(t.TempDir(), "edited.sqlite")
	if err := errors.Join(err, os.WriteFile(file, content, 0o600)); err != nil {
		t.Fatal(err)
	}

	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(off)")
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range scripts {
		text, readErr := os.ReadFile(script)
		_, err := db.Exec(strings.NewReplacer(names...).Replace(string(text)))
		if err := errors.Join(readErr, err); err != nil {
			t.Errorf("%s: %v", script, err)
		}
	}
	if err := db.Close(); err != nil {
		t.Fatal(err)
	}
	return fixture.Open(t, file)
}

// collectionsInFolder compresses and indexes the VCF files of a folder, and opens them with its collections.json.
func collectionsInFolder(t *testing.T, folder string) vcf.Collections {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(folder)); err != nil {
		t.Fatal(err)
	}

	files, _ := filepath.Glob(dir + "/*.vcf")
	for _, file := range files {
		text, err := os.ReadFile(file)
		err = errors.Join(err, tabix.Write(file+".gz", text, tabix.Columns{Sequence: 1, Start: 2, VCF: true}))
		if err != nil {
			t.Fatal(err)
		}
	}

	collections, err := vcf.Open(dir + "/collections.json")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { collections.Close() })
	return collections
}
