package load_test

import (
	"cmp"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/vcfscan"
	"mirrornet/pkg/genome/reader/vcfstore"
	"mirrornet/pkg/protocol/manifest"
)

// A vcfLoad writes a file with one record, and adds it. The records count from 1.
type vcfLoad struct {
	name, source string
	clinVar      string // its date
	sequence     string // the default is 2
	older        vcfscan.Older
	stops        bool
}

func (l *lab) run(step vcfLoad) {
	l.Helper()

	meta := ""
	if step.clinVar != "" {
		meta = "##source=ClinVar\n##fileDate=" + step.clinVar + "\n"
	}
	path := l.write(step.name, meta, cmp.Or(step.sequence, "2"))

	_, err := load.Add(l.Context(), load.AddConfig{DB: l.db, Variants: []string{path}, Source: step.source,
		Older: step.older})
	if (err != nil) != step.stops {
		l.Fatalf("%+v gave the error %v", step, err)
	}
}

// editions returns the text with which results name the known variants.
func (l *lab) editions() string {
	l.Helper()

	registry, err := genomedb.Open(l.Context(), genomedb.Config{SQLite: l.db})
	must(l.T, err)
	defer registry.Close()

	core, _ := registry.Owned("my_species", "core")
	variation, _ := registry.Owned("my_species", "variation")

	text, err := vcfstore.Editions(l.Context(), core, variation)
	must(l.T, err)
	return text
}

func TestWhichFileIsOlder(t *testing.T) {
	const replace, keep = vcfscan.ReplaceOlder, vcfscan.KeepOlder
	const december, january = "2026-12-01", "2027-01-03"

	for _, test := range []struct {
		name       string
		steps      []vcfLoad
		want       []int
		sources    string // the start of their text
		overwrites bool   // a file that stays, which no file that is read in place survives
	}{
		{name: "ClinVar goes by its date, whatever its path", want: []int{3}, sources: "ClinVar " + january,
			steps: []vcfLoad{{name: "old/a.vcf", clinVar: december}, {name: "b.vcf", clinVar: january, stops: true},
				{name: "b.vcf", clinVar: january, older: replace}}},
		{name: "ClinVar does not go back", want: []int{1}, sources: "ClinVar " + january,
			steps: []vcfLoad{{name: "a.vcf", clinVar: january},
				{name: "b.vcf", clinVar: december, older: replace, stops: true}}},
		{name: "nor at the same path", want: []int{1, 3}, overwrites: true,
			sources: "ClinVar " + december + ", ClinVar " + january,
			steps: []vcfLoad{{name: "a.vcf", clinVar: january}, {name: "a.vcf", clinVar: december, stops: true},
				{name: "a.vcf", clinVar: december, older: keep}}},
		{name: "a companion of ClinVar stays", want: []int{1, 2}, sources: "ClinVar " + january,
			steps: []vcfLoad{{name: "c.vcf", clinVar: january}, {name: "c_papu.vcf", clinVar: january, older: replace}}},
		{name: "a correction is no companion", want: []int{2}, sources: "ClinVar " + january,
			steps: []vcfLoad{{name: "c_v1.vcf", clinVar: january}, {name: "c_v2.vcf", clinVar: january, older: replace}}},
		{name: "a named excerpt is not ClinVar", want: []int{1, 3}, sources: "ClinVar " + january + ", panel " + december,
			steps: []vcfLoad{{name: "a.vcf", clinVar: december, source: "panel"}, {name: "b.vcf", clinVar: december},
				{name: "c.vcf", clinVar: january, older: replace}}},

		{name: "a source goes by its name and its sequences", want: []int{2, 3, 5}, sources: "cases ",
			steps: []vcfLoad{{name: "a.vcf", source: "cases"}, {name: "b.vcf", source: "cases", sequence: "3"},
				{name: "c.vcf", source: "controls"}, {name: "d.vcf", source: "cases", stops: true},
				{name: "d.vcf", source: "cases", older: replace}}},
		{name: "whatever its case", want: []int{2}, sources: "Cases ",
			steps: []vcfLoad{{name: "a.vcf", source: "cases"}, {name: "b.vcf", source: "Cases", older: replace}}},
		{name: "different names outweigh the paths", want: []int{1, 2}, sources: "first ",
			steps: []vcfLoad{{name: "plate_2001.vcf", source: "first"},
				{name: "plate_2002.vcf", source: "second", older: replace}}},
		{name: "even the same path", want: []int{1, 2}, overwrites: true, sources: "cases ",
			steps: []vcfLoad{{name: "out.vcf", source: "cases"}, {name: "out.vcf", source: "controls"}}},
		{name: "a successor inherits the name", want: []int{3}, sources: "cases ",
			steps: []vcfLoad{{name: "a_2026.vcf", source: "cases"}, {name: "a_2026.vcf"},
				{name: "a_2027.vcf", older: replace}}},
		{name: "unnamed files form no source", want: []int{1, 2}, sources: "unnamed ",
			steps: []vcfLoad{{name: "controls.vcf"}, {name: "cases.vcf", older: replace}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			inEachLab(t, func(l *lab) {
				if test.overwrites && l.isInPlace {
					return
				}

				for _, step := range test.steps {
					l.run(step)
				}
				l.wantRecords(test.want...)

				if got := l.editions(); !strings.HasPrefix(got, test.sources) {
					l.Errorf("the sources are %q, want %q", got, test.sources)
				}
			})
		})
	}
}

