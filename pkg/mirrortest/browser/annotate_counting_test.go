package browser

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/apispec"
	"mirrornet/pkg/mirrortest"
)

// countingRig is a network and the command, both with human chromosome 22.
type countingRig struct {
	*chromium
	origin, db string
}

// TestCounting gives lists of NAME:POSITION:REF:ALT to the command, a stream and the page Annotate.
func TestCounting(t *testing.T) {
	annotation, fasta := genomeFile(t, "human-chr22/ensembl111.gtf.gz"), genomeFile(t, "human-chr22/genome.fa.gz")

	bin := t.TempDir()
	mirrortest.Build(t, mirrortest.Root(t), bin)
	r := countingRig{origin: filepath.Join(bin, "origin"), db: t.TempDir() + "/data/"}

	load := exec.Command(r.origin, "load", "--db", r.db, "--annotation", annotation, "--fasta", fasta,
		"--species", "homo_sapiens", "--assembly", "GRCh38")
	if out, err := load.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	r.chromium = launch(t, mirrortest.Start(t, "-db", r.db))

	t.Run("drawn", r.testDrawnLists)
	t.Run("stated", r.testStatedCounting)
}

// command returns the table and the messages of origin annotate.
func (r countingRig) command(t *testing.T, list string) (table, messages string) {
	t.Helper()

	var stderr strings.Builder
	c := exec.Command(r.origin, "annotate", "--db", r.db, "--pick", "--format", "tsv")
	c.Stdin, c.Stderr = strings.NewReader(list), &stderr

	out, err := c.Output()
	if err != nil {
		t.Fatalf("%v\n%s", err, &stderr)
	}
	return string(out), stderr.String()
}

func (r countingRig) stream(t *testing.T, list string) string {
	t.Helper()
	return streamed(t, r.chromium, "/vep/human/region", apispec.TSV, list)
}

// placement is where a row is annotated.
type placement struct {
	position int
	isWarned bool
}

// placementsIn returns the placement of each input line of a table of results, in the order of the lines.
func placementsIn(table string) []placement {
	titles := titlesOf(table)
	byLine := map[int]placement{}

	for _, row := range slices.Collect(strings.Lines(table))[1:] {
		cells := strings.Split(strings.TrimSuffix(row, "\n"), "\t")
		cell := func(title string) string { return cells[slices.Index(titles, title)] }

		line, _ := strconv.Atoi(cell("LINE"))
		position, _ := strconv.Atoi(cell("POS")) // 0 for a line that failed
		byLine[line] = placement{position, strings.Contains(cell("WARNING_CODES"), "ref_mismatch")}
	}

	var all []placement
	for _, line := range slices.Sorted(maps.Keys(byLine)) {
		all = append(all, byLine[line])
	}
	return all
}

func checkPlacements(t *testing.T, where, table string, want []placement) {
	t.Helper()

	got := placementsIn(table)
	if len(got) != len(want) {
		t.Errorf("%s: %d lines have results, want %d", where, len(got), len(want))
		return
	}
	for i := range want {
		if got[i] != want[i] {
			t.Errorf("%s: row %d gives %+v, want %+v", where, i+1, got[i], want[i])
			return
		}
	}
}

// snv is a real variant, whose position counts from 1.
type snv struct {
	position int
	ref, alt string
}

func snvsOf(vcf string) (all []snv) {
	for line := range strings.Lines(vcf) {
		cells := strings.Fields(line)
		if isRecord(line) && len(cells[3]) == 1 && len(cells[4]) == 1 {
			position, _ := strconv.Atoi(cells[1])
			all = append(all, snv{position, cells[3], cells[4]})
		}
	}
	return all
}

// drawList returns a list of 300 to 1,200 rows that counts from 0 or 1, and where each row belongs.
func drawList(random *rand.Rand, snvs []snv, from int, swappedShare float64) (list string, want []placement) {
	rows := 300
	if random.IntN(2) == 0 {
		rows += random.IntN(901) // some reach past the lines that vote
	}

	chosen := random.Perm(len(snvs))[:rows]
	if random.IntN(2) == 0 {
		slices.Sort(chosen)
	}
	sequence := []string{"22", "chr22"}[random.IntN(2)]

	var text strings.Builder
	for _, i := range chosen {
		v, isSwapped := snvs[i], random.Float64() < swappedShare
		if isSwapped {
			v.ref, v.alt = v.alt, v.ref
		}

		fmt.Fprintf(&text, "%s:%d:%s:%s\n", sequence, v.position-1+from, v.ref, v.alt)
		want = append(want, placement{v.position, isSwapped})
	}
	return text.String(), want
}

// election matches the elected counting and its votes.
var election = regexp.MustCompile(`NAME:POSITION:REF:ALT was read as .*? unambiguous lines`)

// Each row stays at its position, and has a warning exactly if its alleles are swapped.
func (r countingRig) testDrawnLists(t *testing.T) {
	snvs := snvsOf(hg002(t))
	lists := 40
	if testing.Short() {
		lists = 4
	}

	for seed := range lists {
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		from := seed % 2
		share := []float64{1, random.Float64(), 0, random.Float64(), random.Float64()}[seed/2%5]
		list, want := drawList(random, snvs, from, share)

		t.Run(fmt.Sprintf("seed %d from %d swapped %.2f", seed, from, share), func(t *testing.T) {
			table, messages := r.command(t, list)
			checkPlacements(t, "the command", table, want)
			checkPlacements(t, "the stream", r.stream(t, fmt.Sprintf("##counts-from=%d\n%s", from, list)), want)

			p := openAnnotate(t, r.chromium, "", "human")
			p.upload("list.txt", []byte(list))
			p.annotated("variants")
			p.saveAllRows()
			checkPlacements(t, "the page", p.saved("list.consequences.tsv"), want)

			inGo := election.FindString(messages)
			inScript := election.FindString(eval[string](p.page, `document.querySelector('#remarks').textContent`))
			if inGo == "" || inGo != inScript {
				t.Errorf("the command says %q, and the page %q", inGo, inScript)
			}
		})
	}
}

// The stated counting holds although the list would elect the other one.
func (r countingRig) testStatedCounting(t *testing.T) {
	// The first name of each list fits both countings, and the second fits only the one that is not stated.
	const twice = "22:50625988:T:C"
	const fromZero, fromOne = "22:45171597:A:C", "22:45171598:A:C"

	statedZero := []placement{{50625989, false}, {45171599, true}}
	statedOne := []placement{{50625988, false}, {45171597, true}}

	for _, c := range []struct {
		name, text        string
		want              []placement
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
			table, _ := r.command(t, c.text)
			checkPlacements(t, "the command", table, c.want)
			checkPlacements(t, "the stream", r.stream(t, c.text), c.want)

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

			p.annotated("variants")
			p.says("#remarks", "##counts-from=")
			p.saveAllRows()
			checkPlacements(t, "the page", p.saved("variants.consequences.tsv"), c.want)
		})
	}
}
