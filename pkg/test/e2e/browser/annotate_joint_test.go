package browser

import (
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/test/e2e"
)

// The demo genome has its bases between these positions. The second is the length of chromosome 22.
const demoStart, demoEnd = 50_000_001, 50_818_468

// reversingChain makes the old assembly the reverse complement of chromosome 22.
var reversingChain = fmt.Sprintf("chain 1 22 %d + 0 %[1]d 22 %[1]d - 0 %[1]d 1\n%[1]d\n\n", demoEnd)

// jointRig draws joint calls on the demo genome.
type jointRig struct {
	countingRig
	bases string // from demoStart on
	ends  []int  // of coding exons
}

// TestJointCalls compares the page's "Save my table with results" with origin annotate --format appended.
func TestJointCalls(t *testing.T) {
	annotation, fasta := genomeFile(t, "demo/ensembl111.gtf.gz"), genomeFile(t, "demo/genome.fa.gz")

	bin, folder := t.TempDir(), t.TempDir()
	e2e.Build(t, e2e.Root(t), bin)
	r := jointRig{origin: filepath.Join(bin, "origin"), db: folder + "/data/", ends: codingEnds(t, annotation)}

	if err := os.WriteFile(folder+"/chain", []byte(reversingChain), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, flags := range [][]string{
		{"--annotation", annotation, "--fasta", fasta, "--assembly", "GRCh38"},
		{"--chain", "GRCh37=" + folder + "/chain"},
	} {
		load := exec.Command(r.origin, append([]string{"load", "--db", r.db, "--species", "homo_sapiens"}, flags...)...)
		if out, err := load.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
	}

	r.chromium = launch(t, e2e.Start(t, "-db", r.db))
	sequence := fmt.Sprintf("/sequence/region/human/22:%d..%d?content-type=text/plain", demoStart, demoEnd)
	r.bases = r.n.Get(europe, sequence).Text

	t.Run("drawn", r.testDrawnCalls)
	t.Run("other genes", r.testOtherGenes)
	t.Run("last step", r.testAllelesAreTheLastStep)
}

func codingEnds(t *testing.T, annotation string) (ends []int) {
	file, err := os.Open(annotation)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	unpacked, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(unpacked)
	if err != nil {
		t.Fatal(err)
	}

	for line := range strings.Lines(string(text)) {
		if cells := strings.Split(line, "\t"); len(cells) > 4 && cells[2] == "CDS" {
			start, _ := strconv.Atoi(cells[3])
			end, _ := strconv.Atoi(cells[4])
			ends = append(ends, start, end)
		}
	}
	return ends
}

// A jointCase tells how a file of joint calls is written and read.
type jointCase struct {
	form                    string // "VCF", "CSV" or "Excel"
	isEitherOrder, isLifted bool
}

// basesAt returns some bases of the input's assembly.
func (r jointRig) basesAt(c jointCase, position, length int) string {
	if !c.isLifted {
		return r.bases[position-demoStart:][:length]
	}

	first := demoEnd + 1 - (position + length - 1)
	complement := strings.NewReplacer("A", "T", "C", "G", "G", "C", "T", "A")
	bases := []byte(complement.Replace(r.bases[first-demoStart:][:length]))
	slices.Reverse(bases)
	return string(bases)
}

// drawAlleles returns REF and the ALTs of a record. In either order, every third is a swapped SNV.
func (r jointRig) drawAlleles(random *rand.Rand, c jointCase, position int) (ref string, alts []string) {
	pick := func(some ...string) string { return some[random.IntN(len(some))] }

	ref = r.basesAt(c, position, []int{1, 1, 4, 7, 13}[random.IntN(5)])
	other := pick(strings.Split(strings.Replace("ACGT", ref[:1], "", 1), "")...)
	if c.isEitherOrder && random.IntN(3) == 0 {
		return other, strings.Fields(ref[:1] + pick("", " <NON_REF>"))
	}

	alts = []string{other + ref[1:], ref[:1] + pick("A", "TT", "GCA") + ref[1:]}
	if len(ref) > 1 {
		alts = append(alts, ref[:1], ref[:1]+ref[2:])
	}
	random.Shuffle(len(alts), func(i, j int) { alts[i], alts[j] = alts[j], alts[i] })
	return ref, append(alts[:1+random.IntN(len(alts))], strings.Fields(pick("", "", "", "*", "<NON_REF>"))...)
}

// drawCalls returns a file with two samples, whose records lie at the ends of coding exons.
func (r jointRig) drawCalls(random *rand.Rand, c jointCase, count int) string {
	pick := func(some ...string) string { return some[random.IntN(len(some))] }
	rows := [][]string{strings.Fields(vcfColumns + " FORMAT child mother")}

	for i := range count {
		position := r.ends[random.IntN(len(r.ends))]
		if c.isLifted {
			position = demoEnd + 1 - position
		}
		position += random.IntN(19) - 14
		ref, alts := r.drawAlleles(random, c, position)

		call := func() string {
			allele := func() string { return strconv.Itoa(random.IntN(1 + len(alts))) }
			reads := strconv.Itoa(random.IntN(40))
			for range alts {
				reads += "," + strconv.Itoa(random.IntN(40))
			}
			return pick(allele()+"/"+allele(), allele()+"|"+allele(), "./.") + ":" + reads
		}

		pos := strconv.Itoa(position)
		if c.form != "VCF" {
			pos = pick(pos, pos+".0", withThousands(pos))
		}
		rows = append(rows, []string{"22", pos, pick(".", fmt.Sprint("v", i)), ref, strings.Join(alts, ","), "50", "PASS",
			".", "GT:AD", call(), call()})
	}
	return c.written(rows)
}

func withThousands(digits string) string {
	for i := len(digits) - 3; i > 0; i -= 3 {
		digits = digits[:i] + "," + digits[i:]
	}
	return digits
}

func (c jointCase) written(rows [][]string) string {
	var text strings.Builder

	// pandas drops the header, and the # of the titles.
	if c.form == "CSV" {
		rows[0][0] = "CHROM"
		csv.NewWriter(&text).WriteAll(rows) // a Builder does not fail
		return text.String()
	}

	// Excel puts quotes around each cell with a comma, also between tabs.
	for _, row := range append([][]string{{"##fileformat=VCFv4.2"}, {"##FORMAT=<ID=AD,Number=R,Type=Integer>"}}, rows...) {
		for i, cell := range row {
			if c.form == "Excel" && strings.Contains(cell, ",") {
				row[i] = `"` + cell + `"`
			}
		}
		text.WriteString(strings.Join(row, "\t") + "\n")
	}
	return text.String()
}

// savedOwnTable returns the rows that the page saves.
func (p annotatePage) savedOwnTable(stem string) [][]string {
	p.Helper()
	p.reveal("#save-own")
	return recordsOf(p.T, p.downloadFile("#save-own", stem+".annotated.tsv"), '\t')
}

// checkSameTable compares each column that the page and the command both have.
func (r jointRig) checkSameTable(t *testing.T, onPage [][]string, text string, flags ...string) {
	t.Helper()
	flags = append(flags, "--format", "appended", "--hgvs", "--numbers")
	own := recordsOf(t, r.command(t, text, flags...), '\t')
	if len(own) != len(onPage) {
		t.Fatalf("the page saves %d rows, and the command %d, for\n%s", len(onPage), len(own), text)
	}

	for _, title := range []string{"vep_Consequence", "vep_OTHER_GENES", "vep_ALLELE_NUM", "vep_INPUT"} {
		if !slices.Contains(own[0], title) || !slices.Contains(onPage[0], title) {
			t.Fatalf("%s is not among both %q and %q", title, onPage[0], own[0])
		}
	}

	for column, title := range onPage[0] {
		theirs := slices.Index(own[0], title)
		for row := 1; row < len(own) && theirs >= 0; row++ {
			got, want := onPage[row][column], own[row][theirs]

			// The remedy of an error names the page's buttons, or the command's flags.
			if title == "vep_ERROR" {
				got, _, _ = strings.Cut(got, ". ")
				want, _, _ = strings.Cut(want, ". ")
			}

			if got != want {
				t.Errorf("%q has %s %q on the page, and %q from the command", own[row][:5], title, got, want)
				break
			}
		}
	}
}

func (r jointRig) testDrawnCalls(t *testing.T) {
	count := 200
	if testing.Short() {
		count = 40
	}

	for seed := range 12 {
		c := jointCase{[]string{"VCF", "CSV", "Excel"}[seed%3], seed/3%2 == 1, seed/6 == 1}

		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) {
			text := r.drawCalls(rand.New(rand.NewPCG(uint64(seed), 0)), c, count)
			flags := []string{fmt.Sprint("--either-order=", c.isEitherOrder)}

			p := openAnnotate(t, r.chromium, "", "human")
			if c.isLifted {
				p.choose("#assembly", "GRCh37")
				flags = append(flags, "--input-assembly", "GRCh37")
			}

			p.drop("calls.txt", text)
			if c.form == "CSV" {
				p.click("#annotate-rows")
			}
			if c.isEitherOrder {
				p.answer("either order")
			}
			p.shows("h1", "impact") // an indel that fits in both orders fails

			saved := p.savedOwnTable("calls")
			if len(saved) <= count+1 {
				t.Errorf("%d records have %d rows, want one for each allele", count, len(saved)-1)
			}
			r.checkSameTable(t, saved, text, flags...)
		})
	}
}