func TestLoadingAFileAgainRenamesItsSource(t *testing.T) {
	inEachLab(t, func(l *lab) {
		path := l.write("a.vcf", "", "2")
		for _, source := range []string{"csaes", "cases"} {
			mustAdd(l.T, load.AddConfig{DB: l.db, Variants: []string{path}, Source: source})
		}

		l.wantRecords(1)
		if got := l.editions(); !strings.HasPrefix(got, "cases ") {
			l.Errorf("the sources are %q", got)
		}
	})
}

func TestNewGenesKeepTheFilesThatWereAddedLater(t *testing.T) {
	inEachLab(t, func(l *lab) {
		loadGenes := func(vcf string, sequences ...string) (load.GenomeReport, error) {
			c := labGenome(l.T, l.db, sequences...)
			c.Variants = l.write(vcf, "", "2")
			return load.Genome(l.Context(), c)
		}

		_, err := loadGenes("first.vcf", "2", "3")
		must(l.T, err)
		l.run(vcfLoad{name: "later.vcf", sequence: "3"})

		report, err := loadGenes("second.vcf", "3", "2")
		must(l.T, err)
		wantNotes(l.T, report.Notes, "later.vcf", "first.vcf")
		if got, want := describeVariants(l.T, l.db), "none later.vcf second.vcf 3 2"; got != want {
			l.Errorf("the variants are %q, want %q", got, want)
		}

		// The genes' own file may be overwritten, but the sequence of the later one must stay.
		_, err = loadGenes("second.vcf", "2")
		wantError(l.T, err, "no sequence named 3")
		_, err = loadGenes("second.vcf", "2", "3")
		must(l.T, err)
		l.wantRecords(2, 5)
	})
}

func TestRepairOfGenesLosesNoLaterFile(t *testing.T) {
	skipWithDetector(t)

	l := &lab{T: t, db: newFolder(t), dir: t.TempDir()}
	genes := labGenome(t, l.db, "2")
	genes.Variants = l.write("first.vcf", "", "2")
	mustLoadGenome(t, genes)

	later := l.write("later.vcf", "", "2")
	mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{later}})
	damage(t, l.db, "my_species_variation")

	_, err := load.Genome(t.Context(), genes)
	wantError(t, err, "cannot be read")

	genes.MoreVariants = []string{later}
	mustLoadGenome(t, genes)
	l.wantRecords(1, 2)
}

// ownedFiles returns the VCF files of my_species in a folder. It fails unless the folder owns them all.
func ownedFiles(t *testing.T, dir string) (paths []string) {
	t.Helper()

	for _, d := range tidyManifest(t, dir).Databases {
		for _, vcf := range d.VariantFiles() {
			if !vcf.Linked.IsOwned() {
				t.Fatalf("%s is at %+v", vcf.Name, vcf.Linked)
			}
			paths = append(paths, filepath.Join(dir, vcf.Linked.Relative))
		}
	}
	return paths
}

