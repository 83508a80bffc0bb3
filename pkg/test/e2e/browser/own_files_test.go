package browser

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"mirrornet/pkg/test/e2e"
)

// TestOwnFiles gives tables and workbooks to the pages Annotate and Tables, on the sample genome.
func TestOwnFiles(t *testing.T) {
	c := launch(t, e2e.Start(t))
	annotate := func(t *testing.T) annotatePage { return openAnnotate(t, c, "", "human") }

	t.Run("own cells", func(t *testing.T) { testOwnCells(annotate(t), openTables(t, c)) })
	t.Run("commands", func(t *testing.T) { testCommandsForTables(annotate(t)) })
	t.Run("example", func(t *testing.T) { testAnnotateExample(annotate(t)) })
	t.Run("remarks beside variants", func(t *testing.T) { testRemarksBesideVariants(annotate(t)) })
	t.Run("second table of variants", func(t *testing.T) { testSecondTable(annotate(t)) })
	t.Run("quotes and layout", func(t *testing.T) { testQuotesAndLayout(annotate(t)) })
	t.Run("notes beside records", func(t *testing.T) { testNotesBesideRecords(annotate(t)) })
	t.Run("quotes among records", func(t *testing.T) { testQuotesAmongRecords(annotate(t)) })
	t.Run("corrected file", func(t *testing.T) { testCorrectedFile(annotate(t)) })
	t.Run("failed calls", func(t *testing.T) { testFailedCalls(annotate(t)) })
	t.Run("sheets without a choice", func(t *testing.T) { testSheetsWithoutChoice(annotate(t)) })
	t.Run("confirmation", func(t *testing.T) { testConfirmation(openTables(t, c)) })
	t.Run("stray quotes", func(t *testing.T) { testStrayQuotesInIDs(openTables(t, c)) })
	t.Run("second table", func(t *testing.T) { testSecondTableOfIDs(openTables(t, c)) })
	t.Run("edited table", func(t *testing.T) { testEditedTableOfIDs(openTables(t, c)) })
	t.Run("layout", func(t *testing.T) { testLayoutOfIDs(openTables(t, c)) })
	t.Run("several IDs", func(t *testing.T) { testSeveralIDsInCells(openTables(t, c)) })
	t.Run("places", func(t *testing.T) { testPlacesInFilter(openTables(t, c)) })
	t.Run("other case", func(t *testing.T) { testOtherCase(openTables(t, c)) })
	t.Run("dates", func(t *testing.T) { testGenesAsDates(annotate(t), openTables(t, c)) })
	t.Run("annotate workbooks", func(t *testing.T) { testAnnotateWorkbooks(annotate(t)) })
	t.Run("convert workbooks", func(t *testing.T) { testConvertWorkbooks(openTables(t, c)) })
	t.Run("sheets", func(t *testing.T) { testSheetsOfLists(annotate(t), openTables(t, c)) })
	t.Run("hidden rows", func(t *testing.T) { testHiddenRows(annotate(t), openTables(t, c)) })
	t.Run("merged titles", func(t *testing.T) { testMergedTitles(annotate(t), openTables(t, c)) })
	t.Run("titles", func(t *testing.T) { testTitlesStayAboveColumns(openTables(t, c)) })
	t.Run("refused workbooks", func(t *testing.T) { testRefusedWorkbooks(annotate(t), openTables(t, c)) })
	t.Run("workbook cells", func(t *testing.T) { testWorkbookCells(annotate(t).page) })
	t.Run("damaged workbooks", func(t *testing.T) { testDamagedWorkbooks(annotate(t).page) })
	t.Run("misplaced cells", func(t *testing.T) { testMisplacedCells(annotate(t).page) })
	t.Run("faulty XML", func(t *testing.T) { testFaultyXML(annotate(t).page) })
}

const genesFile = "homo_sapiens.genes.tsv"

func (p annotatePage) checkNothingWasSent() {
	p.Helper()
	if sent := p.bodies(); sent != "" {
		p.Fatalf("the page sent %.200q, want nothing before the user confirms", sent)
	}
}

func testOwnCells(annotate, tables annotatePage) {
	cells := []string{"1/1", "1/2", "1|1", "-/A", "+/fl", "03/04", "SEPT2", "=1/1", " padded "}
	guarded := []string{"1/1", "1/2", "1|1", "-/A", "+/fl", "03/04", "SEPT2", "'=1/1", " padded "}

	table := "Gene\tChr\tPos\tRef\tAlt\tGT\n"
	for _, cell := range cells {
		table += "BRAF\t7\t43810\tC\tA\t" + cell + "\n"
	}

	check := func(p annotatePage, start, save, file, status string) {
		p.upload("own.tsv", []byte(table))
		p.click(start)
		p.shows("main tbody", "BRAF")

		sameLines(p.T, "the table", cellsBelow(p.downloadTable(save, file), "GT"), guarded)
		p.shows(status, "1 cell got an apostrophe")
		p.review("apostrophes-" + start[1:])

		p.reveal("#format")
		p.focusOn("#format")
		p.keys(kb.ArrowDown)
		sameLines(p.T, "the raw table", cellsBelow(p.downloadTable(save, file), "GT"), cells)
		if text := p.text(status); strings.Contains(text, "apostrophe") {
			p.Errorf("the page says %q of a raw table", text)
		}
	}
	check(annotate, "#annotate-rows", "#save-own", "own.annotated.tsv", "#save-status")
	check(tables, "#convert", "#download-list", genesFile, "#download-status")

	// The server writes the file of a list.
	tables.choose("#format", "tsv")
	tables.upload("list.txt", []byte("BRAF\n=SEPT2\n"))
	tables.shows("#answer", "of 2 IDs")
	tables.downloadTable("#download-list", genesFile)
	tables.shows("#download-status", "1 cell got an apostrophe")
}

