package vep_test

import (
	"compress/gzip"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/origin/ensembl/vep/variant"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/race"
	"mirrornet/pkg/test/kit/sharedtest"
)

// call is a variant with one alternative allele.
type call struct {
	position int
	ref, alt string
}

func (c call) isSNV() bool { return len(c.ref+c.alt) == 2 }

// flaw changes the i-th variant of a list.
type flaw func(r *rand.Rand, i int, c call) call

func slip(r *rand.Rand, _ int, c call) call {
	return call{c.position + []int{-1, 1, 9, -90}[r.IntN(4)], c.ref, c.alt}
}

func swap(_ *rand.Rand, _ int, c call) call { return call{c.position, c.alt, c.ref} }

func flip(_ *rand.Rand, _ int, c call) call {
	if !c.isSNV() {
		return c
	}
	return call{c.position, variant.Forward(c.ref, -1), variant.Forward(c.alt, -1)}
}

func (f flaw) inPercent(percent int) flaw {
	return func(r *rand.Rand, i int, c call) call {
		if r.IntN(100) >= percent {
			return c
		}
		return f(r, i, c)
	}
}

func (f flaw) inFirst(n int) flaw {
	return func(r *rand.Rand, i int, c call) call {
		if i >= n {
			return c
		}
		return f(r, i, c)
	}
}

// listKind tells how a list is drawn.
type listKind struct {
	name  string
	flaws []flaw

	isShifted   bool // it stands for another assembly
	isUnordered bool // it is a table with A1 and A2
	onlySNVs    bool
}

var halfSwapped = flaw(swap).inPercent(50)

var listKinds = []listKind{
	{name: "right, 5% slips", flaws: []flaw{flaw(slip).inPercent(5)}},
	{name: "right, 2 slips", flaws: []flaw{flaw(slip).inFirst(2)}},
	{name: "right, 3 swaps", flaws: []flaw{flaw(swap).inFirst(3)}},
	{name: "30% swapped, 2% slips", flaws: []flaw{flaw(swap).inPercent(30), flaw(slip).inPercent(2)}},
	{name: "A1/A2, 2% slips", flaws: []flaw{halfSwapped, flaw(slip).inPercent(2)}, isUnordered: true},
	{name: "20% other strand", flaws: []flaw{flaw(flip).inPercent(20)}},
	{name: "A1/A2, 10% other strand", flaws: []flaw{halfSwapped, flaw(flip).inPercent(10)}, isUnordered: true},
	{name: "90% swapped", flaws: []flaw{flaw(swap).inPercent(90)}},
	{name: "shifted", isShifted: true},
	{name: "shifted SNVs", isShifted: true, onlySNVs: true},
	{name: "shifted A1/A2", isShifted: true, flaws: []flaw{halfSwapped}, isUnordered: true},
}

// draw returns a list of some of the calls, and the number of its variants that fit the bases.
func (k listKind) draw(r *rand.Rand, calls []call, size int, bases string) (text string, fitting int) {
	shift := 0
	if k.isShifted {
		shift = (1000 + r.IntN(89_001)) * (2*r.IntN(2) - 1)
	}

	var list strings.Builder
	list.WriteString("##assembly-verdict=whole\n")
	if k.isUnordered {
		list.WriteString("chr\tpos\ta1\ta2\n")
	}

	for i := range size {
		other := i + r.IntN(len(calls)-i)
		calls[i], calls[other] = calls[other], calls[i]

		c := calls[i]
		for _, f := range k.flaws {
			c = f(r, i, c)
		}
		c.position += shift

		hasRef, hasAlt := strings.HasPrefix(bases[c.position-1:], c.ref), strings.HasPrefix(bases[c.position-1:], c.alt)
		format, fits := "7\t%d\t.\t%s\t%s\n", hasRef
		if k.isUnordered {
			format, fits = "7\t%d\t%s\t%s\n", hasRef != hasAlt
		}

		fmt.Fprintf(&list, format, c.position, c.ref, c.alt)
		if fits {
			fitting++
		}
	}
	return list.String(), fitting
}