func TestFolderOwnsItsSmallerFiles(t *testing.T) {
	skipWithDetector(t)

	l := &lab{T: t, db: newFolder(t), dir: t.TempDir(), isBgzip: true}
	mustLoadGenome(t, labGenome(t, l.db, "2"))

	path := l.write("family_ataxia/sites.vcf.gz", "##command=norm family_ataxia.bcf\n", "2")
	report := mustAdd(t, load.AddConfig{DB: l.db, Variants: []string{path}})
	if report.Variants.InPlace {
		t.Error("the report says to keep the file")
	}
	must(t, os.RemoveAll(filepath.Dir(path)))

	copied := ownedFiles(t, l.db)[0]
	before, err := os.Stat(copied)
	must(t, err)

	packed, err := os.Open(copied)
	must(t, err)
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	must(t, err)
	records, err := io.ReadAll(unpacked)
	must(t, err)
	listing, err := os.ReadFile(l.db + manifest.Name)
	must(t, err)

	published := string(records) + string(listing)
	if strings.Contains(published, "ataxia") || strings.Contains(published, l.db) || !strings.Contains(published, "rs1") {
		t.Errorf("the copy and the manifest are %s", published)
	}

	l.mustAdd(vcfscan.RefuseOlder, "other.vcf.gz")
	if after, err := os.Stat(copied); err != nil || !os.SameFile(before, after) {
		t.Errorf("a later load has written the copy again: %v", err)
	}

	must(t, l.remove(path))
	l.wantRecords(2)
	if files := ownedFiles(t, l.db); len(files) != 1 {
		t.Errorf("the folder has the files %q", files)
	}
}

func TestLoadOfTheSameFileRepairsItsCopy(t *testing.T) {
	skipWithDetector(t)

	l := &lab{T: t, db: newFolder(t), dir: t.TempDir(), isBgzip: true}
	mustLoadGenome(t, labGenome(t, l.db, "2"))

	config := load.AddConfig{DB: l.db, Variants: []string{l.write("a.vcf.gz", "", "2")}}
	mustAdd(t, config)
	must(t, os.Truncate(ownedFiles(t, l.db)[0], 10))

	mustAdd(t, config)
	if files := ownedFiles(t, l.db); len(files) != 1 {
		t.Errorf("the folder has the files %q", files)
	}
}

func TestCopiesAreRenewedAfterTheProjectHasMoved(t *testing.T) {
	skipWithDetector(t)

	project := filepath.Join(t.TempDir(), "here")
	must(t, os.Mkdir(project, 0o755))
	l := &lab{T: t, db: project + "/data/", dir: project, isBgzip: true}
	mustLoadGenome(t, labGenome(t, l.db, "2"))
	l.mustAdd(vcfscan.RefuseOlder, "data/cases.vcf.gz", "controls_2026.vcf.gz")

	l.dir = filepath.Join(filepath.Dir(project), "there")
	l.db = l.dir + "/data/"
	must(t, os.Rename(project, l.dir))

	// The folder may as well be a copy, beside which a colleague has other files.
	if _, err := l.add(vcfscan.RefuseOlder, "data/cases.vcf.gz"); err == nil {
		t.Error("the file was replaced unasked")
	}

	l.mustAdd(vcfscan.ReplaceOlder, "data/cases.vcf.gz", "controls_2027.vcf.gz")
	l.wantRecords(4, 5)
}

func TestTheFilesOfOneCommandCountTogether(t *testing.T) {
	skipWithDetector(t)

	l := &lab{T: t, db: newFolder(t), dir: t.TempDir(), isBgzip: true}
	mustLoadGenome(t, labGenome(t, l.db, "2"))

	info, err := os.Stat(l.write("a.vcf.gz", "", "2"))
	must(t, err)
	t.Setenv("MIRRORNET_MOST_COPIED", strconv.FormatInt(info.Size()*3/2, 10))

	if report := l.mustAdd(vcfscan.RefuseOlder, "a.vcf.gz"); report.Variants.InPlace {
		t.Error("one file is read in place")
	}

	report := l.mustAdd(vcfscan.RefuseOlder, "a.vcf.gz", "b.vcf.gz")
	if !report.Variants.InPlace {
		t.Error("two files are copied")
	}
	wantNotes(t, report.Notes, "header")
	tidyManifest(t, l.db)
}
