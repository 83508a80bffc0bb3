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
)

// releaseWith returns the folder above release-116/mysql, which has some dumps.
func releaseWith(t *testing.T, names ...string) string {
	root := t.TempDir()
	must(t, os.CopyFS(root+"/release-116/mysql", os.DirFS(tinyDumps(t, tinyGenes, names...))))
	return root
}

func wantApeLacks(t *testing.T, r *genomedb.Registry, want string) {
	t.Helper()

	ape, _ := r.Resolve("ape")
	got := slices.DeleteFunc(strings.Fields("core variation funcgen otherfeatures cdna rnaseq"),
		func(kind string) bool { return !ape.EnsemblLacks(kind) })

	if strings.Join(got, " ") != want {
		t.Errorf("Ensembl lacks %q, want %q", got, want)
	}
}

func TestEvidenceOfWhatEnsemblLacks(t *testing.T) {
	names := []string{"ape_core_116_1", "ape_cdna_116_1", "bat_variation_116_1"}
	root := releaseWith(t, names...)
	site, _ := recordingSite(t, root)
	partial, _ := recordingSite(t, releaseWith(t, "ape_core_116_1", "homo_sapiens_core_116_38", "bat_cdna_116_1"))
	onlyGenes, _ := recordingSite(t, releaseWith(t, "ape_core_116_1", "bat_core_116_1"))

	for from, want := range map[string]string{
		site:      "variation funcgen otherfeatures rnaseq",
		root:      "",
		partial:   "",
		onlyGenes: "",

		site + "/release-116/mysql/ape_core_116_1": "",
		releaseWith(t, "ape_core_116_1"):           "",
		tinyDumps(t, tinyGenes, names...):          "",
	} {
		forBothTargets(t, func(t *testing.T, db string) {
			wantApeLacks(t, openLoaded(t, db, loadOf(from, "ape", "core")), want)
		})
	}
}

func TestSiteWithoutTheVariantsOfASpeciesIsPartial(t *testing.T) {
	site, _ := recordingSite(t, releaseWith(t, "sus_scrofa_core_116_111", "bat_variation_116_1"))

	forBothTargets(t, func(t *testing.T, db string) {
		pig, _ := openLoaded(t, db, loadOf(site, "sus_scrofa", "core")).Resolve("sus_scrofa")
		for _, kind := range []string{"variation", "funcgen"} {
			if pig.EnsemblLacks(kind) {
				t.Errorf("Ensembl is said to lack the pig's %s", kind)
			}
		}
	})
}

func TestLoadOfAKindThatEnsemblLacks(t *testing.T) {
	const all = "variation funcgen otherfeatures cdna rnaseq"

	site, _ := recordingSite(t, releaseWith(t, "ape_core_116_1", "bat_variation_116_1"))
	picked := tinyDumps(t, tinyGenes, "ape_core_116_1", "ape_rnaseq_116_1")
	fingerprint := func(r *genomedb.Registry) string {
		_, species := r.Fingerprints()
		return species["ape"]
	}

	forBothTargets(t, func(t *testing.T, db string) {
		variation := loadOf(site, "ape", "variation")
		variation.DB = db

		_, err := load.Run(t.Context(), variation)
		wantError(t, err, "no variation database")

		before := fingerprint(openLoaded(t, db, loadOf(picked, "ape", "core")))
		wantNote(t, mustLoad(t, variation).Notes, "no variation database")

		after := openLoaded(t, db)
		wantApeLacks(t, after, all)
		wantApeLacks(t, openLoaded(t, db, loadOf(picked, "ape", "core")), all)

		if filepath.Ext(db) != "" {
			converted := newFolder(t)
			mustConvert(t, load.ConvertConfig{From: db, DB: converted})
			wantApeLacks(t, openLoaded(t, converted), all)
		}
		wantApeLacks(t, openLoaded(t, db, loadOf(picked, "ape", "rnaseq")), strings.TrimSuffix(all, " rnaseq"))

		afresh := loadOf(site, "ape", "core")
		afresh.Replace = true

		got, want := fingerprint(after), fingerprint(openLoaded(t, db, afresh))
		if got == before || got != want {
			t.Errorf("the fingerprint went from %s to %s, want a change to %s", before, got, want)
		}
	})
}

func TestMissingTableIsAnnouncedAndMarked(t *testing.T) {
	for dir, isMarked := range map[string]bool{"ape_core_116_1": true, "ape/core": false} {
		forBothTargets(t, func(t *testing.T, db string) {
			site, requested := recordingSite(t, tree(t, map[string]string{
				dir + "/table.sql":    "CREATE TABLE analysis (id int); CREATE TABLE karyotype (id int);",
				dir + "/analysis.txt": "1\n",
				dir + "/CHECKSUMS":    sums("analysis.txt", "1\n"),
			}))

			var early []string
			config := load.Config{From: site + "/" + dir, AllowMissing: true, Planned: func(notes []string) {
				if !slices.Contains(requested(), "analysis.txt") {
					early = notes
				}
			}}

			core := openLoaded(t, db, config).Databases()[0]
			wantNote(t, early, "bands")
			must(t, core.QueryRow(t.Context(), "SELECT count(*) FROM {karyotype}").Scan(new(int)))

			if core.LacksTable("Karyotype") != isMarked || core.LacksTable("analysis") {
				t.Errorf("%s: want only karyotype marked: %t", dir, isMarked)
			}
		})
	}
}

func TestEstimateRefusesAGenomeWithoutSequences(t *testing.T) {
	const row = "1|s|CDS|1|9|.|+|0|ID=p;Note=A>G"

	for text, isRefused := range map[string]bool{
		row:                        true,
		row + "\n##FASTA\n":        true,
		row + "\n##FASTA\n>1\nATG": false,
		row + "\r\">1\"\rATG":      false,
		"LOCUS of another format":  false,
	} {
		_, err := load.EstimateGenome(genomeTexts{annotation: text}.write(t, load.GenomeConfig{}), nil)
		if strings.Contains(fmt.Sprint(err), "--fasta") != isRefused {
			t.Errorf("%q: got %v, want a refusal: %t", text, err, isRefused)
		}
	}
}