func unzipShared(t *testing.T, name string) string {
	f, err := os.Open(sharedtest.Path(t, name))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()

	z, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(z)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// realCalls returns the last 6 Mb of chromosome 22, and the sample HG002's short variants in them.
func realCalls(t *testing.T) (bases string, calls []call) {
	const cutOff = 44_900_000

	_, bases, _ = strings.Cut(unzipShared(t, "genomes/human-chr22/genome.fa.gz"), "\n")
	bases = strings.ToUpper(strings.ReplaceAll(bases, "\n", "")[cutOff:])

	for line := range strings.Lines(unzipShared(t, "genomes/human-chr22/hg002.vcf.gz")) {
		if line[0] == '#' {
			continue
		}

		cells := strings.Split(line, "\t")
		position, _ := strconv.Atoi(cells[1])
		isShort := !strings.Contains(cells[4], ",") && max(len(cells[3]), len(cells[4])) < 30
		if isShort && position > 45_100_000 && position < 50_600_000 {
			calls = append(calls, call{position - cutOff, cells[3], cells[4]})
		}
	}
	return bases, calls
}

// outcomeOfList reports whether the response to a list is wrong, and whether a consequence has a warning about the
// assembly. A shifted list should get no consequence, and any other one for each variant that fits.
func outcomeOfList(t *testing.T, h http.Handler, k listKind, text string, fitting int) (isWrong, isWarned bool) {
	r := httptest.NewRequest(http.MethodPost, "/vep/homo_sapiens/region", strings.NewReader(text))
	r.Header.Set("Content-Type", "text/plain")
	r.Header.Set("Accept", apispec.NDJSON)

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	if w.Code != http.StatusOK {
		t.Fatalf("%q: %d %s", text, w.Code, w.Body)
	}

	annotated := 0
	for line := range strings.Lines(w.Body.String()) {
		if strings.Contains(line, "most_severe_consequence") {
			annotated++
			isWarned = isWarned || strings.Contains(line, "other_assembly")
		}
	}

	if k.isShifted {
		return fitting > 0 && annotated > 0, isWarned
	}
	return annotated < fitting, isWarned
}

// The score must refuse more lists of another assembly than the thresholds of 0.11.0, and hardly any right ones. With
// -v, the test prints the percentages for each kind and size.
func TestVerdictsOnDrawnLists(t *testing.T) {
	race.SkipCostly(t)
	const mostLost = 0.4 // percent

	// The percentages are those of the program 0.11.0 on the same lists.
	lists, escapedBefore := 500, 21.73
	if testing.Short() {
		lists, escapedBefore = 50, 21.48
	}

	bases, calls := realCalls(t)
	snvs := slices.DeleteFunc(slices.Clone(calls), func(c call) bool { return !c.isSNV() })

	made := chainedGenome{bases: strings.Repeat("G", 14) + bases[14:], genes: codingGene(11, 28, "+"),
		chain: fmt.Sprintf("chain 1 7 9 + 0 9 7 %d + 0 9 1\n9\n", len(bases))}
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{vep.Module()}, Genome: made.load(t)})
	if err != nil {
		t.Fatal(err)
	}

	r := rand.New(rand.NewPCG(1, 1))
	sizes := []int{1, 2, 3, 5, 8, 10, 20, 50, 200}
	var shifted, escaped, others, lost float64

	t.Logf("wrong (warned) for the sizes %v", sizes)
	for _, k := range listKinds {
		row, pool := fmt.Sprintf("%-24s", k.name), calls
		if k.onlySNVs {
			pool = snvs
		}

		for _, size := range sizes {
			var wrong, warned float64
			for range lists {
				text, fitting := k.draw(r, pool, size, bases)
				isWrong, isWarned := outcomeOfList(t, h, k, text, fitting)
				if isWrong {
					wrong += 100 / float64(lists)
				}
				if isWarned {
					warned += 100 / float64(lists)
				}
			}

			row += fmt.Sprintf(" %4.1f (%4.1f)", wrong, warned)
			if k.isShifted {
				shifted, escaped = shifted+1, escaped+wrong
			} else {
				others, lost = others+1, lost+wrong
			}
		}
		t.Log(row)
	}

	escaped, lost = escaped/shifted, lost/others
	t.Logf("%.2f%% of the shifted lists escape refusal, and %.2f%% of the others lose a result", escaped, lost)
	if escaped >= escapedBefore || lost > mostLost {
		t.Errorf("want under %.2f%% and at most %.2f%%", escapedBefore, mostLost)
	}
}
