package loadcmd

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
)

// wantLines checks that text has some lines in their order, however they are indented.
func wantLines(t *testing.T, text, lines string) {
	t.Helper()

	rest := " " + strings.Join(strings.Fields(text), " ") + " "

	for line := range strings.Lines(lines) {
		_, after, found := strings.Cut(rest, " "+strings.TrimSpace(line)+" ")
		if !found {
			t.Fatalf("%q is missing or out of order in\n%s", line, text)
		}

		rest = " " + after
	}
}

func TestGenomeReportShowsEachCount(t *testing.T) {
	report := load.GenomeReport{
		Warnings: []load.Warning{{Message: "look"}}, Species: "ape", Assembly: "v1", Format: "GTF",
		Sequences: 2, Bases: 30, Genes: 4, Transcripts: 5, Proteins: 6, Xrefs: 7,
		InnerStops: strings.Fields("a b c d e f g h i"), Biotypes: map[string]int{"b": 1, "a": 1, "c": 2},
		Inferred: []load.Finding{{What: "exons", Count: 2, FirstLine: 9}},
		Skipped:  []load.Finding{{What: "rows", Count: 1, FirstLine: 8}},
		Published: &load.ProteinCheck{
			Equal: 11, Edited: []string{"e"}, Different: []string{"d"}, Absent: strings.Fields("a b c d e f g h"),
			Unknown: 12,
		},
		Variants: &load.VariantReport{
			Short: 21, Structural: 22, Unnamed: 23, Failed: 24, WrongRef: 25, WithoutAlt: 26, OtherSequences: 27,
			InPlace: true, Files: 2,
		},
		Chains:     []load.ChainReport{{Assembly: "old", Chains: 31, Bases: 32, Skipped: 33}},
		Homologies: []load.HomologyReport{{Species: "ape", Collection: "protein_default", Rows: 41, Partners: 42}},
	}
	for i := range 12 {
		report.Omitted = append(report.Omitted, load.OmittedTranscript{ID: fmt.Sprint("t", i+1), Line: 50 + i,
			Cause: "bad"})
	}

	var text strings.Builder
	if err := printGenomeReport(&text, "table", report, time.Second); err != nil {
		t.Fatal(err)
	}

	wantLines(t, text.String(), `Warning: look
		t1, line 50: bad
		t10, line 59: bad and 2 more
		Loaded ape, assembly v1, from GTF
		2 sequences of 30 bases 4 genes 5 transcripts 6 proteins
		9 proteins with inner stops: a, b, c, d, e, f, g, h …
		7 cross-references
		2 c 1 a 1 b
		Inferred 2 exons (first in line 9) Skipped 1 row (line 8)
		11 equal 1 equal after edits of single residues: e 1 different,
		them: d 8 only in the annotation: a, b, c, d, e, f, g, h 12 only in the publisher's
		read in place: keep the VCF files 2 files 21 short variants 22 structural variants 23 without an ID,
		24 failed a filter 25 with a REF
		26 records skipped: no alternative allele 27 records skipped: on sequences
		old 31 chains of 32 aligned bases 33 chains skipped,
		Homologies of ape, protein_default 41 pairs of genes 42 other species`)
}

