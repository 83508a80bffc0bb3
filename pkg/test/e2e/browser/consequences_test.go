package browser

import (
	"slices"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// testConsequences checks the sortable table of variant consequences and the switch to JSON.
func testConsequences(t *testing.T, c *chromium, v view) {
	p := c.open(t, v, "")
	p.visit(c.url(europe, "/?endpoint=vep_id_post"))
	p.click("#examples summary")
	p.click("li:nth-child(2) > [data-example]") // a variant for each consequence
	p.shows("#answer-body caption", "of 12 variants, most severe first")
	column := func(name string) []string {
		return eval[[]string](p, `[...document.querySelectorAll('.consequences [data-name="`+name+
			`"]')].map((e) => e.firstChild?.textContent.split('.')[0] ?? '')`)
	}
	impacts := []string{"HIGH", "MODERATE", "LOW", "MODIFIER"}
	severe := func(a, b string) int { return slices.Index(impacts, a) - slices.Index(impacts, b) }
	list := eval[[]string](p, `[...document.querySelectorAll('.consequences .impact')].map((e) => e.classList[1])`)
	if len(list) < 12 || list[0] != "HIGH" || !slices.IsSortedFunc(list, severe) {
		t.Errorf("impacts are not sorted: %q", list)
	}
	if name := column("Transcript change")[0]; name == "" {
		t.Error("no name in HGVS")
	}

	p.click(".consequences th:nth-child(6) button")
	p.until("it is sorted", `document.querySelector('.consequences th:nth-child(6)').ariaSort === 'ascending'`)
	if list := column("Transcript"); !slices.IsSorted(list) {
		t.Errorf("transcripts are not sorted: %q", list)
	}
	p.keys(kb.Enter)
	p.until("the order is reversed",
		`document.querySelector('.consequences th:nth-child(6)').ariaSort === 'descending' &&
			document.querySelectorAll('.consequences [aria-sort]').length === 1`)
	if list := column("Transcript"); !slices.IsSortedFunc(list, func(a, b string) int {
		return slices.Compare([]byte(b), []byte(a))
	}) {
		t.Errorf("transcripts are not in descending order: %q", list)
	}

	p.click("#tree")
	p.until("the JSON is there",
		`document.querySelector('#answer-body .json') && !document.querySelector('.consequences')`)
	p.click("#table")
	p.until("the table is back",
		`document.querySelector('.consequences') && !document.querySelector('#answer-body .json')`)
	p.click(".consequences tbody a")
	p.until("the variant's page is open",
		`location.search.includes('endpoint=variation_id') &&
			document.querySelector('#request [name="id"]')?.value.startsWith('sample_')`)
}
