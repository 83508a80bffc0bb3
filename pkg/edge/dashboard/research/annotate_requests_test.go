package research

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Nothing is sent while a question is open, and another species or file voids the answers that depend on it.
func TestStepsWithRandomAnswers(t *testing.T) {
	sendings := runTablesScript[int](t, `(async () => {
		const {walk} = await import('../research/testdata/steps.mjs');
		let sum = 0;
		for (let seed = 1; seed <= 40; seed++) sum += await walk(seed * 7919);
		return sum;
	})()`, nil)

	if sendings < 100 {
		t.Errorf("only %d steps have sent variants, want 100 or more", sendings)
	}
}

// markers matches the private cells of the drawn files.
var markers = regexp.MustCompile(`Miller|Ann|seen|chr13|1984|4471021|GATTACA|TTT|gel|weak|about|0/1`)

// drawRecords returns a VCF file, or a table that has the titles of VCF and columns of its own.
func drawRecords(seed uint64) (d drawnTable) {
	r := rand.New(rand.NewPCG(seed, 1))
	separator := oneOf(r, "\t", ",", ";")

	titles := strings.Fields("#CHROM POS ID REF ALT QUAL FILTER INFO")
	samples := oneOf(r, nil, []string{"FORMAT", "Miller"}, []string{"FORMAT", "Miller", "Ann"})
	own := []string{"Note", "MRN", "Surname", "Born", "Doctor", "Town"}[:oneOf(r, 0, 1, 2, 5, 6)]
	titles = slices.Concat(titles, samples, own)

	header := [][]string{{"##fileformat=VCFv4.2"}, {`##source=<by="Miller, Ann">`}}
	records := append(slices.Clone(header[:r.IntN(3)]), titles)

	for i := range 2 + r.IntN(6) {
		position := fmt.Sprint(100_000 + i)
		row := []string{"7", position, oneOf(r, ".", "Miller"), "A", "C", "50", "Miller", oneOf(r, ".", "BY=Miller;Y=1984")}
		row = append(row, []string{"GT:DP", "0/1:1984", "0/1"}[:len(samples)]...)

		for range own {
			cell := oneOf(r, oneOf(r, privateCells...), "4471021", "mother affected\nMiller", "A")
			row = append(row, strings.ReplaceAll(cell, "|", separator))
		}
		d.rows, d.sent = append(d.rows, row), append(d.sent, "7\t"+position+"\t")
	}
	records = append(records, d.rows...)

	if r.IntN(3) == 0 {
		records = append(records, [][]string{{}, {"Patients"}}[:r.IntN(3)]...)
		records = append(records, strings.Fields("Family Year Ward Group Rhesus"), strings.Fields("Miller 1984 3 A -"))
	}
	d.Text = writeRecords(records, separator, oneOf(r, "\n", "\r\n"), r.IntN(4) == 0)
	return d
}

// Whatever a file holds beside its variants, no request has any of it. A paste is such a file without a name.
func TestNoMarkerIsInARequest(t *testing.T) {
	var files []drawnTable
	for seed := range uint64(2 * drawnCount()) {
		files = append(files, drawRecords(seed))
		if table := drawVariantTable(seed); table.Text != "" && seed%2 == 0 {
			files = append(files, table)
		}
	}
	encoded, err := json.Marshal(files)
	if err != nil {
		t.Fatal(err)
	}

	type outcome struct{ Requests, Question, Saved string }
	outcomes := runTablesScript[[]outcome](t, `(async () => {
		const {visit} = await import('../research/testdata/visit.mjs');
		const {echoed, savedTables} = await import('../testdata/annotated.mjs');

		const outcomes = [];
		for (const file of JSON.parse(input[0])) {
			const {requests, question, input} = await visit(file);
			outcomes.push({requests: requests.join('\n'), question, saved: input && (await savedTables(echoed(input)))[0]});
		}
		return outcomes;
	})()`, []string{string(encoded)})

	questions := 0
	for i, got := range outcomes {
		d := files[i]
		if marker := markers.FindString(got.Requests); marker != "" {
			t.Errorf("%q: a request has %q:\n%s", d.Text, marker, got.Requests)
		}

		if got.Question == "quotes" {
			questions++
			continue
		}
		if err := d.checkWhole(got.Requests, savedRows(t, got.Saved)); err != nil {
			t.Errorf("%q: %v %s", d.Text, err, got.Question)
		}
	}

	t.Logf("the page asked about the quotes of %d of %d files", questions, len(files))
	if 3*questions > len(files) {
		t.Errorf("the page asks about the quotes of %d of %d files", questions, len(files))
	}
}

// checkWhole returns an error unless each variant is in the requests, and each row is saved with its own cells.
func (d drawnTable) checkWhole(requests string, saved [][]string) error {
	if len(saved) <= len(d.rows) {
		return fmt.Errorf("the saved table is %q, want titles and %d rows", saved, len(d.rows))
	}

	spaced := strings.NewReplacer("\t", " ").Replace
	for i, row := range d.rows {
		if !strings.Contains(spaced(requests), spaced(d.sent[i])) {
			return fmt.Errorf("%q was not sent", d.sent[i])
		}
		if got := saved[i+1][:len(row)]; !slices.Equal(got, row) {
			return fmt.Errorf("a row is saved as %q, want %q", got, row)
		}
	}
	return nil
}
