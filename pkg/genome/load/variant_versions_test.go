package load_test

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/test/kit/tabixtest"
)

// A lab has a genome, and a folder of VCF files.
type lab struct {
	*testing.T
	db, dir   string
	isBgzip   bool
	isInPlace bool
	written   int
}

// readInPlace makes every bgzip file count as large, so that no folder copies it.
func readInPlace(t *testing.T) { t.Setenv("MIRRORNET_MOST_COPIED", "1") }

// inEachLab runs a test on a folder and on a single file, with each way to keep the records of a file.
func inEachLab(t *testing.T, test func(*lab)) {
	skipWithDetector(t)

	for _, kind := range []struct {
		name, db           string
		isBgzip, isInPlace bool
	}{
		{"folder, plain", "/data/", false, false},
		{"folder, small bgzip", "/data/", true, false},
		{"folder, large bgzip", "/data/", true, true},
		{"single file, plain", "/genome.sqlite", false, false},
		{"single file, bgzip", "/genome.sqlite", true, true},
	} {
		t.Run(kind.name, func(t *testing.T) {
			if kind.isInPlace {
				readInPlace(t)
			}

			l := &lab{T: t, db: t.TempDir() + kind.db, dir: t.TempDir(), isBgzip: kind.isBgzip, isInPlace: kind.isInPlace}
			mustLoadGenome(t, labGenome(t, l.db, "2", "3"))
			test(l)
		})
	}
}

// labGenome has some sequences of 200 times C. One must have the name 2.
func labGenome(t *testing.T, db string, sequences ...string) load.GenomeConfig {
	fasta := ""
	for _, name := range sequences {
		fasta += ">" + name + "\n" + strings.Repeat("C", 200) + "\n"
	}
	return genomeOf(t, fasta, load.GenomeConfig{DB: db})
}

// write writes a file with some lines of a header, and one new record on a sequence.
func (l *lab) write(name, meta, sequence string) (path string) {
	l.written++
	text := fmt.Sprintf("%s%s%s|%d|rs%[4]d|C|T|.|.|.\n", meta, vcfHeader, sequence, l.written)
	text = strings.ReplaceAll(text, "|", "\t")

	path = filepath.Join(l.dir, name)
	must(l.T, os.MkdirAll(filepath.Dir(path), 0o755))
	if l.isBgzip {
		tabixtest.Write(l.T, path, text, 1, 2, 2)
	} else {
		must(l.T, os.WriteFile(path, []byte(text), 0o644))
	}
	return path
}

// add writes files with one new record each, and loads them.
func (l *lab) add(older vcfscan.Older, names ...string) (load.AddReport, error) {
	config := load.AddConfig{DB: l.db, Older: older}

	for _, name := range names {
		config.Variants = append(config.Variants, l.write(name, "", "2"))
	}
	return load.Add(l.Context(), config)
}

func (l *lab) mustAdd(older vcfscan.Older, names ...string) load.AddReport {
	l.Helper()

	report, err := l.add(older, names...)
	must(l.T, err)
	return report
}

func (l *lab) remove(files ...string) error {
	_, err := load.RemoveVariants(l.Context(), load.RemoveVariantsConfig{DB: l.db, Files: files})
	return err
}

// wantRecords compares the positions of the served records, and the number of their names.
func (l *lab) wantRecords(positions ...int) {
	l.Helper()

	var want [][]int
	for _, position := range positions {
		want = append(want, []int{position})
	}

	got := queried(l.T, l.db, "variation", "SELECT first_base FROM {vcf_chunk} ORDER BY 1")
	names := queried(l.T, l.db, "variation", "SELECT COUNT(*) FROM {vcf_name}")
	if got != fmt.Sprint(want) || names != fmt.Sprintf("[[%d]]", len(want)) {
		l.Errorf("the records are at %s with %s names, want %v", got, names, want)
	}
}

