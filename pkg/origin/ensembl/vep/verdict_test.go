package vep_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/vep"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/tabixtest"
)

// In smallChained, position 14 has G, and 44 has N.
const (
	fitsLine    = "7 14 . G C\n"
	foreignLine = "7 14 . A T\n"
	swappedLine = "7 14 . C G\n"
	blockLine   = "7 14 . G <NON_REF> . . END=20\n"
	gapLine     = "7 44 . A T\n"
	anchorLine  = "7 14 . G <DEL> . . END=20\n"
	badAnchor   = "7 14 . A <DEL> . . END=20\n"

	staleHeader = "##reference=hg19.fa\n"
	asOneList   = "##assembly-verdict=whole\n"
)

func handlerOf(t *testing.T, module ensembl.Module, made chainedGenome) http.Handler {
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{module}, Genome: made.load(t)})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// verdictsIn sums up NDJSON as runs of lines, such as "3 clean, 1 warned". A line that has failed for a reason of its
// own is "failed".
func verdictsIn(ndjson string) string {
	var runs []string
	last, length := "", 0

	for line := range strings.Lines(ndjson) {
		isAnnotated, isDoubted := strings.Contains(line, "most_severe"), strings.Contains(line, "input_assembly")
		verdict := map[[2]bool]string{{true, false}: "clean", {true, true}: "warned", {false, true}: "refused",
			{false, false}: "failed"}[[2]bool{isAnnotated, isDoubted}]

		if verdict != last {
			runs, last, length = append(runs, ""), verdict, 0
		}
		length++
		runs[len(runs)-1] = fmt.Sprint(length, " ", verdict)
	}
	return strings.Join(runs, ", ")
}

// postLines sends a stream, with or without Content-Length.
func postLines(h http.Handler, query, text string, hasLength bool) string {
	r := httptest.NewRequest(http.MethodPost, "/vep/homo_sapiens/region?"+query, strings.NewReader(text))
	r.Header.Set("Content-Type", "text/plain")
	r.Header.Set("Accept", apispec.NDJSON)
	if !hasLength {
		r.ContentLength = -1
	}

	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w.Body.String()
}

