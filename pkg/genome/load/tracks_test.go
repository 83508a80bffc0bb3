package load_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/manifest"
)

var tracks = []string{"dna_align_feature", "prediction_exon", "prediction_transcript", "protein_align_feature",
	"repeat_consensus", "repeat_feature"}

// dumpWithTracks returns a dump with a row in each track, and in a table that is none.
func dumpWithTracks(t *testing.T) string {
	const dir = "ape_cdna_115_1/"

	files := map[string]string{}
	for _, table := range append([]string{"analysis"}, tracks...) {
		files[dir+"table.sql"] += "CREATE TABLE " + table + " (id int);\n"
		files[dir+table+".txt"] = "1\n"
		files[dir+"CHECKSUMS"] += sums(table+".txt", "1\n")
	}
	return tree(t, files)
}

func TestSkippedTracksAreNeitherFetchedNorEmpty(t *testing.T) {
	url, requested := recordingSite(t, dumpWithTracks(t))
	config := load.Config{From: url, DB: t.TempDir(), SkipTracks: true}

	estimate, err := load.Estimate(t.Context(), config)
	if err != nil || estimate.Download != 1024 {
		t.Errorf("the estimate is %+v, %v; want a download of one block", estimate, err)
	}

	db := loadDatabase(t, config, "cdna")
	for _, table := range tracks {
		if slices.Contains(requested(), table+".txt") {
			t.Errorf("%s.txt was requested", table)
		}

		err := db.QueryRow(t.Context(), "SELECT id FROM {"+table+"}").Scan(new(int))
		_, isRefusal := errors.AsType[*genomedb.Refusal](err)
		if !db.HasTable(table) || !isRefusal || !errors.Is(err, genomedb.ErrSkipped) {
			t.Errorf("%s: HasTable is %v, and a query gives %v; want true and a refusal",
				table, db.HasTable(table), err)
		}
	}
}

// Released versions refuse a manifest of version 3.
func TestOnlySkippedTracksRaiseTheManifestVersion(t *testing.T) {
	config := load.Config{From: dumpWithTracks(t), DB: t.TempDir()}
	fingerprints := map[string]bool{}

	for _, c := range []struct {
		skip    bool
		version string
	}{{true, `{"version":3,`}, {false, `{"version":1,`}} {
		config.SkipTracks = c.skip
		db := loadDatabase(t, config, "cdna")
		fingerprints[db.Fingerprint()] = true

		content, err := os.ReadFile(filepath.Join(config.DB, manifest.Name))
		if err != nil || !strings.HasPrefix(string(content), c.version) {
			t.Errorf("with SkipTracks %v, the manifest is %.20q, %v; want %s", c.skip, content, err, c.version)
		}
	}

	if len(fingerprints) != 2 {
		t.Errorf("the fingerprints are %v, want two", fingerprints)
	}
}

func TestLoadNamesTheTablesThatItDrops(t *testing.T) {
	for flag, skipping := range map[string]load.Config{
		"--skip-tracks":               {From: dumpWithTracks(t), SkipTracks: true},
		"--skip-transcript-variation": {From: variationFiles(t), SkipTranscriptVariation: true},
	} {
		skipping.DB = t.TempDir()
		whole := load.Config{From: skipping.From, DB: skipping.DB}

		for i, step := range []struct {
			config load.Config
			drops  bool
		}{{skipping, false}, {whole, false}, {skipping, true}, {skipping, false}} {
			report, err := load.Run(t.Context(), step.config)

			isNamed := strings.Contains(strings.Join(report.Notes, "\n"), "without "+flag)
			if err != nil || isNamed != step.drops {
				t.Errorf("%s, load %d: notes %q, error %v; want a note of the loss: %v", flag, i+1, report.Notes, err,
					step.drops)
			}
		}
	}
}

func TestSingleFileKeepsTracks(t *testing.T) {
	config := load.Config{From: dumpWithTracks(t), DB: t.TempDir() + "/genome.sqlite", SkipTracks: true}

	_, err := load.Run(t.Context(), config)
	if err == nil || !strings.Contains(err.Error(), "needs a data folder") {
		t.Errorf("got %v, want the advice to use a data folder", err)
	}
}
