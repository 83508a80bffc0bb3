package browser

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

// realVariant is a variant of HG002, whose position counts from 1.
type realVariant struct {
	position int
	ref, alt string
}

func (v realVariant) isSNV() bool { return len(v.ref) == 1 && len(v.alt) == 1 }

func realVariantsOf(vcf string) (all []realVariant) {
	for line := range strings.Lines(vcf) {
		cells := strings.Fields(line)
		if isRecord(line) && strings.Trim(cells[3]+cells[4], "ACGT") == "" {
			position, _ := strconv.Atoi(cells[1])
			all = append(all, realVariant{position, cells[3], cells[4]})
		}
	}
	return all
}

// A notation has a format for the position, REF and ALT.
type notation struct {
	format   string
	from     int
	onlySNVs bool
}

var notations = []notation{
	{format: "22:%d:%s:%s", from: 1}, {format: "22:%d:%s:%s"},
	{format: "chr22:%d:%s:%s", from: 1}, {format: "chr22:%d:%s:%s"},
	{format: "NC_000022.11:%d:%s:%s", from: 1}, {format: "NC_000022.11:%d:%s:%s"},
	{format: "22-%d-%s-%s", from: 1}, {format: "22\t%d\t.\t%s\t%s", from: 1},
	{format: "22 %d %[1]d %s/%s +", from: 1, onlySNVs: true}, {format: "22:g.%d%s>%s", from: 1, onlySNVs: true},
}

// drawnList is a list whose rows may have faults, and the same variants in a form without any doubt.
type drawnList struct {
	header      string // a stated counting
	from        int
	rows, clean []string
	isFaulty    []bool
}

func (l drawnList) text() string { return l.header + strings.Join(l.rows, "\n") + "\n" }

// drawList returns a list of 1 to 1,000 rows. Each pair of seeds has one notation, without and with faults.
func drawList(seed int, variants []realVariant) (l drawnList) {
	random := rand.New(rand.NewPCG(uint64(seed), 0))
	n := notations[seed/2%len(notations)]
	l.from = n.from
	size := [][2]int{{1, 20}, {20, 21}, {20, 60}, {60, 201}, {201, 1001}}[random.IntN(5)]
	rows := size[0] + random.IntN(size[1]-size[0])

	var swapped, mistyped float64
	if seed%2 == 1 {
		swapped, mistyped = []float64{0, 0.05, 0.5, 1}[random.IntN(4)], []float64{0.02, 0.1, 0.25}[random.IntN(3)]
	}
	if strings.Count(n.format, ":") == 3 && random.IntN(4) == 0 {
		l.header = fmt.Sprintf("##counts-from=%d\n", n.from)
	}

	for _, i := range random.Perm(len(variants)) {
		v := variants[i]
		if len(l.rows) == rows || (n.onlySNVs && !v.isSNV()) {
			continue
		}
		l.clean = append(l.clean, fmt.Sprintf("22-%d-%s-%s", v.position, v.ref, v.alt))

		switch others := strings.NewReplacer(v.ref, "", v.alt, "").Replace("ACGT"); {
		case v.isSNV() && random.Float64() < mistyped:
			v.ref = string(others[random.IntN(len(others))])
		case v.isSNV() && random.Float64() < swapped:
			v.ref, v.alt = v.alt, v.ref
		}

		l.rows = append(l.rows, fmt.Sprintf(n.format, v.position-1+n.from, v.ref, v.alt))
		l.isFaulty = append(l.isFaulty, v != variants[i])
	}
	return l
}

// batch is like findingsIn for a JSON batch. It returns nil if that is refused.
func (r countingRig) batch(t *testing.T, rows []string) (all []string) {
	t.Helper()

	body, _ := json.Marshal(map[string][]string{"variants": rows})
	reply, err := r.n.Ask(http.MethodPost, europe, "/vep/human/region?vcf_string=1", string(body), "Content-Type",
		apispec.JSON)
	if err != nil {
		t.Fatal(err)
	}
	if reply.StatusCode == http.StatusBadRequest {
		return nil
	}

	var results []struct {
		Site  string `json:"vcf_string"`
		Worst string `json:"most_severe_consequence"`
	}
	if err := json.Unmarshal([]byte(reply.Text), &results); err != nil {
		t.Fatalf("%v in %.200s", err, reply.Text)
	}

	for _, result := range results {
		_, site, _ := strings.Cut(result.Site, "-") // the sequence is spelt as in the input
		all = append(all, strings.TrimSpace(site+" "+result.Worst))
	}
	return all
}