func TestVerdictOfAStream(t *testing.T) {
	h := handlerOf(t, vep.Module(), smallChained)
	n := strings.Repeat

	for _, c := range []struct {
		name, query, text string
		hasLength         bool
		want              string
	}{
		{name: "a score of 0", text: asOneList + foreignLine + n(fitsLine, 2), want: "1 failed, 2 clean"},
		{name: "a score of 1", text: asOneList + swappedLine + fitsLine, want: "1 failed, 1 warned"},
		{name: "a score of 6", text: asOneList + n(foreignLine, 2) + fitsLine, want: "2 failed, 1 warned"},
		{name: "a score of 7", text: asOneList + n(foreignLine, 2) + swappedLine + n(fitsLine, 2), want: "5 refused"},
		{name: "swapped alleles", text: asOneList + n(swappedLine, 90) + n(fitsLine, 9), want: "90 failed, 9 clean"},
		{name: "one list", text: asOneList + n(fitsLine, 60) + n(foreignLine, 70), want: "130 refused"},
		{name: "no verdict", text: "##assembly-verdict=none\n" + n(foreignLine, 9) + fitsLine, want: "9 failed, 1 clean"},

		{name: "a header and 7 fits", text: staleHeader + n(fitsLine, 7) + "rs1\n", want: "7 refused, 1 clean"},
		{name: "a header and 8 fits", text: staleHeader + n(fitsLine, 8), want: "8 warned"},
		{name: "a header and 11 fits", query: "strict=1", text: staleHeader + n(fitsLine, 11), want: "11 clean"},
		{name: "an overridden header", query: "input_assembly=GRCh38", text: staleHeader + fitsLine, want: "1 clean"},
		{name: "a header and early slips", text: staleHeader + n(blockLine, 47) + n(foreignLine, 3) + n(fitsLine, 300),
			want: "3 failed, 300 clean"},

		// The assemblies begin alike. The sums fall to -20, and the seventh misfit raises them to 8.
		{name: "each line counts below a header", text: staleHeader + n(fitsLine, 210) + n(foreignLine, 7) + fitsLine,
			want: "210 clean, 6 failed, 1 refused, 1 warned"},
		{name: "also with tabs",
			text: strings.ReplaceAll(staleHeader+n(fitsLine, 210)+n(foreignLine, 7)+fitsLine, " ", "\t"),
			want: "210 clean, 6 failed, 1 refused, 1 warned"},
		{name: "every 100th does without one", text: n(fitsLine, 210) + n(foreignLine, 100),
			want: "210 clean, 95 failed, 5 refused"},
		{name: "fits end a verdict", text: n(foreignLine, 300) + n(fitsLine, 20),
			want: "1 failed, 305 refused, 3 warned, 11 clean"},

		{name: "a client that may wait", text: fitsLine + n(foreignLine, 60), want: "1 clean, 2 failed, 58 refused"},
		{name: "a known length", text: fitsLine + n(foreignLine, 60), hasLength: true, want: "61 refused"},
		{name: "50 alleles after blocks", text: n(blockLine+gapLine, 60) + n(fitsLine, 9) + n(foreignLine, 41),
			hasLength: true, want: "110 refused"},
		{name: "not the 51st", text: n(fitsLine, 50) + n(foreignLine, 200), hasLength: true,
			want: "50 clean, 55 failed, 145 refused"},

		{name: "blocks count for nothing", text: staleHeader + n(blockLine, 99) + fitsLine, want: "1 refused"},
		{name: "N counts for nothing", text: asOneList + n(gapLine, 99) + fitsLine, want: "100 clean"},
		{name: "nor in either order", text: asOneList + "chr,pos,a1,a2\n" + n("7,44,A,T\n", 9) + "7,14,C,G\n",
			want: "9 failed, 1 clean"},

		{name: "anchors outweigh a header", text: staleHeader + n(anchorLine, 11), want: "11 clean"},
		{name: "anchors outweigh slips", text: asOneList + n(anchorLine, 6) + n(foreignLine, 3), want: "6 clean, 3 failed"},
		{name: "wrong anchors only warn", text: asOneList + anchorLine + n(badAnchor, 200), want: "201 warned"},
		{name: "chance outweighs no header", text: staleHeader + n(anchorLine+n(badAnchor, 3), 50), want: "200 refused"},

		{name: "the mitochondrion is judged alone", text: asOneList + n("MT 1 . A T\n", 3) + "MT 1 . G T\n" + fitsLine,
			want: "4 refused, 1 clean"},
	} {
		if got := verdictsIn(postLines(h, c.query, c.text, c.hasLength)); got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestBaseInAGapIsNotChecked(t *testing.T) {
	genome := smallChained.load(t)

	for line, want := range map[string]string{
		gapLine: "ref_unchecked", "7 43 . TA T": "ref_unchecked", "7 44 . N T": "", "7 43 . T A": "",
	} {
		if got := streamRows(t, genome, "", line)[0]; got["WARNING_CODES"] != want || got["Consequence"] == "" {
			t.Errorf("%q: got %v, want a consequence with the codes %q", line, got, want)
		}
	}
}

// flawedCalls returns SNVs of a genome, each with a flaw.
func flawedCalls(r *rand.Rand, bases string, count int, f flaw) (calls []call) {
	for i := range count {
		position := 100 + 7*i
		ref := bases[position-1 : position]
		alt := "ACGT"[(strings.Index("ACGT", ref)+1+r.IntN(3))%4]
		calls = append(calls, f(r, i, call{position, ref, string(alt)}))
	}
	return calls
}

func movedBy(offset int) flaw {
	return func(_ *rand.Rand, _ int, c call) call { return call{c.position + offset, c.ref, c.alt} }
}

func linesOf(format string, calls []call) (text string) {
	for _, c := range calls {
		text += fmt.Sprintf(format+"\n", c.position, c.ref, c.alt)
	}
	return text
}

// Each cause has words and a remedy that no other has.
var wordsOfCauses = map[string][]string{
	"assembly": {"assembly", "lift it over"},
	"swap":     {"swapped", "either_order=1"},
	"columns":  {"swapped", "ref and alt"},
	"strand":   {"both strands", "forward strand"},
	"zero":     {"count from 0", "Add 1"},
	"colons":   {"count otherwise", "##counts-from=0"},
}

func causesIn(message string) string {
	var named []string
	for cause, words := range wordsOfCauses {
		if strings.Contains(message, words[0]) && strings.Contains(message, words[1]) {
			named = append(named, cause)
		}
	}
	slices.Sort(named)
	return strings.Join(named, " ")
}

func TestVerdictNamesItsCause(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	made := randomGenome(r)
	h := handlerOf(t, vep.Module(), made)

	for _, c := range []struct {
		head, format string
		count        int
		flaw         flaw
		want         string
	}{
		{count: 200, flaw: movedBy(300), want: "assembly"},
		{count: 200, flaw: movedBy(-1), want: "zero"},
		{count: 200, flaw: flaw(flip).inPercent(60), want: "strand"},
		{count: 200, flaw: movedBy(-1), format: "7:g.%d%s>%s", want: "zero"},
		{count: 200, flaw: flaw(flip).inPercent(60), format: "7 %d %[1]d %s/%s +", want: "strand"},
		{count: 200, flaw: movedBy(-1), head: "##counts-from=1\n", format: "7:%d:%s:%s", want: "colons"},
		{count: 200, flaw: movedBy(0), head: "##counts-from=0\n", format: "7:%d:%s:%s", want: "colons"},
		{count: 200, flaw: movedBy(-1), head: "chr,pos,a1,a2\n", format: "7,%d,%s,%s", want: "zero"},

		// Chance could give these their clues.
		{count: 4, flaw: flaw(swap).inFirst(2), want: "assembly swap"},
		{count: 200, flaw: flaw(flip).inPercent(60), head: "chr,pos,a1,a2\n", format: "7,%d,%s,%s",
			want: "assembly strand"},
	} {
		text := c.head + linesOf(cmp.Or(c.format, "7-%d-%s-%s"), flawedCalls(r, made.bases, c.count, c.flaw))

		// The shortest message is of a variant that fits, and so has no cause of its own.
		message := ""
		for line := range strings.Lines(postLines(h, "", asOneList+text, true)) {
			var result struct {
				Error    string
				Warnings []string
			}
			if err := json.Unmarshal([]byte(line), &result); err != nil {
				t.Fatal(err)
			}

			own := result.Error + strings.Join(result.Warnings, "")
			if strings.Contains(own, "input_assembly") && (message == "" || len(own) < len(message)) {
				message = own
			}
		}

		if got := causesIn(message); got != c.want {
			t.Errorf("%.60q: %q names %q, want %q", text, message, got, c.want)
		}
	}
}

func TestVerdictInALift(t *testing.T) {
	h := handlerOf(t, vep.Module(), smallChained)
	const lifted, mitochondrial = "7 114 . G C\n", "chrM 2 . A G\n"
	const ownLength, otherLength = "##contig=<ID=chrM,length=10>\n", "##contig=<ID=chrM,length=12>\n"

	for text, want := range map[string]string{
		ownLength + lifted + mitochondrial:                           "2 clean",
		ownLength + "chr,pos,a1,a2\n7,114,C,G\nchrM,2,G,A\n":         "2 clean",
		otherLength + lifted + mitochondrial:                         "1 clean, 1 failed",
		lifted + mitochondrial:                                       "1 clean, 1 failed",
		ownLength + lifted + mitochondrial + "MT 2 . C G\n":          "1 clean, 1 warned, 1 failed",
		"##reference=hg38.fa\n" + lifted:                             "1 refused",
		"##contig=<ID=7,length=159345973>\n" + lifted:                "1 refused",
		"##reference=/hg38/genome.fa\n" + strings.Repeat(lifted, 11): "11 clean",
	} {
		if got := verdictsIn(postLines(h, fromGRCh37, text, true)); got != want {
			t.Errorf("%.80q: got %s, want %s", text, got, want)
		}
	}
}

func TestVerdictOfATable(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	made := randomGenome(r)
	genome := made.load(t)
	beginsAlike := func(r *rand.Rand, i int, c call) call {
		if i < 64 {
			return c
		}
		return movedBy(101)(r, i, c)
	}

	for _, c := range []struct {
		name, header string
		count        int
		flaw         flaw
		want         string
	}{
		{"lifted, with its old header", "##reference=human_g1k_v37.fasta\n", 200, movedBy(0), "1 clean"},
		{"lifted, and its settings say so", "##made on hg19\n", 200, movedBy(0), "1 clean"},
		{"too short for its settings", "##made on hg19\n", 7, movedBy(0), "1 refused assembly"},
		{"too short to outweigh that", "##reference=human_g1k_v37.fasta\n", 7, movedBy(0), "1 refused assembly"},
		{"just long enough", "##reference=human_g1k_v37.fasta\n", 8, movedBy(0), "1 warned assembly"},
		{"of an assembly that begins alike", "", 250, beginsAlike, "1 refused assembly"},
		{"counting from 0", "", 200, movedBy(-1), "1 refused zero"},
		{"with a few slips", "", 200, movedBy(1).inPercent(5), "1 clean"},
		{"with some swapped rows", "", 200, flaw(swap).inFirst(50), "1 clean"},
		{"almost half swapped", "", 200, flaw(swap).inFirst(94), "1 warned columns"},
		{"whose ref and alt are swapped", "", 200, swap, "1 refused columns"},
	} {
		file := filepath.Join(t.TempDir(), "mine.tsv.gz")
		rows := linesOf("7\t%d\t%s\t%s\t1", flawedCalls(r, made.bases, c.count, c.flaw))
		tabixtest.Write(t, file, c.header+"#Chrom\tPos\tRef\tAlt\tScore\n"+rows, 1, 2, 2)

		module, err := vep.WithScores(open(t,
			"Mine: {file: "+file+", assembly: GRCh38, ref: Ref, alt: Alt, values: {mine: Score}}\n"))
		if err != nil {
			t.Fatal(err)
		}
		h, err := origin.New(origin.Config{Modules: []ensembl.Module{module}, Genome: genome})
		if err != nil {
			t.Fatal(err)
		}

		response := postLines(h, "Mine=1", fitsLine, true)
		if got := strings.TrimSpace(verdictsIn(response) + " " + causesIn(response)); got != c.want {
			t.Errorf("a table %s: got %s, want %s: %s", c.name, got, c.want, response)
		}
	}
}