func TestSingleFindings(t *testing.T) {
	for plural, want := range map[string]string{
		"rows of type repeats":      "row of type repeats",
		"canonical transcripts, by": "canonical transcript, by",
		"CDS of pseudogenes":        "CDS of pseudogenes",
		"sequences that have":       "sequence that has",
	} {
		if got := singular(plural); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestDryRunSaysWhatIsLeftOut(t *testing.T) {
	t.Chdir(t.TempDir())

	err := os.CopyFS(".", fstest.MapFS{
		"ape/core/table.sql": {Data: []byte("CREATE TABLE dna (seq_region_id int, sequence text);")},
		"a.gff3":             {Data: []byte("1 s CDS 1 3 . + 0 ID=p\n>1\nATG\n")},
	})
	if err != nil {
		t.Fatal(err)
	}

	for arguments, want := range map[string]string{
		"--from ape":               "no sequences",
		"--from ape --kinds core":  "no known variants",
		"--from ape --skip-tracks": "repeats,",
		"--annotation a.gff3":      "no protein domains,",
	} {
		var notes strings.Builder

		c := Command()
		c.SetArgs(strings.Fields(arguments + " --dry-run --db data/"))
		c.SetOut(io.Discard)
		c.SetErr(&notes)

		if err := c.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantLines(t, notes.String(), want)
	}
}

func TestReportOfDumps(t *testing.T) {
	entry := genomedb.Entry{Name: "ape_core", Kind: "core", Owner: "ape", SchemaVersion: 115}
	report := load.Report{
		Databases: []load.Loaded{{Entry: entry, Tables: 2, Rows: 3, Ignored: 4}}, Resumed: 5, TextBytes: 6_500_000,
	}

	for output, want := range map[string]string{
		"table": "ape_core core ape 2 3 6.5 MB of text\n5 tables were reused",
		"json": `{"databases":[{"name":"ape_core","kind":"core","owner":"ape","schema_version":115,"tables":2,` +
			`"rows":3,"rows_ignored":4}],"notes":[],"tables_of_an_earlier_run":5,"text_bytes":6500000,"seconds":2}`,
	} {
		var text strings.Builder
		if err := printReport(&text, output, report, 2*time.Second); err != nil {
			t.Fatal(err)
		}

		wantLines(t, text.String(), want)
	}
}

func TestEstimateNamesOnlyWhatIsKnown(t *testing.T) {
	got := describeDisk(load.Disk{Free: -1, UnknownFiles: 3})
	if strings.Contains(got, "free") || !strings.Contains(got, "3.") {
		t.Errorf("got %s", got)
	}

	wantLines(t, describeDisk(load.Disk{Free: 0}), "are free.")
}

func TestGeneticCodeFlags(t *testing.T) {
	got, err := (&genomeFlags{geneticCodes: []string{"1", "MT = 2", "a=b=11"}}).complete(load.Config{})
	if err != nil || fmt.Sprint(got.GeneticCode, got.GeneticCodes) != "1 map[MT:2 a=b:11]" {
		t.Errorf("got %v, %v, %v", got.GeneticCode, got.GeneticCodes, err)
	}
}

func TestRefusedFlags(t *testing.T) {
	for arguments, want := range map[string]string{
		"":                                  "load requires",
		"--from a --release -1":             "--release -1",
		"--annotation a --species b,c":      "an annotation has one species",
		"--annotation a --genetic-code 0":   `--genetic-code "0"`,
		"--annotation a --genetic-code a=":  `--genetic-code "a="`,
		"--chain =a":                        "write the other assembly",
		"--chain a=b --species b,c":         "belongs to one species",
		"--homologies a --release 115":      "--release does not apply",
		"--variants a --assembly v2":        "--assembly does not apply",
		"--xrefs a --genetic-code 6":        "--genetic-code does not apply",
		"--chain a=b --dry-run":             "--dry-run does not apply",
		"--chain a=ftp://u:p@a.invalid/b":   "a.invalid/b is no http or https URL",
		"--homologies missing.tsv":          "there is no file missing.tsv",
		"--genome a --site ftp://a.invalid": "write an http(s) URL",
		"--genome a --site http://":         "write an http(s) URL",
	} {
		c := Command()
		c.SetArgs(append(strings.Fields(arguments), "--db", t.TempDir()))
		c.SetOut(io.Discard)
		c.SetErr(io.Discard)

		if err := c.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", arguments, err, want)
		}
	}
}

func TestFlagsAreRepeatedOnlyBeforeFiles(t *testing.T) {
	got := strings.Join(RepeatBeforeGlobs(strings.Fields("load --fasta a b --xrefs=c d --db e f")), " ")
	if want := "load --fasta a --fasta b --xrefs=c --xrefs d --db e f"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
