package browser

import (
	"strings"

	"github.com/chromedp/chromedp/kb"
)

// Rows below other titles wait for the visitor, who can take the answer back.
func testSecondTable(p annotatePage) {
	p.drop("cases.csv", "Chr,Pos,Ref,Alt\n7,43810,C,A\n7,43810,C,SECRET\nSurname,Born,Group,Rhesus\nSECRET,1984,A,-\n")
	p.shows("#sent", "Only if you agree: SECRET 1984 A -")
	p.click("#annotate-rows")

	p.shows("#job-message", "(row 4)")
	p.review("annotate-second-table")
	p.click("#keep-lines")
	p.shows("#table", "missense")
	p.notes("[data-code=error]", "Row 3: Not sent")
	p.checkNoMarkerWasSent()

	p.click("#change-consent")
	p.shows("#job-message", "(row 4)")
	p.click("#job-action")
	p.until("the row is sent", `bodies.join().includes('SECRET\t1984')`)
}

// Ditto marks look like a quoted cell. The layout undoes the answer, and keeps the focus.
func testQuotesAndLayout(p annotatePage) {
	p.drop("ditto.csv", "Chr,Pos,Ref,Alt,Note\n7,43810,C,A,\"\n7,43810,C,T,\"\n")
	p.click("#annotate-rows")
	p.shows("#quote-question", "Row 2")
	p.review("annotate-quotes")
	p.click("#quotes-are-text")
	p.annotated("of 2 variants")

	p.click("#change-columns")
	p.shows("#annotate-rows", "2 rows")
	p.click("#layout-summary")
	p.focusOn("#layout-quotes")
	p.keys(" ")
	p.shows("#annotate-rows", "1 row")
	p.until("the box has the focus", `document.activeElement.id === 'layout-quotes'`)
	p.review("annotate-layout")

	p.focusOn("#layout-titles")
	p.keys(kb.ArrowUp)
	p.shows("#layout-summary", "no titles")
}

func testFailedCalls(p annotatePage) {
	p.drop("calls.vcf", vcfColumns+"\n7\t43810\t.\tC\tA\t9\tSECRET\t.\n7\t43810\t.\tC\tT\t9\tPASS\t.\n")
	p.shows("#notes-title", "1 call did not pass")
	p.shows("#table", "FILTER: SECRET")

	filters := cellsBelow(p.downloadTable("#save-tsv", "calls.consequences.tsv"), "ALT", "FILTER")
	if all := strings.Join(filters, " "); !strings.Contains(all, "A-SECRET") || !strings.Contains(all, "T-PASS") {
		p.Errorf("the saved alleles and filters are %q", filters)
	}
	p.checkNoMarkerWasSent()
}