const curlIsHidden = `document.querySelector('#remote').hidden`

// The curl command would send cells that the user has not chosen.
func testCommandsForTables(p annotatePage) {
	p.drop("list.txt", "7-43810-C-A")
	p.shows("#table", "BRAF")
	p.until("a list gets curl", "!"+curlIsHidden)

	p.drop("own.csv", "Patient,Chr,Pos,Ref,Alt\nSECRET,7,43810,C,A\n")
	p.shows("#source", "Nothing has been sent")
	p.until("a table gets no curl", curlIsHidden)

	p.click("#annotate-rows")
	p.shows("#table", "BRAF")
	p.until("a confirmed table gets no curl", curlIsHidden)
	p.says("#local-command", "--input-columns chr=2,pos=3,ref=4,alt=5 ")

	exons := cellsBelow(p.downloadTable("#save-own", "own.annotated.tsv"), "vep_EXON")
	if !strings.Contains(exons[0], " of ") {
		p.Errorf("EXON is %q, want a form that a spreadsheet cannot take for a date", exons[0])
	}
}

// Tables asks before it sends a cell of any table, also of one that the server would read as a list.
func testConfirmation(p annotatePage) {
	for name, table := range map[string]string{
		"titled":   "ID,Gene,Diagnosis\nSECRET-0048213,BRAF,first\nSECRET-0051877,BRCA2,second\n",
		"typed":    "ID, Gene\nSECRET-1, BRAF\nSECRET-2, BRCA2\n",
		"untitled": "SECRET1\t1.5\nSECRET2\t2.5\n",
		"spaces":   "SECRET1 BRAF\nSECRET2 BRCA2\n",
		"ragged":   "SECRET1,BRAF,TP53\nSECRET2,BRCA2\n",
		"one row":  "Jane Doe\tSECRET\tBRCA1",
		"one book": string(workbookOf("Jane Doe \tSECRET\n")),
		"sparse":   "BRAF\tSECRET\nBRCA2\nTP53\n",
		"padded":   "BRAF,SECRET\nBRCA2,\nTP53,\n",
	} {
		p.upload(name, []byte(table))
		p.shows("#file-name", name)
		p.shows("#answer", "?")
		p.checkNothingWasSent()
	}

	p.upload("choice.csv", []byte("ID,Gene\n48213,BRAF\n51877,BRCA2\n"))
	p.shows("#answer", "Which column")
	p.until("the page shows no error", `![...document.querySelectorAll('.problem')].some((e) => e.checkVisibility())`)
	p.review("tables-question")

	p.keys(kb.ArrowDown + kb.ArrowDown)
	p.checkNothingWasSent()
	p.keys(kb.Tab + kb.Enter)
	p.shows("#answer", "Found 2 of 2")
	if sent := p.bodies(); strings.Contains(sent, "48213") {
		p.Errorf("the page sent %q, want only genes", sent)
	}

	for _, list := range []string{
		"Gene\nBRAF\nBRCA2\n", "BRAF, BRCA2", "BRAF BRCA2", "BRAF,\nBRCA2,\n", "['BRAF',\n'BRCA2']",
	} {
		p.click("#clear-ids")
		p.shows("#answer", "Export genes")
		p.upload("list.txt", []byte(list))
		p.shows("#answer", "Found 2 of 2")
	}
}

func testOtherCase(p annotatePage) {
	p.upload("mouse.txt", []byte("Braf\nBrca2\nENSG00000157764\n"))
	p.shows("#preview .warning", "2 of 2 symbols")
	p.review("tables-other-case")

	p.upload("human.txt", []byte("Braf\nBRCA2\n"))
	p.shows("#answer", "Found 2 of 2")
	if text := p.text("#preview .warning"); text != "" {
		p.Errorf("one of two symbols in another case gets the remark %q", text)
	}
}

// No part of a date is looked up. 673 is the NCBI ID of BRAF.
func testGenesAsDates(annotate, tables annotatePage) {
	tables.upload("dates.tsv", []byte("Gene\tn\nBRCA2\t1\n2 Sep 673\t1\nSep-02\t1\n2020-09-02 0:00:00\t1\n9/2/20\t1\n"))
	tables.click("#convert")
	tables.shows("#answer", "Found 1 of 5")
	tables.shows("#preview .warning", "4 such IDs")

	annotate.drop("dates.csv", "Gene,HGVSc\nBRAF,c.1799del\n2-Sep,c.1799del\n")
	annotate.click("#annotate-rows")
	annotate.notes("[data-code=error]", "“2-Sep” looks like a symbol")
}
