package browser

import (
	"fmt"
	"strings"

	"github.com/chromedp/chromedp/kb"
)

// At this position, GRCh38 has G.
const (
	fittingLine = "22-50625999-G-A\n"
	swappedLine = "22-50625999-A-G\n"
	foreignLine = "22-50625999-T-A\n"
	failingLine = "99-100-G-A\n"
)

// finish drops a list and waits for all its results.
func (p annotatePage) finish(name, list string) {
	p.Helper()
	p.drop(name, list)
	p.shows("#source", name)
	p.shows("h1", "impact")
}

// A misfit gets an error and leaves its neighbours alone, unless there are enough to show another assembly.
func testShortLists(p annotatePage) {
	for i, c := range []struct{ list, offer, failed string }{
		{fittingLine, "", ""},
		{fittingLine + fittingLine + foreignLine, "", "1 line failed"},
		{fittingLine + failingLine + "22 50625999 . G .\n", "", "1 line failed"},
		{fittingLine + failingLine + failingLine, "", "2 lines failed"},
		{fittingLine + fittingLine + swappedLine, "Read alleles in either order", "1 line failed"},
	} {
		p.finish(fmt.Sprintf("list%d.txt", i), c.list)

		if _, failed, _ := strings.Cut(p.text("h1"), "; "); failed != c.failed {
			p.Errorf("the heading of %q ends with %q, want %q", c.list, failed, c.failed)
		}
		p.until("the job offers "+quote(c.offer),
			offersNoLift+` && document.querySelector('#job-action').textContent === `+quote(c.offer))
	}
	p.review("annotate-swapped")
	p.click("#job-action")
	p.annotated("of 3 variants")
	p.says("#local-command", "--either-order")

	// The first line fits by chance.
	p.drop("other.txt", fittingLine+strings.Repeat(foreignLine, 3))
	p.isAsked("of another assembly")
	p.review("annotate-other-assembly")
	p.answer("those that fit")
	p.shows("h1", "3 lines failed")

	// Nothing tells whether a lone variant is swapped, or of another assembly.
	p.drop("lone.txt", swappedLine)
	p.isAsked("another assembly than GRCh38, or REF and ALT are swapped")
}

// If all rows fail, the page points to their columns, and the visitor can mend those in place.
func testWrongColumns(p annotatePage) {
	p.drop("mixed.csv", "Chr,Pos,Ref,Alt,Other\n99,50625999,G,A,22\n")
	p.click("#annotate-rows")
	p.shows("#job", "each column")
	p.review("annotate-wrong-columns")

	p.choose(roleMenu(4), "chr")
	p.click("#annotate-rows")
	p.shows("#table", onNewAssembly)
}

// On a phone, the first result is on the first screen, because the filters are folded.
func testAnnotateOnPhone(p annotatePage) {
	const (
		limit       = 650 // pixels
		firstResult = `document.querySelector('#table tbody').getBoundingClientRect().top + scrollY`
	)
	measure := func(name string) {
		p.Helper()
		p.settle()

		top := eval[float64](p.page, firstResult)
		p.Logf("the first result of the %s begins at %.0f px", name, top)
		if top > limit {
			p.Errorf("want at most %d px", limit)
		}
		p.review("annotate-small-" + name)
	}

	p.emulate(phone)
	p.finish("list.txt", fittingLine+"22-50625999-G-T\n")
	measure("list")

	// A table has one more link, and the failures lengthen the heading and the notes.
	p.drop("candidates.csv", "Chr,Pos,Ref,Alt\n22,50625999,G,A\n98,100,T,A\n99,100,G,A\n")
	p.click("#annotate-rows")
	p.shows("h1", "2 lines failed")
	measure("table")

	p.tabTo("#show-filters")
	p.keys(kb.Tab)
	p.until("the folded filters are skipped", `document.activeElement.matches('#save-own')`)

	p.focusOn("#show-filters")
	p.keys(kb.Enter + kb.Tab + onNewAssembly)
	p.shows("#table .head", "1 variant that passes")
	p.review("annotate-small-filters")
}