// A stop in HDAC10 lies on a splice site of MAPK12. A breakend truncates a gene at each end.
func (r jointRig) testOtherGenes(t *testing.T) {
	text := vcfColumns + "\n" + strings.ReplaceAll(`22 50245737 . C A,G . . .
22 50245737 . C C[22:50626976[ . . .
22 50245737 . C <DEL>,<DUP> . . SVLEN=-30,9000
22 50245737 . C . . . .
`, " ", "\t")

	p := openAnnotate(t, r.chromium, "", "human")
	p.drop("genes.vcf", text)
	p.annotated("of 3 variants")

	saved := p.savedOwnTable("genes")
	r.checkSameTable(t, saved, text)

	genes := recordsBelow(saved, "vep_SYMBOL", "vep_OTHER_GENES")
	if genes[0] != "MAPK12-HDAC10:stop_gained" || !strings.Contains(genes[2], "ARSA") {
		t.Errorf("the genes and the other genes are %q", genes)
	}
}

// The alleles are sent alone after all records. That step can be cancelled and continued, and saving sends nothing.
func (r jointRig) testAllelesAreTheLastStep(t *testing.T) {
	p := openAnnotate(t, r.chromium, "", "human")

	// The first request asks where the variants would go, and the second has the records.
	eval[bool](p.page, `(window.holdAt = 3, true)`)
	p.drop("joint.vcf", vcfColumns+"\n22\t50245737\t.\tC\tA,G\t.\t.\t.\n22\t50245737\t.\tC\tT,<NON_REF>\t.\t.\t.\n")
	p.shows("h1", "Annotating 0 of 2")
	p.until("the alleles are on their way", `bodies.length === 3`)

	p.click("#job-action")
	p.shows("h1", "Stopped after 0 of 2")
	p.until("only the user's own table must wait",
		`document.querySelector('#save-own').disabled && !document.querySelector('#save-vcf').disabled`)
	p.review("annotate-alleles-stopped")

	p.click("#job-action")
	p.annotated("of 2 variants")
	sameLines(t, "the alleles", recordsBelow(p.savedOwnTable("joint"), "vep_Allele"), []string{"A", "G", "T"})
	p.until("no further request was sent", `bodies.length === 4`)
}