// onPage is like findingsIn for the page, whose question gets the true answer. It returns nil if nothing is annotated.
func onPage(p annotatePage, name string, l drawnList) (found []string, wasAsked bool) {
	const ended = `!/reading|running/.test(document.querySelector('#job').dataset.state)`

	p.Helper()
	p.drop(name+".txt", l.text())
	p.shows("#source", name)
	p.until("the job has ended", ended)

	answer := func(words string) {
		p.answer(words)
		p.until("the answered job has ended", ended)
	}

	wasAsked = strings.Contains(p.text("h1"), "How do your positions count?")
	if wasAsked {
		answer(fmt.Sprint("From ", l.from))
	}

	// A list with faults may be in doubt, but its assembly is right. Where its vote is unclear too, that answer reads
	// the names as they are written.
	countsAsWritten := strings.HasPrefix(l.rows[0], "NC_") == (l.from == 0)
	isDoubted := strings.Contains(p.text("#job"), "those that fit")
	if isDoubted && (wasAsked || l.header != "" || countsAsWritten) {
		answer("those that fit")
	}

	if !strings.Contains(p.text("h1"), "impact") {
		return nil, wasAsked
	}
	return p.savedFindings(name), wasAsked
}

// In a list of 20 rows, or with a stated counting, each row gets the result of its clean form or an error.
func (r countingRig) testDrawnLists(t *testing.T) {
	variants := realVariantsOf(hg002(t))
	p := openAnnotate(t, r.chromium, "", "human")

	lists := 20 * len(notations)
	if testing.Short() {
		lists = 2 * len(notations)
	}

	type share struct{ errors, rows int }
	ofClean, questions := map[string]share{}, 0

	for seed := range lists {
		l := drawList(seed, variants)
		isLong := len(l.rows) >= 20

		check := func(way string, isCertain bool, got, want []string) {
			if got == nil {
				got = make([]string, len(want))
			}
			if len(got) != len(want) {
				t.Fatalf("seed %d, %s: %d results, want %d", seed, way, len(got), len(want))
			}

			for i := range want {
				if got[i] != "" && got[i] != want[i] && (isCertain || !slices.Contains(l.isFaulty, true)) {
					t.Errorf("seed %d, %s: %q gives %q, want %q or an error", seed, way, l.rows[i], got[i], want[i])
				}
			}
			if slices.Contains(l.isFaulty, true) {
				return
			}

			errors := len(slices.DeleteFunc(got, func(found string) bool { return found != "" }))

			// A stream does not wait for a vote below a stated counting, and without one an accession may be SPDI.
			mayBeSPDI := way == "a stream" && l.header == "##counts-from=1\n" && strings.HasPrefix(l.rows[0], "NC_")
			if errors > 0 && isLong && !mayBeSPDI {
				t.Errorf("seed %d, %s: a clean list of %d rows has %d errors", seed, way, len(want), errors)
			}
			ofClean[way] = share{ofClean[way].errors + errors, ofClean[way].rows + len(want)}
		}

		want := findingsIn(r.stream(t, strings.Join(l.clean, "\n")+"\n"))
		isCertain := isLong || l.header != ""
		check("the command", isCertain, findingsIn(r.command(t, l.text())), want)
		check("a stream", isCertain, findingsIn(r.stream(t, l.text())), want)

		shown, wasAsked := onPage(p, fmt.Sprint("list", seed, "of"), l)
		check("the page", isCertain, shown, want)
		if wasAsked && !slices.Contains(l.isFaulty, true) {
			questions++
		}

		most := min(len(l.rows), 200)
		check("a JSON batch", isLong, r.batch(t, l.rows[:most]), r.batch(t, l.clean[:most]))
	}

	for way, s := range ofClean {
		t.Logf("%s: %d of %d rows of clean lists got an error", way, s.errors, s.rows)
	}
	t.Logf("the page asked how %d clean lists count", questions)
}
