package browser

import (
	"strings"

	"github.com/chromedp/chromedp/kb"
)

// savedGenes saves the visitor's table, and returns some of its columns.
func (p annotatePage) savedGenes(titles ...string) []string {
	p.Helper()
	return recordsBelow(recordsOf(p.T, p.downloadFile("#download-list", genesFile), '\t'), titles...)
}

// Each answer about the quotes gives its own rows, and can be undone.
func testStrayQuotesInIDs(p annotatePage) {
	p.upload("hits.tsv", []byte("Gene\tlfc\tNote\nBRAF\t1.5\t\"5 SECRET\nNOSUCH1\t2.5\tSECRET\nBRCA2\t0.5\tat 7\"\n"))
	p.shows("#quote-question", "Row 2")
	p.until("the question has the focus", `document.activeElement.id === 'quotes-are-text'`)
	p.review("tables-quotes")
	p.checkNothingWasSent()

	p.keys(kb.Enter)
	p.shows("#file-name", "3 rows")
	p.until("Convert has the focus", `document.activeElement.id === 'convert'`)
	p.keys(kb.Enter)
	p.shows("#answer", "Found 2 of 3")
	sameLines(p.T, "the table", p.savedGenes("Note", "ensembl_gene_name"), []string{`"5 SECRET-BRAF`, "SECRET-", `at 7"-BRCA2`})

	p.click("#layout summary")
	p.click("#layout-quotes")
	p.shows("#file-name", "1 row")
	p.click("#convert")
	p.shows("#answer", "Found 1 of 1")
	p.checkNoMarkerWasSent()
}

func testSecondTableOfIDs(p annotatePage) {
	p.upload("two.csv", []byte("Gene,lfc\nBRAF,1.5\nGene,lfc\nNOSUCH1,2.5\n\nSECRET cohort\nSurname,Born\nBRCA2,1984\n"))
	p.shows("#later-rows", "“Surname, Born”")
	p.until("Convert waits for the answer", `document.querySelector('#convert').disabled`)
	p.review("tables-second-table")
	p.checkNothingWasSent()

	p.until("the question has the focus", `document.activeElement.id === 'omit-later'`)
	p.keys(kb.Enter)
	p.shows("#later-rows", "row 6")
	p.click("#convert")
	p.shows("#answer", "Found 1 of 2")
	sameLines(p.T, "the table", p.savedGenes("Gene", "ensembl_match"), []string{
		"BRAF-symbol", "Gene-", "NOSUCH1-not_found", "SECRET cohort-not_sent", "Surname-not_sent", "BRCA2-not_sent",
	})
	p.checkNoMarkerWasSent()

	p.click("#undo-later")
	p.click("#read-later")
	p.click("#convert")
	p.shows("main tbody", "BRCA2")
}

// The chosen column stays while its title does. A consent does not outlive an edit.
func testEditedTableOfIDs(p annotatePage) {
	const column = `document.querySelector('#input_column').value`
	edit := func(text string) {
		eval[bool](p.page, `(ids.value = `+quote(text)+`, ids.dispatchEvent(new Event('input', {bubbles: true})))`)
	}

	edit("Gene,Partner\nNOSUCH1,BRAF\n\nother,genes\nNOSUCH2,BRCA2\n")
	p.choose("#input_column", "2")
	p.click("#read-later")
	p.click("#convert")
	p.shows("main tbody", "BRCA2")

	edit("Gene,lfc,Partner\nNOSUCH1,1.5,BRAF\n\nFamily,Town,Name\nx,y,SECRET\n")
	p.shows("#later-rows", "Family, Town, Name")
	p.until("the column has followed its title", column+` === '3'`)

	edit("Gene,lfc,Patient\nBRAF,1.5,SECRET\n")
	p.until("the column is proposed anew", column+` === '1'`)
	p.checkNoMarkerWasSent()
}

// Nothing in this table tells its titles, or that they lack the first.
func testLayoutOfIDs(p annotatePage) {
	p.upload("hits.csv", []byte("Treffer;Befund\nSECRET1;BRAF;hoch\nSECRET2;BRCA2;tief\nSECRET3;NOSUCH1\n"))
	p.shows("#layout", "no titles")

	p.click("#layout summary")
	p.focusOn("#layout-titles")
	p.keys(kb.ArrowDown)
	p.shows("#layout summary", "titles in row 1")
	p.keys(kb.Tab + " ")
	p.shows("#own-rows", "(row names)")
	p.review("tables-layout")

	p.convertColumn("2")
	p.shows("#answer", "Found 2 of 3")
	sameLines(p.T, "the table", p.savedGenes("Treffer", "ensembl_gene_name"), []string{"BRAF-BRAF", "BRCA2-BRCA2", "NOSUCH1-"})
	p.checkNoMarkerWasSent()

	p.choose("#layout-separator", "")
	p.shows("#answer", "Is every cell an ID?")
	p.checkNoMarkerWasSent()
}

// FANCD1 is another name of BRCA2. The two genes have one biotype, which is the only column that is saved.
func testSeveralIDsInCells(p annotatePage) {
	p.visit(p.c.url(europe, "/?page=tables&species=human&columns=gene_biotype"))
	p.shows("main tbody", "protein_coding")

	p.upload("groups.tsv", []byte("Gene names\tlfc\nBRAF;NOSUCH1\t1.5\nBRCA2;FANCD1\t2.5\nBRAF BRCA2\t0.5\n"))
	p.click("#convert")
	p.shows("#answer", "Found 3 of 4")
	sameLines(p.T, "the table", p.savedGenes("ensembl_input", "ensembl_match", "ensembl_gene_biotype"), []string{
		"BRAF-partly_found-protein_coding", "BRCA2-symbol-protein_coding", "BRAF|BRCA2-several-protein_coding|protein_coding",
	})
}

func testPlacesInFilter(p annotatePage) {
	p.click("#filters summary")

	for place, want := range map[string]string{"7:40.5k-45k": "7:40500-45000", "7 43000 46000": "7:43000-46000"} {
		p.fill("#region", place+kb.Enter)
		p.until("the address has "+want, `new URLSearchParams(location.search).get('region') === `+quote(want))
		p.shows("#lead", "The table has")
		if rows := p.text("#preview table"); !strings.Contains(rows, "BRAF") || strings.Contains(rows, "BRCA2") {
			p.Errorf("%s gives %q, want BRAF", place, rows)
		}
	}
}
