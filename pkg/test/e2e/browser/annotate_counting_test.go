package browser

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/e2e"
)

// countingRig is a network and the command, both with human chromosome 22.
type countingRig struct {
	*chromium
	origin, db string
}

// TestCounting gives lists with faults to the command, a stream, a JSON batch and the page Annotate.
func TestCounting(t *testing.T) {
	annotation, fasta := genomeFile(t, "human-chr22/ensembl111.gtf.gz"), genomeFile(t, "human-chr22/genome.fa.gz")

	bin := t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)
	r := countingRig{origin: filepath.Join(bin, "origin"), db: t.TempDir() + "/data/"}

	known := filepath.Join(t.TempDir(), "known.vcf")
	if err := os.WriteFile(known, []byte(knownSites), 0o600); err != nil {
		t.Fatal(err)
	}

	load := exec.Command(r.origin, "load", "--db", r.db, "--annotation", annotation, "--fasta", fasta,
		"--species", "homo_sapiens", "--assembly", "GRCh38", "--variants", known)
	if out, err := load.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	r.chromium = launch(t, e2e.Start(t, "-db", r.db))

	t.Run("drawn", r.testDrawnLists)
	t.Run("stated", r.testStatedCounting)
	t.Run("accessions", r.testAccessionsBelowOne)
	t.Run("misfits", r.testShortMisfits)
	t.Run("doubted", r.testDoubtedLongList)
	t.Run("swapped", r.testSwappedList)
	t.Run("IDs", r.testAllelesBesideIDs)
}

// command returns the table of origin annotate for a file, or "" if it refuses that.
func (r countingRig) command(t *testing.T, list string, flags ...string) string {
	t.Helper()

	file := filepath.Join(t.TempDir(), "list.txt")
	if err := os.WriteFile(file, []byte(list), 0o600); err != nil {
		t.Fatal(err)
	}

	var stderr strings.Builder
	c := exec.Command(r.origin, append([]string{"annotate", "--db", r.db, "--format", "tsv", file}, flags...)...)
	c.Stderr = &stderr

	out, err := c.Output()
	if err != nil && c.ProcessState.ExitCode() != 1 {
		t.Fatalf("%v\n%s", err, &stderr)
	}
	return string(out)
}

func (r countingRig) stream(t *testing.T, list string) string {
	t.Helper()
	return streamed(t, r.chromium, "/vep/human/region", apispec.TSV, list)
}

// findingsIn returns the position, the alleles and the consequences of each input line of a table of results, in the
// order of the lines. A line with an error has "".
func findingsIn(table string) (all []string) {
	if table == "" {
		return nil
	}

	titles := titlesOf(table)
	byLine := map[int][]string{}
	for _, row := range slices.Collect(strings.Lines(table))[1:] {
		cells := strings.Split(strings.TrimSuffix(row, "\n"), "\t")
		cell := func(title string) string { return cells[slices.Index(titles, title)] }

		line, _ := strconv.Atoi(cell("LINE"))
		found := ""
		if cell("ERROR") == "" {
			found = strings.Join([]string{cell("POS"), cell("REF"), cell("ALT"), cell("Feature"), cell("Consequence")}, " ")
		}
		byLine[line] = append(byLine[line], found)
	}

	for _, line := range slices.Sorted(maps.Keys(byLine)) {
		all = append(all, strings.Join(slices.Sorted(slices.Values(byLine[line])), "\n"))
	}
	return all
}

// Below ##counts-from=1, enough accessions show by themselves whether the line is meant for them.
func (r countingRig) testAccessionsBelowOne(t *testing.T) {
	p := openAnnotate(t, r.chromium, "", "human")

	for from := range 2 {
		l, clean := drawnList{header: "##counts-from=1\n" + fitsTwice}, "22-50625988-T-C\n"
		for _, v := range realVariantsOf(hg002(t))[:20] {
			l.rows = append(l.rows, fmt.Sprintf("NC_000022.11:%d:%s:%s", v.position-1+from, v.ref, v.alt))
			clean += fmt.Sprintf("22-%d-%s-%s\n", v.position, v.ref, v.alt)
		}

		want := findingsIn(r.stream(t, clean))
		sameLines(t, "the command", findingsIn(r.command(t, l.text())), want)

		shown, _ := onPage(p, fmt.Sprint("from", from), l)
		sameLines(t, "the page", shown, want)
	}
}

// The stated counting holds although the list would elect the other one.
func (r countingRig) testStatedCounting(t *testing.T) {
	// The first name of each list fits both countings, and the second fits only the one that is not stated.
	const twice = "22:50625988:T:C"
	const fromZero, fromOne = "22:45171597:A:C", "22:45171598:A:C"

	statedZero := append(findingsIn(r.stream(t, "22-50625989-T-C\n")), "")
	statedOne := append(findingsIn(r.stream(t, "22-50625988-T-C\n")), "")

	for _, c := range []struct {
		name, text        string
		want              []string
		isPasted, isTable bool
	}{
		{name: "pasted", text: "##counts-from=0\n" + twice + "\n" + fromOne + "\n", want: statedZero, isPasted: true},
		{name: "byte-order mark and CRLF", text: "\ufeff##counts-from=1\r\n" + twice + "\r\n" + fromZero + "\r\n",
			want: statedOne},
		{name: "above titles", text: "##counts-from=1\nvariant\tp\n" + twice + "\t0.1\n" + fromZero + "\t0.2\n",
			want: statedOne, isTable: true},
		{name: "saved by a spreadsheet",
			text: "\ufeff\"##counts-from=0\",\r\nvariant,p\r\n" + twice + ",0.1\r\n" + fromOne + ",0.2\r\n",
			want: statedZero, isTable: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			sameLines(t, "the command", findingsIn(r.command(t, c.text)), c.want)
			sameLines(t, "the stream", findingsIn(r.stream(t, c.text)), c.want)

			p := openAnnotate(t, r.chromium, "", "human")
			if c.isPasted {
				p.fill("#variants", strings.ReplaceAll(c.text, "\n", kb.Enter))
				p.keys(kb.Tab + kb.Enter)
			} else {
				p.upload("variants.txt", []byte(c.text))
			}
			if c.isTable {
				p.shows("#annotate-rows", "Annotate 2 rows")
				p.click("#annotate-rows")
			}

			p.answer("those that fit")
			p.shows("h1", "1 line failed")
			p.says("#remarks", "##counts-from=")
			p.saveAllRows()
			sameLines(t, "the page", findingsIn(p.saved("variants.consequences.tsv")), c.want)
		})
	}
}
