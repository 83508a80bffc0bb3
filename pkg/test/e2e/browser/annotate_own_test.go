package browser

import (
	"fmt"
	"slices"
	"strings"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/kit/madevariants"
)

func testAnnotateExample(p annotatePage) {
	p.review("annotate-empty")
	p.tabTo("#example")
	p.keys(kb.Enter)
	p.annotated("variants")
	p.until("all variants have results", `!document.querySelector('[data-code]')`)

	p.tabTo("#formats")
	p.keys(kb.Enter)
	p.shows("#saving", "Save all as VCF")
	p.review("annotate-formats")

	p.tabTo("#save-vcf")
	p.downloadFocused("variants.annotated.vcf")
	p.until("the closed menu has the focus", `document.activeElement.matches('details:not([open]) > #formats')`)
}

// Captions, numbered rows, remarks and footnotes move no title, raise no doubt, and stay in the browser.
func testRemarksBesideVariants(p annotatePage) {
	// Chromium allows a page only ten downloads in a row, so the test reads the files in its place.
	eval[bool](p.page, `(URL.createObjectURL = (blob) => (window.savedBlob = blob, '#'),
		HTMLAnchorElement.prototype.click = () => {}, true)`)

	for i, table := range madevariants.Tables(40, "7", 43810, "C", "A") {
		name, content := fmt.Sprint(i, ".txt"), []byte(table.Text)
		if strings.Contains(table.Text, "\t") && i%2 == 0 {
			name, content = fmt.Sprint(i, ".xlsx"), workbookOf(table.Text)
		}

		p.upload(name, content)
		p.shows("#source", name)
		p.click("#annotate-rows")
		p.annotated("variants")
		p.until("no doubt is raised", `document.querySelector('#job').hidden`)

		eval[bool](p.page, `(document.querySelector('#format').value = 'tsv', true)`)
		eval[bool](p.page, `(window.savedBlob = null, document.querySelector('#save-own').click(), true)`)
		p.until("the table is saved", `Boolean(savedBlob)`)
		if err := table.Check(eval[string](p.page, `savedBlob.text()`)); err != nil {
			p.Errorf("%s, %q: %v", name, table.Text, err)
		}
	}
	p.checkNoMarkerWasSent()
}

// A sheet that is read as VCF or as a list can be saved with its own cells too.
func testSheetsWithoutChoice(p annotatePage) {
	const record = "7\t43810\t.\tC\tA\t50\tPASS\tDP=20\tGT\t0/1\t"

	// After the line break, the row has enough cells to pass for a record.
	p.upload("calls.xlsx", workbookOf(vcfColumns+"\tFORMAT\tS1\tStrain\tb\tc\td\te\n"+
		record+"SECRET\n"+record+"wild&#10;SECRET\t1\tSECRET\tSECRET\tSECRET\n"))
	p.annotated("of 2 variants")
	p.review("annotate-vcf-sheet")

	sameLines(p.T, "the table", p.downloadSheet("#save-own", "calls.annotated.xlsx").below("#CHROM", "S1", "Strain", "vep_SYMBOL"),
		[]string{"7-0/1-SECRET-BRAF", "7-0/1-wild\nSECRET-BRAF"})

	p.reveal("#save-vcf")
	vcf := p.downloadTable("#save-vcf", "calls.annotated.vcf")
	isWhole := slices.Contains(vcf, vcfColumns+"\tFORMAT\tS1") && strings.HasSuffix(vcf[len(vcf)-1], "\tGT\t0/1")
	if !isWhole || strings.Contains(strings.Join(vcf, ""), marker) {
		p.Errorf("the VCF must have the sample, and none of the other columns: %q", vcf)
	}

	p.upload("list.xlsx", workbookOf("Variant\n7-43810-C-A\n7-43810-C-T\n"))
	p.shows("#table", "7-43810-C-T")
	sameLines(p.T, "the list", p.downloadSheet("#save-own", "list.annotated.xlsx").below("Variant", "vep_ALT"),
		[]string{"7-43810-C-A-A", "7-43810-C-T-T"})
	p.checkNoMarkerWasSent()
}
