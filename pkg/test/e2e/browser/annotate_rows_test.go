package browser

import (
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"path/filepath"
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

// Below the titles of VCF, a note with a line break stays in its row. The files are opened, or pasted.
func testNotesBesideRecords(p annotatePage) {
	r := rand.New(rand.NewPCG(173, 1))
	notes := []string{"SECRET\nSECRET", "SECRET, \"SECRET\"; 7", "1984", "A", "SECRET"}

	for i := range 12 {
		var text strings.Builder
		writer := csv.NewWriter(&text)
		writer.Comma = rune("\t,;"[i%3])
		if i%2 == 0 {
			text.WriteString("##fileformat=VCFv4.2\n")
		}

		rows := [][]string{strings.Fields(vcfColumns + " FORMAT SECRET a b c d e")}
		for range 2 + i {
			row := strings.Fields("7 43810 SECRET C A 9 SECRET BY=SECRET GT 0/1")
			rows = append(rows, append(row, notes[0], "1984", notes[r.IntN(len(notes))], "A", "SECRET"))
		}
		writer.WriteAll(rows) // a Builder does not fail

		if i < 6 {
			p.drop(fmt.Sprint(i, ".txt"), text.String())
		} else {
			eval[bool](p.page, `(variants.value = `+quote(text.String())+`, variants.dispatchEvent(new Event('input')))`)
			p.click("#new-input")
			p.click("#annotate")
		}

		// Only with ## lines, or with tabs, can such a file be VCF.
		if i%2 == 1 && i%3 != 0 {
			p.click("#annotate-rows")
		}
		p.annotated(fmt.Sprintf("of %d variants", 2+i))
		p.until("curl, which would send the notes, is not offered", curlIsHidden)
	}
	p.checkNoMarkerWasSent()
}

// The answer about quotes below the titles of VCF can be taken back.
func testQuotesAmongRecords(p annotatePage) {
	p.drop("stray.vcf", vcfColumns+"\n7\t43810\t\"5 prime\tC\tA\t.\t.\t.\n7\t43810\t7\"\tC\tT\t.\t.\t.\n")
	p.shows("#quote-question", "Row 2")
	p.click("#quotes-are-text")
	p.annotated("of 2 variants")

	p.click("#change-consent")
	p.shows("#quote-question", "Row 2")
}

// A browser reports no change if the field still holds the chosen file.
func testCorrectedFile(p annotatePage) {
	file := filepath.Join(p.TempDir(), "list.txt")

	for _, variant := range []string{"7-43810-C-A", "7-43810-C-T"} {
		p.uploadAt(file, []byte(variant))
		p.shows("#table", variant)
	}

	p.click("#new-input")
	p.until("the field names the file", `document.querySelector('#file').files[0].name === 'list.txt'`)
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
