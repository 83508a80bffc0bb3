package browser

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/madetable"
)

// Whatever stands around a table, Tables sends only its genes, and saves each cell below its title.
func testTitlesStayAboveColumns(p annotatePage) {
	seeds := 120
	if testing.Short() {
		seeds = 12
	}

	p.choose("#format", "tsv")
	for seed := range seeds {
		table := madetable.Draw(seed)
		name, file := fmt.Sprint(seed, ".txt"), []byte(table.Text)
		if table.IsSheet {
			name, file = fmt.Sprint(seed, ".xlsx"), workbookOf(table.Text)
		}

		p.upload(name, file)
		p.shows("#file-name", name+", ")
		p.shows("#answer", "Is this the column of the IDs?")
		p.click("#convert")
		p.shows("#lead", "row for row")

		var saved [][]string
		for _, line := range p.downloadTable("#download-list", genesFile) {
			saved = append(saved, strings.Split(line, "\t"))
		}
		if err := table.CheckSaved(saved); err != nil {
			p.Error(err)
		}
	}

	p.checkNoURLHas(madetable.Private)
	if sent := p.bodies(); strings.Contains(sent, madetable.Private) || strings.ContainsAny(sent, ".;") {
		p.Errorf("the page sent %.2000q, want only genes", sent)
	}
}

// Gene and Note are merged over both rows of the header.
func testMergedTitles(annotate, tables annotatePage) {
	file := madeWorkbook{merged: []string{"A1:A2", "B1:E1", "F1:F2", "A3:A4"}, sheets: []string{sheetRows(
		"Gene\tVariant\t\t\t\tNote\n\tChr\tPos\tRef\tAlt\nBRAF\t7\t43810\tC\tA\tSECRET1\n\t7\t43810\tC\tT\tSECRET2\n",
	)}}.bytes()

	annotate.upload("two.xlsx", file)
	annotate.shows("#chooser", "Gene")
	annotate.shows("#chooser", "Note")

	tables.upload("two.xlsx", file)
	tables.shows("#answer", "Is this the column of the IDs?")
	tables.click("#convert")
	tables.shows("#answer", "Found 1 of 1")

	saved := tables.downloadSheet("#download-list", genesWorkbook)
	sameLines(tables.T, "the table", saved.below("Gene", "Variant", "Note", "ensembl_gene_name"),
		[]string{"Gene-Chr-Note-ensembl_gene_name", "BRAF-7-SECRET1-BRAF", "BRAF-7-SECRET2-BRAF"})
	tables.checkNoMarkerWasSent()
}

// The count is that of the chosen sheet. A hidden row without values is not counted. One that is not read is saved
// without results.
func testHiddenRows(annotate, tables annotatePage) {
	const row = "BRAF\t7\t43810\tC\tA\n"
	hidden := func(value, table string) string {
		return strings.ReplaceAll(sheetRows(table), "<row>", `<row hidden="`+value+`">`)
	}

	shown := sheetRows("Gene\tChr\tPos\tRef\tAlt\n") + hidden("false", row)
	filtered := shown + hidden("1", row+"\n") + hidden("true", row)
	file := madeWorkbook{sheets: []string{filtered, shown}}.bytes()

	tables.upload("calls.xlsx", file)
	tables.shows("#hidden-rows", "2 hidden rows")
	tables.shows("#file-name", "1 row")
	tables.review("tables-hidden-rows")

	check := func(p annotatePage, start, save, file, title string, want ...string) {
		p.click(start)
		p.shows("main tbody", "BRAF")

		saved := p.downloadSheet(save, file)
		sameLines(p.T, "the table", saved.below("Gene", title), want)
		if !saved.Rows[2].Hidden || saved.Rows[1].Hidden {
			p.Errorf("other rows are hidden: %v", saved.Rows)
		}
	}
	check(tables, "#convert", "#download-list", genesWorkbook, "ensembl_gene_name", "BRAF-BRAF", "BRAF-", "-", "BRAF-")

	tables.focusOn("#read-hidden")
	tables.keys(" ")
	tables.shows("#file-name", "3 rows")
	check(tables, "#convert", "#download-list", genesWorkbook, "ensembl_gene_name",
		"BRAF-BRAF", "BRAF-BRAF", "-", "BRAF-BRAF")

	tables.nextSheet()
	tables.shows("#file-name", "1 row")
	tables.until("no row is hidden", `document.querySelector('#hidden-rows').hidden`)

	annotate.upload("calls.xlsx", file)
	annotate.shows("#annotate-rows", "1 row")
	annotate.shows("#hidden-rows", "2 hidden rows")
	check(annotate, "#annotate-rows", "#save-own", "calls.annotated.xlsx", "vep_ALT", "BRAF-A", "BRAF-", "-", "BRAF-")

	annotate.focusOn("#read-hidden")
	annotate.keys(" ")
	annotate.shows("#annotate-rows", "3 rows")
	annotate.click("#annotate-rows")
	annotate.annotated("of 3 variants")
	annotate.review("annotate-hidden-rows")
}