func TestAnotherVersionOfAVCFFileNeedsADecision(t *testing.T) {
	inEachLab(t, func(l *lab) {
		l.mustAdd(vcfscan.RefuseOlder, "cohort_2025.vcf", "2026-12/clinvar.vcf", "cohort_2026.vcf")

		for _, name := range []string{"cohort_2027.vcf", "2027-01/clinvar.vcf"} {
			_, err := l.add(vcfscan.RefuseOlder, name)
			if err == nil || !strings.Contains(err.Error(), "--replace-older") {
				l.Errorf("%s: got %v, want a refusal", name, err)
			}
		}
		l.wantRecords(1, 2, 3)

		// A single file cannot be opened once a file that it reads in place has changed.
		if l.isInPlace && !folder.Is(l.db) {
			l.mustAdd(vcfscan.ReplaceOlder, "cohort_2027.vcf")
			l.wantRecords(2, 6)
			return
		}

		// A loaded path, and another name, need no decision.
		l.mustAdd(vcfscan.RefuseOlder, "cohort_2026.vcf", "cohort2.vcf")
		l.wantRecords(1, 2, 6, 7)

		l.mustAdd(vcfscan.KeepOlder, "2027-01/clinvar.vcf")
		l.wantRecords(1, 2, 6, 7, 8)

		// The files of one command do not replace each other.
		l.mustAdd(vcfscan.ReplaceOlder, "cohort_2027.vcf", "cohort_2028.vcf")
		l.wantRecords(2, 7, 8, 9, 10)

		must(l.T, os.RemoveAll(l.dir+"/2026-12"))
		l.mustAdd(vcfscan.ReplaceOlder, "2027-01/clinvar.vcf")
		l.wantRecords(7, 9, 10, 11)

		report := l.mustAdd(vcfscan.ReplaceOlder, "south/cohort_2029.vcf")
		l.wantRecords(7, 9, 10, 11, 12)
		wantNotes(l.T, report.Notes, "warning: "+l.dir+"/south/cohort_2029.vcf")
	})
}

// labOfRelease012 has loaded copies of some files as version 0.12.0 did, which recorded their folders but no series.
func labOfRelease012(t *testing.T, names ...string) *lab {
	skipWithDetector(t)

	l := &lab{T: t, db: t.TempDir() + "/genome.sqlite", dir: t.TempDir()}
	mustLoadGenome(t, genomeOf(t, ">2\n"+strings.Repeat("C", 200)+"\n", load.GenomeConfig{DB: l.db}))
	l.mustAdd(vcfscan.RefuseOlder, names...)

	db, err := sql.Open("sqlite", l.db)
	must(t, err)
	defer db.Close()

	var table string
	must(t, db.QueryRow("SELECT name FROM sqlite_schema WHERE name LIKE '%vcf_series_1'").Scan(&table))
	_, err = db.Exec(`DROP TABLE "` + table + `"`)
	must(t, err)
	return l
}

func TestFileOfAnotherFolderIsNotReplacedByAGuess(t *testing.T) {
	l := labOfRelease012(t, "labA/cohort_2026.vcf", "labB/cohort_2025.vcf")

	for _, position := range []int{3, 4} {
		l.mustAdd(vcfscan.ReplaceOlder, "labA/cohort_2027.vcf")
		l.wantRecords(2, position)
	}

	if _, err := l.add(vcfscan.ReplaceOlder, "labC/cohort_2027_v2.vcf"); err == nil {
		t.Error("a third lab's file is loaded, although lab B's may be its older version")
	}
	l.mustAdd(vcfscan.KeepOlder, "labC/cohort_2027_v2.vcf")
	l.mustAdd(vcfscan.ReplaceOlder, "labB/cohort_2028.vcf")
	l.wantRecords(4, 6, 7)
}

func TestOlderFilesAreFoundInDatedFolders(t *testing.T) {
	l := labOfRelease012(t, "a/2026-10/cohort.vcf", "a/2026/11/cohort.vcf", "a/2026-12/cohort.vcf", "b/2026-11/cohort.vcf")
	must(t, os.RemoveAll(l.dir+"/a/2026-10"))

	report := l.mustAdd(vcfscan.ReplaceOlder, "a/2026-12/cohort.vcf")
	l.wantRecords(1, 4, 5)
	wantNotes(t, report.Notes, "--variants LOADED")

	must(t, l.remove(l.dir+"/a/2026-10/cohort.vcf"))
	l.wantRecords(4, 5)
}

func TestRemovalOfOneVCFFile(t *testing.T) {
	inEachLab(t, func(l *lab) {
		l.mustAdd(vcfscan.RefuseOlder, "north/cohort.vcf", "cases.vcf", "south/cohort.vcf")

		for _, names := range [][]string{{"cohort.vcf"}, {"cases.vcf", "controls.vcf"}} {
			if err := l.remove(names...); err == nil {
				l.Errorf("%q: got no error", names)
			}
		}
		l.wantRecords(1, 2, 3)

		must(l.T, l.remove(l.dir+"/north/cohort.vcf"))
		l.wantRecords(2, 3)

		if err := l.remove(l.dir + "/north/cohort.vcf"); err == nil {
			l.Error("a second removal of one path has removed its namesake")
		}

		must(l.T, l.remove("cohort.vcf"))
		l.wantRecords(2)

		must(l.T, l.remove("cases.vcf"))
		registry, err := genomedb.Open(l.Context(), genomedb.Config{SQLite: l.db})
		must(l.T, err)
		defer registry.Close()

		if got := len(registry.Databases()); got != 1 {
			l.Errorf("%d databases are left, want the core database", got)
		}
	})
}
